/** Mutants of recovery when the log is truncated and no local snapshot is usable. */
import { inFile, type Mutant } from '../mutant.ts';

const diskFaultsTest = 'packages/snapshot/test/service/disk-faults.test.ts';
const allSnapshotsCorruptTest = 'packages/snapshot/test/all-snapshots-corrupt.test.ts';
const snapshotSourceTest = 'packages/core/src/application/snapshot-source.test.ts';
const saveTriggersTest = 'packages/snapshot/test/service/save-triggers.test.ts';

const protocol = inFile(
  'packages/snapshot/src/protocol/awaiting-snapshot.ts',
  ['packages/snapshot/test/protocol/awaiting-snapshot.test.ts'],
  [
    {
      name: 'hides the decided slots in the log while awaiting a snapshot',
      rule: 'P4, S6',
      find: '{ ...log, backlog, decidedThrough',
      replace: '{ ...log, decidedThrough',
    },
    {
      name: 'answers announcements while awaiting a snapshot',
      rule: 'R5',
      find: "case 'message':",
      replace: "case 'message': case 'layer-message':",
    },
    {
      name: 'drops the inputs buffered while awaiting a snapshot',
      rule: 'R8',
      find: '[input, loaded, ...this.#bufferedInputs.drain()]',
      replace: '[input, loaded]',
    },
  ],
);

const startup: readonly Mutant[] = [
  {
    name: 'starts the protocol while awaiting a snapshot',
    rule: 'S6',
    file: 'packages/snapshot/src/protocol/engine-layer.ts',
    killers: ['packages/snapshot/test/protocol/awaiting-snapshot.test.ts'],
    find: 'const inner = restored.isAwaitingSnapshot',
    replace: 'const inner = (restored as unknown) === undefined',
  },
  {
    name: 'serves reads while awaiting a snapshot',
    rule: 'S6',
    file: 'packages/core/src/application/replicated-state.ts',
    killers: [snapshotSourceTest, allSnapshotsCorruptTest],
    find: 'return this.#isLoading || this.#runner.isAwaitingSnapshot;',
    replace: 'return this.#isLoading;',
  },
  {
    name: 'loads a local snapshot unverified while awaiting a snapshot',
    rule: 'S6',
    file: 'packages/snapshot/src/service/snapshot-service.ts',
    killers: [diskFaultsTest],
    find: "this.#isAwaitingSnapshot ? 'verify' : 'skip-verify'",
    replace: "'skip-verify'",
  },
  {
    name: 'treats a transient I/O error as a lost state',
    rule: 'S6',
    file: 'packages/snapshot/src/service/snapshot-loader.ts',
    killers: [diskFaultsTest],
    find: 'if (lastError !== undefined && !isPermanent) throw lastError;',
    replace: '',
  },
  {
    name: 'lets a group with an initial state start empty',
    rule: 'S6, S10',
    file: 'packages/core/src/engine/recovery.ts',
    killers: ['packages/core/src/engine/recovery.test.ts'],
    find: '(scan.membership?.initialState?.slot ?? 0) + 1',
    replace: '1',
  },
  {
    name: 'does not save a snapshot when a peer needs a newer one',
    rule: 'S6, L6',
    file: 'packages/snapshot/src/protocol/snapshot-server.ts',
    killers: ['packages/snapshot/test/protocol/snapshot-server.test.ts'],
    find: "out.sendToApplication({ kind: 'save-needed', neededSlot });",
    replace: '',
  },
  {
    name: 'keeps offering a snapshot whose file is missing',
    rule: 'L6',
    file: 'packages/snapshot/src/service/snapshot-service.ts',
    killers: [saveTriggersTest],
    find: 'else if (isNewest) await catalog.onMissing(meta);',
    replace: '',
  },
  {
    name: 'never reports that no peer has a usable snapshot',
    rule: 'L6',
    file: 'packages/snapshot/src/protocol/snapshot-fetcher.ts',
    killers: ['packages/snapshot/test/protocol/far-behind.test.ts'],
    find: "out.sendToApplication({ kind: 'no-source', neededSlot: goal.neededSlot });",
    replace: '',
  },
];

const earlyTruncation: Mutant = {
  name: 'truncates the log for a snapshot that startup has not loaded yet',
  rule: 'S6',
  file: 'packages/snapshot/src/service/snapshot-service.ts',
  killers: ['packages/snapshot/test/service/disk-faults.test.ts'],
  find: 'if (!this.#isStartupLoadDone) return;',
  replace: '',
};

const logGap: Mutant = {
  name: 'leaves unconfirmed votes below the snapshot in the log at startup',
  rule: 'P11',
  file: 'packages/core/src/engine/open-engine.ts',
  killers: ['packages/snapshot/test/log-gap.test.ts'],
  find: 'if (executedThrough > restored.decidedThrough) log.truncate(executedThrough + 1);',
  replace: '',
};

export const awaitingSnapshotMutants: readonly Mutant[] = [
  ...protocol,
  ...startup,
  earlyTruncation,
  logGap,
];
