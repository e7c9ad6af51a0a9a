/** Tracks each peer's liveness, progress and store ID (which changes if the peer loses its log). */
import type { Member, Membership, ReplicaId, Slot, StoreId } from '@rsl/core';
import type { PeerStatus } from '../messages.ts';
import type { ChangeTimeouts } from './change-timeouts.ts';

export interface PeerState {
  /** Undefined until the peer reports its status. */
  store: StoreId | undefined;
  /** At `reportedAtMs`, the peer had every slot up to and including this one. */
  availableThrough: Slot;
  reportedAtMs: number;
  lastContactMs: number;
  /** True from a disconnect until the next report, because the store ID may change meanwhile. */
  isStale: boolean;
  /** When `tryClaimMismatchReply` last returned true for this peer. */
  lastMismatchReplyMs: number;
}

/** The most peers to track, including non-members. The least recently seen is evicted first. */
const peersMax = 256;
/** A non-member is forgotten once it is disconnected and has been silent for this long. */
const nonMemberSilenceMsMax = 60_000;
/** The shortest time between two replies to a peer that is in another configuration. */
const mismatchReplyIntervalMs = 100;

export class PeerTracker {
  readonly #peers = new Map<ReplicaId, PeerState>();
  readonly #connected = new Set<ReplicaId>();
  readonly #nonMembers = new Set<ReplicaId>();
  /** The latest entry of each ID in an earlier configuration that this replica has seen. */
  readonly formerEntries = new Map<ReplicaId, Member>();
  readonly #timeouts: Pick<ChangeTimeouts, 'peerMs'>;

  constructor(timeouts: Pick<ChangeTimeouts, 'peerMs'>) {
    this.#timeouts = timeouts;
  }

  recordContact(id: ReplicaId, nowMs: number): PeerState {
    const existing = this.#peers.get(id);
    if (existing !== undefined) {
      existing.lastContactMs = nowMs;
      return existing;
    }
    if (this.#peers.size >= peersMax) this.#evictOldest();
    const times = { reportedAtMs: nowMs, lastContactMs: nowMs, lastMismatchReplyMs: -Infinity };
    const peer: PeerState = { store: undefined, availableThrough: 0, isStale: false, ...times };
    this.#peers.set(id, peer);
    return peer;
  }

  recordStatus(id: ReplicaId, store: StoreId, availableThrough: Slot, nowMs: number): void {
    const status = { store, availableThrough, reportedAtMs: nowMs, isStale: false };
    Object.assign(this.recordContact(id, nowMs), status satisfies Partial<PeerState>);
  }

  onConnected(id: ReplicaId): void {
    this.#connected.add(id);
  }

  onDisconnected(id: ReplicaId): void {
    this.#connected.delete(id);
    const peer = this.#peers.get(id);
    if (peer !== undefined) peer.isStale = true;
  }

  isConnected(id: ReplicaId): boolean {
    return this.#connected.has(id);
  }

  isConnectedOrUp(id: ReplicaId, nowMs: number): boolean {
    return this.#connected.has(id) || this.isUp(id, nowMs);
  }

  /** The peer's current store ID. Undefined if the peer is down or its last report is stale. */
  storeOf(id: ReplicaId, nowMs: number): StoreId | undefined {
    const peer = this.#peers.get(id);
    return peer?.isStale === false && this.isUp(id, nowMs) ? peer.store : undefined;
  }

  addNonMember(id: ReplicaId): void {
    this.#nonMembers.add(id);
  }

  /** Removes new members from `nonMembers`. Both the replica ID and the store ID must match. */
  onConfigurationStarted({ members, previous }: Membership): void {
    for (const member of previous) this.formerEntries.set(member.id, member);
    for (const { id, store } of members) {
      if (this.get(id)?.store === store) this.#nonMembers.delete(id);
    }
  }

  /** Forgets the non-members that have gone, so that removed members are not reported forever. */
  forgetDeparted({ members }: Membership, nowMs: number): void {
    for (const [id, { lastContactMs }] of this.#peers) {
      if (nowMs - lastContactMs < nonMemberSilenceMsMax || this.#connected.has(id)) continue;
      if (!members.some((member) => member.id === id)) this.#forget(id);
    }
  }

  /** Whether to respond to a frame from another configuration. Rate-limited for each peer. */
  tryClaimMismatchReply(id: ReplicaId, nowMs: number): boolean {
    const peer = this.recordContact(id, nowMs);
    if (nowMs - peer.lastMismatchReplyMs < mismatchReplyIntervalMs) return false;
    peer.lastMismatchReplyMs = nowMs;
    return true;
  }

  get(id: ReplicaId): PeerState | undefined {
    return this.#peers.get(id);
  }

  /** True if the peer was in contact recently. */
  isUp(id: ReplicaId, nowMs: number): boolean {
    const peer = this.#peers.get(id);
    return peer !== undefined && nowMs - peer.lastContactMs < this.#timeouts.peerMs;
  }

  /** Peers that follow the group's log without being members, such as replicas that are joining. */
  get nonMembers(): ReadonlySet<ReplicaId> {
    return this.#nonMembers;
  }

  statuses(nowMs: number): readonly PeerStatus[] {
    const statuses = [...this.#peers].map(([id, { lastContactMs, store, availableThrough }]) => {
      return { id, store, availableThrough, lastContactAgeMs: Math.round(nowMs - lastContactMs) };
    });
    return statuses.sort((a, b) => a.id - b.id);
  }

  #evictOldest(): void {
    const [oldest] = [...this.#peers].sort(([, a], [, b]) => a.lastContactMs - b.lastContactMs);
    if (oldest !== undefined) this.#forget(oldest[0]);
  }

  #forget(id: ReplicaId): void {
    this.#peers.delete(id);
    this.#nonMembers.delete(id);
  }
}
