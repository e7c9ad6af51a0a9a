/**
 * Turns the iterator that a store's `save` returns into the chunks of a snapshot.
 *
 * Commands execute while the iterator is read, so it must read from a point-in-time view. To check
 * that, each snapshot calls `save` twice at the same slot. The second iterator, the *witness*, is
 * read at other moments than the first: its beginning before any command runs, and its remainder
 * after the first iterator has ended. The snapshot fails unless both have yielded the same items.
 */
import { createHash } from 'node:crypto';
import { RslError } from '@rsl/core';
import { encodeItem, endOfItems } from '../values/state-codec.ts';
import { batchesOf, EncodedRows, inBatches } from './row-batch.ts';

export type Items = Iterable<unknown> | AsyncIterable<unknown>;
type ItemResult = IteratorResult<unknown>;
type ChunkResult = IteratorResult<Uint8Array, void>;

/**
 * Work on an iterator that may be asynchronous. The generator yields chunks, and it yields a
 * promise to have it awaited. It never yields a promise if the iterator is synchronous.
 */
type Steps<T> = Generator<Uint8Array | Promise<unknown>, T, unknown>;

/** A chunk ends at either limit, so that the replica can pause even if the items are small. */
const chunkBytes = 64 * 1024;
const chunkItemsMax = 256;
/**
 * On a node, only this much of a snapshot is compared with the witness. Nothing is compared for
 * `SqliteStore`, whose `save` is the library's own, and which alone yields batches.
 */
const comparedBytesMax = 16 * 1024 * 1024;
const noBytes = new Uint8Array(0);

export const isAsync = (items: Items): items is AsyncIterable<unknown> =>
  Symbol.asyncIterator in items;

const bytesOf = (item: unknown): Uint8Array =>
  item instanceof EncodedRows ? item.bytes : encodeItem(item);

/** Encodes the items of one call of `save`, and hashes the first `hashedBytesMax` bytes. */
class ItemReader {
  readonly #iterator: Iterator<unknown> | AsyncIterator<unknown>;
  readonly #isAsync: boolean;
  readonly #hash = createHash('sha256');
  #bytesLeftToHash: number;
  #first: ItemResult | Promise<ItemResult> | undefined;
  isDone = false;

