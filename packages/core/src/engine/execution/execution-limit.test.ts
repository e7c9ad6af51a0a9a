/** Tests what a replica concludes at startup about the slots that earlier runs have executed. */
import { expect, test } from 'vitest';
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
