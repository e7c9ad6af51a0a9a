/**
 * Tracks the replica's configuration and the other replicas that it knows of, and sorts peers into
 * classes (see `PeerClass`). A *seed* is a replica that the operator listed in `peers` or in a
 * `createGroup` call. A *store ID* is the random ID of a replica's log.
 *
 * This class only follows the configuration; see "Who is a member" in ARCHITECTURE.md.
 */
import {
  emptyMembership,
  type Member,
  type Membership,
  type ReplicaId,
} from '../paxos/membership.ts';
import type { ExtraPeer, PeerClass } from '../paxos/peer-class.ts';
import { Quorum } from '../paxos/quorum.ts';
import type { PeerAddress, PeerIdentity } from '../ports/transport.ts';

export class MembershipTracker {
  readonly #self: ReplicaId;
  #membership: Membership = emptyMembership;
  /** A later configuration that a trusted peer has reported, but this replica has not entered. */
  #laterMembership: Membership | undefined;
  /**
   * The number of the latest configuration whose members have all caught up. For example, 3 means
   * that every member of configuration 3 has all slots of configurations 1 and 2.
   */
  #latestCaughtUpNumber = 0;
  /** Non-members that are admitted as peers because they are joining or leaving the group. */
  #extraPeers: readonly ExtraPeer[] = [];
  #seeds: readonly PeerAddress[] = [];
  /**
   * The IDs to ignore in `#seeds`, because they are or were members. Otherwise a member that is
   * still on the operator's list would stay trusted after its removal.
   */
  readonly #excludedSeedIds = new Set<ReplicaId>();
  /**
   * The replicas that a membership change is adding. They count as seeds until this replica learns
   * the outcome. For example, after a change from {1, 2, 3} to {4, 5, 6}, the old members may be
   * shut down. A replica that missed the change must then learn of it from 4, 5 or 6.
   */
  #possibleMembers: readonly PeerAddress[] = [];
  /** The quorum of `membership`. */
  quorum = new Quorum(emptyMembership);
  /** Whether this replica is missing slots that were decided in earlier configurations. */
  lacksEarlierSlots = false;
  /** Whether this replica has lost contact with its group, and so falls back on the seeds. */
  isCutOff = false;

  constructor(self: ReplicaId) {
    this.#self = self;
  }

  get membership(): Membership {
    return this.#membership;
  }

