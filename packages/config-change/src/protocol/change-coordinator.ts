/**
 * The leader's side of reconfiguration. It validates one change at a time, waits for the new
 * members to catch up, and then proposes a *stop*: the log value that ends the configuration.
 */
import type { Membership, ReplicaId, Slot } from '@rsl/core';
import { type WrapperContext, memberOf, type ReplicaView, type Value } from '@rsl/core/protocol';
import type { LaggingMember } from '../api.ts';
import type { ActiveChange, ChangeMessage, ConfigMessage } from '../messages.ts';
import { MembershipChange, type ChangeContext } from './membership-change.ts';
import {
  applyEdit,
  isRefusal,
  isEquivalentMembership,
  type Refusal,
  validateMembership,
} from './change-rules.ts';
import type { ChangeTimeouts } from './change-timeouts.ts';
import { checkCompatibility, type CompatibilityContext } from './compatibility-rule.ts';
import { LagTracker } from './lag-tracker.ts';
import type { PeerTracker } from './peer-tracker.ts';
import { type ChangeRequestKey, RefusalCache } from './refusal-cache.ts';

export interface ChangeCoordinatorContext extends CompatibilityContext {
  readonly self: ReplicaId;
  readonly membersMax: number;
  readonly peers: PeerTracker;
  /** Whether a member whose log was lost or rolled back is readmitted automatically. */
  readonly renewsLostStores: boolean;
  send(to: ReplicaId, message: ConfigMessage, nowMs: number): void;
  /** Sends the current configuration to a replica that is behind. */
  announce(to: ReplicaId): void;
  propose(value: Value, nowMs: number): void;
  /** Starts to transfer leadership to one of `among`. */
  transferLeadership(among: readonly ReplicaId[], nowMs: number): void;
  readonly timeouts: ChangeTimeouts;
  readonly pollUnfitness: WrapperContext['pollUnfitness'];
  readonly pollUnconfirmed?: WrapperContext['pollUnconfirmed'] | undefined;
}

const progressIntervalMs = 250;

export class ChangeCoordinator {
  readonly #context: ChangeCoordinatorContext;
  readonly #lagTracker: LagTracker;
  readonly #refusals = new RefusalCache();
  #change: MembershipChange | undefined;
  #lagging: readonly LaggingMember[] = [];
  #progressSentAtMs = -Infinity;
  #lastSeenDecided: Slot = 0;
  /** When this leader began to hand over because a change removes or demotes it. */
  #transferStartedAtMs: number | undefined;
  /** True if there is a change, and the leader had no free slot when it last evaluated it. */
  #wasPipelineFull = false;

  constructor(context: ChangeCoordinatorContext) {
    this.#context = context;
    this.#lagTracker = new LagTracker(context.timeouts);
  }

  get isIdle(): boolean {
    return this.#change === undefined;
  }

  /** True if the change can be neither proposed nor refused until the leader has a free slot. */
  get isAwaitingFreeSlot(): boolean {
    return this.#wasPipelineFull;
  }

  get activeChange(): ActiveChange | undefined {
    return this.#change && { target: this.#change.target, lagging: this.#lagging };
  }

  /** True if `decidedThrough` has grown since the last call in this period as leader. */
  checkForNewDecisions(decidedThrough: Slot): boolean {
    const hasAdvanced = decidedThrough > this.#lastSeenDecided;
    this.#lastSeenDecided = decidedThrough;
    return hasAdvanced;
  }

  onConfigurationStarted(): void {
    this.#change = undefined;
    this.#wasPipelineFull = false;
    this.#transferStartedAtMs = undefined;
  }

