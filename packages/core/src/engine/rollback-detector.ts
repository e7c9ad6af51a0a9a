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
import type { Identity } from '../paxos/protocol.ts';
import { Quorum } from '../paxos/quorum.ts';
import type { PeerIdentity } from '../ports/transport.ts';

export interface RollbackDetectorContext {
  readonly self: Identity;
  /** Where the store stood when this start found it. */
  readonly versionAtStart: StoreVersion;
  /** This start, and what is durable now. */
  currentVersion(): StoreVersion;
  connectedPeers(): Iterable<PeerIdentity>;
  send(to: ReplicaId, message: StoreVersionMessage | StoreVersionReply): void;
  /** Whether the log has room for more than it must keep (S5). */
  hasFreeSpace(): boolean;
  persist(standings: readonly StoreVersion[]): void;
  /** Nobody remembers anything later: this start may be written down. `onAdmitted` follows. */
  admit(): void;
  /** Somebody remembers more of this store than it holds. */
  onRollbackDetected(position: number): void;
}

/** Stores that are remembered; the oldest are forgotten first. */
const standingsMax = 256;
/** A record is worth its write when stores have moved on by so much, or somebody has started. */
const growthMin = 128;
const recordMs = 10_000;
/** In quiet times less is worth it, but more than what such records add themselves. */
const quietGrowthMin = 32;
const quietRecordMs = 60_000;

/**
 * Finds old copies (S2a). A store that was put back to an earlier state has forgotten promises
 * and votes that it once revealed. So every replica tells the others, now and then, where its
 * store stands: in which start, and at which position. They remember it, durably, and a replica
 * that starts asks them before it takes part: a quorum, and every member that it is connected
 * with, has to remember nothing later. Only then is the start written down, so that a copy that
 * is started again and again stays what it was found to be.
 *
 * What no member remembers that can be reached cannot be found. Whoever comes later and does
 * remember says so at once.
 */
export class RollbackDetector {
  readonly #host: RollbackDetectorContext;
  readonly #intervalMs: number;
  readonly #known = new Map<StoreId, StoreVersion>();
  readonly #agreed = new Set<ReplicaId>();
  #membership: Membership | undefined;
  #state: 'asking' | 'admitting' | 'admitted' | 'contradicted' = 'asking';
  #toldPosition = -1;
  #toldAtMs = -Infinity;
  #recordedAtMs = -Infinity;
  #growth = 0;

  constructor(host: RollbackDetectorContext, intervalMs: number, known: readonly StoreVersion[]) {
    this.#host = host;
    this.#intervalMs = intervalMs;
    for (const standing of known) this.#known.set(standing.store, standing);
  }

  /** Its configuration is known. A store that has no vote in it, or is new, is admitted at once. */
  start(membership: Membership, isNew: boolean): void {
    this.#membership = membership;
    this.#agreed.clear();
    const { id, store } = this.#host.self;
    if (isNew || memberOf(membership, id, store)?.role !== 'voter') this.#admit();
    else this.#count();
  }

