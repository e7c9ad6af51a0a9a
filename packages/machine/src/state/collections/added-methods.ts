/**
 * Runs a method that a view of a map or set lacks, such as `union` or one of a polyfill. The method
 * may read the native entries, so it gets a copy, whose own methods pass writes on to the view.
 */
import { addSubtype } from '../../values/object-types.ts';
import { tags } from '../../values/tokens.ts';
import { running } from '../view-rules.ts';
import type { View } from '../view.ts';

type Collection = Map<unknown, unknown> | Set<unknown>;

const invoke = (owner: object, name: string, self: object, args: unknown[]): unknown =>
  Reflect.apply(Reflect.get(owner, name) as CallableFunction, self, args);

const itemsOf = (collection: Collection): unknown[] => [
  ...collection.keys(),
  ...collection.values(),
];

const targetsOfCopies = new WeakMap<object, readonly object[]>();

const forwardedWrite = (base: object, name: string) =>
  function (this: Collection, ...args: unknown[]): unknown {
    for (const target of targetsOfCopies.get(this) ?? []) invoke(target, name, target, args);
    return invoke(base, name, this, args);
  };

/** Forwards only the result, so that a function that computes it runs once. */
const forwardedInsertion = (base: object, name: string) =>
  function (this: Map<unknown, unknown>, key: unknown, source: unknown): unknown {
    const isNew = !this.has(key);
    const value = invoke(base, name, this, [key, source]);
    if (isNew) this.set(key, value);
    return value;
  };

/** The result is frozen, because all copies share it, and a caller's key can lead to it. */
function createForwarder(base: object, putName: string, insertionNames: string[] = []): object {
  const prototype = Object.create(base, { ['__proto__']: { value: base } }) as object;
  const define = (name: string, method: object): unknown =>
    Object.defineProperty(prototype, name, { value: Object.freeze(method) });
  for (const name of [putName, 'delete', 'clear']) define(name, forwardedWrite(base, name));
  for (const name of insertionNames) if (name in base) define(name, forwardedInsertion(base, name));
  addSubtype(Object.freeze(prototype), base);
  return prototype;
}

const mapForwarder = createForwarder(Map.prototype, 'set', ['getOrInsert', 'getOrInsertComputed']);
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
