/** The base of the stores in tests. */
import type { StoredPosition } from '@rsl/core';
import type { Store } from '@rsl/machine';

/** Stores nothing, and undoes nothing. */
export class FakeStore implements Store {
  work = new Map<string, Uint8Array>();

  open(): StoredPosition {
    return { slot: 0, version: 1 };
  }

  begin(): void {}
  release(): void {}
  rollBack(): void {}

  isStoreFault(_exception: unknown): boolean {
    return false;
  }

  commit(_position: StoredPosition): void {}

  save(): Iterable<unknown> | AsyncIterable<unknown> {
    return [];
  }

  async load(_items: AsyncIterable<never>, _context: { version: number }): Promise<unknown> {
    return undefined;
  }
}

/** Returns the options of `create` for a store in which `overrides` replace members. */
export const storeWith = (overrides: object = {}) => ({
  store: (): FakeStore => Object.assign(new FakeStore(), overrides),
});
