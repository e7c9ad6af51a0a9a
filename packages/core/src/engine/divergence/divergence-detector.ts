/**
 * Compares this replica's history with those of the other members, and decides which replicas are
 * wrong: those that differ from a quorum of voters. A *history* holds either the running checksums
 * of the executed slots, or digests of the whole state.
 */
import type { Comparison } from '../../codec/checksum-history.ts';
import type { DivergenceFinding } from '../../errors/errors.ts';
import type { ReplicaId } from '../../paxos/membership.ts';
import type { Quorum } from '../../paxos/quorum.ts';
import type { Slot } from '../../paxos/slot.ts';

interface History<Other> {
  /** Increases when a snapshot replaces the replica's state. */
  readonly from: Slot;
  readonly through: Slot;
  /**
   * True for digests, which exist for few slots, and can become equal again. Checksums that differ
   * in one slot also differ in every later slot.
   */
  readonly isSampled?: boolean;
  compare(other: Other): Comparison | undefined;
  agreesAt(slot: Slot, other: Other): boolean;
}

export interface Divergence extends DivergenceFinding {
  /** The difference arose after this slot, and no later than `slot`. */
  readonly suspectAfter: Slot;
}

/** The slots `(suspectAfter, slot]`, in which this replica and a member began to differ. */
interface Difference extends Pick<Divergence, 'suspectAfter' | 'subject' | 'slot'> {
  /**
   * True once a quorum has agreed with this replica in these slots, which shows that the other
   * member is wrong. It stays true even if members of that quorum restart.
   */
  isPeerOutvoted: boolean;
}

/** The results of comparing with one member. Histories discard older slots, so these are kept. */
interface Peer<H> {
  history: H;
  /** Identifies the member's current run. A restart changes the ID. */
  readonly runId: number;
  /**
   * True if the member has restarted or replaced its state, and has nothing to compare yet. The
   * results still count as its vote meanwhile, so that a restart cannot prevent a verdict.
   */
  isOutdated: boolean;
  /** The member is known to agree with this replica in the slots `(equalAfter, equalThrough]`. */
  equalAfter: Slot;
  equalThrough: Slot;
  difference: Difference | undefined;
}

export class DivergenceDetector<H extends History<H>> {
  readonly #self: ReplicaId;
  readonly #peers = new Map<ReplicaId, Peer<H>>();
  /** Where this replica's history started at the last comparison. */
  #localHistoryStart: Slot = 0;
  /** A difference with no quorum on either side. Kept even if member `id` restarts. */
  #unresolved:
    | { readonly id: ReplicaId; readonly difference: Difference; readonly others: ReplicaId[] }
    | undefined;

  constructor(self: ReplicaId) {
    this.#self = self;
  }

  /** Returns what the member has reported about its current state. */
  historyOf(id: ReplicaId): H | undefined {
    const peer = this.#peers.get(id);
    return peer?.isOutdated === false ? peer.history : undefined;
  }

  /** Records a member's report. `history` is undefined if the member has nothing new. */
  record(id: ReplicaId, runId: number, history: H | undefined): void {
    const peer = this.#peers.get(id);
    const isSameRun = peer?.runId === runId && !peer.isOutdated;
    // Keep the earlier results, unless the member has restarted or has begun a new history, as it
    // does when it loads a snapshot.
    if (isSameRun && (history === undefined || history.from <= peer.history.from)) {
      if (history !== undefined && history.through > peer.history.through) peer.history = history;
    } else if (history !== undefined && history.through > 0) {
      this.#peers.set(id, { history, runId, isOutdated: false, ...notYetCompared });
    } else if (peer !== undefined) {
      peer.isOutdated = true;
    }
  }

