/**
 * Gives each channel (one group's traffic) a send queue, and merges the queues into writes. Until
 * both replicas list each other as peers, their channel allows only small frames and a short queue.
 * These are the *guest limits*.
 */
import { guestFrameBytesMax, guestQueueBytesMax } from '@rsl/core/protocol';
import { invariant, requires } from '@rsl/contracts';
import { type ControlType, envelopeBytes, envelopeTypes } from './framing.ts';
import type { Counters } from './counters.ts';
import { type Chunk, ChunkQueue, type SlabPool } from './chunk-queue.ts';

/** A soft limit on one write, so that blocked senders can resume before all queues are empty. */
export const writeBytesMax = 1024 * 1024;
/** How much one channel adds to a write before the next channel's turn. Frames are never split. */
export const channelQuantumBytes = 64 * 1024;

export interface WriteBatch {
  readonly chunks: readonly Chunk[];
  readonly bytes: number;
}

export interface WriteLimits {
  /** The largest frame that both sides accept. */
  frameBytesMax: number;
  /** The limit for each channel's queue, not for the connection as a whole. */
  readonly sendQueueBytesMax: number;
}

/** Holds one channel's frames (messages) until the kernel has accepted them. */
export class SendQueue {
  readonly channel: number;
  readonly #scheduler: WriteScheduler;
  readonly #onDrain: () => void;
  readonly #chunks: ChunkQueue;
  /** Frame bytes, including their headers, that are still in this queue. */
  #waitingBytes = 0;
  /** Frame bytes moved into the current or next write. */
  #writingBytes = 0;
  /** The size of the largest rejected frame, or 0. `onDrain` waits for this much free space. */
  #neededFreeBytes = 0;
  #hasGuestLimits = false;
  /** True if a frame exceeded the guest limits. Lifting the limits then triggers `onDrain`. */
  #isBlockedByGuestLimits = false;

  constructor(channel: number, scheduler: WriteScheduler, slabs: SlabPool, onDrain: () => void) {
    this.channel = channel;
    this.#scheduler = scheduler;
    this.#onDrain = onDrain;
    this.#chunks = new ChunkQueue(slabs);
  }

  get queuedBytes(): number {
    return this.#waitingBytes + this.#writingBytes;
  }

  /** Applies or lifts the guest limits. Frames that are already queued are kept. */
  setGuestLimits(hasGuestLimits: boolean): void {
    this.#hasGuestLimits = this.#chunks.usesSmallSlabs = hasGuestLimits;
    if (hasGuestLimits || !this.#isBlockedByGuestLimits) return;
    this.#isBlockedByGuestLimits = false;
    // Use at least 1, because `tryEmitDrain` takes 0 to mean that no sender is waiting.
    this.#neededFreeBytes = Math.max(this.#neededFreeBytes, 1);
    this.#scheduler.addBlockedQueue(this);
  }

  #queueBytesMax(): number {
    const { sendQueueBytesMax } = this.#scheduler.limits;
    return this.#hasGuestLimits
      ? Math.min(sendQueueBytesMax, guestQueueBytesMax)
      : sendQueueBytesMax;
  }

  /** True if nothing is waiting in the queue. Frames already moved into a write do not count. */
  get isEmpty(): boolean {
    return this.#chunks.bytes === 0;
  }

  /** Queues a frame. Returns false if it does not fit the limits or the connection is closed. */
  send(parts: readonly Uint8Array[]): boolean {
    let bytes = 0;
    for (const part of parts) bytes += part.length;
    requires(() => bytes > 0, 'peering-14: a frame is not empty');
    if (this.#hasGuestLimits && bytes > guestFrameBytesMax) {
      this.#isBlockedByGuestLimits = true;
      return false;
    }
    const scheduler = this.#scheduler;
    const { frameBytesMax } = scheduler.limits;
    const sendQueueBytesMax = this.#queueBytesMax();
    const totalBytes = bytes + envelopeBytes;
    const fits = bytes <= frameBytesMax && totalBytes <= sendQueueBytesMax - this.queuedBytes;
    if (scheduler.isClosed || bytes === 0 || !fits) {
      this.#neededFreeBytes = Math.max(
        this.#neededFreeBytes,
        Math.min(totalBytes, sendQueueBytesMax),
      );
      scheduler.addBlockedQueue(this);
      return false;
    }
    if (scheduler.isWriting || !this.isEmpty) {
      if (this.isEmpty) scheduler.addWaitingQueue(this);
      this.#chunks.pushFrame(this.channel, parts, bytes);
      this.#waitingBytes += totalBytes;
      scheduler.waitingBytes += totalBytes;
    } else {
      scheduler.nextWrite.pushFrame(this.channel, parts, bytes);
      if (this.#writingBytes === 0) scheduler.addQueueToNextWrite(this);
      this.#writingBytes += totalBytes;
    }
    scheduler.counters.framesOut += 1;
    scheduler.scheduleFlush();
    return true;
  }

