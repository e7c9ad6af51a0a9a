/** What one evaluation of a release's copy gets in place of some globals and modules of Node. */
import nodeCrypto from 'node:crypto';
import os from 'node:os';
import perfHooks from 'node:perf_hooks';
import { AsyncGuards } from '../guards/async-guards.ts';
import { noteBuiltIns } from '../guards/built-ins.ts';
import { throwIfLimitCaught } from '../guards/caught-limits.ts';
import {
  checkUse,
  currentPhase,
  type Guard,
  guardRandom,
  isTopLevel,
  noteRead,
  noteTopLevelIo,
  readTime,
  refuse,
  refuseIfInCall,
  runSetUp,
  type SetUp,
  type Source,
} from '../guards/determinism.ts';
import { type Forbidden, forbidden, guardFunction } from '../guards/forbidden-functions.ts';
import { withReflectionGuards } from '../guards/frozen-objects.ts';
import { runningCodeKind } from './global-patches.ts';
import { GuardError } from '../guards/guard-error.ts';
import { copyDate } from '../guards/guarded-date.ts';
import { adaptNativeMethods } from '../state/collections/native-methods.ts';
import { running } from '../state/view-rules.ts';

const realRandom = Math.random;

export class CopyGuards {
  /**
   * The code that this evaluation may still run. A package can keep what it got from a forbidden
   * source, as nanoid keeps a pool of random bytes. After a query or a schema has filled that pool,
   * a handler could use it unnoticed. After a refusal, the pool is left half made.
   */
  usableFor: 'all' | 'local' | 'none' = 'all';
  readonly globals: Record<string, object>;
  /** By name, without `node:`. */
  readonly modules: Record<string, object>;
  /** `process` for the application's own files, in which an empty `env` would hide a mistake. */
  readonly ownProcess: object;
  /** Precedes each call. The checks of the copy set it. */
  beginCall: (() => void) | undefined;
  readonly #async = new AsyncGuards((path, guard) => this.#refuseAsync(path, guard));

  constructor() {
    const { webcrypto } = nodeCrypto;
    const webGuards = this.#guardsOf(webcrypto, forbidden.webCrypto);
    const crypto = overlay(webcrypto, webGuards);
    const timing = this.#guardsOf(performance, forbidden.performance);
    this.#guardProperty(timing, performance, 'performance.timeOrigin', 'time');
    const clocks = this.#guardsOf(process, forbidden.process);
    const bigint = this.#guardsOf(process.hrtime, forbidden.hrtime);
    const common = { ...clocks, hrtime: overlay(clocks['hrtime'] as object, bigint) };
    const [forOwnFiles, forPackages] = [{ ...common }, { ...common, env: {} }];
    this.#guardProperty(forOwnFiles, process, 'process.env', 'environment');
    this.#guardProperty(forPackages, process, 'process.pid', 'environment');
    this.ownProcess = overlay(process, forOwnFiles);
    const globals = (this.globals = {
      Date: copyDate,
      Intl: overlay(Intl, { DateTimeFormat: guardDateTimeFormat() }),
      Math: guardMath(),
      performance: overlay(performance, timing),
      crypto,
      process: overlay(process, forPackages),
      ...this.#guardTemporal(),
      ...this.#guardNavigator(),
    });
    this.modules = {
      process: globals.process,
      perf_hooks: overlay(perfHooks, { performance: globals.performance }),
      os: overlay(os, this.#guardsOf(os, forbidden.os)),
      crypto: overlay(nodeCrypto, {
        ...this.#guardsOf(nodeCrypto, forbidden.nodeCrypto),
        getRandomValues: webGuards['getRandomValues'],
        webcrypto: crypto,
      }),
    };
  }

  /** Runs top-level code, which gets a fixed clock and fixed random numbers. */
  load<T>(run: () => T, onRead: SetUp['onRead']): T {
    const setUp = { name: 'its top-level code', isTopLevel: true, timeMs: 0, onRead };
    try {
      // The code may keep a function, as in `const { isFrozen } = Object`.
      return withReflectionGuards(/* turnsOn */ true, () => runSetUp(setUp, run));
    } finally {
      adaptNativeMethods();
      noteBuiltIns(); // A polyfill is not the mistake of the call that loads it.
      throwIfLimitCaught();
    }
  }

  /**
   * Runs what follows a load. That reads imports, which may be getters, and a replica can load code
   * during any call. So the call must not be blamed for what a getter does.
   */
  endLoad(run: () => void): void {
    runSetUp({ name: 'an import', isTopLevel: isTopLevel(), timeMs: 0, onRead() {} }, run);
  }

  /** Adds the guards against asynchronous work to the global or the module that has `name`. */
  guardAsync(name: string, value: unknown): unknown {
    return this.#async.guard(name, value);
  }

  #refuseAsync(path: string, guard: Guard): void {
    if (running.rules === 'earlier-copy' && path.startsWith('AsyncDisposableStack')) return;
    if (isTopLevel()) return checkTopLevel(path, guard);
    // A package may remember that it has started to initialize itself.
    this.#onUse();
    if (/^process\.(?!nextTick)/.test(path)) refuseIfInCall('exit', `called ${path}()`);
    if (!path.startsWith('Promise')) refuseIfInCall('async', `called ${path}()`);
    refuseIfInCall('async', 'called an async function, or created a promise');
  }

