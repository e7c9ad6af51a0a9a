/** Tests how the second half of a window is spread over the round trip. */
import { expect, test, vi } from 'vitest';
import type { Clock } from '../ports/clock.ts';
import { WindowSpacer } from './window-spacer.ts';

const usageOf = (inFlight: number) => ({ inFlight, inFlightMax: 64, roundTripMs: 160 });

function createSpacer() {
  const [cancel, retry] = [vi.fn(), vi.fn()];
  const everyMs = vi.fn<Clock['everyMs']>(() => cancel);
  const spacer = new WindowSpacer({ everyMs }, retry);
  spacer.tryAdmit(usageOf(0), 0);
  return { cancel, everyMs, retry, spacer };
}

test('admits at once while at most half of the window is in flight', () => {
  const { everyMs, spacer } = createSpacer();
  expect(spacer.tryAdmit(usageOf(32), 0)).toBe(true);
  expect(everyMs).not.toHaveBeenCalled();
});

test('then admits 32 times per round trip, and cancels the retry', () => {
  const { cancel, spacer } = createSpacer();
  const admissions = [4, 5, 9].map((nowMs) => spacer.tryAdmit(usageOf(33), nowMs));
  expect(admissions).toEqual([false, true, false]);
  expect(cancel).toHaveBeenCalledOnce();
});

test('retries once, so that the last command of a burst does not wait for a tick', () => {
  const { cancel, everyMs, retry, spacer } = createSpacer();
  for (const nowMs of [1, 2]) spacer.tryAdmit(usageOf(33), nowMs);
  expect(everyMs.mock.calls.map(([periodMs]) => periodMs)).toEqual([4]);
  everyMs.mock.calls[0]?.[1]();
  expect(retry).toHaveBeenCalledOnce();
  expect(cancel).toHaveBeenCalledOnce();
});
