/**
 * Measures an argument before its schema sees it. A local caller may pass any object for a schema
 * to turn into plain data, so the argument cannot be measured by encoding it.
 */
import { argumentDepthMax, argumentTokensMax } from '../values/argument-limits.ts';

/** In an encoded call, an object starts with this many items. */
const objectItems = 3;
/** A shorter string counts one byte per character, which is faster than finding its UTF-8 size. */
const exactLengthMin = 256;

export class ArgumentSize {
  /** Neither of these two is more than the encoded argument has. */
  items = 0;
  bytes = 0;
  /** False if the argument has too many items, is nested too deeply, or threw when it was read. */
  isComplete = true;

  constructor(args: unknown) {
    try {
      this.#add(args, /* depth */ 0);
    } catch {
      this.isComplete = false;
    }
  }

  #add(value: unknown, depth: number): void {
    if (typeof value === 'object' && value !== null) this.#addObject(value, depth + 1);
    else this.items += 1;
    if (this.items > argumentTokensMax) throw new RangeError('too many items');
    if (typeof value !== 'string') return;
    const { length } = value;
    this.bytes += length < exactLengthMin ? length : bytesMinOf(value);
  }

  #addObject(object: object, depth: number): void {
    if (depth > argumentDepthMax) throw new RangeError('nested too deeply');
    this.items += objectItems;
    if (Array.isArray(object) || object instanceof Set) {
      for (const item of object) this.#add(item, depth);
    } else if (object instanceof Map) {
      for (const [key, item] of object) this.#addEntry(key, item, depth);
    } else if (ArrayBuffer.isView(object) || object instanceof ArrayBuffer) {
      this.bytes += object.byteLength;
    } else {
      for (const key in object)
        this.#addEntry(key, (object as Record<string, unknown>)[key], depth);
    }
  }

  #addEntry(key: unknown, item: unknown, depth: number): void {
    this.#add(key, depth);
    this.#add(item, depth);
  }
}

/** A string is encoded as UTF-8, or as UTF-16 if it is not well-formed. */
const bytesMinOf = (text: string): number => Math.min(Buffer.byteLength(text), 2 * text.length);
