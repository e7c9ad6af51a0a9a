/**
 * The interface through which commands reply. Each call writes one RESP value, and an array, map or
 * set header is followed by its items. Strings are latin1, one character per byte.
 */
export interface ReplySink {
  /** A status line such as `OK`. */
  simple(text: string): void;
  /** The first word is the error code, such as `WRONGTYPE`. */
  error(text: string): void;
  integer(value: number): void;
  /** A 64-bit integer in decimal form. */
  integerString(digits: string): void;
  bulk(value: string): void;
  null(): void;
  /** RESP2 distinguishes a null array from a null bulk string. */
  nullArray(): void;
  array(items: number): void;
  map(pairs: number): void;
  set(items: number): void;
  /** Human-readable text. RESP2 sends it as a bulk string. */
  verbatim(text: string): void;
}

/** Discards replies that this replica does not need. */
export const nullReplySink: ReplySink = {
  simple() {},
  error() {},
  integer() {},
  integerString() {},
  bulk() {},
  null() {},
  nullArray() {},
  array() {},
  map() {},
  set() {},
  verbatim() {},
};