  /**
   * Drops a member that was removed. An unresolved difference of checksums stays, because the other
   * members soon settle it. One of digests ends, because the next digests may be an hour away.
   */
  forget(id: ReplicaId): void {
    if (this.#unresolved?.id === id && this.#peers.get(id)?.history.isSampled === true)
      this.#unresolved = undefined;
    this.#peers.delete(id);
  }

  /** Compares `local` with every member's history. Returns undefined if none is known to differ. */
  check(local: H, quorum: Quorum): Divergence | undefined {
    this.#compareAll(local, quorum);
    const differing = [...this.#peers].flatMap(([id, { difference, history }]) =>
      difference === undefined ? [] : { id, history, difference },
    );
    differing.sort((a, b) => a.difference.slot - b.difference.slot || a.id - b.id);
    const others = differing.map(({ id }) => id);
    const notOutvoted = differing.filter(
      ({ difference }) => !this.#tryOutvotePeer(difference, quorum),
    );
    for (const { difference, history } of notOutvoted) {
      // This replica is wrong if a quorum has the same history as the differing member.
      const agreeing = differing.filter(
        (other) => other.history === history || history.agreesAt(difference.slot, other.history),
      );
      if (quorum.isMetBy(new Set(agreeing.map(({ id }) => id)))) {
        return divergenceOf('this-replica', difference, others);
      }
    }
    const [first] = notOutvoted;
    if (first !== undefined)
      this.#unresolved = { id: first.id, difference: first.difference, others };
    const unresolved = this.#unresolved;
    if (unresolved !== undefined && !this.#tryOutvotePeer(unresolved.difference, quorum)) {
      return divergenceOf('unknown', unresolved.difference, unresolved.others);
    }
    return differing[0] && divergenceOf('other-replica', differing[0].difference, others);
  }

  #compareAll(local: H, quorum: Quorum): void {
    if (local.from !== this.#localHistoryStart) {
      // Discard the earlier results, because a snapshot has replaced the local state.
      this.#localHistoryStart = local.from;
      this.#unresolved = undefined;
      for (const peer of this.#peers.values()) Object.assign(peer, notYetCompared);
    }
    for (const peer of this.#peers.values()) if (!peer.isOutdated) compare(local, peer);
    // Stop reporting a member that was wrong, once it has replaced its state.
    for (const [id, { difference, isOutdated }] of this.#peers)
      if (isOutdated && difference && this.#tryOutvotePeer(difference, quorum))
        this.#peers.delete(id);
  }

  /** Like `quorumAgreesOnRange`, but remembers a true result in `difference`. */
  #tryOutvotePeer(difference: Difference, quorum: Quorum): boolean {
    difference.isPeerOutvoted ||= this.quorumAgreesOnRange(difference, quorum);
    return difference.isPeerOutvoted;
  }

  /** True if `check` found that a quorum agrees with this replica in `(suspectAfter, slot]`. */
  quorumAgreesOnRange(
    difference: Pick<Difference, 'suspectAfter' | 'slot'>,
    quorum: Quorum,
  ): boolean {
    const agreeing = new Set([this.#self]);
    for (const [id, { equalAfter, equalThrough }] of this.#peers) {
      if (equalAfter <= difference.suspectAfter && difference.slot <= equalThrough)
        agreeing.add(id);
    }
    return quorum.isMetBy(agreeing);
  }
}

const divergenceOf = (
  verdict: Divergence['verdict'],
  { suspectAfter, subject, slot }: Difference,
  others: readonly ReplicaId[],
): Divergence => ({ verdict, suspectAfter, slot, subject, others });

const notYetCompared = { equalAfter: Infinity, equalThrough: 0, difference: undefined };

function compare<H extends History<H>>(local: H, peer: Peer<H>): void {
  const isUpToDate = peer.equalThrough >= Math.min(local.through, peer.history.through);
  const isFinal = peer.difference !== undefined && local.isSampled !== true;
  const comparison = isUpToDate || isFinal ? undefined : local.compare(peer.history);
  if (comparison === undefined) return;
  const { comparedAfter, difference, equalThrough } = comparison;
  const extendsRange = comparedAfter <= peer.equalThrough;
  peer.equalAfter = extendsRange ? Math.min(peer.equalAfter, comparedAfter) : comparedAfter;
  peer.equalThrough = Math.max(peer.equalThrough, equalThrough);
  if (peer.equalThrough >= (peer.difference?.slot ?? Infinity)) peer.difference = undefined;
  // A member that was outvoted stays so for as long as it differs.
  if (difference === undefined || peer.difference?.isPeerOutvoted === true) return;
  peer.difference = { suspectAfter: peer.equalThrough, ...difference, isPeerOutvoted: false };
}
