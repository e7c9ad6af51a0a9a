/**
 * Compares this replica's running checksums with those of the other members, and decides which
 * replicas are wrong. Checksums that differ in one slot also differ in every later slot.
 */
import type { ChecksumHistory, Checksums } from '../../codec/checksum-history.ts';
import type { ReplicaId } from '../../paxos/membership.ts';
import type { Quorum } from '../../paxos/quorum.ts';
import type { Slot } from '../../paxos/slot.ts';

export interface Divergence {
  /** Which side disagrees with a quorum. `unknown` if no quorum is known to agree. */
  readonly verdict: 'this-replica' | 'other-replica' | 'unknown';
  /** The first slot known to differ. */
  readonly slot: Slot;
  /** Which checksum differs in that slot. */
  readonly subject: keyof Checksums;
  /** The difference arose after this slot, and no later than `slot`. */
  readonly suspectAfter: Slot;
  /** The members that differ from this replica. */
  readonly others: readonly ReplicaId[];
}

/** The slots `(suspectAfter, slot]`, in which this replica and a member began to differ. */
interface Difference extends Pick<Divergence, 'suspectAfter' | 'subject' | 'slot'> {
  /**
   * True once a quorum has agreed with this replica in these slots, which shows that the other
   * member is wrong. It stays true even if members of that quorum restart.
   */
  isPeerOutvoted: boolean;
}

/**
 * The results of comparing checksums with one member. They cannot be recomputed, because a
 * `ChecksumHistory` discards older slots.
 */
interface Peer {
  history: ChecksumHistory;
  /** Identifies the member's current run. A restart changes the ID and invalidates the results. */
  readonly runId: number;
  /** The member is known to agree with this replica in the slots `(equalAfter, equalThrough]`. */
  equalAfter: Slot;
  equalThrough: Slot;
  difference: Difference | undefined;
}

export class DivergenceDetector {
  readonly #self: ReplicaId;
  readonly #peers = new Map<ReplicaId, Peer>();
  /** Where this replica's checksum history started at the last comparison. */
  #localHistoryStart: Slot = 0;
  /** A difference with no quorum on either side. Kept even if the member restarts or leaves. */
  #unresolved: { readonly difference: Difference; readonly others: ReplicaId[] } | undefined;

  constructor(self: ReplicaId) {
    this.#self = self;
  }

  /** Returns the last slot for which the member's checksums are known, or 0 if none are. */
  knownThrough(id: ReplicaId): Slot {
    return this.#peers.get(id)?.history.through ?? 0;
  }

  /** Records a member's reply. `history` is undefined if nothing is new after `knownThrough`. */
  record(id: ReplicaId, runId: number, history: ChecksumHistory | undefined): void {
    const peer = this.#peers.get(id);
    // Keep the earlier results, unless the member has restarted or has begun a new history, as it
    // does when it loads a snapshot.
    if (peer?.runId === runId && (history === undefined || history.from <= peer.history.from)) {
      if (history !== undefined && history.through > peer.history.through) peer.history = history;
    } else if (history === undefined) {
      this.#peers.delete(id);
    } else {
      this.#peers.set(id, { history, runId, ...notYetCompared });
    }
  }

  forget(id: ReplicaId): void {
    this.#peers.delete(id);
  }

  /**
   * Compares `local` with every member's checksums. Returns undefined if none is known to differ.
   */
  check(local: ChecksumHistory, quorum: Quorum): Divergence | undefined {
    this.#compareAll(local);
    const differing = [...this.#peers].flatMap(([id, { difference, history }]) =>
      difference === undefined ? [] : { id, history, difference },
    );
    differing.sort((a, b) => a.difference.slot - b.difference.slot || a.id - b.id);
    const others = differing.map(({ id }) => id);
    const notOutvoted = differing.filter(
      ({ difference }) => !this.#tryOutvotePeer(difference, quorum),
    );
    for (const { difference, history } of notOutvoted) {
      // This replica is wrong if a quorum has the same checksums as the differing member.
      const agreeing = differing.filter((other) => agreeOn(difference, history, other.history));
      if (quorum.isMetBy(new Set(agreeing.map(({ id }) => id)))) {
        return divergenceOf('this-replica', difference, others);
      }
    }
    if (notOutvoted[0] !== undefined)
      this.#unresolved = { difference: notOutvoted[0].difference, others };
    const unresolved = this.#unresolved;
    if (unresolved !== undefined && !this.#tryOutvotePeer(unresolved.difference, quorum)) {
      return divergenceOf('unknown', unresolved.difference, unresolved.others);
    }
    return differing[0] && divergenceOf('other-replica', differing[0].difference, others);
  }

  #compareAll(local: ChecksumHistory): void {
    if (local.from !== this.#localHistoryStart) {
      // Discard the earlier results, because a snapshot has replaced the local state.
      this.#localHistoryStart = local.from;
      this.#unresolved = undefined;
      for (const peer of this.#peers.values()) Object.assign(peer, notYetCompared);
    }
    for (const peer of this.#peers.values()) compare(local, peer);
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

function compare(local: ChecksumHistory, peer: Peer): void {
  const isUpToDate = peer.equalThrough >= Math.min(local.through, peer.history.through);
  const comparison = isUpToDate || peer.difference ? undefined : local.compare(peer.history);
  if (comparison === undefined) return;
  const { comparedAfter, difference, equalThrough } = comparison;
  const extendsRange = comparedAfter <= peer.equalThrough;
  peer.equalAfter = extendsRange ? Math.min(peer.equalAfter, comparedAfter) : comparedAfter;
  peer.equalThrough = Math.max(peer.equalThrough, equalThrough);
  if (difference === undefined) return;
  peer.difference = { ...difference, suspectAfter: peer.equalThrough, isPeerOutvoted: false };
}

/** True if two members have the same checksums in the slot in which a difference was found. */
function agreeOn({ slot }: Difference, a: ChecksumHistory, b: ChecksumHistory): boolean {
  if (a === b) return true;
  const comparison = a.compare(b);
  return (
    comparison !== undefined && comparison.comparedAfter < slot && slot <= comparison.equalThrough
  );
}
