/**
 * Holds the active alarms of the engine or of the application, and logs each one when it is raised
 * and when it ends. See "Adding an alarm" in ARCHITECTURE.md.
 */
import type { Alarm } from '../ports/alarm.ts';
import { isSameAlarm } from '../api/diagnostics.ts';
import type { EmitEvent } from '../api/events.ts';
import type { RslError } from '../errors/errors.ts';
import type { Logger } from '../ports/logger.ts';

export class AlarmList {
  readonly #side: 'application' | 'engine';
  readonly #logger: Logger;
  readonly #emit: EmitEvent;
  readonly #byOwner = new Map<object, readonly Alarm[]>();
  active: readonly Alarm[] = [];

  constructor(side: 'application' | 'engine', logger: Logger, emit: EmitEvent) {
    this.#side = side;
    this.#emit = emit;
    this.#logger = logger;
  }

  /**
   * Replaces the alarms of `owner`, which is the calling component. An empty list ends them. With
   * `err`, a new alarm is logged as an error.
   */
  set(owner: object, own: readonly Alarm[], err?: RslError): void {
    if (own.length + (this.#byOwner.get(owner)?.length ?? 0) === 0) return;
    this.#byOwner.set(owner, own);
    const alarms = [...this.#byOwner.values()].flat();
    const previous = this.active;
    this.active = alarms;
    let hasChanged = false;
    for (const alarm of alarms) {
      const { kind, member, message } = alarm;
      if (previous.some((other) => isSameAlarm(alarm, other))) continue;
      hasChanged = true;
      if (err === undefined) this.#logger.warn({ alarm: kind, member }, message);
      else this.#logger.error({ alarm: kind, member, code: err.code, err }, message);
    }
    for (const alarm of previous) {
      if (alarms.some((other) => isSameAlarm(alarm, other))) continue;
      hasChanged = true;
      this.#logger.info({ alarm: alarm.kind, member: alarm.member }, 'alarm ended');
    }
    if (hasChanged) this.#emit('alarms', { side: this.#side, alarms });
  }
}
