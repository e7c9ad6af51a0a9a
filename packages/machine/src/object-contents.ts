/**
 * Lists the contents of a state's objects, without calling getters, in order to compare states.
 * This module shares no code with the encoder, so that a comparison can reveal the encoder's bugs.
 */
import { types } from 'node:util';
import { SnapshotMap } from './values/snapshot-map.ts';

export const isObject = (value: unknown): value is object =>
  typeof value === 'object' && value !== null;

export const isMap = (object: object): object is Map<unknown, unknown> =>
  types.isMap(object) || object instanceof SnapshotMap;

export const isBinary = (object: object): object is ArrayBufferView | ArrayBuffer =>
  ArrayBuffer.isView(object) || types.isAnyArrayBuffer(object);

/**
 * Returns alternating keys and values. The keys of a set are 0, 1, 2 and so on. A date or a binary
 * value has one entry, its data.
 */
export function entriesOf(object: object): unknown[] {
  const entries: unknown[] = [];
  if (Array.isArray(object)) object.forEach((element, i) => entries.push(i, element));
  else if (isMap(object)) for (const [key, value] of object) entries.push(key, value);
  else if (types.isSet(object)) for (const item of object) entries.push(entries.length / 2, item);
  else if (types.isDate(object)) entries.push(0, object.getTime());
  else if (isBinary(object)) entries.push(0, bytesAsText(object));
  else {
    for (const key of Reflect.ownKeys(object))
      entries.push(key, Reflect.getOwnPropertyDescriptor(object, key)?.value);
  }
  return entries;
}

function bytesAsText(binary: ArrayBufferView | ArrayBuffer): string {
  const bytes = ArrayBuffer.isView(binary)
    ? Buffer.from(binary.buffer, binary.byteOffset, binary.byteLength)
    : Buffer.from(binary);
  return bytes.toString('latin1');
}

/** An object, and how it was reached: as the entry `key` of `parent`, or as the root. */
export interface Place {
  readonly object: object;
  readonly parent: Place | undefined;
  readonly key: unknown;
}

const shownStepsMax = 20;
const shownKeyLengthMax = 100;

/** Returns an expression such as `state.accounts.get("alice")`. */
export function pathOf(place: Place): string {
  const steps: string[] = [];
  for (let at = place; at.parent !== undefined; at = at.parent)
    steps.push(stepOf(at.parent.object, at.key));
  if (steps.length > shownStepsMax)
    steps.splice(shownStepsMax / 2, steps.length - shownStepsMax, '…');
  return `state${steps.reverse().join('')}`;
}

export const entryPathOf = (place: Place, key: unknown): string =>
  pathOf(place) + stepOf(place.object, key);

function stepOf(container: object, key: unknown): string {
  if (types.isDate(container) || isBinary(container)) return '';
  const text =
    typeof key === 'string' ? JSON.stringify(key.slice(0, shownKeyLengthMax)) : textOf(key);
  if (isMap(container)) return `.get(${text})`;
  if (types.isSet(container)) return `.values()[${text}]`;
  return typeof key === 'string' && /^[A-Za-z_$][\w$]*$/.test(key) ? `.${key}` : `[${text}]`;
}

const textOf = (key: unknown): string =>
  isObject(key)
    ? '…'
    : `${String(key).slice(0, shownKeyLengthMax)}${typeof key === 'bigint' ? 'n' : ''}`;

/** An object of one state, and the corresponding object of the other state. */
export interface Pair extends Place {
  readonly other: object;
}

/**
 * Compares two states, including iteration order and which references are shared. Returns the path
 * of the first difference, if any, and the pairs of objects that were visited.
 */
export function compareStates(state: object, other: object): { path?: string; pairs: Pair[] } {
  const pairs: Pair[] = [{ object: state, other, parent: undefined, key: undefined }];
  const partners = new Map([[state, other]]);
  const pairedOthers = new Set([other]);
  for (const pair of pairs) {
    if (!isSameShape(pair.object, pair.other)) return { path: pathOf(pair), pairs };
    const [ours, theirs] = [entriesOf(pair.object), entriesOf(pair.other)];
    for (let i = 0; i < Math.max(ours.length, theirs.length); i += 1) {
      const [a, b] = [ours[i], theirs[i]];
      const key = (i < ours.length ? ours : theirs)[i - (i % 2)]; // Keys are at even indexes.
      if (isObject(a) && isObject(b) && !partners.has(a) && !pairedOthers.has(b)) {
        partners.set(a, b);
        pairedOthers.add(b);
        pairs.push({ object: a, other: b, parent: pair, key });
      } else if (i >= ours.length || i >= theirs.length || !valuesMatch(a, b, partners))
        return { path: entryPathOf(pair, key), pairs };
    }
  }
  return { pairs };
}

const valuesMatch = (a: unknown, b: unknown, partners: ReadonlyMap<object, object>): boolean =>
  isObject(a) ? isObject(b) && partners.get(a) === b : Object.is(a, b);

/**
 * Compares the class, extensibility and array length of two objects. Classes are compared by name,
 * since each `vm` context has its own built-in classes.
 */
const isSameShape = (a: object, b: object): boolean =>
  Reflect.getPrototypeOf(a)?.constructor?.name === Reflect.getPrototypeOf(b)?.constructor?.name &&
  Object.isExtensible(a) === Object.isExtensible(b) &&
  (!Array.isArray(a) || a.length === (b as unknown[]).length);
