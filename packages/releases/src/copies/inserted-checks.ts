/**
 * The functions that the checks in the application's own files call; see bundle/insert-checks.ts.
 * Each copy of a release holds the text of this file, so that earlier and later versions of RSL run
 * the copy with the same checks. The file is published as it is, and may import only types.
 */
import type { checkSupport } from '@rsl/machine/internal';

type Support = typeof checkSupport;

/** Naming it here gives a copy a new ID, and makes a library that lacks it refuse the copy. */
export const hashesSql = (support: Support): boolean => support.hashesSql;

/** A caller can pass `['__proto__']` for a string. */
const toKey = (key: unknown): unknown =>
  typeof key === 'object' && key !== null ? String(key as unknown) : key;

/** True if `object[key]` would give a prototype, a class, or a method that all objects share. */
function leadsToBuiltIn(object: unknown, key: string, { builtInPrototypes }: Support): boolean {
  if (object === undefined || object === null) return false;
  let owner = Object(object) as object | null;
  // The view of a stored collection replaces the methods, which count as the built-in ones.
  if (object instanceof Map) owner = Map.prototype;
  else if (object instanceof Set) owner = Set.prototype;
  else if (Object.hasOwn(owner as object, key)) return false;
  while (owner !== null && !Object.hasOwn(owner, key)) owner = Reflect.getPrototypeOf(owner);
  if (owner === null) return false;
  if (key === '__proto__' || key === 'constructor') return true;
  const { value } = Reflect.getOwnPropertyDescriptor(owner, key) ?? {};
  return builtInPrototypes.has(owner) && typeof value === 'function';
}

const identity = (value: unknown): unknown => value;

export function createChecks(support: Support): Record<string, unknown> {
  const { builtInNames, pollTimeLimit, refuseIfInCall } = support;
  let held: unknown;

  function checkKey(object: unknown, key: string): void {
    if (leadsToBuiltIn(object, key, support))
      refuseIfInCall('key', `used "${key}" as a key, which the object inherits from its prototype`);
  }

  return {
    /** Starts each function and each iteration of a loop. */
    __rslPoll: pollTimeLimit,

    /** `name = value` becomes `__rslAssign('name')(name = value)`, for a top-level variable. */
    __rslAssign: (name: string): typeof identity => {
      refuseIfInCall('variable', `assigned to the top-level variable ${name}, which is not saved`);
      return identity;
    },

    /** `object[key]` becomes `object[__rslRead(object, key)]`. */
    __rslRead: (object: unknown, given: unknown): unknown => {
      const key = toKey(given);
      if (typeof key === 'string' && builtInNames.has(key)) checkKey(object, key);
      return key;
    },

    /** Like `__rslRead`, for a plain assignment. That stores any key but one. */
    __rslWrite: (object: unknown, given: unknown): unknown => {
      const key = toKey(given);
      if (key === '__proto__') checkKey(object, key);
      return key;
    },

    /** Wraps each source of `Object.assign`, which would take this key for the prototype. */
    __rslSource: (source: unknown): unknown => {
      if (Object.hasOwn(source ?? {}, '__proto__')) checkKey({}, '__proto__');
      return source;
    },

    /** `f()[key]` becomes `__rslHold(f())[__rslRead(__rslHeld(), key)]`, which calls `f` once. */
    __rslHold: (object: unknown): unknown => (held = object),
    __rslHeld: (): unknown => held,

    /** Starts each class, whose name the bundler may change. A static member `name` is writable. */
    __rslName: (target: object, value: string): void => {
      if (Reflect.getOwnPropertyDescriptor(target, 'name')?.writable === false)
        Reflect.defineProperty(target, 'name', { value });
    },
  };
}
