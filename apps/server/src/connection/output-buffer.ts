/** Buffers a connection's replies, so that the replies of one tick are sent in a single write. */
import type { Socket } from 'node:net';
import type { MemoryBudget } from '@rsl/client/internal';
import type { WorkLane } from '@rsl/core/internal';
import { ReplyWriter } from '../resp/reply-writer.ts';
import { type Slab, slabBytes } from '../resp/slab.ts';
import type { ClientLimits } from '../client-limits.ts';

/** Replies up to this size may be copied into the current chunk instead of becoming a new one. */
const copiedBytesMax = 2 * 1024;
const chunkBytes = 64 * 1024;
/** The estimated memory overhead of each chunk in the socket's write queue. */
const chunkOverheadBytes = 256;

export interface OutputCallbacks {
  /** Called when the buffer has become empty after `isFull` or `isWaitingForDrain` was true. */
  onDrained(this: void): void;
  onFlushed(this: void): void;
}

/** The buffers with a scheduled flush. One `nextTick` callback flushes them all. */
const unflushed: OutputBuffer[] = [];

/** The number of buffers that hold each long pub/sub message. */
const holderCounts = new WeakMap<Uint8Array, number>();

function countHolder(message: Uint8Array, delta: 1 | -1): void {
  holderCounts.set(message, (holderCounts.get(message) ?? 0) + delta);
}

function flushAll(lane: WorkLane): void {
  const startMs = lane.clock.nowMs();
  for (const output of unflushed.splice(0)) output.flush();
  lane.chargeOutOfTurn(startMs, /* user */ flushAll);
}

export class OutputBuffer {
  /** The chunk being filled. Callers encode their replies directly into it. */
  readonly reply: ReplyWriter;
  /** The memory of the first unsent reply that exceeds `outputPauseBytes`, or 0. */
  largeReplyBytes = 0;
  readonly #socket: Socket;
  readonly #lane: WorkLane;
  /** The unsent messages whose bytes other subscribers may hold too. */
  readonly #sharedMessages: Uint8Array[] = [];
  readonly #pauseBytes: number;
  readonly #budget: MemoryBudget;
  readonly #callbacks: OutputCallbacks;
  /** Finished chunks that are not yet written to the socket. `#queuedBytes` is their size. */
  #chunks: Uint8Array[] = [];
  #queuedBytes = 0;
  /** The memory kept alive by the socket's write queue. Reset when that queue becomes empty. */
  #retainedBytes = 0;
  #lastRetainedBuffer: ArrayBufferLike | undefined;
  #writtenBytes = 0;
  #isFlushScheduled = false;

  constructor(
    socket: Socket,
    { budget, lane, slab }: Readonly<{ budget: MemoryBudget; lane: WorkLane; slab: Slab }>,
    limits: ClientLimits,
    callbacks: OutputCallbacks,
  ) {
    this.#socket = socket;
    this.#budget = budget;
    this.#lane = lane;
    this.#callbacks = callbacks;
    this.#pauseBytes = limits.outputPauseBytes;
    // The writer may already hold a chunk of earlier replies.
    this.reply = new ReplyWriter(slab, limits.outputBytesMax + 2 * chunkBytes);
  }

  /** Bytes not yet handed to the kernel. */
  get pendingBytes(): number {
    return this.#socket.writableLength + this.#queuedBytes + this.reply.length;
  }

  /** A number that changes whenever the kernel accepts output, even within one large write. */
  get progress(): number {
    const socket = this.#socket as Socket & { _handle?: { writeQueueSize?: number } | null };
    return this.#writtenBytes - socket.writableLength - (socket['_handle']?.writeQueueSize ?? 0);
  }

