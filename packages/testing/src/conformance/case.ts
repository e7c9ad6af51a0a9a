/** The shape of a conformance case, and helpers that several suites share. */

/**
 * One requirement of a pluggable interface such as `LogStore`, as an executable check. Cases work
 * with any test runner or none. `Open` is the type of a function that creates the implementation.
 */
export interface ConformanceCase<Open> {
  /** The requirement, usable as a test title. */
  readonly name: string;
  /** Rejects with an assertion error if the implementation violates the requirement. */
  run(this: void, open: Open): Promise<void>;
}

export const KiB = 1024;
export const MiB = 1024 * KiB;

/** Wraps a case so that every store it opens is closed afterwards, even if the case fails. */
export function withStoreCleanup<Store extends { close(): Promise<void> }>(
  testCase: ConformanceCase<() => Promise<Store>>,
): ConformanceCase<() => Promise<Store>> {
  return {
    name: testCase.name,
    async run(open) {
      const stores: Store[] = [];
      try {
        await testCase.run(async () => {
          const store = await open();
          stores.push(store);
          return store;
        });
      } finally {
        for (const store of stores) await store.close();
      }
    },
  };
}
