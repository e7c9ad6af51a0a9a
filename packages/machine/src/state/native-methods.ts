/**
 * Redirects the methods of `Map` and `Set`, built in or from a polyfill, to the view of a stored
 * collection, as in `Set.prototype.has.call(tags, tag)`. Replacing the methods would slow down
 * every collection of the process. So this adapts only what gives a method another `this`: `call`,
 * `apply`, `bind` and `Reflect.apply`.
 */
import { types } from 'node:util';
import { compileSameMethods, descriptorOf } from '../guards/same-methods.ts';
import { callOnCopy, callOnView, CollectionView } from './collection-view.ts';
import { running } from './view-rules.ts';
import { viewOf } from './view.ts';

type Method = (this: unknown, ...args: unknown[]) => unknown;

const { apply } = Reflect;
/** Maps each method to a function that also accepts a view. Each load of a polyfill adds some. */
const adapters = new WeakMap<object, Method>();
/** Bound now, because a later wrapper of `get` would call `apply`, and so recurse. */
const adapterOf = adapters.get.bind(adapters);
const adapted = <T>(value: T): T =>
  typeof value === 'function' ? ((adapterOf(value) as T | undefined) ?? value) : value;

function createAdapter(
  method: Method,
  key: string | symbol,
  isInstance: (value: unknown) => boolean,
): Method {
  return Object.freeze(function (this: unknown, ...args: unknown[]): unknown {
    const isCollection = types.isMap(this) || types.isSet(this);
    const view = running.rules !== 'earlier-copy' && isCollection && viewOf(this);
    if (!(view instanceof CollectionView)) return apply(method, this, args);
    // A polyfill may give both classes the same function.
    return (isInstance(this) ? callOnView : callOnCopy)(view, key, method, args);
  });
}

let hasSameMethods = (): boolean => false;

/**
 * Adapts the methods that have no adapter yet. This lasts, because a module may have kept a method.
 * Call it before the methods are sealed, and after any code that may have loaded a polyfill.
 */
export function adaptNativeMethods(): void {
  let isChanged = !hasSameMethods();
  for (const [prototype, isInstance] of [
    [Map.prototype, types.isMap],
    [Set.prototype, types.isSet],
  ] as const) {
    for (const key of Reflect.ownKeys(prototype)) {
      const { get, value = get } = descriptorOf(prototype, key) as Record<string, unknown>;
      if (typeof value !== 'function' || key === 'constructor' || adapters.has(value)) continue;
      for (const [name, invoke] of Object.entries(invokers))
        Reflect.defineProperty(value, name, { value: invoke });
      adapters.set(value, createAdapter(value as Method, key, isInstance));
      isChanged = true;
    }
  }
  if (isChanged) hasSameMethods = compileSameMethods([Map.prototype, Set.prototype]);
}

/** Is cheap enough for every call of a machine, between which the application may load anything. */
export function adaptReplacedMethods(): void {
  if (!hasSameMethods()) adaptNativeMethods();
}

const invokerOf = (name: 'call' | 'apply'): Method =>
  Object.freeze(function (this: unknown, ...args: unknown[]): unknown {
    return apply(Reflect.get(Function.prototype, name), adapted(this), args);
  });

const invokers = { call: invokerOf('call'), apply: invokerOf('apply') };

export const adaptApply = (original: typeof apply): typeof apply =>
  ((target: Method, self: unknown, args: unknown[]) =>
    original(adapted(target), self, args)) as typeof apply;

/** Packages keep a method as `call.bind(method)`. The result is frozen, as a key can lead to it. */
export const adaptBind = (original: Method): Method =>
  Object.freeze(function bind(this: unknown, self: unknown, ...args: unknown[]): unknown {
    return apply(original, adapted(this), [adapted(self), ...args]);
  });
