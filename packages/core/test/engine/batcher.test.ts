/** Tests Batcher: forwarding across leader changes, empty batches, leader time and timers. */
import { expect, test } from 'vitest';
import { DigestMachine } from '@rsl/testing';
import { BatchReader, sealBatch } from '../../src/codec/batch.ts';
import { checkSubBatches, encodeSubBatch } from '../../src/codec/sub-batch.ts';
import type { EngineMessage, ForwardMessage } from '../../src/codec/engine-codec.ts';
import { Batcher } from '../../src/engine/batcher.ts';
import { StateMachineRunner } from '../../src/application/state-machine-runner.ts';
import { ProposalQueue } from '../../src/proposals/proposal-queue.ts';
import { defaultLimits } from '../../src/limits.ts';
import type { Ballot } from '../../src/paxos/ballot.ts';
import type { Protocol, ReplicaView } from '../../src/paxos/protocol.ts';
import type { Value } from '../../src/paxos/value.ts';
import type { StateMachine } from '../../src/ports/state-machine.ts';
import { encodeControl, releaseSwitchedToBy, type Switch } from '../../src/sessions/control.ts';
import { ballot } from '../paxos/fixture.ts';

const listener = { result() {}, error() {} };

function createFixture(stateMachine: StateMachine = new DigestMachine()) {
  const limits = defaultLimits;
  const proposals = new ProposalQueue({ self: 1, runId: 1, limits });
  const execution = new StateMachineRunner(stateMachine, 1, proposals);
  const sent: { to: number; message: EngineMessage }[] = [];
  const clock = { nowMs: () => 0, wallMs: () => wallMs, everyMs: () => () => {}, defer: () => {} };
  const send = (to: number, message: EngineMessage): void => void sent.push({ to, message });
  const group = {
    clocks: { takeTimestampMs: () => wallMs, estimateTimeMs: () => wallMs, isTimeDisputed: false },
    compatibility: { hasUnknownLimits: false, targetSettings: <T>(current: T) => current },
    inbox: { scheduleTurn() {} },
    poller: { hasStatusOf: () => true },
    releases: { nextSwitch: (): Switch | undefined => undefined },
  };
  const batcher = new Batcher({ ...group, limits, clock, execution, proposals, send });
  const proposed: Value[] = [];
  let freeSlots = 0;
  let wallMs = 0;
  let currentView: Partial<ReplicaView> = {};
  const protocol = {
    get view() {
      return { proposedThrough: 0, executedThrough: 0, ...currentView, freeSlots };
    },
  };
  const pump = (view: Partial<ReplicaView>): void => {
    currentView = view;
    batcher.proposeOrForward(protocol.view as ReplicaView, (value) => {
      freeSlots -= 1;
      proposed.push(value);
      return protocol.view as ReplicaView;
    });
  };
  return {
    batcher,
    execution,
    group,
    setWallMs: (ms: number) => void (wallMs = ms),
    proposals,
    proposed,
    sent,
    /** Ticks with `slots` free slots in the pipeline. */
    tick: (nowMs: number, slots: number, acceptsCommands = true) => {
      freeSlots = slots;
      batcher.advanceLeaderTime(protocol as Protocol, acceptsCommands, nowMs);
    },
    follow: (leaderBallot: Ballot) =>
      pump({ role: 'follower', leader: { id: leaderBallot.proposer, ballot: leaderBallot } }),
    lead: (leaderBallot: Ballot, slots: number, proposedThrough = 0) => {
      freeSlots = slots;
      const leader = { id: 1, ballot: leaderBallot };
      pump({ role: 'phase2', ballot: leaderBallot, leader, proposedThrough });
    },
  };
}

const describeSent = (sent: readonly { to: number; message: EngineMessage }[]): string[] =>
  sent.map(({ to, message }) => `${message.kind} ${to}`);

test('does not resend a command to a new leader while the first attempt may execute', () => {
  // The new leader may adopt a vote for the command, which would then execute twice.
  const { execution, follow, proposals, sent } = createFixture();
  proposals.add([Uint8Array.of(1)], listener, Infinity);
  follow(ballot(1, 2));
  expect(describeSent(sent)).toEqual(['forward 2']);
  follow(ballot(2, 3));
  expect(describeSent(sent)).toEqual(['forward 2']);

  // Once a batch of the higher ballot has executed, later batches of lower ballots are void.
  execution.execute(1, sealBatch(0, ballot(2, 3), []), true);
  follow(ballot(2, 3));
  expect(describeSent(sent)).toEqual(['forward 2', 'forward 3']);
});

