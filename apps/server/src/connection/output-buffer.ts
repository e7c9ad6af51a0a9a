/** Buffers a connection's replies, so that the replies of one tick are sent in a single write. */
import type { Socket } from 'node:net';
import { ReplyWriter } from '../resp/reply-writer.ts';
import type { Slab } from '../resp/slab.ts';
import type { ClientLimits } from '../client-limits.ts';

/** Encoded replies up to this size are copied into `reply` if it is not empty, to save a chunk. */
const copiedBytesMax = 2 * 1024;
const chunkBytes = 64 * 1024;

export class OutputBuffer {
  readonly reply: ReplyWriter;
  readonly #socket: Socket;
  readonly #pauseBytes: number;
  readonly #onDrained: () => void;
  #chunks: Uint8Array[] = [];
  #queuedBytes = 0;
  #isFlushScheduled = false;
  readonly #flushCallback = (): void => this.flush();

  /** `onDrained` is called when the buffer is no longer full. */
  constructor(socket: Socket, slab: Slab, limits: ClientLimits, onDrained: () => void) {
    this.#socket = socket;
    this.#onDrained = onDrained;
    socket.on('drain', onDrained);
    this.#pauseBytes = limits.outputPauseBytes;
    this.reply = new ReplyWriter(slab, limits.outputBytesMax);
  }

  /** Bytes not yet handed to the kernel. */
  get pendingBytes(): number {
    return this.#socket.writableLength + this.#queuedBytes + this.reply.length;
  }

  get isFull(): boolean {
    return this.pendingBytes > this.#pauseBytes;
  }

  /** Appends replies that are already encoded. */
  append(bytes: Uint8Array): void {
    if (this.reply.length > 0 && bytes.length <= copiedBytesMax) this.reply.appendEncoded(bytes);
    else {
      this.#finishChunk();
      this.#push(bytes);
    }
    this.scheduleFlush();
  }

  /** Must be called after writing to `reply`. */
  scheduleFlush(): void {
    if (this.reply.length > chunkBytes) this.#finishChunk();
    if (this.#isFlushScheduled) return;
    this.#isFlushScheduled = true;
    process.nextTick(this.#flushCallback);
  }

  flush(): void {
    this.#isFlushScheduled = false;
    const wasFull = this.isFull;
    this.#finishChunk();
    this.#writeChunks();
    // A synchronous write emits no `drain`, so report it here, after other connections have run.
    if (wasFull && !this.isFull) setImmediate(this.#onDrained);
  }

  #writeChunks(): void {
    const chunks = this.#chunks;
    if (chunks.length === 0) return;
    this.#chunks = [];
    this.#queuedBytes = 0;
    if (!this.#socket.writable) return;
    if (chunks.length === 1) this.#socket.write(chunks[0] as Uint8Array);
    else {
      this.#socket.cork();
      for (const chunk of chunks) this.#socket.write(chunk);
      this.#socket.uncork();
    }
  }

  #finishChunk(): void {
    if (this.reply.length > 0) this.#push(this.reply.take());
  }

  #push(chunk: Uint8Array): void {
    this.#chunks.push(chunk);
    this.#queuedBytes += chunk.length;
  }
}
