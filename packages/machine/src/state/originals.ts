/**
 * Until the commit, a handler's writes to a new part of the state reach the object that it has
 * stored. That may be a module's constant, which would then differ between a replica that has
 * restarted and one that has not. So the object is put back as it was when it was stored.
 */
import { type Contents, hole, isObject, readContents } from '../values/contents.ts';
import { tags } from '../values/tokens.ts';
import { setProperty } from '../values/value-reader.ts';
import { viewOf } from './view.ts';

export class Originals {
  readonly #contents = new Map<object, Contents>();

  /** Notes the contents of `root` and of the objects in it, except for parts of the state. */
  keep(root: object): void {
    const pending = [root];
    for (let object; (object = pending.pop()) !== undefined; ) {
      if (this.#contents.has(object) || viewOf(object) !== undefined) continue;
      const contents = readContents(object);
      if (contents.problem !== undefined) continue;
      this.#contents.set(object, contents);
      if (contents.tag < tags.array) continue;
      for (const item of contents.items) if (isObject(item)) pending.push(item);
    }
  }

  /** Saves `restore` from reading `object` again, if its `contents` are still the same. */
  forgetIfEqual(object: object, contents: Contents): void {
    const original = this.#contents.get(object);
    if (original !== undefined && haveEqualItems(original, contents)) this.#contents.delete(object);
  }

  restore(): void {
    if (this.#contents.size === 0) return;
    for (const [object, original] of this.#contents) {
      try {
        if (!haveEqualItems(original, readContents(object))) writeContents(object, original);
      } catch {
        // The handler has frozen the object, or detached its buffer. The state is not affected.
      }
    }
    this.#contents.clear();
  }
}

const haveEqualItems = ({ items, tag }: Contents, other: Contents): boolean =>
  items.length === other.items.length &&
  (tag === tags.binary
    ? Buffer.compare(items[0] as Uint8Array, other.items[0] as Uint8Array) === 0
    : items.every((item, i) => Object.is(item, other.items[i])));

function writeContents(object: object, { items, tag }: Contents): void {
  if (object instanceof Date) object.setTime(items[0] as number);
  else if (tag === tags.binary) {
    const view = ArrayBuffer.isView(object) ? object : new DataView(object as ArrayBuffer);
    new Uint8Array(view.buffer, view.byteOffset).set(items[0] as Uint8Array);
  } else if (Array.isArray(object)) {
    object.length = 0;
    object.length = items.length;
    for (const [i, item] of items.entries()) if (item !== hole) object[i] = item;
  } else if (object instanceof Set) {
    object.clear();
    for (const item of items) object.add(item);
  } else if (object instanceof Map) {
    object.clear();
    for (let i = 0; i < items.length; i += 2) object.set(items[i], items[i + 1]);
  } else {
    for (const key of Reflect.ownKeys(object)) Reflect.deleteProperty(object, key);
    for (let i = 0; i < items.length; i += 2) setProperty(object, items[i] as string, items[i + 1]);
  }
}
