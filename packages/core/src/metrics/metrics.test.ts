/** Tests `Metrics` and `Histogram` with a manual clock. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { defaultSlowThresholds } from '../limits.ts';
import { silentLogger } from '../system/silent-logger.ts';
import type { Batch } from '../ports/state-machine.ts';
import { Counters } from './counters.ts';
import { commandsPerSample, InstrumentedStateMachine, Metrics } from './metrics.ts';
import { Histogram } from './histogram.ts';
import { SlowWarnings } from './slow-warnings.ts';

const tickMs = 10;

function setUp(slotsInFlightMax = 4) {
  let nowMs = 1_000;
  let readCount = 0;
  const clock = {
    nowMs: () => {
      readCount += 1;
      return nowMs;
    },
    wallMs: () => 0,
    everyMs: () => () => {},
    defer: () => {},
  };
  const warnings: object[] = [];
  const logger = { ...silentLogger, warn: (fields: object) => void warnings.push(fields) };
  const slow = new SlowWarnings(defaultSlowThresholds, clock, logger, new Counters());
  const metrics = new Metrics(clock, slow, slotsInFlightMax, tickMs);
  return {
    clock,
    metrics,
    warnings,
    wait: (ms: number) => (metrics.nowMs = nowMs += ms),
    clockReads: () => readCount,
    snapshot: (reset = false) => metrics.snapshot({}, reset),
  };
}

test('samples one command in 64, regardless of call sizes', async () => {
  const { metrics, snapshot } = setUp();
  const property = fc.property(fc.array(fc.integer({ min: 1, max: 300 })), (counts) => {
    snapshot(true);
    let commands = 0;
    for (const count of counts) {
      const sample = metrics.sample(count);
      for (let i = 0; i < count; i += 1) sample?.onResult(i);
      commands += count;
    }
    const { count } = snapshot().commandUs;
    expect(Math.abs(count - commands / commandsPerSample)).toBeLessThanOrEqual(1);
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});

test('an unsampled command causes no clock read and no allocation', () => {
  const { clockReads, metrics } = setUp();
  expect(metrics.sample(1)).toBeDefined();
  const before = clockReads();
  for (let i = 1; i < commandsPerSample; i += 1) expect(metrics.sample(1)).toBeUndefined();
  expect(clockReads()).toBe(before);
  expect(metrics.sample(1)).toBeDefined();
});

test('measures a command from the call to the result', () => {
  const { metrics, snapshot, wait } = setUp();
  const sample = metrics.sample(65);
  wait(0.25);
  sample?.onResult(0);
  wait(0.75);
  sample?.onResult(1);
  expect(snapshot().commandUs).toMatchObject({ count: 1, min: 250, max: 250 });
  sample?.onResult(64);
  expect(snapshot().commandUs).toMatchObject({ count: 2, min: 250, max: 1_000 });
});

test('measures a slot from proposal to decision, but only while leading', () => {
  const { metrics, snapshot, wait } = setUp();
  metrics.onProposed(11);
  wait(1);
  metrics.onProposed(12);
  // A repeated report for the same slot is ignored.
  metrics.onProposed(12);
  wait(1);
  metrics.onDecided(11);
  metrics.onDecided(12);
  expect(snapshot().decideUs).toMatchObject({ count: 2, min: 1_000, max: 2_000 });

  // Slots decided after losing leadership, or not proposed here, are not measured.
  metrics.onProposed(13);
  metrics.onLeadershipLost();
  metrics.onDecided(13);
  metrics.onDecided(14);
  expect(snapshot().decideUs.count).toBe(2);
});

test('measures an append until it is durable, unless it has no records', () => {
  const { metrics, snapshot, wait } = setUp();
  const first = metrics.onAppendStart();
  wait(1);
  const second = metrics.onAppendStart();
  wait(2);
  metrics.onAppendEnd(first, 1, 100);
  metrics.onAppendEnd(second, 0, 0);
  expect(snapshot().appendUs).toMatchObject({ count: 1, min: 3_000, max: 3_000 });
});

test('warns on a tick about a stalled log, but not about one that makes progress', () => {
  const { clock, metrics, wait, warnings } = setUp();
  metrics.onTick();
  const startTimes = [metrics.onAppendStart(), metrics.onAppendStart(), metrics.onAppendStart()];
  for (const startedMs of startTimes) {
    wait(400);
    metrics.onTurnStart(clock.nowMs());
    metrics.onAppendEnd(startedMs, 0, 0);
  }
  wait(5_000);
  metrics.onTurnStart(clock.nowMs());
  expect(warnings).toEqual([]);
  metrics.onAppendStart();
  wait(600);
  metrics.onTurnStart(clock.nowMs());
  expect(warnings).toEqual([{ slow: 'append', ms: 600, outstanding: true, suppressed: 0 }]);
});

test('times all slots with one clock read each, but records only live ones', () => {
  const { clock, clockReads, metrics, snapshot, wait, warnings } = setUp();
  const machine = { execute: () => void wait(40), endSlot: () => void wait(20) };
  const timer = { readAtMs: clock.nowMs() };
  const instrumented = new InstrumentedStateMachine(machine as never, clock, metrics, timer);
  const results = { isWanted: () => false, push() {}, recordError() {} };
  const executeSlot = (changes: Partial<Batch>): void => {
    const batch = { slot: 5, live: true, count: 3, bytes: new Uint8Array(90), ...changes } as Batch;
    timer.readAtMs = clock.nowMs();
    instrumented.execute(batch, results);
    instrumented.endSlot(batch);
    wait(100);
  };
  const readsBefore = clockReads();
  executeSlot({ live: false });
  // The other read is the timer's.
  expect(clockReads() - readsBefore).toBe(2);
  executeSlot({});
  executeSlot({ count: 0, bytes: new Uint8Array(32) });
  expect(instrumented.executionMs).toBe(180);
  const { executeUs, batchCommands, batchBytes } = snapshot();
  expect(executeUs.count).toBe(2);
  expect(batchCommands).toMatchObject({ count: 1, max: 3 });
  expect(batchBytes).toMatchObject({ count: 1, max: 90 });
  expect(warnings).toMatchObject([{ slow: 'execute', slot: 5, ms: 60 }]);
});

test('measures the duration and delay of tick turns', () => {
  const { clock, metrics, snapshot, wait, warnings } = setUp();
  const tick = (lateMs: number, waitMs: number, tookMs: number): void => {
    wait(tickMs + lateMs);
    metrics.onTick();
    wait(waitMs);
    metrics.onTurnStart(clock.nowMs());
    wait(tookMs);
    metrics.onTurnEnd();
    // The tick timer keeps its period regardless of how long the turn takes.
    wait(-waitMs - tookMs);
  };
  // Startup may be slow, so the first tick never counts as late.
  tick(5_000, 0, 0);
  tick(2, 1, 4);
  expect(snapshot().turnDelayUs).toMatchObject({ count: 2, min: 1, max: 3_000 });
  expect(snapshot().turnUs).toMatchObject({ count: 2, min: 1, max: 4_000 });
  expect(warnings).toEqual([]);
  tick(0, 0, 160);
  expect(warnings).toEqual([{ slow: 'turn', delayMs: 0, tookMs: 160, suppressed: 0 }]);
  wait(1_200 - tickMs);
  tick(140, 5, 6);
  expect(warnings[1]).toMatchObject({ slow: 'turn', delayMs: 1_335 });
});

test('returns plain data and clears it on reset', () => {
  const { metrics, snapshot, wait } = setUp();
  const startedMs = metrics.onAppendStart();
  wait(10);
  metrics.onAppendEnd(startedMs, 1, 100);
  const first = snapshot(true);
  expect(JSON.parse(JSON.stringify(first))).toEqual(first);
  expect([first.elapsedMs, first.appendUs.count]).toEqual([10, 1]);
  const second = snapshot();
  expect([second.elapsedMs, second.appendUs.count, second.appendUs.mean]).toEqual([0, 0, 0]);
});

test('a distribution is accurate to three significant figures', async () => {
  const integer = fc.oneof(fc.integer({ min: 1, max: 5_000 }), fc.integer({ min: 1, max: 3e9 }));
  const property = fc.property(fc.array(integer, { minLength: 1, maxLength: 300 }), (values) => {
    const histogram = new Histogram();
    for (const value of values) histogram.record(value);
    const sorted = values.toSorted((a, b) => a - b);
    // Nearest-rank percentiles, where rank 0 means the minimum.
    const rank = (percent: number): number => Math.floor((percent / 100) * values.length + 0.5);
    const { count, min, mean, p50, p90, p99, p999, max } = histogram.distribution();
    const sum = values.reduce((a, b) => a + b, 0);
    const actual = [min, p50, p90, p99, p999, max, mean];
    const expected = [0, 50, 90, 99, 99.9, 100].map((p) => sorted[Math.max(1, rank(p)) - 1]);
    expect(count).toBe(values.length);
    for (const [i, exact = 0] of [...expected, sum / values.length].entries()) {
      expect(Math.abs((actual[i] ?? 0) - exact) / exact).toBeLessThan(0.001);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

test('clamps values outside the range', () => {
  const histogram = new Histogram();
  for (const value of [0, 0.2, 1e12]) histogram.record(value);
  const { count, min, p50, max } = histogram.distribution();
  expect([count, min, p50]).toEqual([3, 1, 1]);
  expect(max / 3_600_000_000).toBeCloseTo(1, 3);
});
