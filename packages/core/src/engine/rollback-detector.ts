/**
 * Detects a store that was rolled back to an earlier copy, and has therefore forgotten promises and
 * votes that it sent. Every replica periodically reports its store version (start count, start
 * nonce and log position), and its peers persist it. A starting replica is admitted only when a
 * quorum and every connected voter confirm that they know no later version. The start is recorded
 * only then, so a rolled-back store cannot catch up by restarting repeatedly.
 *
 * A rollback that only unreachable members can see goes undetected until one of them reconnects.
 */
import { ensures } from '@rsl/contracts';
import type { StoreVersionReply, StoreVersionMessage } from '../codec/engine-codec.ts';
import type { StoreVersion } from '../paxos/log-record.ts';
import {
  isVoter,
  type Membership,
  memberOf,
  type ReplicaId,
  type StoreId,
} from '../paxos/membership.ts';
import { Quorum } from '../paxos/quorum.ts';
import type { PeerIdentity } from '../ports/transport.ts';
import type { EngineContext } from './engine-context.ts';

type RollbackDetectorContext = Pick<
  EngineContext,
  | 'admit'
  | 'connectedPeers'
  | 'currentVersion'
  | 'hasFreeSpace'
  | 'onRollbackDetected'
  | 'persist'
  | 'self'
  | 'send'
  | 'versionAtStart'
>;

/** How many stores are tracked. The least recently reported one is evicted first. */
const storesMax = 256;
/** Versions are persisted once peers' positions have grown by this much, or a peer has started. */
const growthMin = 128;
const recordIntervalMs = 10_000;
/** The threshold for a quiet group. It exceeds the growth caused by these records themselves. */
const quietGrowthMin = 32;
const quietRecordIntervalMs = 60_000;

export class RollbackDetector {
  readonly #context: RollbackDetectorContext;
  readonly #intervalMs: number;
  readonly #versions = new Map<StoreId, StoreVersion>();
  /** Voters that have confirmed this store's version. */
  readonly #confirmed = new Set<ReplicaId>();
  #membership: Membership | undefined;
  #state: 'checking' | 'admitting' | 'admitted' | 'rolled-back' = 'checking';
  #reportedPosition = -1;
  #reportedAtMs = -Infinity;
  #recordedAtMs = -Infinity;
  #growth = 0;

  constructor(
    context: RollbackDetectorContext,
    intervalMs: number,
    known: readonly StoreVersion[],
  ) {
    this.#context = context;
    this.#intervalMs = intervalMs;
    for (const version of known) this.#versions.set(version.store, version);
  }

  /** Starts the check. A new store, or one without a vote, is admitted immediately. */
  start(membership: Membership, isNew: boolean): void {
    this.#membership = membership;
    this.#confirmed.clear();
    const { id, store } = this.#context.self;
    if (isNew || memberOf(membership, id, store)?.role !== 'voter') this.#admit();
    else this.#admitIfConfirmed();
  }

