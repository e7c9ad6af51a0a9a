/** Tests both sides of command forwarding. */
import { expect, test } from 'vitest';
import { checkSubBatch, encodeSubBatch } from '../codec/sub-batch.ts';
import type { ForwardMessage, ForwardAck, EngineMessage } from '../codec/engine-codec.ts';
import { defaultLimits } from '../limits.ts';
import type { Ballot } from '../paxos/ballot.ts';
import { Forwarder, ForwardQueue } from './forwarding.ts';
import { ProposalQueue } from '../proposals/proposal-queue.ts';

const ballot = (round: number): Ballot => ({ configuration: 1, round, proposer: 1 });
const leader = (round: number) => ({ id: 1, ballot: ballot(round) });
const limits = { ...defaultLimits, batchCommandsMax: 1, forwardsInFlightMax: 3 };

function setUp(): { proposals: ProposalQueue; forwarder: Forwarder; sent: ForwardMessage[] } {
  const sent: ForwardMessage[] = [];
  const proposals = new ProposalQueue({ self: 2, runId: 7, limits });
  const send = (_: number, message: EngineMessage): void =>
    void sent.push(message as ForwardMessage);
  return { proposals, forwarder: new Forwarder(limits, proposals, send), sent };
}

const sink = { result: () => {}, error: () => {} };
const propose = (proposals: ProposalQueue, count: number): void =>
  void proposals.add(
    Array.from({ length: count }, () => new Uint8Array(4)),
    sink,
    1e9,
  );
const ack = (round: number, received: number, runId = 7): ForwardAck => ({
  kind: 'forward-ack',
  roomBytes: 1e6,
  ballot: ballot(round),
  runId,
  received,
});

test('limits the frames in flight to the window, which an ack advances', () => {
  const { proposals, forwarder, sent } = setUp();
  propose(proposals, 5);
  forwarder.sendFrames(leader(1), 0);
  expect(sent.map((frame) => frame.number)).toEqual([1, 2, 3]);
  forwarder.onAck(ack(1, 2), 1);
  forwarder.sendFrames(leader(1), 1);
  expect(sent.map((frame) => frame.number)).toEqual([1, 2, 3, 4, 5]);
});

test('resends unacknowledged frames with exponential backoff', () => {
  const { proposals, forwarder, sent } = setUp();
  propose(proposals, 1);
  for (let nowMs = 0; nowMs < 10_000; nowMs += 10) forwarder.sendFrames(leader(1), nowMs);
  // After 200, 600, 1400, 3000 ms, and then every two seconds.
  expect(sent).toHaveLength(8);
  expect(new Set(sent.map((frame) => frame.number))).toEqual(new Set([1]));
});

test('ignores an ack for another ballot or runId', () => {
  const { proposals, forwarder, sent } = setUp();
  propose(proposals, 1);
  forwarder.sendFrames(leader(1), 0);
  forwarder.onAck(ack(2, 1), 1);
  forwarder.onAck(ack(1, 1, 8), 1);
  forwarder.sendFrames(leader(1), 500);
  expect(sent).toHaveLength(2);
});

test('restarts numbering in a new ballot and sends only the unsent commands', () => {
  const { proposals, forwarder, sent } = setUp();
  propose(proposals, 4);
  forwarder.sendFrames(leader(1), 0);
  forwarder.sendFrames(leader(2), 1);
  expect(sent.map((frame) => [frame.ballot.round, frame.number])).toEqual([
    [1, 1],
    [1, 2],
    [1, 3],
    [2, 1],
  ]);
});

// ---- the leader's side

const forward = (number: number, round = 1, runId = 7): ForwardMessage => ({
  kind: 'forward',
  ballot: ballot(round),
  number,
  subBatches: encodeSubBatch({ origin: 2, runId, firstSequence: number }, [Uint8Array.of(number)]),
});

function createQueue(): ForwardQueue {
  const queue = new ForwardQueue(defaultLimits);
  queue.setBallot(ballot(1));
  return queue;
}

const sequences = (queue: ForwardQueue): number[] =>
  queue.take(1_000, 1e6).map((subBatch) => checkSubBatch(subBatch).firstSequence);

const acknowledged = (queue: ForwardQueue): number[] => {
  const acks: number[] = [];
  queue.sendAcks((_, message) => void acks.push((message as ForwardAck).received));
  return acks;
};

test('accepts each frame once and in order, despite duplicates and reordering', () => {
  const queue = createQueue();
  for (const number of [1, 3, 2, 2, 1, 3, 3]) queue.onForward(2, forward(number));
  expect(sequences(queue)).toEqual([1, 2, 3]);
  expect(acknowledged(queue)).toEqual([3]);
  expect(acknowledged(queue)).toEqual([]);
});

