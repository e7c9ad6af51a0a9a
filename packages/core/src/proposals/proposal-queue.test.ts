/** Tests ordering, requeueing, deadlines and limits in `ProposalQueue`. */
import { expect, test } from 'vitest';
import type { ResultListener } from '../api/api.ts';
import { checkSubBatch } from '../codec/sub-batch.ts';
import type { RslError } from '../errors/errors.ts';
import { defaultLimits, type Limits } from '../limits.ts';
import type { Ballot } from '../paxos/ballot.ts';
import { deadlineError, ProposalQueue } from './proposal-queue.ts';

const ballot = (round: number): Ballot => ({ configuration: 1, round, proposer: 1 });
const noBytes = new Uint8Array(0);

class Caller implements ResultListener {
  readonly results: number[] = [];
  readonly errors: string[] = [];

  result(i: number): void {
    this.results.push(i);
  }

  error(i: number, error: RslError): void {
    this.errors.push(`${i} ${error.code} ${error.outcome}`);
  }
}

function setUp(limits: Partial<Limits> = {}): { proposals: ProposalQueue; caller: Caller } {
  const proposals = new ProposalQueue({
    self: 3,
    runId: 7,
    limits: { ...defaultLimits, ...limits },
  });
  return { proposals, caller: new Caller() };
}

const commands = (count: number, bytes = 8): Uint8Array[] =>
  Array.from({ length: count }, () => new Uint8Array(bytes));

const headerOf = (subBatch: Uint8Array | undefined) => checkSubBatch(subBatch ?? noBytes);

test('takes commands in call order, up to the limit', () => {
  const { proposals, caller } = setUp();
  const first = proposals.add(commands(5), caller, 100);
  proposals.add(commands(5), caller, 100);
  const firstHeader = headerOf(proposals.takeSubBatch(ballot(1), 7, 10_000));
  expect(firstHeader).toMatchObject({ origin: 3, runId: 7, firstSequence: first, count: 7 });
  const secondHeader = headerOf(proposals.takeSubBatch(ballot(1), 7, 10_000));
  expect(secondHeader).toMatchObject({ firstSequence: first + 7, count: 3 });
  expect(proposals.takeSubBatch(ballot(1), 7, 10_000)).toBeUndefined();
});

test('gives back the room of a burst at the first tick after all its commands have ended', () => {
  const { proposals, caller } = setUp();
  const { pending } = proposals;
  const first = proposals.add(commands(10_000), caller, 100);
  for (let i = 0; i < 10_000; i += 1) {
    proposals.takeSubBatch(ballot(1), 1, 1e6);
    proposals.onTick(0);
    pending.resolve(first + i, noBytes);
  }
  expect(caller.results).toHaveLength(10_000);
  expect(pending.ring.states.length).toBeGreaterThan(10_000);
  proposals.onTick(0);
  expect(pending.ring.states.length).toBeLessThan(100);
  const next = proposals.add(commands(200), caller, 100);
  expect(headerOf(proposals.takeSubBatch(ballot(1), 200, 1e6)).firstSequence).toBe(next);
});

test('puts a command that exceeds the byte limit in a separate sub-batch', () => {
  const { proposals, caller } = setUp();
  proposals.add(commands(2, 5_000), caller, 100);
  expect(headerOf(proposals.takeSubBatch(ballot(1), 10, 1_000)).count).toBe(1);
  expect(headerOf(proposals.takeSubBatch(ballot(1), 10, 1_000)).count).toBe(1);
});

test('requeues only the pending commands that were sent in a lower ballot', () => {
  const { proposals, caller } = setUp();
  const first = proposals.add(commands(6), caller, 100);
  proposals.takeSubBatch(ballot(1), 2, 10_000);
  proposals.takeSubBatch(ballot(2), 2, 10_000);
  proposals.pending.resolve(first, noBytes);
  proposals.abandonOlderBallots(ballot(2));
  expect(proposals.pending.queuedCount).toBe(3);
  // Sequence 2 is requeued, 3 and 4 are in flight in ballot 2, and 5 and 6 were never sent.
  expect(headerOf(proposals.takeSubBatch(ballot(2), 10, 10_000))).toMatchObject({
    firstSequence: first + 1,
    count: 1,
  });
  expect(headerOf(proposals.takeSubBatch(ballot(2), 10, 10_000))).toMatchObject({
    firstSequence: first + 4,
    count: 2,
  });
  proposals.abandonOlderBallots(ballot(2));
  expect(proposals.pending.queuedCount).toBe(0);
});

test('delivers a duplicate result only once', () => {
  const { proposals, caller } = setUp();
  const first = proposals.add(commands(1), caller, 100);
  proposals.takeSubBatch(ballot(1), 1, 1_000);
  proposals.pending.resolve(first, noBytes);
  proposals.pending.resolve(first, noBytes);
  expect(caller.results).toEqual([0]);
  expect(proposals.pending.bytes).toBe(0);
});

