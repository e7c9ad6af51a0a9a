/**
 * Tracks the calls to `change` (the membership change API) on this replica. Each request is resent
 * to the current leader until this replica enters a new configuration, so a lost reply is harmless.
 */
import { ensures } from '@rsl/contracts';
import type { Ballot, Membership, ReplicaId } from '@rsl/core';
import { sameBallot } from '@rsl/core/protocol';
import type { LaggingMember } from '../api.ts';
import type {
  ChangeSubmission,
  ChangeMessage,
  ChangeNotification,
  ChangeRequestId,
  ConfigMessage,
} from '../messages.ts';
import { applyEdit, isEmptyEdit, isRefusal, matchesTarget, isSameServer } from './change-rules.ts';

/** How often a request is resent. The leader abandons a change whose request is not repeated. */
const resendIntervalMs = 500;
/** The limit on concurrent `change` calls on one replica. */
const pendingChangesMax = 64;

interface PendingChange {
  readonly requestId: ChangeRequestId;
  /** The configuration that was current when `change` was called. */
  readonly base: Membership;
  readonly target: Membership;
  readonly isForced: boolean; // The leader does not wait for new members to catch up.
  readonly deadlineMs: number;
  sentMs: number;
  lagging: readonly LaggingMember[]; // The members that the leader last reported it is waiting for.
  isApplied: boolean; // `target` has taken effect.
  /** The ballot of the leader that the request was last sent to. */
  sentTo?: Ballot;
  /** True if the request has been sent to more than one leader. */
  hasLeaderChanged?: boolean;
}

/**
 * Returns the configuration that was decided as number `target.number`, which may come from a
 * competing change. Returns undefined if that configuration cannot be derived from `latest`.
 */
function findOutcome(latest: Membership, { base, target }: PendingChange): Membership | undefined {
  if (latest.number === target.number) return latest;
  if (latest.number !== target.number + 1) return undefined;
  const previous = { ...latest, members: latest.previous };
  // `latest` records the previous members, but not the previous cookie (application data). Suppose
  // that those members match this change, which asked for cookie A, but `latest` has cookie B. This
  // change may have lost to one that set B, or it may have won and then been followed by one that
  // set B. The outcome is then unknown.
  const { cookie: _, ...withoutCookie } = target;
  const { cookie } = latest;
  const withLatestCookie = cookie === undefined ? withoutCookie : { ...withoutCookie, cookie };
  const isAmbiguous = cookie !== target.cookie && matchesTarget(previous, withLatestCookie, base);
  return isAmbiguous ? undefined : previous;
}

/**
 * Returns whether the call must wait for member `id` to catch up. A call normally skips existing
 * members that are down, because they may never return. If the change removes a member, the call
 * waits for all members, because the caller may shut down the removed member afterwards.
 */
function mustWaitFor({ base, target }: PendingChange, id: ReplicaId, isDown: boolean): boolean {
  const removesMember = base.members.some(
    (old) => !target.members.some((member) => isSameServer(member, old)),
  );
  const isNewMember = !base.members.some((old) => old.id === id);
  return !isDown || removesMember || isNewMember;
}

export class PendingChanges {
  readonly #changes = new Map<ChangeRequestId, PendingChange>();
  readonly #notify: (notification: ChangeNotification) => void;

  constructor(notify: (notification: ChangeNotification) => void) {
    this.#notify = notify;
  }

  get isEmpty(): boolean {
    return this.#changes.size === 0;
  }

  submit(call: ChangeSubmission, current: Membership, membersMax: number, nowMs: number): void {
    const { edit, timeoutMs, isForced, requestId } = call;
    // An empty edit stands for the change that led to the current configuration.
    const isApplied = isEmptyEdit(edit);
    const base = isApplied ? { ...current, members: current.previous } : current;
    const target = isApplied ? current : applyEdit(base, edit, membersMax);
    if (isRefusal(target)) return this.#notify({ kind: 'refused', requestId, ...target });
    if (this.#changes.size >= pendingChangesMax) {
      const reason = `${pendingChangesMax} changes are already pending on this replica`;
      return this.#notify({ kind: 'refused', requestId, rule: 'one-at-a-time', reason });
    }
    const request = { requestId, base, target, isForced, deadlineMs: nowMs + timeoutMs };
    this.#changes.set(requestId, { ...request, sentMs: -Infinity, lagging: [], isApplied });
  }

  /** Returns the requests to send or resend now to the leader of `ballot`, and marks them sent. */
  takeDueRequests(ballot: Ballot, nowMs: number): readonly ChangeMessage[] {
    if (this.#changes.size === 0) return [];
    const due = [...this.#changes.values()].filter((change) => {
      return !change.isApplied && nowMs - change.sentMs >= resendIntervalMs;
    });
    return due.map((change) => {
      change.hasLeaderChanged ||= change.sentTo !== undefined && !sameBallot(change.sentTo, ballot);
      change.sentTo = ballot;
      change.sentMs = nowMs;
      const { isForced, requestId, target } = change;
      return { kind: 'change', requestId, target, isForced };
    });
  }

  onProgress(requestId: ChangeRequestId, lagging: readonly LaggingMember[]): void {
    const change = this.#changes.get(requestId);
    if (change === undefined) return;
    change.lagging = lagging;
    this.#notify({ kind: 'progress', requestId, lagging });
  }

  onRefused({ rule, requestId, reason }: ConfigMessage & { kind: 'refused' }): void {
    const change = this.#changes.get(requestId);
    if (change === undefined || change.isApplied) return;
    this.#changes.delete(requestId);
    const { hasLeaderChanged, lagging } = change;
    // After a leader change, report an unknown outcome instead of the refusal. An earlier leader
    // may have proposed the change, and that proposal could still be decided.
    if (hasLeaderChanged) this.#notify({ kind: 'unfinished', requestId, lagging });
    else this.#notify({ kind: 'refused', requestId, rule, reason });
  }

  /** Determines whether each change took effect or lost to a competing change. */
  onConfigurationStarted(membership: Membership): void {
    for (const change of this.#changes.values()) {
      const { base, requestId, target } = change;
      if (change.isApplied || membership.number < target.number) continue;
      const outcome = findOutcome(membership, change);
      change.isApplied = outcome !== undefined && matchesTarget(outcome, target, base);
      if (change.isApplied) continue;
      this.#changes.delete(requestId);
      // Report an unknown outcome if this replica skipped a configuration that may have been the
      // target.
      if (outcome === undefined) {
        this.#notify({ kind: 'unfinished', requestId, lagging: [] });
        continue;
      }
      const reason = `another change came first; the configuration is now ${membership.number}`;
      this.#notify({ kind: 'refused', requestId, rule: 'follows-the-newest', reason });
    }
  }

  /**
   * Answers each call that has timed out or is done. `waitingFor` lists the members that have not
   * caught up. A call is done once its change is applied and the members it needs have caught up.
   */
  finishCalls(
    membership: Membership,
    waitingFor: readonly ReplicaId[],
    isDown: (id: ReplicaId) => boolean,
    nowMs: number,
  ): void {
    for (const change of this.#changes.values()) {
      const { deadlineMs, isApplied, lagging, requestId } = change;
      const isDone = isApplied && waitingFor.every((id) => !mustWaitFor(change, id, isDown(id)));
      if (!isDone && nowMs < deadlineMs) continue;
      this.#changes.delete(requestId);
      if (isApplied) this.#notify({ kind: 'changed', requestId, membership, waitingFor });
      else this.#notify({ kind: 'unfinished', requestId, lagging });
      ensures(() => !this.#changes.has(requestId), 'pending-changes-1: each call is answered once');
    }
  }
}
