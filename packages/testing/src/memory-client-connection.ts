/** One side of an in-memory client connection, with flow control and ordered delivery. */
import type { Clock } from '@rsl/core';
import {
  type ClientConnection,
  type ClientConnectionEvents,
  type ClientTransportLimits,
  realTimers,
} from '@rsl/core/protocol';
import { concatBytes } from './concat-bytes.ts';

/** The clock and limits of the process that owns one side of a connection. */
export interface ConnectionProcess {
  readonly clock: Clock | undefined;
  readonly limits: ClientTransportLimits;
}

/** A frame or a control event (connect, open or close) in flight. */
interface InFlightItem {
  readonly bytes: number;
  arrived: boolean;
  readonly run: () => void;
}

const noBytes = new Uint8Array(0);

export class MemoryClientConnection implements ClientConnection {
  readonly remote: string;
  onClosed: () => void = () => {};
  readonly #process: ConnectionProcess;
  #frameBytesMax: number;
  #other: MemoryClientConnection | undefined;
  #handlers: ClientConnectionEvents | undefined;
  /** The items that this side has sent and that have not been delivered yet. */
  #inFlight: InFlightItem[] = [];
  #queuedBytes = 0;
  /**
   * The size of the largest frame refused by `send`, or 0. The `drain` event is not emitted until
   * the queue has room for that frame.
   */
  #refusedBytes = 0;
  #isOpen = false;
  #isPaused = false;
  #isClosed = false;
  #isDelivering = false;

  constructor(remote: string, process: ConnectionProcess) {
    this.#process = process;
    this.remote = remote;
    this.#frameBytesMax = process.limits.frameBytesMax;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  get queuedBytes(): number {
    return this.#isClosed ? 0 : this.#queuedBytes;
  }

  setEventHandlers(handlers: ClientConnectionEvents): void {
    this.#handlers = handlers;
  }

  /** Connects the two sides. This side opens immediately, and `other` after a network delay. */
  pairWith(other: MemoryClientConnection, onOpen: () => void): void {
    this.#other = other;
    other.#other = this;
    const frameBytesMax = Math.min(this.#frameBytesMax, other.#frameBytesMax);
    this.#frameBytesMax = frameBytesMax;
    this.#isOpen = true;
    this.transmitControl(() => {
      if (other.#isClosed) return;
      other.#frameBytesMax = frameBytesMax;
      other.#isOpen = true;
      onOpen();
    });
  }

  send(parts: readonly Uint8Array[]): boolean {
    const bytes = parts.reduce((sum, part) => sum + part.length, 0);
    if (bytes === 0 || bytes > this.#frameBytesMax) {
      throw new RangeError(`expected a frame of 1 to ${this.#frameBytesMax} bytes, got ${bytes}`);
    }
    const other = this.#other;
    if (this.#isClosed || !this.#isOpen || other === undefined) return false;
    if (this.#queuedBytes + bytes > this.#process.limits.sendQueueBytesMax) {
      // Check for `drain` once even if no delivery follows. Each delivery also checks.
      if (this.#refusedBytes === 0) this.#defer(() => this.#emitDrainIfDue());
      this.#refusedBytes = Math.max(this.#refusedBytes, bytes);
      return false;
    }
    const frame = concatBytes(parts, bytes);
    this.#queuedBytes += bytes;
    this.#transmit(frame, () => other.#receive(frame));
    return true;
  }

  /** Sends a connect, open or close event, in order with frames. `run` is called on delivery. */
  transmitControl(run: () => void): void {
    this.#transmit(noBytes, run);
  }

  pause(): void {
    if (this.#isOpen) this.#isPaused = true;
  }

  resume(): void {
    const other = this.#other;
    if (!this.#isPaused || other === undefined) return;
    this.#isPaused = false;
    this.#defer(() => other.#deliverArrived());
  }

  close(): void {
    const other = this.#other;
    if (!this.#markClosed()) return;
    if (other !== undefined) this.transmitControl(() => other.fail(undefined));
  }

  /** Closes this side and emits `closed`. `error` is undefined if the other side closed first. */
  fail(error: Error | undefined): void {
    if (!this.#markClosed()) return;
    this.#inFlight = [];
    this.#handlers?.closed(error);
  }

  /** Closes both sides at once and drops everything in flight. */
  reset(error: Error): void {
    const other = this.#other;
    this.fail(error);
    if (other !== undefined) other.fail(error);
  }

  #markClosed(): boolean {
    if (this.#isClosed) return false;
    this.#isClosed = true;
    this.onClosed();
    // If this side was paused, flush the other side's queued items, which would otherwise stay
    // queued forever.
    const other = this.#other;
    if (this.#isPaused && other !== undefined) {
      this.#defer(() => other.#deliverArrived());
    }
    return true;
  }

  #defer(run: () => void): void {
    const { clock } = this.#process;
    if (clock === undefined) realTimers.setImmediate(run);
    else clock.defer(run);
  }

  #transmit(frame: Uint8Array, run: () => void): void {
    const item: InFlightItem = { bytes: frame.length, arrived: false, run };
    this.#inFlight.push(item);
    this.#defer(() => {
      item.arrived = true;
      this.#deliverArrived();
    });
  }

  /** Delivers items in the order sent, stopping at the first that has not arrived. */
  #deliverArrived(): void {
    if (this.#isDelivering) return;
    this.#isDelivering = true;
    try {
      for (let item = this.#nextDeliverable(); item !== undefined; item = this.#nextDeliverable()) {
        this.#inFlight.shift();
        this.#queuedBytes -= item.bytes;
        item.run();
      }
    } finally {
      this.#isDelivering = false;
    }
    this.#emitDrainIfDue();
  }

  #nextDeliverable(): InFlightItem | undefined {
    const item = this.#inFlight[0];
    const other = this.#other;
    if (item?.arrived !== true) return undefined;
    return other !== undefined && other.#isPaused && !other.#isClosed ? undefined : item;
  }

  #receive(frame: Uint8Array): void {
    if (this.#isClosed) return;
    try {
      this.#handlers?.frame(frame);
    } catch (error) {
      const other = this.#other;
      this.fail(error instanceof Error ? error : new Error(String(error)));
      if (other !== undefined) this.transmitControl(() => other.fail(undefined));
    }
  }

  #emitDrainIfDue(): void {
    const { sendQueueBytesMax } = this.#process.limits;
    if (this.#refusedBytes === 0 || this.#isClosed) return;
    if (this.#queuedBytes > sendQueueBytesMax / 2) return;
    if (this.#queuedBytes + this.#refusedBytes > sendQueueBytesMax) return;
    this.#refusedBytes = 0;
    this.#handlers?.drain();
  }
}
