/** Tests how the guards of many replicas share one heap. */
import { expect, test, vi } from 'vitest';
import type { Clock } from '../../ports/clock.ts';
import { silentLogger } from '../../index.ts';
import { HeapGuard } from './heap-guard.ts';

function startGuards(count: number) {
  const measure = vi.fn(() => ({ oldBytes: 0, youngBytes: 0 }));
  const heap = { sizeBytes: 10 * 2 ** 30, measure, collectGarbage: async () => {} };
  const timers: (() => void)[] = [];
  let nowMs = 0;
  const clock: Clock = {
    nowMs: () => nowMs,
    wallMs: () => nowMs,
    everyMs(_, tick) {
      timers.push(tick);
      return () => {};
    },
    defer() {},
  };
  const windows: number[] = [];
  const guards = Array.from({ length: count }, (_, i) => {
    const setWindow = (bytes: number): void => void (windows[i] = bytes);
    const hooks = { setWindow, sendReport() {}, onAlarmsChanged() {} };
    const progress = { executedThrough: 0 };
    return new HeapGuard({ self: 1, heap, clock, logger: silentLogger, progress, ...hooks });
  });
  for (const guard of guards) guard.start();
  const tick = (): void => {
    nowMs += 250;
    for (const timer of timers) timer();
  };
  return { guards, measure, tick, windows };
}

test('idle replicas share one measurement per check', () => {
  const { measure, tick } = startGuards(100);
  measure.mockClear();
  tick();
  expect(measure).toHaveBeenCalledTimes(1);
});

test('busy replicas divide the room for commands in flight, until they are idle again', () => {
  const { guards, tick, windows } = startGuards(16);
  const [fullWindow = 0] = windows;
  for (const guard of guards) guard.beforeSlot(1);
  tick();
  expect(windows).toEqual(guards.map(() => Math.ceil(fullWindow / 4)));
  tick();
  tick();
  expect(windows).toEqual(guards.map(() => fullWindow));
});
