import { expect, test } from 'vitest';
import { Outbox } from '../outbox.ts';
import { PendingReads } from './pending-reads.ts';
import { ballot } from '../../../test/paxos/fixture.ts';

const led = (id: number, round = 1) => ({ id, ballot: ballot(round, id) });

const released = (reads: PendingReads, executedThrough: number): readonly unknown[] => {
  const out = new Outbox();
  reads.emitReady(executedThrough, out);
  return out.drain().map((e) => (e.kind === 'read-ready' ? e.read : e.kind));
};

test('one request covers all reads that waited when it was sent', () => {
  const reads = new PendingReads(300, 100);
  expect(reads.nextRequest(led(1), 0)).toBeUndefined();
  reads.add(1);
  reads.add(2);
  const number = reads.nextRequest(led(1), 0) ?? -1;
  reads.add(3);
  reads.onReply(number, 5);
  expect(released(reads, 4)).toEqual([]);
  expect(released(reads, 5)).toEqual([1, 2]);
  expect(released(reads, 9)).toEqual([]);
});

test('a read that came later waits for the next request', () => {
  // The leader's round may have begun before it (Q1).
  const reads = new PendingReads(300, 100);
  reads.add(1);
  const first = reads.nextRequest(led(1), 0) ?? -1;
  reads.add(2);
  expect(reads.nextRequest(led(1), 10)).toBeUndefined();
  reads.onReply(first, 0);
  const second = reads.nextRequest(led(1), 10) ?? -1;
  expect(second).not.toBe(first);
  expect(released(reads, 0)).toEqual([1]);
  reads.onReply(second, 0);
  expect(released(reads, 0)).toEqual([2]);
});

test('an answer to another request is of no use', () => {
  // From before a restart, or to a request that was given up: it may be about an older state.
  const reads = new PendingReads(300, 100);
  reads.onReply(100, 5);
  reads.add(1);
  const first = reads.nextRequest(led(1), 0) ?? -1;
  const again = reads.nextRequest(led(1), 300) ?? -1;
  expect(again).not.toBe(first);
  reads.onReply(first, 5);
  expect(released(reads, 9)).toEqual([]);
  reads.onReply(again, 6);
  expect(released(reads, 9)).toEqual([1]);
});

test('refused, unanswered, or with another leader now: it asks again', () => {
  const reads = new PendingReads(300, 100);
  reads.add(1);
  const first = reads.nextRequest(led(1), 0) ?? -1;
  reads.onReply(first, undefined);
  expect(reads.nextRequest(led(1), 10)).toBeDefined();
  expect(reads.nextRequest(led(1), 309)).toBeUndefined();
  expect(reads.nextRequest(led(1), 310)).toBeDefined();
  const other = reads.nextRequest(led(2), 311) ?? -1;
  reads.onReply(other, 2);
  expect(released(reads, 2)).toEqual([1]);
});

test('whoever refuses is not asked in a circle', () => {
  // It does not lead any more, and answers at once; until this replica hears who does, each answer
  // was the next question.
  const reads = new PendingReads(300, 100);
  reads.add(1);
  reads.onReply(reads.nextRequest(led(1), 0) ?? -1, undefined);
  expect(reads.nextRequest(led(1), 1)).toBeUndefined();
  expect(reads.nextRequest(led(2), 1)).toBeDefined();
});

test('each read waits for its own slot', () => {
  const reads = new PendingReads(300, 100);
  for (const [read, slot] of [
    [1, 7],
    [2, 5],
  ] as const) {
    reads.add(read);
    reads.onReply(reads.nextRequest(led(1), 0) ?? -1, slot);
  }
  expect(released(reads, 6)).toEqual([2]);
  expect(released(reads, 7)).toEqual([1]);
});

test('what an earlier leader named is asked again of the next', () => {
  // The slot may never be filled: whoever named it was deposed.
  const reads = new PendingReads(300, 100);
  reads.add(1);
  reads.onReply(reads.nextRequest(led(1), 0) ?? -1, 9);
  expect(reads.nextRequest(led(1), 1)).toBeUndefined();
  const again = reads.nextRequest(led(1, 2), 2) ?? -1;
  expect(released(reads, 9)).toEqual([]);
  reads.onReply(again, 5);
  expect(released(reads, 5)).toEqual([1]);
});

test('a read that nobody waits for is forgotten, wherever it is', () => {
  const reads = new PendingReads(300, 100);
  for (const read of [1, 2]) reads.add(read);
  reads.onReply(reads.nextRequest(led(1), 0) ?? -1, 5);
  for (const read of [3, 4]) reads.add(read);
  const number = reads.nextRequest(led(1), 0) ?? -1;
  for (const read of [5, 6]) reads.add(read);
  for (const read of [1, 3, 5]) reads.cancel(read);
  reads.onReply(number, 5);
  reads.onReply(reads.nextRequest(led(1), 0) ?? -1, 5);
  expect(released(reads, 5)).toEqual([2, 4, 6]);
});
