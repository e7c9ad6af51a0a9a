/**
 * Converts the arguments and results of calls to and from lists of scalar tokens (see tokens.ts).
 */
import { RslError } from '@rsl/core';
import { type Contents, readContents } from './contents.ts';
import { notPlain, PlainReader, plainTokensOf, plainWeightMax } from './plain-data.ts';
import { isSingleToken, tags } from './tokens.ts';
import { ValueReader } from './value-reader.ts';
import { type ObjectSource, ValueWriter, writePrimitive } from './value-writer.ts';

/** Up to this many objects, a linear search is faster than creating a map. */
const linearSearchObjectsMax = 16;

/**
 * Supplies a `ValueWriter` with the current contents of objects, and remembers the number assigned
 * to each object so that repeated references are recognized.
 */
export class LiveSource implements ObjectSource {
  readonly #firstObjects: object[] = [];
  /** Holds all objects, once there are many. */
  #numbers: Map<object, number> | undefined;

  numberOf(object: object): number | undefined {
    if (this.#numbers !== undefined) return this.#numbers.get(object);
    const index = this.#firstObjects.indexOf(object);
    return index >= 0 ? index : undefined;
  }

  registerAndRead(object: object, number: number): Contents {
    if (number < linearSearchObjectsMax) this.#firstObjects.push(object);
    else
      (this.#numbers ??= new Map(this.#firstObjects.map((one, i) => [one, i]))).set(object, number);
    return readContents(object);
  }
}

/** An argument is a tree, so its objects are not remembered. */
const treeSource: ObjectSource = {
  numberOf: () => undefined,
  registerAndRead: (object) => readContents(object),
};

/** What error messages call a value. The limits of argument-limits.ts apply to `args`. */
export type ValueName = 'args' | 'result' | 'error' | 'error.data' | 'item' | 'value' | 'state';

/**
 * An argument of this `ValueWriter.weight` has over 16 MiB, the highest limit. Without a bound, an
 * array that holds one large buffer many times would exhaust the caller's memory.
 */
const argumentWeightMax = 32 * 1024 * 1024;

/** A value's `ValueWriter.weight` has reached the limit that was given. */
export class ValueTooLargeError extends RslError {
  constructor(name: ValueName, weightMax: number) {
    super('RSL_UNSUPPORTED_VALUE', `${name} takes more than ${weightMax} bytes`);
  }
}

/**
 * Appends the tokens of `value` and returns `tokens`. Throws RSL_UNSUPPORTED_VALUE if decoding
 * would not give back the same value. The property path in that error starts with `name`.
 */
export function writeValue(
  tokens: unknown[],
  value: unknown,
  name: ValueName,
  weightMax = Infinity,
): unknown[] {
  if (typeof value !== 'bigint' && writePrimitive(tokens, value)) return tokens;
  const isArgument = name === 'args';
  const writer = new ValueWriter(
    tokens,
    isArgument ? treeSource : new LiveSource(),
    name,
    isArgument,
  );
  writer.write(value);
  // Write the nested values.
  if (writer.resume(isArgument ? argumentWeightMax : weightMax)) return tokens;
  if (!isArgument) throw new ValueTooLargeError(name, weightMax);
  const message = 'args takes more than 16 MiB, counting an object each time that it occurs';
  throw new RslError('RSL_COMMAND_TOO_LARGE', `${message}; split the call`);
}

/** Like `writeValue([header], …)`, but faster for the most common values. */
export function tokensOf(
  header: unknown,
  value: unknown,
  name: ValueName,
  weightMax = Infinity,
): unknown[] {
  if (isSingleToken(value)) return [header, value];
  if (value === undefined) return [header, null, tags.undefined];
  const tokens =
    weightMax < plainWeightMax ? undefined : plainTokensOf(header, value, name === 'args');
  return tokens ?? writeValue([header], value, name, weightMax);
}

/** Returns the value whose tokens run from `position` to the end. Throws if they are malformed. */
export function readValue(
  tokens: readonly unknown[],
  position: number,
  isArgument = false,
): unknown {
  const value = new PlainReader(tokens, isArgument).read(position);
  if (value !== notPlain) return value;
  const reader = new ValueReader(isArgument);
  reader.read(tokens, position);
  return reader.end();
}

/** Copies `value` by encoding and decoding it. Throws the same errors as `writeValue`. */
export const copyValue = (value: unknown, name: ValueName): unknown =>
  readValue(tokensOf('unused header', value, name), /* position */ 1);
