/** Mutants of recovering a group from one survivor after a quorum is permanently lost. */
import { inFile, type Mutant } from '../mutant.ts';

const bootstrapperTest = 'packages/core/test/engine/bootstrapper.test.ts';
const lockLogTest = 'packages/log-file/test/lock-log.test.ts';
const replayTest = 'packages/snapshot/test/offline/replay.test.ts';
const survivingLogTest = 'packages/log-file/test/inspect/surviving-log.test.ts';
const recoveredGroupTest = 'apps/server/test/integration/recovered-group.test.ts';

export const quorumLossMutants: readonly Mutant[] = [
  ...inFile(
    'packages/storage/src/inspect/tail-votes.ts',
    [survivingLogTest],
    [
      {
        name: 'recovers a survivor’s void votes',
        rule: 'R9, S9',
        find: 'firstSlot <= slot && number > ballot.configuration,',
        replace: 'firstSlot <= slot && number < ballot.configuration,',
      },
      {
        name: 'recovers a survivor’s votes after a stop',
        rule: 'R9, S9',
        find: 'if (this.#values.get(slot)?.isStop !== true) return false;',
        replace: 'if (slot >= 0) return false;',
      },
      {
        name: 'lets a survivor’s vote replace a learned value',
        rule: 'P11, S9',
        find: 'if (hasDecidedValue && ballot !== undefined) return;',
        replace: '',
      },
    ],
  ),
  {
    name: 'drops a survivor’s last votes',
    rule: 'P4, S9',
    file: 'packages/storage/src/inspect/survivor-log.ts',
    find: 'const assumedThrough = votes.findLastContiguousSlot(knownThrough);',
    replace: 'const assumedThrough = knownThrough;',
    killers: [survivingLogTest],
  },
  {
    name: 'opens an abandoned store',
    rule: 'S9',
    file: 'packages/log-file/src/format/directory.ts',
    find: 'if (identity.successor !== undefined) throw',
    replace: 'if (identity.successor === null) throw',
    killers: [lockLogTest],
  },
  {
    name: 'recovers a group from an abandoned store',
    rule: 'S9',
    file: 'packages/storage/src/inspect/survivor-log.ts',
    find: 'if (identity?.successor !== undefined) throw',
    replace: 'if (identity === null) throw',
    killers: [lockLogTest],
  },
  {
    name: 'omits the old group from the recovered group’s ID',
    rule: 'S9',
    file: 'packages/core/src/codec/membership-codec.ts',
    find: 'return [slot, digest, ...(from === undefined ? [] : [from])];',
    replace: 'return [slot, digest];',
    killers: [bootstrapperTest],
  },
  {
    name: 'replays from the initial state of another group',
    rule: 'S9',
    file: 'packages/snapshot/src/offline/replay.ts',
    find: '? sameInitialState(membership?.initialState, meta)',
    replace: '? true',
    killers: [replayTest],
  },
  ...inFile(
    'apps/server/src/recover/recover.ts',
    [recoveredGroupTest],
    [
      {
        name: 'recovers a group whatever the operator types to confirm',
        rule: 'S9',
        find: 'if (answer?.trim() !== groupName) throw',
        replace: 'if (answer === undefined) throw',
      },
      {
        name: 'does not abandon the survivor’s old store',
        rule: 'S9',
        find:
          'lockedLog.abandon({ slot: initialState.slot, ' +
          'digest: initialState.digest, where: resolve(to) });',
        replace: '',
      },
    ],
  ),
];
