/** Copies and views of byte ranges, tuned for the short ranges that dominate. */

/** Up to this size, copying in a loop is faster than calling `slice` or `set`. */
const loopCopyBytesMax = 32;
/** Above this size, `new Uint8Array(view)` is faster than `slice`, which zero-fills its result. */
const sliceCopyBytesMax = 4_096;

/**
 * Copies a range. Unlike `Buffer.slice`, which returns a view, this always copies. The result has
 * the same class as the input. Throws TypeError if the input is not a typed array.
 */
export function copyBytes(bytes: Uint8Array, start = 0, end = bytes.length): Uint8Array {
  if (end - start > sliceCopyBytesMax && bytes.constructor === Uint8Array) {
    return new Uint8Array(bytes.subarray(start, end));
  }
  if (end - start > loopCopyBytesMax || bytes.constructor !== Uint8Array) {
    return Uint8Array.prototype.slice.call(bytes, start, end);
  }
  const copy = new Uint8Array(Math.max(0, end - start));
  for (let i = 0; i < copy.length; i += 1) copy[i] = bytes[start + i] as number;
  return copy;
}

/** Returns a plain Uint8Array view of `bytes`. A Buffer's `subarray` is several times slower. */
export const plainViewOf = (bytes: Uint8Array): Uint8Array =>
  new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);

export function copyTo(
  target: Uint8Array,
  offset: number,
  bytes: Uint8Array,
  start = 0,
  end = bytes.length,
): void {
  if (end - start <= loopCopyBytesMax) {
    for (let i = start; i < end; i += 1) target[offset + i - start] = bytes[i] as number;
  } else
    target.set(start === 0 && end === bytes.length ? bytes : bytes.subarray(start, end), offset);
}
