/** Creates the initial state of a replica, and refuses one that could make replicas differ. */
import { types } from 'node:util';
import { InvalidOptionError, isRslError } from '@rsl/core';
import { messageOf } from '@rsl/core/protocol';
import type { ClassTable } from './values/class-table.ts';
import { saveState, StateLoader } from './values/state-codec.ts';
import { compareStates, entriesOf, isBinary, isMap, isObject, pathOf } from './object-contents.ts';
import { checkSynchronous } from './synchronous.ts';

const createdStates = new WeakSet<object>();

/**
 * Calls `create` and checks that it returned a new object. Unlike `createPlainState`, this function
 * makes only one call, because `create` may open a database.
 */
export function createState(create: () => unknown): object {
  let state: unknown;
  try {
    state = checkSynchronous('state', create());
  } catch (cause) {
    throw functionThrewError('state', cause);
  }
  if (!isObject(state)) {
    const reason = `must return an object that commands can change, got ${String(state)}`;
    throw new InvalidOptionError('state', reason);
  }
  if (createdStates.has(state)) throw sharedObjectError('state');
  createdStates.add(state);
  return state;
}

/**
 * Creates a state that the library serializes, because the application defines no `save`. Calls
 * `create` twice, to check that the results are equal and share no mutable objects. Throws
 * RSL_UNSUPPORTED_VALUE if the state could not be saved.
 */
export function createPlainState(create: () => unknown, classes: ClassTable): object {
  const state = createState(create);
  // Serialize the state and discard the output, to check that the state can be saved.
  for (const _discardedPart of saveState({ state, version: 1 }, classes));
  // Each pair holds the objects that the two states have at the same path.
  const { path: diffPath, pairs } = compareStates(state, createState(create));
  const shared = pairs.find(({ object, other }) => object === other && !isImmutable(object));
  if (shared !== undefined) throw sharedObjectError(pathOf(shared));
  const sharesFrozenObjects = pairs.some(({ object, other }) => object === other);
  if (diffPath === undefined) return sharesFrozenObjects ? restoredCopyOf(state, classes) : state;
  const problem = `must return the same data on every call, but ${diffPath} varies`;
  throw new InvalidOptionError('state', `${problem}; set that value in a command instead`);
}

/**
 * Copies `state` by saving and restoring it. An initial state may refer to a frozen constant in the
 * application's code, whereas a state loaded from a snapshot holds a copy of that constant. Unless
 * both hold copies, `===` comparisons and later snapshots could differ between replicas.
 */
function restoredCopyOf(state: object, classes: ClassTable): object {
  const loader = new StateLoader(classes);
  for (const part of saveState({ state, version: 1 }, classes)) loader.add(part);
  return loader.end().state as object;
}

/**
 * Throws RSL_INVALID_OPTION if a function that must change the state in place has returned a new
 * state instead, as in `(state) => ({ ...state, added: 0 })`. Its change would be ignored. A result
 * counts as a new state if it has all of the state's keys, or holds one of its fields, and is not
 * part of the state. Other results are allowed, because `(state) => (state.added = {})` has one.
 */
export function checkChangedInPlace(name: string, state: unknown, result: unknown): void {
  if (!isObject(state) || !isObject(result) || result === state) return;
  const keys = Object.keys(state);
  const hasAllKeys = keys.length > 0 && keys.every((key) => Object.hasOwn(result, key));
  const fields = new Set(entriesOf(state).filter(isObject));
  const isPlain = Object.getPrototypeOf(result) === Object.prototype;
  const hasField = isPlain && entriesOf(result).some((item) => isObject(item) && fields.has(item));
  if (!(hasAllKeys || hasField) || contains(state, result)) return;
  throw new InvalidOptionError(name, 'returned a new state; change the given state in place');
}

/** Lets `edit` change `state` in place. Rejects with RSL_INVALID_OPTION if it fails to. */
export async function editState(state: object, edit: (state: unknown) => unknown): Promise<void> {
  try {
    checkChangedInPlace('edit', state, await edit(state));
  } catch (cause) {
    throw functionThrewError('edit', cause);
  }
}

const functionThrewError = (option: string, cause: unknown): Error =>
  isRslError(cause)
    ? cause
    : new InvalidOptionError(option, `threw: ${messageOf(cause)}`, { cause });

/** True if `target` is reachable from `root`. */
function contains(root: object, target: object): boolean {
  const reached = new Set([root]);
  for (const object of reached) {
    if (isBinary(object)) continue;
    for (const item of entriesOf(object)) {
      if (item === target) return true;
      if (isObject(item)) reached.add(item);
    }
  }
  return false;
}

/** True for a frozen object, unless it is of a type whose contents can change even when frozen. */
const isImmutable = (object: object): boolean =>
  !(isMap(object) || types.isSet(object) || types.isDate(object) || isBinary(object)) &&
  Object.isFrozen(object);

const sharedObjectError = (path: string): Error =>
  new InvalidOptionError(
    'state',
    `returns the same object for ${path} on every call, so replicas would share it. Create the ` +
      'object inside the function',
  );
