/** Streams a snapshot being saved: this library's header, then the state machine's chunks. */

/** The maximum size of a yielded piece. Larger chunks from the state machine are sliced. */
export const imageChunkBytes = 256 * 1024;

type Chunks = Iterator<Uint8Array> | AsyncIterator<Uint8Array>;

/** A caller that stops early must call `return`, so the state machine can release its snapshot. */
export class SavedImage implements AsyncIterableIterator<Uint8Array, undefined, undefined> {
  readonly #chunks: Chunks;
  #firstChunk: Promise<IteratorResult<Uint8Array>> | undefined;
  #remaining: Uint8Array;
  #isDone = false;

  constructor(header: Uint8Array, saved: Iterable<Uint8Array> | AsyncIterable<Uint8Array>) {
    this.#remaining = header;
    this.#chunks =
      Symbol.asyncIterator in saved ? saved[Symbol.asyncIterator]() : saved[Symbol.iterator]();
    // The body of a generator does not run until the first `next()`. Call it now, before another
    // slot executes, or the generator would capture a later state than the header describes.
    this.#firstChunk = this.#nextChunk();
    // A failure surfaces later, in `next` or `return`. Prevent an unhandled rejection until then.
    this.#firstChunk?.catch(() => {});
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  async next(): Promise<IteratorResult<Uint8Array, undefined>> {
    while (this.#remaining.length === 0) {
      if (this.#isDone) return doneResult;
      const { done, value } = await (this.#takeFirstChunk() ?? this.#chunks.next());
      if (done === true) this.#isDone = true;
      else this.#remaining = value;
    }
    const value = this.#remaining.subarray(0, imageChunkBytes);
    this.#remaining = this.#remaining.subarray(value.length);
    return { done: false, value };
  }

  async return(): Promise<IteratorResult<Uint8Array, undefined>> {
    const wasDone = this.#isDone;
    this.#isDone = true;
    this.#remaining = noBytes;
    if (wasDone) return doneResult;
    const first = this.#takeFirstChunk();
    const hasMore = first === undefined || (await first).done !== true;
    if (hasMore) await this.#chunks.return?.();
    return doneResult;
  }

  /** Turns an exception from a synchronous iterator into a rejection. */
  async #nextChunk(): Promise<IteratorResult<Uint8Array>> {
    return this.#chunks.next();
  }

  #takeFirstChunk(): Promise<IteratorResult<Uint8Array>> | undefined {
    const first = this.#firstChunk;
    this.#firstChunk = undefined;
    return first;
  }
}

const noBytes = new Uint8Array(0);
const doneResult = { done: true, value: undefined } as const;
