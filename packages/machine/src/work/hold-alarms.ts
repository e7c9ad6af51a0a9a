/** The alarms of a replica that was started with `holdEffects`, and so attempts no effect. */
import type { Alarm } from '@rsl/core';
import type { PendingWork } from './pending-work.ts';
import { WorkAlarms } from './work-alarms.ts';

const heldAlarm: Alarm = {
  kind: 'effects-held',
  message:
    'this member was started with holdEffects, so side effects stay pending while it leads. A ' +
    'member without that option sends them whenever it leads. To send them, restart without it',
};

const backlogAdvice =
  '. Effects that are held (holdEffects) never leave their backlog; raise their backlogMax, or ' +
  'restart without holdEffects, and with effect functions that are safe to run';

/** Like `WorkAlarms`, but names the option as the reason why effects wait. */
export class HoldAlarms {
  readonly #alarms: WorkAlarms;
  /** Replaced only when it changes. */
  list: readonly Alarm[] = [heldAlarm];

  constructor(work: PendingWork) {
    this.#alarms = new WorkAlarms(work);
  }

  update(timeMs?: number): void {
    const previous = this.#alarms.list;
    this.#alarms.update(timeMs);
    if (this.#alarms.list === previous) return;
    // `effects-behind` would advise looking for failures, of which there are none.
    const others = this.#alarms.list.filter(({ kind }) => kind !== 'effects-behind');
    this.list = [heldAlarm, ...others.map(withAdvice)];
  }
}

const withAdvice = (alarm: Alarm): Alarm =>
  alarm.kind === 'backlog-full' ? { ...alarm, message: alarm.message + backlogAdvice } : alarm;
