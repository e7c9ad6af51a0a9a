/**
 * Redirects the methods of `Map` and `Set`, built in or from a polyfill, to the view of a stored
 * collection, as in `Set.prototype.has.call(tags, tag)`. Replacing the methods would slow down
 * every collection of the process. So this adapts only what gives a method another `this`: `call`,
 * `apply`, `bind` and `Reflect.apply`.
 */
import { types } from 'node:util';
import { isTopLevel } from '../guards/determinism.ts';
import { compileSameMethods, descriptorOf } from '../guards/same-methods.ts';
import { callOnView, CollectionView } from './collection-view.ts';
import { running } from './view-rules.ts';
import { viewOf } from './view.ts';

type Method = (this: unknown, ...args: unknown[]) => unknown;

const { apply, ownKeys } = Reflect;
/** Maps each method to a function that also accepts a view. Each load of a polyfill adds some. */
const adapters = new WeakMap<object, Method>();
/** Bound now, because a later wrapper of `get` would call `apply`, and so recurse. */
const adapterOf = adapters.get.bind(adapters);
const adapted = <T>(value: T): T =>
  typeof value === 'function' ? ((adapterOf(value) as T | undefined) ?? value) : value;

const classes = [
  { prototype: Map.prototype, isInstance: types.isMap },
  { prototype: Set.prototype, isInstance: types.isSet },
];

function functionAt(prototype: object, key: string | symbol): unknown {
  const { get, value = get } = descriptorOf(prototype, key) as Record<string, unknown>;
  return value;
}

function createAdapter(method: Method, key: string | symbol): Method {
  // A polyfill may give both classes the same function.
  const owners = classes.filter(({ prototype }) => functionAt(prototype, key) === method);
  const [isFirst, isSecond] = owners.map(({ isInstance }) => isInstance);
  return Object.freeze(function (this: unknown, ...args: unknown[]): unknown {
    const isInstance = isFirst?.(this) || isSecond?.(this);
    const view = running.rules !== 'earlier-copy' && isInstance && viewOf(this as object);
    if (view instanceof CollectionView) return callOnView(view, key, method, args);
    return apply(method, this, args);
  });
}

const countKeys = (): number => ownKeys(Map.prototype).length + ownKeys(Set.prototype).length;
let keyCount = 0;
let hasSameMethods = (): boolean => false;

/**
 * Adapts the methods that have no adapter yet. This lasts, because a module may have kept a method.
 * Call it before the methods are sealed, and after any code that may have loaded a polyfill.
 */
export function adaptNativeMethods(): void {
  if (hasSameMethods() && countKeys() === keyCount) return;
  for (const { prototype } of classes) {
    for (const key of ownKeys(prototype)) {
      const method = functionAt(prototype, key);
      if (typeof method !== 'function' || key === 'constructor' || adapters.has(method)) continue;
      for (const [name, value] of Object.entries(invokers))
        Reflect.defineProperty(method, name, { __proto__: null, value } as PropertyDescriptor);
      adapters.set(method, createAdapter(method as Method, key));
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

export const adaptApply = (original: typeof apply): typeof apply =>
  ((target: Method, self: unknown, args: unknown[]) =>
    original(adapted(target), self, args)) as typeof apply;

/** Packages keep a method as `call.bind(method)`. The result is frozen, as a key can lead to it. */
export const adaptBind = (original: Method): Method =>
  Object.freeze(function bind(this: unknown, self: unknown, ...args: unknown[]): unknown {
    if (isTopLevel()) adaptNativeMethods(); // A polyfill may bind the method it has just added.
    return apply(original, adapted(this), [adapted(self), ...args]);
  });
