/** Tests what a replica concludes at startup about the slots that earlier runs have executed. */
import { expect, test } from 'vitest';
import type { StartRecord } from '../../paxos/log-record.ts';
import { ExecutionLimit } from './execution-limit.ts';

const running = { slot: 10, isPaused: false };

test.each([
  ['a normal stop', { slot: 10, isPaused: true }, 0, 0, 10],
  ['a kill', running, 0, 0, Infinity],
  ['a hang in the first attempt at a slot', running, 15, 14, 14],
  ['a hang in a slot that an earlier run may have executed', running, 10, 9, Infinity],
  ['a hang after a kill, without a quorum in between', undefined, 15, 14, Infinity],
  ['a power failure that has revived an old marker', running, 15, 20, Infinity],
])('the limit after %s', (_, executionLimit, unfinishedSlot, recordedThrough, expected) => {
  const limit = new ExecutionLimit({
    recovered: { startCount: 1, executionLimit, outcomes: { through: recordedThrough } },
    skipPlan: { options: { unfinishedSlot } },
    application: { progress: { executedThrough: 0 } },
  } as unknown as ConstructorParameters<typeof ExecutionLimit>[0]);
  expect(limit.executedThroughMax).toBe(expected);
});

test('a replica without a leader pauses only after its slots have finished', () => {
  const progress = { executedThrough: 4 };
  const limits: unknown[] = [];
  const limit = new ExecutionLimit({
    recovered: { startCount: 0 },
    application: { progress },
    lifecycle: {},
    disk: { isLow: false },
    persist: (record: StartRecord) => limits.push(record.limit),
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
