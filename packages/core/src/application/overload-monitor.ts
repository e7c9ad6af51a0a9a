/** Counts and logs the calls that are refused as overloaded, and raises an alarm if that lasts. */
import type { OverloadedError } from '../errors/errors.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { Alarm } from '../ports/alarm.ts';
import type { Clock } from '../ports/clock.ts';
import type { Logger } from '../ports/logger.ts';

interface OverloadMonitorOptions {
  readonly self: ReplicaId;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** An overload ends after this long without a refusal, and raises the alarm if it lasts as long. */
const overloadMs = 5_000;
const logIntervalMs = 10_000;

export class OverloadMonitor {
  refusedCount = 0;
  alarms: readonly Alarm[] = [];
  readonly #options: OverloadMonitorOptions;
  readonly #onAlarmsChanged: () => void;
  /** The times of the first and the latest refusal of the current overload, if there is one. */
  #overload: { readonly firstMs: number; latestMs: number } | undefined;
  #loggedAtMs = -Infinity;

  constructor(options: OverloadMonitorOptions, onAlarmsChanged: () => void) {
    this.#options = options;
    this.#onAlarmsChanged = onAlarmsChanged;
  }

  /** While this is true, `onTick` must be called. */
  get isOverloaded(): boolean {
    return this.#overload !== undefined;
  }

  /** Logs the error, which otherwise only the callers would see. They may be remote. */
  onRefused(count: number, { limit, message }: OverloadedError): void {
    const { clock, logger } = this.#options;
    const nowMs = clock.nowMs();
    this.refusedCount += count;
    (this.#overload ??= { firstMs: nowMs, latestMs: nowMs }).latestMs = nowMs;
    if (nowMs - this.#loggedAtMs < logIntervalMs) return;
    this.#loggedAtMs = nowMs;
    logger.warn({ event: 'overloaded', limit }, `refused a call: ${message}`);
  }

  onTick(nowMs: number): void {
    if (this.#overload === undefined) return;
    const { firstMs, latestMs } = this.#overload;
    if (nowMs - latestMs >= overloadMs) this.#overload = undefined;
    const hasAlarm = this.#overload !== undefined && latestMs - firstMs >= overloadMs;
    if (hasAlarm === this.alarms.length > 0) return;
    const { logger, self: member } = this.#options;
    const message =
      `member ${member} and its clients have been refusing calls for over ${overloadMs / 1_000} ` +
      's, because more arrive than the group can answer; reduce the load, or make the calls cheaper';
    this.alarms = hasAlarm ? [{ kind: 'overloaded', member, message }] : [];
    if (hasAlarm) logger.warn({ alarm: 'overloaded', member }, message);
    else logger.info({ alarm: 'overloaded', member }, 'alarm ended');
    this.#onAlarmsChanged();
  }
}
