/**
 * Runs a method that a view of a map or set lacks, such as `union` or one of a polyfill. The method
 * may read the native entries, so it gets a copy, whose own methods pass writes on to the view.
 */
import { addSubtype } from '../values/object-types.ts';
import { tags } from '../values/tokens.ts';
import { running } from './view-rules.ts';
import type { View } from './view.ts';

type Collection = Map<unknown, unknown> | Set<unknown>;
type Method = (...args: unknown[]) => unknown;

const itemsOf = (collection: Collection): unknown[] => [
  ...collection.keys(),
  ...collection.values(),
];

const targetsOfCopies = new WeakMap<object, readonly object[]>();

/** The result is frozen, because all copies share it, and a caller's key can lead to it. */
function createForwarder(base: object, putKey: string): object {
  const prototype = Object.create(base, { ['__proto__']: { value: base } }) as object;
  for (const key of [putKey, 'delete', 'clear']) {
    const value = Object.freeze(function (this: object, ...args: unknown[]): unknown {
      for (const target of targetsOfCopies.get(this) ?? [])
        Reflect.apply(Reflect.get(target, key) as Method, target, args);
      return Reflect.apply(Reflect.get(base, key) as Method, this, args);
    });
    Object.defineProperty(prototype, key, { value });
  }
  addSubtype(Object.freeze(prototype), base);
  return prototype;
}

const mapForwarder = createForwarder(Map.prototype, 'set');
const setForwarder = createForwarder(Set.prototype, 'add');

/** Makes each basic method that writes to `copy` write to `targets` first. */
function forwardWrites(copy: Collection, ...targets: object[]): void {
  targetsOfCopies.set(copy, targets);
  Object.setPrototypeOf(copy, copy instanceof Map ? mapForwarder : setForwarder);
}

/**
 * Fails if the method changes the copy with a built-in method that it has saved. Unless `mayWrite`,
 * it fails for any change before the method returns, because released logs hold that failure.
 */
export function callOnCopy(
  view: View,
  name: string | symbol,
  method: CallableFunction,
  args: unknown[],
  mayWrite: boolean,
): unknown {
  const isMap = view.cell.tag === tags.map;
  const copyOf = (source: object): Collection =>
    isMap ? new Map(source as Map<unknown, unknown>) : new Set(source as Set<unknown>);
  const copy = copyOf(view.value);
  const expected = copyOf(copy);
  if (mayWrite) forwardWrites(copy, view.value, expected);
  const result: unknown = Reflect.apply(method, copy, args);
  const [items, expectedItems] = [itemsOf(copy), itemsOf(expected)];
  const isExpected = (item: unknown, i: number): boolean => Object.is(item, expectedItems[i]);
  if (items.length !== expectedItems.length || !items.every(isExpected))
    view.refuse(` cannot be changed with ${String(name)}; use ${isMap ? 'set' : 'add'} and delete`);
  // A generator or a closure that the method returns may still write.
  if (!mayWrite && running.rules !== 'earlier-copy') forwardWrites(copy, view.value);
  return result === copy ? view.value : result;
}
