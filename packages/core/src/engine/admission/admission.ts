/**
 * Stands between the transport and the rest of the engine. It knows the class of every connection
 * (see `PeerClass`), lists the admitted peers for the transport, and reports a peer as connected
 * only while that peer may read the log. The other components therefore never see a guest.
 */
import type { Alarm } from '../../api.ts';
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
  readerClasses,
  sourceClasses,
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
  /** Reports that a reader has connected or been admitted, or has ceased to be either. */
  onReaderConnection(peer: PeerIdentity, up: boolean): void;
  onAlarms(alarms: readonly Alarm[]): void;
}

interface Connection {
  readonly peer: PeerIdentity;
  classes: ReadonlySet<PeerClass>;
}

/** Members keep sending to a replica that they list, so a claim ends after this much silence. */
const claimTtlMs = 5_000;
/** A claim raises an alarm only after trusted peers have had this long to confirm it. */
const claimAlarmDelayMs = 1_000;

export class Admission {
  readonly #context: AdmissionContext;
  readonly #options: AdmissionOptions;
  readonly #tracker: MembershipTracker;
  readonly #connections = new Map<ReplicaId, Connection>();
  readonly #addresses: AddressChooser;
  readonly #sentRefusals: SentRefusals;
  readonly #receivedRefusals: ReceivedRefusals;
  /** The connected peers that may read the log. */
  readonly readers = new Map<ReplicaId, PeerIdentity>();
  /** Trusted peers whose frames named a configuration that this replica does not know. */
  readonly #peersAhead = new Set<ReplicaId>();
  /** An untrusted peer has acted as a member of this group, in an unknown configuration. */
  #claim: { readonly peer: ReplicaId; readonly sinceMs: number; readonly atMs: number } | undefined;
  #quorum: Quorum;
  #listedKey = '';
  #isStale = false;
  #checkedAtMs = -Infinity;
  #outOfContactSinceMs: number | undefined;

  constructor(context: AdmissionContext, options: AdmissionOptions) {
    this.#context = context;
    this.#options = options;
    this.#tracker = options.tracker;
    this.#quorum = new Quorum(options.tracker.membership);
    this.#addresses = new AddressChooser(options.peers, context.logger);
    this.#sentRefusals = new SentRefusals(context);
    this.#receivedRefusals = new ReceivedRefusals(context.self.id);
  }

  // ---- classes

  /** A delayed frame may come from an earlier connection, which had another store. */
  classesOfSender(from: PeerIdentity): ReadonlySet<PeerClass> {
    const connection = this.#connections.get(from.id);
    if (connection?.peer.store === from.store) return connection.classes;
    return this.#tracker.classify(from);
  }

  /** A member that is not connected keeps its class, so that the transport reports `drain`. */
  classesOf(id: ReplicaId): ReadonlySet<PeerClass> {
    const connection = this.#connections.get(id);
    if (connection !== undefined) return connection.classes;
    const member = this.#tracker.membership.members.find((other) => other.id === id);
    return member === undefined ? guestClasses : this.#tracker.classify(member);
  }

  /** The store of a connected peer, even a guest. */
  storeOf(id: ReplicaId): StoreId | undefined {
    return this.#connections.get(id)?.peer.store;
  }

