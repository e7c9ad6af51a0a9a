/** Tests that the simulated clock skips idle time, and only idle time. */
import { expect, test } from 'vitest';
import { SimulatedClock } from './simulated-clock.ts';

const hourMs = 3_600_000;

test('timers fire in order, without waiting for real time', async () => {
  const clock = new SimulatedClock();
  const fired: number[] = [];
  const cancel = clock.everyMs(hourMs, () => fired.push(clock.nowMs() / hourMs));
  clock.schedule(2.5 * hourMs, cancel);
  await new Promise<void>((resolve) => clock.schedule(5 * hourMs, resolve));
  expect(fired).toEqual([1, 2]);
});

test('time does not jump while callbacks are pending', async () => {
  const clock = new SimulatedClock();
  clock.schedule(hourMs, () => {});
  for (let i = 0; i < 100; i += 1) await new Promise<void>((resolve) => clock.defer(resolve));
  expect(clock.nowMs()).toBeCloseTo(1);
});

test('until resolves at the event that makes its condition true', async () => {
  const clock = new SimulatedClock();
  let ticks = 0;
  const cancel = clock.everyMs(10, () => (ticks += 1));
  await clock.until('three ticks', () => ticks === 3);
  cancel();
  expect(clock.nowMs()).toBe(30);
});

test('until rejects at its deadline, even if no other timer exists', async () => {
  await expect(new SimulatedClock().until('a leader', () => false, 500)).rejects.toThrow(
    'waited 500 ms of simulated time for: a leader',
  );
});
