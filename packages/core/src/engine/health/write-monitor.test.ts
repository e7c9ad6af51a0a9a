/** Tests how the time to a durable write is measured, and when a write counts as hung. */
import { expect, test, vi } from 'vitest';
import { RslError } from '../../errors/errors.ts';
import { defaultTimings } from '../../limits.ts';
import { WriteMonitor } from './write-monitor.ts';

const { diskStallMsMax, probeIntervalMs, tickMs } = defaultTimings;
const fullError = new RslError('RSL_STORAGE_FULL', 'the disk is full');
const stalled = expect.objectContaining({ code: 'RSL_STORAGE_STALLED' });

function setUp({ canProbe = true } = {}) {
  const appends = {
    durableCount: 0,
    isWriting: false,
    rejection: undefined as RslError | undefined,
  };
  const probes: ((error?: RslError) => void)[] = [];
  const failures: unknown[] = [];
  const lifecycle = {
    isActive: true,
    isRolledBack: false,
    fail: (error: unknown) => void failures.push(error),
  };
  const io = { steps: 0, isPending: false };
  const probe = vi.fn((done: () => void, _mayReuseWrite?: boolean) => void probes.push(done));
  const log = { ...(canProbe && { probe }), ioProgress: () => io };
  let nowMs = 0;
  const timers = new Set<() => void>();
  const everyMs = (_periodMs: number, tick: () => void) => {
    timers.add(tick);
    return () => void timers.delete(tick);
  };
  const clock = { nowMs: () => nowMs, everyMs };
  const quiescence = { wake: vi.fn() };
  const timings = defaultTimings;
  const monitor = new WriteMonitor({ log, timings, appends, lifecycle, clock, quiescence });
  /** Lets `forMs` pass without the engine's ticks, and fires all timers after each `stepMs`. */
  const runTimers = (forMs: number, stepMs = 100): void => {
    for (const endMs = nowMs + forMs; nowMs < endMs;) {
      nowMs += stepMs;
      for (const tick of timers) tick();
    }
  };
  /** Lets `forMs` pass, with a tick after each `stepMs`. */
  const run = (forMs: number, stepMs: number = tickMs): void => {
    for (const endMs = nowMs + forMs; nowMs < endMs;) monitor.onTick((nowMs += stepMs));
  };
  const write = (forMs: number): void => {
    appends.isWriting = true;
    run(forMs);
    appends.isWriting = false;
    appends.durableCount += 1;
    run(tickMs);
  };
  write(tickMs);
  const fakes = { appends, probe, probes, failures, lifecycle, io, quiescence, timers };
  return { ...fakes, monitor, run, runTimers, write, nowMs: () => nowMs };
}

test('measures completed writes to within a tick, and ignores a single slow one', () => {
  const { monitor, write } = setUp();
  write(tickMs);
  write(500);
  expect(monitor.writeMs).toBe(0);
  write(500);
  expect(monitor.writeMs).toBe(500 - tickMs);
});

test('counts a pending write with its age, but not as usual', () => {
  const { appends, monitor, run } = setUp();
  appends.isWriting = true;
  run(tickMs + 800);
  expect(monitor).toMatchObject({ pendingMs: 800, writeMs: 800, usualMs: 0 });
});

test('throws RSL_STORAGE_STALLED once an append has been pending for diskStallMsMax', () => {
  const { appends, run } = setUp();
  appends.isWriting = true;
  run(diskStallMsMax);
  expect(() => run(tickMs)).toThrow(stalled);
});

test('notices a hung disk without any appends, and probes it only once', () => {
  const { probes, run } = setUp();
  run(diskStallMsMax);
  expect(() => run(probeIntervalMs)).toThrow(stalled);
  expect(probes).toHaveLength(1);
});

test('a log that is always busy is not stalled while it completes appends', () => {
  const { appends, monitor, probes, run } = setUp();
  appends.isWriting = true;
  for (let ms = 0; ms < 2 * diskStallMsMax; ms += 1_000) {
    appends.durableCount += 1;
    run(1_000);
  }
  expect(monitor.pendingMs).toBeLessThan(1_000);
  expect(probes).toEqual([]);
});

test('a pause of the process is not a stall', () => {
  const { appends, monitor, run } = setUp();
  appends.isWriting = true;
  run(tickMs);
  run(10 * diskStallMsMax, 10 * diskStallMsMax);
  expect(monitor.pendingMs).toBeLessThan(300);
});

test('waiting for space is not a stall', () => {
  const { appends, failures, monitor, probes, run } = setUp();
  Object.assign(appends, { isWriting: true, rejection: fullError });
  for (let ms = 0; ms < 2 * diskStallMsMax; ms += tickMs) {
    run(tickMs);
    probes.pop()?.(fullError);
  }
  expect(monitor.writeMs).toBe(0);
  expect(failures).toEqual([]);
});

