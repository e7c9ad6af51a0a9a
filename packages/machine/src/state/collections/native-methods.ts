/**
 * Redirects the built-in methods of `Map` and `Set` to the view of a stored collection, as in
 * `Set.prototype.has.call(tags, tag)`. Replacing the methods would slow down every collection of
 * the process. So this adapts only what gives a method another `this`: `call`, `apply`, `bind` and
 * `Reflect.apply`.
 *
 * Most methods of core-js count as built in: they look native, and read the native entries. A
 * wrapper of a basic method, such as `has`, also counts as built in, and does not run for a view.
 * Through `call`, any other added method gets the view itself, on which it can also write.
 */
import { types } from 'node:util';
import { isTopLevel } from '../../guards/determinism.ts';
import { compileSameMethods, descriptorOf, looksNative } from '../../guards/same-methods.ts';
import { callOnView, CollectionView, isOperation } from './collection-view.ts';
import { running } from '../view-rules.ts';
import { viewOf } from '../view.ts';

type Method = (this: unknown, ...args: unknown[]) => unknown;

const { apply, ownKeys } = Reflect;
/** Maps each method to a function that also accepts a view. Each load of a polyfill adds some. */
const adapters = new WeakMap<object, Method>();
/** Bound now, because a later wrapper of `get` would call `apply`, and so recurse. */
const adapterOf = adapters.get.bind(adapters);
const adapted = <T>(value: T): T =>
  typeof value === 'function' ? ((adapterOf(value) as T | undefined) ?? value) : value;

function createAdapter(native: Method, key: string, isInstance: (value: unknown) => boolean) {
  return Object.freeze(function (this: unknown, ...args: unknown[]): unknown {
    const view = running.rules !== 'earlier-copy' && isInstance(this) && viewOf(this as object);
    if (view instanceof CollectionView) return callOnView(view, key, native, args);
    return apply(native, this, args);
  });
}

/**
 * These methods of core-js get the view itself, as in released logs: a copy would take time and
 * change the checksum. If one adds a native entry instead, the call fails.
 */
const writers = new Set(['addAll', 'emplace', 'merge', 'update', 'updateOrInsert', 'upsert']);

const countKeys = (): number => ownKeys(Map.prototype).length + ownKeys(Set.prototype).length;
let keyCount = 0;
let hasSameMethods = (): boolean => false;

/**
 * Adapts the methods that have no adapter yet. This lasts, because a module may have kept a method.
 * Call it before the methods are sealed, and after any code that may have loaded a polyfill.
 */
export function adaptNativeMethods(): void {
  if (hasSameMethods() && countKeys() === keyCount) return;
  for (const [prototype, isInstance] of [
    [Map.prototype, types.isMap],
    [Set.prototype, types.isSet],
  ] as const) {
    for (const key of Object.getOwnPropertyNames(prototype)) {
      const { get, value = get } = descriptorOf(prototype, key) as Record<string, unknown>;
      if (typeof value !== 'function' || key === 'constructor' || adapters.has(value)) continue;
      const isBuiltIn = isOperation(key, prototype === Map.prototype) || looksNative(value);
      if (!isBuiltIn || writers.has(key)) continue;
      for (const [name, invoke] of Object.entries(invokers))
        Reflect.defineProperty(value, name, { __proto__: null, value: invoke } as object);
      adapters.set(value, createAdapter(value as Method, key, isInstance));
    }
  }
  hasSameMethods = compileSameMethods([Map.prototype, Set.prototype]);
  keyCount = countKeys();
}

/** Does not look for added methods, which would take half as long as a small query. */
export function adaptReplacedMethods(): void {
  if (!hasSameMethods()) adaptNativeMethods();
}

const invokerOf = (name: 'call' | 'apply'): Method =>
  Object.freeze(function (this: unknown, ...args: unknown[]): unknown {
    return apply(Reflect.get(Function.prototype, name), adapted(this), args);
  });

const invokers = { call: invokerOf('call'), apply: invokerOf('apply') };

/** Whether `value` runs the function that it gets as its `this`. */
const isInvoker = (value: unknown): boolean =>
  value === Function.prototype.call || value === Function.prototype.apply;

export const adaptApply = (original: typeof apply): typeof apply =>
  ((target: Method, self: unknown, args: unknown[]) =>
    original(adapted(target), isInvoker(target) ? adapted(self) : self, args)) as typeof apply;

/**
 * Packages keep a method as `call.bind(method)`, and core-js as `call.bind(call, method)`. The
 * result is frozen, as a key can lead to it.
 */
export const adaptBind = (original: Method): Method =>
  Object.freeze(function bind(this: unknown, self: unknown, ...args: unknown[]): unknown {
    if (isTopLevel()) adaptNativeMethods(); // A polyfill may bind the method it has just added.
    if (isInvoker(this) && isInvoker(self) && args.length > 0) args[0] = adapted(args[0]);
    return apply(original, adapted(this), [adapted(self), ...args]);
  });