test.each([1, 500, 4_000])(
  'forwards all commands in order, given %i bytes of room',
  (roomBytes) => {
    const { batcher, follow, proposals, sent } = createFixture();
    const leaderBallot = ballot(1, 2);
    const commands = Array.from({ length: 100 }, (_, i) => new Uint8Array(i === 50 ? 9_000 : 100));
    follow(leaderBallot);
    proposals.add(commands, listener, Infinity);
    const sequences: number[] = [];
    for (let received = 0; sequences.length < commands.length; received = sent.length) {
      const ack = { ballot: leaderBallot, runId: 1, received, roomBytes };
      batcher.onMessage(2, { kind: 'forward-ack', ...ack });
      follow(leaderBallot);
      expect(sent.length).toBeGreaterThan(received);
      for (const { message } of sent.slice(received)) {
        for (const header of checkSubBatches((message as ForwardMessage).subBatches)) {
          // Let a single command exceed the room, or a large one could never be sent.
          if (header.count > 1) expect(header.bytes).toBeLessThanOrEqual(roomBytes);
          for (let i = 0; i < header.count; i += 1) sequences.push(header.firstSequence + i);
        }
      }
    }
    expect(sequences).toEqual(commands.map((_, i) => (sequences[0] as number) + i));
  },
);

test('a new leader immediately proposes exactly one batch, even if it is empty', () => {
  // Other replicas can resend their pending commands only after a batch of this ballot.
  const { lead, proposed } = createFixture();
  lead(ballot(3, 1), 4);
  lead(ballot(3, 1), 4);
  const reader = new BatchReader();
  const ballots = proposed.map((value) => {
    reader.open(value);
    return [reader.ballot, reader.count];
  });
  expect(ballots).toEqual([[ballot(3, 1), 0]]);
});

// ---- leader time

const readerOf = (value: Value | undefined): BatchReader => {
  const reader = new BatchReader();
  if (value === undefined) throw new Error('nothing was proposed');
  reader.open(value);
  return reader;
};

/** Creates a leader in round 1, with one open session that has a TTL of one second. */
function createLeaderFixture() {
  const fixture = createFixture();
  fixture.tick(1_000, 0);
  fixture.lead(ballot(1, 1), 1);
  const controls = [encodeControl({ kind: 'open', ttlMs: 1_000 })];
  const header = { origin: 9, runId: 1, firstSequence: 1, isControl: true };
  const openBatch = sealBatch(0, ballot(1, 1), [encodeSubBatch(header, controls)]);
  fixture.execution.execute(1, openBatch, true);
  expect(fixture.execution.sessions.count).toBe(1);
  const nextLeaderTimeMs = (): number => {
    fixture.proposals.add([Uint8Array.of(1)], listener, Infinity);
    fixture.lead(ballot(1, 1), 1);
    return readerOf(fixture.proposed.at(-1)).leaderTimeMs;
  };
  return { ...fixture, nextLeaderTimeMs };
}

test('a batch carries the leader time since the previous batch', () => {
  const { nextLeaderTimeMs, tick } = createLeaderFixture();
  tick(1_010, 1);
  tick(1_020.5, 1);
  expect(nextLeaderTimeMs()).toBe(20);
  tick(1_030.5, 1);
  // The leftover half millisecond carries over to the next batch.
  expect(nextLeaderTimeMs()).toBe(10);
  tick(1_031, 1);
  expect(nextLeaderTimeMs()).toBe(1);
});

test('leader time pauses while the leader cannot propose, and counts 500 ms of a stall', () => {
  const { nextLeaderTimeMs, tick } = createLeaderFixture();
  tick(1_100, 0);
  tick(1_200, 1, false);
  expect(nextLeaderTimeMs()).toBe(0);
  tick(1_210, 1);
  tick(99_000, 1);
  expect(nextLeaderTimeMs()).toBe(510);
});

