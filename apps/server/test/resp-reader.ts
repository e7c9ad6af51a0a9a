/** Decodes RESP2 and RESP3 replies into values that tests can compare. */

/** Bulk strings and simple strings both decode to `string`. */
export type RespValue =
  | string
  | number
  | bigint
  | null
  | RespError
  | readonly RespValue[]
  | ReadonlyMap<RespValue, RespValue>
  | ReadonlySet<RespValue>;

export class RespError {
  readonly text: string;
  constructor(text: string) {
    this.text = text;
  }
}

export const respError = (text: string): RespError => new RespError(text);

export class RespReader {
  #buffer = Buffer.alloc(0);
  #offset = 0;

  push(bytes: Uint8Array): void {
    this.#buffer = Buffer.concat([this.#buffer.subarray(this.#offset), bytes]);
    this.#offset = 0;
  }

  get hasUnreadBytes(): boolean {
    return this.#offset < this.#buffer.length;
  }

  /** Returns the next reply, or undefined if it is incomplete. */
  next(): RespValue | undefined {
    const start = this.#offset;
    const value = this.#read();
    if (value === undefined) this.#offset = start;
    return value;
  }

  #read(): RespValue | undefined {
    const end = this.#buffer.indexOf('\r\n', this.#offset);
    if (end < 0) return undefined;
    const kind = this.#buffer.toString('latin1', this.#offset, this.#offset + 1);
    const text = this.#buffer.toString('latin1', this.#offset + 1, end);
    this.#offset = end + 2;
    switch (kind) {
      case '+':
        return text;
      case '-':
        return new RespError(text);
      case ':':
        return Number.isSafeInteger(Number(text)) ? Number(text) : BigInt(text);
      case '_':
        return null;
      case '$':
      case '=':
        return this.#readBulk(Number(text), kind);
      case '>':
      case '*':
        return text === '-1' ? null : this.#readItems(Number(text));
      case '~':
        return toSet(this.#readItems(Number(text)));
      case '%':
        return toMap(this.#readItems(2 * Number(text)));
      default:
        throw new Error(`invalid RESP: ${kind}${text}`);
    }
  }

  #readBulk(length: number, kind: string): string | null | undefined {
    if (length < 0) return null;
    const start = this.#offset;
    if (start + length + 2 > this.#buffer.length) return undefined;
    this.#offset += length + 2;
    return this.#buffer.toString('latin1', start + (kind === '=' ? 4 : 0), start + length);
  }

  #readItems(count: number): RespValue[] | undefined {
    const items: RespValue[] = [];
    for (let i = 0; i < count; i++) {
      const item = this.#read();
      if (item === undefined) return undefined;
      items.push(item);
    }
    return items;
  }
}

const toSet = (items: RespValue[] | undefined): ReadonlySet<RespValue> | undefined =>
  items === undefined ? undefined : new Set(items);

function toMap(items: RespValue[] | undefined): ReadonlyMap<RespValue, RespValue> | undefined {
  if (items === undefined) return undefined;
  const map = new Map<RespValue, RespValue>();
  for (let i = 0; i < items.length; i += 2) {
    map.set(items[i] as RespValue, items[i + 1] as RespValue);
  }
  return map;
}

/** The text of a string reply or of an error reply. */
export const textOf = (value: unknown): string =>
  value instanceof RespError ? value.text : String(value);