  constructor(items: Items, hashedBytesMax: number) {
    this.#isAsync = isAsync(items);
    this.#iterator = isAsync(items) ? items[Symbol.asyncIterator]() : items[Symbol.iterator]();
    this.#bytesLeftToHash = hashedBytesMax;
    // A generator opens its view only when its first item is requested.
    this.#first = this.#iterator.next();
    // A rejection surfaces in `readChunk`. Prevent an unhandled rejection until then.
    if (this.#isAsync) Promise.resolve(this.#first).catch(() => {});
  }

  get isHashComplete(): boolean {
    return this.isDone || this.#bytesLeftToHash <= 0;
  }

  digest(): string {
    return this.#hash.digest('hex');
  }

  /** The first chunk has only the first item. */
  *readChunk(): Steps<Uint8Array> {
    const parts: Uint8Array[] = [];
    const itemsMax = this.#first === undefined ? chunkItemsMax : 1;
    for (let bytes = 0; bytes < chunkBytes && parts.length < itemsMax && !this.isDone;) {
      const next = this.#first ?? this.#iterator.next();
      this.#first = undefined;
      const { done, value } = (this.#isAsync ? yield Promise.resolve(next) : next) as ItemResult;
      this.isDone = done === true;
      // Encode the item at once, because the iterator may reuse its object for the next one.
      const part = this.isDone ? endOfItems : bytesOf(value);
      parts.push(part);
      bytes += part.length;
    }
    const chunk = Buffer.concat(parts);
    if (this.#bytesLeftToHash > 0) this.#hash.update(chunk);
    this.#bytesLeftToHash -= chunk.length;
    return chunk;
  }

  /** Ends the iterator, which runs the `finally` blocks of a generator. */
  release(): unknown {
    if (this.isDone) return undefined;
    this.isDone = true;
    return this.#iterator.return?.();
  }
}

export interface ItemStreamOptions {
  /** The chunks that precede the items. */
  readonly header: Iterable<Uint8Array>;
  /** The result of the first call of `save`, and a function that makes the second call. */
  readonly items: Items;
  readonly saveAgain: () => Items;
  /** True in `testMachine` and `simulateMachine`. A node compares only the start of a save. */
  readonly comparesWholeSaves: boolean;
  /** The streams that have yet to release their iterators. A stream adds and removes itself. */
  readonly openStreams: Set<ItemStream>;
}

export class ItemStream {
  /** The snapshot. It is asynchronous if the items are. */
  readonly chunks: Iterable<Uint8Array> | AsyncIterable<Uint8Array>;
  readonly #options: ItemStreamOptions;
  readonly #readers: ItemReader[] = [];
  readonly #steps: Steps<void>;
  /** The latest asynchronous call. Each call waits for the previous one. */
  #lastCall: Promise<unknown> | undefined;
  #isInterrupted = false;

  constructor(options: ItemStreamOptions) {
    this.#options = options;
    this.#steps = this.#run(this.#open(options.items));
    const sync = { next: () => this.#next(), return: () => this.#end() };
    const async = {
      next: () => this.#enqueue(() => this.#nextAsync()),
      return: () => this.#enqueue(() => this.#endAsync()),
    };
    this.chunks = isAsync(options.items)
      ? { [Symbol.asyncIterator]: () => async }
      : { [Symbol.iterator]: () => sync };
    options.openStreams.add(this);
  }

  /** Releases the iterators before the state is replaced or closed. Further reads fail. */
  async interrupt(): Promise<void> {
    this.#isInterrupted = true;
    await this.#enqueue(() => this.#endAsync());
  }

  /** The replica requests the first chunk synchronously, so no command runs before `header`. */
  *#run(reader: ItemReader): Steps<void> {
    const { header, comparesWholeSaves, items, saveAgain } = this.#options;
    // Encode the first item before anything can change it.
    const first = isAsync(items) ? noBytes : yield* reader.readChunk();
    const witness = this.#open(saveAgain());
    if (!isAsync(items)) {
      const chunksMax = comparesWholeSaves ? Infinity : 2;
      for (let i = 0; i < chunksMax && !witness.isHashComplete; i += 1) yield* witness.readChunk();
    }
    yield* header;
    yield first;
    while (!reader.isDone) yield yield* reader.readChunk();
    while (!witness.isHashComplete) {
      yield* witness.readChunk();
      yield noBytes;
    }
    if (reader.digest() !== witness.digest()) throw unstableItemsError();
  }

  #open(items: Items): ItemReader {
    const { comparesWholeSaves } = this.#options;
    const nodeBytesMax = inBatches in items ? 0 : comparedBytesMax;
    const reader = new ItemReader(batchesOf(items), comparesWholeSaves ? Infinity : nodeBytesMax);
    this.#readers.push(reader);
    return reader;
  }

  #next(): ChunkResult {
    let step: ChunkResult | undefined;
    try {
      if (this.#isInterrupted) throw interruptedError();
      return (step = this.#steps.next() as ChunkResult);
    } finally {
      if (step?.done !== false) this.#end();
    }
  }

  async #nextAsync(): Promise<ChunkResult> {
    let result: ChunkResult | undefined;
    try {
      if (this.#isInterrupted) throw interruptedError();
      let step = this.#steps.next();
      while (step.value instanceof Promise) step = this.#steps.next(await step.value);
      return (result = step as ChunkResult);
    } finally {
      if (result?.done !== false) await this.#endAsync();
    }
  }

  #enqueue<T>(call: () => Promise<T>): Promise<T> {
    const result = this.#lastCall?.then(call, call) ?? call();
    this.#lastCall = result;
    return result;
  }

  #end(): ChunkResult {
    this.#steps.return();
    this.#options.openStreams.delete(this);
    try {
      this.#readers[0]?.release();
    } finally {
      this.#readers[1]?.release();
    }
    return { done: true, value: undefined };
  }

  async #endAsync(): Promise<ChunkResult> {
    this.#steps.return();
    const releases = this.#readers.map(async (reader) => reader.release());
    await Promise.allSettled(releases);
    this.#options.openStreams.delete(this);
    await Promise.all(releases);
    return { done: true, value: undefined };
  }
}

const unstableItemsError = (): RslError =>
  new RslError(
    'RSL_INVALID_MACHINE',
    'two calls of `save` at the same slot yielded different items, so the snapshot was ' +
      'discarded. Each call must open its own point-in-time view, such as a read transaction, ' +
      'before its first item, and read it in a fixed order. If the state is small, return an array',
  );

const interruptedError = (): RslError =>
  new RslError('RSL_CLOSED', 'the state was replaced or closed while it was being saved');
