/** The shape of a conformance case, and helpers that several suites share. */
import type { OpenContext } from '@rsl/core/protocol';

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

/** The fields of the `OpenContext` that a case overrides, to open a store as someone else. */
export type StoreOwner = Partial<Pick<OpenContext, 'group' | 'self'>>;

export const wrongOwnerMessage =
  "another owner's store was opened; reject with RSL_WRONG_STORE, and make sure that the test " +
  'passes on the owner, as in (owner) => factory.open({ ...context, ...owner })';

export const codeOf = (error: unknown): unknown => (error as { code?: unknown } | undefined)?.code;

/** Resolves with undefined if `work` rejects with the error code `code`. */
export const unlessRejectedWith = <T>(code: string, work: Promise<T>): Promise<T | undefined> =>
  work.catch((error: unknown) => {
    if (codeOf(error) !== code) throw error;
    return undefined;
  });

export const KiB = 1024;
export const MiB = 1024 * KiB;

/** Wraps a case so that every store it opens is closed afterwards, even if the case fails. */
export function withStoreCleanup<Store extends { close(): Promise<void> }>(
  testCase: ConformanceCase<(owner?: StoreOwner) => Promise<Store>>,
): ConformanceCase<(owner?: StoreOwner) => Promise<Store>> {
  return {
    name: testCase.name,
    async run(open) {
      const stores: Store[] = [];
      try {
        await testCase.run(async (owner) => {
          const store = await open(owner);
          stores.push(store);
          return store;
        });
      } finally {
        for (const store of stores) await store.close();
      }
    },
  };
}