  /**
   * Switches to a later configuration. If this store becomes a voter, the check is repeated: it may
   * already have voted in that configuration before being rolled back.
   */
  onConfigured(membership: Membership, isNew: boolean): void {
    const { id: self, store } = this.#context.self;
    const hadVote = this.#membership !== undefined && isVoter(this.#membership, { self, store });
    this.#membership = membership;
    this.#confirmed.clear();
    const gainsVote = !hadVote && isVoter(membership, { self, store });
    if (gainsVote && !isNew && this.isAdmitted) this.#state = 'checking';
    for (const peer of this.#context.connectedPeers()) this.#report(peer.id);
    this.#admitIfConfirmed();
  }

  /** The start is durable. Peers receive the new version before any protocol message. */
  onAdmitted(): void {
    if (this.#state !== 'admitting') return;
    this.#state = 'admitted';
    this.#reportIfChanged();
  }

  onPeerConnected(peer: PeerIdentity): void {
    if (this.#membership !== undefined) this.#report(peer.id);
  }

  onTick(nowMs: number): void {
    if (this.#membership === undefined || nowMs - this.#reportedAtMs < this.#intervalMs) return;
    this.#reportedAtMs = nowMs;
    this.#admitIfConfirmed();
    this.#reportIfChanged();
    if (this.#shouldRecord(nowMs)) this.#record(nowMs);
  }

  get isAdmitted(): boolean {
    return this.#state === 'admitted';
  }

  /** Reports and persists versions immediately, because the ticks are about to stop. */
  flush(nowMs: number): void {
    if (!this.isAdmitted) return;
    this.#reportIfChanged();
    if (this.#growth >= quietGrowthMin && this.#context.hasFreeSpace()) this.#record(nowMs);
  }

  onStoreVersion(from: PeerIdentity, message: StoreVersionMessage): void {
    const { wantsReply, count, nonce, position, atStartup } = message;
    const known = this.#versions.get(from.store);
    const isSameStart = known?.count === count && known.nonce === nonce;
    const isRollback = known !== undefined && !isSameStart && isLater(known, atStartup);
    // A peer that wants a reply is not admitted yet, so its version must not be tracked.
    if (!isRollback && !wantsReply) this.#track({ store: from.store, count, nonce, position });
    if (!wantsReply && !isRollback) return;
    const reply = { nonce, isRollback, position: known?.position ?? 0 };
    this.#context.send(from.id, { kind: 'store-version-reply', ...reply });
  }

  onStoreVersionReply(from: PeerIdentity, reply: StoreVersionReply): void {
    const { nonce, isRollback, position } = reply;
    if (nonce !== this.#context.currentVersion().nonce || this.#state === 'rolled-back') return;
    // Only a voter's reply counts, whether it confirms the version or reports a rollback.
    if (!this.#isVoter(from)) return;
    if (isRollback) {
      this.#state = 'rolled-back';
      return this.#context.onRollbackDetected(position);
    }
    this.#confirmed.add(from.id);
    this.#admitIfConfirmed();
  }

  /** Persists the peers' latest versions on a clean shutdown. */
  close(): void {
    if (this.#growth > 0 && this.#state === 'admitted') this.#record(Infinity);
  }

  #admitIfConfirmed(): void {
    if (this.#membership === undefined || this.#state !== 'checking') return;
    const isUnconfirmed = (peer: PeerIdentity): boolean =>
      this.#isVoter(peer) && !this.#confirmed.has(peer.id);
    if ([...this.#context.connectedPeers()].some(isUnconfirmed)) return;
    const quorum = new Quorum(this.#membership);
    if (quorum.isMetBy(new Set([...this.#confirmed, this.#context.self.id]))) this.#admit();
  }

  #isVoter({ id, store }: PeerIdentity): boolean {
    return (
      this.#membership !== undefined && memberOf(this.#membership, id, store)?.role === 'voter'
    );
  }

  #admit(): void {
    if (this.#state !== 'checking') return;
    this.#state = 'admitting';
    this.#context.admit();
  }

  #reportIfChanged(): void {
    const { position } = this.#context.currentVersion();
    if (this.isAdmitted && position === this.#reportedPosition) return;
    this.#reportedPosition = position;
    for (const { id } of this.#context.connectedPeers()) this.#report(id);
  }

  #report(to: ReplicaId): void {
    const { versionAtStart: atStartup } = this.#context;
    const { count, nonce, position } = this.#context.currentVersion();
    const wantsReply = this.#state !== 'admitted';
    this.#context.send(to, {
      kind: 'store-version',
      wantsReply,
      count,
      nonce,
      position,
      atStartup,
    });
  }

  #track(version: StoreVersion): void {
    const known = this.#versions.get(version.store);
    const isSameStart = known?.count === version.count && known.nonce === version.nonce;
    const position = isSameStart ? Math.max(known.position, version.position) : version.position;
    this.#growth += isSameStart ? position - known.position : growthMin;
    this.#versions.delete(version.store);
    this.#versions.set(version.store, { ...version, position });
    for (const store of this.#versions.keys()) {
      if (this.#versions.size <= storesMax) break;
      this.#versions.delete(store);
    }
    ensures(() => this.#versions.size <= storesMax, 'rollback-1 the tracked stores are bounded');
  }

  #shouldRecord(nowMs: number): boolean {
    if (this.#state !== 'admitted' || !this.#context.hasFreeSpace()) return false;
    const sinceMs = nowMs - this.#recordedAtMs;
    if (this.#growth >= growthMin) return sinceMs >= recordIntervalMs;
    return this.#growth >= quietGrowthMin && sinceMs >= quietRecordIntervalMs;
  }

  #record(nowMs: number): void {
    this.#growth = 0;
    this.#recordedAtMs = nowMs;
    const storeVersions = [...this.#versions.values()];
    this.#context.persist({ kind: 'store-versions', storeVersions }, () => {});
  }
}

/**
 * True if a store seen at version `a` can start at `b` only after a rollback. A store's start count
 * and position never decrease, and each start has exactly one nonce.
 */
function isLater(a: StoreVersion, b: Omit<StoreVersion, 'store'>): boolean {
  if (a.count > b.count || a.position > b.position) return true;
  return a.count === b.count && a.nonce !== b.nonce;
}
