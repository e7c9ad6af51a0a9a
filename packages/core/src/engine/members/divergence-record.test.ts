/** Tests which states a recorded difference applies to, and how findings are combined. */
import { expect, test, vi } from 'vitest';
import type { LogRecord, RecordedDivergence } from '../../paxos/log-record.ts';
import { DivergenceRecord } from './divergence-record.ts';

function open(difference: RecordedDivergence | undefined, restoredThrough: number) {
  const written: LogRecord[] = [];
  const record = new DivergenceRecord({ persist: (next) => void written.push(next) }, difference);
  record.onRestored(restoredThrough);
  return { record, written };
}

test.each([
  { of: 'outcomes', restored: 16, installed: 0, agreedAfter: 40, remains: false },
  { of: 'outcomes', restored: 17, installed: 0, agreedAfter: 17, remains: true },
  { of: 'outcomes', restored: 40, installed: 0, agreedAfter: 0, remains: false },
  { of: 'state', restored: 40, installed: 0, agreedAfter: 0, remains: true },
  { of: 'state', restored: 40, installed: 40, agreedAfter: 40, remains: true },
  { of: 'state', restored: 40, installed: 41, agreedAfter: 41, remains: false },
] as const)('a difference in slots 17 to 32: %o', (row) => {
  const { record } = open({ after: 16, slot: 32, of: row.of }, row.restored);
  record.onSnapshotInstalled(row.installed);
  record.clearIfResolved((after) => row.agreedAfter <= after);
  expect(record.fromEarlierRun !== undefined).toBe(row.remains);
});

test('the record covers every finding that has not ended', () => {
  const first = { after: 16, slot: 32, of: 'outcomes' } as const;
  const { record, written } = open(first, 40);
  record.set(1, { after: 49, slot: 50, of: 'state' });
  record.set(1, undefined);
  expect(written).toEqual([
    { kind: 'divergence', difference: { after: 16, slot: 50, of: 'state' } },
    { kind: 'divergence', difference: first },
  ]);
});

test('a rebuilt state keeps the difference until it has been compared', () => {
  const { record } = open({ after: 16, slot: 32, of: 'outcomes' }, 0);
  record.clearIfResolved(() => false);
  expect(record.fromEarlierRun).toBeDefined();
});

test('the caller continues only when the record is durable', () => {
  const writes: (() => void)[] = [];
  const record = new DivergenceRecord({ persist: (_, then) => void writes.push(then) }, undefined);
  const then = vi.fn();
  record.set('verdict', { after: 16, slot: 32, of: 'outcomes' }, then);
  expect(then).not.toHaveBeenCalled();
  writes[0]?.();
  expect(then).toHaveBeenCalledOnce();
});
