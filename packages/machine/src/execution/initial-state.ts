/** Creates the initial state of a replica, and refuses one that could make replicas differ. */
import { InvalidOptionError, isRslError } from '@rsl/core';
import { messageOf } from '@rsl/core/protocol';
import { runSetUp, type SetUp } from '../guards/determinism.ts';
import { withPatchedGlobals } from '../patches/global-patches.ts';
import type { LoadedRelease } from '../releases/release-copies.ts';
import { mixValue } from '../state/checksum.ts';
import { checkSynchronous } from '../definition/synchronous.ts';
import { isObject, readContents } from '../values/contents.ts';

/** Calls the function that was passed as `option`, and checks that it returned an object. */
export function createObject(option: 'state' | 'store', create: () => unknown): object {
  let state: unknown;
  try {
    state = checkSynchronous(option, create());
  } catch (cause) {
    throw functionThrewError(option, cause);
  }
  if (isObject(state)) return state;
  const reason = `must return an object that commands can change, got ${String(state)}`;
  throw new InvalidOptionError(option, reason);
}

/** Differs from time 0 in every unit, and lies after any date that code may compare it with. */
const otherTimeMs = Date.UTC(2222, 7, 20, 15, 16, 17, 18);

/** If `create` belongs to `release`, its errors name their source files. */
export function createInitialState(
  create: () => unknown,
  release?: Pick<LoadedRelease, 'mapStack'>,
): object {
  try {
    return createTimelessState(create);
  } catch (error) {
    release?.mapStack?.(error);
    throw error;
  }
}

/**
 * Throws if the state depends on the time. Reading the clock is no mistake in itself, because some
 * packages do that even to parse a given date.
 */
function createTimelessState(create: () => unknown): object {
  const clockReads: Error[] = [];
  const onRead: SetUp['onRead'] = (source, refusal) => {
    if (source !== 'time') throw refusal;
    clockReads[0] ??= refusal;
  };
  // The function of a copy switches to its own patches.
  const createAt = (timeMs: number): object =>
    createObject('state', () =>
      withPatchedGlobals('imported', () => runSetUp({ name: 'state', timeMs, onRead }, create)),
    );
  const state = createAt(0);
  const [read] = clockReads;
  if (read !== undefined && mixValue(0, state) !== mixValue(0, createAt(otherTimeMs))) throw read;
  return state;
}

/** Throws unless a second call of `create` returns the same data as `state`. */
export function checkRepeatable(state: object, create: () => unknown): void {
  const again = createInitialState(create);
  if (mixValue(0, state) === mixValue(0, again)) return;
  const varies = (key: string): boolean =>
    mixValue(0, Reflect.get(state, key)) !== mixValue(0, Reflect.get(again, key));
  const path = ['state', ...Object.keys(state).filter(varies).slice(0, 1)].join('.');
  const problem = `must return the same data on every call, but ${path} varies`;
  throw new InvalidOptionError('state', `${problem}; set that value in a command instead`);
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
  const fields = new Set(readContents(state).items.filter(isObject));
  const isPlain = Object.getPrototypeOf(result) === Object.prototype;
  const hasField =
    isPlain && readContents(result).items.some((item) => isObject(item) && fields.has(item));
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
    for (const item of ArrayBuffer.isView(object) ? [] : readContents(object).items) {
      if (item === target) return true;
      if (isObject(item)) reached.add(item);
    }
  }
  return false;
}
