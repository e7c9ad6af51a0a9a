/** Tests how the time to a durable write is measured, and when a write counts as hung. */
import { expect, test } from 'vitest';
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
  const lifecycle = { isActive: true, fail: (error: unknown) => void failures.push(error) };
  const log = canProbe ? { probe: (done: () => void) => void probes.push(done) } : {};
  const monitor = new WriteMonitor({ log, timings: defaultTimings, appends, lifecycle });
  let nowMs = 0;
  /** Lets `forMs` pass, with a tick after each `stepMs`. */
  const run = (forMs: number, stepMs: number = tickMs): void => {
    for (const endMs = nowMs + forMs; nowMs < endMs; ) monitor.onTick((nowMs += stepMs));
  };
  const write = (forMs: number): void => {
    appends.isWriting = true;
    run(forMs);
    appends.isWriting = false;
    appends.durableCount += 1;
    run(tickMs);
  };
  write(tickMs);
  return { monitor, appends, probes, failures, lifecycle, run, write, nowMs: () => nowMs };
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
