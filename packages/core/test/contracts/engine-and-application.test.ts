/** Violates the contracts of the engine, the proposal queue and the application side. */
import { expect, test } from 'vitest';
import { DigestMachine } from '@rsl/testing';
import type { ResultListener } from '../../src/api/api.ts';
import { initialGroupSettings } from '../../src/codec/group-settings.ts';
import { RslError } from '../../src/errors/errors.ts';
import { defaultLimits } from '../../src/limits.ts';
import { ExecutedSlots } from '../../src/application/executed-slots.ts';
import { streamExecutedSlots } from '../../src/application/executed-stream.ts';
import { StateMachineRunner } from '../../src/application/state-machine-runner.ts';
import { GroupCommit } from '../../src/engine/group-commit.ts';
import { LeadershipTracker } from '../../src/application/leadership-tracker.ts';
import { ProposalQueue } from '../../src/proposals/proposal-queue.ts';
import { LocalReplicatedState } from '../../src/application/replicated-state.ts';
import { DiskSpaceMonitor } from '../../src/engine/space/disk-space-monitor.ts';
import { systemClock } from '../../src/system/system-clock.ts';
import { Quiescence } from '../../src/engine/quiescence.ts';
import type { Protocol } from '../../src/paxos/protocol.ts';
import { noOp } from '../../src/paxos/value.ts';
import type { LogStore } from '../../src/ports/log-store.ts';
import { SessionTable } from '../../src/sessions/session-table.ts';
import { ballot, group } from '../paxos/fixture.ts';
import { testViolation } from '@rsl/fixtures/test-violation.ts';
import { trustedThrough } from '../stored-state-fixture.ts';

type AppendCallback = Parameters<LogStore['append']>[1];

/** Starts `count` group commits and returns the completion callbacks of their appends. */
function startAppends(count: number): readonly AppendCallback[] {
  const callbacks: AppendCallback[] = [];
  const log = {
    append: (_, callback) => callbacks.push(callback),
  } as Partial<LogStore> as LogStore;
  const commit = new GroupCommit(
    log,
    { logQueueBytesMax: 1_000 },
    () => undefined,
    () => undefined,
  );
  for (let i = 0; i < count; i += 1) {
    commit.add([], []);
    commit.flush();
  }
  return callbacks;
}

testViolation('commit-1: appends complete in order (P2)', () => {
  const [, second] = startAppends(2);
  second?.();
});

testViolation('commit-2: no append succeeds after one has failed (P2, S4)', () => {
  const [first, second] = startAppends(2);
  first?.(new RslError('RSL_STORAGE_FAILED', 'injected disk failure'));
  second?.();
});

const createQueue = (): ProposalQueue =>
  new ProposalQueue({ self: 1, runId: 7, limits: defaultLimits });
const ignoreResults: ResultListener = { result: () => undefined, error: () => undefined };

testViolation('proposals-1: a sub-batch has at least one command', () => {
  const queue = createQueue();
  queue.add([new Uint8Array(8)], ignoreResults, 100);
  queue.takeSubBatch(ballot(1, 1), 0, 1_000);
});

testViolation('proposals-2: only a sent command has a result', () => {
  const queue = createQueue();
  const sequence = queue.add([new Uint8Array(8)], ignoreResults, 100);
  queue.pending.resolve(sequence, new Uint8Array(0));
});

testViolation('executed-1: slots execute in order (P7)', () => {
  const machine = new DigestMachine(() => undefined);
  new StateMachineRunner(machine, 1, createQueue()).execute(2, noOp, true);
});

testViolation('executed-6: no slot executes while a snapshot is awaited (S6)', () => {
  const runner = new StateMachineRunner(new DigestMachine(), 1, createQueue());
  runner.awaitSnapshot(5);
  runner.execute(1, noOp, true);
});

function snapshotState(leaderTimeMs: number, round: number) {
  const sessions = new SessionTable();
  sessions.advanceTime(leaderTimeMs);
  const state = { timeMs: 0, settings: initialGroupSettings, checksums: undefined };
  return { ...state, highestBatchBallot: ballot(round, 1), sessions };
}

