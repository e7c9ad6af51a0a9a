/**
 * Decides which waiting calls are refused under overload. While other calls are being answered, a
 * call is *late* once it has waited for half of the time that it can spare. The longest pause
 * between two answers is not counted, so that a failover makes no call late. Refusing only the
 * calls that have timed out would not be enough: the oldest call would then always start just
 * before its deadline, and no caller would ever get a result.
 *
 * A late call shows how many calls can be sent in that time. For the length of its timeout, or
 * until the queue is empty, calls that are no more patient are refused at once if half as many wait
 * ahead of them. Otherwise every retry would wait again, and outlast the overload by far.
 *
 * A receiver that has refused a call as late counts as *overloaded* for a while. Calls then wait
 * there too, so waiting here counts double. Pauses count as well, because one of many senders gets
 * answers only rarely.
 */
import { OverloadedError, type RslError } from '../errors/errors.ts';

export interface WaitingCall {
  readonly deadlineMs: number;
  /** Undefined until a check finds the call waiting, and whenever it is queued again. */
  wait?: Wait | undefined;
}

/** The calls of one queue that have not been sent or started. */
export interface WaitingCalls<Call extends WaitingCall> {
  readonly count: number;
  /** Returns a copy, oldest first. */
  list(): readonly Call[];
  /** For how many calls an element stands. Defaults to 1. */
  weightOf?(call: Call): number;
  fail(call: Call, error: RslError): void;
}

interface Wait {
  readonly sinceMs: number;
  /** The value of `LateCalls.sentCount` at that time. */
  readonly sentCount: number;
  longestPauseMs: number;
}

/** What a late call has shown. `timeMs` is the time that it had when its wait began. */
interface QueueLimit {
  readonly timeMs: number;
  readonly countMax: number;
  readonly untilMs: number;
}

/** A check visits every waiting call, so checks become less frequent as the queue grows. */
const checkedCallsPerMs = 1_000;
/** Only the receiver renews this time. A sender's own refusals may be the result of backing off. */
const overloadedForMsMax = 5_000;
/** A brief pause is enough to make an impatient call late, so its refusal says little. */
const overloadedPerRemainingMs = 10;

/** Under overload, a stack trace for each refusal would take much of the time. */
let sharedError: RslError | undefined;

export class LateCalls {
  /** The number of calls that have left the queue to be executed. The queue's owner counts them. */
  sentCount = 0;
  #hasNewAnswer = false;
  #overloadedUntilMs = -Infinity;
  #checkedAtMs = -Infinity;
  /** The time from the previous check to the current one. */
  #pauseMs = 0;
  #roundTripMs = 0;
  /** The number of calls that the current check has kept so far. */
  #keptCount = 0;
  #limit: QueueLimit | undefined;

  onAnswer(): void {
    this.#hasNewAnswer = true;
  }

  /** The receiver has refused a call with this deadline as late. */
  onRefusal(nowMs: number, deadlineMs: number): void {
    this.#hasNewAnswer = true;
    const forMs = Math.min(overloadedForMsMax, overloadedPerRemainingMs * (deadlineMs - nowMs));
    this.#overloadedUntilMs = Math.max(this.#overloadedUntilMs, nowMs + forMs);
  }

  /** Call when the connection has ended, so that the next receiver is judged afresh. */
  forgetReceiver(): void {
    this.#overloadedUntilMs = -Infinity;
    this.endOverload();
  }

  isReceiverOverloaded(nowMs: number): boolean {
    return nowMs < this.#overloadedUntilMs;
  }

  /** Until when calls are refused at once if too many wait ahead of them, or 0. */
  get limitedUntilMs(): number {
    return this.#limit?.untilMs ?? 0;
  }

  /** Call when a call finds the queue empty. */
  endOverload(): void {
    this.#limit = undefined;
  }

