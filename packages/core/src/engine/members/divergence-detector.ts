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
  /** The first slot known to differ, and the checksum that differs in it. */
  readonly slot: Slot;
  readonly of: keyof Checksums;
  /** The members that differ from this replica. */
  readonly others: readonly ReplicaId[];
}

/** What the comparisons with one member have shown. Older slots drop out of the histories. */
interface Peer {
  history: ChecksumHistory;
  /** The `runId` of the member. A member that restarts or loads a snapshot has a new state. */
  readonly runId: number;
  /** The slots after `equalAfter` and up to `equalThrough` had the same effects on both sides. */
  equalAfter: Slot;
  equalThrough: Slot;
  difference: Pick<Divergence, 'of' | 'slot'> | undefined;
}

export class DivergenceDetector {
  readonly #self: ReplicaId;
  readonly #peers = new Map<ReplicaId, Peer>();
  #localFrom: Slot = 0;

  constructor(self: ReplicaId) {
    this.#self = self;
  }

  /** The last slot of the history that this detector has from a member; 0 if it has none. */
  knownThrough(id: ReplicaId): Slot {
    return this.#peers.get(id)?.history.through ?? 0;
  }

  /** Records a member's reply. `history` is undefined if it was unchanged since `knownThrough`. */
  record(id: ReplicaId, runId: number, history: ChecksumHistory | undefined): void {
    const peer = this.#peers.get(id);
    if (peer?.runId === runId && (history === undefined || history.from <= peer.history.from)) {
      if (history !== undefined && history.through > peer.history.through) peer.history = history;
    } else if (history === undefined) {
      this.#peers.delete(id);
    } else {
      this.#peers.set(id, { history, runId, ...noFindings });
    }
  }

  forget(id: ReplicaId): void {
    this.#peers.delete(id);
  }

  /** Returns undefined if no member is known to differ from `local`. */
  check(local: ChecksumHistory, quorum: Quorum): Divergence | undefined {
    const isNewState = local.from !== this.#localFrom;
    this.#localFrom = local.from;
    for (const peer of this.#peers.values()) {
      if (isNewState) Object.assign(peer, noFindings);
      compare(local, peer);
    }
    const differing = [...this.#peers].flatMap(([id, { difference, history }]) =>
      difference === undefined ? [] : { id, history, ...difference },
    );
    differing.sort((a, b) => a.slot - b.slot || a.id - b.id);
    const [first] = differing;
    if (first === undefined) return undefined;
    const others = differing.map(({ id }) => id);
    if (differing.every(({ slot }) => this.#isConfirmedAt(slot, quorum))) {
      return { verdict: 'other-replica', slot: first.slot, of: first.of, others };
    }
    for (const { history, of, slot } of differing) {
      const agreeing = differing.filter((other) => isEqualAt(slot, history, other.history));
      if (quorum.isMetBy(new Set(agreeing.map(({ id }) => id)))) {
        return { verdict: 'this-replica', slot, of, others };
      }
    }
    return { verdict: 'unknown', slot: first.slot, of: first.of, others };
  }

  /** True if a quorum has the same checksums as this replica in `slot`. */
  #isConfirmedAt(slot: Slot, quorum: Quorum): boolean {
    const agreeing = new Set([this.#self]);
    for (const [id, { equalAfter, equalThrough }] of this.#peers) {
      if (equalAfter < slot && slot <= equalThrough) agreeing.add(id);
    }
    return quorum.isMetBy(agreeing);
  }
}

const noFindings = { equalAfter: Infinity, equalThrough: 0, difference: undefined };

function compare(local: ChecksumHistory, peer: Peer): void {
  const isCompared = peer.equalThrough >= Math.min(local.through, peer.history.through);
  const comparison = isCompared || peer.difference ? undefined : local.compare(peer.history);
  if (comparison === undefined) return;
  const { after, difference, equalThrough } = comparison;
  const extendsRange = after <= peer.equalThrough;
  peer.equalAfter = extendsRange ? Math.min(peer.equalAfter, after) : after;
  peer.equalThrough = Math.max(peer.equalThrough, equalThrough);
  peer.difference = difference;
}

function isEqualAt(slot: Slot, a: ChecksumHistory, b: ChecksumHistory): boolean {
  if (a === b) return true;
  const comparison = a.compare(b);
  return comparison !== undefined && comparison.after < slot && slot <= comparison.equalThrough;
}
