/**
 * Describes the connected peers to the engine's components. `Admission` keeps the table up to date.
 * A peer's *classes*, such as `member` or `guest`, determine what it may send and receive.
 */
import type { PeerStatus } from '../../api/replica-status.ts';
import type { RefusalReason } from '../../codec/engine-codec.ts';
import type { Member, PeerAddress, ReplicaId, StoreId } from '../../paxos/membership.ts';
import type { PeerClass } from '../../paxos/peer-class.ts';
import type { Endpoint, PeerIdentity } from '../../ports/transport.ts';
import { guestClasses, type MembershipTracker } from '../membership-tracker.ts';
import { ReceivedRefusals } from './refusals.ts';

export class PeerTable {
  readonly #self: PeerIdentity;
  readonly #tracker: MembershipTracker;
  readonly connections = new Map<
    ReplicaId,
    { readonly peer: PeerIdentity; classes: ReadonlySet<PeerClass> }
  >();
  /** The connected peers that may read the log. */
  readonly authorized = new Map<ReplicaId, PeerIdentity>();
  readonly receivedRefusals: ReceivedRefusals;
  /** This replica's end of the connections. Undefined until the engine has started. */
  endpoint: Endpoint | undefined;

  constructor(self: PeerIdentity, tracker: MembershipTracker) {
    this.#self = self;
    this.#tracker = tracker;
    this.receivedRefusals = new ReceivedRefusals(self.id);
  }

  /**
   * Returns the classes of a frame's sender. The cached classes apply only if the store ID (the ID
   * of the peer's log) matches, because a delayed frame may come from an earlier connection.
   */
  classesOfSender(from: PeerIdentity): ReadonlySet<PeerClass> {
    const connection = this.connections.get(from.id);
    if (connection?.peer.store === from.store) return connection.classes;
    return this.#tracker.classify(from);
  }

  /**
   * Returns the classes of a peer. A disconnected member still counts as a member, so that the
   * engine tries to send to it. That send fails, which makes the transport emit `drain` when the
   * member reconnects.
   */
  classesOf(id: ReplicaId): ReadonlySet<PeerClass> {
    const connection = this.connections.get(id);
    if (connection !== undefined) return connection.classes;
    const member = this.#tracker.membership.members.find((other) => other.id === id);
    return member === undefined ? guestClasses : this.#tracker.classify(member);
  }

  /** True if both the peer's replica ID and the ID of its log match those of a member. */
  isMember(id: ReplicaId): boolean {
    return this.classesOf(id).has('member');
  }

  /** Returns the store ID of a connected peer, even if the peer is a guest. */
  storeOf(id: ReplicaId): StoreId | undefined {
    return this.connections.get(id)?.peer.store;
  }

  /** True if the member is this replica or is connected, and the group does not list its log. */
  needsRenewal(id: ReplicaId): boolean {
    const peer = id === this.#self.id ? this.#self : this.connections.get(id)?.peer;
    if (peer === undefined || this.refusalReceivedFrom(id) !== undefined) return false;
    return this.#tracker.needsRenewal(peer);
  }

  /** Every connected peer, including guests. */
  get all(): readonly PeerIdentity[] {
    return [...this.connections.values()].map(({ peer }) => peer);
  }

  /** Returns the reason that `peer` recently gave for not admitting this replica, if any. */
  refusalReceivedFrom(peer: ReplicaId): RefusalReason | undefined {
    return this.receivedRefusals.reasonOf(peer);
  }

  /**
   * Returns the status of the connection to a peer. A member is reported as connected only if its
   * store ID (the ID of its log) matches the configuration.
   */
  statusOf(peer: PeerAddress | Member): PeerStatus {
    const { id, addresses } = peer;
    if (this.refusalReceivedFrom(id) !== undefined)
      return { id, addresses, connected: false, lastError: 'does not admit this replica' };
    const store = this.storeOf(id);
    const isMember = 'store' in peer;
    const expected = isMember ? peer.store : store; // A non-member may have any store ID.
    const isConnected = id === this.#self.id || (store !== undefined && store === expected);
    if (isConnected) return { id, addresses, connected: true };
    const lastError =
      store === undefined
        ? this.endpoint?.lastError?.(id)
        : `answered with another log (store ${store}, not ${expected}), so it cannot vote`;
    return { id, addresses, connected: false, ...(lastError !== undefined && { lastError }) };
  }
}
