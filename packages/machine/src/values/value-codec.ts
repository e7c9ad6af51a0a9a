/**
 * Converts the arguments and results of calls to and from lists of scalar tokens (see tokens.ts).
 */
import type { ClassTable } from './class-table.ts';
import { type Contents, readContents } from './contents.ts';
import { flatObjectTokens, readFlatObject } from './flat-object.ts';
import { ObjectMarks } from './object-marks.ts';
import { isSingleToken } from './tokens.ts';
import { ValueReader } from './value-reader.ts';
import { type ObjectSource, ValueWriter, writePrimitive } from './value-writer.ts';

/** Up to this many objects, a linear search is faster than creating a map. */
const linearSearchObjectsMax = 16;

/**
 * Supplies a `ValueWriter` with the current contents of objects, and remembers the number assigned
 * to each object so that repeated references are recognized.
 */
class LiveSource implements ObjectSource {
  readonly #classes: ClassTable;
  readonly #firstObjects: object[] = [];
  #laterObjects: ObjectMarks | undefined;

  constructor(classes: ClassTable) {
    this.#classes = classes;
  }

  numberOf(object: object): number | undefined {
    const index = this.#firstObjects.indexOf(object);
    return index >= 0 ? index : this.#laterObjects?.get(object);
  }

  registerAndRead(object: object, number: number): Contents {
    if (number < linearSearchObjectsMax) this.#firstObjects.push(object);
    else (this.#laterObjects ??= new ObjectMarks()).set(object, number);
    return readContents(object, this.#classes, /* saveObserver */ undefined);
  }

  release(): void {
    this.#laterObjects?.release();
  }
}

/**
 * Appends the tokens of `value` and returns `tokens`. Throws RSL_UNSUPPORTED_VALUE if decoding
 * would not give back the same value. The property path in that error starts with `name`.
 */
export function writeValue(
  tokens: unknown[],
  value: unknown,
  name: string,
  classes: ClassTable,
  depthMax?: number,
): unknown[] {
  if (writePrimitive(tokens, value)) return tokens;
  const source = new LiveSource(classes);
  const writer = new ValueWriter(tokens, source, name, depthMax);
  try {
    writer.write(value);
    writer.resume(); // Writes the nested values.
  } finally {
    writer.close();
    source.release();
  }
  return tokens;
}

/** Like `writeValue([header], …)`, but faster for primitives and for objects of primitives. */
export function tokensOf(
  header: unknown,
  value: unknown,
  name: string,
  classes: ClassTable,
  depthMax?: number,
): unknown[] {
  if (isSingleToken(value)) return [header, value];
  return flatObjectTokens(header, value) ?? writeValue([header], value, name, classes, depthMax);
}

/** Returns the value whose tokens run from `position` to the end. Throws if they are malformed. */
export function readValue(
  tokens: readonly unknown[],
  position: number,
  classes: ClassTable,
  depthMax?: number,
): unknown {
  const first = tokens[position];
  // Fast path: a single scalar token is its own value. A bare NaN token is malformed, because NaN
  // is encoded as `tags.nan`.
  if (position === tokens.length - 1 && typeof first !== 'object' && !Number.isNaN(first))
    return first;
  const flatObject = readFlatObject(tokens, position);
  if (flatObject !== undefined) return flatObject;
  const reader = new ValueReader(classes, depthMax);
  reader.read(tokens, position);
  return reader.end();
}

/** Copies `value` by encoding and decoding it. Throws the same errors as `writeValue`. */
export const copyValue = (value: unknown, name: string, classes: ClassTable): unknown =>
  readValue(tokensOf('unused header', value, name, classes), /* position */ 1, classes);
