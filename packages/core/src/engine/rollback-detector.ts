/**
 * Detects a store (a replica's log) that was rolled back to an earlier copy, and has therefore
 * forgotten promises and votes that it sent. Every replica periodically reports its *store
 * version*: how often it has started, a random nonce for the current start, and its log position.
 * Its peers persist that version. A starting replica is *admitted* (allowed to vote) only when a
 * quorum and every connected voter confirm that they know no later version. Its start count is
 * raised only then, so a rolled-back store cannot reach the reported count by restarting.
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
/** Peers' versions are persisted, at most once per interval, when `#growth` reaches this. */
const growthMin = 128;
const persistIntervalMs = 10_000;
/** The same for a quiet group. Persisting the versions also grows logs, but by less than this. */
const quietGrowthMin = 32;
const quietPersistIntervalMs = 60_000;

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
  #persistedAtMs = -Infinity;
  /** How far the peers' log positions have advanced, in total, since versions were persisted. */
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

  /** Starts the check. A new store or a non-voter is admitted immediately. */
  start(membership: Membership, isNewStore: boolean): void {
    this.#membership = membership;
    this.#confirmed.clear();
    const { id, store } = this.#context.self;
    if (isNewStore || memberOf(membership, id, store)?.role !== 'voter') this.#admit();
    else this.#admitIfConfirmed();
  }

  /**
   * Switches to a later configuration. If this store becomes a voter, the check is repeated: it may
   * already have voted in that configuration before being rolled back.
   */
  onConfigured(membership: Membership, isNewStore: boolean): void {
    const { id: self, store } = this.#context.self;
    const hadVote = this.#membership !== undefined && isVoter(this.#membership, { self, store });
    this.#membership = membership;
    this.#confirmed.clear();
    const gainsVote = !hadVote && isVoter(membership, { self, store });
    if (gainsVote && !isNewStore && this.isAdmitted) this.#state = 'checking';
    for (const peer of this.#context.connectedPeers()) this.#report(peer.id);
    this.#admitIfConfirmed();
  }

  /** Called once this start is durable. Peers get the new version before any Paxos message. */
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
    if (this.#shouldPersist(nowMs)) this.#persistVersions(nowMs);
  }

  get isAdmitted(): boolean {
    return this.#state === 'admitted';
  }

  /** Reports and persists versions immediately, because the ticks are about to stop. */
  flush(nowMs: number): void {
    if (!this.isAdmitted) return;
    this.#reportIfChanged();
    if (this.#growth >= quietGrowthMin && this.#context.hasFreeSpace())
      this.#persistVersions(nowMs);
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
    if (this.#growth > 0 && this.#state === 'admitted') this.#persistVersions(Infinity);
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
    // A peer's restart counts as enough growth to be persisted.
    this.#growth += isSameStart ? position - known.position : growthMin;
    this.#versions.delete(version.store);
    this.#versions.set(version.store, { ...version, position });
    for (const store of this.#versions.keys()) {
      if (this.#versions.size <= storesMax) break;
      this.#versions.delete(store);
    }
    ensures(() => this.#versions.size <= storesMax, 'rollback-1 the tracked stores are bounded');
  }

  #shouldPersist(nowMs: number): boolean {
    if (this.#state !== 'admitted' || !this.#context.hasFreeSpace()) return false;
    const sinceMs = nowMs - this.#persistedAtMs;
    if (this.#growth >= growthMin) return sinceMs >= persistIntervalMs;
    return this.#growth >= quietGrowthMin && sinceMs >= quietPersistIntervalMs;
  }

  #persistVersions(nowMs: number): void {
    this.#growth = 0;
    this.#persistedAtMs = nowMs;
    const storeVersions = [...this.#versions.values()];
    this.#context.persist({ kind: 'store-versions', storeVersions }, () => {});
  }
}

/**
 * True if `known`, a store's last reported version, is later than the version that the store found
 * at startup. Start count and position never decrease, and each start has exactly one nonce.
 */
function isLater(known: StoreVersion, atStartup: Omit<StoreVersion, 'store'>): boolean {
  if (known.count > atStartup.count || known.position > atStartup.position) return true;
  return known.count === atStartup.count && known.nonce !== atStartup.nonce;
}
