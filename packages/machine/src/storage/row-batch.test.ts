/** Batches of rows agree with the codec of single items. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { encodeItem } from '../values/state-codec.ts';
import { unpackTokens } from '../values/tokens.ts';
import { type DecodedRows, decodeInBatches, RowBatch, type RowCell } from './row-batch.ts';

const limits = [0, 16, 32, 48, 2 ** 7, 2 ** 8, 2 ** 15, 2 ** 16, 2 ** 31, 2 ** 32, 2 ** 53];
const edges = limits.flatMap((limit) => [limit - 1, limit, limit + 1]);
const lengths = edges.filter((length) => length >= 0 && length < 2 ** 17);
const withBuffers = (row: RowCell[]) =>
  row.map((one) => (typeof one === 'string' ? Buffer.from(one) : one));
const bytesOf = (batch: RowBatch) => Buffer.concat([...batch.take()].map(({ bytes }) => bytes));
const tokensOf = (bytes: Buffer) => unpackTokens(bytes, 4, bytes.length);

function checkRows(rows: RowCell[][]) {
  const batch = new RowBatch();
  for (const row of rows) expect(batch.tryAdd(row)).toBe(true);
  const parts = rows.map((row) => Buffer.from(encodeItem(withBuffers(row))));
  expect(bytesOf(batch).equals(Buffer.concat(parts))).toBe(true);
  const [decoded] = decodeInBatches(parts.map(tokensOf));
  const again = (decoded as DecodedRows).rows.map((row) => Buffer.from(encodeItem(row)));
  expect(Buffer.concat(again).equals(Buffer.concat(parts))).toBe(true);
}

test('rows have the bytes of single items at each limit of the encoding', () => {
  checkRows(edges.flatMap((edge) => [[edge], [0 - edge], [edge + 0.5], [BigInt(edge)]]));
  for (const length of lengths) checkRows([[Buffer.alloc(length, 1)]]);
  for (const length of lengths.filter((one) => one < 2 ** 16 - 1))
    for (const last of ['', 'é']) checkRows([['a'.repeat(length) + last]]);
  checkRows([['中'.repeat(2 ** 15)]]);
  for (const length of [0, 11, 12, 127, 128, 255, 256, 2000]) checkRows([Array(length).fill(1n)]);
});

test('generated rows have the bytes of single items', async () => {
  const cell = fc.oneof(
    fc.constant(null),
    fc.double({ noNaN: true }).filter((value) => !Object.is(value, -0)),
    fc.integer(),
    fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }),
    fc.string({ unit: fc.constantFrom(...Array.from('a\0\x7f\x80ÿĀ中😀\ufeff')) }),
    fc.string({ unit: fc.constantFrom(...Array.from('a\0\x7f')) }),
    fc.uint8Array().map((bytes) => Buffer.from(bytes)),
  );
  await fc.assert(fc.property(fc.array(fc.array(cell), { minLength: 1 }), checkRows));
});

test('a refused row leaves the batch unchanged', () => {
  const batch = new RowBatch();
  batch.tryAdd([1]);
  for (const cell of [-0, Number.NaN, Buffer.alloc(2 ** 17), '中'.repeat(2 ** 16)])
    expect(batch.tryAdd([2, cell])).toBe(false);
  expect(bytesOf(batch)).toEqual(Buffer.from(encodeItem([1])));
  expect([...batch.take()]).toEqual([]);
});

test('other items keep their place between the rows', () => {
  const others = [{ a: 1 }, 'text', [-0], ['text'], [[1]], [new Int8Array(1)], [undefined]];
  const items = others.flatMap((other) => [[1], other]);
  const decoded = [...decodeInBatches(items.map((one) => tokensOf(Buffer.from(encodeItem(one)))))];
  expect(decoded).toEqual(others.flatMap((other) => [{ rows: [[1]] }, other]));
});
