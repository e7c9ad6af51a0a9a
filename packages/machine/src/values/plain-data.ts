/**
 * Encodes and decodes *plain data*, which most arguments and results are: a shallow tree of plain
 * objects, arrays, dates and common primitives. `ValueWriter` and `ValueReader` give the same
 * tokens (see tokens.ts) and values more slowly. They handle the rest, and report all errors.
 */
import { argumentTokensMax } from './argument-limits.ts';
import { readContents, startsWithDigit, viewKey } from './contents.ts';
import { isEncodedLosslessly, isSingleToken, tags } from './tokens.ts';
import { createStateArray, createStateObject } from './value-reader.ts';
import { throwIfLimit } from '../guards/runtime-limits.ts';

export const notPlain = Symbol('not plain data');

/** These keep a value within the limits of argument-limits.ts. */
const depthMax = 32;
const nameLengthMax = 2_000;
const charactersMax = 2_000_000;
/** A large result is left to `ValueWriter`, as it often has views or repeated objects. */
const smallTokensMax = 1_024;
/** A longer array would often exceed `smallTokensMax`, and be read twice. */
const smallElementsMax = 64;

/** Nothing that `plainTokensOf` encodes reaches this `ValueWriter.weight`. */
export const plainWeightMax = 2 * charactersMax;

/** Is reused, because growing an array is slow. Undefined while it is in use. */
let spareTokens: unknown[] | undefined;

/** Returns `header` and the tokens of `value`, or undefined if that is not plain data. */
export function plainTokensOf(header: unknown, value: unknown, isArgument: boolean) {
  // Reading a Proxy runs user code, which may encode another value.
  const tokens = spareTokens ?? [null];
  spareTokens = undefined;
  const writer = new PlainWriter(tokens, isArgument);
  try {
    writer.push(header);
    const isPlain = writer.tryWrite(value, /* depth */ 0) && writer.hasRoom();
    return isPlain ? tokens.slice(0, writer.length) : undefined;
  } catch (error) {
    throwIfLimit(error);
    return undefined; // A Proxy threw.
  } finally {
    // A short string can be a slice that keeps a long one alive.
    for (let i = 0; i < writer.length; i += 1) tokens[i] = 0;
    spareTokens = tokens;
  }
}

class PlainWriter {
  length = 0;
  #characters = 0;
  readonly #tokens: unknown[];
  readonly #isArgument: boolean;
  /** The nested objects so far. Outside an argument, a repeated one needs a reference. */
  #objects: object[] | undefined;

  constructor(tokens: unknown[], isArgument: boolean) {
    this.#tokens = tokens;
    this.#isArgument = isArgument;
  }

  hasRoom(): boolean {
    const tokensMax = this.#isArgument ? argumentTokensMax : smallTokensMax;
    return this.length <= tokensMax && this.#characters <= charactersMax;
  }

  push(token: unknown): true {
    this.#tokens[this.length++] = token;
    return true;
  }