test('the first batch of a ballot carries no leader time', () => {
  const { follow, lead, proposed, tick } = createLeaderFixture();
  tick(1_300, 1);
  lead(ballot(2, 1), 1);
  expect(readerOf(proposed.at(-1)).leaderTimeMs).toBe(0);
  tick(1_500, 1);
  follow(ballot(3, 2));
  lead(ballot(4, 1), 1);
  expect(readerOf(proposed.at(-1)).leaderTimeMs).toBe(0);
});

test('proposes an empty batch when the sessions need one', () => {
  const { execution, lead, proposed, tick } = createLeaderFixture();
  const before = proposed.length;
  const { batchDueInMs = 0 } = execution.sessions;
  for (let nowMs = 1_010; nowMs < 1_000 + batchDueInMs; nowMs += 10) tick(nowMs, 1);
  lead(ballot(1, 1), 1);
  expect(proposed).toHaveLength(before);
  tick(1_000 + batchDueInMs, 1);
  lead(ballot(1, 1), 1);
  lead(ballot(1, 1), 1);
  expect(proposed).toHaveLength(before + 1);
  expect(readerOf(proposed.at(-1))).toMatchObject({ count: 0, leaderTimeMs: batchDueInMs });
});

test('emptyBatchDueInMs counts down to the batch that the sessions need', () => {
  const { batcher, execution, tick } = createLeaderFixture();
  const { batchDueInMs = 0 } = execution.sessions;
  expect(batcher.emptyBatchDueInMs).toBe(batchDueInMs);
  tick(1_400.5, 1);
  expect(batcher.emptyBatchDueInMs).toBe(batchDueInMs - 400);
  expect(createFixture().batcher.emptyBatchDueInMs).toBeUndefined();
});

test('an empty batch is due at wakeAtMs on the wall clock, until the timer is gone', () => {
  const timer = { atMs: undefined as number | undefined };
  const machine = Object.assign(new DigestMachine(), { wakeAtMs: () => timer.atMs });
  const { batcher, execution, setWallMs } = createFixture(machine);
  setWallMs(5_000);
  expect(batcher.emptyBatchDueInMs).toBeUndefined();
  timer.atMs = 7_000;
  expect(batcher.emptyBatchDueInMs).toBe(2_000);
  setWallMs(8_000);
  expect(batcher.emptyBatchDueInMs).toBe(-1_000);
  execution.execute(1, sealBatch(7_000, ballot(1, 1), []), true);
  expect(batcher.emptyBatchDueInMs).toBeLessThanOrEqual(0);
  timer.atMs = undefined;
  expect(batcher.emptyBatchDueInMs).toBeUndefined();
});

test('a timer that replicated time has reached is due even if the clock is behind', () => {
  const machine = Object.assign(new DigestMachine(), { wakeAtMs: () => 7_000 });
  const { batcher, execution, setWallMs } = createFixture(machine);
  execution.execute(1, sealBatch(7_000, ballot(1, 1), []), true);
  setWallMs(1_000);
  expect(batcher.emptyBatchDueInMs).toBeLessThanOrEqual(0);
});

test('is not idle while a forwarded command is unacknowledged', () => {
  const { batcher, follow, proposals } = createFixture();
  expect(batcher.isIdle).toBe(true);
  proposals.add([Uint8Array.of(1)], listener, Infinity);
  follow(ballot(1, 2));
  expect(batcher.isIdle).toBe(false);
  batcher.onMessage(2, {
    kind: 'forward-ack',
    ballot: ballot(1, 2),
    runId: 1,
    received: 1,
    roomBytes: 1e6,
  });
  expect(batcher.isIdle).toBe(true);
});

test("a leader proposes a group's first switch only once the earlier slots have executed", () => {
  // Slot 1 may switch to a release that this leader lacks, and the others may lack its own. No
  // member could then execute both slots.
  const { execution, group, lead, proposed } = createFixture();
  group.releases.nextSwitch = () => ({ kind: 'switch', number: 0, id: 'b', version: 1 });
  lead(ballot(2, 1), 1, /* proposedThrough */ 1);
  execution.execute(1, sealBatch(0, ballot(1, 2), []), true);
  lead(ballot(2, 1), 1, /* proposedThrough */ 2);
  expect(proposed.map(releaseSwitchedToBy)).toEqual([undefined, 'b']);
});
