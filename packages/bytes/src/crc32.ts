/** CRC-32, with a table-driven fast path for short inputs. */
import { crc32 as zlibCrc32 } from 'node:zlib';

/** Up to this size, computing in JavaScript is faster than calling zlib. */
const jsInputBytesMax = 128;

/** Slicing-by-4 tables: `tableN[b]` is the remainder of byte b followed by N zero bytes. */
const table0 = Int32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit += 1) crc = (crc >>> 1) ^ ((crc & 1) === 1 ? 0xedb8_8320 : 0);
  return crc;
});
const nextTable = (table: Int32Array): Int32Array =>
  table.map((crc) => (crc >>> 8) ^ (table0[crc & 0xff] as number));
const table1 = nextTable(table0);
const table2 = nextTable(table1);
const table3 = nextTable(table2);

/** Returns the CRC-32 of `bytes[start, end)`, continuing from the checksum `initial`. */
export function crc32(bytes: Uint8Array, initial = 0, start = 0, end = bytes.length): number {
  if (end - start > jsInputBytesMax) {
    const isWholeArray = start === 0 && end === bytes.length;
    return zlibCrc32(isWholeArray ? bytes : bytes.subarray(start, end), initial);
  }
  let crc = ~initial;
  let i = start;
  for (; i + 4 <= end; i += 4) {
    crc =
      (table3[(crc ^ (bytes[i] as number)) & 0xff] as number) ^
      (table2[((crc >>> 8) ^ (bytes[i + 1] as number)) & 0xff] as number) ^
      (table1[((crc >>> 16) ^ (bytes[i + 2] as number)) & 0xff] as number) ^
      (table0[(crc >>> 24) ^ (bytes[i + 3] as number)] as number);
  }
  for (; i < end; i += 1) {
    crc = (crc >>> 8) ^ (table0[(crc ^ (bytes[i] as number)) & 0xff] as number);
  }
  return ~crc >>> 0;
}