  #pushTag(tag: number): true {
    this.push(null);
    return this.push(tag);
  }

  tryWrite(value: unknown, depth: number): boolean {
    if (!this.hasRoom()) return false;
    if (typeof value === 'object')
      return value === null ? this.#pushTag(tags.null) : this.#tryWriteObject(value, depth + 1);
    if (value === undefined) return this.#pushTag(tags.undefined);
    if (typeof value === 'string') this.#characters += value.length;
    return isSingleToken(value) && this.push(value);
  }

  #tryWriteObject(object: object, depth: number): boolean {
    // The reads of a view of the state are counted, so none may happen twice.
    if (depth > depthMax || (object as { [viewKey]?: unknown })[viewKey] !== undefined)
      return false;
    if (!this.#isArgument && depth > 1) {
      if ((this.#objects ??= []).includes(object)) return false;
      this.#objects.push(object);
    }
    const prototype: unknown = Object.getPrototypeOf(object);
    if (prototype === Object.prototype) return this.#tryWriteProperties(object, depth);
    if (prototype === Array.prototype)
      return Array.isArray(object) && this.#tryWriteElements(object, depth);
    if (prototype !== Date.prototype) return false;
    const { items, problem } = readContents(object);
    return problem === undefined && this.#pushTag(tags.date) && this.tryWrite(items[0], depth);
  }

  #tryWriteProperties(object: object, depth: number): boolean {
    const names = Object.getOwnPropertyNames(object);
    this.#pushTag(tags.object);
    this.push(2 * names.length);
    for (let i = 0; i < names.length; i += 1) {
      const name = plainNameOf(names[i]);
      if (name === undefined) return false;
      const descriptor = Object.getOwnPropertyDescriptor(object, name) as PropertyDescriptor;
      if (descriptor.writable === undefined || descriptor.enumerable !== true) return false;
      this.#characters += name.length;
      this.push(name);
      if (!this.tryWrite(descriptor.value, depth)) return false;
    }
    return Object.getOwnPropertySymbols(object).length === 0;
  }

  #tryWriteElements(array: readonly unknown[], depth: number): boolean {
    if (array.length > (this.#isArgument ? argumentTokensMax : smallElementsMax)) return false;
    const { items, problem } = readContents(array);
    if (problem !== undefined) return false;
    this.#pushTag(tags.array);
    this.push(items.length);
    for (let i = 0; i < items.length; i += 1) if (!this.tryWrite(items[i], depth)) return false;
    return true;
  }
}

export class PlainReader {
  readonly #tokens: readonly unknown[];
  readonly #isArgument: boolean;
  #position = 0;

  constructor(tokens: readonly unknown[], isArgument: boolean) {
    this.#tokens = tokens;
    this.#isArgument = isArgument;
  }

  /** Returns the value whose tokens run from `start` to the end, or `notPlain`. */
  read(start: number): unknown {
    this.#position = start;
    const value = this.#readItem(/* depth */ 0);
    return this.#position === this.#tokens.length ? value : notPlain;
  }

  #readItem(depth: number): unknown {
    const token = this.#tokens[this.#position++];
    if (token === null) return this.#readTagged(depth + 1);
    if (typeof token === 'object' || token === undefined || Number.isNaN(token)) return notPlain;
    return token;
  }

  #readTagged(depth: number): unknown {
    const tag = this.#tokens[this.#position++];
    if (tag === tags.null) return null;
    if (tag === tags.undefined) return undefined;
    const number = this.#tokens[this.#position++];
    if (typeof number !== 'number' || depth > depthMax) return notPlain;
    if (tag === tags.date) return new Date(number);
    if (number >>> 0 !== number) return notPlain;
    if (tag === tags.array) return this.#readElements(number, depth);
    return tag === tags.object && (number & 1) === 0
      ? this.#readProperties(number, depth)
      : notPlain;
  }

  #readElements(length: number, depth: number): unknown {
    const array = createStateArray(length);
    for (let i = 0; i < length; i += 1) {
      const item = this.#readItem(depth);
      if (typeof item === 'symbol') return notPlain;
      array[i] = item;
    }
    return array;
  }

  #readProperties(itemCount: number, depth: number): unknown {
    const object = this.#isArgument ? {} : createStateObject(itemCount);
    for (let i = 0; i < itemCount; i += 2) {
      const name = plainNameOf(this.#tokens[this.#position++]);
      if (name === undefined) return notPlain;
      const item = this.#readItem(depth);
      if (typeof item === 'symbol') return notPlain;
      (object as Record<string, unknown>)[name] = item;
    }
    return object;
  }
}

const recentNames = Array.from({ length: 256 }, () => '');

/**
 * Returns a string equal to `token` if that needs no special care as a property name. Reuses recent
 * strings, because V8 must intern each new string before using it as a name.
 */
export function plainNameOf(token: unknown): string | undefined {
  if (typeof token !== 'string') return undefined;
  const { length } = token;
  if (length === 0) return token;
  const index = (31 * token.charCodeAt(0) + 7 * token.charCodeAt(length - 1) + length) & 0xff;
  const recent = recentNames[index];
  if (recent === token) return recent;
  if (length > nameLengthMax || token === '__proto__') return undefined;
  if (startsWithDigit(token) || !isEncodedLosslessly(token)) return undefined;
  return (recentNames[index] = token);
}
