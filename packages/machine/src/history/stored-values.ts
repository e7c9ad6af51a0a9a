/** Finds the values of a state directly in its cells, without the cost of views. */
import { Cell, type Fields } from '../state/cell.ts';
import { Table } from '../state/table.ts';
import { tags } from '../values/tokens.ts';

export { copyItem, tooLarge } from '../storage/cell-copies.ts';

/** The primitive keys that lead from the root of a state to a value. */
export type Path = readonly unknown[];

/** In place of a value that does not exist. */
export const absent: unique symbol = Symbol('absent');

/** Returns the primitive or the cell that `holder` has at `key`, or `absent`. */
export function itemAt(holder: unknown, key: unknown): unknown {
  if (!(holder instanceof Cell) || holder.tag < tags.array) return absent;
  const { data } = holder;
  if (data instanceof Table) {
    const position = data.find(key);
    return position < 0 ? absent : data.items[position + data.width - 1];
  }
  const exists = data !== undefined && Object.hasOwn(data as Fields, key as string);
  return exists ? (data as Fields)[key as string] : absent;
}

/** Returns the paths under `item` that exist, and whose keys read as `texts`. */
export function findPaths(item: unknown, [text, ...rest]: readonly string[]): Path[] {
  if (text === undefined) return item === absent ? [] : [[]];
  if (!(item instanceof Cell)) return [];
  const others = [Number(text), true, false, null, undefined];
  const bigint = /^-?\d+$/.test(text) ? [BigInt(text)] : [];
  let keys: unknown[] = [text];
  if (item.data instanceof Table) keys = [text, ...others, ...bigint];
  else if (item.tag === tags.array) keys = [Number(text)];
  return keys
    .filter((key) => String(key) === text)
    .flatMap((key) => findPaths(itemAt(item, key), rest).map((path) => [key, ...path]));
}
