/** Notes the contents of any object, and puts them back. Runs no getter. */
import { types } from 'node:util';
import { bytesOf } from '../state/drafts.ts';

const isBinary = (object: object): boolean =>
  ArrayBuffer.isView(object) || types.isAnyArrayBuffer(object);

/** Returns the entries of a collection, the time of a date, or the bytes of a binary value. */
function entriesOf(object: object): unknown[] {
  if (types.isMap(object)) {
    const entries: unknown[] = [];
    Map.prototype.forEach.call(object, (value, key) => entries.push(key, value));
    return entries;
  }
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

/** The contents of an object at some time. Comparing them is much faster than noting them. */
export class NotedObject {
  readonly object: object;
  readonly #isBinary: boolean;
  readonly #hasEntries: boolean;
  #entries: readonly unknown[];
  #properties: ReturnType<typeof propertiesOf>;

  constructor(object: object) {
    this.object = object;
    this.#isBinary = isBinary(object);
    this.#hasEntries =
      this.#isBinary || types.isMap(object) || types.isSet(object) || types.isDate(object);
    this.#entries = entriesOf(object);
    this.#properties = propertiesOf(object);
  }

  hasChanged(): boolean {
    const { object } = this;
    if (this.#hasEntries && !areSame(this.#entries, entriesOf(object))) return true;
    if (this.#isBinary) return false;
    const keys = Reflect.ownKeys(object);
    if (keys.length !== this.#properties.length) return true;
    return this.#properties.some(
      (property, i) =>
        property[0] !== keys[i] ||
        !Object.is(property[1].value, Reflect.getOwnPropertyDescriptor(object, property[0])?.value),
    );
  }

  /** Notes the current contents. */
  update(): void {
    this.#entries = entriesOf(this.object);
    this.#properties = propertiesOf(this.object);
  }

  /** Puts the noted contents back. */
  restore(): void {
    const { object } = this;
    for (const [key] of propertiesOf(object)) Reflect.deleteProperty(object, key);
    for (const [key, descriptor] of this.#properties)
      Reflect.defineProperty(object, key, descriptor);
    writeEntries(object, this.#entries);
  }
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
