/** Run counts and timeouts for property tests. RSL_PROPERTY_RUNS multiplies both. */

const multiplier = Math.max(1, Number(process.env['RSL_PROPERTY_RUNS'] ?? 1));

/** The seed is fixed, so every run tests the same cases. */
export const runParameters = (seed: number, count: number) => ({
  seed,
  numRuns: count * multiplier,
});

export const propertyTimeoutMs = 120_000 * multiplier;
