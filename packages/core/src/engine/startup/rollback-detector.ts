/**
 * Detects that a store (a replica's log) was replaced by an older copy of itself, and has therefore
 * lost promises and votes. Every replica periodically reports its *store version* to its peers,
 * which persist it. The version consists of the number of starts (`count`), a random `nonce` for
 * this start, and a counter of log writes (`position`).
 *
 * A starting replica may vote once it passes this check: a quorum and all connected voters must
 * confirm that they have seen no later version of its store. `count` grows only when the check
 * passes, so repeated restarts cannot make a rolled-back store look up to date. If only unreachable
 * members have seen a later version, the rollback goes undetected until one of them reconnects.
 */
import { ensures } from '@rsl/contracts';
import type { StoreVersionReply, StoreVersionMessage } from '../../codec/engine-codec.ts';
import type { StoreVersion } from '../../paxos/log-record.ts';
import {
  isVoter,
  type Membership,
  memberOf,
  type ReplicaId,
  type StoreId,
} from '../../paxos/membership.ts';
import { Quorum } from '../../paxos/quorum.ts';
import type { LogStore } from '../../ports/log-store.ts';
import type { PeerIdentity } from '../../ports/transport.ts';
import type { PeerTable } from '../admission/peer-table.ts';
import type { SendEngineMessage } from '../forwarding.ts';
import type { Persist } from '../space/append-queue.ts';
import type { DiskSpaceMonitor } from '../space/disk-space-monitor.ts';

interface RollbackDetectorDeps {
  readonly self: PeerIdentity;
  /** The nonce of this start. */
  readonly runId: number;
  /** The version found in the log at startup, before this start was recorded. */
  readonly versionAtStartup: StoreVersion;
  readonly reportEveryMs: number;
  readonly log: Pick<LogStore, 'info'>;
  readonly disk: Pick<DiskSpaceMonitor, 'isLow'>;
  readonly peers: Pick<PeerTable, 'authorized' | 'refusalReceivedFrom'>;
  readonly send: SendEngineMessage;
  readonly persist: Persist;
}

/**
 * Defined only at the moment when the check ends. After `confirmed`, the caller must record this
 * start in the log, and then call `onStartCountDurable`.
 */
export type CheckOutcome = 'confirmed' | 'rolled-back' | undefined;

/** The most stores to track. The non-member whose last report is oldest is evicted first. */
const storesMax = 256;
/**
 * The group counts as busy once the peers' log positions have grown by this much in total. Their
 * versions are persisted more often in a busy group than in a quiet one.
 */
const busyGrowthMin = 128;
const busyPersistIntervalMs = 10_000;
/**
 * Growth below this is ignored. Persisting is itself a log write, so idle replicas would otherwise
 * keep making each other persist.
 */
const quietGrowthMin = 32;
const quietPersistIntervalMs = 60_000;

export class RollbackDetector {
  readonly #deps: RollbackDetectorDeps;
  /** The last version that each peer's store reported. */
  readonly #versions = new Map<StoreId, StoreVersion>();
  readonly #confirmingVoters = new Set<ReplicaId>();
  #membership: Membership | undefined;
  // In `recording-start`, the check has succeeded, but the new start count is not durable yet.
  #state: 'checking' | 'recording-start' | 'passed' | 'rolled-back' = 'checking';
  #reportedPosition = -1;
  #reportedAtMs = -Infinity;
  #persistedAtMs = -Infinity;
  /** How far the peers' log positions have advanced, in total, since versions were persisted. */
  #positionGrowth = 0;

  constructor(deps: RollbackDetectorDeps, persistedVersions: readonly StoreVersion[]) {
    this.#deps = deps;
    for (const version of persistedVersions) this.#versions.set(version.store, version);
  }

  /** Starts the check. A new store or a non-voter passes immediately. */
  start(membership: Membership, isNewStore: boolean): CheckOutcome {
    this.#membership = membership;
    this.#confirmingVoters.clear();
    const { id, store } = this.#deps.self;
    const isExempt = isNewStore || memberOf(membership, id, store)?.role !== 'voter';
    return isExempt ? this.#passCheck() : this.#passIfConfirmed();
  }

