/** Byte concatenation for the in-memory stores and transports. */
import { allocateFromSlab } from '@rsl/bytes';

/** Copies `parts`, whose lengths must add up to `length`, into a new byte array. */
export function concatBytes(parts: readonly Uint8Array[], length: number): Uint8Array {
  const bytes = allocateFromSlab(length);
  let offset = 0;
  for (const part of parts) {
    bytes.set(part, offset);
    offset += part.length;
  }
  return bytes;
}
