import { inFile, type Mutant } from '../mutant.ts';

const bad = 'packages/snapshot/test/service/disk-faults.test.ts';
const whole = 'packages/snapshot/test/all-snapshots-corrupt.test.ts';
const start = 'packages/core/src/application/snapshot-source.test.ts';
const wishes = 'packages/snapshot/test/service/save-triggers.test.ts';

/** In the place of the protocol, while there is no state. */
const silent = inFile(
  'packages/snapshot/src/protocol/awaiting-snapshot.ts',
  ['packages/snapshot/test/protocol/awaiting-snapshot.test.ts'],
  [
    {
      name: 'the protocol begins before the log is executed behind a state that was found',
      rule: 'P4, S6',
      find: 'if (this.#installed === undefined || this.#dispatchedThrough < decidedThrough)',
      replace: 'if (this.#installed === undefined)',
    },
    {
      name: 'the protocol begins before the state machine has executed its log',
      rule: 'P7',
      find: 'return this.#executedThrough >= this.#dispatchedThrough;',
      replace: 'return true;',
    },
    {
      name: 'a slot that was read twice is executed twice',
      rule: 'P7',
      find: 'if (this.#installed === undefined || fromSlot !== this.#dispatchedThrough + 1)',
      replace: 'if (this.#installed === undefined)',
    },
    {
      name: 'the log behind a state that was found is cut too',
      rule: 'P11',
      find: 'const before = slot + 1;',
      replace: 'const before = this.#parts.restored.decidedThrough + 1;',
    },
    {
      name: 'a read of the log that failed is never repeated',
      rule: 'L6',
      find: 'nowMs - this.#readMs < readAgainMs',
      replace: 'this.#readMs > -Infinity',
    },
    {
      name: 'what came while there was no state is forgotten',
      rule: 'R8',
      find: '...this.#kept.drain(),',
      replace: '',
    },
  ],
);

const around: readonly Mutant[] = [
  {
    name: 'the protocol begins without a state',
    rule: 'S6',
    file: 'packages/snapshot/src/protocol/engine-layer.ts',
    killers: ['packages/snapshot/test/protocol/awaiting-snapshot.test.ts'],
    find: 'const inner = restored.isAwaitingSnapshot',
    replace: 'const inner = (restored as unknown) === undefined',
  },
  {
    name: 'without a state reads are answered',
    rule: 'S6',
    file: 'packages/core/src/application/replicated-state.ts',
    killers: [start, whole],
    find: 'return this.#isLoading || this.#execution.isAwaitingSnapshot;',
    replace: 'return this.#isLoading;',
  },
  {
    name: 'a log that begins behind the state is gone on with',
    rule: 'S6',
    file: 'packages/core/src/engine/recovery.ts',
    killers: ['packages/core/src/engine/recovery.test.ts'],
    find: 'if (slot < restored.firstSlot - 1) return { ...restored, isAwaitingSnapshot: true };',
    replace: '',
  },
  {
    name: 'without a state what is listed here is loaded unverified',
    rule: 'S6',
    file: 'packages/snapshot/src/service/snapshot-service.ts',
    killers: [bad],
    find: "this.#isAwaitingSnapshot ? 'verify' : 'verified'",
    replace: "'verified'",
  },
  {
    name: 'whoever is in no group waits for a state',
    rule: 'S6',
    file: 'packages/snapshot/src/service/snapshot-service.ts',
    killers: [bad],
    find: "found.kind === 'awaiting-snapshot' && host.group === undefined",
    replace: "found.kind === 'awaiting-snapshot' && host.group === ''",
  },
  {
    name: 'an error of the medium is taken for a lost state',
    rule: 'S6',
    file: 'packages/snapshot/src/service/snapshot-loader.ts',
    killers: [bad],
    find: 'if (why !== undefined && !isCorrupt(why) && !(why instanceof FrameError)) throw why;',
    replace: '',
  },
  {
    name: 'a group that began with a state may begin empty',
    rule: 'S6, S10',
    file: 'packages/core/src/engine/recovery.ts',
    killers: ['packages/core/src/engine/recovery.test.ts'],
    find: '(seen.membership?.initialState?.slot ?? 0) + 1',
    replace: '1',
  },
  {
    name: 'nobody saves what a peer needs and nobody has',
    rule: 'S6, L6',
    file: 'packages/snapshot/src/protocol/snapshot-server.ts',
    killers: ['packages/snapshot/test/protocol/snapshot-server.test.ts'],
    find: "out.request({ kind: 'save-needed', neededSlot });",
    replace: '',
  },
  {
    name: 'a snapshot that is gone is offered for ever',
    rule: 'L6',
    file: 'packages/snapshot/src/service/snapshot-service.ts',
    killers: [wishes],
    find: 'else if (isNewest) await kept.onLost(meta);',
    replace: '',
  },
  {
    name: 'that nobody gives a snapshot is never said',
    rule: 'L6',
    file: 'packages/snapshot/src/protocol/snapshot-fetcher.ts',
    killers: ['packages/snapshot/test/protocol/far-behind.test.ts'],
    find: "out.request({ kind: 'no-source', neededSlot: goal.neededSlot });",
    replace: '',
  },
];

/** What a start finds bad, one after the other. */
const early: Mutant = {
  name: 'the log is cut behind a snapshot that the start has not tried yet',
  rule: 'S6',
  file: 'packages/snapshot/src/service/snapshot-service.ts',
  killers: ['packages/snapshot/test/service/disk-faults.test.ts'],
  find: "if (this.#hasLoaded) this.#answer({ kind: 'snapshots', snapshots });",
  replace: "this.#answer({ kind: 'snapshots', snapshots });",
};

/** A snapshot is later than the log. */
const hole: Mutant = {
  name: 'a start leaves unproved votes below its snapshot in the log',
  rule: 'P11',
  file: 'packages/core/src/engine/open-engine.ts',
  killers: ['packages/snapshot/test/log-gap.test.ts'],
  find: 'if (executedThrough > restored.decidedThrough) log.truncate(executedThrough + 1);',
  replace: '',
};

/** All snapshots are bad, and the log was cut. */
export const awaitingSnapshotMutants: readonly Mutant[] = [...silent, ...around, early, hole];
