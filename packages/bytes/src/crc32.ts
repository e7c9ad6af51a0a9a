/**
 * CRC-32, with a table-driven fast path for short inputs.
 *
 * This is zlib's CRC-32 and not the usual CRC-32C, because Node has no native CRC-32C. That would
 * take either slow JavaScript or an addon.
 */
import { crc32 as zlibCrc32 } from 'node:zlib';

/** Up to this size, computing in JavaScript is faster than calling zlib. */
const jsInputBytesMax = 96;
/** An array of up to this size is copied whole, which is faster than making a view of a range. */
const scratchBytes = 512;

/** Returns the CRC-32 of `bytes[start, end)`, continuing from the checksum `initial`. */
export function crc32(bytes: Uint8Array, initial = 0, start = 0, end = bytes.length): number {
  if (end - start <= jsInputBytesMax) return ~updateRemainder(~initial, bytes, start, end) >>> 0;
  const isWholeArray = start === 0 && end === bytes.length;
  return zlibCrc32(isWholeArray ? bytes : bytes.subarray(start, end), initial);
}

/**
 * Slicing-by-8. The tables are in a closure, where V8 compiles them as constants. At the top level
 * it would not, because the bundler turns each top-level `const` into a `var`.
 */
const updateRemainder = (() => {
  // `tableN[b]` is the remainder of byte b followed by N zero bytes.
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
  const table4 = nextTable(table3);
  const table5 = nextTable(table4);
  const table6 = nextTable(table5);
  const table7 = nextTable(table6);
  // Reading words needs a DataView, and copying the input to this one is faster than creating one.
  const scratch = new Uint8Array(scratchBytes);
  const words = new DataView(scratch.buffer);

  return (remainder: number, bytes: Uint8Array, start: number, end: number): number => {
    let crc = remainder | 0;
    const wordBytes = (end - start) & ~7;
    if (wordBytes > 0) {
      const isCopiedWhole = bytes.length <= scratchBytes;
      scratch.set(isCopiedWhole ? bytes : bytes.subarray(start, end));
      const first = isCopiedWhole ? start : 0;
      for (let i = first; i < first + wordBytes; i += 8) {
        const low = crc ^ words.getInt32(i, true);
        const high = words.getInt32(i + 4, true);
        crc =
          (table7[low & 0xff] as number) ^
          (table6[(low >>> 8) & 0xff] as number) ^
          (table5[(low >>> 16) & 0xff] as number) ^
          (table4[low >>> 24] as number) ^
          (table3[high & 0xff] as number) ^
          (table2[(high >>> 8) & 0xff] as number) ^
          (table1[(high >>> 16) & 0xff] as number) ^
          (table0[high >>> 24] as number);
      }
    }
    for (let i = start + wordBytes; i < end; i += 1)
      crc = (crc >>> 8) ^ (table0[(crc ^ (bytes[i] as number)) & 0xff] as number);
    return crc;
  };
})();
