/** The byte queue behind a connection's writes, and the pool of buffers (slabs) it fills. */
import { invariant } from '@rsl/contracts';
import { envelopeBytes, envelopeTypes, pingBytes, writeEnvelope, writeU32 } from './framing.ts';

/** Small pieces of frames are copied into slabs of this size, so one write carries many frames. */
export const slabBytes = 64 * 1024;
/** A queue starts with a small slab, since a thousand groups may share one connection. */
export const firstSlabBytes = 4 * 1024;
/** Buffers of this size or larger go to the socket as they are, since copying would cost more. */
export const zeroCopyBytesMin = 16 * 1024;
const pooledSlabsMax = 64;

/** Reusable slabs, shared by all connections of a transport. */
export class SlabPool {
  readonly #free: Buffer[] = [];
  readonly #freeSmall: Buffer[] = [];

  acquire(bytes: number): Buffer {
    const free = bytes === slabBytes ? this.#free : this.#freeSmall;
    return free.pop() ?? Buffer.allocUnsafeSlow(bytes);
  }

  release(slab: Buffer): void {
    const free = slab.length === slabBytes ? this.#free : this.#freeSmall;
    if (free.length < pooledSlabsMax) free.push(slab);
  }
}

/** A contiguous run of bytes to write. */
export interface Chunk {
  readonly bytes: Uint8Array;
  /** How many of the bytes count toward the send queue limit. Control messages do not. */
  readonly frameBytes: number;
  /** Set on the last chunk of a slab, which can be reused once this chunk is written. */
  readonly slab: Buffer | undefined;
  /** The chunk ends on a frame boundary, so another queue's data may follow it on the wire. */
  readonly endsFrame: boolean;
}

/** A FIFO of encoded messages. The open chunk is the end of the current slab, still growing. */
export class ChunkQueue {
  readonly #slabs: SlabPool;
  readonly #firstSlabBytes: number;
  #chunks: Chunk[] = [];
  #slab: Buffer | undefined;
  /** Offsets in the current slab: the end of its data, and the start of the open chunk. */
  #used = 0;
  #chunkStart = 0;
  /** `frameBytes` of the open chunk. */
  #frameBytes = 0;
  /** The open chunk starts in the middle of a frame. */
  #startsMidFrame = false;
  #bytes = 0;

