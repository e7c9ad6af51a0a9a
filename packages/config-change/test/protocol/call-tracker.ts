import { defaultLimits } from '@rsl/core';
import type { Membership, ReplicaId } from '@rsl/core/protocol';
import {
  applyEdit,
  matchesTarget,
  isRefusal,
  type MembersEdit,
} from '../../src/protocol/change-rules.ts';
import type { ChangeSubmission, ChangeNotification, ChangeRequestId } from '../../src/messages.ts';
import { check, type SafetyChecker } from './safety-checker.ts';
import type { ChainNode } from './chain-node.ts';

export interface CallOptions {
  readonly isForced?: boolean;
  readonly timeoutMs?: number;
}

/** Whoever wants the members to be others, and what they are told. */
export class CallTracker {
  /** What each of them would have. */
  readonly targets = new Map<ChangeRequestId, Record<'current' | 'wanted', Membership>>();
  readonly #ended = new Map<ChangeRequestId, ChangeNotification>();
  #tickets = 0;

  begin(current: Membership, edit: MembersEdit, options: CallOptions): ChangeSubmission {
    const { timeoutMs = 60_000, isForced = false } = options;
    this.#tickets += 1;
    const requestId = this.#tickets;
    const wanted = applyEdit(current, edit, defaultLimits.membersMax);
    if (!isRefusal(wanted)) this.targets.set(requestId, { current, wanted });
    return { kind: 'change', requestId, edit, isForced, timeoutMs };
  }

  /** How it ended, if it has. */
  outcome(requestId: ChangeRequestId): ChangeNotification | undefined {
    return this.#ended.get(requestId);
  }

  onNotification(
    id: ReplicaId,
    order: ChangeNotification,
    nodes: ReadonlyMap<ReplicaId, ChainNode>,
    by: SafetyChecker,
  ): void {
    if ('requestId' in order && order.kind !== 'progress') {
      check(!this.#ended.has(order.requestId), () => `call ${order.requestId} ends twice`);
      this.#ended.set(order.requestId, order);
    }
    const isOver =
      order.kind === 'retired' || (order.kind === 'changed' && order.waitingFor.length === 0);
    if (isOver) checkHandedOver(id, order.membership, nodes, by);
  }

  /** Who was told that nothing has changed was told the truth: it was so, and stays so. */
  checkRefusals({ configurations }: SafetyChecker): void {
    for (const [requestId, { current, wanted }] of this.targets) {
      const made = configurations.get(wanted.number);
      const isThere = made !== undefined && matchesTarget(made, wanted, current);
      const isLie = isThere && this.outcome(requestId)?.kind === 'refused';
      check(
        !isLie,
        () => `call ${requestId} was refused, and configuration ${wanted.number} is it`,
      );
    }
  }
}

/** Nobody needs the old members any more: the new ones hold everything, whatever happens (R5). */
function checkHandedOver(
  id: ReplicaId,
  { firstSlot, members, number }: Membership,
  nodes: ReadonlyMap<ReplicaId, ChainNode>,
  judge: SafetyChecker,
): void {
  // A later configuration has gone on without some of them.
  if (judge.newestConfiguration.number > number) return;
  for (const member of members) {
    const node = nodes.get(member.id);
    const has = (node?.disk.through ?? 0) >= firstSlot - 1;
    const isThere = has || node?.store !== member.store;
    check(isThere, () => `R5: ${id} says that ${member.id} has all before ${firstSlot}`);
  }
}
