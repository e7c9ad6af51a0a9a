/**
 * A membership change that the leader has accepted but not yet proposed. The leader first lets new
 * voters catch up, so that they do not stall the next configuration. It then proposes a *stop*, the
 * log value that ends the current configuration.
 *
 * A configuration lists each member's *store ID*, the random ID of its log. In the target
 * configuration, `placeholderStoreId` stands for a store ID that the leader must find out.
 *
 * IDs such as (R3) refer to rules in docs/internals/protocol.md.
 */
import { requires } from '@rsl/contracts';
import { Quorum, createStopValue } from '@rsl/core/internal';
import type { Member, Membership, ReplicaId, Slot, StoreId } from '@rsl/core';
import { type WrapperContext, memberOf, type Value } from '@rsl/core/protocol';
import type { LaggingMember } from '../api.ts';
import type { ChangeRequestId } from '../messages.ts';
import { isSameServer, placeholderStoreId, type Refusal } from './change-rules.ts';
import type { LagTracker } from './lag-tracker.ts';
import type { PeerTracker } from './peer-tracker.ts';

export interface MembershipChangeOptions {
  readonly target: Membership;
  readonly isForced: boolean; // Skips the quorum check and the wait for members to catch up.
  /** True if the leader started the change itself. A caller's request preempts such a change. */
  readonly isAutomatic?: boolean;
}

/** The leader's state when it evaluates a change. */
export interface ChangeContext {
  readonly self: ReplicaId;
  readonly current: Membership;
  readonly decidedThrough: Slot;
  readonly peers: PeerTracker;
  readonly lagTracker: LagTracker;
  readonly pollUnfitness: WrapperContext['pollUnfitness'];
  readonly capabilitiesOf: WrapperContext['capabilitiesOf'];
  readonly nowMs: number;
  /** How many more slots the leader may propose in now. Zero while a stop is in flight. */
  readonly freeSlots: number;
}

export class MembershipChange {
  readonly target: Membership;
  isForced: boolean;
  readonly isAutomatic: boolean;
  readonly #requesters = new Map<ReplicaId, ChangeRequestId>();
  /** Since when `checkQuorum` has returned a refusal without interruption. */
  lacksQuorumSinceMs = Infinity;
  #firstRequestedMs = Infinity;
  #lastRequestedMs = 0;

  constructor({ isAutomatic = false, isForced, target }: MembershipChangeOptions) {
    this.target = target;
    this.isForced = isForced;
    this.isAutomatic = isAutomatic;
  }

  get requesters(): ReadonlyMap<ReplicaId, ChangeRequestId> {
    return this.#requesters;
  }

  addRequester(id: ReplicaId, requestId: ChangeRequestId, nowMs: number): void {
    this.#requesters.set(id, requestId);
    this.#firstRequestedMs = Math.min(this.#firstRequestedMs, nowMs);
    this.#lastRequestedMs = nowMs;
  }

  isExpired(nowMs: number, requestTtlMs: number): boolean {
    return nowMs - this.#lastRequestedMs > requestTtlMs;
  }

