/** Tests how local reads are batched, retried and completed. */
import { expect, test } from 'vitest';
import { Outbox } from '../outbox.ts';
import { PendingReads } from './pending-reads.ts';
import { ballot } from '../../../test/paxos/fixture.ts';

const leader = (id: number, round = 1) => ({ id, ballot: ballot(round, id) });

const readyReads = (reads: PendingReads, executedThrough: number): readonly unknown[] => {
  const out = new Outbox();
  reads.emitReadyReads(executedThrough, out);
  return out.drain().map((e) => (e.kind === 'read-ready' ? e.read : e.kind));
};

test('one request covers all reads that were waiting when it was sent', () => {
  const reads = new PendingReads(300, 100);
  expect(reads.nextRequest(leader(1), 0)).toBeUndefined();
  reads.add(1);
  reads.add(2);
  const number = reads.nextRequest(leader(1), 0) ?? -1;
  reads.add(3);
  reads.onReply(number, 5);
  expect(readyReads(reads, 4)).toEqual([]);
  expect(readyReads(reads, 5)).toEqual([1, 2]);
  expect(readyReads(reads, 9)).toEqual([]);
});

test('a later read waits for the next request', () => {
  // The leader's round may have started before the read arrived (Q1).
  const reads = new PendingReads(300, 100);
  reads.add(1);
  const first = reads.nextRequest(leader(1), 0) ?? -1;
  reads.add(2);
  expect(reads.nextRequest(leader(1), 10)).toBeUndefined();
  reads.onReply(first, 0);
  const second = reads.nextRequest(leader(1), 10) ?? -1;
  expect(second).not.toBe(first);
  expect(readyReads(reads, 0)).toEqual([1]);
  reads.onReply(second, 0);
  expect(readyReads(reads, 0)).toEqual([2]);
});

test('ignores a reply to another request', () => {
  // A reply from before a restart, or to an abandoned request, may name a stale slot.
  const reads = new PendingReads(300, 100);
  reads.onReply(100, 5);
  reads.add(1);
  const first = reads.nextRequest(leader(1), 0) ?? -1;
  reads.cancel(1);
  reads.add(2);
  const retry = reads.nextRequest(leader(1), 300) ?? -1;
  expect(retry).not.toBe(first);
  reads.onReply(first, 5);
  expect(readyReads(reads, 9)).toEqual([]);
  reads.onReply(retry, 6);
  expect(readyReads(reads, 9)).toEqual([2]);
});

test('retries after a rejection, a timeout or a leader change', () => {
  const reads = new PendingReads(300, 100);
  reads.add(1);
  const first = reads.nextRequest(leader(1), 0) ?? -1;
  reads.onReply(first, undefined);
  expect(reads.nextRequest(leader(1), 10)).toBeDefined();
  expect(reads.nextRequest(leader(1), 309)).toBeUndefined();
  expect(reads.nextRequest(leader(1), 310)).toBeDefined();
  const other = reads.nextRequest(leader(2), 311) ?? -1;
  reads.onReply(other, 2);
  expect(readyReads(reads, 2)).toEqual([1]);
});

test('delays the retry to a leader that rejected the request', () => {
  // A deposed leader rejects immediately, so without a delay this replica would retry in a busy
  // loop until it learns of the new leader.
  const reads = new PendingReads(300, 100);
  reads.add(1);
  reads.onReply(reads.nextRequest(leader(1), 0) ?? -1, undefined);
  expect(reads.nextRequest(leader(1), 1)).toBeUndefined();
  expect(reads.nextRequest(leader(2), 1)).toBeDefined();
});

test('each read waits for its own slot', () => {
  const reads = new PendingReads(300, 100);
  for (const [read, slot] of [
    [1, 7],
    [2, 5],
  ] as const) {
    reads.add(read);
    reads.onReply(reads.nextRequest(leader(1), 0) ?? -1, slot);
  }
  expect(readyReads(reads, 6)).toEqual([2]);
  expect(readyReads(reads, 7)).toEqual([1]);
});

test('requests a granted read again from a new leader', () => {
  // The slot that the deposed leader named may never be decided.
  const reads = new PendingReads(300, 100);
  reads.add(1);
  reads.onReply(reads.nextRequest(leader(1), 0) ?? -1, 9);
  expect(reads.nextRequest(leader(1), 1)).toBeUndefined();
  const retry = reads.nextRequest(leader(1, 2), 2) ?? -1;
  expect(readyReads(reads, 9)).toEqual([]);
  reads.onReply(retry, 5);
  expect(readyReads(reads, 5)).toEqual([1]);
});

test('drops a cancelled read, whether it is waiting, in flight or granted', () => {
  const reads = new PendingReads(300, 100);
  for (const read of [1, 2]) reads.add(read);
  reads.onReply(reads.nextRequest(leader(1), 0) ?? -1, 5);
  for (const read of [3, 4]) reads.add(read);
  const number = reads.nextRequest(leader(1), 0) ?? -1;
  for (const read of [5, 6]) reads.add(read);
  for (const read of [1, 3, 5]) reads.cancel(read);
  reads.onReply(number, 5);
  reads.onReply(reads.nextRequest(leader(1), 0) ?? -1, 5);
  expect(readyReads(reads, 5)).toEqual([2, 4, 6]);
});

test('a late reply answers the reads of its request and no others', () => {
  const reads = new PendingReads(300, 0);
  const slowLeader = { id: 1, ballot: { configuration: 1, round: 1, proposer: 1 } };
  reads.add(7);
  expect(reads.nextRequest(slowLeader, 0)).toBe(1);
  reads.add(8);
  expect(reads.nextRequest(slowLeader, 300)).toBe(1);
  reads.onReply(1, 5);
  const out = new Outbox();
  reads.emitReadyReads(5, out);
  expect(out.drain()).toEqual([{ kind: 'read-ready', read: 7 }]);
  expect(reads.nextRequest(slowLeader, 400)).toBe(2);
});
