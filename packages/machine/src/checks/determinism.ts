/** Makes the global clocks and random sources throw while a state machine's code runs. */
import nodeCrypto from 'node:crypto';
import { RslError } from '@rsl/core';
import { type Patch, withPatches } from './patch.ts';

/**
 * The name of the state machine function that is running, if any. The patched globals throw only
 * while it is set.
 */
let runningName: string | undefined;

const clockAdvice = 'use `now` or `timeMs` from the context of a command or hook';
const randomAdvice = 'use `random()` from the context of a command or hook, or pass the value in';

/** Calls `run` with clocks and random sources disabled. `name` identifies `run` in errors. */
export function runDeterministically<T>(name: string, run: () => T): T {
  const outerName = runningName;
  runningName = name;
  try {
    // In a nested call, the globals are already patched.
    return outerName === undefined ? withPatches(currentPatches(), run) : run();
  } finally {
    runningName = outerName;
  }
}

/** Thrown if a state machine uses a global clock or random source. */
export class NondeterminismError extends RslError {
  constructor(message: string) {
    super('RSL_INVALID_MACHINE', message);
  }
}

function throwIfInMachine(call: string, advice: string): void {
  if (runningName === undefined) return;
  throw new NondeterminismError(
    `${runningName} called ${call}, which differs between replicas; ${advice}`,
  );
}

/**
 * Returns the patches to apply. The list is not cached, because a test's fake timers can replace
 * the globals at any time.
 */
function currentPatches(): Patch[] {
  const date = replacementOf(Date, guardDate);
  // Replace the global `Date` instead of patching `Date.now`. A test runner may call `now` on the
  // original class to timestamp console output, and that call must not throw.
  const patches: Patch[] = [
    [globalThis, 'Date', date],
    [Date.prototype, 'constructor', date],
  ];
  const add = (object: object | undefined, label: string, key: string, advice: string): void => {
    const original: unknown = object === undefined ? undefined : Reflect.get(object, key);
    if (object === undefined || typeof original !== 'function') return;
    const owner = Object.hasOwn(object, key) ? object : (Object.getPrototypeOf(object) as object);
    patches.push([
      owner,
      key,
      replacementOf(original, (f) => guard(f, `${label}.${key}()`, advice)),
    ]);
  };
  add(Math, 'Math', 'random', randomAdvice);
  add(performance, 'performance', 'now', clockAdvice);
  add(process.hrtime, 'process.hrtime', 'bigint', clockAdvice);
  for (const key of ['hrtime', 'uptime']) add(process, 'process', key, clockAdvice);
  for (const key of ['randomUUID', 'getRandomValues'])
    add(globalThis.crypto, 'crypto', key, randomAdvice);
  for (const key of ['randomUUID', 'randomBytes', 'randomInt'])
    add(nodeCrypto, 'crypto', key, randomAdvice);
  return patches;
}

const replacements = new WeakMap<object, object>();

function replacementOf<T extends object>(original: T, create: (original: T) => object): object {
  let replacement = replacements.get(original);
  if (replacement === undefined) replacements.set(original, (replacement = create(original)));
  return replacement;
}

const guard = (original: object, call: string, advice: string): object =>
  new Proxy(original as () => unknown, {
    apply(target, self, args): unknown {
      throwIfInMachine(call, advice);
      return Reflect.apply(target, self, args);
    },
  });

/**
 * Returns a proxy for `Date` that refuses to read the clock. The proxy shares `Date.prototype` and
 * constructs real dates, so `instanceof` still works.
 */
function guardDate(original: DateConstructor): object {
  const proxy: DateConstructor = new Proxy(original, {
    apply(target) {
      throwIfInMachine('Date()', clockAdvice);
      return target();
    },
    construct(target, args, newTarget) {
      if (args.length === 0) throwIfInMachine('new Date()', clockAdvice);
      return Reflect.construct(target, args, newTarget === proxy ? target : newTarget) as object;
    },
    get(target, key): unknown {
      const value: unknown = Reflect.get(target, key);
      if (key !== 'now') return value;
      return replacementOf(value as object, (now) => guard(now, 'Date.now()', clockAdvice));
    },
  });
  return proxy;
}
