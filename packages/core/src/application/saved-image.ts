/** Streams a snapshot image: the library's header, then the state machine's chunks. */

/** The largest piece that a saved image comes in: a slice of what may be one huge chunk. */
export const imageChunkBytes = 256 * 1024;

type Chunks = Iterator<Uint8Array> | AsyncIterator<Uint8Array>;

/**
 * Yields the image in pieces of at most `imageChunkBytes`. A caller that stops early must call
 * `return`, so that the state machine can release its frozen view.
 */
export class SavedImage implements AsyncIterableIterator<Uint8Array, undefined, undefined> {
  readonly #chunks: Chunks;
  #first: Promise<IteratorResult<Uint8Array>> | undefined;
  #left: Uint8Array;
  #isOver = false;

  constructor(header: Uint8Array, saved: Iterable<Uint8Array> | AsyncIterable<Uint8Array>) {
    this.#left = header;
    this.#chunks =
      Symbol.asyncIterator in saved ? saved[Symbol.asyncIterator]() : saved[Symbol.iterator]();
    // The body of a generator does not run until the first `next()`. Call it now, before another
    // slot executes, or the generator would freeze a later state than the header describes.
    this.#first = this.#nextChunk();
    // `next` or `return` reports a failure; until then it must not count as unhandled.
    this.#first?.catch(() => {});
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  async next(): Promise<IteratorResult<Uint8Array, undefined>> {
    while (this.#left.length === 0) {
      if (this.#isOver) return over;
      const { done, value } = await (this.#takeFirst() ?? this.#chunks.next());
      if (done === true) this.#isOver = true;
      else this.#left = value;
    }
    const value = this.#left.subarray(0, imageChunkBytes);
    this.#left = this.#left.subarray(value.length);
    return { done: false, value };
  }

  async return(): Promise<IteratorResult<Uint8Array, undefined>> {
    const wasOver = this.#isOver;
    this.#isOver = true;
    this.#left = nothing;
    if (wasOver) return over;
    const first = this.#takeFirst();
    const isMore = first === undefined || (await first).done !== true;
    if (isMore) await this.#chunks.return?.();
    return over;
  }

  /** Turns an exception from a synchronous iterator into a rejection. */
  async #nextChunk(): Promise<IteratorResult<Uint8Array>> {
    return this.#chunks.next();
  }

  #takeFirst(): Promise<IteratorResult<Uint8Array>> | undefined {
    const first = this.#first;
    this.#first = undefined;
    return first;
  }
}

const nothing = new Uint8Array(0);
const over = { done: true, value: undefined } as const;
