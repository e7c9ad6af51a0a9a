/**
 * Flattens a value into scalar tokens, depth first. Most primitives are a single token. Any other
 * value starts with `null` and a tag; see tokens.ts. The writer can pause, so that a large state
 * can be written over many calls.
 */
import { RslError } from '@rsl/core';
import {
  argumentDepthMax,
  argumentTokensMax,
  type IndexRecord,
  isOrdinaryName,
  keyLengthMax,
  keysProblemOf,
  longBigintProblem,
  NameChecker,
  snapshotMapProblem,
  surchargeOf,
  surchargeTokens,
  tooDeepProblem,
  tooManyTokensProblem,
} from './argument-limits.ts';
import { type Contents, hole, propertyPath } from './contents.ts';
import { type MemoryRange, OverlapDetector } from './overlap-detector.ts';
import { integrityLevels, isSingleToken, tags } from './tokens.ts';

/**
 * Supplies the contents of objects, and remembers which objects have been written. Objects are
 * numbered as they are written, so that a repeated object can be written as its number.
 */
export interface ObjectSource {
  /** Returns the number recorded for `object`, or undefined for a new object. */
  numberOf(object: object): number | undefined;
  /** Returns the contents of an object that has not been written, and records its number. */
  registerAndRead(object: object, number: number): Contents;
}

/** A container that is partly written. */
interface Frame extends IndexRecord {
  readonly contents: Contents;
  /** The position of the next item. */
  next: number;
  /** True once `visitUnwritten` has reported the remaining items. */
  isVisited: boolean;
}

/**
 * The amount that each item adds to `ValueWriter.weight`. A string or binary value also adds its
 * length.
 */
const itemWeight = 8;
/** The extra weight of an item that is an object, excluding the object's contents. */
const objectWeight = 32;

const hasPropertyNames = (tag: number): boolean => tag >= tags.object;

export class ValueWriter {
  /** The output so far. The caller may replace the array between calls. */
  tokens: unknown[];
  /**
   * A deterministic estimate of the bytes written so far, which also serves as a measure of work.
   */
  weight = 0;
  /**
   * Maps each property or class name written so far to a number. If the caller supplies this map, a
   * repeated name is written as its number.
   */
  names: Map<string, number> | undefined;
  readonly #source: ObjectSource;
  readonly #rootName: string;
  readonly #isArgument: boolean;
  readonly #stack: Frame[] = [];
  #objectCount = 0;
  #overlaps: OverlapDetector | undefined;
  #nameChecker: NameChecker | undefined;
  #surcharge = 0;

  /**
   * `rootName` is what error messages call the top-level value. If `isArgument` is true, the limits
   * of argument-limits.ts apply.
   */
  constructor(tokens: unknown[], source: ObjectSource, rootName: string, isArgument = false) {
    this.tokens = tokens;
    this.#source = source;
    this.#rootName = rootName;
    this.#isArgument = isArgument;
  }

