/**
 * Keeps a machine's code from reading clocks, random sources and the environment, which differ
 * between replicas. A copy of a release gets guarded objects in place of the globals. For other
 * code, the globals themselves are patched.
 */
import nodeCrypto from 'node:crypto';
import perfHooks from 'node:perf_hooks';
import { RslError } from '@rsl/core';

/** The name of the handler that is running, for errors. Guards act only while it is set. */
let running: string | undefined;
/** False for code that runs outside any slot, and so has neither a time nor random numbers. */
let hasContext = false;
const seed = { slot: 0, timeMs: 0, stream: 0 };
let random: (() => number) | undefined;
/** Is called at each use of a guarded source outside a handler. */
let onUse: (() => void) | undefined;
/** What the patched globals do in a handler. Undefined while they are not patched. */
let patchMode: 'context' | 'refuse' | undefined;

/** Thrown if a state machine uses a source of values that differ between replicas. */
export class NondeterminismError extends RslError {
  constructor(message: string) {
    super('RSL_INVALID_MACHINE', message);
  }
}

/** `stream` selects the handler's random numbers, and must be unique within the slot. */
export function enterHandler(
  name: string,
  slot: { readonly slot: number; readonly timeMs: number },
  stream: number,
): void {
  running = name;
  hasContext = true;
  seed.slot = slot.slot;
  seed.timeMs = slot.timeMs;
  seed.stream = stream;
  random = undefined;
}

export function leaveHandler(): void {
  running = undefined;
  hasContext = false;
}

/** Returns the running handler's next random number in [0, 1). */
export function nextRandom(): number {
  if (hasContext) return (random ??= createRandom(seed.slot, seed.stream, seed.timeMs))();
  const problem = "a context's random() was called after its handler had returned";
  throw new NondeterminismError(`${problem}; call it in the handler`);
}

/** Calls `run`, in which all guarded sources throw. `name` identifies `run` in errors. */
export function runWithoutClocks<T>(name: string, run: () => T): T {
  const outer = { running, hasContext };
  running = name;
  hasContext = false;
  try {
    return withPatchedGlobals('refuse', run);
  } finally {
    ({ running, hasContext } = outer);
  }
}

/** Calls `run`, and `listener` before each use of a clock or a random source. */
export function runNotingClocks<T>(run: () => T, listener: () => void): T {
  const outer = onUse;
  onUse = listener;
  try {
    return withPatchedGlobals('refuse', run);
  } finally {
    onUse = outer;
  }
}

/**
 * Calls `run` with guards on the global clocks and random sources. In a handler, `Date` and
 * `Math.random` give the context's values in the mode `context`, and everything else throws.
 * `process.env` is left alone, because `console.log` and many packages read it. So are globals that
 * are read-only, for example under `--frozen-intrinsics`.
 */
export function withPatchedGlobals<T>(mode: 'context' | 'refuse', run: () => T): T {
  const outer = patchMode;
  // In a nested call, the globals are already patched.
  const patches = outer === undefined ? currentPatches() : [];
  const originals = patches.map(([owner, key]): unknown => Reflect.get(owner, key));
  for (const [owner, key, replacement] of patches) Reflect.set(owner, key, replacement);
  patchMode = mode;
  try {
    return run();
  } finally {
    patchMode = outer;
    patches.forEach(([owner, key], i) => Reflect.set(owner, key, originals[i]));
  }
}

const advice = {
  clock: 'use `now` or `timeMs` from the context',
  random: 'use `random()` from the context, or pass the value as an argument',
  env: 'pass the value as an argument of a command',
};
type Source = keyof typeof advice;

/** Throws in a handler. Elsewhere, the caller may go on to use the real source. */
function checkUse(what: string, source: Source): void {
  if (running === undefined) return source === 'env' ? undefined : onUse?.();
  const action = hasContext ? advice[source] : 'set that value in a command instead';
  const verb = what.endsWith('()') ? 'called' : 'read';
  throw new NondeterminismError(
    `${running} ${verb} ${what}, which differs between replicas; ${action}`,
  );
}

