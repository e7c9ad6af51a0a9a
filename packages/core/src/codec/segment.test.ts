/** Tests the segment format and its validation. */
import { expect, test } from 'vitest';
import {
  checkSegment,
  checkSegments,
  iterateCommands,
  encodeSegment,
  segmentHeaderBytesOf,
  encodedCommandBytesOf,
  segmentHeaderBytesMax,
  type SegmentFields,
} from './segment.ts';

const invalidFrame: unknown = expect.objectContaining({ code: 'RSL_FRAME_INVALID' });

const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);
const textOf = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);

const plain: SegmentFields = { origin: 0x0102, runId: 0x0a0b0c0d0e0f, firstSequence: 2 ** 40 + 3 };
const sessionFields = { slot: 2 ** 33 + 5, offset: 6, firstSequence: 7, acknowledged: 4 };
const withSession: SegmentFields = { ...plain, session: sessionFields, version: 515 };
const control: SegmentFields = { ...plain, isControl: true };
const origins: readonly SegmentFields[] = [plain, withSession, control];
const commands = ['first', '', 'third'].map(bytesOf);

const withEdit = (bytes: Uint8Array, edit: (view: DataView) => void): Uint8Array => {
  const copy = Uint8Array.from(bytes);
  edit(new DataView(copy.buffer));
  return copy;
};

test.each(origins)('round-trips the header and commands: %j', (origin) => {
  const bytes = encodeSegment(origin, commands);
  const header = checkSegment(bytes);
  const { isControl = false, session, version = 0 } = origin;
  const defaults = { isControl, session, version, placement: 'shared' };
  expect(header).toEqual({ ...origin, ...defaults, count: 3, bytes: bytes.length });
  expect([...iterateCommands(bytes, header)].map(textOf)).toEqual(['first', '', 'third']);
});

test('a segment that is alone in its batch holds exactly one command', () => {
  const last = { ...plain, placement: 'last' } as const;
  expect(checkSegment(encodeSegment(last, commands.slice(0, 1))).placement).toBe('last');
  expect(() => checkSegment(encodeSegment(last, commands))).toThrowError(invalidFrame);
});

test('writes the session key, first sequence and acknowledgement at their offsets', () => {
  const bytes = encodeSegment(withSession, commands);
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  expect(view.getUint16(2, true)).toBe(1);
  expect(view.getUint32(28, true)).toBe(515);
  expect([view.getBigUint64(32, true), view.getUint32(56, true)]).toEqual([2n ** 33n + 5n, 6]);
  expect(view.getBigUint64(40, true)).toBe(7n);
  expect(view.getBigUint64(48, true)).toBe(4n);
  expect(view.getUint32(60, true)).toBe(0);
});

test.each(origins)('predicts the length of a segment before encoding: %j', (origin) => {
  const commandBytes = commands.reduce((sum, { length }) => sum + encodedCommandBytesOf(length), 0);
  expect(encodeSegment(origin, commands)).toHaveLength(segmentHeaderBytesOf(origin) + commandBytes);
  expect(segmentHeaderBytesOf(origin)).toBeLessThanOrEqual(segmentHeaderBytesMax);
});

test.each(origins)('rejects a segment truncated at any length: %j', (origin) => {
  const bytes = encodeSegment(origin, commands);
  for (let length = 0; length < bytes.length; length += 1) {
    expect(() => checkSegment(bytes.subarray(0, length)), `${length} bytes`).toThrowError(
      invalidFrame,
    );
  }
});

test('splits concatenated segments of every kind', () => {
  const segments = origins.map((origin, i) => encodeSegment(origin, [bytesOf(`command ${i}`)]));
  const bytes = Uint8Array.from(Buffer.concat(segments));
  const headers = checkSegments(bytes);
  let offset = 0;
  const decoded = headers.flatMap((header) => {
    const segment = bytes.subarray(offset, offset + header.bytes);
    offset += header.bytes;
    return [...iterateCommands(segment, header)].map(textOf);
  });
  expect(decoded).toEqual(['command 0', 'command 1', 'command 2']);
  expect(() => checkSegments(bytes.subarray(0, bytes.length - 1))).toThrowError(invalidFrame);
  expect(checkSegments(new Uint8Array(0))).toEqual([]);
});

test('rejects an unknown segment kind', () => {
  for (const kind of [3, 4, 65_535]) {
    const bytes = withEdit(encodeSegment(plain, commands), (view) => view.setUint16(2, kind, true));
    expect(() => checkSegment(bytes)).toThrowError(invalidFrame);
  }
});

test.each([
  ['zero', 0n],
  ['a range that reaches 2^53', 2n ** 53n - 3n],
  ['the top bit set', 2n ** 63n],
])('rejects an invalid first session sequence: %s', (_, firstSequence) => {
  // Above 2^53, rounding would give two commands the same sequence.
  const bytes = withEdit(encodeSegment(withSession, commands), (view) =>
    view.setBigUint64(40, firstSequence, true),
  );
  expect(() => checkSegment(bytes)).toThrowError(invalidFrame);
});

test('accepts the highest session sequences that are safe integers', () => {
  const firstSequence = Number.MAX_SAFE_INTEGER - 3;
  const bytes = encodeSegment({ ...plain, session: { ...sessionFields, firstSequence } }, commands);
  expect(checkSegment(bytes).session?.firstSequence).toBe(firstSequence);
});

test.each([32, 48])('rejects more than 53 bits in the session field at offset %d', (offset) => {
  const bytes = withEdit(encodeSegment(withSession, commands), (view) =>
    view.setBigUint64(offset, 2n ** 53n, true),
  );
  expect(() => checkSegment(bytes)).toThrowError(invalidFrame);
});

test('rejects commands that overlap or leave a gap', () => {
  const bytes = encodeSegment(withSession, commands);
  const ends = segmentHeaderBytesOf(withSession);
  for (const [i, end] of [
    [0, 11],
    [1, 4],
    [2, 9],
    [2, 11],
  ] as const) {
    const corrupt = withEdit(bytes, (view) => view.setUint32(ends + 4 * i, end, true));
    expect(() => checkSegment(corrupt), `end ${i} at ${end}`).toThrowError(invalidFrame);
  }
});

test('encodes the same buffer as several commands', () => {
  const [repeated, other] = [Uint8Array.of(1, 2, 3), Uint8Array.of(4)];
  const commands = [repeated, repeated, other, repeated];
  const segment = encodeSegment({ origin: 1, runId: 1, firstSequence: 1 }, commands);
  expect([...iterateCommands(segment, checkSegment(segment))]).toEqual(commands);
});
