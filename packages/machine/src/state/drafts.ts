/**
 * A *draft* is a view whose value is an ordinary object, so that its changes reach the cell only at
 * the commit. It is a new object that a handler has stored, or a copy of a date or a binary value.
 *
 * A new object may be a module's constant, which would differ between a replica that has restarted
 * and one that has not. So it is put back as it was when it was stored.
 */
import { type Contents, hole, readContents } from '../values/contents.ts';
import { tags } from '../values/tokens.ts';
import { setProperty } from '../values/value-reader.ts';
import { View, viewOf } from './view.ts';
import { throwIfLimit } from '../guards/runtime-limits.ts';

/** Up to this many drafts are searched one by one, which is faster than hashing new objects. */
const unindexedDraftsMax = 24;

export class Draft extends View {
  /** For a new object, at least the number of places in other cells that hold it. */
  placeCount = 0;
  #original: Contents | undefined;

  get isNew(): boolean {
    return this.cell.data === undefined;
  }

  get hasOriginal(): boolean {
    return this.#original !== undefined;
  }

  /** Notes the contents, and returns them unless they cannot be stored. */
  keepOriginal(): Contents | undefined {
    if (viewOf(this.value) !== undefined) return undefined; // It is a part of another state.
    const contents = readContents(this.value, 'quick');
    return contents.problem === undefined ? (this.#original = contents) : undefined;
  }

  forgetOriginalIfEqual(contents: Contents): void {
    if (this.#original !== undefined && isUnchanged(contents, this.#original))
      this.#original = undefined;
  }

  restoreOriginal(): void {
    const original = this.#original;
    if (original === undefined) return;
    const object = this.value;
    try {
      const contents = readContents(object, 'quick');
      if (isUnchanged(contents, original)) return;
      Reflect.setPrototypeOf(object, original.prototype);
      // An array, for example, has a problem if it has got an extra property.
      const hasProperties = contents.tag >= tags.object || contents.problem !== undefined;
      for (const key of hasProperties && Object.isExtensible(object) ? Object.keys(object) : [])
        if (!isAccessor(object, key)) Reflect.deleteProperty(object, key);
      writeContents(object, original);
    } catch (error) {
      throwIfLimit(error);
      // The handler has frozen the object, or detached its buffer. The state is not affected.
    }
  }
}

/** The drafts of the running call, or of the latest one until they are restored. */
const running: { drafts: Drafts | undefined } = { drafts: undefined };

/** True if the running call has stored `object`, so that a change of it reaches only the state. */
export const isRestoredAfterCall = (object: object): boolean =>
  running.drafts?.find(object)?.hasOriginal === true;

/** The drafts of one call. */
export class Drafts {
  /** In the order of their creation. */
  readonly all: Draft[] = [];
  /** Holds the first of `all`. It grows only when a search needs it. */
  #byValue: Map<object, Draft> | undefined;

  constructor() {
    running.drafts = this;
  }

  add(draft: Draft): Draft {
    this.all.push(draft);
    return draft;
  }

  find(value: object): Draft | undefined {
    const { all } = this;
    if (all.length <= unindexedDraftsMax) return all.find((draft) => draft.value === value);
    const byValue = (this.#byValue ??= new Map<object, Draft>());
    for (let i = byValue.size; i < all.length; i += 1)
      byValue.set((all[i] as Draft).value, all[i] as Draft);
    return byValue.get(value);
  }

  truncate(count: number): void {
    for (const { value } of this.all.splice(count)) this.#byValue?.delete(value);
  }

  restoreOriginals(): void {
    if (running.drafts === this) running.drafts = undefined;
    // Go backwards, because binary values may share memory.
    for (let draft; (draft = this.all.pop()) !== undefined;) draft.restoreOriginal();
  }
}

const isAccessor = (object: object, key: string): boolean =>
  'get' in (Reflect.getOwnPropertyDescriptor(object, key) ?? {});

const isUnchanged = (contents: Contents, original: Contents): boolean =>
  contents.problem === undefined &&
  contents.prototype === original.prototype &&
  hasItems(contents, original.items);

export function hasItems({ items, tag }: Contents, others: readonly unknown[]): boolean {
  if (items.length !== others.length) return false;
  if (tag === tags.binary)
    return Buffer.compare(items[0] as Uint8Array, others[0] as Uint8Array) === 0;
  for (let i = 0; i < items.length; i += 1) if (!Object.is(items[i], others[i])) return false;
  return true;
}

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
    for (let i = 0; i < items.length; i += 1) {
      const item = items[i];
      if (typeof item === 'symbol' && item === hole) Reflect.deleteProperty(object, i);
      else (object as unknown[])[i] = item;
    }
  } else if (tag < tags.object) {
    const collection = object as Map<unknown, unknown> & Set<unknown>;
    collection.clear();
    if (tag === tags.set) for (const item of items) collection.add(item);
    else for (let i = 0; i < items.length; i += 2) collection.set(items[i], items[i + 1]);
  } else
    for (let i = 0; i < items.length; i += 2)
      if (!isAccessor(object, items[i] as string))
        setProperty(object, items[i] as string, items[i + 1]);
}
