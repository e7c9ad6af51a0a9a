/** Makes the global clocks and random sources throw while a function of a machine runs. */
import nodeCrypto from 'node:crypto';
import { type Patch, withPatches } from './patch.ts';

/** The running function. A replacement that some code has kept works normally between calls. */
let running: string | undefined;

const useNow = 'use `now` or `timeMs` from the context of a command or hook';
const useRandom = 'use `random()` from the context of a command or hook, or pass the value in';

/** Runs `run`, which calls the machine's function `name`. */
export function runDeterministically<T>(name: string, run: () => T): T {
  const outer = running;
  running = name;
  try {
    return outer === undefined ? withPatches(currentPatches(), run) : run();
  } finally {
    running = outer;
  }
}

/** A class of its own, so that the simulator can tell this mistake from other exceptions. */
export class NondeterminismError extends Error {}

function refuse(call: string, advice: string): void {
  if (running === undefined) return;
  throw new NondeterminismError(
    `${running} called ${call}, which differs between replicas; ${advice}`,
  );
}

/** The globals are looked up on every call, because fake timers replace them. */
function currentPatches(): Patch[] {
  const date = replacementOf(Date, guardDate);
  // `Date.now` itself stays, so that a test runner that has kept `Date` can time console output.
  const patches: Patch[] = [
    [globalThis, 'Date', date],
    [Date.prototype, 'constructor', date],
  ];
  const add = (object: object | undefined, name: string, key: string, advice: string): void => {
    const original: unknown = object === undefined ? undefined : Reflect.get(object, key);
    if (object === undefined || typeof original !== 'function') return;
    const owner = Object.hasOwn(object, key) ? object : (Object.getPrototypeOf(object) as object);
    patches.push([
      owner,
      key,
      replacementOf(original, (f) => guard(f, `${name}.${key}()`, advice)),
    ]);
  };
  add(Math, 'Math', 'random', useRandom);
  add(performance, 'performance', 'now', useNow);
  add(process.hrtime, 'process.hrtime', 'bigint', useNow);
  for (const key of ['randomUUID', 'getRandomValues'])
    add(globalThis.crypto, 'crypto', key, useRandom);
  for (const key of ['randomUUID', 'randomBytes', 'randomInt'])
    add(nodeCrypto, 'crypto', key, useRandom);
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
      refuse(call, advice);
      return Reflect.apply(target, self, args);
    },
  });

/** The proxy shares `Date.prototype` and constructs real dates, so `instanceof` is unchanged. */
function guardDate(original: DateConstructor): object {
  const proxy: DateConstructor = new Proxy(original, {
    apply(target) {
      refuse('Date()', useNow);
      return target();
    },
    construct(target, args, newTarget) {
      if (args.length === 0) refuse('new Date()', useNow);
      return Reflect.construct(target, args, newTarget === proxy ? target : newTarget) as object;
    },
    get(target, key): unknown {
      const value: unknown = Reflect.get(target, key);
      if (key !== 'now') return value;
      return replacementOf(value as object, (now) => guard(now, 'Date.now()', useNow));
    },
  });
  return proxy;
}