testViolation('executed-4: snapshots only move forward (P7)', () => {
  const runner = new StateMachineRunner(new DigestMachine(), 1, createQueue());
  runner.install(5, snapshotState(10, 1));
  runner.install(5, snapshotState(10, 1));
});

testViolation('executed-5: a snapshot never lowers the session clock or the ballot (P10)', () => {
  const runner = new StateMachineRunner(new DigestMachine(), 1, createQueue());
  runner.install(5, snapshotState(10, 1));
  runner.install(6, snapshotState(9, 1));
});

testViolation('image-1: all parts of an image reflect the same slot (P9)', () => {
  const runner = new StateMachineRunner(new DigestMachine(), 1, createQueue(), {
    stored: trustedThrough(7),
  });
  new LocalReplicatedState(runner, new DigestMachine()).save();
});

test.runIf(CONTRACTS)('image-2: one image is loaded at a time', async () => {
  const runner = new StateMachineRunner(new DigestMachine(), 1, createQueue());
  const state = new LocalReplicatedState(runner, new DigestMachine());
  const endlessImage: AsyncIterable<Uint8Array> = {
    [Symbol.asyncIterator]: () => ({ next: () => new Promise<never>(() => {}) }),
  };
  void state.load(1, endlessImage);
  await expect(state.load(1, endlessImage)).rejects.toThrow(
    'image-2: one image is loaded at a time',
  );
});

const executedSlot = (slot: number) => ({
  slot,
  timeMs: 0,
  value: undefined,
  positions: undefined,
});

testViolation('retained-1: slots are added in order (P7)', () => {
  new ExecutedSlots(defaultLimits).add(executedSlot(2));
});

test.runIf(CONTRACTS)('stream-1: slots are streamed once, in order', async () => {
  const wrongSlots = { at: () => executedSlot(7) } as Partial<ExecutedSlots> as ExecutedSlots;
  const options = { clock: systemClock, decode: String, from: 1, signal: undefined };
  const stream = streamExecutedSlots(wrongSlots, options);
  await expect(stream.next()).rejects.toMatchObject({
    contract: expect.stringMatching('stream-1'),
  });
});

testViolation('leadership-1: leaderships do not overlap', () => {
  const tracker = new LeadershipTracker(() => undefined);
  tracker.begin(ballot(1, 1));
  tracker.begin(ballot(2, 1));
});

testViolation('leadership-2: each leadership has a higher ballot and fencing token (P2)', () => {
  const tracker = new LeadershipTracker(() => undefined);
  tracker.begin(ballot(2, 1));
  tracker.end();
  tracker.begin(ballot(2, 1));
});

testViolation('leadership-3: recovery is for the current ballot (Q1)', () => {
  const tracker = new LeadershipTracker(() => undefined);
  tracker.begin(ballot(2, 1));
  tracker.markRecovered(ballot(1, 1));
});

testViolation('disk-1: isExhausted implies isLow (S5)', () => {
  // A negative reserve inverts the order of the two thresholds.
  new DiskSpaceMonitor(-100).update(-60);
});

testViolation(
  'quiescence-1: a quiescing replica is idle and connected to its leader or quorum (L1, L6)',
  () => {
    // The fake `isIdle` turns false between the decision to quiesce and the contract's check.
    let idleChecks = 0;
    const leader = { id: 1, ballot: ballot(1, 1) };
    const protocol = {
      view: { role: 'phase2', ballot: leader.ballot, leader, membership: group(1) },
      get isIdle() {
        return (idleChecks += 1) < 3;
      },
    };
    const timings = { electionTimeoutMsMin: 300, quiesceAfterMs: 500 };
    const deps = { self: 1, clock: systemClock, timings, peers: { authorized: new Map() } };
    new Quiescence(deps as never).advance(protocol as unknown as Protocol, true);
  },
);