  /** Includes guests. */
  get connectedPeers(): readonly PeerIdentity[] {
    return [...this.#connections.values()].map(({ peer }) => peer);
  }

  /** Why the peer does not admit this replica, if it has said so recently. */
  refusalBy(peer: ReplicaId): RefusalReason | undefined {
    return this.#receivedRefusals.reasonOf(peer);
  }

  /** True if an untrusted peer behaves as if this replica had a group that it does not know. */
  get isClaimed(): boolean {
    return this.#claim !== undefined;
  }

  // ---- changes. The classes change at once, but the transport and `readers` only in `flush`.

  setMembership(membership: Membership): void {
    this.#tracker.setMembership(membership);
    this.#tracker.lacksEarlierSlots = this.#lacksEarlierSlots();
    this.#quorum = new Quorum(membership);
    this.#claim = undefined;
    this.#reclassify();
  }

  setExtraPeers(peers: readonly ExtraPeer[]): void {
    this.#tracker.setExtraPeers(peers);
    this.#reclassify();
  }

  setSeeds(peers: readonly PeerAddress[]): void {
    this.#tracker.setSeeds(peers);
    this.#reclassify();
    this.flush();
  }

  onHandedOver(number: number): void {
    this.#tracker.onHandedOver(number);
    this.#reclassify();
  }

  #reclassify(): void {
    for (const connection of this.#connections.values())
      connection.classes = this.#tracker.classify(connection.peer);
    this.#isStale = true;
  }

  /** Applies several changes as one, so that a peer that only changes class stays connected. */
  flush(): void {
    if (!this.#isStale) return;
    this.#isStale = false;
    this.#listPeers();
    for (const id of this.#connections.keys()) this.#updateReader(id);
  }

  #listPeers(): void {
    const dialedPeers = this.#tracker.dialedPeers.map((peer) => this.#addresses.choose(peer));
    const inbound = [...this.#connections.values()]
      .filter(({ classes, peer }) => isListedWhileConnected(classes, peer, dialedPeers))
      .slice(0, this.#options.limits.membersMax)
      .map(({ peer }) => ({ id: peer.id, addresses: {} }));
    const peers = [...dialedPeers, ...inbound];
    const key = JSON.stringify(peers);
    if (key === this.#listedKey) return;
    this.#listedKey = key;
    this.#options.setPeers(peers);
  }

  #updateReader(id: ReplicaId): void {
    const connection = this.#connections.get(id);
    const reader = this.readers.get(id);
    const isReader = connection !== undefined && isAllowed(readerClasses, connection.classes);
    if (isReader && reader !== connection.peer) {
      this.readers.set(id, connection.peer);
      this.#options.onReaderConnection(connection.peer, true);
    } else if (!isReader && reader !== undefined) {
      this.readers.delete(id);
      this.#options.onReaderConnection(reader, false);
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
    this.#updateReader(id);
    if (!classes.has('former') && !this.#tracker.trustsAnyPeer) return;
    // The transport is in the middle of an event, so its list is replaced afterwards.
    this.#isStale = true;
    this.#context.clock.defer(() => this.flush());
  }

  /** Called for every valid frame. `isDenied` is true if its sender may not send it. */
  onFrame(
    from: ReplicaId,
    frame: Frame,
    { classes, isDenied }: { classes: ReadonlySet<PeerClass>; isDenied: boolean },
  ): void {
    this.#checkEnvelope(from, classes, frame);
    // Two replicas that refuse each other must not answer each other's refusals forever.
    if (isDenied && !isRefusal(frame)) this.#refuse(from, classes, frame);
  }

  #checkEnvelope(from: ReplicaId, classes: ReadonlySet<PeerClass>, envelope: Envelope): void {
    const { latestNumber, membership } = this.#tracker;
    if (envelope.configuration <= latestNumber || envelope.group === noGroup) return;
    if (membership.number > 0 && envelope.group !== membership.group) return;
    if (isAllowed(sourceClasses, classes)) return void this.#peersAhead.add(from);
    if (classes.has('seed')) return;
    const atMs = this.#context.clock.nowMs();
    this.#claim = { peer: from, sinceMs: this.#claim?.sinceMs ?? atMs, atMs };
  }

  /** Tells a peer that may not read why not. */
  #refuse(from: ReplicaId, classes: ReadonlySet<PeerClass>, { group }: Envelope): void {
    if (isAllowed(readerClasses, classes) || !this.#connections.has(from)) return;
    const { membership, latestNumber } = this.#tracker;
    let reason: RefusalReason = latestNumber === 1 ? 'not-first-member' : 'not-member';
    if (classes.has('former')) reason = 'removed';
    if (membership.number === 0) {
      if (classes.has('seed')) return; // Both are waiting for the group.
      reason = 'not-listed';
    } else if (group !== noGroup && group !== membership.group) reason = 'other-group';
    this.#sentRefusals.refuse(from, reason);
  }

  /** Called for each engine message that its sender may send. */
  onMessage(from: PeerIdentity, message: EngineMessage): void {
    switch (message.kind) {
      case 'not-admitted':
        return this.#onRefused(from, message.reason);
      case 'status-request':
        if (isAllowed(sourceClasses, this.classesOfSender(from)))
          return this.#receivedRefusals.onAdmitted(from.id);
        return this.#receivedRefusals.forget(from.id);
      case 'reconfiguration-complete':
      case 'bootstrapped':
        return this.#onReported(from.id, message);
      default:
        return;
    }
  }

  #onRefused(from: PeerIdentity, reason: RefusalReason): void {
    const isTrusted = isAllowed([...sourceClasses, 'seed'], this.classesOfSender(from));
    if (!this.#connections.has(from.id) || !(isTrusted || reason === 'other-group')) return;
    this.#receivedRefusals.onRefused(from.id, reason, this.#context.clock.nowMs());
  }

  #onReported(from: ReplicaId, { kind, membership }: EngineMessage & { membership: Membership }) {
    const { latestNumber, membership: own } = this.#tracker;
    if (own.number > 0 && membership.group !== own.group) return;
    this.#receivedRefusals.onAdmitted(from);
    this.#tracker.onReported(membership);
    if (this.#tracker.latestNumber > latestNumber) this.#claim = undefined;
    if (kind === 'reconfiguration-complete') this.#tracker.onHandedOver(membership.number);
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

  /** False while an alarm awaits the tick that ends it. */
  get isIdle(): boolean {
    return !this.#tracker.isCutOff && this.#receivedRefusals.alarms.length === 0;
  }

  /** Sends nothing more to the transport. */
  close(): void {
    this.#isStale = false;
    this.#connections.clear();
    this.readers.clear();
  }

  #lacksEarlierSlots(): boolean {
    const through = this.#context.protocol()?.view.dispatchedThrough;
    return (through ?? this.#options.executedThrough()) < this.#tracker.membership.firstSlot - 1;
  }

  // ---- finding a group that has moved on

  /** A quorum of a configuration either runs the group, or learns and passes on its successor. */
  #checkContact(nowMs: number): void {
    const tracker = this.#tracker;
    if (tracker.membership.number === 0) return;
    const view = this.#context.protocol()?.view;
    const ids = [...this.readers.keys()].filter(
      (id) => this.classesOf(id).has('member') && this.refusalBy(id) === undefined,
    );
    if (tracker.classify(this.#context.self).has('member')) ids.push(this.#context.self.id);
    const hasLeader = view?.isVoter === true && view.leader !== undefined;
    if (hasLeader || this.#quorum.isMetBy(new Set(ids))) {
      this.#outOfContactSinceMs = undefined;
      if (view?.leader !== undefined) tracker.supersedeSeeds();
    } else this.#outOfContactSinceMs ??= nowMs;
    const forMs = nowMs - (this.#outOfContactSinceMs ?? Infinity);
    const isCutOff = forMs >= this.#options.timings.electionTimeoutMsMin;
    if (isCutOff === tracker.isCutOff) return;
    tracker.isCutOff = isCutOff;
    this.#reclassify();
  }

  #chooseAddresses(nowMs: number): void {
    const isConnected = ({ id, store }: PeerIdentity): boolean => this.storeOf(id) === store;
    if (this.#addresses.update(this.#tracker.dialedMembers, isConnected, nowMs))
      this.#isStale = true;
  }

  /** Without a configuration, the bootstrapper does the asking. */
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

/** These peers are not dialed, but their frames may exceed the transport's limit for guests. */
const isListedWhileConnected = (
  classes: ReadonlySet<PeerClass>,
  { id }: PeerIdentity,
  dialedPeers: readonly PeerAddress[],
): boolean => !classes.has('guest') && !dialedPeers.some((peer) => peer.id === id);
