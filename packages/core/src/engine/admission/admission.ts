/**
 * Access control between the transport and the rest of the engine. Sorts each connected peer into
 * classes such as `member` (see `PeerClass`), and gives the transport the list of peers to admit.
 * - A *guest* is a peer that is not on that list. It is limited to small frames.
 * - An *authorized* peer (`logReaderClasses`) may read the log. Other components see a peer as
 *   connected only if it is authorized.
 * - A *trusted* peer (`trustedSourceClasses`) may report what was decided.
 * - A *seed* is a peer to contact while this replica has no group or cannot reach its group.
 *
 * An untrusted peer makes a *claim* by sending a frame from a configuration that this replica does
 * not know. The replica may have missed a membership change, but it cannot rely on that peer.
 */
import type { Alarm } from '../../api/api.ts';
import {
  type EngineMessage,
  engineMessageKinds,
  type RefusalReason,
} from '../../codec/engine-codec.ts';
import type { Envelope, Frame } from '../../codec/frame.ts';
import type { Limits, Timings } from '../../limits.ts';
import { type Membership, noGroup, type ReplicaId, type StoreId } from '../../paxos/membership.ts';
import {
  type ExtraPeer,
  type PeerClass,
  logReaderClasses,
  trustedSourceClasses,
} from '../../paxos/peer-class.ts';
import { Quorum } from '../../paxos/quorum.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { PeerAddress, PeerIdentity } from '../../ports/transport.ts';
import type { EngineContext } from '../engine-context.ts';
import { guestClasses, type MembershipTracker } from '../membership-tracker.ts';
import { AddressChooser } from './address-chooser.ts';
import { isAllowed } from './message-access.ts';
import { ReceivedRefusals, SentRefusals } from './refusals.ts';

type AdmissionContext = Pick<EngineContext, 'clock' | 'logger' | 'protocol' | 'self' | 'send'>;

export interface AdmissionOptions {
  readonly tracker: MembershipTracker;
  /** The replica's `peers` option. */
  readonly peers: readonly PeerAddress[];
  readonly limits: Limits;
  readonly timings: Timings;
  executedThrough(): Slot;
  setPeers(peers: readonly PeerAddress[]): void;
  /** Called when a peer is added to or removed from `connectedAuthorizedPeers`. */
  onAuthorizedPeerChange(peer: PeerIdentity, up: boolean): void;
  onAlarms(alarms: readonly Alarm[]): void;
}

interface Connection {
  readonly peer: PeerIdentity;
  classes: ReadonlySet<PeerClass>;
}

/** A claim expires unless it is repeated within this time. */
const claimTtlMs = 5_000;
/** A claim raises an alarm only after trusted peers have had this long to confirm it. */
const claimAlarmDelayMs = 1_000;

export class Admission {
  readonly #context: AdmissionContext;
  readonly #options: AdmissionOptions;
  readonly #tracker: MembershipTracker;
  readonly #connections = new Map<ReplicaId, Connection>();
  readonly #addressChooser: AddressChooser;
  readonly #sentRefusals: SentRefusals;
  readonly #receivedRefusals: ReceivedRefusals;
  /** The connected peers that may read the log. */
  readonly connectedAuthorizedPeers = new Map<ReplicaId, PeerIdentity>();
  /** Trusted peers that have sent frames from a later configuration than this replica knows of. */
  readonly #peersAhead = new Set<ReplicaId>();
  /** The current claim: the peer that last made it, and when it was first and last made. */
  #claim: { readonly peer: ReplicaId; readonly sinceMs: number; readonly atMs: number } | undefined;
  #quorum: Quorum;
  #peerListJson = '';
  #needsFlush = false;
  #checkedAtMs = -Infinity;
  #outOfContactSinceMs: number | undefined;

  constructor(context: AdmissionContext, options: AdmissionOptions) {
    this.#context = context;
    this.#options = options;
    this.#tracker = options.tracker;
    this.#quorum = new Quorum(options.tracker.membership);
    this.#addressChooser = new AddressChooser(options.peers, context.logger);
    this.#sentRefusals = new SentRefusals(context);
    this.#receivedRefusals = new ReceivedRefusals(context.self.id);
  }

  // ---- classes

  /**
   * Returns the classes of a frame's sender. The cached classes apply only if the store ID (the ID
   * of the peer's log) matches, because a delayed frame may come from an earlier connection.
   */
  classesOfSender(from: PeerIdentity): ReadonlySet<PeerClass> {
    const connection = this.#connections.get(from.id);
    if (connection?.peer.store === from.store) return connection.classes;
    return this.#tracker.classify(from);
  }