test('probes an idle log after probeIntervalMs, or sooner on request', () => {
  const { monitor, nowMs, probes, run } = setUp();
  run(probeIntervalMs - 2 * tickMs);
  expect(probes).toHaveLength(0);
  run(tickMs);
  expect(probes).toHaveLength(1);
  const probedAtMs = nowMs();
  probes[0]?.();
  run(100);
  expect(monitor.durableAtMs).toBe(probedAtMs);
  monitor.requestProbe();
  run(tickMs);
  expect(probes).toHaveLength(2);
});

test('a failed probe stops the replica, and is no evidence of a write', () => {
  const { failures, lifecycle, monitor, probes, run } = setUp();
  const { durableAtMs } = monitor;
  const error = new RslError('RSL_STORAGE_LOCKED', 'injected');
  run(probeIntervalMs);
  probes.pop()?.(error);
  lifecycle.isActive = false;
  run(probeIntervalMs);
  expect(failures).toEqual([error]);
  expect(monitor.durableAtMs).toBe(durableAtMs);
  expect(probes).toEqual([]);
});

test('a log without probes counts as working until an append is pending', () => {
  const { appends, monitor, nowMs, run } = setUp({ canProbe: false });
  run(5 * probeIntervalMs);
  expect(nowMs() - monitor.durableAtMs).toBeLessThan(probeIntervalMs);
  appends.isWriting = true;
  run(5 * probeIntervalMs);
  expect(nowMs() - monitor.durableAtMs).toBeGreaterThanOrEqual(5 * probeIntervalMs);
});

test('an append behind other I/O is late, but is hung only once that I/O stops', () => {
  const { appends, io, monitor, run } = setUp();
  appends.isWriting = true;
  for (; io.steps < 100; io.steps += 1) run(1_000);
  expect(monitor.pendingMs).toBeGreaterThan(3 * diskStallMsMax);
  expect(() => run(diskStallMsMax + tickMs)).toThrow(stalled);
});

test('a probe that finds the disk full is no evidence, and is repeated at the usual pace', () => {
  const { monitor, probe, probes, run } = setUp();
  const { durableAtMs } = monitor;
  for (let ms = 0; ms < 5.5 * probeIntervalMs; ms += tickMs) {
    run(tickMs);
    probes.pop()?.(fullError);
  }
  expect(monitor).toMatchObject({ durableAtMs, pendingMs: 0 });
  expect(probe).toHaveBeenCalledTimes(5);
});

test('only a probe that has been pending for a while keeps the replica awake', () => {
  const { monitor, probes, run } = setUp();
  run(probeIntervalMs + 100);
  expect([probes.length, monitor.isIdle]).toEqual([1, true]);
  run(1_000);
  expect(monitor.isIdle).toBe(false);
});

test.each([true, false])('a probe wakes a quiescent replica only if it hangs (%s)', (hangs) => {
  const { monitor, probes, quiescence, run, runTimers, timers } = setUp();
  run(probeIntervalMs);
  monitor.onQuiesce();
  if (!hangs) probes.pop()?.();
  runTimers(5_000, 1_000);
  expect(quiescence.wake).toHaveBeenCalledTimes(hangs ? 1 : 0);
  expect(timers.size).toBe(0);
});

test('an idle log without probes forgets that its writes were slow', () => {
  const { monitor, run, write } = setUp({ canProbe: false });
  for (let i = 0; i < 3; i += 1) write(500);
  run(2 * probeIntervalMs);
  expect(monitor.usualMs).toBeGreaterThan(400);
  run(10 * probeIntervalMs);
  expect(monitor.usualMs).toBe(0);
});

test('a requested probe may not reuse an earlier write', () => {
  const { monitor, probe, probes, run } = setUp();
  run(probeIntervalMs);
  probes.pop()?.();
  monitor.requestProbe();
  run(tickMs);
  expect(probe.mock.calls.map(([, mayReuseWrite]) => mayReuseWrite)).toEqual([true, false]);
});

test('notices a disk that hangs while the snapshots close', () => {
  const { lifecycle, monitor, runTimers } = setUp();
  const onStalled = vi.fn();
  lifecycle.isActive = false;
  monitor.watchUntilClosed(onStalled);
  runTimers(diskStallMsMax);
  expect(onStalled).not.toHaveBeenCalled();
  runTimers(2 * probeIntervalMs);
  expect(onStalled).toHaveBeenCalledOnce();
});

test('a closing log is hung only while a write is pending without progress', () => {
  const { io, monitor, probes, runTimers } = setUp();
  const onStalled = vi.fn();
  monitor.watchUntilClosed(onStalled);
  void monitor.closeLog(() => new Promise(() => {}));
  runTimers(2 * diskStallMsMax);
  io.isPending = true;
  runTimers(10 * diskStallMsMax, diskStallMsMax); // The process is paused.
  for (; io.steps < 100; io.steps += 1) runTimers(1_000);
  expect(onStalled).not.toHaveBeenCalled();
  runTimers(diskStallMsMax + 100);
  expect(onStalled).toHaveBeenCalledOnce();
  expect(probes).toEqual([]);
});
