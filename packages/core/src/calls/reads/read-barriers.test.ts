/** Tests waiting, deadlines and limits in `ReadBarriers`. */
import { SeededMap } from '@rsl/bytes';
import { expect, test, vi } from 'vitest';
import { RslError } from '../../errors/errors.ts';
import { defaultLimits } from '../../limits.ts';
import { ReadBarriers } from './read-barriers.ts';

const createBarriers = (pendingReadsMax = 100) =>
  new ReadBarriers({ ...defaultLimits, pendingReadsMax });

/** Returns the promise's value or error code, or `pending` if it has not settled. */
const peek = (promise: Promise<number>): Promise<unknown> =>
  Promise.race([
    promise.catch((error: { readonly code: string }) => error.code),
    Promise.resolve().then(() => Promise.resolve('pending')),
  ]);

test('resolves a read at a slot when exactly that slot executes', async () => {
  const barriers = createBarriers();
  const [five, six] = [
    barriers.waitForSlot(5, 1_000, undefined),
    barriers.waitForSlot(6, 1_000, undefined),
  ] as const;
  barriers.onExecuted(4);
  expect([await peek(five), barriers.waiterCount]).toEqual(['pending', 2]);
  barriers.onExecuted(5);
  expect([await peek(five), await peek(six), barriers.waiterCount]).toEqual([5, 'pending', 1]);
  barriers.onExecuted(6);
  expect([await peek(six), barriers.waiterCount]).toEqual([6, 0]);
});

test('a read at a slot does not involve the protocol', () => {
  // It needs neither a leader nor a quorum.
  const barriers = createBarriers();
  void barriers.waitForSlot(5, 1_000, undefined);
  expect(barriers.takeReadRequest()).toBeUndefined();
});

test('fails a read at its deadline and reports the slot that was not reached', async () => {
  const barriers = createBarriers();
  const read = barriers.waitForSlot(5, 1_000, undefined);
  barriers.expire(999);
  expect(await peek(read)).toBe('pending');
  barriers.expire(1_000);
  expect(await peek(read)).toBe('RSL_SLOT_NOT_REACHED');
  await expect(read).rejects.toThrow('waiting for slot 5;');
  await expect(read).rejects.toHaveProperty('outcome', 'none');
  const leaderless = barriers.waitForRead(1_000, undefined);
  barriers.expire(1_000);
  expect(await peek(leaderless)).toBe('RSL_NOT_LEADER');
  expect(barriers.waiterCount).toBe(0);
});

test('both kinds of read share one limit, and an abort frees capacity', async () => {
  const barriers = createBarriers(2);
  const controller = new AbortController();
  const set = vi.spyOn(SeededMap.prototype, 'set');
  const far = barriers.waitForSlot(2 ** 40, 1_000, controller.signal);
  const waitersBySlot = set.mock.contexts[0] as SeededMap<number, unknown>;
  set.mockRestore();
  void barriers.waitForRead(1_000, undefined);
  const refused = barriers.waitForSlot(5, 1_000, undefined);
  await expect(refused).rejects.toMatchObject({ code: 'RSL_OVERLOADED', limit: 'pendingReadsMax' });
  controller.abort();
  await expect(far).rejects.toMatchObject({ code: 'RSL_ABORTED' });
  expect(waitersBySlot.size).toBe(0);
  expect(await peek(barriers.waitForSlot(5, 1_000, undefined))).toBe('pending');
  const late = barriers.waitForSlot(5, 1_000, controller.signal);
  await expect(late).rejects.toMatchObject({ code: 'RSL_OVERLOADED' });
  expect(barriers.waiterCount).toBe(2);
});

test('does not resolve an aborted read when its slot executes', async () => {
  const barriers = createBarriers();
  const controller = new AbortController();
  const reads = [
    barriers.waitForSlot(5, 1_000, controller.signal),
    barriers.waitForSlot(5, 1_000, undefined),
  ];
  controller.abort();
  barriers.onExecuted(5);
  await expect(reads[0]).rejects.toMatchObject({ code: 'RSL_ABORTED' });
  expect(await reads[1]).toBe(5);
  expect(barriers.waiterCount).toBe(0);
});

test('rejects all waiters on close', async () => {
  const barriers = createBarriers();
  const read = barriers.waitForSlot(5, 1_000, undefined);
  barriers.rejectAll(new RslError('RSL_CLOSED', 'the replica was closed'));
  await expect(read).rejects.toMatchObject({ code: 'RSL_CLOSED' });
  expect(barriers.waiterCount).toBe(0);
});