  /**
   * Returns the classes of a peer. A disconnected member still counts as a member, so that the
   * engine tries to send to it. That send fails, which makes the transport emit `drain` when the
   * member reconnects.
   */
  peerClassesOf(id: ReplicaId): ReadonlySet<PeerClass> {
    const connection = this.#connections.get(id);
    if (connection !== undefined) return connection.classes;
    const member = this.#tracker.membership.members.find((other) => other.id === id);
    return member === undefined ? guestClasses : this.#tracker.classify(member);
  }

  /** Returns the store ID of a connected peer, even if the peer is a guest. */
  storeOf(id: ReplicaId): StoreId | undefined {
    return this.#connections.get(id)?.peer.store;
  }

  /** Every connected peer, including guests. */
  get allConnectedPeers(): readonly PeerIdentity[] {
    return [...this.#connections.values()].map(({ peer }) => peer);
  }

  /** Returns the reason that `peer` recently gave for not admitting this replica, if any. */
  refusalReceivedFrom(peer: ReplicaId): RefusalReason | undefined {
    return this.#receivedRefusals.reasonOf(peer);
  }

  /**
   * True if an untrusted peer has recently claimed that the group already has a configuration that
   * this replica does not know.
   */
  get mayGroupAlreadyExist(): boolean {
    return this.#claim !== undefined;
  }

  // ---- class changes, which reach the transport and `connectedAuthorizedPeers` only in `flush`

  setMembership(membership: Membership): void {
    this.#tracker.setMembership(membership);
    this.#tracker.lacksEarlierSlots = this.#lacksEarlierSlots();
    this.#quorum = new Quorum(membership);
    this.#claim = undefined;
    this.#reclassify();
  }

  /** Sets the non-members that have access because they are joining or leaving the group. */
  setExtraPeers(peers: readonly ExtraPeer[]): void {
    this.#tracker.setExtraPeers(peers);
    this.#reclassify();
  }

  setSeeds(peers: readonly PeerAddress[]): void {
    this.#tracker.setSeeds(peers);
    this.#reclassify();
    this.flush();
  }

  /** Called once all members of configuration `number` have caught up. */
  onReconfigurationComplete(number: number): void {
    this.#tracker.onReconfigurationComplete(number);
    this.#reclassify();
  }

  #reclassify(): void {
    for (const connection of this.#connections.values())
      connection.classes = this.#tracker.classify(connection.peer);
    this.#needsFlush = true;
  }

  /**
   * Applies pending class changes to the transport's peer list and to `connectedAuthorizedPeers`.
   * Changes are applied together, so that a peer that moves from one class to another stays
   * connected.
   */
  flush(): void {
    if (!this.#needsFlush) return;
    this.#needsFlush = false;
    this.#updatePeerList();
    for (const id of this.#connections.keys()) this.#updateAuthorizedPeer(id);
  }

  #updatePeerList(): void {
    const dialedPeers = this.#tracker.dialedPeers.map((peer) => this.#addressChooser.choose(peer));
    const inbound = [...this.#connections.values()]
      .filter(({ classes, peer }) => isListedWhileConnected(classes, peer, dialedPeers))
      .slice(0, this.#options.limits.membersMax)
      .map(({ peer }) => ({ id: peer.id, addresses: {} }));
    const peers = [...dialedPeers, ...inbound];
    const peerListJson = JSON.stringify(peers);
    if (peerListJson === this.#peerListJson) return;
    this.#peerListJson = peerListJson;
    this.#options.setPeers(peers);
  }

  #updateAuthorizedPeer(id: ReplicaId): void {
    const connection = this.#connections.get(id);
    const previous = this.connectedAuthorizedPeers.get(id);
    const isAuthorized =
      connection !== undefined && isAllowed(logReaderClasses, connection.classes);
    if (isAuthorized && previous !== connection.peer) {
      this.connectedAuthorizedPeers.set(id, connection.peer);
      this.#options.onAuthorizedPeerChange(connection.peer, /* up */ true);
    } else if (!isAuthorized && previous !== undefined) {
      this.connectedAuthorizedPeers.delete(id);
      this.#options.onAuthorizedPeerChange(previous, /* up */ false);
    }
  }

  // ---- events

  onConnection(peer: PeerIdentity, up: boolean): void {
    const { id } = peer;
    const classes = this.#tracker.classify(peer);
    if (up) this.#connections.set(id, { peer, classes });
    else {
      this.#connections.delete(id);
      this.#sentRefusals.onDisconnected(id);
      this.#receivedRefusals.onDisconnected(id);
    }
    this.#updateAuthorizedPeer(id);
    // Some peers are on the peer list only while they are connected: former members, and every peer
    // if this replica has neither a group nor seeds. For other peers, the list does not change.
    if (!classes.has('former') && !this.#tracker.trustsAnyPeer) return;
    // Defer `flush`, so that the peer list does not change inside the transport's own event.
    this.#needsFlush = true;
    this.#context.clock.defer(() => this.flush());
  }

  /** Called for every valid frame. `isDenied` is true if the sender was not allowed to send it. */
  onFrame(
    from: ReplicaId,
    frame: Frame,
    { classes, isDenied }: { classes: ReadonlySet<PeerClass>; isDenied: boolean },
  ): void {
    this.#detectLaterConfiguration(from, classes, frame);
    // Never answer a refusal with a refusal, or two replicas could exchange them forever.
    if (isDenied && !isRefusal(frame)) this.#refuse(from, classes, frame);
  }

  #detectLaterConfiguration(
    from: ReplicaId,
    classes: ReadonlySet<PeerClass>,
    envelope: Envelope,
  ): void {
    const { latestConfigNumber, membership } = this.#tracker;
    if (envelope.configuration <= latestConfigNumber || envelope.group === noGroup) return;
    if (membership.number > 0 && envelope.group !== membership.group) return;
    if (isAllowed(trustedSourceClasses, classes)) return void this.#peersAhead.add(from);
    if (classes.has('seed')) return;
    const atMs = this.#context.clock.nowMs();
    this.#claim = { peer: from, sinceMs: this.#claim?.sinceMs ?? atMs, atMs };
  }

  /** Tells a connected peer why it is not admitted. Does nothing if the peer is authorized. */
  #refuse(from: ReplicaId, classes: ReadonlySet<PeerClass>, { group }: Envelope): void {
    if (isAllowed(logReaderClasses, classes) || !this.#connections.has(from)) return;
    const { membership, latestConfigNumber } = this.#tracker;
    let reason: RefusalReason = latestConfigNumber === 1 ? 'not-initial-member' : 'not-member';
    if (classes.has('former')) reason = 'removed';
    if (membership.number === 0) {
      if (classes.has('seed')) return; // The seed is waiting for the group, like this replica.
      reason = 'not-listed';
    } else if (group !== noGroup && group !== membership.group) reason = 'other-group';
    this.#sentRefusals.refuse(from, reason);
  }

  /** Called for each engine message that has passed the access check. */
  onMessage(from: PeerIdentity, message: EngineMessage): void {
    switch (message.kind) {
      case 'not-admitted':
        return this.#onRefused(from, message.reason);
      case 'status-request':
        // A replica polls only the peers that it has authorized, so the sender has admitted us.
        if (isAllowed(trustedSourceClasses, this.classesOfSender(from)))
          return this.#receivedRefusals.onAdmitted(from.id);
        return this.#receivedRefusals.forget(from.id);
      case 'reconfiguration-complete':
      case 'bootstrapped':
        return this.#onMembershipReported(from.id, message);
      default:
        return;
    }
  }

  #onRefused(from: PeerIdentity, reason: RefusalReason): void {
    const isTrustedOrSeed = isAllowed(
      [...trustedSourceClasses, 'seed'],
      this.classesOfSender(from),
    );
    if (!this.#connections.has(from.id) || !(isTrustedOrSeed || reason === 'other-group')) return;
    this.#receivedRefusals.onRefused(from.id, reason, this.#context.clock.nowMs());
  }

  #onMembershipReported(
    from: ReplicaId,
    { kind, membership }: EngineMessage & { membership: Membership },
  ) {
    const { latestConfigNumber, membership: own } = this.#tracker;
    if (own.number > 0 && membership.group !== own.group) return;
    this.#receivedRefusals.onAdmitted(from);
    this.#tracker.onMembershipReported(membership);
    if (this.#tracker.latestConfigNumber > latestConfigNumber) this.#claim = undefined;
    if (kind === 'reconfiguration-complete')
      this.#tracker.onReconfigurationComplete(membership.number);
    this.#reclassify();
    this.flush();
  }

  onTick(nowMs: number): void {
    const tracker = this.#tracker;
    if (tracker.lacksEarlierSlots && !this.#lacksEarlierSlots()) {
      tracker.lacksEarlierSlots = false;
      this.#reclassify();
    }
    if (nowMs - this.#checkedAtMs >= this.#options.timings.discoveryIntervalMs) {
      this.#checkedAtMs = nowMs;
      this.#receivedRefusals.expire(nowMs);
      if (this.#claim && nowMs - this.#claim.atMs >= claimTtlMs) this.#claim = undefined;
      this.#checkContact(nowMs);
      this.#chooseAddresses(nowMs);
      this.#askForConfiguration();
      this.#options.onAlarms(this.#alarms(nowMs));
    }
    this.flush();
  }

  /** Whether ticks may be suspended. They must go on while this replica is cut off or refused. */
  get isIdle(): boolean {
    return !this.#tracker.isCutOff && this.#receivedRefusals.alarms.length === 0;
  }

  /** Forgets all connections, and cancels any pending update of the transport's peer list. */
  close(): void {
    this.#needsFlush = false;
    this.#connections.clear();
    this.connectedAuthorizedPeers.clear();
  }

  /** True if this replica still lacks slots from before the current configuration. */
  #lacksEarlierSlots(): boolean {
    const through = this.#context.protocol()?.view.dispatchedThrough;
    return (through ?? this.#options.executedThrough()) < this.#tracker.membership.firstSlot - 1;
  }

  // ---- finding the group after a missed membership change

  /**
   * Marks this replica as cut off once it has been out of contact with its group for an election
   * timeout. The replica is in contact if it is a voter that knows a leader, or if it is connected
   * to a quorum. In either case, it would hear of a membership change.
   */
  #checkContact(nowMs: number): void {
    const tracker = this.#tracker;
    if (tracker.membership.number === 0) return;
    const view = this.#context.protocol()?.view;
    const membersInContact = [...this.connectedAuthorizedPeers.keys()].filter(
      (id) => this.peerClassesOf(id).has('member') && this.refusalReceivedFrom(id) === undefined,
    );
    if (tracker.classify(this.#context.self).has('member'))
      membersInContact.push(this.#context.self.id);
    const hasLeader = view?.isVoter === true && view.leader !== undefined;
    if (hasLeader || this.#quorum.isMetBy(new Set(membersInContact))) {
      this.#outOfContactSinceMs = undefined;
      // The group is reachable, so its members are no longer needed as seeds. A member that
      // remained a seed would still be trusted after its removal from the group.
      if (view?.leader !== undefined) tracker.excludeMembersFromSeeds();
    } else this.#outOfContactSinceMs ??= nowMs;
    const outOfContactMs = nowMs - (this.#outOfContactSinceMs ?? Infinity);
    const isCutOff = outOfContactMs >= this.#options.timings.electionTimeoutMsMin;
    if (isCutOff === tracker.isCutOff) return;
    tracker.isCutOff = isCutOff;
    this.#reclassify();
  }

  #chooseAddresses(nowMs: number): void {
    const isConnected = ({ id, store }: PeerIdentity): boolean => this.storeOf(id) === store;
    if (this.#addressChooser.update(this.#tracker.dialedMembers, isConnected, nowMs))
      this.#needsFlush = true;
  }

  /**
   * Requests the latest configuration from seeds and from peers that are ahead. If this replica has
   * no configuration yet, `Bootstrapper` sends the requests instead.
   */
  #askForConfiguration(): void {
    if (this.#tracker.membership.number > 0) {
      for (const [id, { classes }] of this.#connections) {
        if (this.#peersAhead.has(id) || classes.has('seed'))
          this.#context.send(id, { kind: 'discover' });
      }
    }
    this.#peersAhead.clear();
  }

  #alarms(nowMs: number): readonly Alarm[] {
    const { isCutOff, membership } = this.#tracker;
    const { alarms } = this.#receivedRefusals;
    if (this.#claim === undefined || (membership.number > 0 && !isCutOff)) return alarms;
    if (nowMs - this.#claim.sinceMs < claimAlarmDelayMs) return alarms;
    const message =
      `replica ${this.#claim.peer} claims to be in a configuration of this group that this ` +
      'replica does not know, and no trusted replica confirms that; if the members have changed, ' +
      'restart this replica with the current members in `peers` or `members`';
    return [...alarms, { kind: 'unknown-members', member: this.#context.self.id, message }];
  }
}

const [refusalChannel, refusalKind] = engineMessageKinds['not-admitted'];
const isRefusal = ({ channel, kind }: Frame): boolean =>
  channel === refusalChannel && kind === refusalKind;

/**
 * True for an inbound peer that is not a guest and is missing from `dialedPeers`. It must be added
 * to the transport's peer list while connected, or the transport would limit it to small frames.
 */
const isListedWhileConnected = (
  classes: ReadonlySet<PeerClass>,
  { id }: PeerIdentity,
  dialedPeers: readonly PeerAddress[],
): boolean => !classes.has('guest') && !dialedPeers.some((peer) => peer.id === id);