/** A follower with 200 commands of 100 bytes, and a leader whose queue holds 4,000 bytes. */
function setUpBacklog() {
  const roomy = { ...limits, forwardsInFlightMax: 1_000 };
  const queue = new ForwardQueue({ ...roomy, forwardedBytesMax: 4_000 });
  queue.setBallot(ballot(1));
  const proposals = new ProposalQueue({ self: 2, runId: 7, limits: roomy });
  const commands = Array.from({ length: 200 }, () => new Uint8Array(100));
  proposals.add(commands, sink, 1e9);
  const numbers: number[] = [];
  const forwarder = new Forwarder(roomy, proposals, (_, message) => {
    numbers.push((message as ForwardMessage).number);
    queue.onForward(2, message as ForwardMessage);
  });
  const exchange = (nowMs: number): void => {
    forwarder.sendFrames(leader(1), nowMs);
    queue.sendAcks((_, message) => forwarder.onAck(message as ForwardAck, nowMs));
  };
  return { queue, numbers, exchange };
}

test("sends each frame once, although the leader's queue drains slowly", () => {
  const { queue, numbers, exchange } = setUpBacklog();
  let takenCount = 0;
  for (let nowMs = 0; nowMs < 20_100; nowMs += 100) {
    exchange(nowMs);
    takenCount += queue.take(1, 1e6).length;
  }
  expect([numbers.length, takenCount]).toEqual([200, 200]);
});

test('sends again after a while if the ack that announces new room is lost', () => {
  const { queue, numbers, exchange } = setUpBacklog();
  for (let i = 0; i < 10; i += 1) exchange(0);
  const { length } = numbers;
  queue.take(1_000, 1e6);
  queue.sendAcks(() => {});
  exchange(999);
  expect(numbers).toHaveLength(length);
  exchange(1_000);
  expect(numbers).toHaveLength(length + 1);
});

test('accepts frames only for the ballot that it leads', () => {
  const queue = createQueue();
  queue.onForward(2, forward(1, 2));
  queue.setBallot(undefined);
  queue.onForward(2, forward(1));
  expect(queue.isEmpty).toBe(true);
});

test('discards queued commands when the ballot changes', () => {
  const queue = createQueue();
  queue.onForward(2, forward(1));
  queue.setBallot(ballot(1));
  expect(queue.isEmpty).toBe(false);
  queue.setBallot(ballot(2));
  expect(queue.isEmpty).toBe(true);
});

test('does not accept a late duplicate from an earlier run', () => {
  const queue = createQueue();
  queue.onForward(2, forward(1, 1, 7));
  queue.onForward(2, forward(1, 1, 8));
  queue.onForward(2, forward(1, 1, 7));
  expect(sequences(queue)).toEqual([1, 1]);
});

test('neither accepts nor acknowledges a frame when the queue is full', () => {
  const queue = new ForwardQueue({ ...defaultLimits, forwardedBytesMax: 60 });
  queue.setBallot(ballot(1));
  queue.onForward(2, forward(1));
  queue.onForward(2, forward(2));
  expect(acknowledged(queue)).toEqual([1]);
  expect(queue.bytes).toBeLessThanOrEqual(60);
  queue.take(10, 1e6);
  queue.onForward(2, forward(2));
  expect(sequences(queue)).toEqual([2]);
});

test('rejects commands whose origin is not the sender', () => {
  expect(() => createQueue().onForward(3, forward(1))).toThrowError(
    expect.objectContaining({ code: 'RSL_FRAME_INVALID' }) as Error,
  );
});

test('accepts an oversized frame if each of its sub-batches fits in a batch', () => {
  // Sub-batches are queued separately. With many sessions, a frame can hold more than one batch.
  const subBatchOf = (bytes: number): Uint8Array =>
    encodeSubBatch({ origin: 2, runId: 7, firstSequence: 1 }, [new Uint8Array(bytes)]);
  const frameBytesMax = 4_096;
  const queue = new ForwardQueue({ ...defaultLimits, frameBytesMax });
  queue.setBallot(ballot(1));
  const large = subBatchOf(frameBytesMax / 4);
  const many = Uint8Array.from(Buffer.concat([large, large, large]));
  queue.onForward(2, { ...forward(1), subBatches: many });
  expect(queue.bytes).toBe(many.length);
  queue.onForward(2, { ...forward(2), subBatches: subBatchOf(frameBytesMax / 2) });
  expect(queue.bytes).toBe(many.length);
  // The dropped sub-batch does not block the frames after it.
  queue.onForward(2, forward(3));
  expect(queue.bytes).toBeGreaterThan(many.length);
  expect(acknowledged(queue)).toEqual([3]);
});