  /**
   * Switches to a later configuration. If this replica becomes a voter, the check runs again: its
   * store could be an old copy from before the promotion, which lacks the votes cast since then.
   */
  onConfigured(membership: Membership, isNewStore: boolean): CheckOutcome {
    const { id: self, store } = this.#deps.self;
    const wasVoter = this.#membership !== undefined && isVoter(this.#membership, { self, store });
    this.#membership = membership;
    this.#confirmingVoters.clear();
    const becomesVoter = !wasVoter && isVoter(membership, { self, store });
    if (becomesVoter && !isNewStore && this.#state !== 'rolled-back') this.#state = 'checking';
    for (const peer of this.#deps.peers.authorized.values()) this.#report(peer.id);
    return this.#passIfConfirmed();
  }

  /**
   * Completes the check once the new start count is on disk. Reports the new store version at once,
   * so that peers receive it before any promise or vote.
   */
  onStartCountDurable(): void {
    if (this.#state !== 'recording-start') return;
    this.#state = 'passed';
    this.#reportIfChanged();
  }

  onPeerConnected(peer: PeerIdentity): void {
    if (this.#membership !== undefined) this.#report(peer.id);
  }

  /** Checks again, because a voter that has not replied may be gone. Call before `onTick`. */
  recheckIfDue(nowMs: number): CheckOutcome {
    return this.#isReportDue(nowMs) ? this.#passIfConfirmed() : undefined;
  }

  onTick(nowMs: number): void {
    if (!this.#isReportDue(nowMs)) return;
    this.#reportedAtMs = nowMs;
    this.#reportIfChanged();
    if (this.#shouldPersist(nowMs)) this.#persistVersions(nowMs);
  }

  #isReportDue(nowMs: number): boolean {
    return this.#membership !== undefined && nowMs - this.#reportedAtMs >= this.#deps.reportEveryMs;
  }

  get isCheckComplete(): boolean {
    return this.#state === 'passed';
  }

  /** Reports and persists versions now, because an idle replica is about to stop its timer. */
  flush(nowMs: number): void {
    if (!this.isCheckComplete) return;
    this.#reportIfChanged();
    if (this.#positionGrowth >= quietGrowthMin && !this.#deps.disk.isLow)
      this.#persistVersions(nowMs);
  }

  onStoreVersion(from: PeerIdentity, message: StoreVersionMessage): void {
    const { wantsReply, count, nonce, position, atStartup } = message;
    const lastSeen = this.#versions.get(from.store);
    const isSameStart = lastSeen?.count === count && lastSeen.nonce === nonce;
    const isRollback = lastSeen !== undefined && !isSameStart && isLater(lastSeen, atStartup);
    // A peer sets `wantsReply` until its own check is complete. Until then, its version may not be
    // durable, so do not track it.
    if (!isRollback && !wantsReply) this.#track({ store: from.store, count, nonce, position });
    if (!wantsReply && !isRollback) return;
    const reply = { nonce, isRollback, position: lastSeen?.position ?? 0 };
    this.#deps.send(from.id, { kind: 'store-version-reply', ...reply });
  }

  onStoreVersionReply(from: PeerIdentity, { isRollback, nonce }: StoreVersionReply): CheckOutcome {
    if (nonce !== this.#deps.runId || this.#state === 'rolled-back') return undefined;
    // Only a voter's reply counts, whether it confirms the version or reports a rollback.
    if (!this.#isVoter(from)) return undefined;
    if (isRollback) {
      this.#state = 'rolled-back';
      return 'rolled-back';
    }
    this.#confirmingVoters.add(from.id);
    return this.#passIfConfirmed();
  }

  close(): void {
    if (this.#positionGrowth > 0 && this.#state === 'passed')
      this.#persistVersions(/* nowMs */ Infinity);
  }

  #passIfConfirmed(): CheckOutcome {
    if (this.#membership === undefined || this.#state !== 'checking') return undefined;
    const isUnconfirmed = (peer: PeerIdentity): boolean =>
      this.#isVoter(peer) && !this.#confirmingVoters.has(peer.id) && this.#canConfirm(peer.id);
    if ([...this.#deps.peers.authorized.values()].some(isUnconfirmed)) return undefined;
    const quorum = new Quorum(this.#membership);
    const hasQuorum = quorum.isMetBy(new Set([...this.#confirmingVoters, this.#deps.self.id]));
    return hasQuorum ? this.#passCheck() : undefined;
  }

  /**
   * False if the voter refuses this replica's version reports, for example because it has missed
   * the membership change that added this replica. A voter that considers this replica `removed`
   * still answers the reports.
   */
  #canConfirm(id: ReplicaId): boolean {
    const refusal = this.#deps.peers.refusalReceivedFrom(id);
    return refusal === undefined || refusal === 'removed';
  }

  #isVoter({ id, store }: PeerIdentity): boolean {
    return (
      this.#membership !== undefined && memberOf(this.#membership, id, store)?.role === 'voter'
    );
  }

  #passCheck(): CheckOutcome {
    if (this.#state !== 'checking') return undefined;
    this.#state = 'recording-start';
    return 'confirmed';
  }

  #reportIfChanged(): void {
    const { position } = this.#deps.log.info();
    if (this.isCheckComplete && position === this.#reportedPosition) return;
    this.#reportedPosition = position;
    for (const { id } of this.#deps.peers.authorized.values()) this.#report(id);
  }

  #report(to: ReplicaId): void {
    const { log, runId: nonce, send, versionAtStartup: atStartup } = this.#deps;
    const version = { count: atStartup.count + 1, nonce, position: log.info().position };
    const wantsReply = this.#state !== 'passed';
    send(to, { kind: 'store-version', wantsReply, ...version, atStartup });
  }

  #track(version: StoreVersion): void {
    const previous = this.#versions.get(version.store);
    const isSameStart = previous?.count === version.count && previous.nonce === version.nonce;
    const position = isSameStart ? Math.max(previous.position, version.position) : version.position;
    // Count a peer's restart as large growth, so that its new version is persisted soon.
    this.#positionGrowth += isSameStart ? position - previous.position : busyGrowthMin;
    this.#versions.delete(version.store);
    this.#versions.set(version.store, { ...version, position });
    while (this.#versions.size > storesMax) this.#evictStore();
    ensures(() => this.#versions.size <= storesMax, 'rollback-1: the tracked stores are bounded');
  }

  /**
   * Forgets one store, preferring a non-member's. Otherwise a peer could hide a member's rollback
   * by reporting many invented stores.
   */
  #evictStore(): void {
    const members = this.#membership?.members ?? [];
    const stores = [...this.#versions.keys()];
    const nonMember = stores.find((store) => !members.some((member) => member.store === store));
    this.#versions.delete(nonMember ?? (stores[0] as StoreId));
  }

  #shouldPersist(nowMs: number): boolean {
    if (this.#state !== 'passed' || this.#deps.disk.isLow) return false;
    const sinceMs = nowMs - this.#persistedAtMs;
    if (this.#positionGrowth >= busyGrowthMin) return sinceMs >= busyPersistIntervalMs;
    return this.#positionGrowth >= quietGrowthMin && sinceMs >= quietPersistIntervalMs;
  }

  #persistVersions(nowMs: number): void {
    this.#positionGrowth = 0;
    this.#persistedAtMs = nowMs;
    const storeVersions = [...this.#versions.values()];
    this.#deps.persist({ kind: 'store-versions', storeVersions }, () => {});
  }
}

/**
 * True if a store's last reported version is later than the version that its log held at startup.
 * Without a rollback, the start count and position never decrease, and each start has one nonce.
 */
function isLater(lastSeen: StoreVersion, atStartup: Omit<StoreVersion, 'store'>): boolean {
  if (lastSeen.count > atStartup.count || lastSeen.position > atStartup.position) return true;
  return lastSeen.count === atStartup.count && lastSeen.nonce !== atStartup.nonce;
}