  /**
   * The memory held by unsent replies, including the large buffers (slabs) that they keep alive.
   * The newest slab is usually shared with other connections, so one slab's size is not counted.
   */
  get memoryBytes(): number {
    const inSocket = Math.max(this.#socket.writableLength, this.#retainedBytes - slabBytes);
    return inSocket + this.#queuedBytes + this.reply.length;
  }

  /** `memoryBytes`, with only this connection's part of each shared message. */
  get budgetedBytes(): number {
    let bytes = this.memoryBytes;
    for (const message of this.#sharedMessages)
      bytes -= message.length - Math.ceil(message.length / (holderCounts.get(message) ?? 1));
    return Math.max(0, bytes);
  }

  get isFull(): boolean {
    return (
      this.memoryBytes >
      (this.#budget.isOverHalfUsed ? this.#lowMemoryPauseBytes : this.#pauseBytes)
    );
  }

  get #lowMemoryPauseBytes(): number {
    return Math.min(this.#pauseBytes, chunkBytes);
  }

  /** True while replies wait for the kernel to accept them. `onDrained` is called afterwards. */
  get isWaitingForDrain(): boolean {
    return this.#retainedBytes > 0;
  }

  discard(): void {
    this.reply.clear();
    this.#chunks = [];
    this.#queuedBytes = 0;
    this.#lastRetainedBuffer = undefined;
    this.#forgetSent();
  }

  /** Appends replies that are already encoded. */
  append(bytes: Uint8Array): void {
    if (this.reply.length > 0 && bytes.length <= copiedBytesMax) this.reply.appendEncoded(bytes);
    else {
      this.#finishChunk();
      // Copy a small view of a large buffer, so that the view does not keep that buffer alive.
      const retainsLargeBuffer = bytes.buffer.byteLength > Math.max(slabBytes, 2 * bytes.length);
      this.#push(retainsLargeBuffer ? Buffer.from(bytes) : bytes);
    }
    this.scheduleFlush();
  }

  /** Like `append`, but copies the range, so the caller may reuse `bytes`. */
  appendCopy(bytes: Uint8Array, start: number, end: number): void {
    if (end - start > copiedBytesMax) return this.append(Buffer.from(bytes.subarray(start, end)));
    this.reply.appendEncoded(bytes.subarray(start, end));
    this.scheduleFlush();
  }

  /** Appends a pub/sub message. Copies a short message, but lets subscribers share a long one. */
  appendMessage(bytes: Uint8Array): void {
    if (bytes.length > copiedBytesMax) this.append(bytes);
    else {
      this.reply.appendEncoded(bytes);
      this.scheduleFlush();
    }
    // With TLS, each connection has an encrypted copy.
    const isLong = bytes.length > chunkBytes;
    if (isLong && this.#chunks.at(-1) === bytes && !('encrypted' in this.#socket)) {
      this.#sharedMessages.push(bytes);
      countHolder(bytes, 1);
    }
    // Send now, so that the delivery's turn pays for copying and encrypting.
    if (this.#queuedBytes > chunkBytes) this.flush();
  }

  /** Must be called after writing to `reply`. */
  scheduleFlush(): void {
    if (this.reply.length > chunkBytes) this.#finishChunk();
    if (this.#isFlushScheduled) return;
    this.#isFlushScheduled = true;
    if (unflushed.push(this) === 1) process.nextTick(flushAll, this.#lane);
  }

  flush(): void {
    this.#isFlushScheduled = false;
    // The threshold of `isFull` may have changed since it was last read, so use the lower one.
    const mayBeFull = this.memoryBytes > this.#lowMemoryPauseBytes;
    this.#finishChunk();
    this.#writeChunks();
    if (!this.isWaitingForDrain) this.#forgetSent();
    // `#onWritten` does not call `onDrained` after a synchronous write, so call it from here. Defer
    // the call, so that other connections can run first.
    if (mayBeFull && !this.isWaitingForDrain) setImmediate(this.#callbacks.onDrained);
    this.#callbacks.onFlushed();
  }

  #writeChunks(): void {
    const chunks = this.#chunks;
    if (chunks.length === 0) return;
    this.#chunks = [];
    this.#writtenBytes += this.#queuedBytes;
    this.#queuedBytes = 0;
    if (!this.#socket.writable) return;
    if (chunks.length === 1) this.#socket.write(chunks[0] as Uint8Array, this.#onWritten);
    else {
      this.#socket.cork();
      for (const chunk of chunks) this.#socket.write(chunk, this.#onWritten);
      this.#socket.uncork();
    }
    if (this.#socket.writableLength === 0) return;
    for (const { buffer } of chunks) {
      const isNew = buffer !== this.#lastRetainedBuffer;
      this.#retainedBytes += chunkOverheadBytes + (isNew ? buffer.byteLength : 0);
      this.#lastRetainedBuffer = buffer;
    }
  }

  readonly #onWritten = (): void => {
    if (this.#retainedBytes === 0 || this.#socket.writableLength > 0) return;
    this.#retainedBytes = 0;
    this.#lastRetainedBuffer = undefined;
    if (this.#chunks.length === 0) this.#forgetSent();
    this.#callbacks.onDrained();
  };

  #forgetSent(): void {
    this.largeReplyBytes = 0;
    if (this.#sharedMessages.length === 0) return;
    for (const message of this.#sharedMessages.splice(0)) countHolder(message, -1);
  }

  #finishChunk(): void {
    if (this.reply.length > 0) this.#push(this.reply.take());
  }

  #push(chunk: Uint8Array): void {
    if (chunk.length > this.#pauseBytes) this.largeReplyBytes ||= chunk.buffer.byteLength;
    this.#chunks.push(chunk);
    this.#queuedBytes += chunk.length;
  }
}