  /** Returns a refusal if so many current voters cannot vote that the target has no quorum. */
  checkQuorum(context: ChangeContext): Refusal | undefined {
    if (this.isForced) return undefined;
    const { size, voters } = new Quorum(this.target);
    const problems = voters.flatMap((id) => {
      if (!this.#isVoterNow(id, context)) return [];
      const problem = this.#isUp(id, context) ? this.#problemOf(id, context) : 'is not up';
      return problem === undefined ? [] : [`member ${id} ${problem}`];
    });
    if (voters.length - problems.length >= size) return undefined;
    const reason = `${problems.join(' and ')}, so the next configuration would have no quorum`;
    return { rule: 'quorum-is-up', reason };
  }

  /** Returns a refusal if a member to renew has run with its listed store since the request. */
  checkRenewals({ current, nowMs, peers, self }: ChangeContext): Refusal | undefined {
    const intact = this.target.members.find((member) => {
      const { id, store } = member;
      const listed = current.members.find((old) => isSameServer(old, member));
      if (store !== placeholderStoreId || listed === undefined) return false;
      const isAlive = (peers.get(id)?.lastContactMs ?? 0) > this.#firstRequestedMs;
      return id === self || (isAlive && peers.storeOf(id, nowMs) === listed.store);
    });
    return intact && { rule: 'needs-renewal', reason: `member ${intact.id} has not lost its data` };
  }

  /** Returns the members that the change must wait for. */
  laggingMembers(context: ChangeContext): readonly LaggingMember[] {
    const { current, decidedThrough, peers, self } = context;
    // Existing voters may lag, as long as a quorum of the next configuration could vote at once.
    const { size, voters } = new Quorum(this.target);
    const behind = this.isForced ? [] : voters.filter((id) => !this.#couldVote(id, context));
    const blocking = voters.length - behind.length >= size ? [] : behind;
    return this.target.members
      .filter((member) => !this.#isReady(member, context) || blocking.includes(member.id))
      .map(({ id }) => {
        const availableThrough = id === self ? decidedThrough : peers.get(id)?.availableThrough;
        if (availableThrough === undefined) return { id, behindSlots: undefined };
        // The slots of a restored group do not start at 1.
        const through = Math.max(availableThrough, current.initialState?.slot ?? 0);
        const member = { id, behindSlots: Math.max(0, decidedThrough - through) };
        const problem = this.#isUp(id, context) ? this.#problemOf(id, context) : undefined;
        return problem === undefined ? member : { ...member, problem };
      });
  }

  createStopValue(context: ChangeContext): Value {
    requires(
      () => this.laggingMembers(context).length === 0,
      'change-1: a stop is created only when no member is lagging (R3)',
    );
    const members = this.target.members.map((member) => {
      const store =
        member.store === placeholderStoreId ? resolveStore(member.id, context) : member.store;
      return { ...member, store: store ?? placeholderStoreId };
    });
    const { cookie } = this.target;
    return createStopValue({ members, cookie, nextLeader: chooseNextLeader(members, context) });
  }

  /** True if the replica is a voter now. A replica whose log has been replaced does not count. */
  #isVoterNow(id: ReplicaId, { current }: ChangeContext): boolean {
    return memberOf(current, id, this.#targetStore(id) ?? placeholderStoreId)?.role === 'voter';
  }

  /**
   * True if the change need not wait for `member`. The member's store ID must be known. A new voter
   * must also have caught up and be able to vote, unless the change is forced.
   */
  #isReady(member: Member, context: ChangeContext): boolean {
    const { id, role, store } = member;
    const isStoreKnown = store !== placeholderStoreId || resolveStore(id, context) !== undefined;
    if (!isStoreKnown || this.#isPredecessor(id, context)) return false;
    if (this.#isVoterNow(id, context)) return true;
    if (role === 'observer' || this.isForced) return true;
    return this.#couldVote(id, context) || this.#isRenewedInDeploy(id, context);
  }

  /** True if the peer that answers for an added ID was removed from another address. */
  #isPredecessor(id: ReplicaId, { current, peers }: ChangeContext): boolean {
    const former = current.previous.find((old) => old.id === id) ?? peers.formerEntries.get(id);
    if (former === undefined || former.store !== peers.get(id)?.store) return false;
    if (current.members.some((member) => member.id === id)) return false;
    return !this.target.members.some((member) => isSameServer(member, former));
  }

  /**
   * True for a voter with a new log that cannot catch up until a deploy has finished. The deploy
   * needs its votes to restart the others, and its old log is of no use any more.
   */
  #isRenewedInDeploy(id: ReplicaId, context: ChangeContext): boolean {
    const wasVoter = new Quorum(context.current).voters.includes(id);
    const lacksRelease = context.capabilitiesOf(id)?.missingRelease !== undefined;
    const isFit = this.#isUp(id, context) && this.#problemOf(id, context) === undefined;
    return wasVoter && lacksRelease && isFit;
  }

  #couldVote(id: ReplicaId, context: ChangeContext): boolean {
    return this.#isCaughtUp(id, context) && this.#problemOf(id, context) === undefined;
  }

  /** Says why a replica that is up does not count as a voter of the target. */
  #problemOf(id: ReplicaId, context: ChangeContext): string | undefined {
    const store = context.peers.get(id)?.store;
    if (store === placeholderStoreId) return 'was removed; if it stops, start it again';
    if (this.#isPredecessor(id, context))
      return 'was removed at another address; stop that node, or delete its data if it has moved';
    const isSilent = context.peers.isConnected(id) && context.peers.get(id)?.isStale !== false;
    if (
      this.#targetStore(id) === undefined &&
      isSilent &&
      context.current.members.some((member) => member.id === id)
    )
      return 'has not joined the group, for a reason that its alarms in `rsl status` give';
    if (this.#targetStore(id) === undefined && store && memberOf(context.current, id, store))
      return 'has not lost its data, and so needs no renewal';
    const unfitness = context.pollUnfitness(id);
    const isExcused =
      unfitness?.kind === 'log-full' &&
      this.#isVoterNow(id, context) &&
      this.#mayRelieveFullLogs(context);
    return isExcused ? undefined : unfitness?.problem;
  }

  /**
   * True if full logs already leave the group without a quorum, and the target is no further from
   * one. Replacing the members one at a time is a way out, and a full log has a reserve for votes.
   */
  #mayRelieveFullLogs(context: ChangeContext): boolean {
    const shortfallOf = (membership: Membership): number => {
      const { size, voters } = new Quorum(membership);
      return size - voters.filter((id) => context.pollUnfitness(id)?.kind !== 'log-full').length;
    };
    const shortfall = shortfallOf(context.current);
    return shortfall > 0 && shortfallOf(this.target) <= shortfall;
  }

  /**
   * True if the replica is running, and has the store ID that the target lists for it, if any.
   * Silence is no sign of failure, because an observer sends nothing while the group is idle.
   */
  #isUp(id: ReplicaId, { nowMs, peers, self }: ChangeContext): boolean {
    const store = this.#targetStore(id);
    const hasStore = store === undefined || peers.get(id)?.store === store;
    return id === self || (hasStore && peers.isConnectedOrUp(id, nowMs));
  }

