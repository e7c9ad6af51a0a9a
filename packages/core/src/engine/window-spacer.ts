/**
 * Spreads a window of messages (a leader's slots, or a follower's forwarded frames) over the round
 * trip. If each command were sent at once, a high rate would fill the window early in a long round
 * trip, and later commands would wait for the rest of it. See docs/decisions/batching.md.
 */
import type { Slot } from '../paxos/slot.ts';
import type { Clock } from '../ports/clock.ts';

export interface WindowUsage {
  readonly inFlight: number;
  readonly inFlightMax: number;
  /** How long a message stays in flight, or 0 if that is not known yet. */
  readonly roundTripMs: number;
}

export class WindowSpacer {
  readonly #clock: Pick<Clock, 'everyMs'>;
  readonly #retry: () => void;
  #sentAtMs = -Infinity;
  #cancelRetry: (() => void) | undefined;
  /** The slot whose decision is being timed, or 0, and when it was proposed. */
  #timedSlot: Slot = 0;
  #proposedAtMs = 0;
  /** The last measured time from a proposal to its decision. */
  decisionMs = 0;

  constructor(clock: Pick<Clock, 'everyMs'>, retry: () => void) {
    this.#clock = clock;
    this.#retry = retry;
  }

  /**
   * Returns true if the caller may now send all that it has queued. Otherwise calls `retry` when it
   * may. The first half of the window is free, and the second half lasts for a whole round trip.
   */
  tryAdmit({ inFlight, inFlightMax, roundTripMs }: WindowUsage, nowMs: number): boolean {
    const half = inFlightMax / 2;
    const waitMs = inFlight > half ? this.#sentAtMs + roundTripMs / half - nowMs : 0;
    if (waitMs > 0) {
      this.#cancelRetry ??= this.#clock.everyMs(Math.ceil(waitMs), () => {
        this.cancelRetry();
        this.#retry();
      });
      return false;
    }
    this.cancelRetry();
    this.#sentAtMs = nowMs;
    return true;
  }

  onProposed(slot: Slot, nowMs: number): void {
    if (this.#timedSlot !== 0) return;
    this.#timedSlot = slot;
    this.#proposedAtMs = nowMs;
  }

  onDecided(through: Slot, nowMs: number): void {
    if (this.#timedSlot === 0 || through < this.#timedSlot) return;
    this.decisionMs = nowMs - this.#proposedAtMs;
    this.#timedSlot = 0;
  }

  cancelRetry(): void {
    this.#cancelRetry?.();
    this.#cancelRetry = undefined;
  }
}
