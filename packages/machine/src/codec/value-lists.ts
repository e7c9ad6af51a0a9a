/**
 * Encodes the many values of a multicall as one array of tokens (see values/tokens.ts). Each value
 * has a label: the command name for an argument, or the result kind for a result. Values tend to
 * differ only in their *leaves*: the strings, numbers, booleans and times at any depth. So the
 * label, the property names and the rest of the structure are not repeated; see shape.ts.
 *
 * The array consists of a header token, the number of values, and a sequence of these two:
 * - An entry: a number n, then n tokens, which are the label and the encoded value.
 * - A run: `true`, the index of an earlier entry, a count, a width, then `count` values of `width`
 *   tokens each. A value is that entry with these tokens in place of its leaves.
 *
 * For example, if the first entry is `add({ x: 1, y: [2] })`, the run `true, 0, 2, 2, 3, 4, 5, 6`
 * stands for `add({ x: 3, y: [4] })` and `add({ x: 5, y: [6] })`.
 */
import { bytesMaxOfToken } from '../values/tokens.ts';
import { readValue, tokensOf } from '../values/value-codec.ts';
import { malformed, Shape } from './shape.ts';

const runMarker = true;
export const runPrefixTokens = 4;
/** Upper bounds for the array's length, the header and the count; and for what precedes a value. */
const listPrefixBytes = 16;
const valuePrefixBytes = 10;
/** The index of the first entry. */
const entriesStart = 2;

class Entry {
  /** The label and the tokens of the value. */
  readonly tokens: readonly unknown[];
  readonly index: number;
  #shape: Shape | null | undefined;

  constructor(tokens: readonly unknown[], index: number) {
    this.tokens = tokens;
    this.index = index;
  }

  /** Null if no run may refer to this entry. */
  get shape(): Shape | null {
    return this.#shape === undefined ? (this.#shape = Shape.of(this.tokens) ?? null) : this.#shape;
  }
}

export function bytesMaxOfTokens(tokens: readonly unknown[]): number {
  let bytes = 0;
  for (let i = 0; i < tokens.length; i += 1) bytes += bytesMaxOfToken(tokens[i]);
  return bytes;
}

export class ValueListWriter {
  readonly tokens: unknown[];
  /** How many more bytes the encoded list may take. */
  freeBytes: number;
  /** The number of values so far. */
  count = 0;
  /** How many of the latest entries a value is compared with. It keeps the time linear. */
  searchedEntriesMax = 32;
  readonly #entries: Entry[] = [];
  /** By label, the entry that the last value has used. */
  readonly #lastEntries = new Map<unknown, Entry>();
  /** If `tokens` ends with a run: its entry, and the position of its count. */
  #runEntry: Entry | undefined;
  #countPosition = 0;

  constructor(header: unknown, bytesMax = Infinity) {
    this.tokens = [header, 0];
    this.freeBytes = bytesMax - listPrefixBytes;
  }

