/**
 * Bounds the leader's timestamps by the wall clocks of a quorum, so that a minority of wrong clocks
 * cannot move the time that the state machine sees.
 *
 * A request and its reply give a *reading*: an interval that contains the peer's time (Cristian's
 * algorithm). If the reply says 1,000 and the round trip took 20 ms, the peer's time is now between
 * 1,000 and 1,020. After another 500 ms on the local monotonic clock, it is between 1,500 and
 * 1,520.
 *
 * Only an operator can move replicated time back. An automatic reset would let a majority of slow
 * clocks do so unnoticed.
 */
import type { StatusRequestId } from '../../codec/status-codec.ts';
import type { ReplicaId } from '../../paxos/membership.ts';
import type { Quorum } from '../../paxos/quorum.ts';
import type { Clock } from '../../ports/clock.ts';

/** Bounds on the difference between a member's wall clock and the local monotonic clock. */
interface Offset {
  readonly offsetMsMin: number;
  readonly offsetMsMax: number;
}

interface Reading extends Offset {
  readonly request: StatusRequestId;
  /** True if the local wall clock had jumped between the previous request and this one. */
  readonly followsJump: boolean;
}

export interface QuorumClockOptions {
  readonly self: ReplicaId;
  readonly clock: Clock;
  /** Two clocks agree if the gap between their intervals is at most this large. */
  readonly skewMsMax: number;
  /** The age after which a reading is ignored. */
  readonly readingAgeMsMax: number;
}

/** Which clocks disagree, among those with a recent reading. */
export interface ClockReport {
  /** For each member whose clock disagrees with a quorum, how many ms its clock is ahead. */
  readonly skewed: ReadonlyMap<ReplicaId, number>;
  /** The gap between the earliest and latest voter clocks. Set only if no quorum agrees. */
  readonly spreadMs: number | undefined;
}

/** The latest time that a `Date` can hold. */
const wallMsMax = 8.64e15;

/**
 * Reads the wall clock. If its value is invalid, returns the monotonic time instead. That small
 * number looks like a date in 1970, so the clock is treated like any other wrong clock.
 */
export function readWallMs(clock: Clock): number {
  const wallMs = clock.wallMs();
  return Math.floor(wallMs >= 0 && wallMs <= wallMsMax ? wallMs : clock.nowMs());
}

export class QuorumClock {
  readonly #options: QuorumClockOptions;
  readonly #readings = new Map<ReplicaId, Reading>();

  constructor(options: QuorumClockOptions) {
    this.#options = options;
  }

