/** The destination of replies, which hides their encoding from the commands. */

/** A string, or an object that takes time to build one. A sink builds it only if it has to. */
export type LazyString = Pick<string, 'length' | 'toString'>;

/**
 * The interface through which commands reply. Each call writes one RESP value, and an array, map or
 * set header is followed by its items. Strings are latin1, one character per byte.
 */
export interface ReplySink {
  /** The RESP version. It may affect the format of a reply, but never what a command does. */
  readonly version: 2 | 3;
  /** The number of bytes written so far. */
  readonly length: number;
  /** Discards all output after the first `length` bytes, for example to undo a partial reply. */
  truncate(length: number): void;
  simple(text: string): void;
  /** An error reply. The first word of `text` is the error code, such as `WRONGTYPE`. */
  error(text: string): void;
  integer(value: number): void;
  /** A 64-bit integer in decimal form. */
  integerString(digits: string): void;
  /** A floating-point number in decimal form. RESP2 sends it as a bulk string. */
  double(text: string): void;
  /** A boolean. RESP2 sends it as 1 or 0. */
  boolean(value: boolean): void;
  /** An integer of any size. RESP2 sends it as a bulk string. */
  bigNumber(digits: string): void;
  bulk(value: LazyString): void;
  null(): void;
  /** A null array, which RESP2 distinguishes from a null bulk string. */
  nullArray(): void;
  array(itemCount: number): void;
  map(pairCount: number): void;
  set(itemCount: number): void;
  /** Human-readable text. RESP2 sends it as a bulk string. */
  verbatim(text: string): void;
}

/** Discards all replies. Used when a command is executed but its result is not needed. */
export const nullReplySink: ReplySink = {
  version: 2,
  length: 0,
  truncate() {},
  simple() {},
  error() {},
  integer() {},
  integerString() {},
  double() {},
  boolean() {},
  bigNumber() {},
  bulk() {},
  null() {},
  nullArray() {},
  array() {},
  map() {},
  set() {},
  verbatim() {},
};
