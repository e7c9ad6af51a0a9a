/** The seeds and run counts of the property tests. RSL_PROPERTY_RUNS multiplies the counts. */

const multiplier = Math.max(1, Number(process.env['RSL_PROPERTY_RUNS'] ?? 1));

/** The seed is fixed, so that every test run checks the same cases. */
export const runParameters = (seed: number, count: number) => ({
  seed,
  numRuns: count * multiplier,
});

/** The timeout of a property test, which scales with the number of runs. */
export const propertyTimeoutMs = 120_000 * multiplier;
