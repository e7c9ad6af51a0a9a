/**
 * Keeps a call from starting work that would outlive it, and from doing I/O. Such work is not
 * undone with its command, and an error in it would end every member, again at each replay.
 */
import { promisify } from 'node:util';

/** Throws in a call. `path` is a name such as `fs.promises.readFile`. */
type Check = (path: string) => void;

const patternOf = (paths: readonly string[]): RegExp =>
  new RegExp(`^(${paths.join('|').replaceAll('.', '[./]').replaceAll('*', '.*')})$`);

const ioModules =
  '(fs|net|tls|https?|http2|dgram|dns|child_process|cluster|worker_threads|readline|timers|sqlite)';

/** The functions that a call must not use. */
const refused = patternOf([
  'setTimeout|setInterval|setImmediate|queueMicrotask|fetch|WebSocket|EventSource',
  'MessageChannel|BroadcastChannel|(Readable|Writable|Transform|Compression|Decompression)Stream',
  'AbortSignal.timeout|Atomics.wait*|WebAssembly.(compile|instantiate)*|Array.fromAsync',
  `${ioModules}.*`,
  'process.(nextTick|send|on|once|addListener|exit|reallyExit|abort|kill|chdir)',
  'crypto.(webcrypto.)?subtle.*',
  'events.(on|once)|util.callbackify',
  'stream.(pipeline|finished|compose|(Readable|Duplex).from|(promises|consumers|web).*)',
  'zlib.create*',
]);
/** The exceptions to `refused`. */
const harmless = patternOf(['net.(isIP*|BlockList|SocketAddress)|http.validate*|timers.clear*']);
/** These are asynchronous if they get a callback. */
const refusedWithCallback = patternOf(['(crypto|zlib).[a-z]\\w+']);
/** The objects that hold any of those functions. */
const holders = patternOf([
  `${ioModules}(.promises(.scheduler)?)?`,
  'AbortSignal|Atomics|WebAssembly|process|events|util|zlib|crypto(.webcrypto)?(.subtle)?',
  'stream(.(Readable|Writable|Duplex|Transform|PassThrough|promises|consumers|web))?',
]);
/** The instances of these classes have methods that return promises. */
const bodyClasses = patternOf(['Blob|File|Request|Response']);
const bodyMethods = ['arrayBuffer', 'blob', 'bytes', 'formData', 'json', 'stream', 'text'];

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
    if (holders.test(path)) return this.#guardHolder(path, value);
    if (typeof value !== 'function' || harmless.test(path)) return undefined;
    if (path === 'Promise') return this.#guardPromise();
    if (path === 'util.promisify') return this.#guardPromisify();
    if (bodyClasses.test(path)) return this.#guardBodyClass(path, value);
    if (refused.test(path)) return this.#guardFunction(path, value);
    if (!refusedWithCallback.test(path)) return undefined;
    return this.#guardFunction(path, value, (args) => typeof args.at(-1) === 'function');
  }

  #guardHolder(path: string, holder: object): object {
    return new Proxy(holder as new () => object, {
      // Some parsers and hashes extend a class of streams, but are used synchronously.
      construct: (target, args, newTarget): object => {
        if (path.startsWith('stream.') && newTarget.prototype === target.prototype)
          this.#check(path);
        return Reflect.construct(target, args, newTarget);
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
    return new Proxy(original as (...args: unknown[]) => unknown, {
      apply: (target, self, args): unknown => {
        if (isRefused(args)) this.#check(path);
        return Reflect.apply(target, self, args);
      },
      construct: (target, args, newTarget): object => {
        if (isRefused(args)) this.#check(path);
        return Reflect.construct(target, args, newTarget);
      },
    });
  }

  /** The copy's async functions are compiled to use this class, and `then` constructs it too. */
  #guardPromise(): object {
    const check = this.#check;
    class GuardedPromise<T> extends Promise<T> {
      constructor(executor: ConstructorParameters<typeof Promise<T>>[0]) {
        check('Promise');
        super(executor);
      }

      static override [Symbol.hasInstance](value: unknown): boolean {
        const base = this === GuardedPromise ? Promise : this;
        return Function.prototype[Symbol.hasInstance].call(base, value);
      }
    }
    return Object.defineProperty(GuardedPromise, 'name', { value: 'Promise' });
  }

  /** The result of `promisify` would turn a guard's error into a rejection that nobody handles. */
  #guardPromisify(): object {
    return new Proxy(promisify, {
      apply: (...args) => this.#guardFunction('Promise', Reflect.apply(...args) as object),
    });
  }

  #guardBodyClass(path: string, original: object): object {
    return new Proxy(original as new () => object, {
      construct: (target, args, newTarget): object => {
        const body = Reflect.construct(target, args, newTarget) as Record<string, object>;
        for (const key of bodyMethods.filter((name) => name in body)) {
          const value = this.#guardFunction(`${path}.${key}`, body[key] as object);
          Object.defineProperty(body, key, { value, writable: true, configurable: true });
        }
        return body;
      },
    });
  }
}
