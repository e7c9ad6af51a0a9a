/** Tracks which peers offer which snapshots, and picks the best source (peer to download from). */
import type { ReplicaId } from '@rsl/core';
import { highestLimits } from '@rsl/core/internal';
import type { SnapshotMeta } from '@rsl/core/protocol';

/** The leader is ranked as if this many downloads from it had failed, to keep load off it. */
const leaderPenalty = 3;
/** Bounds the number of tracked peers. No member has this many. */
const { membersMax } = highestLimits;

interface Source {
  readonly id: ReplicaId;
  readonly snapshots: readonly SnapshotMeta[];
  readonly isLeader: boolean;
}

export interface Offer {
  readonly from: ReplicaId;
  readonly meta: SnapshotMeta;
}

export class SourceSelector {
  readonly #randomBelow: (limit: number) => number;
  readonly #sources = new Map<ReplicaId, Source>();
  readonly #failures = new Map<ReplicaId, number>();

  /** `randomBelow` breaks ties between sources, so that replicas do not all pick the same one. */
  constructor(randomBelow: (limit: number) => number) {
    this.#randomBelow = randomBelow;
  }

  onOffer(id: ReplicaId, snapshots: readonly SnapshotMeta[], isLeader: boolean): void {
    if (this.#sources.size >= membersMax && !this.#sources.has(id)) return;
    this.#sources.set(id, { id, snapshots, isLeader });
  }

  /** True if the peer has sent its list of snapshots and has not disconnected since. */
  hasResponded(id: ReplicaId): boolean {
    return this.#sources.has(id);
  }

  removePeer(id: ReplicaId): void {
    this.#sources.delete(id);
  }

  /** Stops using the peer as a source of this snapshot, until the peer offers it again. */
  removeOffer(id: ReplicaId, digest: string): void {
    const source = this.#sources.get(id);
    if (source === undefined) return;
    const snapshots = source.snapshots.filter((meta) => meta.digest !== digest);
    this.#sources.set(id, { ...source, snapshots });
  }

  recordFailure(id: ReplicaId, times = 1): void {
    if (this.#failures.size >= membersMax && !this.#failures.has(id)) return;
    this.#failures.set(id, (this.#failures.get(id) ?? 0) + times);
  }

  reset(): void {
    this.#sources.clear();
    this.#failures.clear();
  }

  selectSource(digest: string): ReplicaId | undefined {
    return this.bestOffer((meta) => meta.digest === digest)?.from;
  }

  /** Returns the matching offer with the lowest penalty. In a tie, the newest snapshot wins. */
  bestOffer(matches: (meta: SnapshotMeta) => boolean): Offer | undefined {
    const offers: Offer[] = [];
    let lowestPenalty = Infinity;
    for (const { id, snapshots, isLeader } of this.#sources.values()) {
      const penalty = (this.#failures.get(id) ?? 0) + (isLeader ? leaderPenalty : 0);
      const meta = newestOf(snapshots.filter(matches));
      if (meta === undefined || penalty > lowestPenalty) continue;
      if (penalty < lowestPenalty) offers.length = 0;
      lowestPenalty = penalty;
      offers.push({ from: id, meta });
    }
    const newest = newestOf(offers.map(({ meta }) => meta));
    const ties = offers.filter(({ meta }) => meta.slot === newest?.slot);
    return ties.length > 1 ? ties[this.#randomBelow(ties.length)] : ties[0];
  }
}

function newestOf(metas: readonly SnapshotMeta[]): SnapshotMeta | undefined {
  let newest: SnapshotMeta | undefined;
  for (const meta of metas) if (newest === undefined || meta.slot > newest.slot) newest = meta;
  return newest;
}