/** True if the context's value replaces the real one. Otherwise acts like `checkUse`. */
function usesContext(isForCopy: boolean, what: string, source: Source): boolean {
  if (hasContext && (isForCopy || patchMode === 'context')) return true;
  checkUse(what, source);
  return false;
}

/** The proxy shares `Date.prototype` and constructs real dates, so `instanceof` still works. */
function guardDate(original: DateConstructor, isForCopy: boolean): DateConstructor {
  const read = (what: string): number =>
    usesContext(isForCopy, what, 'clock') ? seed.timeMs : original.now();
  const now = (): number => read('Date.now()');
  const proxy: DateConstructor = new Proxy(original, {
    apply: (target) => new target(read('Date()')).toString(),
    construct: (target, args, newTarget): object =>
      Reflect.construct(
        target,
        args.length === 0 ? [read('new Date()')] : args,
        newTarget === proxy ? target : newTarget,
      ),
    get: (target, key): unknown => (key === 'now' ? now : Reflect.get(target, key)),
  });
  return proxy;
}

const guardRandom = (original: () => number, isForCopy: boolean) => (): number =>
  usesContext(isForCopy, 'Math.random()', 'random') ? nextRandom() : original();

/** The functions of an object that a handler must not call. */
interface Forbidden {
  readonly label: string;
  readonly source: Source;
  readonly keys: readonly string[];
}

const forbidden = {
  performance: { label: 'performance', source: 'clock', keys: ['now'] },
  hrtime: { label: 'process.hrtime', source: 'clock', keys: ['bigint'] },
  process: { label: 'process', source: 'clock', keys: ['hrtime', 'uptime'] },
  webCrypto: { label: 'crypto', source: 'random', keys: ['randomUUID', 'getRandomValues'] },
  nodeCrypto: {
    label: 'crypto',
    source: 'random',
    keys: [
      'randomUUID',
      'randomBytes',
      'randomInt',
      'randomFill',
      'randomFillSync',
      'generateKeySync',
      'generateKeyPairSync',
      'generatePrimeSync',
    ],
  },
} satisfies Record<string, Forbidden>;

const guardFunction = (object: object, key: string, { label, source }: Forbidden): object =>
  new Proxy(Reflect.get(object, key) as () => unknown, {
    apply(target, _self, args): unknown {
      checkUse(`${label}.${key}()`, source);
      return Reflect.apply(target, object, args);
    },
  });

type Patch = readonly [owner: object, key: string, replacement: unknown];
const replacements = new WeakMap<object, object>();

/** The list is not cached, because a test's fake timers can replace the globals at any time. */
function currentPatches(): Patch[] {
  const patches: Patch[] = [];
  const add = (object: object, key: string, create: () => object): void => {
    const original = Reflect.get(object, key) as object;
    if (!replacements.has(original)) replacements.set(original, create());
    const owner = Object.hasOwn(object, key) ? object : (Object.getPrototypeOf(object) as object);
    patches.push([owner, key, replacements.get(original)]);
  };
  const addAll = (object: object | undefined, functions: Forbidden): void => {
    for (const key of functions.keys) {
      if (object !== undefined && key in object)
        add(object, key, () => guardFunction(object, key, functions));
    }
  };
  // Replace the global `Date` instead of patching `Date.now`. A test runner may call `now` on the
  // original class to timestamp console output, and that call must not throw.
  add(globalThis, 'Date', () => guardDate(Date, false));
  patches.push([Date.prototype, 'constructor', replacements.get(Date)]);
  add(Math, 'random', () => guardRandom(Math.random, false));
  addAll(performance, forbidden.performance);
  addAll(process.hrtime, forbidden.hrtime);
  addAll(process, forbidden.process);
  addAll(globalThis.crypto, forbidden.webCrypto);
  addAll(nodeCrypto, forbidden.nodeCrypto);
  return patches;
}

/** Returns a view of `object` in which the properties of `overrides` replace its own. */
const overlay = (object: object, overrides: object): object =>
  new Proxy(object, {
    get(target, key): unknown {
      if (Object.hasOwn(overrides, key)) return Reflect.get(overrides, key);
      const value: unknown = Reflect.get(target, key);
      // The methods of Node's classes reject a proxy as `this`.
      const isMethod = typeof value === 'function' && !Object.hasOwn(target, key);
      return isMethod && key !== 'constructor' ? value.bind(target) : value;
    },
    set: (target, key, value) => Reflect.set(target, key, value),
  });

