/**
 * A long string that can be changed in place. JavaScript strings are immutable, so changing one
 * byte of a plain string would copy all of it. Here, a change copies only the affected pages.
 */

/** All replicas must agree on this size, because it affects the cost and memory of commands. */
export const pageBytes = 1_024;

const scratch = Buffer.alloc(pageBytes);
const zeroPage = scratch.toString('latin1');

/**
 * The value of a string key, as latin1. It is paged if it is longer than a page, and was built or
 * changed by a command such as APPEND or SETBIT. Snapshots preserve which of the two it is.
 */
export type StringValue = string | PagedString;

export const isString = (value: unknown): value is StringValue =>
  typeof value === 'string' || value instanceof PagedString;

/** Its reading methods have the names of those of a plain string. */
export class PagedString {
  length = 0;
  /** Every page is full, except possibly the last. */
  #pages: string[] = [];

  static of(text: string): PagedString {
    const paged = new PagedString();
    paged.write(0, text);
    return paged;
  }

  get pages(): readonly string[] {
    return this.#pages;
  }

  /** `index` must be below `length`. */
  charCodeAt(index: number): number {
    return (this.#pages[Math.floor(index / pageBytes)] as string).charCodeAt(index % pageBytes);
  }

  /** The offsets must not be negative. */
  slice(start: number, end: number): string {
    if (start >= end) return '';
    const firstPage = Math.floor(start / pageBytes);
    const text = this.#pages.slice(firstPage, Math.ceil(end / pageBytes)).join('');
    return text.slice(start - firstPage * pageBytes, end - firstPage * pageBytes);
  }

  /** Takes O(N) time. */
  toString(): string {
    return this.#pages.join('');
  }

  /** Overwrites the bytes from `offset`. Fills any gap before them with zero bytes. */
  write(offset: number, text: string): void {
    const pages = this.#pages;
    const end = offset + text.length;
    const first = Math.floor(Math.min(offset, this.length) / pageBytes);
    for (let index = first; index * pageBytes < end; index++) {
      const start = index * pageBytes;
      const part = text.slice(Math.max(0, start - offset), Math.max(0, start + pageBytes - offset));
      if (part === '' && index === pages.length) pages.push(zeroPage);
      else pages[index] = overwrite(pages[index] ?? '', clampToPage(offset - start), part);
    }
    this.length = Math.max(this.length, end);
  }

  /** Returns a function that reverses the next `write` of `length` bytes at `offset`. */
  undoOfWrite(offset: number, length: number): () => void {
    const oldLength = this.length;
    // Copy the bytes, because a slice would keep its whole page alive.
    const old = Buffer.from(this.slice(offset, offset + length), 'latin1').toString('latin1');
    return () => {
      if (old !== '') this.write(offset, old);
      if (this.length > oldLength) this.#truncate(oldLength);
    };
  }

  /** The copy shares the pages, which are immutable. */
  cloneForWriting(): PagedString {
    const copy = new PagedString();
    copy.length = this.length;
    copy.#pages = this.#pages.slice();
    return copy;
  }

  #truncate(length: number): void {
    const lastBytes = length % pageBytes;
    const last = this.#pages[Math.floor(length / pageBytes)] ?? '';
    this.#pages.length = Math.floor(length / pageBytes);
    if (lastBytes > 0) this.#pages.push(overwrite('', 0, last.slice(0, lastBytes)));
    this.length = length;
  }
}

const clampToPage = (offset: number): number => Math.max(0, Math.min(pageBytes, offset));

/**
 * Returns `page` with `text` at `offset`, and zero bytes in any gap. The result must fit in a page.
 * It is built in a buffer, because a concatenation of slices would keep older pages alive.
 */
export function overwrite(page: string, offset: number, text: string): string {
  scratch.write(page, 'latin1');
  if (offset > page.length) scratch.fill(0, page.length, offset);
  scratch.write(text, offset, 'latin1');
  return scratch.toString('latin1', 0, Math.max(page.length, offset + text.length));
}