  /**
   * A later configuration: its members remember now, and are remembered. A store that it gives a
   * vote may have had that before it was put back to an earlier copy: it is asked for anew.
   */
  onConfigured(membership: Membership, isNew: boolean): void {
    const { id: self, store } = this.#host.self;
    const hadVote = this.#membership !== undefined && isVoter(this.#membership, { self, store });
    this.#membership = membership;
    this.#agreed.clear();
    const isGiven = !hadVote && isVoter(membership, { self, store });
    if (isGiven && !isNew && this.isAdmitted) this.#state = 'asking';
    for (const peer of this.#host.connectedPeers()) this.#tell(peer.id);
    this.#count();
  }

  /** This start is in the log: others hear of it before anything else that it says. */
  onAdmitted(): void {
    if (this.#state !== 'admitting') return;
    this.#state = 'admitted';
    this.#tellIfMoved();
  }

  /** A connection stands. */
  onPeerConnected(peer: PeerIdentity): void {
    if (this.#membership !== undefined) this.#tell(peer.id);
  }

  onTick(nowMs: number): void {
    if (this.#membership === undefined || nowMs - this.#toldAtMs < this.#intervalMs) return;
    this.#toldAtMs = nowMs;
    this.#count();
    this.#tellIfMoved();
    if (this.#shouldRecord(nowMs)) this.#record(nowMs);
  }

  get isAdmitted(): boolean {
    return this.#state === 'admitted';
  }

  /** There may be no ticks for long: tells and writes now what is worth it, without waiting. */
  flush(nowMs: number): void {
    if (!this.isAdmitted) return;
    this.#tellIfMoved();
    if (this.#growth >= quietGrowthMin && this.#host.hasFreeSpace()) this.#record(nowMs);
  }

  onStoreVersion(from: PeerIdentity, message: StoreVersionMessage): void {
    const { wantsReply, count, nonce, position, atStartup } = message;
    const known = this.#known.get(from.store);
    const isSameStart = known?.count === count && known.nonce === nonce;
    const isRollback = known !== undefined && !isSameStart && isLater(known, atStartup);
    // Who still asks has written nothing yet: it stands where it was found.
    if (!isRollback && !wantsReply) this.#remember({ store: from.store, count, nonce, position });
    if (!wantsReply && !isRollback) return;
    const remembered = known?.position ?? 0;
    this.#host.send(from.id, {
      kind: 'store-version-reply',
      nonce,
      isRollback,
      position: remembered,
    });
  }

  onStoreVersionReply(
    from: PeerIdentity,
    { nonce, isRollback, position }: StoreVersionReply,
  ): void {
    if (nonce !== this.#host.currentVersion().nonce || this.#state === 'contradicted') return;
    // Whoever is no member proves nothing, neither that it is fine nor that it is an older copy.
    if (!this.#isMember(from)) return;
    if (isRollback) {
      this.#state = 'contradicted';
      return this.#host.onRollbackDetected(position);
    }
    this.#agreed.add(from.id);
    this.#count();
  }

  /** The replica ends in order: what it remembers of others outlives it. */
  close(): void {
    if (this.#growth > 0 && this.#state === 'admitted') this.#record(Infinity);
  }

  #count(): void {
    if (this.#membership === undefined || this.#state !== 'asking') return;
    const isOpen = (peer: PeerIdentity): boolean =>
      this.#isMember(peer) && !this.#agreed.has(peer.id);
    if ([...this.#host.connectedPeers()].some(isOpen)) return;
    const quorum = new Quorum(this.#membership);
    if (quorum.isMetBy(new Set([...this.#agreed, this.#host.self.id]))) this.#admit();
  }

  #isMember({ id, store }: PeerIdentity): boolean {
    return (
      this.#membership !== undefined && memberOf(this.#membership, id, store)?.role === 'voter'
    );
  }

  #admit(): void {
    if (this.#state !== 'asking') return;
    this.#state = 'admitting';
    this.#host.admit();
  }

  #tellIfMoved(): void {
    const { position } = this.#host.currentVersion();
    if (this.isAdmitted && position === this.#toldPosition) return;
    this.#toldPosition = position;
    for (const { id } of this.#host.connectedPeers()) this.#tell(id);
  }

  #tell(to: ReplicaId): void {
    const { versionAtStart: atStartup } = this.#host;
    const { count, nonce, position } = this.#host.currentVersion();
    const wantsReply = this.#state !== 'admitted';
    this.#host.send(to, { kind: 'store-version', wantsReply, count, nonce, position, atStartup });
  }

  #remember(standing: StoreVersion): void {
    const known = this.#known.get(standing.store);
    const isSameStart = known?.count === standing.count && known.nonce === standing.nonce;
    const position = isSameStart ? Math.max(known.position, standing.position) : standing.position;
    this.#growth += isSameStart ? position - known.position : growthMin;
    this.#known.delete(standing.store);
    this.#known.set(standing.store, { ...standing, position });
    for (const store of this.#known.keys()) {
      if (this.#known.size <= standingsMax) break;
      this.#known.delete(store);
    }
    ensures(() => this.#known.size <= standingsMax, 'standing-1 so many stores are remembered');
  }

  #shouldRecord(nowMs: number): boolean {
    if (this.#state !== 'admitted' || !this.#host.hasFreeSpace()) return false;
    const sinceMs = nowMs - this.#recordedAtMs;
    if (this.#growth >= growthMin) return sinceMs >= recordMs;
    return this.#growth >= quietGrowthMin && sinceMs >= quietRecordMs;
  }

  #record(nowMs: number): void {
    this.#growth = 0;
    this.#recordedAtMs = nowMs;
    this.#host.persist([...this.#known.values()]);
  }
}

/**
 * True if a store that once stood at `a` cannot have been found at `b` but as an older copy: over
 * its whole life starts are counted up, and its position only grows.
 */
function isLater(a: StoreVersion, b: Omit<StoreVersion, 'store'>): boolean {
  if (a.count > b.count || a.position > b.position) return true;
  return a.count === b.count && a.nonce !== b.nonce;
}
