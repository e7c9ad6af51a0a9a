/** Notes the contents of any object, and puts them back. Runs no getter. */
import { types } from 'node:util';
import { bytesOf } from '../state/drafts.ts';

const isBinary = (object: object): boolean =>
  ArrayBuffer.isView(object) || types.isAnyArrayBuffer(object);

/** Returns the entries of a collection, the time of a date, or the bytes of a binary value. */
function entriesOf(object: object): unknown[] {
  if (types.isMap(object)) return [...Map.prototype.entries.call(object)].flat();
  if (types.isSet(object)) return [...Set.prototype.values.call(object)];
  if (types.isDate(object)) return [object.getTime()];
  return isBinary(object) ? Array.from(bytesOf(object)) : [];
}

const propertiesOf = (object: object): [string | symbol, PropertyDescriptor][] =>
  (isBinary(object) ? [] : Reflect.ownKeys(object)).map((key) => [
    key,
    Reflect.getOwnPropertyDescriptor(object, key) as PropertyDescriptor,
  ]);

/** Lists the entries of `object`, and the keys and values of its properties. */
export function itemsOf(object: object): unknown[] {
  const items = entriesOf(object);
  for (const [key, { value }] of propertiesOf(object)) items.push(key, value);
  return items;
}

export const areSame = (a: readonly unknown[], b: readonly unknown[]): boolean =>
  a.length === b.length && a.every((item, i) => Object.is(item, b[i]));

/** Returns a function that undoes any change of `object` since now, and says if there was one. */
export function prepareUndo(object: object): () => boolean {
  const [entries, properties] = [entriesOf(object), propertiesOf(object)];
  const items = [...entries];
  for (const [key, { value }] of properties) items.push(key, value);
  return () => {
    if (areSame(items, itemsOf(object))) return false;
    for (const [key] of propertiesOf(object)) Reflect.deleteProperty(object, key);
    for (const [key, descriptor] of properties) Reflect.defineProperty(object, key, descriptor);
    writeEntries(object, entries);
    return true;
  };
}

function writeEntries(object: object, entries: readonly unknown[]): void {
  if (types.isDate(object)) object.setTime(entries[0] as number);
  else if (isBinary(object)) bytesOf(object).set(entries as number[]);
  else if (types.isSet(object)) {
    Set.prototype.clear.call(object);
    for (const entry of entries) Set.prototype.add.call(object, entry);
  } else if (types.isMap(object)) {
    Map.prototype.clear.call(object);
    for (let i = 0; i < entries.length; i += 2)
      Map.prototype.set.call(object, entries[i], entries[i + 1]);
  }
}
