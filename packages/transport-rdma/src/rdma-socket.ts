/**
 * Presents one RDMA queue pair, called a lane, as a socket. A write needs a credit: a free receive
 * buffer at the peer. A paused socket holds on to its receive buffers, which applies backpressure.
 */
import { EventEmitter } from 'node:events';
import { FrameError } from '@rsl/core';
import type { SocketLike } from '@rsl/peering';
import type { NativeNetwork } from './native.ts';
import type { Opener, Sealer } from './seal.ts';

interface PendingWrite {
  readonly bytes: Uint8Array;
  readonly callback: (() => void) | undefined;
}

/** Consumes a socket's data. Implemented by `Connection`. */
export interface SocketReader {
  /** The bytes are valid only during the call. */
  receive(bytes: Uint8Array): void;
  /** The peer violated the protocol. The reader must close the socket. */
  reportViolation(error: FrameError): void;
}

/** The ciphers of a connection that encrypts (seals) its messages. */
export interface SealState {
  readonly sealer: Sealer;
  readonly opener: Opener;
  /** The most plaintext that fits in one message. */
  readonly plaintextBytesMax: number;
}

export class RdmaSocket extends EventEmitter implements SocketLike {
  readonly remoteAddress: string;
  /** Assigned when dialing starts or a connect request arrives. */
  lane: number | undefined;
  reader: SocketReader | undefined;
  /** Called when our connect request is accepted. Throws FrameError if the reply is invalid. */
  acceptHandler: () => void = () => {};
  /** If set, gets the next message, which proves the peer has the shared key. Throws FrameError. */
  proofHandler: ((bytes: Uint8Array) => void) | undefined;
  seal: SealState | undefined;
  readonly #network: NativeNetwork;
  #isOpen = false;
  #closed = false;
  #writes: PendingWrite[] = [];
  /** How many bytes of the first pending write have been sent. */
  #writeOffset = 0;
  /** A sealed message that the addon has not accepted yet, and its plaintext length. */
  #pendingSealed: { readonly message: Uint8Array; readonly bytes: number } | undefined;
  #corked = 0;
  #ending = false;
  readonly #endedSides = new Set<'local' | 'remote'>();
  #paused = false;
  /** Messages received while paused, still in their buffers. `undefined` is the end of stream. */
  #retained: (Uint8Array | undefined)[] = [];
  writableLength = 0;

  constructor(network: NativeNetwork, remoteAddress: string) {
    super();
    this.#network = network;
    this.remoteAddress = remoteAddress;
  }

  get isClosed(): boolean {
    return this.#closed;
  }

  /** Starts sending, once the handshake is complete. */
  markOpen(): void {
    this.#isOpen = true;
    this.#send();
  }

  write(bytes: Uint8Array, callback?: () => void): void {
    if (this.#closed || this.#ending) return;
    this.#writes.push({ bytes, callback });
    this.writableLength += bytes.length;
    if (this.#corked === 0) this.#send();
  }

  cork(): void {
    this.#corked += 1;
  }

  uncork(): void {
    this.#corked -= 1;
    if (this.#corked === 0) this.#send();
  }

  pause(): void {
    this.#paused = true;
  }

  resume(): void {
    if (!this.#paused) return;
    this.#paused = false;
    // Deliver asynchronously, to avoid reentering the caller.
    process.nextTick(() => this.#readRetained());
  }

  end(): void {
    this.#ending = true;
    this.#send();
  }

  destroy(): void {
    if (this.#closed) return;
    if (this.lane !== undefined) this.#network.closeLane(this.lane);
    this.#close();
  }

  fail(error: Error): void {
    if (this.#closed) return;
    this.emit('error', error);
    this.destroy();
  }

  // Events from the lane.

  onEstablished(): void {
    this.#catchViolation(() => this.acceptHandler());
  }

  onWritable(): void {
    this.#send();
  }

  /** Returns 'retained' if the message was queued, so that its buffer must not be reused yet. */
  onMessage(bytes: Uint8Array): 'retained' | 'done' {
    if (this.#closed) return 'done';
    if (this.#paused || this.#retained.length > 0) {
      this.#retained.push(bytes);
      return 'retained';
    }
    this.#read(bytes);
    return 'done';
  }

  onRemoteEnd(): void {
    if (this.#paused || this.#retained.length > 0) this.#retained.push(undefined);
    else this.#markEnded('remote');
  }

  /** The peer has received everything up to our end of stream. */
  onFinish(): void {
    this.#markEnded('local');
  }

  onClose(error: Error | undefined): void {
    if (this.#closed) return;
    if (error !== undefined) this.emit('error', error);
    this.#close();
  }

  #markEnded(side: 'local' | 'remote'): void {
    if (this.#closed) return;
    this.#endedSides.add(side);
    if (side === 'remote') this.emit('end');
    if (this.#endedSides.size === 2) this.destroy();
  }

  #close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#writes = [];
    this.#retained = [];
    this.writableLength = 0;
    process.nextTick(() => this.emit('close'));
  }

  #read(bytes: Uint8Array): void {
    this.#catchViolation(() => {
      const { proofHandler, seal } = this;
      this.proofHandler = undefined;
      if (proofHandler !== undefined) proofHandler(bytes);
      else this.reader?.receive(seal === undefined ? bytes : seal.opener.open(bytes));
    });
  }

  #catchViolation(action: () => void): void {
    try {
      action();
    } catch (error) {
      if (!(error instanceof FrameError)) throw error;
      this.reader?.reportViolation(error);
    }
  }

  #readRetained(): void {
    while (!this.#paused && !this.#closed && this.#retained.length > 0) {
      const bytes = this.#retained[0];
      if (bytes === undefined) this.#markEnded('remote');
      else this.#read(bytes);
      // Shift only after reading, so that messages arriving meanwhile queue up after this one.
      this.#retained.shift();
      if (bytes !== undefined && !this.#closed && this.lane !== undefined) {
        this.#network.release(this.lane, bytes.byteOffset);
      }
    }
  }

  #send(): void {
    const { lane } = this;
    if (lane === undefined || !this.#isOpen || this.#closed) return;
    for (let first = this.#writes[0]; first !== undefined; first = this.#writes[0]) {
      const sentBytes = this.#sendSome(lane, first.bytes);
      this.#writeOffset += sentBytes;
      this.writableLength -= sentBytes;
      if (this.#writeOffset < first.bytes.length) {
        if (sentBytes === 0 || this.seal === undefined) return;
        continue;
      }
      this.#writes.shift();
      this.#writeOffset = 0;
      // Like `net.Socket`, never call back from inside `write`.
      if (first.callback !== undefined) process.nextTick(first.callback);
    }
    if (!this.#ending) return;
    this.#isOpen = false;
    this.#network.end(lane);
  }

  /** Sends from the current offset and returns the number of bytes consumed. */
  #sendSome(lane: number, bytes: Uint8Array): number {
    const { seal } = this;
    if (seal === undefined) return this.#network.send(lane, bytes, this.#writeOffset);
    // Seal each message only once, even if the send is retried: sealing advances the nonce.
    const part = bytes.subarray(this.#writeOffset, this.#writeOffset + seal.plaintextBytesMax);
    const sealed = this.#pendingSealed ?? { message: seal.sealer.seal(part), bytes: part.length };
    const isSent = this.#network.send(lane, sealed.message, 0) > 0;
    this.#pendingSealed = isSent ? undefined : sealed;
    return isSent ? sealed.bytes : 0;
  }
}
