/**
 * Holds a session's retained results by their index in its ring buffer. Memory is allocated in
 * pages, on first use. Otherwise one command whose sequence number is at the far end of the window
 * would allocate room for the results of the whole window.
 */

const pageBits = 4;
export const entriesPerPage = 1 << pageBits;
const pageMask = entriesPerPage - 1;
const fieldsPerEntry = 3;

/** For each entry: the buffer that holds the result, if any, and the result's start and end. */
type Page = (Uint8Array | number | undefined)[];

const offsetInPage = (index: number): number => fieldsPerEntry * (index & pageMask);

export class ResultRing {
  readonly #pages: (Page | undefined)[];

  /** `capacity` is a multiple of `entriesPerPage`. */
  constructor(capacity: number) {
    this.#pages = new Array<undefined>(capacity / entriesPerPage).fill(undefined);
  }

  /** Retains `bytes` without copying them. Results of the same slot may share one buffer. */
  set(index: number, bytes: Uint8Array, start: number, end: number): void {
    const page = (this.#pages[index >> pageBits] ??= createPage());
    const at = offsetInPage(index);
    page[at] = bytes;
    page[at + 1] = start;
    page[at + 2] = end;
  }

  get(index: number): Uint8Array | undefined {
    const page = this.#pages[index >> pageBits];
    const at = offsetInPage(index);
    const bytes = page?.[at] as Uint8Array | undefined;
    return bytes?.subarray(page?.[at + 1] as number, page?.[at + 2] as number);
  }

  /** Removes a result and returns its length, or -1 if there is none. */
  delete(index: number): number {
    const page = this.#pages[index >> pageBits];
    const at = offsetInPage(index);
    if (page?.[at] === undefined) return -1;
    page[at] = undefined;
    return (page[at + 2] as number) - (page[at + 1] as number);
  }

  /** Copies the result at `index`, if any, to `targetIndex` of another ring. */
  copyTo(target: ResultRing, index: number, targetIndex: number): void {
    const page = this.#pages[index >> pageBits];
    const at = offsetInPage(index);
    if (page?.[at] === undefined) return;
    target.set(targetIndex, page[at] as Uint8Array, page[at + 1] as number, page[at + 2] as number);
  }
}

const createPage = (): Page =>
  new Array<undefined>(fieldsPerEntry * entriesPerPage).fill(undefined);
