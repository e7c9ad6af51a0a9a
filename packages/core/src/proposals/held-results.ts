/**
 * Keeps the results and errors of executed commands until their slots are confirmed by a quorum.
 * The commands stay pending meanwhile, so they count toward the limits and can time out, but they
 * are never sent again.
 */
import { copyBytes } from '@rsl/bytes';
import type { PackedCommands } from '../api/api.ts';
import type { RslError } from '../errors/errors.ts';
import type { Slot } from '../paxos/slot.ts';
import type { PendingCommands } from './pending-commands.ts';

/** Where the outcomes of a slot's commands go. */
export type ResultSink = Pick<PendingCommands, 'reject' | 'resolveRange'> & {
  resolve(sequence: number, bytes: Uint8Array): void;
};

/** The outcomes of the commands `[first, first + count)`. */
interface Held {
  readonly slot: Slot;
  readonly first: number;
  readonly count: number;
  readonly settle: () => void;
}

export class HeldResults implements ResultSink {
  readonly #pending: PendingCommands;
  /** In the order of their slots. */
  #held: Held[] = [];
  /** The slot that is executing, if its results must be held, or else 0. */
  slot: Slot = 0;
  /** Called by `discard`. */
  onDiscard = (): void => {};

  constructor(pending: PendingCommands) {
    this.#pending = pending;
  }

  /** The last slot with a held result, or 0. */
  get lastSlot(): Slot {
    return this.#held.at(-1)?.slot ?? 0;
  }

  resolve(sequence: number, bytes: Uint8Array): void {
    const copy = copyBytes(bytes);
    this.#hold(sequence, 1, () => this.#pending.resolve(sequence, copy));
  }

  resolveRange(first: number, count: number, results: PackedCommands, firstResult = 0): void {
    const start = results.offsets[firstResult] as number;
    const offsets = new Uint32Array(count + 1);
    for (let i = 1; i <= count; i += 1)
      offsets[i] = (results.offsets[firstResult + i] as number) - start;
    const bytes = copyBytes(results.bytes, start, start + (offsets[count] as number));
    this.#hold(first, count, () => this.#pending.resolveRange(first, count, { bytes, offsets }));
  }

  reject(sequence: number, error: RslError): void {
    this.#hold(sequence, 1, () => this.#pending.reject(sequence, error));
  }

  #hold(first: number, count: number, settle: () => void): void {
    this.#pending.setHeld(first, count, true);
    this.#held.push({ slot: this.slot, first, count, settle });
  }

  /** Passes on the outcomes of the slots up to `through`. */
  release(through: Slot): void {
    if (this.#held.length === 0) return;
    const end = this.#held.findIndex(({ slot }) => slot > through);
    for (const { count, first, settle } of this.#held.splice(0, end < 0 ? Infinity : end)) {
      this.#pending.setHeld(first, count, false);
      settle();
    }
  }

  /** Frees the outcomes whose callers have all left. */
  prune(): void {
    if (this.#held.length === 0) return;
    this.#held = this.#held.filter(({ count, first }) => {
      for (let s = first; s < first + count; s += 1) if (this.#pending.isPending(s)) return true;
      return false;
    });
  }

  /** Forgets the outcomes, whose commands then count as sent and unanswered. */
  discard(): void {
    for (const { count, first } of this.#held.splice(0)) this.#pending.setHeld(first, count, false);
    this.onDiscard();
  }
}
