/** Tests what a replica concludes at startup about the slots that earlier runs have executed. */
import { expect, test } from 'vitest';
import type { StartRecord } from '../../paxos/log-record.ts';
import { ExecutionLimit } from './execution-limit.ts';

const running = { slot: 10, isPaused: false };
const hangIn = (slot: number, isReplay = false) => ({ slot, isReplay });

test.each([
  ['a normal stop', { slot: 10, isPaused: true }, undefined, 0, 10],
  ['a kill', running, undefined, 0, 'unknown'],
  ['a hang in the first attempt at a slot', running, hangIn(15), 14, 14],
  ['a hang in a replay', running, hangIn(15, /* isReplay */ true), 14, 'unknown'],
  ['a hang in a slot that an earlier run may have executed', running, hangIn(10), 9, 'unknown'],
  ['a hang after a kill, without a quorum in between', undefined, hangIn(15), 14, 'unknown'],
  ['a marker that is older than the recorded outcomes', running, hangIn(15), 20, 'unknown'],
] as const)('the bound after %s', (_, executionLimit, unfinished, recordedThrough, bound) => {
  const limit = new ExecutionLimit({
    recovered: { startCount: 1, executionLimit, outcomes: { through: recordedThrough } },
    skipPlan: { options: { unfinished } },
    application: { progress: { executedThrough: 0 } },
  } as unknown as ConstructorParameters<typeof ExecutionLimit>[0]);
  if (bound === 'unknown') expect(limit.proofFor(100)).toBe('checking');
  else
    expect([bound, bound + 1].map((s) => limit.proofFor(s))).toEqual(['uncertain', 'unexecuted']);
});

// Otherwise a marker of that slot would count as a first attempt, with the record of the last run.
test('after a kill, no slot executes before the start is recorded', () => {
  const onDurable: (() => void)[] = [];
  const limit = new ExecutionLimit({
    recovered: { startCount: 1, executionLimit: running },
    skipPlan: { options: {} },
    appends: {},
    inbox: { scheduleTurn() {} },
    persist: (_: StartRecord, then: () => void) => onDurable.push(then),
  } as unknown as ConstructorParameters<typeof ExecutionLimit>[0]);
  limit.recordStart(() => {});
  expect(limit.tryAdmit(15)).toBe(false);
  for (const then of onDurable) then();
  expect(limit.tryAdmit(15)).toBe(true);
});

test('a replica without a leader pauses only after its slots have finished', () => {
  const progress = { executedThrough: 4 };
  const limits: unknown[] = [];
  const limit = new ExecutionLimit({
    recovered: { startCount: 0 },
    application: { progress },
    lifecycle: {},
    disk: { isLow: false },
    inbox: { scheduleTurn() {} },
    persist: (record: StartRecord, then: () => void) => (limits.push(record.limit), then()),
  } as unknown as ConstructorParameters<typeof ExecutionLimit>[0]);
  limit.recordStart(() => {});
  limit.tryAdmit(5);
  for (const nowMs of [0, 5_000]) limit.onTick(nowMs);
  progress.executedThrough = 5;
  limit.onTick(5_010);
  expect(limits).toEqual([{ slot: 4, isPaused: false }]);
  limit.onTick(6_010);
  expect(limits.at(-1)).toEqual({ slot: 5, isPaused: true });
});
