/**
 * Bounds the leader's timestamps by the wall clocks of a quorum, so that a minority of wrong clocks
 * cannot move replicated time. As in Cristian's algorithm, a request and its reply give an interval
 * that contains a peer's clock, however long the messages were delayed.
 */
import type { StatusRequestId } from '../../codec/status-codec.ts';
import type { ReplicaId } from '../../paxos/membership.ts';
import type { Quorum } from '../../paxos/quorum.ts';
import type { Clock } from '../../ports/clock.ts';

/** How far a member's wall clock is ahead of the local one. Negative if it is behind. */
interface Offset {
  readonly aheadMsMin: number;
  readonly aheadMsMax: number;
}

interface Reading extends Offset {
  readonly request: StatusRequestId;
}

export interface QuorumClockOptions {
  readonly self: ReplicaId;
  readonly clock: Clock;
  /** Two clocks agree if they may be within this distance of each other. */
  readonly skewMsMax: number;
  /** Older readings are not used. */
  readonly readingAgeMsMax: number;
}

/** Which clocks disagree, among those with a recent reading. */
export interface ClockReport {
  /** Members whose clocks disagree with a quorum, and by how much each is ahead of it. */
  readonly skewed: ReadonlyMap<ReplicaId, number>;
  /** If no quorum of clocks agrees: the distance between the lowest and the highest voter. */
  readonly spreadMs: number | undefined;
}

const noOffset: Offset = { aheadMsMin: 0, aheadMsMax: 0 };

export class QuorumClock {
  readonly #options: QuorumClockOptions;
  readonly #readings = new Map<ReplicaId, Reading>();

  constructor(options: QuorumClockOptions) {
    this.#options = options;
  }

  /** Records that a peer's clock read `peerWallMs` between the sending of `request` and now. */
  record(peer: ReplicaId, request: StatusRequestId, peerWallMs: number): void {
    if (request.sentAtMs < (this.#readings.get(peer)?.request.sentAtMs ?? 0)) return;
    const aheadMsMin = peerWallMs - this.#options.clock.wallMs();
    this.#readings.set(peer, {
      request,
      aheadMsMin,
      aheadMsMax: peerWallMs - request.sentAtWallMs,
    });
  }

  forget(peer: ReplicaId): void {
    this.#readings.delete(peer);
  }

  hasRecentReading(peer: ReplicaId, nowMs: number, wallMs: number): boolean {
    return this.#offsetOf(peer, nowMs, wallMs) !== undefined;
  }

  /** True if a quorum of clocks, which may include the local one, agrees with the local clock. */
  isLocalClockConfirmed(quorum: Quorum, nowMs: number, wallMs: number): boolean {
    return this.#countAgreeing(noOffset, quorum, nowMs, wallMs) >= quorum.size;
  }

  /** Returns the highest time that a quorum of clocks has reached, if enough of them are known. */
  quorumTimeMs(quorum: Quorum, nowMs: number, wallMs: number): number | undefined {
    const aheadMs = quorum.highestReached(
      (id) => this.#offsetOf(id, nowMs, wallMs)?.aheadMsMin ?? -Infinity,
    );
    return aheadMs === -Infinity ? undefined : wallMs + aheadMs;
  }

  report(members: readonly ReplicaId[], quorum: Quorum): ClockReport {
    const { clock } = this.#options;
    const [nowMs, wallMs] = [clock.nowMs(), clock.wallMs()];
    const known = members.flatMap((id) => {
      const offset = this.#offsetOf(id, nowMs, wallMs);
      if (offset === undefined) return [];
      const isConfirmed = this.#countAgreeing(offset, quorum, nowMs, wallMs) >= quorum.size;
      return { id, isConfirmed, aheadMs: Math.round((offset.aheadMsMin + offset.aheadMsMax) / 2) };
    });
    const voters = known.filter(({ id }) => quorum.voters.includes(id));
    const reference = voters.find(({ isConfirmed }) => isConfirmed);
    if (reference !== undefined) {
      const skewed = known.filter(({ isConfirmed }) => !isConfirmed);
      const entries = skewed.map(({ id, aheadMs }) => [id, aheadMs - reference.aheadMs] as const);
      return { skewed: new Map(entries), spreadMs: undefined };
    }
    const offsets = voters.map(({ aheadMs }) => aheadMs);
    const isQuorumKnown = voters.length >= quorum.size;
    const spreadMs = isQuorumKnown ? Math.max(...offsets) - Math.min(...offsets) : undefined;
    return { skewed: new Map(), spreadMs };
  }

  #countAgreeing(offset: Offset, quorum: Quorum, nowMs: number, wallMs: number): number {
    const { skewMsMax } = this.#options;
    let count = 0;
    for (const voter of quorum.voters) {
      const other = this.#offsetOf(voter, nowMs, wallMs);
      if (other === undefined || other.aheadMsMin - offset.aheadMsMax > skewMsMax) continue;
      if (offset.aheadMsMin - other.aheadMsMax <= skewMsMax) count += 1;
    }
    return count;
  }

  /**
   * A reading is relative to the local wall clock. It is discarded if that clock has since been
   * set, or the machine was suspended: the wall and monotonic clocks then show different ages.
   */
  #offsetOf(id: ReplicaId, nowMs: number, wallMs: number): Offset | undefined {
    const { readingAgeMsMax, self, skewMsMax } = this.#options;
    if (id === self) return noOffset;
    const reading = this.#readings.get(id);
    if (reading === undefined) return undefined;
    const ageMs = nowMs - reading.request.sentAtMs;
    const stepMs = wallMs - reading.request.sentAtWallMs - ageMs;
    return ageMs <= readingAgeMsMax && Math.abs(stepMs) <= skewMsMax ? reading : undefined;
  }
}