  /**
   * Appends a label and the tokens of a value, which the caller must not change afterwards. If they
   * do not fit in `freeBytes`, changes nothing and returns false.
   */
  add(labeled: readonly unknown[]): boolean {
    const entries = this.#entries;
    const first = Math.max(0, entries.length - this.searchedEntriesMax);
    for (let i = entries.length - 1; i >= first; i -= 1) {
      const entry = entries[i] as Entry;
      if (entry.tokens.length !== labeled.length || entry.tokens[0] !== labeled[0]) continue;
      const leaves = entry.shape?.leavesOfTokens(labeled);
      if (leaves !== undefined) return this.#tryAddLeaves(entry, leaves);
    }
    if (!this.#tryReserve(labeled, valuePrefixBytes)) return false;
    const entry = new Entry(labeled, entries.length);
    entries.push(entry);
    this.#lastEntries.set(labeled[0], entry);
    this.#runEntry = undefined;
    this.tokens.push(labeled.length);
    this.#append(labeled);
    return true;
  }

  /**
   * Like `add` for an argument or a primitive, but saves encoding it. Also returns false unless the
   * value has the same shape as the last one with its label.
   */
  tryAddToRun(label: unknown, value: unknown): boolean {
    const entry =
      this.#runEntry?.tokens[0] === label ? this.#runEntry : this.#lastEntries.get(label);
    const leaves = entry?.shape?.leavesOf(value);
    return leaves !== undefined && this.#tryAddLeaves(entry as Entry, leaves);
  }

  #tryAddLeaves(entry: Entry, leaves: readonly unknown[]): boolean {
    const startsRun = entry !== this.#runEntry;
    if (!this.#tryReserve(leaves, startsRun ? valuePrefixBytes : 0)) return false;
    if (startsRun) {
      this.#countPosition = this.tokens.push(runMarker, entry.index, 0, leaves.length) - 2;
      this.#lastEntries.set(entry.tokens[0], entry);
      this.#runEntry = entry;
    }
    (this.tokens[this.#countPosition] as number) += 1;
    this.#append(leaves);
    return true;
  }

  #tryReserve(tokens: readonly unknown[], prefixBytes: number): boolean {
    if (this.freeBytes === Infinity) return true;
    const bytes = prefixBytes + bytesMaxOfTokens(tokens);
    if (bytes > this.freeBytes) return false;
    this.freeBytes -= bytes;
    return true;
  }

  #append(added: readonly unknown[]): void {
    const { tokens } = this;
    // V8 does not inline `push` here.
    for (let i = 0; i < added.length; i += 1) tokens[tokens.length] = added[i];
    this.count += 1;
  }

  /** Returns the tokens of the list. */
  end(): unknown[] {
    // Refuse further values. A Proxy's code can end the list while `tryAddToRun` reads the Proxy.
    this.freeBytes = 0;
    this.tokens[1] = this.count;
    return this.tokens;
  }
}

/** The value of an entry, or the values of a run. */
export interface LabeledValues<Label = unknown> {
  readonly label: Label;
  readonly values: unknown[];
  /** If true, the only value is the exception that decoding the entry has thrown. */
  readonly isUndecodable: boolean;
}

/**
 * Decodes the values that follow the header. Throws if the list is malformed, but not if only an
 * entry's value is, so that the value does not affect the others.
 */
export function readValueList(tokens: readonly unknown[], isArgument = false): LabeledValues[] {
  const list: LabeledValues[] = [];
  const entries: Entry[] = [];
  let total = 0;
  for (let start = entriesStart, end; start < tokens.length; start = end) {
    if (tokens[start] === runMarker) {
      const entry = entries[integerAt(tokens, start + 1, 0)];
      const count = integerAt(tokens, start + 2, 1);
      const shape = entry?.shape;
      if (!shape || tokens[start + 3] !== shape.width) throw malformed();
      const first = start + runPrefixTokens;
      end = first + count * shape.width;
      if (end > tokens.length) throw malformed();
      const values = new Array<unknown>(count);
      for (let i = 0; i < count; i += 1) values[i] = shape.build(tokens, first + i * shape.width);
      list.push({ label: entry.tokens[0], values, isUndecodable: false });
      total += count;
    } else {
      end = start + 1 + integerAt(tokens, start, 2);
      if (end > tokens.length) throw malformed();
      const entry = new Entry(tokens.slice(start + 1, end), entries.length);
      entries.push(entry);
      list.push(readEntry(entry, isArgument));
      total += 1;
    }
  }
  if (total !== tokens[1]) throw malformed();
  return list;
}

function readEntry({ tokens }: Entry, isArgument: boolean): LabeledValues {
  const label = tokens[0];
  try {
    return { label, values: [readValue(tokens, 1, isArgument)], isUndecodable: false };
  } catch (exception) {
    return { label, values: [exception], isUndecodable: true };
  }
}

/**
 * Returns a list of arguments without those at the `removed` indexes. It fits the same limits,
 * because values that have shared an entry still do.
 */
export function removeValues(tokens: readonly unknown[], removed: ReadonlySet<number>): unknown[] {
  const writer = new ValueListWriter(tokens[0]);
  writer.searchedEntriesMax = Infinity;
  let index = 0;
  for (const { label, values } of readValueList(tokens))
    for (const value of values)
      if (!removed.has(index++)) writer.add(tokensOf(label, value, 'args'));
  return writer.end();
}

function integerAt(tokens: readonly unknown[], position: number, min: number): number {
  const token = tokens[position];
  if (typeof token !== 'number' || (token | 0) !== token || token < min) throw malformed();
  return token;
}
