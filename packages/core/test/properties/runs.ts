/** Run counts and timeouts for property tests. `RSL_PROPERTY_RUNS` multiplies both. */
const multiplier = Math.max(1, Number(process.env['RSL_PROPERTY_RUNS'] ?? 1));

/** fast-check parameters. The seed is fixed so that runs are reproducible. */
export const propertyRuns = (seed: number, count: number) => ({
  seed,
  numRuns: count * multiplier,
});

export const propertyTimeoutMs = 120_000 * multiplier;