  /**
   * Fails the late calls of `queue`, and returns their weight. Call it on every tick. A call is
   * also late if the work in flight, `backlogMs`, would take half of its remaining time.
   */
  refuse<Call extends WaitingCall>(
    queue: WaitingCalls<Call>,
    nowMs: number,
    roundTripMs = 0,
    backlogMs = 0,
  ): number {
    if (!this.#tryBeginCheck(nowMs, queue.count, roundTripMs)) return 0;
    let refusedWeight = 0;
    let error: RslError | undefined;
    for (const call of queue.list()) {
      const weight = queue.weightOf?.(call) ?? 1;
      if (weight === 0 || !this.#pollRefusal(call, weight, backlogMs)) continue;
      refusedWeight += weight;
      queue.fail(call, (error ??= lateCallError()));
    }
    return refusedWeight;
  }

  /**
   * Returns the error for a call that has waited since `sinceMs`, if it is late. This is for a
   * client's calls on their way into a replica, whose number the client's window has bounded.
   */
  static refusalOf(sinceMs: number, deadlineMs: number, nowMs: number): RslError | undefined {
    return isLate(sinceMs, deadlineMs, nowMs) ? (sharedError ??= lateCallError()) : undefined;
  }

  #tryBeginCheck(nowMs: number, waitingCount: number, roundTripMs: number): boolean {
    const isPausing = !this.#hasNewAnswer && !this.isReceiverOverloaded(nowMs);
    if (isPausing || nowMs - this.#checkedAtMs < waitingCount / checkedCallsPerMs) return false;
    this.#hasNewAnswer = false;
    this.#pauseMs = nowMs - this.#checkedAtMs;
    this.#checkedAtMs = nowMs;
    this.#roundTripMs = roundTripMs;
    this.#keptCount = 0;
    if (this.#limit !== undefined && nowMs >= this.#limit.untilMs) this.#limit = undefined;
    return waitingCount > 0;
  }

  #pollRefusal(call: WaitingCall, count: number, backlogMs: number): boolean {
    const { deadlineMs } = call;
    const nowMs = this.#checkedAtMs;
    const isHopeless = deadlineMs - nowMs <= 2 * backlogMs;
    if (call.wait === undefined) {
      if (isHopeless) return true;
      call.wait = { sinceMs: nowMs, sentCount: this.sentCount, longestPauseMs: 0 };
    } else call.wait.longestPauseMs = Math.max(call.wait.longestPauseMs, this.#pauseMs);
    const { longestPauseMs, sentCount, sinceMs } = call.wait;
    const timeMs = deadlineMs - sinceMs;
    const limit = this.#limit;
    const startMs = sinceMs + longestPauseMs;
    const extraMs = this.isReceiverOverloaded(nowMs) ? nowMs - startMs : 0;
    if (isHopeless || isLate(startMs, deadlineMs, nowMs + extraMs, this.#roundTripMs)) {
      if (limit === undefined || canShareDeadline(timeMs, limit.timeMs))
        this.#limit = {
          timeMs,
          countMax: (this.sentCount - sentCount) / 2,
          untilMs: nowMs + timeMs,
        };
      return true;
    }
    if (limit && this.#keptCount > limit.countMax && canShareDeadline(limit.timeMs, timeMs))
      return true;
    this.#keptCount += count;
    return false;
  }
}

/** True if a call that has waited since `sinceMs` has used half of the time that it can spare. */
function isLate(sinceMs: number, deadlineMs: number, nowMs: number, roundTripMs = 0): boolean {
  const timeMs = deadlineMs - sinceMs;
  return nowMs >= deadlineMs || nowMs - sinceMs > Math.max(timeMs - roundTripMs, timeMs / 2) / 2;
}

/**
 * True if a call with `timeMs` may be treated like one with `otherMs`, which is at most a third
 * longer. Half of the longer time then still leaves the call a third of its own.
 */
export const canShareDeadline = (timeMs: number, otherMs: number): boolean =>
  3 * otherMs <= 4 * timeMs;

/** The `limit` of the error for a call that is refused here. */
export const lateCallLimit = 'timeoutMs';

export const lateCallError = (): OverloadedError =>
  new OverloadedError(
    lateCallLimit,
    'the group is overloaded: the call was not started, because too many calls wait ahead of it ' +
      'for its timeout. Retry with backoff and jitter, or give a large burst of calls a longer ' +
      'timeoutMs',
  );
