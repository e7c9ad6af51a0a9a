/** A state on disk that consists of one number. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import type { StoredPosition } from '@rsl/core';
import { defineMachine, onDisk, type Store } from '@rsl/machine';

/** Has no savepoints, because any exception stops the node. Without `file`, it stores nothing. */
export class CounterStore implements Store {
  readonly work = new Map<string, Uint8Array>();
  readonly #file: string | undefined;
  total = 0;

  constructor(file?: string) {
    this.#file = file;
  }

  open(): StoredPosition {
    if (this.#file === undefined || !existsSync(this.#file)) return { slot: 0, version: 1 };
    const { total, ...position } = JSON.parse(readFileSync(this.#file, 'utf8'));
    this.total = total;
    return position;
  }

  begin(): void {}
  release(): void {}
  rollBack(): void {}

  isStoreFault(): boolean {
    return true;
  }

  commit(position: StoredPosition): void {
    if (this.#file !== undefined)
      writeFileSync(this.#file, JSON.stringify({ ...position, total: this.total }));
  }

  save(): Iterable<number> {
    return [this.total];
  }

  async load(totals: AsyncIterable<number>): Promise<void> {
    for await (const total of totals) this.total = total;
  }
}

/** Returns the `store` option for a store without a file, in which `overrides` replace methods. */
export const storeWith =
  (overrides: object = {}) =>
  (): CounterStore =>
    Object.assign(new CounterStore(), overrides);

export const storedCounter = defineMachine({
  state: onDisk<CounterStore>(),
  commands: {
    add: (store, amount: number) => (store.total += amount),
    fail() {
      throw new Error('failed');
    },
  },
  queries: { total: (store) => store.total },
});
