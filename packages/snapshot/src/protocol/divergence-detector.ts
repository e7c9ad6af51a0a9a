/**
 * Detects replicas whose states differ. Every `compareEverySlots` slots, each member saves a
 * snapshot and broadcasts its digest, unless the member is already saving, has paused saving, or is
 * the leader and `followersOnly` is set. Snapshots downloaded from a peer are not compared.
 */
import { type Membership, Quorum, type ReplicaId, type Slot } from '@rsl/core/protocol';
import type { DivergenceVerdict, StateDigest } from '../messages.ts';
import type { SnapshotOutbox } from './snapshot-outbox.ts';

/** How many recent digests are retained per replica. */
const digestsMax = 4;
/** How many replicas are tracked at most. No group is this large. */
const replicasMax = 256;

export interface DivergenceDetectorContext {
  readonly self: ReplicaId;
  readonly peers: () => Iterable<ReplicaId>;
  readonly membership: () => Membership;
}

export class DivergenceDetector {
  readonly #context: DivergenceDetectorContext;
  readonly #digests = new Map<ReplicaId, StateDigest[]>();
  readonly #lastVerdicts = new Map<Slot, DivergenceVerdict>();

  constructor(context: DivergenceDetectorContext) {
    this.#context = context;
  }

  onLocalDigest(local: StateDigest, out: SnapshotOutbox): void {
    this.#record(this.#context.self, local);
    for (const peer of this.#context.peers()) out.send(peer, { kind: 'digest', ...local });
    this.#compare(local.slot, out);
  }

  onPeerDigest(from: ReplicaId, { digest, layout, slot }: StateDigest, out: SnapshotOutbox): void {
    this.#record(from, { slot, layout, digest });
    this.#compare(slot, out);
  }

  /** Resends the local digests, which the peer missed while it was disconnected. */
  onConnected(peer: ReplicaId, out: SnapshotOutbox): void {
    for (const local of this.#digests.get(this.#context.self) ?? []) {
      out.send(peer, { kind: 'digest', ...local });
    }
  }

  #record(id: ReplicaId, entry: StateDigest): void {
    const previous = this.#digests.get(id) ?? [];
    const isNewPeer = previous.length === 0 && id !== this.#context.self;
    if (isNewPeer && this.#digests.size >= replicasMax) return;
    const others = previous.filter(({ slot }) => slot !== entry.slot);
    this.#digests.set(id, [...others, entry].slice(-digestsMax));
  }

  #compare(slot: Slot, out: SnapshotOutbox): void {
    const local = this.#digestAt(this.#context.self, slot);
    if (local === undefined) return;
    const { agreeing, differing } = this.#partition(local);
    if (differing.length === 0) return;
    const verdict = this.#verdictOf(agreeing, differing);
    if (this.#lastVerdicts.get(slot) === verdict) return;
    this.#lastVerdicts.set(slot, verdict);
    for (const [oldest] of this.#lastVerdicts) {
      if (this.#lastVerdicts.size <= digestsMax) break;
      this.#lastVerdicts.delete(oldest);
    }
    const others = differing.map(([id]) => id).sort((a, b) => a - b);
    out.toApplication({ kind: 'diverged', slot, verdict, others });
  }

  /** Splits replicas by whether their digest equals `local`, ignoring digests of other layouts. */
  #partition(local: StateDigest): { agreeing: Set<ReplicaId>; differing: [ReplicaId, string][] } {
    const agreeing = new Set<ReplicaId>();
    const differing: [ReplicaId, string][] = [];
    for (const id of this.#digests.keys()) {
      const other = this.#digestAt(id, local.slot);
      if (other?.layout !== local.layout) continue;
      if (other.digest === local.digest) agreeing.add(id);
      else differing.push([id, other.digest]);
    }
    return { agreeing, differing };
  }

  #verdictOf(
    agreeing: ReadonlySet<ReplicaId>,
    differing: readonly [ReplicaId, string][],
  ): DivergenceVerdict {
    const quorum = new Quorum(this.#context.membership());
    if (quorum.isMetBy(agreeing)) return 'other-replica';
    const digests = new Set(differing.map(([, digest]) => digest));
    for (const digest of digests) {
      const ids = differing.filter(([, other]) => other === digest).map(([id]) => id);
      if (quorum.isMetBy(new Set(ids))) return 'this-replica';
    }
    return 'unknown';
  }

  #digestAt(id: ReplicaId, slot: Slot): StateDigest | undefined {
    return this.#digests.get(id)?.find((entry) => entry.slot === slot);
  }
}
