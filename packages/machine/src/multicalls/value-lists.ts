/**
 * Encodes the many values of a multicall as one array of tokens (see values/tokens.ts). Each value
 * has a label: the command name for an argument, or the result kind for a result. Consecutive
 * values tend to have the same label and property names, so these are not repeated.
 *
 * The array consists of a header token, the number of values, and a sequence of entries. There are
 * two kinds of entry:
 * - Full: a number n, then n tokens, which are the label and the encoded value.
 * - Run: `true`, a count, then that many values. They have the same label and shape as the last
 *   full entry, and are stored without property names.
 *
 * For example, after the full entry for `add({ x: 1, y: 2 })`, the run `true, 2, 3, 4, 5, 6` stands
 * for `add({ x: 3, y: 4 })` and `add({ x: 5, y: 6 })`.
 */
import { flatObjectKeys, flatObjectValues } from '../values/flat-object.ts';
import { isSingleToken, tags } from '../values/tokens.ts';
import { readValue, tokensOf } from '../values/value-codec.ts';

const runMarker = true;
const noEntry = [undefined];
/** An upper bound on the bytes of a token, not counting the contents of strings and binary data. */
const tokenBytesMax = 9;

/** The index of the first entry. */
const entriesStart = 2;
/** Stands for `undefined` in a run, so that every value takes at least one byte. */
const undefinedPlaceholder = 0;
/**
 * The limit on the average length of the property names in a run. A value may take one byte, but
 * gets its name back whenever it is encoded alone, as after a schema or in a result.
 */
const averageKeyLengthMax = 32;

/**
 * The shape of a run's values: `undefined`, a scalar, or an object with a scalar under each of
 * these keys.
 */
type Shape = 'undefined' | 'scalar' | readonly string[];

/** Returns the shape of an entry's value, or undefined if a run cannot hold such values. */
function shapeOf(entry: readonly unknown[]): Shape | undefined {
  if (entry.length === 2) return 'scalar';
  if (entry.length === 3 && entry[1] === null && entry[2] === tags.undefined) return 'undefined';
  const keys = flatObjectKeys(entry, 1);
  // Empty objects would take no tokens, so a run of a few bytes could decode to billions of them.
  if (keys === undefined || keys.length === 0) return undefined;
  let length = 0;
  for (const key of keys) length += key.length;
  return length <= averageKeyLengthMax * keys.length ? keys : undefined;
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
  /** The number of values so far. */
  count = 0;
  /** The label and the tokens of the last value that was passed to `add`. */
  #entry: readonly unknown[] = noEntry;
  /** The shape of that value, computed on first use. */
  #shape: Shape | undefined;
  /** The index in `tokens` of the current run's count, or 0 if the last entry is not a run. */
  #countIndex = 0;

  constructor(header: unknown, bytesMax: number) {
    this.tokens = [header, 0];
    this.freeBytes = bytesMax - 3 * tokenBytesMax; // The array's length, the header and the count.
  }

  /** Appends a label and the tokens of a value. The caller must not change `entry` afterwards. */
  add(entry: readonly unknown[]): void {
    const { tokens } = this;
    this.#entry = entry;
    this.#shape = undefined;
    this.#countIndex = 0;
    this.count += 1;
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
      const hasShape = shape === 'scalar' ? isSingleToken(value) : value === undefined;
      if (!hasShape || !this.#growRun(bytesMaxOfToken(value))) return false;
      tokens[tokens.length] = value ?? undefinedPlaceholder; // V8 does not inline `push` here.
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
    this.count += 1;
    return true;
  }

  /** Returns the tokens of the list. Afterwards, `tryAddToRun` refuses every value. */
  end(): unknown[] {
    this.#entry = noEntry;
    this.tokens[1] = this.count;
    return this.tokens;
  }
}

/** The value of a full entry, and the values of the run that follows it. */
export interface LabeledValues<Label = unknown> {
  readonly label: Label;
  /** The tokens of the full entry, starting with the label. */
  readonly entry: readonly unknown[];
  readonly values: unknown[];
  /** If true, the only value is the exception that decoding the entry has thrown. */
  readonly isUndecodable: boolean;
}

/**
 * Decodes the values that follow the header. Throws if the list is malformed, but not if only a
 * value is, so that the value does not affect the others.
 */
export function readValueList(tokens: readonly unknown[], isArgument = false): LabeledValues[] {
  const list: LabeledValues[] = [];
  let count = 0;
  for (let position = entriesStart; position < tokens.length; ) {
    const length = tokens[position];
    const start = position + 1;
    if (!isInt32(length) || length < 2 || start + length > tokens.length) throw malformed();
    position = start + length;
    const labeled = readEntry(tokens.slice(start, position), isArgument);
    if (tokens[position] === runMarker) position = readRun(tokens, position + 1, labeled);
    count += labeled.values.length;
    list.push(labeled);
  }
  if (count !== tokens[1]) throw malformed();
  return list;
}

/** Returns a list of arguments without those at the `removed` indexes. It is never larger. */
export function removeValues(tokens: readonly unknown[], removed: ReadonlySet<number>): unknown[] {
  const writer = new ValueListWriter(tokens[0], /* bytesMax */ Infinity);
  let index = 0;
  for (const { entry, label, values } of readValueList(tokens)) {
    for (const [i, value] of values.entries()) {
      if (removed.has(index + i)) continue;
      if (i === 0) writer.add(entry);
      else if (!writer.tryAddToRun(label, value))
        writer.add(tokensOf(label as string, value, 'args'));
    }
    index += values.length;
  }
  return writer.end();
}

function readEntry(entry: unknown[], isArgument: boolean): LabeledValues {
  const label = entry[0];
  try {
    const values = [readValue(entry, 1, isArgument)];
    return { label, entry, values, isUndecodable: false };
  } catch (exception) {
    return { label, entry, values: [exception], isUndecodable: true };
  }
}

/** Appends the values of a run to those of its full entry. Returns the position after the run. */
function readRun(
  tokens: readonly unknown[],
  countIndex: number,
  { entry, isUndecodable, values }: LabeledValues,
): number {
  const count = tokens[countIndex];
  const shape = shapeOf(entry);
  if (shape === undefined || isUndecodable || !isInt32(count) || count < 1) throw malformed();
  const start = countIndex + 1;
  const end = start + count * (typeof shape === 'string' ? 1 : shape.length);
  if (end > tokens.length) throw malformed();
  if (typeof shape === 'string') {
    for (let i = start; i < end; i += 1)
      values.push(shape === 'scalar' ? checkScalar(tokens[i]) : undefined);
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
