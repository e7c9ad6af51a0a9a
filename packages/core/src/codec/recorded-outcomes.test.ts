/** Tests the encoding of `outcomes` records, and how those of a log are combined. */
import { expect, test } from 'vitest';
import type { OutcomesRecord } from '../paxos/log-record.ts';
import {
  encodeOutcomes,
  noOutcomes,
  OutcomeCollector,
  periodicValuesMax,
  recordedChecksumOf,
  type RecordedOutcomes,
  type RecordedState,
} from './recorded-outcomes.ts';

const jsRuntime = 'AB';
const recordOf = (last: number, checksums: number[], state?: RecordedState): OutcomesRecord =>
  encodeOutcomes(0, { last, checksums, state, jsRuntime }, 0);

function collect(records: readonly OutcomesRecord[]): RecordedOutcomes {
  const collector = new OutcomeCollector();
  for (const record of records) collector.add(record);
  return collector.outcomes;
}

const checksumsOf = (outcomes: RecordedOutcomes, slots: number[]): number[] =>
  slots.map((slot) => recordedChecksumOf(outcomes, slot));

test('the layout of a record does not change', () => {
  const run = { last: 2 ** 32 + 2, checksums: [5, 6], state: { valuesMax: 3, checksum: 4 } };
  const { bytes, slot } = encodeOutcomes(1, { ...run, jsRuntime }, 0);
  const fields = '01000000 0200000001000000 03000000 04000000 024142 05000000 06000000';
  expect(Buffer.from(bytes).toString('hex')).toBe(fields.replaceAll(' ', ''));
  expect(slot).toBe(run.last);
});

test.each([3, 1_024, 1_025, 2 ** 40])('finds the slots of a record that ends at %i', (last) => {
  const state = { valuesMax: 9, checksum: 0xffff_ffff };
  const outcomes = structuredClone(collect([recordOf(last, [7, 0xffff_ffff], state)]));
  const slots = [last - 2, last - 1, last, last + 1];
  expect(checksumsOf(outcomes, slots)).toEqual([0, 7, 0xffff_ffff, 0]);
  expect(outcomes).toMatchObject({
    through: last,
    states: new Map([[last, { ...state, jsRuntime }]]),
  });
});

test('only the highest generation applies, whatever the order of the records', () => {
  const older = recordOf(3, [1, 2, 3], { valuesMax: 9, checksum: 1 });
  const newer = encodeOutcomes(1, { last: 2, checksums: [8], state: undefined, jsRuntime }, 3);
  const outcomes = collect([older, newer]);
  expect(checksumsOf(outcomes, [1, 2, 3])).toEqual([0, 8, 0]);
  expect(outcomes).toMatchObject({ generation: 1, through: 3 });
  expect(outcomes.states.size).toBe(0);
  expect(collect([newer, older])).toEqual(outcomes);
});

const valid = encodeOutcomes(7, { last: 2, checksums: [1, 2], state: undefined, jsRuntime }, 0);
test.each<[string, OutcomesRecord]>([
  ['no bytes', { ...valid, bytes: new Uint8Array() }],
  ['a partial header', { ...valid, bytes: valid.bytes.subarray(0, 16) }],
  ['a partial runtime', { ...valid, bytes: valid.bytes.subarray(0, 22) }],
  ['a partial checksum', { ...valid, bytes: valid.bytes.subarray(0, -1) }],
  ['slots after its own', { ...valid, slot: 1 }],
  ['slots before the first', recordOf(2, [1, 2, 3])],
  ['a slot of more than 53 bits', { ...valid, bytes: new Uint8Array(25).fill(0xff, 0, 20) }],
])('ignores a record with %s', (_, record) => {
  expect(collect([record])).toEqual(noOutcomes);
});

test('keeps a bounded sample of the state checksums, and the newest of each size', () => {
  const periodic = { valuesMax: periodicValuesMax, checksum: 1 };
  const final = { valuesMax: periodicValuesMax + 1, checksum: 2 };
  const records = Array.from({ length: 5_000 }, (_, i) =>
    recordOf(i + 1, [1], i % 100 === 50 ? final : periodic),
  );
  const { states } = collect(records);
  expect(states.size).toBeGreaterThan(200);
  expect(states.size).toBeLessThanOrEqual(514);
  expect(states.get(5_000)).toEqual({ ...periodic, jsRuntime });
  expect([...states].filter(([, state]) => state.checksum === 2)).toEqual([
    [4_951, { ...final, jsRuntime }],
  ]);
  const tenths = new Set([...states.keys()].map((slot) => Math.ceil(slot / 500)));
  expect(tenths.size).toBe(10);
  expect(collect(records.toReversed()).states).toEqual(states);
});
