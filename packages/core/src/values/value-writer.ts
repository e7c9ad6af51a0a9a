/** Flattens a value into tokens, depth first. It can pause, so a large state takes many calls. */
import { UnsupportedValueError } from '../errors/errors.ts';
import { type Contents, hole, propertyPath } from './contents.ts';
import { OverlapDetector } from './overlap-detector.ts';
import { tags } from './tokens.ts';

/** Supplies the objects of a value, and remembers which of them have been written. */
export interface ObjectSource {
  /** The number of an object that has been written, or undefined. */
  numberOf(object: object): number | undefined;
  /** Returns the contents of an object that has not been written, and records its number. */
  take(object: object, number: number): Contents;
}

interface Frame {
  readonly contents: Contents;
  readonly entries: Iterator<unknown[]> | undefined;
  /** The position of the next item. */
  next: number;
}

const byteOrderMark = 0xfeff;
/** What an item adds to `weight`, besides the length of a string or of binary data. */
const itemWeight = 8;

export class ValueWriter {
  /** The output so far. The caller may replace the array between calls. */
  tokens: unknown[];
  /** An estimate of the output's size in bytes. It depends only on the value. */
  weight = 0;
  readonly #source: ObjectSource;
  readonly #rootName: string;
  readonly #depthMax: number;
  readonly #stack: Frame[] = [];
  #objectCount = 0;
  #firstBinary: object | undefined;
  #overlaps: OverlapDetector | undefined;

  /** `rootName` starts the path in error messages. */
  constructor(tokens: unknown[], source: ObjectSource, rootName: string, depthMax = Infinity) {
    this.tokens = tokens;
    this.#source = source;
    this.#rootName = rootName;
    this.#depthMax = depthMax;
  }

  /** Writes one value, but leaves the items of a container to `resume`. */
  write(value: unknown): void {
    this.weight += typeof value === 'string' ? itemWeight + value.length : itemWeight;
    if (writePrimitive(this.tokens, value)) return;
    if (typeof value === 'object') this.#writeObject(value as object);
    else if (value === hole) this.tokens.push(null, tags.hole);
    else this.#fail(` is a ${typeof value}`);
  }

  /** Returns true once the value is complete, or false as soon as `weight` reaches `weightMax`. */
  resume(weightMax = Infinity): boolean {
    const stack = this.#stack;
    while (stack.length > 0) {
      const frame = stack[stack.length - 1] as Frame;
      const { contents } = frame;
      if (frame.next < contents.items.length) {
        if (this.weight >= weightMax) return false;
        frame.next += 1;
        this.write(contents.items[frame.next - 1]);
      } else if (!readNextEntry(frame)) stack.pop();
    }
    return true;
  }

  /** Must be called, also after a failure. */
  close(): void {
    for (const { contents } of this.#stack) contents.entries?.close();
    this.#overlaps?.release();
  }

  #writeObject(object: object): void {
    const { tokens } = this;
    const number = this.#source.numberOf(object);
    if (number !== undefined) return void tokens.push(null, tags.reference, number);
    if (this.#stack.length >= this.#depthMax)
      this.#fail(` is nested more than ${this.#depthMax} levels deep`);
    const contents = this.#source.take(object, this.#objectCount);
    this.#objectCount += 1;
    const { entries, integrity, items, name, problem, tag } = contents;
    if (problem !== undefined) this.#fail(problem);
    if (integrity !== 0) tokens.push(null, tags.integrity, integrity);
    tokens.push(null, tag);
    if (tag === tags.date) return void tokens.push(Number.isNaN(items[0]) ? null : items[0]);
    if (tag === tags.binary) return this.#writeBinary(object, name, items[0] as Uint8Array);
    if (tag === tags.instance) tokens.push(name);
    tokens.push(entries === undefined ? items.length : 2 * entries.size);
    this.#stack.push({ contents, entries: entries?.[Symbol.iterator](), next: 0 });
  }

  #writeBinary(binary: object, type: string, bytes: Uint8Array): void {
    this.tokens.push(type, bytes);
    this.weight += bytes.length;
    this.#firstBinary ??= binary;
    if (this.#firstBinary === binary) return;
    if (this.#overlaps === undefined)
      (this.#overlaps = new OverlapDetector()).add(this.#firstBinary);
    if (!this.#overlaps.add(binary)) this.#fail(' shares memory with another value; use a copy');
  }

  #fail(problem: string): never {
    const steps = this.#stack.map(pathStepOf);
    if (steps.length > 2 * shownSteps) steps.splice(shownSteps, steps.length - 2 * shownSteps, '…');
    throw new UnsupportedValueError(`${this.#rootName}${steps.join('')}${problem}`);
  }
}

/** Appends the tokens of a primitive value. Returns false for any other value. */
export function writePrimitive(tokens: unknown[], value: unknown): boolean {
  if (typeof value === 'string') {
    // TextDecoder, which msgpackr uses for long strings, drops a leading byte order mark.
    const isExact = isWellFormed(value) && (value === '' || value.charCodeAt(0) !== byteOrderMark);
    if (isExact) tokens.push(value);
    else tokens.push(null, tags.utf16, Buffer.from(value, 'utf16le'));
  } else if (typeof value === 'number') {
    if (Number.isNaN(value)) tokens.push(null, tags.nan);
    else if (Object.is(value, -0)) tokens.push(null, tags.negativeZero);
    else tokens.push(value);
  } else if (typeof value === 'bigint') {
    if (BigInt.asIntN(64, value) === value) tokens.push(value);
    else tokens.push(null, tags.bigint, value.toString(16));
  } else if (typeof value === 'boolean') tokens.push(value);
  else if (value === undefined) tokens.push(null, tags.undefined);
  else if (value === null) tokens.push(null, tags.null);
  else return false;
  return true;
}

/** Node 20 has this method, but the ES2023 types do not. */
const isWellFormed = (text: string): boolean =>
  (text as unknown as { isWellFormed(): boolean }).isWellFormed();

function readNextEntry(frame: Frame): boolean {
  const entry = frame.entries?.next();
  if (entry === undefined || entry.done === true) return false;
  frame.contents.items = entry.value;
  frame.next = 0;
  return true;
}

/** A long path is shortened to this many steps at each end. */
const shownSteps = 10;

/** The expression that leads from a container to the item that is being written. */
function pathStepOf({ contents: { items, tag }, next }: Frame): string {
  const position = next - 1;
  if (tag === tags.array) return `[${position}]`;
  if (tag === tags.set) return `.values()[${position}]`;
  if (position % 2 === 0) return `.keys()[${position / 2}]`;
  const key = items[position - 1];
  if (tag >= tags.object) return propertyPath(key as string);
  if (typeof key === 'object' && key !== null) return `.values()[${(position - 1) / 2}]`;
  if (typeof key === 'string') return `.get(${JSON.stringify(key.slice(0, 100))})`;
  return `.get(${String(key).slice(0, 100)}${typeof key === 'bigint' ? 'n' : ''})`;
}