test('a deadline error says whether the command was sent', () => {
  const { proposals, caller } = setUp();
  proposals.add(commands(2), caller, 100);
  proposals.add(commands(1), caller, 200);
  proposals.takeSubBatch(ballot(1), 1, 1_000);
  proposals.pending.expire(99, deadlineError);
  expect(caller.errors).toEqual([]);
  proposals.pending.expire(100, deadlineError);
  expect(caller.errors).toEqual(['0 RSL_OUTCOME_UNKNOWN unknown', '1 RSL_NOT_LEADER not-executed']);
  proposals.pending.expire(200, deadlineError);
  expect(caller.errors).toHaveLength(3);
  expect(proposals.pending.queuedCount).toBe(0);
});

test('lets a listener cancel another expired command', () => {
  const { proposals, caller } = setUp();
  const canceller = new Caller();
  canceller.error = () => proposals.pending.cancel(second, 'the first was late');
  proposals.add(commands(1), canceller, 100);
  const second = proposals.add(commands(1), caller, 100);
  proposals.pending.expire(100, deadlineError);
  expect(caller.errors).toEqual(['0 RSL_ABORTED not-executed']);
  expect([proposals.pending.count, proposals.pending.bytes]).toEqual([0, 0]);
});

test('rejects a whole call that exceeds a limit', () => {
  const { proposals, caller } = setUp({ pendingCommandsMax: 3, pendingBytesMax: 100 });
  expect(() => proposals.add(commands(4), caller, 1)).toThrowError(/pendingCommandsMax/);
  expect(() => proposals.add(commands(2, 60), caller, 1)).toThrowError(/pendingBytesMax/);
  expect(proposals.pending.count).toBe(0);
  proposals.add(commands(3), caller, 1);
});

test('preserves pending commands when the ring grows', () => {
  const { proposals, caller } = setUp();
  let sequence = 1;
  for (let round = 0; round < 50; round += 1) {
    proposals.add(commands(100), caller, 1e9);
    proposals.takeSubBatch(ballot(1), 60, 1e6);
    for (let i = 0; i < 40; i += 1) proposals.pending.resolve(sequence + i, noBytes);
    sequence += 40;
  }
  while (proposals.takeSubBatch(ballot(1), 1_000, 1e6) !== undefined);
  for (; sequence <= 5_000; sequence += 1) proposals.pending.resolve(sequence, noBytes);
  expect(caller.results).toHaveLength(5_000);
  expect(proposals.pending.count).toBe(0);
});

test('lets a listener propose from its result callback', () => {
  const { proposals } = setUp();
  let remaining = 3_000;
  const listener: ResultListener = {
    result: () => {
      remaining -= 1;
      if (remaining > 0) proposals.add(commands(2), listener, 1e9);
    },
    error: () => {},
  };
  proposals.add(commands(1), listener, 1e9);
  for (let sequence = 1; remaining > 0; sequence += 1) {
    proposals.takeSubBatch(ballot(1), 1, 1e6);
    proposals.pending.resolve(sequence, noBytes);
  }
  expect(remaining).toBe(0);
});

test("keeps sub-batches small enough for any member until the group's size limit is known", () => {
  const { proposals } = setUp();
  proposals.add(commands(100, 1_000), new Caller(), 1_000);
  expect(headerOf(proposals.takeSubBatch(ballot(1), 100, 1_000_000)).count).toBe(31);
  proposals.setGroupSizeLimit(1_000_000);
  expect(headerOf(proposals.takeSubBatch(ballot(1), 100, 1_000_000)).count).toBe(69);
});

test('refuses a command that is not a Uint8Array', () => {
  const { proposals, caller } = setUp();
  expect(() => proposals.add(['text' as never], caller, 100)).toThrow('expected a Uint8Array');
});

test('a range of results spans calls, and skips the commands that have already ended', () => {
  const { proposals } = setUp();
  const outcomes: string[] = [];
  for (const name of ['a', 'b']) {
    const listener: ResultListener = {
      result(i, [byte]) {
        outcomes.push(`${name}${i}=${byte}`);
        // The ring grows while the range is being delivered.
        proposals.add(commands(100, 0), new Caller(), 100);
      },
      error: (i) => void outcomes.push(`${name}${i} failed`),
    };
    proposals.add(commands(3), listener, 100);
  }
  proposals.takeSubBatch(ballot(1), 6, 10_000);
  proposals.pending.cancel(5, 'aborted');
  const bytes = Uint8Array.of(9, 1, 2, 3, 4, 5, 6);
  proposals.pending.resolveRange(
    1,
    6,
    { bytes, offsets: Uint32Array.of(0, 1, 2, 3, 4, 5, 6, 7) },
    1,
  );
  expect(outcomes).toEqual(['b1 failed', 'a0=1', 'a1=2', 'a2=3', 'b0=4', 'b2=6']);
  expect(proposals.pending).toMatchObject({ doneThrough: 6, count: 500, bytes: 0 });
});

test.each([
  ['decrease', Uint32Array.of(0, 3, 1, 4)],
  ['pass the end of the bytes', Uint32Array.of(0, 2, 5)],
  ['are empty', new Uint32Array(0)],
  ['are not integers', [0, 0.5, 4] as never],
])('rejects packed commands whose offsets %s', (_, offsets) => {
  const { proposals, caller } = setUp();
  expect(() => proposals.add({ bytes: new Uint8Array(4), offsets }, caller, Infinity)).toThrow(
    expect.objectContaining({ code: 'RSL_INVALID_OPTION' }),
  );
  expect(proposals.pending.count).toBe(0);
});
