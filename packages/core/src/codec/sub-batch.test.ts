/** Tests the sub-batch format and its validation. */
import { expect, test } from 'vitest';
import {
  checkSubBatch,
  checkSubBatches,
  iterateCommands,
  encodeSubBatch,
  subBatchHeaderBytesOf,
  encodedCommandBytesOf,
  subBatchHeaderBytesMax,
  type SubBatchFields,
} from './sub-batch.ts';

const invalidFrame: unknown = expect.objectContaining({ code: 'RSL_FRAME_INVALID' });

const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);
const textOf = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);

const plain: SubBatchFields = { origin: 0x0102, runId: 0x0a0b0c0d0e0f, firstSequence: 2 ** 40 + 3 };
const sessionFields = { slot: 2 ** 33 + 5, offset: 6, firstSequence: 7, acknowledged: 4 };
const withSession: SubBatchFields = { ...plain, session: sessionFields, version: 515 };
const control: SubBatchFields = { ...plain, isControl: true };
const origins: readonly SubBatchFields[] = [plain, withSession, control];
const commands = ['first', '', 'third'].map(bytesOf);

const withEdit = (bytes: Uint8Array, edit: (view: DataView) => void): Uint8Array => {
  const copy = Uint8Array.from(bytes);
  edit(new DataView(copy.buffer));
  return copy;
};

test.each(origins)('round-trips the header and commands: %j', (origin) => {
  const bytes = encodeSubBatch(origin, commands);
  const header = checkSubBatch(bytes);
  const { isControl = false, session, version = 0 } = origin;
  const defaults = { isControl, session, version, placement: 'shared' };
  expect(header).toEqual({ ...origin, ...defaults, count: 3, bytes: bytes.length });
  expect([...iterateCommands(bytes, header)].map(textOf)).toEqual(['first', '', 'third']);
});

test('a sub-batch that is alone in its batch holds exactly one command', () => {
  const last = { ...plain, placement: 'last' } as const;
  expect(checkSubBatch(encodeSubBatch(last, commands.slice(0, 1))).placement).toBe('last');
  expect(() => checkSubBatch(encodeSubBatch(last, commands))).toThrowError(invalidFrame);
});

test('writes the session key, first sequence and acknowledgement at their offsets', () => {
  const bytes = encodeSubBatch(withSession, commands);
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  expect(view.getUint16(2, true)).toBe(1);
  expect(view.getUint32(28, true)).toBe(515);
  expect([view.getBigUint64(32, true), view.getUint32(56, true)]).toEqual([2n ** 33n + 5n, 6]);
  expect(view.getBigUint64(40, true)).toBe(7n);
  expect(view.getBigUint64(48, true)).toBe(4n);
  expect(view.getUint32(60, true)).toBe(0);
});

test.each(origins)('predicts the length of a sub-batch before encoding: %j', (origin) => {
  const commandBytes = commands.reduce((sum, { length }) => sum + encodedCommandBytesOf(length), 0);
  expect(encodeSubBatch(origin, commands)).toHaveLength(
    subBatchHeaderBytesOf(origin) + commandBytes,
  );
  expect(subBatchHeaderBytesOf(origin)).toBeLessThanOrEqual(subBatchHeaderBytesMax);
});

test.each(origins)('rejects a sub-batch truncated at any length: %j', (origin) => {
  const bytes = encodeSubBatch(origin, commands);
  for (let length = 0; length < bytes.length; length += 1) {
    expect(() => checkSubBatch(bytes.subarray(0, length)), `${length} bytes`).toThrowError(
      invalidFrame,
    );
  }
});

test('splits concatenated sub-batches of every kind', () => {
  const subBatches = origins.map((origin, i) => encodeSubBatch(origin, [bytesOf(`command ${i}`)]));
  const bytes = Uint8Array.from(Buffer.concat(subBatches));
  const headers = checkSubBatches(bytes);
  let offset = 0;
  const decoded = headers.flatMap((header) => {
    const subBatch = bytes.subarray(offset, offset + header.bytes);
    offset += header.bytes;
    return [...iterateCommands(subBatch, header)].map(textOf);
  });
  expect(decoded).toEqual(['command 0', 'command 1', 'command 2']);
  expect(() => checkSubBatches(bytes.subarray(0, bytes.length - 1))).toThrowError(invalidFrame);
  expect(checkSubBatches(new Uint8Array(0))).toEqual([]);
});

test('rejects an unknown sub-batch kind', () => {
  for (const kind of [3, 4, 65_535]) {
    const bytes = withEdit(encodeSubBatch(plain, commands), (view) =>
      view.setUint16(2, kind, true),
    );
    expect(() => checkSubBatch(bytes)).toThrowError(invalidFrame);
  }
});

test.each([
  ['zero', 0n],
  ['a range that reaches 2^53', 2n ** 53n - 3n],
  ['the top bit set', 2n ** 63n],
])('rejects an invalid first session sequence: %s', (_, firstSequence) => {
  // Above 2^53, rounding would give two commands the same sequence.
  const bytes = withEdit(encodeSubBatch(withSession, commands), (view) =>
    view.setBigUint64(40, firstSequence, true),
  );
  expect(() => checkSubBatch(bytes)).toThrowError(invalidFrame);
});

test('accepts the highest session sequences that are safe integers', () => {
  const firstSequence = Number.MAX_SAFE_INTEGER - 3;
  const bytes = encodeSubBatch(
    { ...plain, session: { ...sessionFields, firstSequence } },
    commands,
  );
  expect(checkSubBatch(bytes).session?.firstSequence).toBe(firstSequence);
});

test.each([32, 48])('rejects more than 53 bits in the session field at offset %d', (offset) => {
  const bytes = withEdit(encodeSubBatch(withSession, commands), (view) =>
    view.setBigUint64(offset, 2n ** 53n, true),
  );
  expect(() => checkSubBatch(bytes)).toThrowError(invalidFrame);
});

test('rejects commands that overlap or leave a gap', () => {
  const bytes = encodeSubBatch(withSession, commands);
  const ends = subBatchHeaderBytesOf(withSession);
  for (const [i, end] of [
    [0, 11],
    [1, 4],
    [2, 9],
    [2, 11],
  ] as const) {
    const corrupt = withEdit(bytes, (view) => view.setUint32(ends + 4 * i, end, true));
    expect(() => checkSubBatch(corrupt), `end ${i} at ${end}`).toThrowError(invalidFrame);
  }
});

test('encodes the same buffer as several commands', () => {
  const [repeated, other] = [Uint8Array.of(1, 2, 3), Uint8Array.of(4)];
  const commands = [repeated, repeated, other, repeated];
  const subBatch = encodeSubBatch({ origin: 1, runId: 1, firstSequence: 1 }, commands);
  expect([...iterateCommands(subBatch, checkSubBatch(subBatch))]).toEqual(commands);
});
