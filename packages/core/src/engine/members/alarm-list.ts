/** Holds the engine's active alarms, and logs each one when it is raised and when it ends. */
import type { Alarm } from '../../api.ts';
import type { Logger } from '../../ports/logger.ts';

const isSameAlarm = (a: Alarm, b: Alarm): boolean => a.kind === b.kind && a.member === b.member;

export class AlarmList {
  readonly #logger: Logger;
  active: readonly Alarm[] = [];

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  replace(alarms: readonly Alarm[]): void {
    const previous = this.active;
    this.active = alarms;
    for (const alarm of alarms) {
      const { kind, member, message } = alarm;
      if (previous.some((other) => isSameAlarm(alarm, other))) continue;
      this.#logger.warn({ alarm: kind, member }, message);
    }
    for (const alarm of previous) {
      if (alarms.some((other) => isSameAlarm(alarm, other))) continue;
      this.#logger.info({ alarm: alarm.kind, member: alarm.member }, 'alarm ended');
    }
  }
}