  /** Queues a control message after this channel's frames. */
  sendControl(type: ControlType): void {
    if (this.#scheduler.isClosed) return;
    this.#chunks.pushControl(envelopeTypes[type], this.channel, new Uint8Array(0));
    this.#scheduler.addWaitingQueue(this);
    this.#scheduler.scheduleFlush();
  }

  /** Queues a ping after this channel's frames. */
  sendPing(number: number): void {
    if (this.#scheduler.isClosed) return;
    this.#chunks.pushNumericControl('ping', number);
    this.#scheduler.addWaitingQueue(this);
    this.#scheduler.scheduleFlush();
  }

  /** Discards frames not yet moved into a write. */
  discardPending(): void {
    this.#chunks.clear();
    this.#scheduler.waitingBytes -= this.#waitingBytes;
    this.#waitingBytes = this.#neededFreeBytes = 0;
  }

  /** Moves about `channelQuantumBytes` of whole frames into the next write. */
  moveFramesTo(nextWrite: ChunkQueue): void {
    const chunks = this.#chunks.takeFrames(channelQuantumBytes);
    let movedBytes = 0;
    for (const chunk of chunks) movedBytes += chunk.frameBytes;
    if (this.#writingBytes === 0 && movedBytes > 0) this.#scheduler.addQueueToNextWrite(this);
    this.#waitingBytes -= movedBytes;
    this.#writingBytes += movedBytes;
    this.#scheduler.waitingBytes -= movedBytes;
    invariant(
      () => this.#waitingBytes >= 0,
      'peering-11: only queued bytes are moved into a write',
    );
    nextWrite.pushChunks(chunks);
  }

  completeWrite(): void {
    this.#writingBytes = 0;
  }

  clear(): void {
    this.discardPending();
    this.#writingBytes = 0;
  }

  /** Calls `onDrain` if a rejected frame now fits. Returns false if a sender must keep waiting. */
  tryEmitDrain(): boolean {
    if (this.#neededFreeBytes === 0) return true;
    // Wait until the rejected frame fits. Also wait for a half-empty queue, to keep drains rare.
    const sendQueueBytesMax = this.#queueBytesMax();
    const { queuedBytes } = this;
    if (queuedBytes * 2 > sendQueueBytesMax) return false;
    if (queuedBytes > 0 && queuedBytes + this.#neededFreeBytes > sendQueueBytesMax) return false;
    this.#neededFreeBytes = 0;
    this.#onDrain();
    return true;
  }
}

/**
 * While no write is in progress, frames go straight into the next write. Otherwise they wait in
 * their channel's queue, and the queues are served round-robin. The first frame in a queue thus
 * waits only for the current write and one turn of each other channel, whatever their backlogs.
 */
export class WriteScheduler {
  readonly limits: WriteLimits;
  readonly counters: Counters;
  readonly scheduleFlush: () => void;
  readonly nextWrite: ChunkQueue;
  readonly #slabs: SlabPool;
  /** Control messages queued while a write is in progress. They go ahead of the queued frames. */
  readonly #controlQueue: ChunkQueue;
  /** Queues that hold data, in round-robin order. */
  readonly #waitingQueues = new Set<SendQueue>();
  /** Queues with frames in the current or next write. */
  #queuesInWrite: SendQueue[] = [];
  /** Queues that have rejected a send, and have not called `onDrain` yet. */
  readonly #blockedQueues = new Set<SendQueue>();
  #markAnswer: { readonly offset: number; readonly stalledMs: number } | undefined;
  /** The total frame bytes in the channels' queues. */
  waitingBytes = 0;
  isWriting = false;
  isClosed = false;

  constructor(
    limits: WriteLimits,
    { slabs, counters }: { readonly slabs: SlabPool; readonly counters: Counters },
    scheduleFlush: () => void,
  ) {
    this.limits = limits;
    this.counters = counters;
    this.scheduleFlush = scheduleFlush;
    this.#slabs = slabs;
    this.nextWrite = new ChunkQueue(slabs);
    this.#controlQueue = new ChunkQueue(slabs);
  }

  createQueue(channel: number, onDrain: () => void): SendQueue {
    return new SendQueue(channel, this, this.#slabs, onDrain);
  }

  set usesSmallSlabs(usesSmallSlabs: boolean) {
    this.nextWrite.usesSmallSlabs = this.#controlQueue.usesSmallSlabs = usesSmallSlabs;
  }

  get hasPending(): boolean {
    return this.nextWrite.bytes > 0 || this.#controlQueue.bytes > 0 || this.#waitingQueues.size > 0;
  }

  get controlBytes(): number {
    return this.#controlQueue.bytes;
  }

  /** Sends a control message ahead of queued frames. `channel` must have no frames queued. */
  sendControl(type: ControlType, channel: number, body: Uint8Array): void {
    if (this.isClosed) return;
    const queue = this.isWriting ? this.#controlQueue : this.nextWrite;
    queue.pushControl(envelopeTypes[type], channel, body);
    this.scheduleFlush();
  }

  /** Sends a flow control `mark`, which the peer answers once it has read up to `offset`. */
  sendMark(offset: number): void {
    if (this.isClosed) return;
    (this.isWriting ? this.#controlQueue : this.nextWrite).pushNumericControl('mark', offset);
    this.scheduleFlush();
  }

  /**
   * Answers the peer's `mark` by reporting that we have read to `offset`, up to `stalledMs` late.
   * Only the latest answer is kept, so a flood of marks uses no memory.
   */
  sendReached(offset: number, stalledMs: number): void {
    this.#markAnswer = { offset, stalledMs };
    this.scheduleFlush();
  }

  addWaitingQueue(queue: SendQueue): void {
    this.#waitingQueues.add(queue);
  }

  addQueueToNextWrite(queue: SendQueue): void {
    this.#queuesInWrite.push(queue);
  }

  addBlockedQueue(queue: SendQueue): void {
    this.#blockedQueues.add(queue);
    this.scheduleFlush();
  }

  /** Returns the next batch to write, if any. Adds a pong or ping if its number is given. */
  startWrite(
    pongNumber: number | undefined,
    pingNumber: number | undefined,
  ): WriteBatch | undefined {
    requires(() => !this.isWriting, 'peering-15: only one write is in progress at a time');
    const { nextWrite } = this;
    if (pongNumber !== undefined) nextWrite.pushNumericControl('pong', pongNumber);
    if (pingNumber !== undefined) nextWrite.pushNumericControl('ping', pingNumber);
    const { offset, stalledMs = 0 } = this.#markAnswer ?? {};
    if (stalledMs > 0) nextWrite.pushNumericControl('stalled', stalledMs);
    if (offset !== undefined) nextWrite.pushNumericControl('reached', offset);
    this.#markAnswer = undefined;
    if (this.#controlQueue.bytes > 0) nextWrite.pushChunks(this.#controlQueue.takeAll());
    // Serve the queues round-robin: deleting and re-adding a queue moves it to the end of the set.
    for (const queue of this.#waitingQueues) {
      if (nextWrite.bytes >= writeBytesMax) break;
      this.#waitingQueues.delete(queue);
      queue.moveFramesTo(nextWrite);
      if (!queue.isEmpty) this.#waitingQueues.add(queue);
    }
    const { bytes } = nextWrite;
    if (bytes === 0) return undefined;
    this.isWriting = true;
    return { chunks: nextWrite.takeAll(), bytes };
  }

  /** Must be called once the kernel has accepted the batch, so that its buffers can be reused. */
  completeWrite(batch: WriteBatch): void {
    this.isWriting = false;
    const queues = this.#queuesInWrite;
    this.#queuesInWrite = [];
    for (const queue of queues) queue.completeWrite();
    for (const { slab } of batch.chunks) if (slab !== undefined) this.#slabs.release(slab);
  }

  emitDrains(): void {
    if (this.#blockedQueues.size === 0) return;
    const queues = [...this.#blockedQueues];
    for (const queue of queues) {
      // Delete first: the drain handler may send, be rejected, and add the queue again.
      this.#blockedQueues.delete(queue);
      if (!queue.tryEmitDrain()) this.#blockedQueues.add(queue);
    }
  }

  close(): void {
    this.isClosed = true;
    for (const queue of [...this.#waitingQueues, ...this.#queuesInWrite, ...this.#blockedQueues])
      queue.clear();
    this.#queuesInWrite = [];
    this.#waitingQueues.clear();
    this.#blockedQueues.clear();
    this.nextWrite.clear();
    this.#controlQueue.clear();
  }
}
