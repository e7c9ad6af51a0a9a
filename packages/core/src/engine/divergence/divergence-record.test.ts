/** Tests which states a recorded difference applies to, and how findings are combined. */
import { expect, test, vi } from 'vitest';
import type { LogRecord, RecordedDivergence } from '../../paxos/log-record.ts';
import { DivergenceRecord } from './divergence-record.ts';

function open(difference: RecordedDivergence | undefined, restoredThrough: number) {
  const written: LogRecord[] = [];
  const record = new DivergenceRecord((next) => void written.push(next), difference);
  record.onRestored(restoredThrough);
  return { record, written };
}

test.each([
  { subject: 'outcomes', restored: 16, installed: 0, agreedAfter: 40, remains: false },
  { subject: 'outcomes', restored: 17, installed: 0, agreedAfter: 17, remains: true },
  { subject: 'outcomes', restored: 40, installed: 0, agreedAfter: 0, remains: false },
  { subject: 'state', restored: 40, installed: 0, agreedAfter: 0, remains: true },
  { subject: 'state', restored: 40, installed: 40, agreedAfter: 40, remains: true },
  { subject: 'state', restored: 40, installed: 41, agreedAfter: 41, remains: false },
] as const)('a difference in slots 17 to 32: %o', (row) => {
  const { record } = open({ suspectAfter: 16, slot: 32, subject: row.subject }, row.restored);
  record.onSnapshotInstalled(row.installed);
  record.clearIfResolved((suspectAfter) => row.agreedAfter <= suspectAfter);
  expect(record.has('earlier-run')).toBe(row.remains);
});

test('the record covers every finding that has not ended', () => {
  const first = { suspectAfter: 16, slot: 32, subject: 'outcomes' } as const;
  const { record, written } = open(first, 40);
  record.set('digests', { suspectAfter: 49, slot: 50, subject: 'state' });
  record.set('digests', undefined);
  expect(written).toEqual([
    { kind: 'divergence', difference: { suspectAfter: 16, slot: 50, subject: 'state' } },
    { kind: 'divergence', difference: first },
  ]);
});

test('a rebuilt state keeps the difference until it has been compared', () => {
  const { record } = open({ suspectAfter: 16, slot: 32, subject: 'outcomes' }, 0);
  record.clearIfResolved(() => false);
  expect(record.has('earlier-run')).toBe(true);
});

test('the caller continues only when the record is durable', () => {
  const writes: (() => void)[] = [];
  const record = new DivergenceRecord((_, then) => void writes.push(then), undefined);
  const then = vi.fn();
  record.set('verdict', { suspectAfter: 16, slot: 32, subject: 'outcomes' }, then);
  expect(then).not.toHaveBeenCalled();
  writes[0]?.();
  expect(then).toHaveBeenCalledOnce();
});
