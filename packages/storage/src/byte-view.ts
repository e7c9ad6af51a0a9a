/** Helpers for reading and writing little-endian binary formats. */

/** Two views of the same memory. */
export interface ByteView {
  readonly bytes: Uint8Array;
  readonly view: DataView;
}

const twoPow32 = 2 ** 32;

export const byteViewOf = (bytes: Uint8Array): ByteView => ({
  bytes,
  view: new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength),
});

export const roundUp = (bytes: number, unit: number): number => Math.ceil(bytes / unit) * unit;

/** Writes a non-negative safe integer as a little-endian u64. */
export function setUint53(view: DataView, offset: number, value: number): void {
  view.setUint32(offset, value % twoPow32, true);
  view.setUint32(offset + 4, Math.floor(value / twoPow32), true);
}

/** Reads a little-endian u64. Returns −1 if it is not a safe integer. */
export function getUint53(view: DataView, offset: number): number {
  const value = view.getUint32(offset, true) + view.getUint32(offset + 4, true) * twoPow32;
  return Number.isSafeInteger(value) ? value : -1;
}