  constructor(slabs: SlabPool, firstBytes: number = slabBytes) {
    this.#slabs = slabs;
    this.#firstSlabBytes = firstBytes;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Appends a frame, the concatenation of `parts`. Large parts are not copied: do not modify. */
  pushFrame(channel: number, parts: readonly Uint8Array[], bytes: number): void {
    let copiedBytes = envelopeBytes + bytes;
    if (bytes >= zeroCopyBytesMin) {
      for (const { length } of parts) if (length >= zeroCopyBytesMin) copiedBytes -= length;
    }
    // End chunks on frame boundaries, unless a frame exceeds a slab or has zero-copy parts.
    if (this.#startsMidFrame) this.#closeChunk('keep-slab', 'frame-end');
    const slab = this.#reserve(Math.min(copiedBytes, slabBytes));
    writeEnvelope(slab, this.#used, envelopeTypes.frame, channel, bytes);
    this.#used += envelopeBytes;
    this.#frameBytes += envelopeBytes;
    this.#bytes += envelopeBytes + bytes;
    for (const part of parts) {
      if (part.length >= zeroCopyBytesMin) this.#pushZeroCopy(part);
      else if (part.length > 0) this.#pushCopy(part);
    }
    if (this.#used > this.#chunkStart) return;
    const last = this.#chunks.pop();
    if (last !== undefined) this.#chunks.push({ ...last, endsFrame: true });
  }

  pushControl(type: number, channel: number, body: Uint8Array): void {
    const bytes = envelopeBytes + body.length;
    const slab = this.#reserve(bytes);
    writeEnvelope(slab, this.#used, type, channel, body.length);
    slab.set(body, this.#used + envelopeBytes);
    this.#used += bytes;
    this.#bytes += bytes;
  }

  pushPing(type: 'ping' | 'pong', number: number): void {
    const bytes = envelopeBytes + pingBytes;
    const slab = this.#reserve(bytes);
    writeEnvelope(slab, this.#used, envelopeTypes[type], 0, pingBytes);
    writeU32(slab, this.#used + envelopeBytes, number);
    this.#used += bytes;
    this.#bytes += bytes;
  }

  takeAll(): readonly Chunk[] {
    this.#closeChunk('retire-slab', 'frame-end');
    const chunks = this.#chunks;
    this.#chunks = [];
    this.#bytes = 0;
    return chunks;
  }

  /** Removes whole frames, at least one, until about `bytes` bytes have been taken. */
  takeFrames(bytes: number): readonly Chunk[] {
    if (this.#bytes <= bytes) return this.takeAll();
    let takenBytes = 0;
    let count = 0;
    for (const chunk of this.#chunks) {
      takenBytes += chunk.bytes.length;
      count += 1;
      if (takenBytes >= bytes && chunk.endsFrame) break;
    }
    if (takenBytes < bytes || this.#chunks[count - 1]?.endsFrame !== true) return this.takeAll();
    this.#bytes -= takenBytes;
    invariant(() => this.#bytes >= 0, 'peering-10 queued bytes are counted once');
    return this.#chunks.splice(0, count);
  }

  /** Appends chunks taken from another queue. */
  pushChunks(chunks: readonly Chunk[]): void {
    this.#closeChunk('keep-slab', 'frame-end');
    for (const chunk of chunks) {
      this.#chunks.push(chunk);
      this.#bytes += chunk.bytes.length;
    }
  }

  /** Discards all data. Its slabs are left to the garbage collector, not returned to the pool. */
  clear(): void {
    this.#chunks = [];
    this.#slab = undefined;
    this.#used = this.#chunkStart = this.#frameBytes = this.#bytes = 0;
    this.#startsMidFrame = false;
  }

  #pushCopy(part: Uint8Array): void {
    const slab = this.#reserve(part.length, 'mid-frame');
    slab.set(part, this.#used);
    this.#used += part.length;
    this.#frameBytes += part.length;
  }

  #pushZeroCopy(part: Uint8Array): void {
    this.#closeChunk('keep-slab', 'mid-frame');
    const frameBytes = part.length;
    this.#chunks.push({ bytes: part, frameBytes, slab: undefined, endsFrame: false });
  }

  #reserve(bytes: number, position: 'mid-frame' | 'frame-end' = 'frame-end'): Buffer {
    if (this.#slab !== undefined) {
      if (this.#slab.length - this.#used >= bytes) return this.#slab;
      this.#closeChunk('retire-slab', position);
    }
    this.#used = this.#chunkStart = 0;
    const useSmallSlab = this.#chunks.length === 0 && bytes <= this.#firstSlabBytes;
    this.#slab = this.#slabs.acquire(useSmallSlab ? this.#firstSlabBytes : slabBytes);
    return this.#slab;
  }

  /** Closes the open chunk. With `retire-slab`, later data goes into a new slab. */
  #closeChunk(slabAction: 'keep-slab' | 'retire-slab', position: 'mid-frame' | 'frame-end'): void {
    const slab = this.#slab;
    if (slab === undefined) return;
    const retired = slabAction === 'retire-slab' ? slab : undefined;
    const last = this.#chunks.at(-1);
    if (this.#used > this.#chunkStart) {
      const bytes = slab.subarray(this.#chunkStart, this.#used);
      const endsFrame = position === 'frame-end';
      this.#chunks.push({ bytes, frameBytes: this.#frameBytes, slab: retired, endsFrame });
    } else if (retired !== undefined && last !== undefined && last.slab === undefined) {
      // The slab's data is all in closed chunks, so release it after the zero-copy chunk instead.
      this.#chunks[this.#chunks.length - 1] = { ...last, slab: retired };
    }
    this.#chunkStart = this.#used;
    this.#frameBytes = 0;
    this.#startsMidFrame = position === 'mid-frame';
    if (retired !== undefined) this.#slab = undefined;
  }
}
