/** Queues the frames (messages) that a connection will write, in pooled buffers called slabs. */
import { invariant } from '@rsl/contracts';
import {
  envelopeBytes,
  envelopeTypes,
  type NumberType,
  numberBodyBytes,
  smallMessageBytesMax,
  writeEnvelope,
  writeU32,
} from './framing.ts';

/** Small pieces of frames are copied into slabs of this size, so one write carries many frames. */
export const slabBytes = 64 * 1024;
/** A queue starts with a smaller slab, because most writes to a client hold only a few results. */
export const smallSlabBytes = smallMessageBytesMax;
/** Buffers of at least this size are passed to the socket as is, because copying them is slower. */
export const zeroCopyBytesMin = 16 * 1024;
/** The limit for each size of slab. It allows for small writes to 1,000 clients at once. */
const pooledBytesMax = 64 * slabBytes;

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
    if (free.length * slab.length < pooledBytesMax) free.push(slab);
  }
}

/** A contiguous run of bytes to write. */
export interface Chunk {
  readonly bytes: Uint8Array;
  /** How many of the bytes belong to frames, as opposed to control messages such as pings. */
  readonly frameBytes: number;
  /** Set on the last chunk of a slab. The slab can be reused once this chunk is written. */
  slab: Buffer | undefined;
  /** The chunk ends on a frame boundary, so another queue's data may follow it on the wire. */
  endsFrame: boolean;
}

/** A FIFO of chunks. New data is added to the *open chunk*, at the end of the current slab. */
export class ChunkQueue {
  readonly #slabs: SlabPool;
  #chunks: Chunk[] = [];
  #slab: Buffer | undefined;
  /** Offsets in the current slab: where its data ends, and where the open chunk starts. */
  #dataEnd = 0;
  #chunkStart = 0;
  #openChunkFrameBytes = 0;
  /** The open chunk starts mid-frame, because the frame exceeds a slab or has zero-copy parts. */
  #startsMidFrame = false;
  #bytes = 0;
  /** Set to limit the memory used by an unknown peer, or by a client that has not logged in. */
  usesSmallSlabs = false;

  constructor(slabs: SlabPool) {
    this.#slabs = slabs;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Appends a frame of `bytes` bytes. Large `parts` are not copied, so they must not change. */
  pushFrame(channel: number, parts: readonly Uint8Array[], bytes: number): void {
    let copiedBytes = envelopeBytes + bytes;
    if (bytes >= zeroCopyBytesMin) {
      for (const { length } of parts) if (length >= zeroCopyBytesMin) copiedBytes -= length;
    }
    // If the open chunk holds the end of an earlier frame, close it so `takeFrames` can stop there.
    if (this.#startsMidFrame) this.#closeChunk('keep-slab', 'frame-end');
    const slab = this.#reserve(Math.min(copiedBytes, slabBytes));
    writeEnvelope(slab, this.#dataEnd, envelopeTypes.frame, channel, bytes);
    this.#dataEnd += envelopeBytes;
    this.#openChunkFrameBytes += envelopeBytes;
    this.#bytes += envelopeBytes + bytes;
    for (const part of parts) {
      if (part.length >= zeroCopyBytesMin) this.#pushZeroCopy(part);
      else if (part.length > 0) this.#pushCopy(part);
    }
    if (this.#dataEnd > this.#chunkStart) return;
    // The frame ended with a zero-copy part, so mark that part's chunk as the end of the frame.
    const last = this.#chunks.at(-1);
    if (last !== undefined) last.endsFrame = true;
  }

  pushControl(type: number, channel: number, body: Uint8Array): void {
    const bytes = envelopeBytes + body.length;
    const slab = this.#reserve(bytes);
    writeEnvelope(slab, this.#dataEnd, type, channel, body.length);
    slab.set(body, this.#dataEnd + envelopeBytes);
    this.#dataEnd += bytes;
    this.#bytes += bytes;
  }

  /** Appends a control message whose body is a single number, such as a ping. */
  pushNumericControl(type: NumberType, number: number): void {
    const bytes = envelopeBytes + numberBodyBytes;
    const slab = this.#reserve(bytes);
    writeEnvelope(slab, this.#dataEnd, envelopeTypes[type], /* channel */ 0, numberBodyBytes);
    writeU32(slab, this.#dataEnd + envelopeBytes, number);
    this.#dataEnd += bytes;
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
    invariant(() => this.#bytes >= 0, 'peering-10: queued bytes are counted once');
    return this.#chunks.splice(0, count);
  }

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
    this.#dataEnd = this.#chunkStart = this.#openChunkFrameBytes = this.#bytes = 0;
    this.#startsMidFrame = false;
  }

  #pushCopy(part: Uint8Array): void {
    const slab = this.#reserve(part.length, 'mid-frame');
    slab.set(part, this.#dataEnd);
    this.#dataEnd += part.length;
    this.#openChunkFrameBytes += part.length;
  }

  #pushZeroCopy(part: Uint8Array): void {
    this.#closeChunk('keep-slab', 'mid-frame');
    const frameBytes = part.length;
    this.#chunks.push({ bytes: part, frameBytes, slab: undefined, endsFrame: false });
  }

  /** Returns a slab with `bytes` free. Pass 'mid-frame' if a frame is only partly queued. */
  #reserve(bytes: number, position: 'mid-frame' | 'frame-end' = 'frame-end'): Buffer {
    if (this.#slab !== undefined) {
      if (this.#slab.length - this.#dataEnd >= bytes) return this.#slab;
      this.#closeChunk('retire-slab', position);
    }
    this.#dataEnd = this.#chunkStart = 0;
    const isSmall = bytes <= smallSlabBytes && (this.#chunks.length === 0 || this.usesSmallSlabs);
    this.#slab = this.#slabs.acquire(isSmall ? smallSlabBytes : slabBytes);
    return this.#slab;
  }

  /** Moves the open chunk to the queue. With 'retire-slab', later data goes into a new slab. */
  #closeChunk(slabAction: 'keep-slab' | 'retire-slab', position: 'mid-frame' | 'frame-end'): void {
    const slab = this.#slab;
    if (slab === undefined) return;
    const retired = slabAction === 'retire-slab' ? slab : undefined;
    const last = this.#chunks.at(-1);
    if (this.#dataEnd > this.#chunkStart) {
      const bytes = slab.subarray(this.#chunkStart, this.#dataEnd);
      const endsFrame = position === 'frame-end';
      this.#chunks.push({ bytes, frameBytes: this.#openChunkFrameBytes, slab: retired, endsFrame });
    } else if (retired !== undefined && last !== undefined && last.slab === undefined) {
      // The open chunk is empty, so the previous chunk becomes the one that releases the slab.
      last.slab = retired;
    }
    this.#chunkStart = this.#dataEnd;
    this.#openChunkFrameBytes = 0;
    this.#startsMidFrame = position === 'mid-frame';
    if (retired !== undefined) this.#slab = undefined;
  }
}
