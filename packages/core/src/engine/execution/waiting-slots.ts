/**
 * The decided slots that wait for the state machine, however many they are. The newest values stay
 * in memory, up to `cacheBytesMax`. An older value is read back from the log when its turn comes.
 * The log still has it, because only executed slots and those of a loaded snapshot are truncated.
 *
 * IDs such as (P7) refer to rules in docs/internals/protocol.md.
 */
import { requires } from '@rsl/contracts';
import { asRslError } from '../../errors/as-rsl-error.ts';
import type { RslError } from '../../errors/errors.ts';
import { missingSlotError } from '../../errors/missing-slot.ts';
import type { Limits } from '../../limits.ts';
import { ValueCache } from '../../paxos/learning/value-cache.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { Value } from '../../paxos/value.ts';
import type { LogStore, StoredValue } from '../../ports/log-store.ts';

export interface WaitingSlotsOptions {
  readonly limits: Pick<Limits, 'cacheBytesMax' | 'replyValueBytesMax'>;
  readonly log: Pick<LogStore, 'read'>;
  /** Calls `run` once the value of every slot added so far is durable in the log. */
  readonly whenDurable: (run: () => void) => void;
  /** Called when `peek` should be tried again. */
  readonly onReady: () => void;
  readonly onFailure: (error: RslError) => void;
}

export class WaitingSlots {
  readonly #options: WaitingSlotsOptions;
  readonly #newest: ValueCache;
  /** The result of the last log read. */
  #readBack: readonly StoredValue[] = [];
  #firstSlot: Slot = 1;
  #lastSlot: Slot = 0;
  /** For a later slot, the log could return an outdated vote instead of the decided value. */
  #durableThrough: Slot = 0;
  #isAwaitingDurability = false;
  #isReading = false;

  constructor(options: WaitingSlotsOptions) {
    this.#options = options;
    this.#newest = new ValueCache(this.#firstSlot, options.limits.cacheBytesMax);
  }

  get count(): number {
    return this.#lastSlot + 1 - this.#firstSlot;
  }

  /** The oldest slot that waits. Meaningless if none does. */
  get firstSlot(): Slot {
    return this.#firstSlot;
  }

  /** False if adding `value` would push an older one out of memory. */
  hasRoomFor({ bytes }: Value): boolean {
    return this.#newest.bytes + bytes.length <= this.#options.limits.cacheBytesMax;
  }

  add(slot: Slot, value: Value): void {
    if (this.count === 0) this.#restartAfter(slot - 1);
    requires(() => slot === this.#lastSlot + 1, 'waiting-1: slots are added in order (P7)');
    this.#lastSlot = slot;
    this.#newest.add(slot, value);
    // Track durability ahead of the reads. A full log completes no write until a snapshot frees
    // space, and that snapshot may need these slots to execute.
    if (this.#newest.firstSlot > this.#firstSlot) this.#trackDurability();
  }

  /** Returns the value of `firstSlot`. If it is not in memory, starts to read it instead. */
  peek(): Value | undefined {
    const slot = this.#firstSlot;
    const stored = this.#readBack[slot - (this.#readBack[0]?.slot ?? 0)];
    requires(
      () => stored === undefined || stored.slot === slot,
      'waiting-2: the log returns consecutive slots (P7)',
    );
    const value = stored?.value ?? this.#newest.at(slot);
    if (value === undefined) this.#read(slot);
    return value;
  }

  /** Removes the slots up to `slot`, which have executed or are covered by a snapshot. */
  removeThrough(slot: Slot): void {
    if (slot >= this.#lastSlot) this.#restartAfter(slot);
    else if (slot >= this.#firstSlot) this.#firstSlot = slot + 1;
  }

  #restartAfter(slot: Slot): void {
    this.#firstSlot = slot + 1;
    this.#lastSlot = slot;
    this.#newest.skipThrough(slot);
    if (this.#readBack.length > 0) this.#readBack = [];
  }

  #trackDurability(): void {
    if (this.#isAwaitingDurability) return;
    this.#isAwaitingDurability = true;
    const through = this.#lastSlot;
    this.#options.whenDurable(() => {
      this.#isAwaitingDurability = false;
      this.#durableThrough = through;
      this.#options.onReady();
    });
  }

  #read(from: Slot): void {
    if (from > this.#durableThrough) return this.#trackDurability();
    if (this.#isReading) return;
    this.#isReading = true;
    const { limits, log, onFailure, onReady } = this.#options;
    const through = Math.min(this.#durableThrough, this.#newest.firstSlot - 1);
    const onEnd = (stored: readonly StoredValue[], error?: unknown): void => {
      this.#isReading = false;
      // A snapshot that was loaded meanwhile makes the read obsolete, and may have made it fail.
      if (from !== this.#firstSlot) return onReady();
      if (stored.length === 0) return onFailure(asRslError(error ?? missingSlotError(from)));
      this.#readBack = stored;
      onReady();
    };
    log.read(from, through, limits.replyValueBytesMax).then(onEnd, (error) => onEnd([], error));
  }
}
