/**
 * Adapts the few built-in functions that could tell a view of the state from plain data: an object
 * or an array is a proxy, and a map or a set is an instance of a subclass. Libraries then give the
 * same answers for both.
 */
import assert from 'node:assert';
import { syncBuiltinESMExports } from 'node:module';
import util, { types } from 'node:util';
import v8 from 'node:v8';
import { adaptNativeMethods } from '../state/collections/native-methods.ts';
import { running } from '../state/view-rules.ts';
import { isObject } from '../values/contents.ts';
import { typeOf, withoutSubtype } from '../values/object-types.ts';
import { setProperty } from '../values/value-reader.ts';

type GetPrototype = (object: object) => object | null;
type Clone = typeof structuredClone;

export const adaptGetPrototype =
  (original: GetPrototype): GetPrototype =>
  (object) =>
    withoutSubtype(original(object));

export const adaptClone =
  (original: Clone): Clone =>
  (value, ...options) =>
    original(copyContainers(value), ...options);

let hasAdaptedComparisons = false;

/**
 * Gives copies to Node's strict comparisons whenever `isMachineRunning`, because they compare the
 * real prototypes. This lasts, since a module that imports one by name sees no temporary patch.
 * Call it while modules load: it also publishes any mock of a built-in module to such importers.
 */
export function adaptComparisons(isMachineRunning: () => boolean): void {
  if (hasAdaptedComparisons) return;
  hasAdaptedComparisons = true;
  let isAdapted = isMachineRunning;
  const adapt = (owner: object, ...names: string[]): void => {
    const needsCopies = isAdapted;
    for (const name of names.filter((one) => one in owner)) {
      const original = Reflect.get(owner, name) as (...args: unknown[]) => unknown;
      Reflect.set(owner, name, function (this: unknown, ...args: unknown[]) {
        if (needsCopies()) args.unshift(...copyContainers(args.splice(0, 2)));
        return original.apply(this, args);
      });
    }
  };
  adapt(util, 'isDeepStrictEqual');
  adapt(assert, 'deepStrictEqual', 'notDeepStrictEqual');
  adapt(assert.strict, 'deepEqual', 'notDeepEqual', 'deepStrictEqual', 'notDeepStrictEqual');
  // An earlier copy may have caught the errors of these, or stored their wrong answers.
  isAdapted = () => isMachineRunning() && running.rules !== 'earlier-copy';
  adapt(assert, 'deepEqual', 'notDeepEqual', 'partialDeepStrictEqual');
  adapt(assert.strict, 'partialDeepStrictEqual');
  adapt(v8, 'serialize');
  adaptNativeMethods();
  syncBuiltinESMExports();
}

/** Copies the objects, arrays, maps and sets in `root`, and keeps shared references and cycles. */
function copyContainers<T>(root: T): T {
  const copies = new Map<object, object>();
  const copyOf = (value: unknown): unknown => {
    if (!isObject(value)) return value;
    const copy = copies.get(value) ?? createEmptyCopy(value);
    if (copy !== undefined) copies.set(value, copy);
    return copy ?? value;
  };
  const rootCopy = copyOf(root) as T;
  for (const [source, copy] of copies) {
    if (copy instanceof Set) for (const item of source as Set<unknown>) copy.add(copyOf(item));
    if (copy instanceof Map)
      for (const [key, item] of source as Map<unknown, unknown>)
        copy.set(copyOf(key), copyOf(item));
    const properties: Record<string | symbol, unknown> = { ...source };
    for (const key of Reflect.ownKeys(properties))
      setProperty(copy, key as string, copyOf(properties[key]));
    Object.setPrototypeOf(copy, withoutSubtype(Reflect.getPrototypeOf(source)));
  }
  return rootCopy;
}

/** Returns undefined for an object of another built-in class, such as a date. */
function createEmptyCopy(object: object): object | undefined {
  if (Array.isArray(object)) return new Array<unknown>(object.length);
  // The methods of another subclass may need its private fields.
  if (types.isMap(object)) return typeof typeOf(object) === 'string' ? undefined : new Map();
  if (types.isSet(object)) return typeof typeOf(object) === 'string' ? undefined : new Set();
  return Object.prototype.toString.call(object) === '[object Object]' ? {} : undefined;
}