  onChangeRequest(from: ReplicaId, request: ChangeMessage, view: ReplicaView, nowMs: number): void {
    if (view.role !== 'phase2') return; // Only the leader (the replica in phase 2) handles changes.
    const { requestId, target } = request;
    // The requester is still in an earlier configuration, so send it the current one.
    if (target.number <= view.membership.number) return this.#context.announce(from);
    const refusal = this.#refusals.get(from, request, nowMs) ?? this.#validate(request, view);
    if (refusal !== undefined) return this.#sendRefusal(from, request, refusal, nowMs);
    this.#change ??= new MembershipChange(request);
    if (!isEquivalentMembership(this.#change.target, target)) return;
    this.#change.isForced = request.isForced; // A retry may differ from the first attempt.
    this.#change.addRequester(from, requestId, nowMs);
  }

  #validate({ target }: ChangeMessage, { membership }: ReplicaView): Refusal | undefined {
    const { number } = membership;
    if (target.number !== number + 1) {
      const reason = `cannot go from configuration ${number} to ${target.number}`;
      return { rule: 'follows-the-newest', reason };
    }
    // A caller's request preempts a change that the leader started itself.
    if (this.#change?.isAutomatic === true) this.#abandon();
    if (this.#change !== undefined && !isEquivalentMembership(this.#change.target, target)) {
      return { rule: 'one-at-a-time', reason: 'another change is in progress; retry later' };
    }
    return validateMembership(target, this.#context.membersMax);
  }

  /** `isQuorumCaughtUp` is true if a quorum has every slot of the earlier configurations. */
  onTick(view: ReplicaView, isQuorumCaughtUp: boolean, nowMs: number): void {
    if (view.role !== 'phase2') {
      this.#lastSeenDecided = 0;
      return this.#abandon();
    }
    this.#lagTracker.record(view.dispatchedThrough, nowMs);
    const context = this.#changeContext(view, nowMs);
    if (this.#change === undefined) return this.#renewMemberWithNewStore(context);
    if (this.#change.isExpired(nowMs, this.#context.timeouts.requestMs)) return this.#abandon();
    this.#advance(this.#change, context, isQuorumCaughtUp);
  }

  /** Evaluates the change between ticks. `view` must have a free slot. */
  onFreeSlot(view: ReplicaView, isQuorumCaughtUp: boolean, nowMs: number): void {
    const { requestMs } = this.#context.timeouts;
    if (this.#change === undefined || this.#change.isExpired(nowMs, requestMs)) return;
    this.#advance(this.#change, this.#changeContext(view, nowMs), isQuorumCaughtUp);
  }

  #advance(change: MembershipChange, context: ChangeContext, isQuorumCaughtUp: boolean): void {
    const { current, nowMs } = context;
    this.#wasPipelineFull = context.freeSlots === 0;
    if (this.refuseIfIncompatible(current, context.freeSlots, nowMs)) return;
    const needless = context.freeSlots > 0 ? change.checkRenewals(context) : undefined;
    if (needless !== undefined) return this.#refuse(change, needless, nowMs);
    this.#lagging = change.laggingMembers(context);
    const refusal = change.checkQuorum(context);
    if (refusal === undefined) change.lacksQuorumSinceMs = Infinity;
    else change.lacksQuorumSinceMs = Math.min(change.lacksQuorumSinceMs, nowMs);
    // Never refuse while the leader cannot propose (`freeSlots` is 0). The stop may already be in
    // flight, and the change could still take effect.
    const canRefuse =
      context.freeSlots > 0 &&
      nowMs - change.lacksQuorumSinceMs >= this.#context.timeouts.refusalMs;
    if (refusal !== undefined && canRefuse) return this.#refuse(change, refusal, nowMs);
    const isReady = this.#lagging.length === 0 && refusal === undefined && isQuorumCaughtUp;
    if (isReady && context.freeSlots > 0 && !this.#isAwaitingCapabilities(change, context)) {
      if (this.#tryHandOver(change, context)) return;
      this.#lagging = this.#pollUnconfirmed(change);
      if (this.#lagging.length === 0)
        return this.#context.propose(change.createStopValue(context), nowMs);
    }
    if (nowMs - this.#progressSentAtMs < progressIntervalMs) return;
    this.#progressSentAtMs = nowMs;
    for (const [to, requestId] of change.requesters) {
      this.#context.send(to, { kind: 'progress', requestId, lagging: this.#lagging }, nowMs);
    }
  }

  /** Returns the voters that must still confirm results which may depend on the runtime. */
  #pollUnconfirmed({ isForced, target }: MembershipChange): readonly LaggingMember[] {
    const voters = target.members.filter(({ role }) => role === 'voter').map(({ id }) => id);
    const problem = 'has yet to confirm the results of slots that ran on different runtimes';
    const ids = isForced ? [] : (this.#context.pollUnconfirmed?.(voters) ?? []);
    return ids.map((id) => ({ id, behindSlots: 0, problem }));
  }

  /**
   * If the change removes or demotes this leader, transfers leadership to a remaining voter, which
   * then makes the change. Returns true while waiting for the transfer. If the transfer times out,
   * returns false, so that this leader proposes the stop itself.
   */
  #tryHandOver({ target }: MembershipChange, { current, nowMs, self }: ChangeContext): boolean {
    const remainingVoters = target.members
      .filter(
        ({ id, role, store }) => role === 'voter' && memberOf(current, id, store)?.role === 'voter',
      )
      .map(({ id }) => id);
    if (remainingVoters.length === 0 || remainingVoters.includes(self)) return false;
    if (this.#transferStartedAtMs === undefined) {
      this.#transferStartedAtMs = nowMs;
      this.#context.transferLeadership(remainingVoters, nowMs);
    }
    return nowMs - this.#transferStartedAtMs < this.#context.timeouts.voteMs;
  }

  /**
   * Refuses the current change and returns true if a replica is incompatible with the change. Must
   * also be called between ticks, because an incompatible new replica shuts down and disconnects
   * soon after reporting its capabilities.
   */
  refuseIfIncompatible(current: Membership, freeSlots: number, nowMs: number): boolean {
    const change = this.#change;
    // If the leader cannot propose, the stop may already be in flight, so it is too late to refuse.
    if (change === undefined || freeSlots === 0) return false;
    const refusal = checkCompatibility(current, change.target, this.#context);
    if (refusal !== undefined) this.#refuse(change, refusal, nowMs);
    return refusal !== undefined;
  }

  /** True if a current or future member is up, but has not yet reported its capabilities. */
  #isAwaitingCapabilities(
    { target }: MembershipChange,
    { current, nowMs }: ChangeContext,
  ): boolean {
    const { capabilitiesOf, peers } = this.#context;
    return [...current.members, ...target.members].some(
      ({ id }) =>
        peers.isConnected(id) && peers.isUp(id, nowMs) && capabilitiesOf(id) === undefined,
    );
  }

  #refuse(change: MembershipChange, refusal: Refusal, nowMs: number): void {
    this.#abandon();
    for (const [to, requestId] of change.requesters) {
      this.#sendRefusal(to, { requestId, target: change.target }, refusal, nowMs);
    }
  }

  #sendRefusal(to: ReplicaId, key: ChangeRequestKey, refusal: Refusal, nowMs: number): void {
    this.#refusals.record(to, key, refusal, nowMs);
    this.#context.send(to, { kind: 'refused', requestId: key.requestId, ...refusal }, nowMs);
  }

  #abandon(): void {
    this.#change = undefined;
    this.#wasPipelineFull = false;
    this.#lagging = [];
  }

  /** If a member reports a new store ID, starts a change that records the new ID. */
  #renewMemberWithNewStore({ current, nowMs, peers, self }: ChangeContext): void {
    if (!this.#context.renewsLostStores) return;
    const member = current.members.find(({ id }) => {
      const store = peers.get(id)?.store;
      const hasNewStore = store !== undefined && memberOf(current, id, store) === undefined;
      return hasNewStore && peers.isUp(id, nowMs);
    });
    if (member === undefined) return;
    const target = applyEdit(current, { renew: [member.id] }, this.#context.membersMax);
    if (isRefusal(target) || checkCompatibility(current, target, this.#context)) return;
    this.#change = new MembershipChange({ target, isForced: false, isAutomatic: true });
    this.#change.addRequester(self, 0, nowMs); // There is no caller, and thus no request ID.
  }

  #changeContext(view: ReplicaView, nowMs: number): ChangeContext {
    const { membership: current, dispatchedThrough: decidedThrough, freeSlots } = view;
    const { capabilitiesOf, peers, self } = this.#context;
    // Look at each replica's evidence at most once per evaluation.
    const known = new Map<ReplicaId, ReturnType<ChangeContext['pollUnfitness']>>();
    const pollUnfitness: ChangeContext['pollUnfitness'] = (id) => {
      if (!known.has(id)) known.set(id, this.#context.pollUnfitness(id));
      return known.get(id);
    };
    const lagTracker = this.#lagTracker;
    return {
      self,
      current,
      decidedThrough,
      peers,
      lagTracker,
      capabilitiesOf,
      pollUnfitness,
      nowMs,
      freeSlots,
    };
  }
}