  /** Stores a reading: the peer's time was `peerWallMs` at some point since `request` was sent. */
  record(peer: ReplicaId, request: StatusRequestId, peerWallMs: number): void {
    const { sentAtMs, sentAtWallMs } = request;
    const previous = this.#readings.get(peer)?.request;
    if (previous !== undefined && sentAtMs <= previous.sentAtMs) return;
    this.#readings.set(peer, {
      request,
      followsJump: previous !== undefined && this.#hasJumped(previous, sentAtMs, sentAtWallMs),
      offsetMsMin: peerWallMs - this.#options.clock.nowMs(),
      offsetMsMax: peerWallMs - sentAtMs,
    });
  }

  forgetUnless(isKept: (peer: ReplicaId) => boolean): void {
    for (const peer of this.#readings.keys()) if (!isKept(peer)) this.#readings.delete(peer);
  }

  hasRecentReading(peer: ReplicaId, nowMs: number, wallMs: number): boolean {
    return this.#offsetOf(peer, nowMs, wallMs) !== undefined;
  }

  /** True if a quorum of clocks, which may include the local one, agrees with the local clock. */
  isLocalClockConfirmed(quorum: Quorum, nowMs: number, wallMs: number): boolean {
    return this.#isConfirmed(this.#options.self, quorum, nowMs, wallMs);
  }

  /** True if a quorum of clocks agrees with the clock of some voter. */
  hasQuorumInSync(quorum: Quorum, nowMs: number, wallMs: number): boolean {
    return quorum.voters.some((id) => this.#isConfirmed(id, quorum, nowMs, wallMs));
  }

  /**
   * Returns the latest time that every clock in some quorum has reached, or undefined if there are
   * too few readings.
   */
  quorumTimeMs(quorum: Quorum, nowMs: number, wallMs: number): number | undefined {
    const offsetMs = quorum.highestReached(
      (id) => this.#offsetOf(id, nowMs, wallMs)?.offsetMsMin ?? -Infinity,
    );
    return offsetMs === -Infinity ? undefined : Math.round(nowMs + offsetMs);
  }

  report(members: readonly ReplicaId[], quorum: Quorum): ClockReport {
    const { clock } = this.#options;
    const [nowMs, wallMs] = [clock.nowMs(), readWallMs(clock)];
    const knownOffsets = members.flatMap((id) => {
      const offset = this.#offsetOf(id, nowMs, wallMs);
      if (offset === undefined) return [];
      const offsetMs = Math.round((offset.offsetMsMin + offset.offsetMsMax) / 2);
      return { id, offsetMs, isConfirmed: this.#isConfirmed(id, quorum, nowMs, wallMs) };
    });
    const voters = knownOffsets.filter(({ id }) => quorum.voters.includes(id));
    const reference = voters.find(({ isConfirmed }) => isConfirmed)?.offsetMs;
    if (reference !== undefined) {
      const skewed = knownOffsets.filter(({ isConfirmed }) => !isConfirmed);
      const entries = skewed.map(({ id, offsetMs }) => [id, offsetMs - reference] as const);
      return { skewed: new Map(entries), spreadMs: undefined };
    }
    const offsets = voters.map(({ offsetMs }) => offsetMs);
    const isQuorumKnown = voters.length >= quorum.size;
    const spreadMs = isQuorumKnown ? Math.max(...offsets) - Math.min(...offsets) : undefined;
    return { skewed: new Map(), spreadMs };
  }

  /** True if a quorum of clocks agrees with the clock of member `id`. */
  #isConfirmed(id: ReplicaId, quorum: Quorum, nowMs: number, wallMs: number): boolean {
    const { skewMsMax } = this.#options;
    const offset = this.#offsetOf(id, nowMs, wallMs);
    if (offset === undefined) return false;
    let count = 0;
    for (const voter of quorum.voters) {
      const other = voter === id ? offset : this.#offsetOf(voter, nowMs, wallMs);
      if (other === undefined || other.offsetMsMin - offset.offsetMsMax > skewMsMax) continue;
      if (offset.offsetMsMin - other.offsetMsMax <= skewMsMax) count += 1;
    }
    return count >= quorum.size;
  }

  /**
   * Returns the offset of a member's clock, or undefined if there is no valid, recent reading.
   *
   * If the local wall clock has jumped since the reading, the reading is invalid: the host may have
   * been suspended, which stops its monotonic clock.
   *
   * The reading stays valid if the wall clock also jumped just before it. Repeated jumps suggest
   * a faulty clock, not a suspended host. Without this rule, a leader with such a clock would
   * discard every reading, and could never propose.
   */
  #offsetOf(id: ReplicaId, nowMs: number, wallMs: number): Offset | undefined {
    const { readingAgeMsMax, self } = this.#options;
    if (id === self) return { offsetMsMin: wallMs - nowMs, offsetMsMax: wallMs - nowMs };
    const reading = this.#readings.get(id);
    if (reading === undefined || nowMs - reading.request.sentAtMs > readingAgeMsMax)
      return undefined;
    const isValid = reading.followsJump || !this.#hasJumped(reading.request, nowMs, wallMs);
    return isValid ? reading : undefined;
  }

  /** True if the local wall and monotonic clocks disagree on the time elapsed since the request. */
  #hasJumped({ sentAtMs, sentAtWallMs }: StatusRequestId, nowMs: number, wallMs: number): boolean {
    return Math.abs(wallMs - sentAtWallMs - (nowMs - sentAtMs)) > this.#options.skewMsMax;
  }
}
