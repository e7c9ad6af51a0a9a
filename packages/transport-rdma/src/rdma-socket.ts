/**
 * Presents one RDMA queue pair, called a lane, as a socket. Sending requires a free receive buffer
 * at the peer. A paused socket does not release its receive buffers, which applies backpressure.
 */
import { EventEmitter } from 'node:events';
import { ensures, requires } from '@rsl/contracts';
import { isRslError, type RslError } from '@rsl/core';
import { realTimers } from '@rsl/core/protocol';
import type { SocketLike } from '@rsl/peering';
import type { NativeNetwork } from './native.ts';
import type { Unsealer, Sealer } from './seal.ts';

interface PendingWrite {
  readonly bytes: Uint8Array;
  readonly callback: (() => void) | undefined;
}

/** Consumes a socket's data. Implemented by `Connection`. */
export interface SocketReader {
  /** Handles received bytes, which are valid only during the call. */
  receive(bytes: Uint8Array): void;
  /** Called when the peer violates the protocol. The reader must close the socket. */
  reportViolation(error: RslError): void;
}

/** The ciphers of an encrypted connection. `sealer` encrypts and `unsealer` decrypts. */
export interface Encryption {
  readonly sealer: Sealer;
  readonly unsealer: Unsealer;
  /** The most plaintext that fits in one message. */
  readonly plaintextBytesMax: number;
}

export class RdmaSocket extends EventEmitter implements SocketLike {
  readonly remoteAddress: string;
  /** The native addon's ID for the lane, set when dialing starts or a connect request arrives. */
  lane: number | undefined;
  reader: SocketReader | undefined;
  /**
   * Called when our connect request is accepted. Throws RSL_FRAME_INVALID if the reply is invalid.
   */
  acceptHandler: () => void = () => {};
  /**
   * If set, the next message goes to this handler instead of `reader`. The handler throws
   * RSL_FRAME_INVALID unless the message proves that the peer has the shared key.
   */
  proofHandler: ((bytes: Uint8Array) => void) | undefined;
  encryption: Encryption | undefined;
  readonly #network: NativeNetwork;
  #isOpen = false;
  #closed = false;
  #writes: PendingWrite[] = [];
  /** How many bytes of the first pending write have been sent. */
  #writeOffset = 0;
  /** An encrypted message that is waiting to be sent. */
  #unsentEncrypted: { readonly message: Uint8Array; readonly plaintextBytes: number } | undefined;
  #corkDepth = 0;
  #ending = false;
  readonly #endedSides = new Set<'local' | 'remote'>();
  #paused = false;
  /** Messages received while paused, still in receive buffers. `undefined` marks end of stream. */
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

  /** Called when the handshake is complete, so that sending can start. */
  markOpen(): void {
    this.#isOpen = true;
    this.#send();
  }

  write(bytes: Uint8Array, callback?: () => void): void {
    if (this.#closed || this.#ending) return;
    this.#writes.push({ bytes, callback });
    this.writableLength += bytes.length;
    if (this.#corkDepth === 0) this.#send();
  }

  cork(): void {
    this.#corkDepth += 1;
  }

  uncork(): void {
    this.#corkDepth -= 1;
    if (this.#corkDepth === 0) this.#send();
  }

  pause(): void {
    this.#paused = true;
  }

  resume(): void {
    if (!this.#paused) return;
    this.#paused = false;
    // Deliver asynchronously, to avoid reentering the caller.
    realTimers.nextTick(() => this.#deliverRetained());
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

  /**
   * Delivers a message, or queues it and returns 'retained'. The caller must not reuse the buffer
   * of a retained message.
   */
  onMessage(bytes: Uint8Array): 'retained' | 'done' {
    if (this.#closed) return 'done';
    requires(
      () => !this.#endedSides.has('remote') && !this.#retained.includes(undefined),
      'rdma-socket-1: no message follows the end of the stream',
    );
    requires(
      () => this.#retained.every((other) => other?.byteOffset !== bytes.byteOffset),
      'rdma-socket-2: the buffer of a retained message is not reused',
    );
    if (this.#paused || this.#retained.length > 0) {
      this.#retained.push(bytes);
      return 'retained';
    }
    this.#deliver(bytes);
    return 'done';
  }

  onRemoteEnd(): void {
    if (this.#paused || this.#retained.length > 0) this.#retained.push(undefined);
    else this.#markEnded('remote');
  }

  /** Called when the peer has received everything up to our end of stream. */
  onFinish(): void {
    requires(
      () => this.#ending && this.#writes.length === 0,
      'rdma-socket-3: our stream finishes only after its end, and after all writes',
    );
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
    realTimers.nextTick(() => this.emit('close'));
  }

  #deliver(bytes: Uint8Array): void {
    this.#catchViolation(() => {
      const { proofHandler, encryption } = this;
      this.proofHandler = undefined;
      if (proofHandler !== undefined) proofHandler(bytes);
      else
        this.reader?.receive(encryption === undefined ? bytes : encryption.unsealer.unseal(bytes));
    });
  }

  #catchViolation(action: () => void): void {
    try {
      action();
    } catch (error) {
      if (!isRslError(error, 'RSL_FRAME_INVALID')) throw error;
      this.reader?.reportViolation(error);
    }
  }

  #deliverRetained(): void {
    while (!this.#paused && !this.#closed && this.#retained.length > 0) {
      const bytes = this.#retained[0];
      if (bytes === undefined) this.#markEnded('remote');
      else this.#deliver(bytes);
      // Shift only after delivery, so that messages arriving meanwhile queue up after this one.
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
        // Without encryption, a partial send means that the lane is full. With encryption,
        // `#sendSome` sends one message at a time, so continue until it sends nothing.
        const isLaneFull = sentBytes === 0 || this.encryption === undefined;
        if (isLaneFull) return; // Wait for `onWritable`.
        continue;
      }
      this.#writes.shift();
      this.#writeOffset = 0;
      // Like `net.Socket`, never call back from inside `write`.
      if (first.callback !== undefined) realTimers.nextTick(first.callback);
    }
    if (!this.#ending) return;
    this.#isOpen = false;
    this.#network.end(lane);
  }

  /** Sends part of `bytes`, starting at `#writeOffset`. Returns the number of bytes consumed. */
  #sendSome(lane: number, bytes: Uint8Array): number {
    const { encryption } = this;
    if (encryption === undefined) return this.#network.send(lane, bytes, this.#writeOffset);
    // Encrypt each message only once, even if the send is retried: encrypting advances the nonce.
    const part = bytes.subarray(
      this.#writeOffset,
      this.#writeOffset + encryption.plaintextBytesMax,
    );
    const sealed = this.#unsentEncrypted ?? {
      message: encryption.sealer.seal(part),
      plaintextBytes: part.length,
    };
    const sentBytes = this.#network.send(lane, sealed.message, /* offset */ 0);
    const isSent = sentBytes > 0;
    ensures(
      () => sentBytes === sealed.message.length,
      'rdma-socket-4: an encrypted message is sent whole or not at all',
      () => isSent,
    );
    this.#unsentEncrypted = isSent ? undefined : sealed;
    return isSent ? sealed.plaintextBytes : 0;
  }
}