  #isCaughtUp(id: ReplicaId, context: ChangeContext): boolean {
    const { decidedThrough, lagTracker, peers, self } = context;
    const peer = peers.get(id);
    if (id === self) return true;
    if (peer === undefined || !this.#isUp(id, context)) return false;
    return lagTracker.isCaughtUp(peer.availableThrough, peer.reportedAtMs, decidedThrough);
  }

  /**
   * Returns the member's store ID in the target, or undefined if that is still
   * `placeholderStoreId`.
   */
  #targetStore(id: ReplicaId): StoreId | undefined {
    const store = this.target.members.find((member) => member.id === id)?.store;
    return store === placeholderStoreId ? undefined : store;
  }
}

/**
 * Returns the store ID that the peer reported, to replace `placeholderStoreId`. Only added members
 * and members that need a new log have this placeholder. Returns undefined if:
 * - The peer still has its old log, whose ID the current configuration lists.
 * - The peer was removed and is shutting down.
 * - The peer is down. It could return with a new log, leaving an obsolete store ID in the stop.
 */
function resolveStore(id: ReplicaId, { current, nowMs, peers }: ChangeContext): string | undefined {
  const store = peers.storeOf(id, nowMs);
  const isUnknown = store === undefined || store === placeholderStoreId;
  return isUnknown || memberOf(current, id, store) !== undefined ? undefined : store;
}

/**
 * Chooses the next configuration's first leader. Prefers the current leader, and then the most
 * up-to-date of the existing voters that are up. New voters come last: they do not vote on the
 * stop, and so learn later that it has been decided.
 */
function chooseNextLeader(members: readonly Member[], context: ChangeContext): ReplicaId {
  const voters = members.filter(({ role }) => role === 'voter');
  if (voters.some(({ id }) => id === context.self)) return context.self;
  const { current, nowMs, peers } = context;
  const up = voters.filter(({ id }) => peers.isUp(id, nowMs));
  const incumbents = up.filter(({ id, store }) => memberOf(current, id, store)?.role === 'voter');
  const progressOf = ({ id }: Member): number => peers.get(id)?.availableThrough ?? 0;
  const mostAdvanced = (candidates: readonly Member[]): Member | undefined =>
    candidates.toSorted((a, b) => progressOf(b) - progressOf(a))[0];
  return (mostAdvanced(incumbents) ?? mostAdvanced(up) ?? voters[0])?.id ?? 0;
}
