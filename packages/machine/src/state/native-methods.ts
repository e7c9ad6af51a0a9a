/**
 * Redirects the built-in methods of `Map` and `Set` to the view of a stored collection, as in
 * `Set.prototype.has.call(tags, tag)`. Replacing the methods would slow down every collection of
 * the process. So this adapts only what gives a method another `this`: `call`, `apply`, `bind` and
 * `Reflect.apply`.
 */
import { types } from 'node:util';
import { callOnView, CollectionView } from './collection-view.ts';
import { running } from './view-rules.ts';
import { viewOf } from './view.ts';

type Method = (this: unknown, ...args: unknown[]) => unknown;

const { apply } = Reflect;
/** Maps each built-in method to a function that also accepts a view. */
const adapters = new Map<unknown, Method>();
/** Bound now, because a later wrapper of `Map.prototype.get` would call `apply`, and so recurse. */
const adapterOf = adapters.get.bind(adapters);
const adapted = <T>(value: T): T =>
  typeof value === 'function' ? ((adapterOf(value) as T | undefined) ?? value) : value;

function createAdapter(native: Method, key: string, isInstance: (value: unknown) => boolean) {
  return Object.freeze(function (this: unknown, ...args: unknown[]): unknown {
    const view = running.rules !== 'earlier-copy' && isInstance(this) && viewOf(this as object);
    return view instanceof CollectionView ? callOnView(view, key, args) : apply(native, this, args);
  });
}

/** This lasts, because a module may have kept a method. Call it before the methods are sealed. */
export function adaptNativeMethods(): void {
  if (adapters.size > 0) return;
  for (const [prototype, isInstance] of [
    [Map.prototype, types.isMap],
    [Set.prototype, types.isSet],
  ] as const) {
    for (const key of Object.getOwnPropertyNames(prototype)) {
      const { get, value = get } = Reflect.getOwnPropertyDescriptor(prototype, key) ?? {};
      if (typeof value !== 'function' || key === 'constructor' || adapters.has(value)) continue;
      adapters.set(value, createAdapter(value as Method, key, isInstance));
      for (const [name, invoke] of Object.entries(invokers))
        Reflect.defineProperty(value, name, { value: invoke });
    }
  }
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
