/** Intercepts the global clocks and random sources while a state machine's code runs. */
import nodeCrypto from 'node:crypto';
import { RslError } from '@rsl/core';

type Patch = readonly [owner: object, key: string, replacement: unknown];
type Listener = (call: string, advice: string) => void;

/** Is told about each use of a patched global. Undefined unless a machine's code is running. */
let listener: Listener | undefined;

const clockAdvice = 'use `now` or `timeMs` from the context of a command or hook';
const randomAdvice = 'use `random()` from the context of a command or hook, or pass the value in';

/** Calls `run` with clocks and random sources disabled. `name` identifies `run` in errors. */
export const runDeterministically = <T>(name: string, run: () => T): T =>
  runNotingClocks(run, (call, advice) => {
    throw new NondeterminismError(
      `${name} called ${call}, which differs between replicas; ${advice}`,
    );
  });

/**
 * Calls `run`, and `onUse` before each use of a clock or a random source. Globals that are
 * read-only, for example under `--frozen-intrinsics`, are not intercepted. Patching the globals
 * takes about 10 µs, which nested calls save.
 */
export function runNotingClocks<T>(run: () => T, onUse: Listener): T {
  const outer = listener;
  // In a nested call, the globals are already patched.
  const restore = outer === undefined ? patchGlobals() : undefined;
  listener = onUse;
  try {
    return run();
  } finally {
    listener = outer;
    restore?.();
  }
}

/** Returns a function that restores the globals. */
function patchGlobals(): () => void {
  const patches = currentPatches();
  const originals = patches.map(([owner, key]): unknown => Reflect.get(owner, key));
  for (const [owner, key, replacement] of patches) Reflect.set(owner, key, replacement);
  return () => patches.forEach(([owner, key], i) => Reflect.set(owner, key, originals[i]));
}

/** Thrown if a state machine uses a global clock or random source. */
export class NondeterminismError extends RslError {
  constructor(message: string) {
    super('RSL_INVALID_MACHINE', message);
  }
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
      listener?.(call, advice);
      return Reflect.apply(target, self, args);
    },
  });

/**
 * Returns a proxy for `Date` that reports each reading of the clock. The proxy shares
 * `Date.prototype` and constructs real dates, so `instanceof` still works.
 */
function guardDate(original: DateConstructor): object {
  const proxy: DateConstructor = new Proxy(original, {
    apply(target) {
      listener?.('Date()', clockAdvice);
      return target();
    },
    construct(target, args, newTarget) {
      if (args.length === 0) listener?.('new Date()', clockAdvice);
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
