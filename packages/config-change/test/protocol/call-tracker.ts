/** Tracks the `change` calls in a `TestCluster`, and checks their outcomes. */
import { defaultLimits, type Membership, type ReplicaId } from '@rsl/core';
import type { MembersEdit } from '../../src/api.ts';
import {
  applyEdit,
  isEquivalentMembership,
  matchesTarget,
  isRefusal,
} from '../../src/protocol/change-rules.ts';
import type { ChangeSubmission, ChangeNotification, ChangeRequestId } from '../../src/messages.ts';
import { check, type SafetyChecker } from './safety-checker.ts';
import type { ChainNode } from './chain-node.ts';

export interface CallOptions {
  readonly isForced?: boolean;
  readonly timeoutMs?: number;
}

export class CallTracker {
  /** For each call with a legal edit, the configuration that it was based on and its target. */
  readonly targets = new Map<ChangeRequestId, Record<'current' | 'target', Membership>>();
  readonly #outcomes = new Map<ChangeRequestId, ChangeNotification>();
  #lastRequestId = 0;

  begin(current: Membership, edit: MembersEdit, options: CallOptions): ChangeSubmission {
    const { timeoutMs = 60_000, isForced = false } = options;
    this.#lastRequestId += 1;
    const requestId = this.#lastRequestId;
    const target = applyEdit(current, edit, defaultLimits.membersMax);
    if (!isRefusal(target)) this.targets.set(requestId, { current, target });
    return { kind: 'change', requestId, edit, isForced, timeoutMs };
  }

  /** Undefined while the call is pending. */
  outcome(requestId: ChangeRequestId): ChangeNotification | undefined {
    return this.#outcomes.get(requestId);
  }

  onNotification(
    id: ReplicaId,
    notification: ChangeNotification,
    nodes: ReadonlyMap<ReplicaId, ChainNode>,
    checker: SafetyChecker,
  ): void {
    if ('requestId' in notification && notification.kind !== 'progress') {
      check(
        !this.#outcomes.has(notification.requestId),
        () => `call ${notification.requestId} ended twice`,
      );
      this.#outcomes.set(notification.requestId, notification);
    }
    const isHandedOver =
      notification.kind === 'retired' ||
      (notification.kind === 'changed' && notification.waitingFor.length === 0);
    if (isHandedOver) checkHandedOver(id, notification.membership, nodes, checker);
  }

  /**
   * A refused change must never take effect, unless someone else has made the same change: another
   * caller, or a leader. `automatic` lists the changes that leaders proposed without a caller.
   */
  checkRefusals({ configurations }: SafetyChecker, automatic: readonly Membership[]): void {
    const applied = [...this.targets].filter(([, { current, target }]) => {
      const actual = configurations.get(target.number);
      return actual !== undefined && matchesTarget(actual, target, current);
    });
    for (const [requestId, { target }] of applied) {
      const hasCaller = applied.some(
        ([id, call]) =>
          call.target.number === target.number && this.outcome(id)?.kind !== 'refused',
      );
      const isAutomatic = automatic.some(
        (other) => other.number === target.number && isEquivalentMembership(other, target),
      );
      check(
        hasCaller || isAutomatic,
        () => `call ${requestId} was refused, but took effect as configuration ${target.number}`,
      );
    }
  }
}

/** Once removed members may be deleted, every new member must have all earlier slots (R5). */
function checkHandedOver(
  id: ReplicaId,
  { firstSlot, members, number }: Membership,
  nodes: ReadonlyMap<ReplicaId, ChainNode>,
  checker: SafetyChecker,
): void {
  // A later configuration may have removed some of these members.
  if (checker.newestConfiguration.number > number) return;
  for (const member of members) {
    const node = nodes.get(member.id);
    const hasAllSlots = (node?.disk.through ?? 0) >= firstSlot - 1;
    const wasWiped = node?.store !== member.store;
    check(
      hasAllSlots || wasWiped,
      () => `R5: ${id} ended the handover while ${member.id} lacks slots before ${firstSlot}`,
    );
  }
}
