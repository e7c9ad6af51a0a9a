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
import type { Alarm } from '../../ports/alarm.ts';
import {
  type EngineMessage,
  engineMessageKinds,
  type RefusalReason,
} from '../../codec/engine-codec.ts';
import type { Envelope, Frame } from '../../codec/frame.ts';
import { type Membership, noGroup, type ReplicaId } from '../../paxos/membership.ts';
import {
  type ExtraPeer,
  type PeerClass,
  logReaderClasses,
  trustedSourceClasses,
} from '../../paxos/peer-class.ts';
import type { ReplicaView } from '../../paxos/protocol.ts';
import type { PeerAddress, PeerIdentity } from '../../ports/transport.ts';
import type { EngineContext } from '../engine-context.ts';
import type { MembershipTracker } from '../membership-tracker.ts';
import type { AddressChooser } from './address-chooser.ts';
import { isAllowed } from './message-access.ts';
import type { PeerTable } from './peer-table.ts';
import type { SentRefusals } from './refusals.ts';
import { renewalAlarm } from './renewal-alarm.ts';

interface AdmissionDeps extends Omit<EngineContext, 'self'> {
  readonly self: PeerIdentity;
  readonly addressChooser: AddressChooser;
  readonly sentRefusals: SentRefusals;
}

/** A claim expires unless it is repeated within this time. */
const claimTtlMs = 5_000;
/** A claim raises an alarm only after trusted peers have had this long to confirm it. */
const claimAlarmDelayMs = 1_000;

export class Admission {
  readonly #deps: AdmissionDeps;
  readonly #tracker: MembershipTracker;
  readonly #peers: PeerTable;
  /** The changes to `PeerTable.authorized` that `PeerNotifier` has not taken yet, oldest first. */
  readonly peerChanges: { readonly peer: PeerIdentity; readonly up: boolean }[] = [];
  /** Trusted peers that have sent frames from a later configuration than this replica knows of. */
  readonly #peersAhead = new Set<ReplicaId>();
  /** The current claim: the peer that last made it, and when it was first and last made. */
  #claim: { readonly peer: ReplicaId; readonly sinceMs: number; readonly atMs: number } | undefined;
  /** The latest report of a group that this replica must not join. It expires like a claim. */
  #refusedGroup: { readonly message: string; readonly atMs: number } | undefined;
  #peerListJson = '';
  #needsFlush = false;
  #checkedAtMs = -Infinity;
  #outOfContactSinceMs: number | undefined;

  constructor(deps: AdmissionDeps) {
    this.#deps = deps;
    this.#tracker = deps.tracker;
    this.#peers = deps.peers;
  }

  /**
   * True if an untrusted peer has recently claimed that the group already has a configuration that
   * this replica does not know.
   */
  get mayGroupAlreadyExist(): boolean {
    return this.#claim !== undefined;
  }

  // ---- class changes, which reach the transport and `PeerTable.authorized` only in `flush`

