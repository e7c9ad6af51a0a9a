/** Streams an image (a snapshot's bytes): the library's header, then the state machine's data. */

/** The size limit of a yielded chunk. Larger chunks from the state machine are split. */
export const imageChunkBytes = 256 * 1024;

type Chunks = Iterator<Uint8Array> | AsyncIterator<Uint8Array>;

/**
 * Iterates over the chunks of an image. A caller that stops early must call `return`, so that the
 * state machine can release its snapshot.
 */
export class ImageStream implements AsyncIterableIterator<Uint8Array, undefined, undefined> {
  readonly #chunks: Chunks;
  #firstChunk: Promise<IteratorResult<Uint8Array>> | undefined;
  #remainingBytes: Uint8Array;
  #isDone = false;
  readonly #onReleased: () => void;
  #returning: Promise<void> | undefined;

  /** `onReleased` is called, perhaps repeatedly, once the state machine's iterator has ended. */
  constructor(
    header: Uint8Array,
    chunks: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
    onReleased = (): void => {},
  ) {
    this.#onReleased = onReleased;
    this.#remainingBytes = header;
    this.#chunks =
      Symbol.asyncIterator in chunks ? chunks[Symbol.asyncIterator]() : chunks[Symbol.iterator]();
    // A generator's body does not run until the first `next()`, so call `next()` before another
    // slot executes. Otherwise the generator would capture a later state than the header describes.
    this.#firstChunk = this.#requestChunk();
    // A failure surfaces later, in `next` or `return`. Prevent an unhandled rejection until then.
    this.#firstChunk?.catch(() => {});
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  async next(): Promise<IteratorResult<Uint8Array, undefined>> {
    if (this.#remainingBytes.length === 0 && !this.#isDone) {
      const { done, value } = await (this.#takeFirstChunk() ?? this.#chunks.next());
      if (done === true) this.#isDone = true;
      else this.#remainingBytes = value;
      if (done === true) this.#onReleased();
    }
    if (this.#isDone) return doneResult;
    // Do not skip empty chunks: each one gives the consumer a chance to pause.
    const value = this.#remainingBytes.subarray(0, imageChunkBytes);
    this.#remainingBytes = this.#remainingBytes.subarray(value.length);
    return { done: false, value };
  }

  async return(): Promise<IteratorResult<Uint8Array, undefined>> {
    // Only the first caller gets an error, but every caller waits for the release.
    await (this.#returning?.catch(() => {}) ??
      (this.#returning = this.#release().finally(this.#onReleased)));
    return doneResult;
  }

  async #release(): Promise<void> {
    const wasDone = this.#isDone;
    this.#isDone = true;
    this.#remainingBytes = noBytes;
    if (wasDone) return;
    const first = this.#takeFirstChunk();
    const hasMore = first === undefined || (await first).done !== true;
    if (hasMore) await this.#chunks.return?.();
  }

  /** Turns an exception from a synchronous iterator into a rejection. */
  async #requestChunk(): Promise<IteratorResult<Uint8Array>> {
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