  /** Writes one value. For a container, writes only the header; `resume` writes the items. */
  write(value: unknown): void {
    this.weight += typeof value === 'string' ? itemWeight + value.length : itemWeight;
    const { tokens } = this;
    if (typeof value === 'object' && value !== null) this.#writeObject(value);
    else if (!writePrimitive(tokens, value)) {
      if (value !== hole) this.#fail(` is a ${typeof value}`);
      tokens.push(null, tags.hole);
    } else if (typeof value === 'bigint') {
      const digits = tokens[tokens.length - 1];
      if (typeof digits !== 'string') return;
      this.weight += digits.length;
      if (this.#isArgument && digits.length > keyLengthMax) this.#fail(longBigintProblem);
    }
  }

  /**
   * Continues writing. Returns true once the value is complete, or false as soon as `weight`
   * reaches `weightMax`.
   */
  resume(weightMax = Infinity): boolean {
    const stack = this.#stack;
    while (stack.length > 0) {
      const frame = stack[stack.length - 1] as Frame;
      const { contents } = frame;
      if (frame.next < contents.items.length) {
        if (this.weight >= weightMax) return false;
        const item = contents.items[frame.next];
        // The items of a plain object or class instance alternate between names and values.
        const isName = hasPropertyNames(contents.tag) && frame.next % 2 === 0;
        frame.next += 1;
        if (isName) this.#writePropertyName(item as string, frame);
        else this.write(item);
        if (this.#isArgument && this.tokens.length + this.#surcharge > argumentTokensMax)
          this.#fail(tooManyTokensProblem, /* depth */ 0);
      } else if (!readMoreItems(frame)) stack.pop();
    }
    return true;
  }

  /**
   * Calls `visit` for the remaining items of each partly written container, at most once per item.
   * Skips a `SnapshotMap`, which preserves its own entries for the save.
   */
  visitUnwritten(visit: (item: unknown) => void): void {
    for (let depth = this.#stack.length - 1; depth >= 0; depth -= 1) {
      const frame = this.#stack[depth] as Frame;
      // The call that visited this frame also visited all the frames below it.
      if (frame.isVisited) return;
      frame.isVisited = true;
      const { items, view } = frame.contents;
      if (view === undefined) for (let i = frame.next; i < items.length; i += 1) visit(items[i]);
    }
  }

  /** Releases the writer's resources. Must be called even after a failure. */
  close(): void {
    for (const { contents } of this.#stack) contents.view?.close();
    this.#overlaps?.release();
  }

  #writePropertyName(name: string, frame: Frame): void {
    if (this.#isArgument && !isOrdinaryName(name)) {
      const problem = (this.#nameChecker ??= new NameChecker()).problemOf(name, frame);
      if (problem !== undefined) this.#fail(problem, this.#stack.length - 1);
      this.#surcharge += surchargeTokens;
    }
    this.#writeName(name);
  }

  #writeName(name: string): void {
    const { names } = this;
    const number = names?.get(name);
    if (number === undefined) names?.set(name, names.size);
    this.write(number ?? name);
  }

  #writeObject(object: object): void {
    const { tokens } = this;
    const number = this.#source.numberOf(object);
    if (number !== undefined) return void tokens.push(null, tags.reference, number);
    if (this.#isArgument && this.#stack.length >= argumentDepthMax) this.#fail(tooDeepProblem);
    const contents = this.#source.registerAndRead(object, this.#objectCount);
    this.#objectCount += 1;
    this.weight += objectWeight;
    const { integrity, items, name, tag, view } = contents;
    const problem =
      contents.problem ?? (this.#isArgument ? argumentProblemOf(contents) : undefined);
    if (problem !== undefined) this.#fail(problem);
    if (this.#isArgument) this.#surcharge += surchargeOf(tag, items.length);
    if (integrity !== integrityLevels.none) tokens.push(null, tags.integrity, integrity);
    tokens.push(null, tag);
    if (tag === tags.date) return void tokens.push(Number.isNaN(items[0]) ? null : items[0]);
    if (tag === tags.binary) return this.#writeBinary(contents);
    if (tag === tags.instance) this.#writeName(name);
    // Write the item count. Each entry of a `SnapshotMap` view is two items: key and value.
    tokens.push(view === undefined ? items.length : 2 * view.size);
    if (items.length > 0 || view !== undefined)
      this.#stack.push({
        contents,
        next: 0,
        isVisited: false,
        largestSmallIndex: 0,
        arrayLength: 0,
      });
  }

  #writeBinary({ items, memory, name }: Contents): void {
    this.tokens.push(name, items[0]);
    this.weight += (memory as MemoryRange).length;
    if (this.#isArgument) return; // Nothing in an argument stays shared.
    if (!(this.#overlaps ??= new OverlapDetector()).add(memory as MemoryRange))
      this.#fail(' shares memory with another value; use a copy');
  }

  /**
   * Throws an error whose message is the path to the current value, or to its container at `depth`,
   * followed by `problem`.
   */
  #fail(problem: string, depth = this.#stack.length): never {
    const steps = this.#stack.slice(0, depth).map(pathStepOf);
    if (steps.length > 2 * shownStepsPerEnd)
      steps.splice(shownStepsPerEnd, steps.length - 2 * shownStepsPerEnd, '…');
    throw new RslError('RSL_UNSUPPORTED_VALUE', `${this.#rootName}${steps.join('')}${problem}`);
  }
}

function argumentProblemOf({ items, tag }: Contents): string | undefined {
  if (tag === tags.snapshotMap) return snapshotMapProblem;
  if (tag === tags.set) return keysProblemOf(items, 1);
  return tag === tags.map ? keysProblemOf(items, 2) : undefined;
}

/** Appends the tokens of a primitive value. Returns false for any other value. */
export function writePrimitive(tokens: unknown[], value: unknown): boolean {
  if (isSingleToken(value)) tokens.push(value);
  else if (typeof value === 'string')
    tokens.push(null, tags.utf16, new Uint8Array(Buffer.from(value, 'utf16le')));
  else if (typeof value === 'number')
    tokens.push(null, Number.isNaN(value) ? tags.nan : tags.negativeZero);
  else if (typeof value === 'bigint') tokens.push(null, tags.bigint, value.toString(16));
  else if (value === undefined) tokens.push(null, tags.undefined);
  else if (value === null) tokens.push(null, tags.null);
  else return false;
  return true;
}

/** Loads the next shard of a `SnapshotMap` into `frame`. Returns false if no items remain. */
function readMoreItems(frame: Frame): boolean {
  const items = frame.contents.view?.takeItems();
  if (items === undefined) return false;
  frame.contents.items = items;
  frame.next = 0;
  return true;
}

/** An error message shows only this many steps from each end of a long path. */
const shownStepsPerEnd = 10;

/** Returns the accessor for the container's current item, such as `[3]` or `.name`. */
function pathStepOf({ contents: { items, tag }, next }: Frame): string {
  const position = next - 1;
  if (tag === tags.array) return `[${position}]`;
  if (tag === tags.set) return `.values()[${position}]`;
  if (position % 2 === 0) return `.keys()[${position / 2}]`;
  const key = items[position - 1];
  if (hasPropertyNames(tag)) return propertyPath(key as string);
  if (typeof key === 'object' && key !== null) return `.values()[${(position - 1) / 2}]`;
  if (typeof key === 'string') return `.get(${JSON.stringify(key.slice(0, 100))})`;
  // Printing a huge bigint would take seconds.
  if (typeof key === 'bigint' && BigInt.asIntN(256, key) !== key) return '.get(…)';
  return `.get(${String(key).slice(0, 100)}${typeof key === 'bigint' ? 'n' : ''})`;
}
