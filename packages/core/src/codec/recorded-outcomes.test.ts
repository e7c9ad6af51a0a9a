/** Tests the encoding of `outcomes` records, and how those of a log are combined. */
import { expect, test } from 'vitest';
import type { OutcomesRecord } from '../paxos/log-record.ts';
import {
  encodeOutcomes,
  noOutcomes,
  OutcomeCollector,
  recordedChecksumOf,
  type RecordedOutcomes,
} from './recorded-outcomes.ts';

const jsRuntime = 'AB';
const recordOf = (last: number, checksums: number[]): OutcomesRecord =>
  encodeOutcomes(0, { last, checksums, jsRuntime }, 0);

function collect(records: readonly OutcomesRecord[]): RecordedOutcomes {
  const collector = new OutcomeCollector();
  for (const record of records) collector.add(record);
  return collector.outcomes;
}

const checksumsOf = (outcomes: RecordedOutcomes, slots: number[]): number[] =>
  slots.map((slot) => recordedChecksumOf(outcomes, slot));

test('the layout of a record does not change', () => {
  const run = { last: 2 ** 32 + 2, checksums: [5, 6] };
  const { bytes, slot } = encodeOutcomes(1, { ...run, jsRuntime }, 0);
  const fields = '01000000 0200000001000000 024142 05000000 06000000';
  expect(Buffer.from(bytes).toString('hex')).toBe(fields.replaceAll(' ', ''));
  expect(slot).toBe(run.last);
});

test.each([3, 1_024, 1_025, 2 ** 40])('finds the slots of a record that ends at %i', (last) => {
  const outcomes = structuredClone(collect([recordOf(last, [7, 0xffff_ffff])]));
  const slots = [last - 2, last - 1, last, last + 1];
  expect(checksumsOf(outcomes, slots)).toEqual([0, 7, 0xffff_ffff, 0]);
  expect(outcomes.through).toBe(last);
});

test('only the highest generation applies, whatever the order of the records', () => {
  const older = recordOf(3, [1, 2, 3]);
  const newer = encodeOutcomes(1, { last: 2, checksums: [8], jsRuntime }, 3);
  const outcomes = collect([older, newer]);
  expect(checksumsOf(outcomes, [1, 2, 3])).toEqual([0, 8, 0]);
  expect(outcomes).toMatchObject({ generation: 1, through: 3 });
  expect(collect([newer, older])).toEqual(outcomes);
});

const valid = encodeOutcomes(7, { last: 2, checksums: [1, 2], jsRuntime }, 0);
test.each<[string, OutcomesRecord]>([
  ['no bytes', { ...valid, bytes: new Uint8Array() }],
  ['a partial header', { ...valid, bytes: valid.bytes.subarray(0, 8) }],
  ['a partial runtime', { ...valid, bytes: valid.bytes.subarray(0, 14) }],
  ['a partial checksum', { ...valid, bytes: valid.bytes.subarray(0, -1) }],
  ['slots after its own', { ...valid, slot: 1 }],
  ['slots before the first', recordOf(2, [1, 2, 3])],
  ['a slot of more than 53 bits', { ...valid, bytes: new Uint8Array(17).fill(0xff, 0, 12) }],
])('ignores a record with %s', (_, record) => {
  expect(collect([record])).toEqual(noOutcomes);
});
