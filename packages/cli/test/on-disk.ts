/** A module for `--machine` with a state on disk. */
import { CounterStore } from '@rsl/fixtures/node/counter-store.ts';
import { defineMachine, onDisk } from '@rsl/node';

/** Vitest and Node each load this file, and must find the same source text in its functions. */
export const storedCounter = defineMachine({
  state: onDisk<CounterStore>(),
  commands: { add: (counter) => ++counter.total },
});

export const store = (directory: string) => new CounterStore(`${directory}/counter.json`);