const guardsOf = (object: object, functions: Forbidden): Record<string, object> =>
  Object.fromEntries(functions.keys.map((key) => [key, guardFunction(object, key, functions)]));

/** Without a date, a formatter's methods would read the real clock. */
function guardFormatter(formatter: Intl.DateTimeFormat, now: () => number): object {
  const format = (date = now()) => formatter.format(date);
  return overlay(formatter, { format, formatToParts: (d = now()) => formatter.formatToParts(d) });
}

/**
 * Returns what a copy gets in place of some `globals`, and of some of Node's `modules`.
 * Call it while the globals are not patched.
 */
export function createGuards(): Record<'globals' | 'modules', Readonly<Record<string, object>>> {
  const { webcrypto } = nodeCrypto;
  const webGuards = guardsOf(webcrypto, forbidden.webCrypto);
  const processGuards = guardsOf(process, forbidden.process);
  const hrtime = guardFunction(process, 'hrtime', forbidden.process);
  // `Math` is not a proxy, which would slow down all arithmetic.
  const random = { value: guardRandom(Math.random, true) };
  const date = guardDate(Date, true);
  const now = (): number => date.now();
  const DateTimeFormat = new Proxy(Intl.DateTimeFormat, {
    apply: (target, _self, args) => guardFormatter(target(...args), now),
    construct: (...args) => guardFormatter(Reflect.construct(...args), now),
  });
  const globals: Record<string, object> = {
    Date: date,
    Intl: overlay(Intl, { DateTimeFormat }),
    Math: Object.defineProperties({}, { ...Object.getOwnPropertyDescriptors(Math), random }),
    performance: overlay(performance, {
      ...guardsOf(performance, forbidden.performance),
      get timeOrigin() {
        checkUse('performance.timeOrigin', 'clock');
        return performance.timeOrigin;
      },
    }),
    crypto: overlay(webcrypto, webGuards),
    process: overlay(process, {
      ...processGuards,
      hrtime: overlay(hrtime, guardsOf(process.hrtime, forbidden.hrtime)),
      get env() {
        checkUse('process.env', 'env');
        return process.env;
      },
    }),
  };
  const { Temporal } = globalThis as { Temporal?: { Now: object } };
  if (Temporal !== undefined) {
    const keys = Object.getOwnPropertyNames(Temporal.Now);
    const Now = guardsOf(Temporal.Now, { label: 'Temporal.Now', source: 'clock', keys });
    globals['Temporal'] = overlay(Temporal, { Now });
  }
  globals['globalThis'] = globals['global'] = overlay(globalThis, globals);
  const modules = {
    'node:process': globals['process'] as object,
    'node:perf_hooks': overlay(perfHooks, { performance: globals['performance'] }),
    'node:crypto': overlay(nodeCrypto, {
      ...guardsOf(nodeCrypto, forbidden.nodeCrypto),
      getRandomValues: webGuards['getRandomValues'],
      webcrypto: globals['crypto'],
    }),
  };
  return { globals, modules };
}

/**
 * Returns an sfc32 generator (C. Doty-Humphrey, PractRand). Its output becomes part of the
 * replicated state, so the algorithm must never change.
 */
function createRandom(slot: number, stream: number, timeMs: number): () => number {
  let a = slot | 0;
  let b = stream | 0;
  let c = timeMs | 0;
  let counter = (slot / 2 ** 32) | 0;
  const next = (): number => {
    const output = (a + b + counter) | 0;
    counter = (counter + 1) | 0;
    a = b ^ (b >>> 9);
    b = (c + (c << 3)) | 0;
    c = (((c << 21) | (c >>> 11)) + output) | 0;
    return output;
  };
  // Discard the first outputs, which are correlated because adjacent commands have similar seeds.
  for (let i = 0; i < 15; i += 1) next();
  // Combine 27 and 26 random bits into a 53-bit fraction in [0, 1).
  return () => ((next() >>> 5) * 2 ** 26 + (next() >>> 6)) / 2 ** 53;
}
