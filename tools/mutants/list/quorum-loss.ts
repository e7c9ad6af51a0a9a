import { inFile, type Mutant } from '../mutant.ts';

const forming = 'packages/core/test/engine/bootstrapper.test.ts';
const hold = 'packages/log-file/test/lock-log.test.ts';
const replay = 'packages/snapshot/test/offline/replay.test.ts';
const surviving = 'packages/log-file/test/inspect/surviving-log.test.ts';
const recovered = 'apps/server/test/integration/recovered-group.test.ts';

/** A majority is gone for good: what a survivor has goes on, in one place only. */
export const quorumLossMutants: readonly Mutant[] = [
  ...inFile(
    'packages/log-file/src/inspect/tail-votes.ts',
    [surviving],
    [
      {
        name: 'a survivor’s void votes count',
        rule: 'R9, S9',
        find: 'firstSlot <= slot && number > ballot.configuration,',
        replace: 'firstSlot <= slot && number < ballot.configuration,',
      },
      {
        name: 'a survivor’s votes behind a stop count',
        rule: 'R9, S9',
        find: 'if (this.#held.get(slot)?.isStop !== true) return false;',
        replace: 'if (slot >= 0) return false;',
      },
      {
        name: 'a survivor’s vote stands in for what it has learned',
        rule: 'P11, S9',
        find: 'if (isLearned && ballot !== undefined) return;',
        replace: '',
      },
    ],
  ),
  {
    name: 'a survivor’s last votes are lost',
    rule: 'P4, S9',
    file: 'packages/log-file/src/inspect/surviving-log.ts',
    find: 'const through = votes.findLastContiguousSlot(knownThrough);',
    replace: 'const through = knownThrough;',
    killers: [surviving],
  },
  {
    name: 'a store that was given up is opened',
    rule: 'S9',
    file: 'packages/log-file/src/format/directory.ts',
    find: 'if (identity.successor !== undefined) throw',
    replace: 'if (identity.successor === null) throw',
    killers: [hold],
  },
  {
    name: 'a group is recovered from a store that was given up',
    rule: 'S9',
    file: 'packages/log-file/src/inspect/surviving-log.ts',
    find: 'if (identity?.successor !== undefined) throw',
    replace: 'if (identity === null) throw',
    killers: [hold],
  },
  {
    name: 'the new group’s id does not name the old one',
    rule: 'S9',
    file: 'packages/core/src/codec/membership-codec.ts',
    find: 'return [slot, digest, ...(from === undefined ? [] : [from])];',
    replace: 'return [slot, digest];',
    killers: [forming],
  },
  {
    name: 'a state that another group began with is replayed',
    rule: 'S9',
    file: 'packages/snapshot/src/offline/replay.ts',
    find: '? sameInitialState(membership?.initialState, meta)',
    replace: '? true',
    killers: [replay],
  },
  ...inFile(
    'apps/server/src/recover/recover.ts',
    [recovered],
    [
      {
        name: 'a group is recovered whatever is answered',
        rule: 'S9',
        find: 'if (answer?.trim() !== name) throw',
        replace: 'if (answer === undefined) throw',
      },
      {
        name: 'the survivor’s old store is not given up',
        rule: 'S9',
        find: 'held.abandon({ slot, digest, where: resolve(to) });',
        replace: '',
      },
    ],
  ),
];
