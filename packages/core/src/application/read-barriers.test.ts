import { expect, test } from 'vitest';
import { defaultLimits } from '../limits.ts';
import { ReadBarriers } from './read-barriers.ts';

const barriers = (pendingReadsMax = 100) => new ReadBarriers({ ...defaultLimits, pendingReadsMax });

/** What a promise has come to by now: its value, the code of its error, or `waits`. */
const nowOf = (promise: Promise<number>): Promise<unknown> =>
  Promise.race([
    promise.catch((error: { readonly code: string }) => error.code),
    Promise.resolve().then(() => Promise.resolve('waits')),
  ]);

test('a read at least at a slot resolves when that very slot is executed', async () => {
  const all = barriers();
  const [five, six] = [
    all.waitForSlot(5, 1_000, undefined),
    all.waitForSlot(6, 1_000, undefined),
  ] as const;
  all.onExecuted(4);
  expect([await nowOf(five), all.waiterCount]).toEqual(['waits', 2]);
  all.onExecuted(5);
  expect([await nowOf(five), await nowOf(six), all.waiterCount]).toEqual([5, 'waits', 1]);
  all.onExecuted(6);
  expect([await nowOf(six), all.waiterCount]).toEqual([6, 0]);
});

test('it asks nothing of the protocol', () => {
  // A leader is not needed for it, nor a vote.
  const all = barriers();
  void all.waitForSlot(5, 1_000, undefined);
  expect(all.takeRead()).toBeUndefined();
});

test('at its deadline it says which slot was not reached', async () => {
  const all = barriers();
  const read = all.waitForSlot(5, 1_000, undefined);
  all.expire(999);
  expect(await nowOf(read)).toBe('waits');
  all.expire(1_000);
  expect(await nowOf(read)).toBe('RSL_SLOT_NOT_REACHED');
  await expect(read).rejects.toMatchObject({ slot: 5, outcome: 'none' });
  const leaderless = all.waitForRead(1_000, undefined);
  all.expire(1_000);
  expect(await nowOf(leaderless)).toBe('RSL_NOT_LEADER');
  expect([all.waiterCount, all.awaitedSlotCount]).toEqual([0, 0]);
});

test('both kinds of reads share one bound, and whoever gives up makes room', async () => {
  const all = barriers(2);
  const stop = new AbortController();
  const far = all.waitForSlot(2 ** 40, 1_000, stop.signal);
  void all.waitForRead(1_000, undefined);
  const refused = all.waitForSlot(5, 1_000, undefined);
  await expect(refused).rejects.toMatchObject({ code: 'RSL_OVERLOADED', limit: 'pendingReadsMax' });
  stop.abort();
  await expect(far).rejects.toMatchObject({ code: 'RSL_ABORTED' });
  expect(all.awaitedSlotCount).toBe(0);
  expect(await nowOf(all.waitForSlot(5, 1_000, undefined))).toBe('waits');
  const late = all.waitForSlot(5, 1_000, stop.signal);
  await expect(late).rejects.toMatchObject({ code: 'RSL_OVERLOADED' });
  expect(all.waiterCount).toBe(2);
});

test('whoever has given up is not answered when its slot comes', async () => {
  const all = barriers();
  const stop = new AbortController();
  const reads = [all.waitForSlot(5, 1_000, stop.signal), all.waitForSlot(5, 1_000, undefined)];
  stop.abort();
  all.onExecuted(5);
  await expect(reads[0]).rejects.toMatchObject({ code: 'RSL_ABORTED' });
  expect(await reads[1]).toBe(5);
  expect(all.waiterCount).toBe(0);
});

test('when the replica ends, all are told', async () => {
  const all = barriers();
  const read = all.waitForSlot(5, 1_000, undefined);
  all.closeAll(undefined);
  await expect(read).rejects.toMatchObject({ code: 'RSL_CLOSED' });
  expect(all.waiterCount).toBe(0);
});
