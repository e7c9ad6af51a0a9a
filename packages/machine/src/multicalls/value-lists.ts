/**
 * Encodes the many values of a multicall as one array of tokens (see values/tokens.ts). Each value
 * has a label: the command name for an argument, or the result kind for a result. Consecutive
 * values tend to have the same label and property names, so these are not repeated.
 *
 * The array consists of a header token and a sequence of entries. There are two kinds of entry:
 * - Full: a number n, then n tokens, which are the label and the encoded value.
 * - Run: `true`, a count, then that many values. They have the same label and shape as the last
 *   full entry, and are stored without property names.
 *
 * For example, after the full entry for `add({ x: 1, y: 2 })`, the run `true, 2, 3, 4, 5, 6` stands
 * for `add({ x: 3, y: 4 })` and `add({ x: 5, y: 6 })`.
 */
import type { ClassTable } from '../values/class-table.ts';
import { flatObjectKeys, flatObjectValues } from '../values/flat-object.ts';
import { isSingleToken, packTokens } from '../values/tokens.ts';
import { readValue } from '../values/value-codec.ts';

const runMarker = true;
const noEntry = [undefined];
/** An upper bound on the bytes of a token, not counting the contents of strings and binary data. */
const tokenBytesMax = 9;

/** The shape of a run's values: a scalar, or an object with a scalar under each of these keys. */
type Shape = 'scalar' | readonly string[];

/** Returns the shape of an entry's value, or undefined if a run cannot hold such values. */
function shapeOf(entry: readonly unknown[]): Shape | undefined {
  if (entry.length === 2) return 'scalar';
  const keys = flatObjectKeys(entry, 1);
  // Empty objects would take no tokens, so a run of a few bytes could decode to billions of them.
  return keys?.length === 0 ? undefined : keys;
}

function bytesMaxOfToken(token: unknown): number {
  // A UTF-16 code unit takes at most 3 bytes in UTF-8.
  if (typeof token === 'string') return tokenBytesMax + 3 * token.length;
  if (typeof token !== 'object' || token === null) return tokenBytesMax;
  return tokenBytesMax + (token as Uint8Array).length;
}

function bytesMaxOfTokens(tokens: readonly unknown[]): number {
  let bytes = 0;
  for (let i = 0; i < tokens.length; i += 1) bytes += bytesMaxOfToken(tokens[i]);
  return bytes;
}

/** An upper bound on the bytes that `add(entry)` uses, including the start of a run after it. */
export const bytesMaxOfEntry = (entry: readonly unknown[]): number =>
  2 * tokenBytesMax + bytesMaxOfTokens(entry);

export class ValueListWriter {
  readonly tokens: unknown[];
  /** How many more bytes the encoded list may take. */
  freeBytes: number;
  /** The label and the tokens of the last value that was passed to `add`. */
  #entry: readonly unknown[] = noEntry;
  /** The shape of that value, computed on first use. */
  #shape: Shape | undefined;
  /** The index in `tokens` of the current run's count, or 0 if the last entry is not a run. */
  #countIndex = 0;

  constructor(header: unknown, bytesMax: number) {
    this.tokens = [header];
    this.freeBytes = bytesMax - 2 * tokenBytesMax; // The array's length, and the header.
  }

  /** Appends a label and the tokens of a value. The caller must not change `entry` afterwards. */
  add(entry: readonly unknown[]): void {
    const { tokens } = this;
    this.#entry = entry;
    this.#shape = undefined;
    this.#countIndex = 0;
    this.freeBytes -= bytesMaxOfEntry(entry);
    tokens.push(entry.length);
    for (const token of entry) tokens.push(token);
  }

  /**
   * Appends `value` if it has the label and shape of the previous value, and fits in `freeBytes`.
   * Otherwise, changes nothing and returns false. This is much faster than `add`.
   */
  tryAddToRun(label: unknown, value: unknown): boolean {
    const entry = this.#entry;
    if (label !== entry[0]) return false;
    const shape = (this.#shape ??= shapeOf(entry));
    if (shape === undefined) return false;
    const { tokens } = this;
    if (typeof shape === 'string') {
      if (!isSingleToken(value) || !this.#growRun(bytesMaxOfToken(value))) return false;
      tokens[tokens.length] = value; // Faster than `push`, which V8 does not inline here.
      return true;
    }
    const values = flatObjectValues(value, shape);
    // Reading a Proxy runs user code, which may have caused a call to `add` or `end`.
    if (values === undefined || this.#entry !== entry) return false;
    if (!this.#growRun(bytesMaxOfTokens(values))) return false;
    for (let i = 0; i < values.length; i += 1) tokens[tokens.length] = values[i];
    return true;
  }

  /** Counts one more value in the current run, or starts a run. False if `bytes` do not fit. */
  #growRun(bytes: number): boolean {
    if (bytes > this.freeBytes) return false;
    this.freeBytes -= bytes;
    if (this.#countIndex === 0) this.#countIndex = this.tokens.push(runMarker, 0) - 1;
    (this.tokens[this.#countIndex] as number) += 1;
    return true;
  }

  /** Returns the encoded list. Afterwards, `tryAddToRun` refuses every value. */
  end(): Uint8Array {
    this.#entry = noEntry;
    return packTokens(this.tokens);
  }
}

/** Consecutive values that have the same label. */
export interface LabeledValues<Label = unknown> {
  readonly label: Label;
  readonly values: unknown[];
}

/** Decodes the values that follow the header token. Throws if the tokens are malformed. */
export function readValueList(
  tokens: readonly unknown[],
  classes: ClassTable,
  isArgument = false,
): LabeledValues[] {
  const list: LabeledValues[] = [];
  let last: LabeledValues | undefined;
  let entry: unknown[] = [];
  for (let position = 1; position < tokens.length; ) {
    const prefix = tokens[position];
    position += 1;
    if (prefix === runMarker && last !== undefined) {
      position = readRun(tokens, position, shapeOf(entry), last.values);
      continue;
    }
    if (!isInt32(prefix) || prefix < 2 || position + prefix > tokens.length) throw malformed();
    entry = tokens.slice(position, position + prefix);
    position += prefix;
    const value = readValue(entry, 1, classes, isArgument);
    if (last !== undefined && last.label === entry[0]) last.values.push(value);
    else list.push((last = { label: entry[0], values: [value] }));
  }
  return list;
}

/** Appends the values of a run to `values`, and returns the position after the run. */
function readRun(
  tokens: readonly unknown[],
  countIndex: number,
  shape: Shape | undefined,
  values: unknown[],
): number {
  const count = tokens[countIndex];
  if (shape === undefined || !isInt32(count) || count < 1) throw malformed();
  const start = countIndex + 1;
  const end = start + count * (shape === 'scalar' ? 1 : shape.length);
  if (end > tokens.length) throw malformed();
  if (shape === 'scalar') {
    for (let i = start; i < end; i += 1) values.push(checkScalar(tokens[i]));
    return end;
  }
  for (let position = start; position < end; position += shape.length) {
    const object: Record<string, unknown> = {};
    for (let i = 0; i < shape.length; i += 1)
      object[shape[i] as string] = checkScalar(tokens[position + i]);
    values.push(object);
  }
  return end;
}

function checkScalar(token: unknown): unknown {
  if (typeof token === 'object' || Number.isNaN(token)) throw malformed();
  return token;
}

const isInt32 = (token: unknown): token is number =>
  typeof token === 'number' && (token | 0) === token;

const malformed = (): Error => new Error('the multicall is malformed');
