/**
 * Lets the members change only once both the current and the next voters have confirmed every slot
 * that members may have executed on different runtimes. Otherwise the next voters could compute
 * other results for those slots, and outvote answers that the current voters have confirmed.
 */
import { voteTimeoutOf } from '../../paxos/links/timeouts.ts';
import type { ReplicaId } from '../../paxos/membership.ts';
import type { Slot } from '../../paxos/slot.ts';
import { isSameRuntime } from '../../system/runtime-text.ts';
import type { Component } from '../component.ts';
import type { EngineContext } from '../engine-context.ts';
import type { StatusPoller } from '../members/status-poller.ts';
import type { Agreement } from './agreement.ts';
import type { Confirmations } from './confirmations.ts';
import { runtimeOf } from './runtime-alarms.ts';

interface ChangeGateDeps extends EngineContext {
  readonly poller: Pick<StatusPoller, 'contactWith'>;
  readonly agreement: Pick<Agreement, 'isListed' | 'mixedThrough' | 'runtimesDiffer'>;
  readonly confirmations: Pick<Confirmations, 'confirmedBy' | 'confirmedThrough' | 'request'>;
}

export class ChangeGate implements Component {
  readonly #deps: ChangeGateDeps;
  /** Commands pause only once the voters have confirmed this slot, and so are known to keep up. */
  #trialSlot: Slot | undefined;
  #pausedAtMs: number | undefined;
  #polledAtMs = -Infinity;

  constructor(deps: ChangeGateDeps) {
    this.#deps = deps;
  }

  get pausesProposals(): boolean {
    return this.#pausedAtMs !== undefined;
  }

  /** Gives up an attempt that takes too long, or whose change has been dropped. */
  onTick(nowMs: number): void {
    if (this.#trialSlot === undefined) return;
    const isDropped = nowMs - this.#polledAtMs > 2 * this.#deps.timings.heartbeatMs;
    const isOverdue = nowMs - (this.#pausedAtMs ?? nowMs) > 2 * voteTimeoutOf(this.#deps);
    if (isDropped || isOverdue) this.onMembership();
  }

  onMembership(): void {
    this.#trialSlot = this.#pausedAtMs = undefined;
  }

  /** See `WrapperContext.pollUnconfirmed`. */
  poll(nextVoters: readonly ReplicaId[]): readonly ReplicaId[] {
    const { agreement, application, clock, installed, lifecycle, poller } = this.#deps;
    const differs = (id: ReplicaId): boolean => {
      const reply = poller.contactWith(id)?.reply;
      return reply !== undefined && !isSameRuntime(runtimeOf(reply), installed.runtime);
    };
    const joinersMixedThrough = nextVoters.map(
      (id) => poller.contactWith(id)?.reply.agreement?.mixedThrough ?? 0,
    );
    if (!agreement.runtimesDiffer && !nextVoters.some(differs))
      return this.#pollBoth(nextVoters, Math.max(agreement.mixedThrough, ...joinersMixedThrough));
    this.#polledAtMs = clock.nowMs();
    this.#trialSlot ??= application.progress.executedThrough;
    const untried = this.#pollBoth(nextVoters, this.#trialSlot);
    if (untried.length > 0) return untried;
    this.#pausedAtMs ??= this.#polledAtMs;
    return this.#pollBoth(nextVoters, lifecycle.protocol?.view.proposedThrough ?? 0);
  }

  /** Returns the voters that are needed to confirm `slot`, and asks them for that. */
  #pollBoth(nextVoters: readonly ReplicaId[], slot: Slot): readonly ReplicaId[] {
    const { agreement, confirmations, tracker } = this.#deps;
    if (slot === 0) return [];
    const missingOf = (voters: readonly ReplicaId[], counts: (id: ReplicaId) => boolean) =>
      confirmations.confirmedThrough(voters, counts) >= slot
        ? []
        : voters.filter((id) => !counts(id) || confirmations.confirmedBy(id) < slot);
    const missing = new Set([
      ...missingOf(tracker.quorum.voters, agreement.isListed),
      ...missingOf(nextVoters, () => true),
    ]);
    for (const id of missing) confirmations.request(id, slot);
    return [...missing];
  }
}
