/** Tests ByteWriter, ByteReader and copyBytes. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { copyBytes } from '@rsl/bytes';
import { ByteReader, ByteWriter } from './bytes.ts';

type Field = 'u8' | 'u16' | 'u32' | 'u64' | 'big64';
const widths: readonly (readonly [Field, number])[] = [
  ['u8', 1],
  ['u16', 2],
  ['u32', 4],
  ['u64', 8],
  ['big64', 8],
];
const samples = { u8: 0xfe, u16: 0xfedc, u32: 0xfedcba98, u64: 2 ** 53 - 2 };
const write = (writer: ByteWriter, field: Field): void =>
  field === 'big64' ? writer.big64(0xfedc_ba98_7654_3210n) : writer[field](samples[field]);

test.each(widths)('writes %s correctly across a buffer resize', (field, width) => {
  // The initial capacity is 512 bytes. A view taken before the resize would use the old buffer.
  for (let prefixBytes = 512 - width - 1; prefixBytes <= 513; prefixBytes += 1) {
    const writer = new ByteWriter();
    for (let i = 0; i < prefixBytes; i += 1) writer.u8(i & 0xff);
    write(writer, field);
    writer.u8(0x77);
    const reader = new ByteReader(writer.copy());
    for (let i = 0; i < prefixBytes; i += 1) expect(reader.u8()).toBe(i & 0xff);
    const expected = field === 'big64' ? 0xfedc_ba98_7654_3210n : samples[field];
    expect(reader[field](), `${field} after ${prefixBytes} bytes`).toBe(expected);
    expect(reader.u8()).toBe(0x77);
    reader.end();
  }
});

test('writes raw bytes and ballots correctly across a buffer resize', () => {
  const ballot = { configuration: 2 ** 32 - 1, round: 2 ** 32 - 2, proposer: 65_534 };
  const raw = Uint8Array.from({ length: 2_000 }, (_, i) => i % 251);
  for (let prefixBytes = 500; prefixBytes <= 513; prefixBytes += 1) {
    const writer = new ByteWriter();
    writer.raw(new Uint8Array(prefixBytes));
    writer.ballot(ballot);
    writer.raw(raw);
    writer.overwriteU32(0, 0x01020304);
    const reader = new ByteReader(writer.peek());
    expect(reader.u32()).toBe(0x01020304);
    reader.raw(prefixBytes - 4);
    expect(reader.ballot()).toEqual(ballot);
    expect(reader.raw(raw.length)).toEqual(raw);
    reader.end();
  }
});

test('take returns bytes that later writes, resets and resizes leave unchanged', () => {
  const writer = new ByteWriter();
  const taken = Array.from({ length: 2_000 }, (_, i) => {
    writer.u64(2 ** 53 - 1);
    writer.reset();
    writer.u32(0);
    writer.u16(i);
    writer.overwriteU32(0, i + 1);
    return writer.take();
  });
  for (const [i, bytes] of taken.entries()) {
    const reader = new ByteReader(bytes);
    expect([reader.u32(), reader.u16(), reader.remaining]).toEqual([i + 1, i, 0]);
  }
});

test('reset empties the writer without affecting earlier copies', () => {
  const writer = new ByteWriter();
  writer.u32(1);
  const first = writer.copy();
  writer.reset();
  writer.u32(2);
  expect(writer.length).toBe(4);
  expect([...first]).toEqual([1, 0, 0, 0]);
});

test('copyBytes copies a Buffer instead of returning a view', () => {
  // `Buffer.slice` returns a view, so a value sliced from a frame would change with the frame.
  const input = Buffer.from([1, 2, 3, 4]);
  const copies = [copyBytes(input), copyBytes(input, 1, 3)];
  input.fill(9);
  expect(copies.map((copy) => [...copy])).toEqual([
    [1, 2, 3, 4],
    [2, 3],
  ]);
});

test('copyBytes preserves the class at any length and rejects other types', () => {
  for (const length of [0, 4, 32, 33, 1_000, 5_000]) {
    expect(copyBytes(Buffer.alloc(length, 7))).toBeInstanceOf(Buffer);
    expect(copyBytes(new Uint8Array(length).fill(7)).constructor).toBe(Uint8Array);
    expect([...copyBytes(new Uint8Array(length).fill(7))]).toEqual(Array(length).fill(7));
  }
  for (const invalid of ['OK', 4, [1, 2]])
    expect(() => copyBytes(invalid as never)).toThrow(TypeError);
});

test('a large copy has its own buffer and stops at the end of the input', () => {
  const input = Uint8Array.from({ length: 9_000 }, (_, i) => i);
  const expected = input.slice(7, 8_000);
  const copy = copyBytes(input.subarray(0, 8_000), 7, 8_500);
  input.fill(0);
  expect(copy).toEqual(expected);
  expect(copy.buffer.byteLength).toBe(expected.length);
});

test('round-trips safe integers as 64 bits and rejects larger ones', async () => {
  await fc.assert(
    fc.property(fc.nat({ max: Number.MAX_SAFE_INTEGER }), (value) => {
      const writer = new ByteWriter();
      writer.u64(value);
      expect(new ByteReader(writer.copy()).u64()).toBe(value);
    }),
  );
  const large = Uint8Array.of(0, 0, 0, 0, 0, 0, 0x20, 0);
  expect(() => new ByteReader(large).u64()).toThrow(
    expect.objectContaining({ code: 'RSL_FRAME_INVALID' }),
  );
});

test('throws RSL_FRAME_INVALID when any field runs past the end', async () => {
  const reads = ['u8', 'u16', 'u32', 'u64', 'big64', 'slot', 'ballot'] as const;
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 12 }), fc.constantFrom(...reads), (bytes, field) => {
      const reader = new ByteReader(bytes);
      try {
        for (;;) reader[field]();
      } catch (error) {
        expect(error).toHaveProperty('code', 'RSL_FRAME_INVALID');
      }
    }),
  );
});
