/**
 * Holds back what a caller has learned from a slot until the engine releases that slot. The engine
 * does so once a quorum has recorded the same outcomes, or at once if the members' runtimes (the
 * version of Node, the time zone and so on) are equal.
 */
import { isRslError, RslError } from '../../errors/errors.ts';
import type { Limits } from '../../limits.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { HeldResults } from '../../proposals/held-results.ts';
import { ReadBarriers } from './read-barriers.ts';

/** Explains a timeout of a command or read whose answer was held. */
export const unconfirmedText =
  'No quorum has recorded the same results as this replica, which holds its answers until then ' +
  "while the members' runtimes differ or are unknown; see `rsl status`";

export class AnswerGate {
  readonly #results: HeldResults;
  readonly #reads: ReadBarriers;
  #releasedThrough: Slot = 0;
  #lastReadSlot: Slot = 0;

  constructor(results: HeldResults, limits: Limits) {
    this.#results = results;
    this.#reads = new ReadBarriers(limits);
    results.onDiscard = () => this.#onStateReplaced();
  }

  /** The last slot for which an answer waits, or 0. */
  get awaitedSlot(): Slot {
    return Math.max(this.#results.lastSlot, this.#reads.waiterCount > 0 ? this.#lastReadSlot : 0);
  }

  /** A slot that is not held releases all earlier slots too. */
  beforeSlot(slot: Slot, isHeld: boolean): void {
    this.#results.slot = isHeld && slot > this.#releasedThrough ? slot : 0;
    if (!isHeld) this.release(slot);
  }

  release(through: Slot): void {
    if (through <= this.#releasedThrough) return;
    this.#releasedThrough = through;
    this.#results.release(through);
    if (this.#reads.waiterCount > 0) this.#reads.resolveThrough(through);
  }

  isReleased(slot: Slot): boolean {
    return slot <= this.#releasedThrough;
  }

  /** Waits for the release of `slot`, which the state includes. */
  async wait(slot: Slot, deadlineMs: number, signal: AbortSignal | undefined): Promise<void> {
    this.#lastReadSlot = slot;
    try {
      await this.#reads.waitForSlot(slot, deadlineMs, signal);
    } catch (error) {
      if (!isRslError(error, 'RSL_SLOT_NOT_REACHED')) throw error;
      throw new RslError('RSL_NOT_LEADER', `the read timed out. ${unconfirmedText}`);
    }
  }

  expire(nowMs: number): void {
    this.#results.prune();
    if (this.#reads.waiterCount > 0) this.#reads.expire(nowMs);
  }

  /** A later confirmation would be about the snapshot's state, not the one that was read. */
  #onStateReplaced(): void {
    if (this.#reads.waiterCount === 0) return;
    const message = 'a snapshot replaced the state before the read was confirmed; try again';
    this.rejectReads(new RslError('RSL_NOT_LEADER', message));
  }

  rejectReads(error: RslError): void {
    this.#reads.rejectAll(error);
  }
}
