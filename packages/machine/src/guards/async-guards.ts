/**
 * Keeps a call from starting work that would outlive it, and from doing I/O. Such work is not
 * undone with its command, and an error in it would end every member, again at each replay.
 */
import { promisify } from 'node:util';
import { type Guard, isTopLevel } from './determinism.ts';

/** Throws in a call. `path` is a name such as `fs.promises.readFile`. */
type Check = (path: string, guard: Guard) => void;

const patternOf = (paths: readonly string[]): RegExp =>
  new RegExp(`^(${paths.join('|').replaceAll('.', '[./]').replaceAll('*', '.*')})$`);

const ioModules =
  '(fs|net|tls|https?|http2|dgram|dns|child_process|cluster|worker_threads|readline|timers|sqlite)';

/** The functions that a call must not use. */
const refused = patternOf([
  'setTimeout|setInterval|setImmediate|queueMicrotask|fetch|WebSocket|EventSource',
  'MessageChannel|BroadcastChannel|(Readable|Writable|Transform|Compression|Decompression)Stream',
  'AbortSignal.timeout|Atomics.waitAsync|WebAssembly.(compile|instantiate)*|Array.fromAsync',
  `${ioModules}.*`,
  'process.(nextTick|send|on|once|addListener|exit|reallyExit|abort|kill|chdir|execve)',
  'crypto.(webcrypto.)?subtle.*',
  'events.(on|once)|util.callbackify',
  'stream.(pipeline|finished|compose|(Readable|Duplex).from|(promises|consumers|web).*)',
  'zlib.create*|assert(.strict)?.(rejects|doesNotReject)|Response.*',
  '@rsl.(node|releases).(connect*|testMachine|hashPassword|restoreBackup|*Snapshot|withReleases)',
]);
/** The exceptions to `refused`. */
const harmless = patternOf(['net.(isIP*|BlockList|SocketAddress)|http.validate*|timers.clear*']);
/** These are asynchronous if they get a callback. */
const refusedWithCallback = patternOf(['(crypto|zlib).[a-z]\\w+']);
/** The objects that hold any of those functions. */
const holders = patternOf([
  `${ioModules}(.promises(.scheduler)?)?`,
  'AbortSignal|Atomics|WebAssembly|process|events|util|zlib|crypto(.webcrypto)?(.subtle)?',
  'stream(.(promises|consumers|web))?|assert(.strict)?|@rsl.(node|releases)',
]);
/** The `asyncMethods` of these classes return promises, or report errors in a later tick. */
const asyncClasses = patternOf([
  'Blob|File|Request|Response|EventTarget|AbortController|AsyncDisposableStack',
  'stream.(Readable|Writable|Duplex|Transform|PassThrough)',
]);
const asyncMethods = [
  'arrayBuffer blob bytes formData json stream text dispatchEvent abort disposeAsync',
  'write end destroy pipe push resume',
].flatMap((names) => names.split(' '));
/** What a package schedules while it loads never runs, so that all evaluations stay alike. */
const schedulers = patternOf([
  '(timers.)?set(Timeout|Interval|Immediate)|queueMicrotask|process.nextTick',
]);
const neverSettle = (): Promise<never> => new Promise(() => {});

type Executor<T> = ConstructorParameters<typeof Promise<T>>[0];

/** Nothing can handle the rejection of a top-level promise, which would thus end the process. */
const withoutRejection =
  <T>(executor: Executor<T>): Executor<T> =>
  (resolve) =>
    void new Promise((_, reject) => executor(resolve, reject)).catch(() => {});

export class AsyncGuards {
  readonly #check: Check;
  /** Keeps `timers.setTimeout === setTimeout`. */
  readonly #guards = new WeakMap<object, object>();

  constructor(check: Check) {
    this.#check = check;
  }

  /** Returns what a copy gets for the global or the module of Node that has the name `path`. */
  guard(path: string, value: unknown): unknown {
    if (typeof value !== 'function' && (typeof value !== 'object' || value === null)) return value;
    const guard = this.#guards.get(value) ?? this.#create(path, value);
    if (guard !== undefined) this.#guards.set(value, guard);
    return guard ?? value;
  }

  #create(path: string, value: object): object | undefined {
    if (holders.test(path) || asyncClasses.test(path)) return this.#guardHolder(path, value);
    if (typeof value !== 'function' || harmless.test(path)) return undefined;
    if (path === 'Promise') return this.#guardPromise();
    if (path === 'util.promisify') return this.#guardPromisify();
    if (refused.test(path)) return this.#guardFunction(path, value);
    if (!refusedWithCallback.test(path)) return undefined;
    return this.#guardFunction(path, value, (args) => typeof args.at(-1) === 'function');
  }

  #guardHolder(path: string, holder: object): object {
    return new Proxy(holder as new () => object, {
      construct: (target, args, newTarget): object => {
        const instance = Reflect.construct(target, args, newTarget) as Record<string, unknown>;
        for (const key of asyncClasses.test(path) ? asyncMethods : []) {
          if (typeof instance[key] !== 'function') continue;
          const value = this.#guardFunction(`${path}.${key}`, instance[key]);
          Object.defineProperty(instance, key, { value, writable: true, configurable: true });
        }
        return instance;
      },
      get: (target, key): unknown => {
        const value: unknown = Reflect.get(target, key);
        // A proxy must not replace the value of a read-only property.
        const { configurable, writable } = Reflect.getOwnPropertyDescriptor(target, key) ?? {};
        const isFixed = configurable === false && writable === false;
        if (typeof key === 'symbol' || isFixed || key in Object.prototype) return value;
        return this.guard(`${path}.${key}`, value);
      },
    });
  }

  #guardFunction(path: string, original: object, isRefused = (_args: unknown[]) => true): object {
    type Target = (...args: unknown[]) => unknown;
    const apply = (target: Target, self: unknown, args: unknown[]): unknown => {
      if (isRefused(args)) this.#check(path, apply);
      // The package may use the methods of the timer that it gets.
      if (isTopLevel() && schedulers.test(path)) return setTimeout(() => {});
      return Reflect.apply(target, self, args);
    };
    const construct = (target: Target, args: unknown[], newTarget: object): object => {
      if (isRefused(args)) this.#check(path, construct);
      return Reflect.construct(target, args, newTarget as Target);
    };
    return new Proxy(original as Target, { apply, construct });
  }

  /** The copy's async functions are compiled to use this class. */
  #guardPromise(): object {
    const check = this.#check;
    class GuardedPromise<T> extends Promise<T> {
      constructor(executor: Executor<T>) {
        check('Promise', GuardedPromise as unknown as Guard);
        super(isTopLevel() ? withoutRejection(executor) : executor);
      }

      static override [Symbol.hasInstance](value: unknown): boolean {
        const base = this === GuardedPromise ? Promise : this;
        return Function.prototype[Symbol.hasInstance].call(base, value);
      }
    }
    function then(this: Promise<unknown>, ...callbacks: []): unknown {
      check('Promise.then', then);
      if (!isTopLevel()) return Promise.prototype.then.apply(this, callbacks);
      return Promise.prototype.then.call(this, neverSettle, neverSettle);
    }
    Reflect.defineProperty(GuardedPromise.prototype, 'then', { value: then, writable: true });
    return Object.defineProperty(GuardedPromise, 'name', { value: 'Promise' });
  }

  /** The result of `promisify` would turn a guard's error into a rejection that nobody handles. */
  #guardPromisify(): object {
    return new Proxy(promisify, {
      apply: (...args) => this.#guardFunction('Promise', Reflect.apply(...args) as object),
    });
  }
}
