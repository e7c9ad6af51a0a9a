/** Lets `structuredClone` copy the views of a state, which it would refuse as proxies. */
import { types } from 'node:util';
import { isObject } from '../values/contents.ts';
import { setProperty } from '../values/value-reader.ts';

type Clone = typeof structuredClone;

/** Returns a function that gives `original` a copy of its value that has no views. */
export const acceptingViews =
  (original: Clone): Clone =>
  (value, ...options) =>
    original(copyContainers(value) as typeof value, ...options);

/** Copies the objects, arrays, maps and sets in `root`, and keeps shared references and cycles. */
function copyContainers(root: unknown): unknown {
  const copies = new Map<object, object>();
  const copyOf = (value: unknown): unknown => {
    if (!isObject(value)) return value;
    const copy = copies.get(value) ?? createEmptyCopy(value);
    if (copy !== undefined) copies.set(value, copy);
    return copy ?? value;
  };
  const rootCopy = copyOf(root);
  for (const [source, copy] of copies) {
    if (copy instanceof Set) for (const item of source as Set<unknown>) copy.add(copyOf(item));
    else if (copy instanceof Map)
      for (const [key, item] of source as Map<unknown, unknown>)
        copy.set(copyOf(key), copyOf(item));
    else
      for (const key of Object.keys(source))
        setProperty(copy, key, copyOf(Reflect.get(source, key)));
  }
  return rootCopy;
}

/** Returns undefined for an object of another built-in class, such as a date. */
function createEmptyCopy(object: object): object | undefined {
  if (Array.isArray(object)) return new Array<unknown>(object.length);
  if (types.isMap(object)) return new Map();
  if (types.isSet(object)) return new Set();
  return Object.prototype.toString.call(object) === '[object Object]' ? {} : undefined;
}
