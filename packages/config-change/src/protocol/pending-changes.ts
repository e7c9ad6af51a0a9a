import { ensures } from '@rsl/contracts';
import { type Ballot, type Membership, type ReplicaId, sameBallot } from '@rsl/core/protocol';
import type {
  ChangeSubmission,
  LaggingMember,
  ChangeNotification,
  ChangeRequestId,
  ConfigMessage,
} from '../messages.ts';
import { applyEdit, matchesTarget, isRefusal } from './change-rules.ts';

/** The leader forgets what is not asked again. */
const askMs = 500;
/** Calls that wait on one replica. */
export const pendingChangesMax = 64;

interface Wish {
  readonly requestId: ChangeRequestId;
  /** Where the caller was. */
  readonly current: Membership;
  readonly wanted: Membership;
  readonly isForced: boolean;
  readonly untilMs: number;
  askedMs: number;
  waits: readonly LaggingMember[];
  isInForce: boolean;
  /** The leader that was asked last. */
  asked: Ballot | undefined;
  /** An earlier one was asked, too. */
  mayCome: boolean;
}

type Tell = (order: ChangeNotification) => void;

/** The configuration with the number of the one that was wanted; undefined if it cannot be seen. */
function whatCame(membership: Membership, { current, wanted }: Wish): Membership | undefined {
  if (membership.number === wanted.number) return membership;
  if (membership.number !== wanted.number + 1) return undefined;
  const came = { ...membership, members: membership.previous };
  // Of the one before only the members are known, not the cookie.
  const { cookie: _, ...rest } = wanted;
  const { cookie } = membership;
  const likely = cookie === undefined ? rest : { ...rest, cookie };
  return cookie !== wanted.cookie && matchesTarget(came, likely, current) ? undefined : came;
}

/**
 * What callers of this replica want the members to be. The leader is asked again and again, whoever
 * that is; that the configuration has changed is seen here, so no answer can be lost that matters.
 */
export class PendingChanges {
  readonly #wishes = new Map<ChangeRequestId, Wish>();
  readonly #tell: Tell;

  constructor(tell: Tell) {
    this.#tell = tell;
  }

  get isEmpty(): boolean {
    return this.#wishes.size === 0;
  }

  /** Refused at once, or asked for from now on. */
  submit(answer: ChangeSubmission, current: Membership, membersMax: number, nowMs: number): void {
    const { edit, timeoutMs, isForced, requestId } = answer;
    const wanted = applyEdit(current, edit, membersMax);
    if (isRefusal(wanted)) return this.#tell({ kind: 'refused', requestId, ...wanted });
    if (this.#wishes.size >= pendingChangesMax) {
      const reason = `${pendingChangesMax} changes wait on this replica already`;
      return this.#tell({ kind: 'refused', requestId, rule: 'one-at-a-time', reason });
    }
    const untilMs = nowMs + timeoutMs;
    const open = { askedMs: -Infinity, asked: undefined, waits: [] };
    const rest = { ...open, isInForce: false, mayCome: false };
    this.#wishes.set(requestId, { requestId, current, wanted, isForced, untilMs, ...rest });
  }

  /** What to say now to the leader of this ballot. */
  takeDueRequests(ballot: Ballot, nowMs: number): readonly (ConfigMessage & { kind: 'change' })[] {
    if (this.#wishes.size === 0) return [];
    const due = [...this.#wishes.values()].filter((wish) => {
      return !wish.isInForce && nowMs - wish.askedMs >= askMs;
    });
    return due.map((wish) => {
      wish.mayCome ||= wish.asked !== undefined && !sameBallot(wish.asked, ballot);
      wish.asked = ballot;
      wish.askedMs = nowMs;
      const { isForced, requestId, wanted } = wish;
      return { kind: 'change', requestId, target: wanted, isForced };
    });
  }

  onProgress(requestId: ChangeRequestId, lagging: readonly LaggingMember[]): void {
    const wish = this.#wishes.get(requestId);
    if (wish === undefined) return;
    wish.waits = lagging;
    this.#tell({ kind: 'progress', requestId, lagging });
  }

  onRefused({ rule, requestId, reason }: ConfigMessage & { kind: 'refused' }): void {
    const wish = this.#wishes.get(requestId);
    if (wish === undefined || wish.isInForce) return;
    this.#wishes.delete(requestId);
    // An earlier leader may have proposed the stop, and a later one may find it and finish it.
    if (wish.mayCome) this.#tell({ kind: 'unfinished', requestId, lagging: wish.waits });
    else this.#tell({ kind: 'refused', requestId, rule, reason });
  }

  /** The replica is in this configuration now: the one that was wanted, or another came first. */
  onConfigurationStarted(membership: Membership): void {
    for (const wish of this.#wishes.values()) {
      const { current, requestId, wanted } = wish;
      if (wish.isInForce || membership.number < wanted.number) continue;
      const came = whatCame(membership, wish);
      wish.isInForce = came !== undefined && matchesTarget(came, wanted, current);
      if (wish.isInForce) continue;
      this.#wishes.delete(requestId);
      // Configurations have passed unseen: it may have been one of them.
      if (came === undefined) {
        this.#tell({ kind: 'unfinished', requestId, lagging: [] });
        continue;
      }
      const reason = `another change came first: this is configuration ${membership.number}`;
      this.#tell({ kind: 'refused', requestId, rule: 'follows-the-newest', reason });
    }
  }

  /** Ends those that are done, and those whose time is over. */
  settle(membership: Membership, waitingFor: readonly ReplicaId[], nowMs: number): void {
    for (const { isInForce, requestId, untilMs, waits: lagging } of this.#wishes.values()) {
      const isLate = nowMs >= untilMs;
      if (!isLate && !(isInForce && waitingFor.length === 0)) continue;
      this.#wishes.delete(requestId);
      if (isInForce) this.#tell({ kind: 'changed', requestId, membership, waitingFor });
      else this.#tell({ kind: 'unfinished', requestId, lagging });
      ensures(() => !this.#wishes.has(requestId), 'pending-changes-1 each call is answered once');
    }
  }
}
