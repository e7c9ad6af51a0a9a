import { requires } from '@rsl/contracts';
import {
  type Member,
  type Membership,
  memberOf,
  Quorum,
  type ReplicaId,
  sealStop,
  type Slot,
  type StoreId,
  type Value,
} from '@rsl/core/protocol';
import type { LaggingMember, ChangeRequestId } from '../messages.ts';
import { anyStore, type Refusal } from './change-rules.ts';
import type { LagTracker } from './lag-tracker.ts';
import type { PeerTracker } from './peer-tracker.ts';

/** Nobody asks for it any more: it is forgotten, and the group is as it was. */
const forgottenMs = 2_000;

export interface MembershipChangeOptions {
  readonly target: Membership;
  readonly isForced: boolean;
  /** Nobody has asked for it: whoever asks for another one goes first. */
  readonly isAutomatic?: boolean;
}

/** What a leader knows when it looks at a change. */
export interface ChangeContext {
  readonly self: ReplicaId;
  readonly current: Membership;
  readonly decidedThrough: Slot;
  readonly peers: PeerTracker;
  readonly lagTracker: LagTracker;
  readonly nowMs: number;
  /** How much it may propose: nothing while a stop is under way. */
  readonly freeSlots: number;
}

/**
 * The next configuration, while its leader waits for those who are to be in it (R3): newcomers
 * catch up before they count, so that a vote is never missing because somebody has to learn first.
 */
export class MembershipChange {
  readonly target: Membership;
  readonly isForced: boolean;
  readonly isAutomatic: boolean;
  readonly #askers = new Map<ReplicaId, ChangeRequestId>();
  /** It was asked for first. */
  firstRequestedMs = Infinity;
  #askedMs = 0;

  constructor({ isAutomatic = false, isForced, target }: MembershipChangeOptions) {
    this.target = target;
    this.isForced = isForced;
    this.isAutomatic = isAutomatic;
  }

  get requesters(): ReadonlyMap<ReplicaId, ChangeRequestId> {
    return this.#askers;
  }

  addRequester(id: ReplicaId, requestId: ChangeRequestId, nowMs: number): void {
    this.#askers.set(id, requestId);
    this.#askedMs = nowMs;
    this.firstRequestedMs = Math.min(this.firstRequestedMs, nowMs);
  }

  isExpired(nowMs: number): boolean {
    return nowMs - this.#askedMs > forgottenMs;
  }

  /** Without those who are not up there is no quorum, whoever else catches up. */
  checkQuorum(scene: ChangeContext): Refusal | undefined {
    if (this.isForced) return undefined;
    const { size, voters } = new Quorum(this.target);
    const down = voters.filter((id) => !this.#isNew(id, scene) && !this.#isUp(id, scene));
    if (voters.length - down.length >= size) return undefined;
    const who = `${down.join(' and ')} ${down.length === 1 ? 'is' : 'are'} not up`;
    const reason = `${who}, so that nothing could be decided in the next configuration`;
    return { rule: 'quorum-is-up', reason };
  }

  /** Nobody is left to wait for when this is empty. */
  laggingMembers(scene: ChangeContext): readonly LaggingMember[] {
    const { decidedThrough, peers } = scene;
    // Who votes already may be behind, but not so many that nothing could be decided for a while.
    const { size, voters } = new Quorum(this.target);
    const behind = voters.filter((id) => !this.#isCaughtUp(id, scene));
    const isHeld = this.isForced || voters.length - behind.length >= size;
    return this.target.members
      .filter((member) => !this.#isReady(member, scene) || (!isHeld && behind.includes(member.id)))
      .map(({ id }) => {
        const through = peers.get(id)?.through;
        const behindSlots = through === undefined ? undefined : decidedThrough - through;
        return { id, behindSlots: behindSlots && Math.max(0, behindSlots) };
      });
  }

  /** The value that ends the current configuration. */
  createStopValue(scene: ChangeContext): Value {
    requires(
      () => this.laggingMembers(scene).length === 0,
      'change-1 nobody counts before its time (R3)',
    );
    const members = this.target.members.map((member) => {
      const store = member.store === anyStore ? storeOf(member.id, scene) : member.store;
      return { ...member, store: store ?? anyStore };
    });
    const { cookie } = this.target;
    return sealStop({ members, cookie, nextLeader: heirOf(members, scene) });
  }

  /** It has no vote now that would count in the next configuration. */
  #isNew(id: ReplicaId, { current }: ChangeContext): boolean {
    return memberOf(current, id, this.#wantedStore(id) ?? anyStore)?.role !== 'voter';
  }

  #isReady(member: Member, scene: ChangeContext): boolean {
    const { id, role, store } = member;
    const isKnown = store !== anyStore || storeOf(id, scene) !== undefined;
    if (!this.#isNew(id, scene) || !isKnown) return isKnown;
    if (role === 'observer' || this.isForced) return true;
    return this.#isCaughtUp(id, scene);
  }

  /** With the store that the next configuration names; another one counts for nothing (S2). */
  #isUp(id: ReplicaId, scene: ChangeContext): boolean {
    const store = this.#wantedStore(id);
    return id === scene.self || scene.peers.isUp(id, scene.nowMs, store);
  }

  #isCaughtUp(id: ReplicaId, scene: ChangeContext): boolean {
    const { decidedThrough, lagTracker, peers, self } = scene;
    const peer = peers.get(id);
    if (id === self) return true;
    if (peer === undefined || !this.#isUp(id, scene)) return false;
    return lagTracker.isCaughtUp(peer.through, peer.reportedAtMs, decidedThrough);
  }

  /** Undefined: whichever it has now. */
  #wantedStore(id: ReplicaId): StoreId | undefined {
    const store = this.target.members.find((member) => member.id === id)?.store;
    return store === anyStore ? undefined : store;
  }
}

/**
 * The one that it has now, if the current configuration does not name it. Whoever is not up may
 * come with another one: then the member that was named would never come. Whoever is about to end
 * has none that counts.
 */
function storeOf(id: ReplicaId, { current, nowMs, peers }: ChangeContext): string | undefined {
  const store = peers.storeOf(id, nowMs);
  const isNone = store === undefined || store === anyStore;
  return isNone || memberOf(current, id, store) !== undefined ? undefined : store;
}

/**
 * The leader itself, if it stays (R10); or, of those who hear it now, whoever has most. Newcomers
 * do not know when the stop is decided, and come last.
 */
function heirOf(members: readonly Member[], scene: ChangeContext): ReplicaId {
  const voters = members.filter(({ role }) => role === 'voter');
  if (voters.some(({ id }) => id === scene.self)) return scene.self;
  const { current, nowMs, peers } = scene;
  const up = voters.filter(({ id }) => peers.isUp(id, nowMs));
  const hearing = up.filter(({ id, store }) => memberOf(current, id, store)?.role === 'voter');
  const has = ({ id }: Member): number => peers.get(id)?.through ?? 0;
  const best = (some: readonly Member[]): Member | undefined =>
    some.toSorted((a, b) => has(b) - has(a))[0];
  return (best(hearing) ?? best(up) ?? voters[0])?.id ?? 0;
}