  /** The number of the latest configuration that this replica knows of. */
  get latestConfigNumber(): number {
    return (this.#laterMembership ?? this.#membership).number;
  }

  /** The seeds that are trusted now. */
  get seeds(): readonly PeerAddress[] {
    if (this.#membership.number === 0) return this.#seeds;
    if (!this.isCutOff) return [];
    const listed = this.#seeds.filter(({ id }) => !this.#excludedSeedIds.has(id));
    return [...listed, ...this.#possibleMembers];
  }

  /** True if this replica has no group and no seeds, so it must wait for any peer to contact it. */
  get trustsAnyPeer(): boolean {
    return this.#membership.number === 0 && this.#seeds.length === 0;
  }

  /** True if this replica ID is in the membership, even if that replica has since lost its log. */
  hasMemberId(id: ReplicaId): boolean {
    return this.#membership.members.some((member) => member.id === id);
  }

  /**
   * True if the latest configuration that this replica knows of lists `peer` with another log. The
   * current one would not do, because an outdated log holds a configuration that still lists it.
   */
  needsRenewal({ id, store }: PeerIdentity): boolean {
    const { members } = this.#laterMembership ?? this.#membership;
    return members.some((member) => member.id === id && member.store !== store);
  }

  setMembership(membership: Membership): void {
    this.#membership = membership;
    this.quorum = new Quorum(membership);
    if (membership.number >= this.latestConfigNumber) this.#laterMembership = undefined;
    this.#possibleMembers = [];
    const { members, previous } = membership;
    const removed = previous.filter(({ id }) => !members.some((member) => member.id === id));
    for (const { id } of removed) this.#excludedSeedIds.add(id);
  }

  setExtraPeers(peers: readonly ExtraPeer[]): void {
    this.#extraPeers = peers;
    if (this.#joiners.length > 0) this.#possibleMembers = this.#joiners;
  }

  setSeeds(peers: readonly PeerAddress[]): void {
    this.#seeds = peers.filter(({ id }) => id !== this.#self);
  }

  /**
   * Stops treating the current members as seeds. Otherwise a member that is removed while this
   * replica is cut off could stay trusted as a seed. Call while in contact with the group.
   */
  excludeMembersFromSeeds(): void {
    for (const { id } of this.#membership.members) this.#excludedSeedIds.add(id);
    this.#possibleMembers = this.#joiners;
  }

  /** Records a configuration that a trusted peer has reported. */
  onMembershipReported(reported: Membership): void {
    const isLater = reported.number > this.latestConfigNumber;
    if (isLater && reported.group === this.#membership.group) this.#laterMembership = reported;
  }

  onReconfigurationComplete(number: number): void {
    this.#latestCaughtUpNumber = Math.max(this.#latestCaughtUpNumber, number);
  }

  classify({ id, store }: PeerIdentity): ReadonlySet<PeerClass> {
    const { members, previous } = this.#membership;
    const isListedIn = (list: readonly Member[]): boolean =>
      list.some((member) => member.id === id && member.store === store);
    if (isListedIn(members)) return memberClasses;
    // Distrust a peer that claims another member's store ID. By reporting log positions under that
    // ID, the peer could make the member appear to have lost writes.
    if (members.some((member) => member.store === store)) return guestClasses;
    const classes = new Set<PeerClass>();
    if (isListedIn(this.#successors)) classes.add('successor');
    if (isListedIn(this.#predecessors)) classes.add('predecessor');
    if (isListedIn(previous)) classes.add('former');
    if (members.some((member) => member.id === id)) classes.add('new-store');
    for (const extra of this.#extraPeers)
      if (extra.id === id && (extra.store ?? store) === store) classes.add(extra.class);
    if (this.trustsAnyPeer || this.seeds.some((seed) => seed.id === id)) classes.add('seed');
    return classes.size === 0 ? guestClasses : classes;
  }

  /** The peers to stay connected to. If a peer is in several lists, the last address wins. */
  get dialedPeers(): readonly PeerAddress[] {
    const { members } = this.#membership;
    const lists = [this.seeds, this.#predecessors, this.#extraPeers, members, this.#successors];
    const peers = new Map(lists.flat().map(({ id, addresses }) => [id, { id, addresses }]));
    peers.delete(this.#self);
    return [...peers.values()];
  }

  /** The dialed peers whose addresses come from a configuration. */
  get dialedMembers(): readonly Member[] {
    const listed = [...this.#predecessors, ...this.#membership.members, ...this.#successors];
    const members = new Map(listed.map((member) => [member.id, member]));
    members.delete(this.#self);
    return [...members.values()];
  }

  get #joiners(): readonly ExtraPeer[] {
    return this.#extraPeers.filter((peer) => peer.class === 'joiner' && peer.id !== this.#self);
  }

  /** The previous configuration's members, while this replica still needs slots from them. */
  get #predecessors(): readonly Member[] {
    return this.lacksEarlierSlots ? this.#previousMembersNeededBy(this.#membership) : [];
  }

  /**
   * The members of `#laterMembership`. Until they have all caught up, also includes the members of
   * the configuration before it.
   */
  get #successors(): readonly Member[] {
    const later = this.#laterMembership;
    return later === undefined ? [] : [...this.#previousMembersNeededBy(later), ...later.members];
  }

  #previousMembersNeededBy({ number, previous }: Membership): readonly Member[] {
    return number > this.#latestCaughtUpNumber ? previous : [];
  }
}

const memberClasses: ReadonlySet<PeerClass> = new Set(['member']);
export const guestClasses: ReadonlySet<PeerClass> = new Set(['guest']);
