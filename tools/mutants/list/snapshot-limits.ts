import type { Mutant } from '../mutant.ts';

const layer = 'packages/snapshot/src/protocol/snapshot-layer.ts';
const wishes = 'packages/snapshot/test/service/save-triggers.test.ts';
const around = 'packages/snapshot/test/protocol/snapshot-layer.test.ts';

/** What is counted and bounded beside the state machine. */
export const snapshotLimitMutants: readonly Mutant[] = [
  {
    name: 'any number of callers waits for a snapshot',
    rule: 'S5',
    file: 'packages/snapshot/src/service/snapshot-saver.ts',
    killers: [wishes],
    find: 'if (this.#callers >= saveCallersMax) return Promise.reject(tooManyCallers());',
    replace: '',
  },
  {
    name: 'callers that were answered count for ever',
    rule: 'S5',
    file: 'packages/snapshot/src/service/snapshot-saver.ts',
    killers: [wishes],
    find: 'this.#callers -= 1;',
    replace: '',
  },
  {
    name: 'what a start executes again is not told',
    rule: 'S5',
    file: 'packages/snapshot/src/service/snapshot-service.ts',
    killers: [wishes],
    find: 'this.#countReplayed(slot, value.bytes.length);',
    replace: '',
  },
  {
    name: 'what is executed for the first time is told as executed again',
    rule: 'S5',
    file: 'packages/snapshot/src/service/snapshot-service.ts',
    killers: [wishes],
    find: 'this.#replayed = undefined;',
    replace: '',
  },
  {
    name: 'what a start executes again does not count',
    rule: 'S5',
    file: layer,
    killers: [around],
    find: 'if (slot > this.#bytes.lastSlot) this.#bytes.add(slot, bytes);',
    replace: '',
  },
];
