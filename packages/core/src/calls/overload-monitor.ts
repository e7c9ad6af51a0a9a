/** Counts and logs the calls that are refused as overloaded, and raises an alarm if that lasts. */
import type { OverloadedError } from '../errors/errors.ts';
import { LogLimit } from '../errors/log-limit.ts';
import type { AlarmList } from '../metrics/alarm-list.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { Clock } from '../ports/clock.ts';
import type { Logger } from '../ports/logger.ts';
import { lateCallError } from '../proposals/late-calls.ts';

interface OverloadMonitorOptions {
  readonly self: ReplicaId;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** An overload ends after this long without a refusal, and raises the alarm if it lasts as long. */
const overloadMs = 5_000;

export class OverloadMonitor {
  refusedCount = 0;
  readonly #options: OverloadMonitorOptions;
  readonly #alarms: AlarmList;
  /** The times of the first and the latest refusal of the current overload, if there is one. */
  #overload: { readonly firstMs: number; latestMs: number } | undefined;
  readonly #logLimit = new LogLimit();

  constructor(options: OverloadMonitorOptions, alarms: AlarmList) {
    this.#options = options;
    this.#alarms = alarms;
  }

  /** While this is true, `onTick` must be called. */
  get isOverloaded(): boolean {
    return this.#overload !== undefined;
  }

  /** Logs the error, which otherwise only the callers would see. They may be remote. */
  onRefused(count: number, error?: OverloadedError): void {
    const { clock, logger } = this.#options;
    const nowMs = clock.nowMs();
    this.refusedCount += count;
    (this.#overload ??= { firstMs: nowMs, latestMs: nowMs }).latestMs = nowMs;
    if (this.#logLimit.tryLog('overloaded', nowMs) === undefined) return;
    const { limit, message } = error ?? lateCallError();
    logger.warn({ event: 'overloaded', limit }, `refused a call: ${message}`);
  }

  onTick(nowMs: number): void {
    if (this.#overload === undefined) return;
    const { firstMs, latestMs } = this.#overload;
    if (nowMs - latestMs >= overloadMs) this.#overload = undefined;
    const hasAlarm = this.#overload !== undefined && latestMs - firstMs >= overloadMs;
    if (!hasAlarm) return this.#alarms.set(this, []);
    const { self: member } = this.#options;
    const message =
      `member ${member} and its clients have been refusing calls for over ${overloadMs / 1_000} ` +
      's, because more arrive than the group can answer; reduce the load, or make the calls ' +
      'cheaper';
    this.#alarms.set(this, [{ kind: 'overloaded', member, message }]);
  }
}
