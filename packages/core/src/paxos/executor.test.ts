/** Tests the dispatch of slots to the state machine. */
import { expect, test } from 'vitest';
import { Executor } from './executor.ts';
import { Outbox } from './outbox.ts';
import { batch, group, stop } from '../../test/paxos/fixture.ts';

test('dispatches each slot with the membership in effect for it', () => {
  // A snapshot taken after the slot records that membership (R8).
  const executor = new Executor(group(3), 4);
  const out = new Outbox();
  executor.dispatch(5, batch('x'), out);
  expect(out.drain()).toEqual([
    { kind: 'execute', slot: 5, value: batch('x'), membership: group(3) },
  ]);
  expect([executor.dispatchedThrough, executor.executedThrough]).toEqual([5, 4]);
});

test('tracks the highest slot that the state machine reported as executed', () => {
  const executor = new Executor(group(3), 0);
  for (const slot of [1, 2, 3]) executor.dispatch(slot, batch('x'), new Outbox());
  executor.onExecuted(2);
  executor.onExecuted(1);
  expect(executor.executedThrough).toBe(2);
});

test('a stop ends the configuration', () => {
  const executor = new Executor(group(3), 0);
  const out = new Outbox();
  expect(executor.stoppedAt).toBeUndefined();
  executor.dispatch(1, stop, out);
  expect(executor.stoppedAt).toBe(1);
  expect(out.drain()).toContainEqual({ kind: 'stopped', slot: 1 });
});

test('does not stop at the stop of an earlier configuration', () => {
  // That stop is below this configuration's first slot and is learned like any other value (R2).
  const executor = new Executor(group(3, { number: 2, firstSlot: 2 }), 0);
  executor.dispatch(1, stop, new Outbox());
  expect(executor.stoppedAt).toBeUndefined();
});

test('an installed snapshot advances both pointers and never rewinds them', () => {
  const executor = new Executor(group(3), 3);
  executor.onSnapshotInstalled(2);
  expect(executor.dispatchedThrough).toBe(3);
  executor.onSnapshotInstalled(9);
  expect([executor.dispatchedThrough, executor.executedThrough]).toEqual([9, 9]);
});

test.runIf(CONTRACTS)('requires slots to be dispatched in order, and none after a stop', () => {
  // P7, R9.
  const executor = new Executor(group(3), 0);
  expect(() => executor.dispatch(2, batch('x'), new Outbox())).toThrow('execute-1');
  executor.dispatch(1, stop, new Outbox());
  expect(() => executor.dispatch(2, batch('x'), new Outbox())).toThrow('R9');
  expect(() => executor.onExecuted(5)).toThrow('execute-3');
});
