/**
 * The checks of an *early copy*, which commit 0fd7b2993 of RSL has stored without the text of its
 * checks. They decide the results of old slots, so they must not follow inserted-checks.ts.
 */
import { checkSupport, takeSteps } from '@rsl/machine/internal';

const { builtInNames, builtInPrototypes, pollTimeLimit, refuseIfInCall } = checkSupport;

const toKey = (key: unknown): unknown =>
  typeof key === 'object' && key !== null ? String(key as unknown) : key;

function leadsToBuiltIn(object: unknown, key: string): boolean {
  if (object === undefined || object === null) return false;
  let owner = Object(object) as object | null;
  if (object instanceof Map) owner = Map.prototype;
  else if (object instanceof Set) owner = Set.prototype;
  else if (Object.hasOwn(owner as object, key)) return false;
  while (owner !== null && !Object.hasOwn(owner, key)) owner = Reflect.getPrototypeOf(owner);
  if (owner === null) return false;
  if (key === '__proto__' || key === 'constructor') return true;
  const { value } = Reflect.getOwnPropertyDescriptor(owner, key) ?? {};
  return builtInPrototypes.has(owner) && typeof value === 'function';
}

function checkKey(object: unknown, key: string): void {
  if (leadsToBuiltIn(object, key))
    refuseIfInCall('key', `used "${key}" as a key, which the object inherits from its prototype`);
}

let held: unknown;
const identity = (value: unknown): unknown => value;

/** `__rslStep` stands where a later copy has `__rslPoll`. inserted-checks.ts describes the rest. */
export const earlyChecks: Readonly<Record<string, unknown>> = {
  __rslStep: (count: number): void => {
    pollTimeLimit();
    takeSteps(count);
  },
  __rslAssign: (name: string): typeof identity => {
    refuseIfInCall('variable', `assigned to the top-level variable ${name}, which is not saved`);
    return identity;
  },
  __rslRead: (object: unknown, given: unknown): unknown => {
    const key = toKey(given);
    if (typeof key === 'string' && builtInNames.has(key)) checkKey(object, key);
    return key;
  },
  __rslWrite: (object: unknown, given: unknown): unknown => {
    const key = toKey(given);
    if (key === '__proto__') checkKey(object, key);
    return key;
  },
  __rslSource: (source: unknown): unknown => {
    if (Object.hasOwn(source ?? {}, '__proto__')) checkKey({}, '__proto__');
    return source;
  },
  __rslHold: (object: unknown): unknown => (held = object),
  __rslHeld: (): unknown => held,
  __rslName: (target: object, value: string): void => {
    if (Reflect.getOwnPropertyDescriptor(target, 'name')?.writable === false)
      Reflect.defineProperty(target, 'name', { value });
  },
};
