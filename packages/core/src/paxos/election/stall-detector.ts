/**
 * Detects a *stall*: the leader has contact with a quorum but gets no slot decided, for example
 * because heartbeats arrive while 2a or 2b messages are lost. The leader then steps down, in case
 * another replica has working connections. The stall timeout runs only while a quorum is able to
 * vote, because a new leader would not help with full disks, slow disks, or followers that are
 * still catching up. Nor would it help with a slow link: the value would have to cross it again.
 */
import { electionTimeoutOf, stallTimeoutOf } from '../links/timeouts.ts';
import type { ReplicaId } from '../membership.ts';
import type { Proposer } from '../proposer.ts';
import type { Quorum } from '../quorum.ts';
import type { PaxosSettings } from '../settings.ts';
import type { Slot } from '../slot.ts';

/** The slowest link that the timeout allows for, about 0.5 Mbit/s. A 1 MiB value adds 16 s. */
const linkBytesPerMs = 64;
/** While a large message is visibly crossing a link, the leader waits for a link this slow. */
const congestedLinkBytesPerMs = 8;
/** The timeout doubles with each stall, up to this factor, in case the group is merely slow. */
const backoffFactorMax = 64;
/** The backoff factor returns to 1 after this many timeout periods without a stall. */
const resetAfterTimeouts = 100;
/** After a stall, the replica has the lowest election priority for this many timeout periods. */
const demotionTimeouts = 8;

export class StallDetector {
  readonly #settings: PaxosSettings;
  readonly #proposer: Proposer;
  readonly #quorum: Quorum;
  /** The oldest undecided slot, and when its timeout started. */
  #waiting: { readonly round: number; readonly slot: Slot; readonly sinceMs: number } | undefined;
  /** When the link to a voter was last found congested while a slot was undecided. */
  #congestedAtMs = -Infinity;
  #backoffFactor = 1;
  #resetAtMs = Infinity;

  constructor(settings: PaxosSettings, proposer: Proposer, quorum: Quorum) {
    this.#settings = settings;
    this.#proposer = proposer;
    this.#quorum = quorum;
  }

  /**
   * True if the oldest undecided slot has timed out. Called on each tick of the leader. `canWrite`
   * is false if the leader's disk is full or unresponsive.
   */
  pollStall(canWrite: boolean, nowMs: number): boolean {
    if (nowMs >= this.#resetAtMs) this.#backoffFactor = 1;
    const { ballot, oldestUndecided } = this.#proposer;
    if (oldestUndecided === undefined) {
      this.#waiting = undefined;
      return false;
    }
    const [slot, value] = oldestUndecided;
    const ableVoters = this.#ableVoters(slot, nowMs);
    if (ableVoters.length + (canWrite ? 1 : 0) < this.#quorum.size) {
      this.#waiting = undefined;
      return false;
    }
    if (this.#waiting?.slot !== slot || this.#waiting.round !== ballot.round)
      this.#waiting = { round: ballot.round, slot, sinceMs: nowMs };
    if (ableVoters.some((id) => this.#settings.links?.isCongested(id))) this.#congestedAtMs = nowMs;
    // After the congestion ends, allow a full timeout for the votes to arrive.
    const isLinkSlow = nowMs - this.#congestedAtMs <= this.#timeoutMs;
    const bytesPerMs = isLinkSlow ? congestedLinkBytesPerMs : linkBytesPerMs;
    const sendMs = (this.#backoffFactor * value.bytes.length) / bytesPerMs;
    return nowMs - this.#waiting.sinceMs > this.#timeoutMs + sendMs;
  }

  /** Doubles the timeout. Returns the time until which this replica has the lowest priority. */
  onSteppedDown(nowMs: number): number {
    this.#backoffFactor = Math.min(backoffFactorMax, 2 * this.#backoffFactor);
    this.#resetAtMs = nowMs + resetAfterTimeouts * this.#timeoutMs;
    return nowMs + demotionTimeouts * this.#timeoutMs;
  }

  /**
   * The stall timeout. It leaves time for several retransmissions. It also exceeds `leaderStallMs`,
   * so that a leader whose disk hangs tries to transfer leadership before it would step down.
   */
  get #timeoutMs(): number {
    const settings = this.#settings;
    const initialTimeoutMs = 4 * Math.max(stallTimeoutOf(settings), electionTimeoutOf(settings));
    return this.#backoffFactor * initialTimeoutMs;
  }

  /** Returns the other voters that are able to vote in `slot`. */
  #ableVoters(slot: Slot, nowMs: number): ReplicaId[] {
    return this.#proposer
      .responsiveVoters(nowMs)
      .filter(({ isDiskFull, eligibility }) => !isDiskFull && !eligibility.isLogStalled)
      .filter(({ executedThrough }) => executedThrough >= slot - 1)
      .map(({ id }) => id);
  }
}