  setMembership(membership: Membership): void {
    const isFirst = this.#tracker.membership.number === 0;
    this.#tracker.setMembership(membership);
    // A member without data may get its first configuration from a clone.
    if (isFirst && this.#tracker.needsRenewal(this.#deps.self))
      this.#deps.addressChooser.avoidUnlessExpected(membership);
    this.#tracker.lacksEarlierSlots = this.#lacksEarlierSlots();
    this.#claim = this.#refusedGroup = undefined;
    this.#reclassify();
    this.#updateRenewalAlarm();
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
    for (const connection of this.#peers.connections.values())
      connection.classes = this.#tracker.classify(connection.peer);
    this.#needsFlush = true;
  }

  /**
   * Applies pending class changes to the transport's peer list and to `PeerTable.authorized`.
   * Changes are applied together, so that a peer that moves from one class to another stays
   * connected.
   */
  flush(): void {
    if (!this.#needsFlush) return;
    this.#needsFlush = false;
    this.#updatePeerList();
    for (const id of this.#peers.connections.keys()) this.#updateAuthorizedPeer(id);
  }

  #updatePeerList(): void {
    const { addressChooser, limits } = this.#deps;
    const dialedPeers = this.#tracker.dialedPeers.map((peer) => addressChooser.choose(peer));
    const inbound = [...this.#peers.connections.values()]
      .filter(({ classes, peer }) => isListedWhileConnected(classes, peer, dialedPeers))
      .slice(0, limits.membersMax)
      .map(({ peer }) => ({ id: peer.id, addresses: {} }));
    const peers = [...dialedPeers, ...inbound];
    const peerListJson = JSON.stringify(peers);
    if (peerListJson === this.#peerListJson) return;
    this.#peerListJson = peerListJson;
    this.#peers.endpoint?.setPeers(peers);
  }

  #updateAuthorizedPeer(id: ReplicaId): void {
    const connection = this.#peers.connections.get(id);
    const previous = this.#peers.authorized.get(id);
    const isAuthorized =
      connection !== undefined && isAllowed(logReaderClasses, connection.classes);
    if (isAuthorized && previous !== connection.peer) {
      this.#peers.authorized.set(id, connection.peer);
      this.peerChanges.push({ peer: connection.peer, up: true });
    } else if (!isAuthorized && previous !== undefined) {
      this.#peers.authorized.delete(id);
      this.peerChanges.push({ peer: previous, up: false });
    }
  }

  // ---- events

  /** Returns true if the peer list may have changed, in which case the caller must `flush`. */
  onConnection(peer: PeerIdentity, up: boolean): boolean {
    const { id } = peer;
    const classes = this.#tracker.classify(peer);
    if (up) this.#peers.connections.set(id, { peer, classes });
    else {
      this.#peers.connections.delete(id);
      this.#deps.sentRefusals.onDisconnected(id);
      this.#peers.receivedRefusals.onDisconnected(id);
    }
    this.#updateAuthorizedPeer(id);
    // Some peers are on the peer list only while they are connected: former members, and every peer
    // if this replica has neither a group nor seeds. For other peers, the list does not change.
    if (!classes.has('former') && !this.#tracker.trustsAnyPeer) return false;
    this.#needsFlush = true;
    return true;
  }

  /** Raises an alarm with `message`, because a peer has a group that this replica must not join. */
  onGroupRefused(message: string): void {
    this.#refusedGroup = { message, atMs: this.#deps.clock.nowMs() };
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
    if (isAllowed(trustedSourceClasses, classes)) {
      this.#peersAhead.add(from);
      return;
    }
    if (classes.has('seed')) return;
    const atMs = this.#deps.clock.nowMs();
    this.#claim = { peer: from, sinceMs: this.#claim?.sinceMs ?? atMs, atMs };
  }

  /** Tells a connected peer why it is not admitted. Does nothing if the peer is authorized. */
  #refuse(from: ReplicaId, classes: ReadonlySet<PeerClass>, { group }: Envelope): void {
    if (isAllowed(logReaderClasses, classes) || !this.#peers.connections.has(from)) return;
    const { membership, latestConfigNumber } = this.#tracker;
    let reason: RefusalReason = latestConfigNumber === 1 ? 'not-initial-member' : 'not-member';
    if (classes.has('former')) reason = 'removed';
    if (membership.number === 0) {
      if (classes.has('seed')) return; // The seed is waiting for the group, like this replica.
      reason = 'not-listed';
    } else if (group !== noGroup && group !== membership.group) reason = 'other-group';
    this.#deps.sentRefusals.refuse(from, reason);
  }

  /** Called for each engine message that has passed the access check. */
  onMessage(from: PeerIdentity, message: EngineMessage): void {
    switch (message.kind) {
      case 'not-admitted':
        return this.#onRefused(from, message.reason);
      case 'status-request':
        // A replica polls only the peers that it has authorized, so the sender has admitted us.
        if (isAllowed(trustedSourceClasses, this.#peers.classesOfSender(from)))
          return this.#peers.receivedRefusals.onAdmitted(from.id);
        return this.#peers.receivedRefusals.forget(from.id);
      case 'reconfiguration-complete':
      case 'group-created':
        return this.#onMembershipReported(from.id, message);
      default:
        return;
    }
  }

  #onRefused(from: PeerIdentity, reason: RefusalReason): void {
    const peers = this.#peers;
    const mayRefuse = isAllowed([...trustedSourceClasses, 'seed'], peers.classesOfSender(from));
    if (!peers.connections.has(from.id) || !(mayRefuse || reason === 'other-group')) return;
    peers.receivedRefusals.onRefused(from.id, reason, this.#deps.clock.nowMs());
  }

  #onMembershipReported(
    from: ReplicaId,
    { kind, membership }: EngineMessage & { membership: Membership },
  ) {
    const { latestConfigNumber, membership: own } = this.#tracker;
    if (own.number > 0 && membership.group !== own.group) return;
    this.#peers.receivedRefusals.onAdmitted(from);
    this.#tracker.onMembershipReported(membership);
    if (this.#tracker.latestConfigNumber > latestConfigNumber) this.#claim = undefined;
    if (kind === 'reconfiguration-complete')
      this.#tracker.onReconfigurationComplete(membership.number);
    this.#reclassify();
    this.flush();
    this.#updateRenewalAlarm();
  }

  /** The tracker owns this alarm, because the others are updated only at intervals. */
  #updateRenewalAlarm(): void {
    const { alarms, installed, self } = this.#deps;
    const needsRenewal = this.#tracker.needsRenewal(self);
    alarms.set(this.#tracker, needsRenewal ? [renewalAlarm(self, installed)] : []);
  }

  /** `flush` must be called afterwards. */
  onTick(nowMs: number): void {
    const tracker = this.#tracker;
    if (tracker.lacksEarlierSlots && !this.#lacksEarlierSlots()) {
      tracker.lacksEarlierSlots = false;
      this.#reclassify();
    }
    if (nowMs - this.#checkedAtMs < this.#deps.timings.discoveryIntervalMs) return;
    this.#checkedAtMs = nowMs;
    this.#peers.receivedRefusals.expire(nowMs);
    if (this.#claim && nowMs - this.#claim.atMs >= claimTtlMs) this.#claim = undefined;
    this.#checkContact(nowMs, this.#deps.lifecycle.protocol?.view);
    this.#chooseAddresses(nowMs);
    this.#askForConfiguration();
    this.#deps.alarms.set(this, this.#alarms(nowMs));
  }

  /** Whether ticks may be suspended. They must go on while this replica is cut off or refused. */
  get isIdle(): boolean {
    return !this.#tracker.isCutOff && this.#peers.receivedRefusals.alarms.length === 0;
  }

  /** Forgets all connections, and cancels any pending update of the transport's peer list. */
  close(): void {
    this.#needsFlush = false;
    this.#peers.connections.clear();
    this.#peers.authorized.clear();
  }

  /** True if this replica still lacks slots from before the current configuration. */
  #lacksEarlierSlots(): boolean {
    const { application, lifecycle } = this.#deps;
    const through =
      lifecycle.protocol?.view.dispatchedThrough ?? application.progress.executedThrough;
    return through < this.#tracker.membership.firstSlot - 1;
  }

  // ---- finding the group after a missed membership change

  /**
   * Marks this replica as cut off once it has been out of contact with its group for an election
   * timeout. The replica is in contact if it is a voter that knows a leader, or if it is connected
   * to a quorum. In either case, it would hear of a membership change.
   */
  #checkContact(nowMs: number, view: ReplicaView | undefined): void {
    const tracker = this.#tracker;
    if (tracker.membership.number === 0) return;
    const peers = this.#peers;
    const membersInContact = [...peers.authorized.keys()].filter(
      (id) => peers.classesOf(id).has('member') && peers.refusalReceivedFrom(id) === undefined,
    );
    if (tracker.classify(this.#deps.self).has('member')) membersInContact.push(this.#deps.self.id);
    const hasLeader = view?.isVoter === true && view.leader !== undefined;
    if (hasLeader || this.#tracker.quorum.isMetBy(new Set(membersInContact))) {
      this.#outOfContactSinceMs = undefined;
      // The group is reachable, so its members are no longer needed as seeds. A member that
      // remained a seed would still be trusted after its removal from the group.
      if (view?.leader !== undefined) tracker.excludeMembersFromSeeds();
    } else this.#outOfContactSinceMs ??= nowMs;
    const outOfContactMs = nowMs - (this.#outOfContactSinceMs ?? Infinity);
    const isCutOff = outOfContactMs >= this.#deps.timings.electionTimeoutMsMin;
    if (isCutOff === tracker.isCutOff) return;
    tracker.isCutOff = isCutOff;
    this.#reclassify();
  }

  #chooseAddresses(nowMs: number): void {
    const isConnected = ({ id, store }: PeerIdentity): boolean => this.#peers.storeOf(id) === store;
    if (this.#deps.addressChooser.update(this.#tracker.dialedMembers, isConnected, nowMs))
      this.#needsFlush = true;
  }

  /**
   * Requests the latest configuration from seeds and from peers that are ahead. If this replica has
   * no configuration yet, `GroupCreator` sends the requests instead.
   */
  #askForConfiguration(): void {
    if (this.#tracker.membership.number > 0) {
      for (const [id, { classes }] of this.#peers.connections) {
        if (this.#peersAhead.has(id) || classes.has('seed'))
          this.#deps.send(id, { kind: 'discover' });
      }
    }
    this.#peersAhead.clear();
  }

  #alarms(nowMs: number): readonly Alarm[] {
    const { isCutOff, membership } = this.#tracker;
    const { alarms } = this.#peers.receivedRefusals;
    const refused = this.#refusedGroup;
    if (refused !== undefined && nowMs - refused.atMs < claimTtlMs)
      return [{ kind: 'not-admitted', member: this.#deps.self.id, message: refused.message }];
    if (this.#claim === undefined || (membership.number > 0 && !isCutOff)) return alarms;
    if (nowMs - this.#claim.sinceMs < claimAlarmDelayMs) return alarms;
    const message =
      `replica ${this.#claim.peer} claims to be in a configuration of this group that this ` +
      'replica does not know, and no trusted replica confirms that; if the members have changed, ' +
      'restart this replica with the current members in `peers` or `members`';
    return [...alarms, { kind: 'unknown-members', member: this.#deps.self.id, message }];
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
