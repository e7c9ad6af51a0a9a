/**
 * Reads and writes little-endian integers. These helpers avoid a DataView, because creating one is
 * too slow for just a few fields.
 */

const twoPow32 = 2 ** 32;

export function put16(bytes: Uint8Array, offset: number, value: number): void {
  bytes[offset] = value;
  bytes[offset + 1] = value >>> 8;
}

export function put32(bytes: Uint8Array, offset: number, value: number): void {
  bytes[offset] = value;
  bytes[offset + 1] = value >>> 8;
  bytes[offset + 2] = value >>> 16;
  bytes[offset + 3] = value >>> 24;
}

export function put64(bytes: Uint8Array, offset: number, value: number): void {
  put32(bytes, offset, value >>> 0);
  put32(bytes, offset + 4, Math.floor(value / twoPow32));
}

export const u16At = (bytes: Uint8Array, offset: number): number =>
  (bytes[offset] as number) | ((bytes[offset + 1] as number) << 8);

export const u32At = (bytes: Uint8Array, offset: number): number =>
  ((bytes[offset] as number) |
    ((bytes[offset + 1] as number) << 8) |
    ((bytes[offset + 2] as number) << 16) |
    ((bytes[offset + 3] as number) << 24)) >>>
  0;
