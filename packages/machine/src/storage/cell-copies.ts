/** Copies the values of a state directly from its cells, without the cost of views. */
import { Cell, type Fields } from '../state/cell.ts';
import { bytesOf } from '../state/drafts.ts';
import { Table } from '../state/table.ts';
import { isObject } from '../values/contents.ts';
import { binaryTypes, type ObjectType, typeOf } from '../values/object-types.ts';
import { tags } from '../values/tokens.ts';
import { setProperty } from '../values/value-reader.ts';

/** In place of a copy that would have too many items. */
export const tooLarge: unique symbol = Symbol('too large');

/** While handlers run, the global `Date` is a proxy. */
const UnguardedDate = Date;

/** Returns a deep copy, which keeps shared objects and cycles, or `tooLarge`. */
export function copyItem(item: unknown, itemsMax = Infinity): unknown {
  if (!(item instanceof Cell)) return item;
  let sharedCopies: Table | undefined;
  /** Alternating cells and their copies, which are still empty. */
  const unfilled: object[] = [];
  const copyOf = (inner: unknown): unknown => {
    if (!(inner instanceof Cell)) return inner;
    const known = inner.isShared ? (sharedCopies ??= new Table(2)).find(inner) : -1;
    if (known >= 0) return sharedCopies?.items[known + 1];
    const copy = createCopy(inner);
    if (inner.isShared) sharedCopies?.set(inner, copy);
    if (inner.tag >= tags.array) unfilled.push(inner, copy);
    return copy;
  };
  const result = copyOf(item);
  for (let count = 0; unfilled.length > 0;) {
    const copy = unfilled.pop() as object;
    const cell = unfilled.pop() as Cell;
    if (itemsMax !== Infinity && (count += sizeOf(cell)) > itemsMax) return tooLarge;
    fill(copy, cell, copyOf);
  }
  return result;
}

function sizeOf({ data }: Cell): number {
  if (data instanceof Table) return data.size;
  return Array.isArray(data) ? data.length : Object.keys(data as Fields).length;
}

function createCopy({ data, tag }: Cell): object {
  if (tag === tags.object) return {};
  if (tag === tags.array) return (data as unknown[]).slice();
  if (tag === tags.date) return new UnguardedDate(data as number);
  if (tag === tags.map) return new Map();
  if (tag === tags.set) return new Set();
  if (tag === tags.nullPrototypeObject) return Object.create(null) as object;
  const { name } = typeOf(data as object) as ObjectType;
  return binaryTypes.get(name)?.(bytesOf(data as object).slice().buffer) as object;
}

function fill(copy: object, { data }: Cell, copyOf: (item: unknown) => unknown): void {
  if (Array.isArray(copy)) {
    for (let i = 0; i < copy.length; i += 1) if (isObject(copy[i])) copy[i] = copyOf(copy[i]);
  } else if (data instanceof Table) {
    const { items, width } = data;
    for (let at = data.next(0); at >= 0; at = data.next(at + width)) {
      if (width === 1) (copy as Set<unknown>).add(copyOf(items[at]));
      else (copy as Map<unknown, unknown>).set(copyOf(items[at]), copyOf(items[at + 1]));
    }
  } else {
    for (const key of Object.keys(data as Fields))
      setProperty(copy, key, copyOf((data as Fields)[key]));
  }
}