  /** Throws RSL_INVALID_MACHINE. A handler fails even if it catches that error. */
  refuseImport(problem: string): never {
    this.#onUse();
    return refuse(() => new GuardError('import', problem));
  }

  /** A call was ended in a way that may have skipped its clean-up. */
  onAborted(): void {
    this.usableFor = 'none';
  }

  /** A query or a schema has used something that no other replica has. */
  onLocalInput(): void {
    if (this.usableFor === 'all') this.usableFor = 'local';
  }

  readonly #onUse = (key?: string): void => {
    const phase = currentPhase();
    // A new evaluation takes milliseconds. Spare it the two common mistakes, which fill no pool.
    if (phase === 'handler' && key !== 'randomUUID' && key !== 'env') this.usableFor = 'none';
    else if (phase === 'local' && runningCodeKind() === 'copy') this.onLocalInput();
  };

  #guardsOf(object: object, functions: Forbidden): Record<string, object> {
    const keys = functions.keys.filter((key) => key in object);
    return Object.fromEntries(
      keys.map((key) => [key, guardFunction(object, key, functions, this.#onUse)]),
    );
  }

  /** `path` is the name of `object`, a dot, and the property's key. */
  #guardProperty(overrides: object, object: object, path: string, source: Source): void {
    const [, key = ''] = path.split('.');
    const get = (): unknown => {
      this.#onUse(key);
      checkUse(path, source);
      return Reflect.get(object, key);
    };
    Object.defineProperty(overrides, key, { get });
  }

  #guardTemporal(): Record<string, object> {
    const { Temporal } = globalThis as { Temporal?: { Now: object } };
    if (Temporal === undefined) return {};
    const guards = this.#guardsOf(Temporal.Now, forbidden.temporal);
    return { Temporal: overlay(Temporal, { Now: overlay(Temporal.Now, guards) }) };
  }

  /** Its other properties depend only on the runtime, which the members compare. */
  #guardNavigator(): Record<string, object> {
    if (!('navigator' in globalThis)) return {};
    const countProcessors = (): number => {
      const what = 'navigator.hardwareConcurrency';
      if (running.rules === 'earlier-copy') return navigator.hardwareConcurrency;
      if (currentPhase() === 'set-up') {
        noteRead(what, 'environment', get);
        return 1;
      }
      this.#onUse();
      checkUse(what, 'environment');
      return navigator.hardwareConcurrency;
    };
    const get = (target: object, key: string | symbol): unknown => {
      if (key === 'hardwareConcurrency') return countProcessors();
      // All of the process shares the locks, and they are asynchronous.
      if (key === 'locks' && running.rules !== 'earlier-copy') return undefined;
      return Reflect.get(target, key);
    };
    return { navigator: new Proxy(navigator, { get }) };
  }
}

/** A handler may run before or after work that top-level code has started, and must not see it. */
function checkTopLevel(path: string, guard: Guard): void {
  if (path === 'Promise') return;
  const what = path === 'Promise.then' ? 'waited for a promise' : `called ${path}()`;
  const advice = 'move that to the file that starts the node, and pass its result in a command';
  const refusal = new GuardError('async', `its top-level code ${what}`, advice);
  if (/^(fetch|WebAssembly)/.test(path)) throw refusal;
  noteTopLevelIo(refusal, guard);
}

/** Returns a view of `object` in which `overrides` replace its properties, and take its writes. */
const overlay = (object: object, overrides: object): object =>
  new Proxy(object, {
    get(target, key): unknown {
      if (Object.hasOwn(overrides, key)) return Reflect.get(overrides, key);
      const value: unknown = Reflect.get(target, key);
      // The methods of Node's classes reject a proxy as `this`.
      const isMethod = typeof value === 'function' && !Object.hasOwn(target, key);
      return isMethod && key !== 'constructor' ? value.bind(target) : value;
    },
    set: (_, key, value) => Reflect.set(overrides, key, value),
  });

/** The result is not a proxy, which would slow down all arithmetic. */
function guardMath(): object {
  const math = Object.defineProperties({}, Object.getOwnPropertyDescriptors(Math)) as Math;
  math.random = guardRandom(realRandom);
  return math;
}

/** Without a date, a formatter's methods would read the real clock. */
function guardDateTimeFormat(): object {
  const { DateTimeFormat } = Intl;
  const guard = (formatter: Intl.DateTimeFormat): object => {
    const define = (key: string, value: unknown): unknown =>
      Object.defineProperty(formatter, key, { value, writable: true, configurable: true });
    for (const key of ['format', 'formatToParts'] as const) {
      const method = formatter[key].bind(formatter);
      const format: Guard = (date = readTime(`DateTimeFormat.${key}()`, format)): unknown =>
        method(date);
      define(key, format);
    }
    if (formatter.constructor === DateTimeFormat) define('constructor', proxy);
    return formatter;
  };
  const proxy = new Proxy(DateTimeFormat, {
    apply: (target, _self, args) => guard(target(...args)),
    construct: (...args) => guard(Reflect.construct(...args)),
  });
  return proxy;
}
