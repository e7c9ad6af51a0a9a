/**
 * Decides which waiting calls are refused under overload. While other calls are being answered, a
 * call is *late* once it has waited for half of the time that it can spare. The longest pause
 * between two answers is not counted, so that a failover makes no call late.
 *
 * Refusing only the calls that have timed out would not be enough. The oldest call would then
 * always start just before its deadline, and no caller would ever get a result.
 */
import { OverloadedError } from '../errors/errors.ts';

export interface WaitingCall {
  readonly deadlineMs: number;
  /** Undefined until a check finds the call waiting, and whenever it is queued anew. */
  wait?: { readonly sinceMs: number; longestPauseMs: number } | undefined;
}

/** A check visits every waiting call, so checks become less frequent as the queue grows. */
const checkedCallsPerMs = 1_000;

export class LateCalls {
  #hasNewAnswer = false;
  #checkedAtMs = -Infinity;
  /** The time from the previous check to the current one. */
  #pauseMs = 0;
  #roundTripMs = 0;

  onAnswer(): void {
    this.#hasNewAnswer = true;
  }

  /** Call on every tick. If this returns true, call `pollLate` for each waiting call. */
  tryBeginCheck(nowMs: number, waitingCount: number, roundTripMs: number): boolean {
    if (!this.#hasNewAnswer || nowMs - this.#checkedAtMs < waitingCount / checkedCallsPerMs)
      return false;
    this.#hasNewAnswer = false;
    this.#pauseMs = nowMs - this.#checkedAtMs;
    this.#checkedAtMs = nowMs;
    this.#roundTripMs = roundTripMs;
    return waitingCount > 0;
  }

  pollLate(call: WaitingCall): boolean {
    const { deadlineMs, wait } = call;
    const nowMs = this.#checkedAtMs;
    if (wait === undefined) {
      call.wait = { sinceMs: nowMs, longestPauseMs: 0 };
      return nowMs >= deadlineMs;
    }
    wait.longestPauseMs = Math.max(wait.longestPauseMs, this.#pauseMs);
    return isLate(wait.sinceMs + wait.longestPauseMs, deadlineMs, nowMs, this.#roundTripMs);
  }
}

/** True if a call that has waited since `sinceMs` has used half of the time that it can spare. */
export function isLate(
  sinceMs: number,
  deadlineMs: number,
  nowMs: number,
  roundTripMs = 0,
): boolean {
  const timeMs = deadlineMs - sinceMs;
  return nowMs >= deadlineMs || nowMs - sinceMs > Math.max(timeMs - roundTripMs, timeMs / 2) / 2;
}

/**
 * True if calls with these timeouts may travel with one deadline, the later one. Half of the longer
 * timeout then still leaves the other call a third of its time.
 */
export const canShareDeadline = (shortestMs: number, longestMs: number): boolean =>
  3 * longestMs <= 4 * shortestMs;

/** The `limit` of the error for a late call. */
export const lateCallLimit = 'timeoutMs';

export const lateCallError = (): OverloadedError =>
  new OverloadedError(
    lateCallLimit,
    'the group is overloaded: the call was not started, because it had waited behind other ' +
      'calls for half of its timeout. Retry with backoff and jitter, or give a large burst of ' +
      'calls a longer timeoutMs',
  );
