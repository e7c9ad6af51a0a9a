/** Mutants of snapshots that a command requests, and of snapshots under a chosen slot. */
import { inFile, type Mutant } from '../mutant.ts';

export const requestedSnapshotMutants: readonly Mutant[] = inFile(
  'packages/snapshot/src/service/snapshot-saver.ts',
  ['packages/snapshot/test/requested-snapshots.test.ts'],
  [
    {
      name: 'saves a later state under the slot that requested a snapshot',
      rule: 'P9',
      find: 'const chunks = image ?? state.save();',
      replace: 'const chunks = state.save();',
    },
    {
      name: 'answers saveNow with a requested snapshot of an earlier slot',
      rule: 'P9',
      find: 'this.#waiters.filter(({ slot }) => slot <= requested.slot)',
      replace: 'this.#waiters.slice()',
    },
    {
      name: 'gives a requested snapshot the membership of an earlier configuration',
      rule: 'R8',
      file: 'packages/snapshot/src/service/requested-saves.ts',
      find: 'stopSlot < firstSlot && firstSlot <= slot',
      replace: 'stopSlot >= 0 && firstSlot <= slot',
    },
    {
      name: 'writes an initial state under an earlier slot',
      rule: 'P9',
      file: 'packages/snapshot/src/offline/write-initial-state.ts',
      killers: ['packages/snapshot/test/offline/replay.test.ts'],
      find: "checkIntegerOption('slot', slot, sourceSlot,",
      replace: "checkIntegerOption('slot', slot, 1,",
    },
  ],
);
