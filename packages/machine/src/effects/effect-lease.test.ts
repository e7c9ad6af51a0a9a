/** How long a read barrier lets a leader start effects. */
import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { EffectLease, leaseWaitMs } from './effect-lease.ts';

async function renew(...barriersMs: number[]) {
  const time = { nowMs: 0, wallMs: 0 };
  const clock = {
    nowMs: () => time.nowMs,
    wallMs: () => time.wallMs,
    everyMs: () => () => {},
    defer() {},
  };
  let wasHeld = false;
  const barrier = async (): Promise<void> => void (time.nowMs += barriersMs.shift() ?? 0);
  const lease: EffectLease = new EffectLease(clock, barrier, () => {
    wasHeld = lease.isHeld(time.nowMs);
  });
  expect(lease.isHeld(0)).toBe(false);
  while (barriersMs.length > 0) {
    lease.renewIfDue(time.nowMs);
    await setImmediate();
  }
  return { lease, time, wasHeld };
}

test.each([
  [0, 60],
  [30, 150],
  [200, 250],
])('a barrier of %i ms grants its own turn, and %i ms from its start', async (barrierMs, ms) => {
  const { lease, wasHeld } = await renew(barrierMs);
  expect([wasHeld, lease.isHeld(ms - 1), lease.isHeld(ms)]).toEqual([true, true, false]);
});

test('a barrier that spans a pause grants nothing, but a slow network starts effects', async () => {
  expect((await renew(30, 1_000)).wasHeld).toBe(false);
  const { lease, time, wasHeld } = await renew(30, 1_000, 1_200);
  expect([wasHeld, lease.isHeld(time.nowMs)]).toEqual([true, false]);
});

test('a lease ends while the computer is suspended', async () => {
  const { lease, time } = await renew(0);
  time.wallMs = 1_000;
  expect(lease.isHeld(0)).toBe(false);
});

test('the longest lease on a slow clock ends before the wait on a fast one', async () => {
  const { lease } = await renew(200);
  expect(lease.isHeld((leaseWaitMs / 1.25) * 0.8)).toBe(false);
});
