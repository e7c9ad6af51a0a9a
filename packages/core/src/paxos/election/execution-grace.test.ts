/** Tests how long a leader waits for followers that are executing a slow slot. */
import { expect, test } from 'vitest';
import { ExecutionGrace } from './execution-grace.ts';

const electionTimeoutMs = 100;

/** Returns the first time, from `fromMs` on, at which the grace period is over. */
function endOf(grace: ExecutionGrace, fromMs: number): number {
  let nowMs = fromMs;
  while (grace.isActive(nowMs)) nowMs += 1;
  return nowMs;
}

test.each([
  { tookMs: 20, graceMs: 60 },
  { tookMs: 200, graceMs: 300 },
  { tookMs: 201, graceMs: 0 },
])('a slot that took $tookMs ms earns $graceMs ms', ({ graceMs, tookMs }) => {
  const grace = new ExecutionGrace();
  grace.onDispatched(0);
  grace.onDispatched(10); // The time counts from the oldest slot.
  grace.onExecuted(electionTimeoutMs, tookMs);
  expect(endOf(grace, tookMs)).toBe(tookMs + graceMs);
});

test('a report without a newly dispatched slot does not extend the period', () => {
  const grace = new ExecutionGrace();
  grace.onDispatched(0);
  grace.onExecuted(electionTimeoutMs, 20);
  grace.onExecuted(electionTimeoutMs, 70);
  expect(endOf(grace, 70)).toBe(80);
});

test('an announced pause earns at most ten timeouts, and never shortens the period', () => {
  const grace = new ExecutionGrace();
  expect(grace.onSlowExecution(300, electionTimeoutMs, 0)).toBe(900);
  expect(grace.onSlowExecution(1, electionTimeoutMs, 100)).toBe(800);
  expect(grace.onSlowExecution(5_000, electionTimeoutMs, 200)).toBe(1_000);
  expect(endOf(grace, 200)).toBe(1_200);
});
