/**
 * Retains the most recently executed slots, up to `streamBytesMax` bytes, for `Replica.executed`
 * streams. A slow reader neither blocks the replica nor makes it retain more slots.
 *
 * IDs such as (P7) refer to rules in docs/internals/protocol.md.
 */
import { ensures, requires } from '@rsl/contracts';
import { OverloadedError, RslError, StreamBehindError } from '../errors/errors.ts';
import type { Limits } from '../limits.ts';
import { SlotQueue } from '../paxos/learning/slot-queue.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Value } from '../paxos/value.ts';
import type { SlotNotes } from '../ports/state-machine.ts';

export interface RetainedSlot {
  readonly slot: Slot;
  /** Replicated time after this slot: the highest timestamp of any batch executed so far. */
  readonly timeMs: number;
  /** The batch of commands decided in this slot, or undefined if none of them executed. */
  readonly value: Value | undefined;
  /**
   * The indexes in the batch of the commands that the state machine executed, or undefined if it
   * executed all of them. Excludes duplicates, rejected commands, and the library's own commands,
   * such as opening a session.
   */
  readonly positions: Uint32Array | undefined;
  readonly notes?: SlotNotes | undefined;
}

/** The approximate memory used per slot, excluding its value. */
const slotOverheadBytes = 256;

export class ExecutedSlots {
  readonly #limits: Pick<Limits, 'streamBytesMax' | 'pendingCallsMax'>;
  readonly #slots = new SlotQueue<RetainedSlot>(/* nextSlot */ 1);
  readonly #waiters = new Set<() => void>();
  #wasLastSlotAwaited = false;
  #bytes = 0;
  /** This process has not executed the slots up to this one. */
  #skippedThrough: Slot = 0;
  isClosed = false;
  /** The error with which streams fail, if the replica has failed. */
  failure: RslError | undefined;

  constructor(limits: Pick<Limits, 'streamBytesMax' | 'pendingCallsMax'>) {
    this.#limits = limits;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get waiterCount(): number {
    return this.#waiters.size;
  }

  /**
   * True if a stream is waiting for a slot. Also true if a stream was waiting when the latest slot
   * was added, because that stream will soon wait for the next slot.
   */
  get hasReaders(): boolean {
    return this.#waiters.size > 0 || this.#wasLastSlotAwaited;
  }

  /** The oldest retained slot, or the next slot to execute if none is retained. */
  get firstSlot(): Slot {
    return this.#slots.firstSlot;
  }

  /** Discards all slots. The next one added must be `slot + 1`. */
  reset(slot: Slot): void {
    this.#slots.reset(slot + 1);
    this.#bytes = 0;
  }

  /**
   * Like `reset`, but also wakes the waiting streams. A stream fails if it still needs `slot` or an
   * earlier slot.
   */
  skipThrough(slot: Slot): void {
    this.reset(slot);
    this.#skippedThrough = slot;
    this.#wake();
  }

  add(entry: RetainedSlot): void {
    const slots = this.#slots;
    requires(() => entry.slot === slots.nextSlot, 'retained-1: slots are added in order (P7)');
    slots.push(entry);
    this.#bytes += retainedBytesOf(entry);
    // Always keep the newest slot, however large, so that a reader that keeps up misses nothing.
    while (this.#bytes > this.#limits.streamBytesMax && slots.size > 1)
      this.#bytes -= retainedBytesOf(slots.shift());
    ensures(
      () => this.#bytes <= this.#limits.streamBytesMax || slots.firstSlot === entry.slot,
      'retained-2: the byte limit holds unless only the newest slot is retained',
    );
    this.#wasLastSlotAwaited = this.#waiters.size > 0;
    if (this.#wasLastSlotAwaited) this.#wake();
  }

  /**
   * Returns the retained slot, or undefined if it has not executed yet. Throws RSL_STREAM_BEHIND if
   * it was evicted, and RSL_CLOSED if the replica has failed.
   */
  at(slot: Slot): RetainedSlot | undefined {
    if (this.failure !== undefined) throw this.failure;
    if (slot < this.firstSlot)
      throw new StreamBehindError(slot, this.firstSlot, slot <= this.#skippedThrough);
    return this.#slots.at(slot);
  }

  /** Resolves when a slot executes, the signal aborts, or the replica stops. */
  waitForChange(signal: AbortSignal | undefined): Promise<void> {
    const { pendingCallsMax } = this.#limits;
    if (this.#waiters.size >= pendingCallsMax) {
      const reason = `too many waiting streams (pendingCallsMax = ${pendingCallsMax})`;
      return Promise.reject(
        new OverloadedError('pendingCallsMax', `${reason}; close some of them`),
      );
    }
    return new Promise((resolve) => {
      const wake = (): void => {
        this.#waiters.delete(wake);
        signal?.removeEventListener('abort', wake);
        resolve();
      };
      this.#waiters.add(wake);
      signal?.addEventListener('abort', wake);
    });
  }

  close(cause: RslError | undefined): void {
    this.isClosed = true;
    if (cause !== undefined) {
      const message = `the replica stopped: ${cause.message}; resume on another replica`;
      this.failure = new RslError('RSL_CLOSED', message, { cause });
    }
    this.reset(this.#slots.nextSlot - 1);
    this.#wake();
  }

  #wake(): void {
    for (const wake of this.#waiters) wake();
  }
}

export const retainedBytesOf = ({ notes, positions, value }: RetainedSlot): number =>
  slotOverheadBytes +
  (value?.bytes.length ?? 0) +
  (positions?.byteLength ?? 0) +
  (notes?.bytes ?? 0);
