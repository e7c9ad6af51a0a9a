/** Tests the retention of executed slots and the streams that wait for them. */
import { expect, test } from 'vitest';
import { RslError } from '../errors/errors.ts';
import { noOp, type Value } from '../paxos/value.ts';
import { ExecutedSlots } from './executed-slots.ts';
import { streamExecutedSlots } from './executed-stream.ts';
import { systemClock } from '../system/system-clock.ts';

const MiB = 1024 * 1024;

function createSlots({ streamBytesMax = MiB, pendingCallsMax = 4 } = {}): ExecutedSlots {
  return new ExecutedSlots({ streamBytesMax, pendingCallsMax });
}

const valueOfSize = (length: number): Value => ({ bytes: new Uint8Array(length), checksum: 0 });

const add = (retained: ExecutedSlots, slot: number, value: Value | undefined = noOp): void =>
  retained.add({ slot, timeMs: slot, value, positions: undefined });

test('retains the newest slots up to the byte limit', () => {
  const retained = createSlots({ streamBytesMax: 3_000 });
  for (let slot = 1; slot <= 10; slot += 1) add(retained, slot, valueOfSize(744));
  expect([retained.firstSlot, retained.bytes]).toEqual([8, 3_000]);
  expect(() => retained.at(7)).toThrowError(
    expect.objectContaining({ code: 'RSL_STREAM_BEHIND', slot: 7, firstSlot: 8 }) as Error,
  );
  expect([8, 9, 10, 11].map((slot) => retained.at(slot)?.slot)).toEqual([8, 9, 10, undefined]);
});

test('retains the newest slot even if it exceeds the limit', () => {
  const retained = createSlots({ streamBytesMax: 1 });
  add(retained, 1, valueOfSize(MiB));
  add(retained, 2, valueOfSize(MiB));
  expect([retained.firstSlot, retained.at(2)?.value?.bytes.length]).toEqual([2, MiB]);
});

test('counts slots without commands against the limit', () => {
  const retained = createSlots({ streamBytesMax: 1_024 });
  for (let slot = 1; slot <= 100; slot += 1) {
    retained.add({ slot, timeMs: 0, value: undefined, positions: undefined });
  }
  expect([retained.firstSlot, retained.bytes]).toEqual([97, 1_024]);
});

test('wakes and removes a waiter on a new slot, an abort or a close', async () => {
  const retained = createSlots();
  const controller = new AbortController();
  const woken = [retained.waitForChange(undefined), retained.waitForChange(controller.signal)];
  add(retained, 1);
  await Promise.all(woken);
  const byClose = retained.waitForChange(undefined);
  const bySignal = retained.waitForChange(controller.signal);
  expect(retained.waiterCount).toBe(2);
  controller.abort();
  expect(retained.waiterCount).toBe(1);
  retained.close(undefined);
  expect(retained.waiterCount).toBe(0);
  await Promise.all([bySignal, byClose]);
});

test('an abort ends a stream even if slots are available', async () => {
  const retained = createSlots();
  add(retained, 1);
  const signal = AbortSignal.abort(new Error('enough'));
  const options = { clock: systemClock, decode: String, from: 1, signal };
  await expect(streamExecutedSlots(retained, options).next()).rejects.toMatchObject({
    code: 'RSL_ABORTED',
    cause: { message: 'enough' },
  });
});

test('rejects waiters beyond pendingCallsMax', async () => {
  const retained = createSlots({ pendingCallsMax: 1 });
  const first = retained.waitForChange(undefined);
  await expect(retained.waitForChange(undefined)).rejects.toMatchObject({
    code: 'RSL_OVERLOADED',
    limit: 'pendingCallsMax',
  });
  add(retained, 1);
  await first;
});

test('discards all slots after a failure and then throws RSL_CLOSED', () => {
  const retained = createSlots();
  add(retained, 1);
  retained.close(new RslError('RSL_INTERNAL', 'a failure'));
  expect(retained.bytes).toBe(0);
  expect(() => retained.at(1)).toThrowError(
    expect.objectContaining({ code: 'RSL_CLOSED' }) as Error,
  );
});
