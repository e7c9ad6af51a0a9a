/** Saves a state, and checks that a replica that loads the snapshot gets the same state. */
import { createHash } from 'node:crypto';
import { types } from 'node:util';
import { type Heap, RslError } from '@rsl/core';
import type { ClassTable } from '../values/class-table.ts';
import { saveState, StateLoader, type VersionedState } from '../values/state-codec.ts';
import {
  compareStates,
  entryPathOf,
  isBinary,
  isMap,
  isObject,
  type Pair,
} from '../object-contents.ts';
import { runDeterministically } from './determinism.ts';

/**
 * Yields the same parts as `saveState`, but saves the state twice to verify them:
 *
 * 1. Before the first yield, so that no command can interfere, it saves and restores the whole
 *    state, and compares the copy with the original.
 * 2. It saves the state again, yielding each part. Commands may run between the parts, but the
 *    bytes must equal those of the first save.
 */
export function* saveVerified(
  saved: VersionedState,
  classes: ClassTable,
  heap?: Heap,
): Generator<Uint8Array, void, void> {
  const expectedDigest = verifyRoundTrip(saved, classes, heap);
  const hash = createHash('sha256');
  for (const part of saveState(saved, classes, undefined, heap)) {
    hash.update(part);
    yield part;
  }
  if (hash.digest('hex') === expectedDigest) return;
  throw new RslError(
    'RSL_UNSUPPORTED_VALUE',
    'the snapshot includes changes that were made after the save began. Do not keep references ' +
      'to parts of the state outside the state',
  );
}

/**
 * Saves and restores the state, and throws if the copy differs. Returns the saved bytes' digest.
 */
function verifyRoundTrip(saved: VersionedState, classes: ClassTable, heap?: Heap): string {
  const hash = createHash('sha256');
  const loader = new StateLoader(classes);
  for (const part of saveState(saved, classes, undefined, heap)) {
    hash.update(part);
    loader.add(part);
  }
  const [live, restored] = [saved.state as object, loader.end().state as object];
  const { path: differingField, pairs } = compareStates(live, restored);
  const difference =
    differingField ?? runDeterministically('a getter', () => findDifferingGetter(pairs));
  if (difference === undefined) return hash.digest('hex');
  throw new RslError(
    'RSL_UNSUPPORTED_VALUE',
    `${difference} is different after a restore from a snapshot. Keep all data in ordinary ` +
      'fields, not in a WeakMap, a closure or a variable outside the state',
  );
}

/**
 * Returns the path of a getter whose value differs between the live state and the restored copy.
 * Such a getter reads data from outside the object's fields.
 */
function findDifferingGetter(pairs: readonly Pair[]): string | undefined {
  const namesByPrototype = new Map<object | null, string[]>();
  const readings = pairs.flatMap((pair) => {
    const copy = pair.other;
    const prototype = Reflect.getPrototypeOf(copy);
    const names = namesByPrototype.get(prototype) ?? getterNamesOf(copy);
    namesByPrototype.set(prototype, names);
    return names.map((name) => ({ pair, name, restored: callGetter(copy, name) }));
  });
  const [root] = pairs;
  if (root === undefined || readings.length === 0) return undefined;
  // A getter may have side effects, such as filling a cache. If the getters changed the restored
  // copy, do not run them on the live state.
  if (compareStates(root.object, root.other).path !== undefined) return undefined;
  const found = readings.find(({ pair, name, restored }) => {
    return !Object.is(callGetter(pair.object, name), restored);
  });
  return found && entryPathOf(found.pair, found.name);
}

/**
 * Returns the names of the getters that `object` inherits. Skips maps, sets and binary values,
 * whose built-in getters need no check.
 */
function getterNamesOf(object: object): string[] {
  if (isBinary(object) || isMap(object) || types.isSet(object)) return [];
  const names: string[] = [];
  for (let at = Reflect.getPrototypeOf(object); at !== null; at = Reflect.getPrototypeOf(at)) {
    for (const [name, descriptor] of Object.entries(Object.getOwnPropertyDescriptors(at)))
      if (descriptor.get !== undefined && name !== '__proto__') names.push(name);
  }
  return names;
}

const threw = Symbol('threw');
const returnedReference = Symbol('returned a reference');

/**
 * Calls a getter and returns a value to compare. Objects, functions and symbols may be new on every
 * call, so they are all replaced by the same marker.
 */
function callGetter(object: object, name: string): unknown {
  try {
    const value: unknown = Reflect.get(object, name);
    const isReference = isObject(value) || typeof value === 'function' || typeof value === 'symbol';
    return isReference ? returnedReference : value;
  } catch {
    return threw;
  }
}
