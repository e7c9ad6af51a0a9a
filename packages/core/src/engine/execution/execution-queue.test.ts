/** Tests when the queue of decided slots counts as full. */
import { expect, test } from 'vitest';
import type { Value } from '../../paxos/value.ts';
import { ExecutionQueue } from './execution-queue.ts';

type Deps = ConstructorParameters<typeof ExecutionQueue>[0];

test('one very slow slot does not make the queue full, unless many slots wait', () => {
  let nowMs = 0;
  const progress = { executedThrough: 0 } as Deps['application']['progress'];
  const queue = new ExecutionQueue({
    application: { execute: () => void (nowMs += 2_000), progress },
    clock: { nowMs: () => nowMs } as Deps['clock'],
    inbox: { scheduleTurn() {} },
    lifecycle: { isActive: true },
    executionLimit: { tryAdmit: () => true },
    bytesMax: Infinity,
  });
  const value = { bytes: new Uint8Array(1) } as unknown as Value;
  for (const slot of [1, 2]) queue.add(slot, value);
  expect([queue.isIdle, queue.isFull]).toEqual([false, false]);
  for (let slot = 3; slot < 20; slot += 1) queue.add(slot, value);
  expect(queue.isFull).toBe(true);
});
