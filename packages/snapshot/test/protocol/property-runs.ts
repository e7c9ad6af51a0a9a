/** Run counts and timeouts for property tests, multiplied by RSL_PROPERTY_RUNS if it is set. */

const multiplier = Math.max(1, Number(process.env['RSL_PROPERTY_RUNS'] ?? 1));

/** The seed is fixed, so that every run tests the same cases. */
export const propertyRuns = (seed: number, count: number) => ({
  seed,
  numRuns: count * multiplier,
});

export const propertyTimeoutMs = 120_000 * multiplier;
