/** The values that Paxos decides, one per slot. */

/**
 * The content of a slot, encoded and checksummed once by the leader. The first byte gives the kind;
 * the rest is opaque to the protocol. The bytes must never be modified, so they are never a view
 * into a reusable buffer.
 */
export interface Value {
  readonly bytes: Uint8Array;
  /** CRC-32 (ISO-HDLC, as in zlib) of `bytes`; verified when the bytes enter the process. */
  readonly checksum: number;
}

/** A `batch` holds commands, a `stop` ends a configuration, and a `no-op` fills an empty slot. */
export type ValueKind = 'batch' | 'stop' | 'no-op';

/** The first byte of a batch. */
export const batchKindByte = 1;
/** The first byte of a stop, the value that ends a configuration. */
export const stopKindByte = 2;
/** The first and only byte of a no-op. */
export const noOpKindByte = 3;

/** The value that a new leader proposes for a slot in which phase 1 found no vote. */
export const noOp: Value = { bytes: Uint8Array.of(noOpKindByte), checksum: 0x4b0bbe37 };

/** Returns the kind of a value. The codec has already rejected any unknown first byte. */
export function valueKindOf(value: Value): ValueKind {
  const first = value.bytes[0];
  return first === batchKindByte ? 'batch' : first === stopKindByte ? 'stop' : 'no-op';
}

/**
 * True if two values have the same length and checksum. The bytes are not compared, so different
 * values of one length pass as equal with a probability of 2^-32.
 */
export const sameValue = (a: Value, b: Value): boolean =>
  a === b || (a.bytes.length === b.bytes.length && a.checksum === b.checksum);
