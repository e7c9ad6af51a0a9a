/** Tests the thresholds and rate limiting of `SlowWarnings`. */
import { expect, test } from 'vitest';
import { defaultSlowThresholds } from '../limits.ts';
import type { Logger } from '../ports/logger.ts';
import { silentLogger } from '../system/silent-logger.ts';
import { Counters } from './counters.ts';
import { SlowWarnings } from './slow-warnings.ts';

function setUp() {
  const counters = new Counters();
  const warned: object[] = [];
  const logger: Logger = { ...silentLogger, warn: (fields) => void warned.push(fields) };
  const clock = { now: 0, nowMs: () => clock.now, wallMs: () => 0 };
  const timer = { ...clock, nowMs: () => clock.now, everyMs: () => () => {}, defer: () => {} };
  return {
    clock,
    counters,
    warned,
    slow: new SlowWarnings(defaultSlowThresholds, timer, logger, counters),
  };
}

test('warns at the threshold but not below it', () => {
  const { slow, warned } = setUp();
  slow.checkExecute(7, 49.9);
  slow.checkAppend(499, 10);
  slow.checkTurn(100, 49);
  expect(warned).toEqual([]);
  slow.checkExecute(8, 50);
  slow.checkAppend(500, 10);
  slow.checkTurn(100, 50);
  expect(warned).toEqual([
    { slow: 'execute', slot: 8, ms: 50, suppressed: 0 },
    { slow: 'append', ms: 500, bytes: 10, suppressed: 0 },
    { slow: 'turn', delayMs: 100, tookMs: 50, suppressed: 0 },
  ]);
});

test('warns once per second for each kind, and reports the number suppressed', () => {
  const { clock, counters, slow, warned } = setUp();
  for (let i = 0; i < 5; i += 1) slow.checkExecute(i, 60);
  slow.checkAppend(700, 1);
  clock.now = 999;
  slow.checkExecute(8, 60);
  clock.now = 1_000;
  slow.checkExecute(9, 60);
  clock.now = 2_000;
  slow.checkExecute(10, 60);
  expect(warned).toMatchObject([
    { slow: 'execute', slot: 0, suppressed: 0 },
    { slow: 'append' },
    { slow: 'execute', slot: 9, suppressed: 5 },
    { slow: 'execute', slot: 10, suppressed: 0 },
  ]);
  const { slowExecutes, slowAppends, slowWarningsSuppressed } = counters.counts;
  expect([slowExecutes, slowAppends, slowWarningsSuppressed]).toEqual([8, 1, 5]);
});

test('warns about a stalled append while it is pending, and counts it on completion', () => {
  const { clock, counters, slow, warned } = setUp();
  for (clock.now = 400; clock.now < 1_700; clock.now += 10) slow.checkPendingAppend(clock.now);
  expect(warned).toEqual([
    { slow: 'append', ms: 500, outstanding: true, suppressed: 0 },
    { slow: 'append', ms: 1_500, outstanding: true, suppressed: 0 },
  ]);
  expect(counters.counts).toEqual({});
  slow.checkAppend(1_700, 10);
  expect(counters.counts).toEqual({ slowAppends: 1, slowWarningsSuppressed: 1 });
});
