/**
 * Flattens a value into scalar tokens, depth first. Most primitives are a single token. Any other
 * value starts with `null` and a tag; see tokens.ts. The writer can pause, so that a large state
 * can be written over many calls.
 */
import type { SeededMap } from '@rsl/bytes';
import { RslError } from '@rsl/core';
import {
  argumentDepthMax,
  argumentTokensMax,
  longNameProblem,
  propertyNameLengthMax,
  tooDeepProblem,
  tooManyTokensProblem,
} from './argument-limits.ts';
import { type Contents, hole, propertyPath } from './contents.ts';
import { isSingleToken, tags } from './tokens.ts';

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
interface Frame {
  readonly contents: Contents;
  /** The position of the next item. */
  next: number;
}

/**
 * The amount that each item adds to `ValueWriter.weight`. A string or binary value also adds its
 * length.
 */
const itemWeight = 8;
/** The extra weight of an item that is an object, excluding the object's contents. */
const objectWeight = 32;

const weightOf = (item: unknown): number =>
  typeof item === 'string' ? itemWeight + item.length : itemWeight;

const hasPropertyNames = (tag: number): boolean => tag >= tags.object;

export class ValueWriter {
  /** The output so far. The caller may replace the array between calls. */
  tokens: unknown[];
  /**
   * A deterministic estimate of the bytes written so far, which also serves as a measure of work.
   */
  weight = 0;
  /**
   * Maps each property name written so far to a number. If the caller supplies this map, a
   * repeated name is written as its number.
   */
  names: SeededMap<string, number> | undefined;
  readonly #source: ObjectSource;
  readonly #rootName: string;
  readonly #isArgument: boolean;
  readonly #stack: Frame[] = [];
  #objectCount = 0;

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
    this.weight += weightOf(value);
    const { tokens } = this;
    if (typeof value === 'object' && value !== null) this.#writeObject(value);
    else if (!writePrimitive(tokens, value)) {
      if (value !== hole) this.#fail(` is a ${typeof value}`);
      tokens.push(null, tags.hole);
    } else if (typeof value === 'bigint') {
      const digits = tokens[tokens.length - 1];
      if (typeof digits === 'string') this.weight += digits.length;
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
      if (frame.next === frame.contents.items.length) stack.pop();
      else if (this.weight >= weightMax) return false;
      else this.#writeItems(frame, weightMax);
    }
    return true;
  }

  /** Writes items through the next one that is not a single token, or until `weightMax`. */
  #writeItems(frame: Frame, weightMax: number): void {
    const { items, tag } = frame.contents;
    const { tokens } = this;
    const tokensMax = this.#isArgument ? argumentTokensMax : Infinity;
    const hasNames = hasPropertyNames(tag);
    for (let isSingle = true; isSingle && frame.next < items.length && this.weight < weightMax;) {
      let item = items[frame.next];
      frame.next += 1;
      // The items of an object alternate between names and values.
      if (hasNames && (frame.next & 1) === 1) item = this.#nameOrNumberOf(item as string);
      isSingle = typeof item !== 'bigint' && isSingleToken(item);
      if (isSingle) {
        this.weight += weightOf(item);
        tokens[tokens.length] = item; // V8 does not inline `push` here.
      } else this.write(item);
      if (tokens.length > tokensMax) this.#fail(tooManyTokensProblem, /* depth */ 0);
    }
  }

  #nameOrNumberOf(name: string): string | number {
    if (name.length > propertyNameLengthMax && this.#isArgument)
      this.#fail(longNameProblem, this.#stack.length - 1);
    const { names } = this;
    const number = names?.get(name);
    if (number === undefined) names?.set(name, names.size);
    return number ?? name;
  }

  #writeObject(object: object): void {
    const { tokens } = this;
    const number = this.#source.numberOf(object);
    if (number !== undefined) {
      tokens.push(null, tags.reference, number);
      return;
    }
    if (this.#isArgument && this.#stack.length >= argumentDepthMax) this.#fail(tooDeepProblem);
    const contents = this.#source.registerAndRead(object, this.#objectCount);
    this.#objectCount += 1;
    this.weight += objectWeight;
    const { items, name, problem, tag } = contents;
    if (problem !== undefined) this.#fail(problem);
    tokens.push(null, tag);
    if (tag === tags.date) {
      tokens.push(Number.isNaN(items[0]) ? null : items[0]);
      return;
    }
    if (tag === tags.binary) {
      this.weight += (items[0] as Uint8Array).length;
      tokens.push(name, items[0]);
      return;
    }
    tokens.push(items.length);
    if (items.length > 0) this.#stack.push({ contents, next: 0 });
  }

  /**
   * Throws an error whose message is the path to the current value, or to its container at `depth`,
   * followed by `problem`.
   */
  #fail(problem: string, depth = this.#stack.length): never {
    const path = formatPath(this.#rootName, this.#stack.slice(0, depth).map(pathStepOf));
    throw new RslError('RSL_UNSUPPORTED_VALUE', path + problem);
  }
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

/** An error message shows only this many steps from each end of a long path. */
const shownStepsPerEnd = 10;

export function formatPath(root: string, steps: readonly string[]): string {
  if (steps.length <= 2 * shownStepsPerEnd) return root + steps.join('');
  return [root, ...steps.slice(0, shownStepsPerEnd), '…', ...steps.slice(-shownStepsPerEnd)].join(
    '',
  );
}

/** Returns the accessor for the container's current item, such as `[3]` or `.name`. */
function pathStepOf({ contents: { items, tag }, next }: Frame): string {
  const position = next - 1;
  if (tag === tags.array) return `[${position}]`;
  if (tag === tags.set) return `.values()[${position}]`;
  if (position % 2 === 0) return `.keys()[${position / 2}]`;
  const key = items[position - 1];
  if (hasPropertyNames(tag)) return propertyPath(key as string);
  if (typeof key === 'object' && key !== null) return `.values()[${(position - 1) / 2}]`;
  return keyStepOf(key);
}

/** Returns the accessor for a key of a map. */
export function keyStepOf(key: unknown): string {
  if (typeof key === 'object' && key !== null) return '.get(…)';
  if (typeof key === 'string') return `.get(${JSON.stringify(key.slice(0, 100))})`;
  // Printing a huge bigint would take seconds.
  if (typeof key === 'bigint' && BigInt.asIntN(256, key) !== key) return '.get(…)';
  return `.get(${String(key).slice(0, 100)}${typeof key === 'bigint' ? 'n' : ''})`;
}
