/**
 * Estimates the work that a state holds for its timers, for a definition without `backlog`. Nearly
 * all such work either shrinks a collection or counts a number down.
 */
import { types } from 'node:util';
import { isObject } from './values/contents.ts';

const visitedValuesMax = 10_000;
/** Larger numbers are taken to be times, not counts. */
const countMax = 2 ** 31;

/**
 * Returns the sizes of the collections and the counts in `state`, breadth first. The list starts
 * with Infinity if the state is too large to visit completely.
 */
export function estimateBacklog(state: object): number[] {
  const counts = [0];
  const values: unknown[] = [state];
  const visited = new Set<object>();
  for (const value of values) {
    if (Number.isInteger(value) && (value as number) < countMax) counts.push(value as number);
    if (!isObject(value) || visited.has(value) || ArrayBuffer.isView(value)) continue;
    visited.add(value);
    const { size, items } = contentsOf(value);
    counts.push(size);
    // Take at most half of the remaining room, so that a large collection cannot hide the others.
    let room = Math.floor((visitedValuesMax - values.length) / 2);
    if (size > room) counts[0] = Infinity;
    for (const item of items) {
      if (room-- <= 0) break;
      values.push(item);
    }
  }
  return counts;
}

function contentsOf(object: object): { size: number; items: Iterable<unknown> } {
  if (Array.isArray(object)) return { size: object.length, items: object };
  if (types.isMap(object) || types.isSet(object))
    return { size: object.size, items: object.values() };
  const keys = Object.keys(object);
  return { size: keys.length, items: fieldsOf(object, keys) };
}

function* fieldsOf(object: object, keys: readonly string[]): Iterable<unknown> {
  for (const key of keys) yield Reflect.get(object, key);
}
