/**
 * Until the commit, a handler's writes to a new part of the state reach the object that it has
 * stored. That may be a module's constant, which would then differ between a replica that has
 * restarted and one that has not. So the object is put back as it was when it was stored.
 */
import { type Contents, hole, isObject, readContents } from '../values/contents.ts';
import { tags } from '../values/tokens.ts';
import { setProperty } from '../values/value-reader.ts';
import { type CallMeter, costBytes } from './call-meter.ts';
import { viewOf } from './view.ts';

interface Original {
  readonly contents: Contents;
  readonly prototype: object | null;
}

export class Originals {
  readonly #originals = new Map<object, Original>();
  readonly #meter: CallMeter;

  constructor(meter: CallMeter) {
    this.#meter = meter;
  }

  /** Notes the contents of `root` and of the objects in it, except for parts of the state. */
  keep(root: object): void {
    const pending = [root];
    for (let object; (object = pending.pop()) !== undefined; ) {
      if (this.#originals.has(object) || viewOf(object) !== undefined) continue;
      const contents = readContents(object);
      if (contents.problem !== undefined) continue;
      // The object and its original each hold the items.
      this.#meter.add(costBytes.object + 2 * costBytes.item * contents.items.length);
      this.#originals.set(object, { contents, prototype: Reflect.getPrototypeOf(object) });
      if (contents.tag < tags.array) continue;
      for (const item of contents.items) if (isObject(item)) pending.push(item);
    }
  }

  /** Saves `restore` from reading `object` again, if its `contents` are still the same. */
  forgetIfEqual(object: object, contents: Contents): void {
    const original = this.#originals.get(object);
    if (original !== undefined && isUnchanged(object, contents, original))
      this.#originals.delete(object);
  }

  restore(): void {
    if (this.#originals.size === 0) return;
    // Go backwards, because binary values may share memory.
    for (const [object, original] of [...this.#originals].reverse()) {
      try {
        const contents = readContents(object);
        if (isUnchanged(object, contents, original)) continue;
        Reflect.setPrototypeOf(object, original.prototype);
        // An array, for example, has a problem if it has got an extra property.
        const hasProperties = contents.tag >= tags.object || contents.problem !== undefined;
        if (hasProperties && Object.isExtensible(object))
          for (const key of Reflect.ownKeys(object)) Reflect.deleteProperty(object, key);
        writeContents(object, original.contents);
      } catch {
        // The handler has frozen the object, or detached its buffer. The state is not affected.
      }
    }
    this.#originals.clear();
  }
}

const isUnchanged = (object: object, contents: Contents, original: Original): boolean =>
  contents.problem === undefined &&
  Reflect.getPrototypeOf(object) === original.prototype &&
  hasItems(contents, original.contents.items);

export const hasItems = ({ items, tag }: Contents, others: readonly unknown[]): boolean =>
  items.length === others.length &&
  (tag === tags.binary
    ? Buffer.compare(items[0] as Uint8Array, others[0] as Uint8Array) === 0
    : items.every((item, i) => Object.is(item, others[i])));

/** Returns the memory of a binary value, without copying it. */
export function bytesOf(binary: object): Uint8Array {
  const view = ArrayBuffer.isView(binary) ? binary : new DataView(binary as ArrayBuffer);
  return new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
}

function writeContents(object: object, { items, tag }: Contents): void {
  if (tag === tags.date) (object as Date).setTime(items[0] as number);
  else if (tag === tags.binary) bytesOf(object).set(items[0] as Uint8Array);
  else if (tag === tags.array) {
    (object as unknown[]).length = items.length;
    for (const [i, item] of items.entries())
      if (item === hole) Reflect.deleteProperty(object, i);
      else (object as unknown[])[i] = item;
  } else if (tag < tags.object) {
    const collection = object as Map<unknown, unknown> & Set<unknown>;
    collection.clear();
    if (tag === tags.set) for (const item of items) collection.add(item);
    else for (let i = 0; i < items.length; i += 2) collection.set(items[i], items[i + 1]);
  } else
    for (let i = 0; i < items.length; i += 2) setProperty(object, items[i] as string, items[i + 1]);
}
