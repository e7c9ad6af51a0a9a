import { EventEmitter } from 'node:events';
import { FrameError } from '@rsl/core';
import type { SocketLike } from '@rsl/peering';
import type { NativeNetwork } from './native.ts';
import type { Opener, Sealer } from './seal.ts';

/** What is to be sent, and who waits for that. */
interface Piece {
  readonly bytes: Uint8Array;
  readonly taken: (() => void) | undefined;
}

/** Whoever reads a wire; a connection is one. */
export interface SocketReader {
  /** The bytes are valid only during the call. */
  receive(bytes: Uint8Array): void;
  /** What came is not of a peer: the reader ends the wire. */
  reportViolation(error: FrameError): void;
}

/** Encrypts both ways. */
export interface SealState {
  readonly sealer: Sealer;
  readonly opener: Opener;
  /** The most that one message holds of what is sealed. */
  readonly plaintextBytesMax: number;
}

/**
 * One lane of a network, as a connection wants it: what is written waits for credits of the other
 * side, and what comes holds its slot, and so a credit, while nobody reads.
 */
export class RdmaSocket extends EventEmitter implements SocketLike {
  readonly remoteAddress: string;
  reader: SocketReader | undefined;
  /** Our dial was accepted. Throws FrameError if it was not by a peer. */
  acceptHandler: () => void = () => {};
  /** Takes the next message, before its reader: the proof of a key. Throws FrameError. */
  proofHandler: ((bytes: Uint8Array) => void) | undefined;
  seal: SealState | undefined;
  readonly #network: NativeNetwork;
  #lane: number | undefined;
  #isOpen = false;
  #over = false;
  #pieces: Piece[] = [];
  /** Of the first piece: what is sent already; and what was sealed of it and not taken. */
  #from = 0;
  #sealed: { readonly onMessage: Uint8Array; readonly bytes: number } | undefined;
  #corked = 0;
  #ending = false;
  readonly #ends = new Set<'ours' | 'theirs'>();
  #paused = false;
  /** Messages that came while nobody read, by their place in the slab; the end is undefined. */
  #kept: (Uint8Array | undefined)[] = [];
  writableLength = 0;

  constructor(network: NativeNetwork, remoteAddress: string) {
    super();
    this.#network = network;
    this.remoteAddress = remoteAddress;
  }

  get lane(): number | undefined {
    return this.#lane;
  }

  /** It has a lane: being dialed, or asking. */
  set lane(lane: number) {
    this.#lane = lane;
  }

  get isClosed(): boolean {
    return this.#over;
  }

  /** The other side is known: what was written leaves. */
  markOpen(): void {
    this.#isOpen = true;
    this.#send();
  }

  write(bytes: Uint8Array, taken?: () => void): void {
    if (this.#over || this.#ending) return;
    this.#pieces.push({ bytes, taken });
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
    // Never within the call: whoever resumes is in the middle of something.
    process.nextTick(() => this.#readKept());
  }

  end(): void {
    this.#ending = true;
    this.#send();
  }

  destroy(): void {
    if (this.#over) return;
    if (this.#lane !== undefined) this.#network.closeLane(this.#lane);
    this.#close();
  }

  /** Ends it for a reason that its connection is told. */
  fail(error: Error): void {
    if (this.#over) return;
    this.emit('error', error);
    this.destroy();
  }

  // What its lane tells.

  onEstablished(): void {
    this.#guarded(() => this.acceptHandler());
  }

  /** There is room again for what did not leave. */
  onWritable(): void {
    this.#send();
  }

  /** 'kept' if the slot is not free yet. */
  onMessage(bytes: Uint8Array): 'retained' | 'done' {
    if (this.#over) return 'done';
    if (this.#paused || this.#kept.length > 0) {
      this.#kept.push(bytes);
      return 'retained';
    }
    this.#read(bytes);
    return 'done';
  }

  onRemoteEnd(): void {
    if (this.#paused || this.#kept.length > 0) this.#kept.push(undefined);
    else this.#noteEnd('theirs');
  }

  /** The other side has all that we had to say. */
  onFinish(): void {
    this.#noteEnd('ours');
  }

  /** The lane is gone. */
  onClose(error: Error | undefined): void {
    if (this.#over) return;
    if (error !== undefined) this.emit('error', error);
    this.#close();
  }

  #noteEnd(whose: 'ours' | 'theirs'): void {
    if (this.#over) return;
    this.#ends.add(whose);
    if (whose === 'theirs') this.emit('end');
    if (this.#ends.size === 2) this.destroy();
  }

  #close(): void {
    if (this.#over) return;
    this.#over = true;
    this.#pieces = [];
    this.#kept = [];
    this.writableLength = 0;
    process.nextTick(() => this.emit('close'));
  }

  #read(bytes: Uint8Array): void {
    this.#guarded(() => {
      const { proofHandler, seal } = this;
      this.proofHandler = undefined;
      if (proofHandler !== undefined) proofHandler(bytes);
      else this.reader?.receive(seal === undefined ? bytes : seal.opener.open(bytes));
    });
  }

  #guarded(act: () => void): void {
    try {
      act();
    } catch (error) {
      if (!(error instanceof FrameError)) throw error;
      this.reader?.reportViolation(error);
    }
  }

  #readKept(): void {
    while (!this.#paused && !this.#over && this.#kept.length > 0) {
      const bytes = this.#kept[0];
      if (bytes === undefined) this.#noteEnd('theirs');
      else this.#read(bytes);
      // After it was read: what comes meanwhile waits behind it.
      this.#kept.shift();
      if (bytes !== undefined && !this.#over && this.#lane !== undefined) {
        this.#network.release(this.#lane, bytes.byteOffset);
      }
    }
  }

  #send(): void {
    const lane = this.#lane;
    if (lane === undefined || !this.#isOpen || this.#over) return;
    for (let first = this.#pieces[0]; first !== undefined; first = this.#pieces[0]) {
      const taken = this.#sendSome(lane, first.bytes);
      this.#from += taken;
      this.writableLength -= taken;
      if (this.#from < first.bytes.length) {
        if (taken === 0 || this.seal === undefined) return;
        continue;
      }
      this.#pieces.shift();
      this.#from = 0;
      // Never within `write`: the one who writes is not done with it.
      if (first.taken !== undefined) process.nextTick(first.taken);
    }
    if (!this.#ending) return;
    this.#isOpen = false;
    this.#network.end(lane);
  }

  /** How many bytes of the piece have left. */
  #sendSome(lane: number, bytes: Uint8Array): number {
    const { seal } = this;
    if (seal === undefined) return this.#network.send(lane, bytes, this.#from);
    // Sealed once, whenever it leaves: its number is its place among all messages.
    const part = bytes.subarray(this.#from, this.#from + seal.plaintextBytesMax);
    const sealed = this.#sealed ?? { onMessage: seal.sealer.seal(part), bytes: part.length };
    const isTaken = this.#network.send(lane, sealed.onMessage, 0) > 0;
    this.#sealed = isTaken ? undefined : sealed;
    return isTaken ? sealed.bytes : 0;
  }
}
