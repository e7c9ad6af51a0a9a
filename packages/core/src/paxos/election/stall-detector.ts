/**
 * Detects a leader that has contact with a quorum but gets no slot decided, for example because
 * heartbeats pass while 2a or 2b messages are lost. Another leader may have working connections.
 * Time counts only while a quorum could vote, because no other leader can make up for full disks,
 * slow disks, or followers that are still catching up.
 */
import type { Proposer } from '../proposer.ts';
import type { Quorum } from '../quorum.ts';
import type { PaxosSettings } from '../settings.ts';
import type { Slot } from '../slot.ts';

/** The slowest link that a leader waits for, about 0.5 Mbit/s. A value of 1 MiB gets 16 s. */
const linkBytesPerMs = 64;
/** The limit doubles with each stall, in case the group is only slow, up to this factor. */
const backoffFactorMax = 64;
/** The factor returns to 1 once no stall has occurred for this many times the current limit. */
const resetAfterLimits = 100;
/** After a stall, the replica prefers other leaders for this many times the limit. */
const demotionLimits = 8;

export class StallDetector {
  readonly #settings: PaxosSettings;
  readonly #proposer: Proposer;
  readonly #quorum: Quorum;
  #waiting: { readonly round: number; readonly slot: Slot; readonly sinceMs: number } | undefined;
  #backoffFactor = 1;
  #resetAtMs = Infinity;

  constructor(settings: PaxosSettings, proposer: Proposer, quorum: Quorum) {
    this.#settings = settings;
    this.#proposer = proposer;
    this.#quorum = quorum;
  }

  /** Called on each tick of the leader. `canWrite` is false if its own log is full or stalled. */
  isStalled(canWrite: boolean, nowMs: number): boolean {
    if (nowMs >= this.#resetAtMs) this.#backoffFactor = 1;
    const { ballot, oldestUndecided } = this.#proposer;
    if (oldestUndecided === undefined || !this.#couldDecide(oldestUndecided[0], canWrite, nowMs)) {
      this.#waiting = undefined;
      return false;
    }
    const [slot, value] = oldestUndecided;
    if (this.#waiting?.slot !== slot || this.#waiting.round !== ballot.round)
      this.#waiting = { round: ballot.round, slot, sinceMs: nowMs };
    const sendMs = (this.#backoffFactor * value.bytes.length) / linkBytesPerMs;
    return nowMs - this.#waiting.sinceMs > this.#limitMs + sendMs;
  }

  /** Raises the limit. Returns the time until which this replica should leave leading to others. */
  onSteppedDown(nowMs: number): number {
    this.#backoffFactor = Math.min(backoffFactorMax, 2 * this.#backoffFactor);
    this.#resetAtMs = nowMs + resetAfterLimits * this.#limitMs;
    return nowMs + demotionLimits * this.#limitMs;
  }

  /** Long enough for several retransmissions, and for a transfer because of the leader's log. */
  get #limitMs(): number {
    const { electionTimeoutMsMin, leaderStallMs } = this.#settings.timings;
    return this.#backoffFactor * 4 * Math.max(leaderStallMs, electionTimeoutMsMin);
  }

  #couldDecide(slot: Slot, canWrite: boolean, nowMs: number): boolean {
    const able = this.#proposer
      .responsiveVoters(nowMs)
      .filter(({ isDiskFull, eligibility }) => !isDiskFull && !eligibility.isLogStalled)
      .filter(({ executedThrough }) => executedThrough >= slot - 1);
    return able.length + (canWrite ? 1 : 0) >= this.#quorum.size;
  }
}
