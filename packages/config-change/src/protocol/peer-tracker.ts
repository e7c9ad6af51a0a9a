import type { Timings } from '@rsl/core';
import type { Membership, ReplicaId, Slot, StoreId } from '@rsl/core/protocol';
import type { PeerStatus } from '../messages.ts';

/** Of another replica, as it said itself. */
export interface PeerState {
  /** Undefined: it has not said. */
  store: StoreId | undefined;
  /** It has everything up to here, and said so at that time. */
  through: Slot;
  reportedAtMs: number;
  /** Something came from it. */
  lastContactMs: number;
  /** It has not said anything since its connection ended: it may come back with another store. */
  isStale: boolean;
  /** It was told where the group is. */
  lastInformedMs: number;
}

/** Members, and replicas that want to be some; the one that was heard longest ago is forgotten. */
const peersMax = 256;
/** Whoever is up is heard more often than that, or than a leader may be silent. */
const silentMsMin = 1_500;
/** Whoever says much in another configuration is told of this one so often. */
const informMs = 100;

/** Who is there, and how far each has come. */
export class PeerTracker {
  readonly #peers = new Map<ReplicaId, PeerState>();
  /** Those with whom a connection stands. */
  readonly #connected = new Set<ReplicaId>();
  /** Those who are no members, and follow. */
  readonly #guests = new Set<ReplicaId>();
  /** Whoever is up is never silent for so long. */
  readonly silentMsMax: number;

  constructor({ electionTimeoutMsMin }: Pick<Timings, 'electionTimeoutMsMin'>) {
    this.silentMsMax = Math.max(silentMsMin, electionTimeoutMsMin);
  }

  recordContact(id: ReplicaId, nowMs: number): PeerState {
    const known = this.#peers.get(id);
    if (known !== undefined) {
      known.lastContactMs = nowMs;
      return known;
    }
    if (this.#peers.size >= peersMax) this.#forgetOne();
    const times = { reportedAtMs: nowMs, lastContactMs: nowMs, lastInformedMs: -Infinity };
    const peer: PeerState = { store: undefined, through: 0, isStale: false, ...times };
    this.#peers.set(id, peer);
    return peer;
  }

  /** It has everything up to here. */
  recordStatus(id: ReplicaId, store: StoreId, through: Slot, nowMs: number): void {
    const said = { store, through, reportedAtMs: nowMs, isStale: false };
    Object.assign(this.recordContact(id, nowMs), said);
  }

  /** A connection with it stands. */
  onConnected(id: ReplicaId): void {
    this.#connected.add(id);
  }

  /** Its connection has ended. */
  onDisconnected(id: ReplicaId): void {
    this.#connected.delete(id);
    const peer = this.#peers.get(id);
    if (peer !== undefined) peer.isStale = true;
  }

  /** It has not ended, as far as anybody here knows. */
  isConnectedOrUp(id: ReplicaId, nowMs: number): boolean {
    return this.#connected.has(id) || this.isUp(id, nowMs);
  }

  /** The store that it has now; undefined: nobody knows, for it is not up. */
  storeOf(id: ReplicaId, nowMs: number): StoreId | undefined {
    const peer = this.#peers.get(id);
    return peer?.isStale === false && this.isUp(id, nowMs) ? peer.store : undefined;
  }

  /** It is no member, and wants to be told. */
  addNonMember(id: ReplicaId): void {
    this.#guests.add(id);
  }

  /** Whoever is a member now hears its leader. */
  onConfigurationStarted({ members }: Membership): void {
    for (const { id, store } of members) if (this.get(id)?.store === store) this.#guests.delete(id);
  }

  /** True if it is to be told where the group is now, and not again and again. */
  shouldInform(id: ReplicaId, nowMs: number): boolean {
    const peer = this.recordContact(id, nowMs);
    if (nowMs - peer.lastInformedMs < informMs) return false;
    peer.lastInformedMs = nowMs;
    return true;
  }

  get(id: ReplicaId): PeerState | undefined {
    return this.#peers.get(id);
  }

  /** With that store, if one is given: another one is another member (S2). */
  isUp(id: ReplicaId, nowMs: number, store?: StoreId): boolean {
    const peer = this.#peers.get(id);
    if (peer === undefined || (store !== undefined && peer.store !== store)) return false;
    return nowMs - peer.lastContactMs < this.silentMsMax;
  }

  /** Those who follow the group and are no members. */
  get nonMembers(): ReadonlySet<ReplicaId> {
    return this.#guests;
  }

  statuses(nowMs: number): readonly PeerStatus[] {
    const row = ([id, { lastContactMs, store, through }]: readonly [
      ReplicaId,
      PeerState,
    ]): PeerStatus => {
      return { id, store, through, lastContactAgeMs: Math.round(nowMs - lastContactMs) };
    };
    return [...this.#peers].map(row).sort((a, b) => a.id - b.id);
  }

  #forgetOne(): void {
    const [oldest] = [...this.#peers].sort(([, a], [, b]) => a.lastContactMs - b.lastContactMs);
    if (oldest === undefined) return;
    this.#peers.delete(oldest[0]);
    this.#guests.delete(oldest[0]);
  }
}
