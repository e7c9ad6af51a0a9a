/**
 * Reads the state machine's next timer, and slows down a machine that stays due without reporting
 * progress. While a timer is due, the leader proposes one slot without commands after another. That
 * is right for a machine that spreads its work over many slots, and a busy loop for a broken one.
 * Slots never stop, because later timers may be hidden behind the one that is stuck.
 *
 * Nothing here is replicated state. It affects only when the leader proposes.
 */
import type { Batch, StateMachine } from '../ports/state-machine.ts';

const backoffMsMax = 500;
/** The delays between this many slots add up to about two seconds. */
const stalledSlotsBeforeAlarm = 13;

export class TimerMonitor {
  readonly #machine: Pick<StateMachine, 'wakeAtMs'>;
  /** The slots without commands that have left a timer due since the last progress. */
  #stalledSlots = 0;
  #hasSlotProgressed = false;
  readonly reportProgress = (): void => {
    this.#hasSlotProgressed = true;
  };

  constructor(machine: Pick<StateMachine, 'wakeAtMs'>) {
    this.#machine = machine;
  }

  /**
   * The time of the next timer, in whole milliseconds. A value that is not a time, such as NaN,
   * counts as overdue: it may hide real timers, and it must lead to the alarm.
   */
  get wakeAtMs(): number | undefined {
    const wakeAtMs = Math.ceil(Number(this.#machine.wakeAtMs?.() ?? Infinity));
    if (wakeAtMs === Infinity) return undefined;
    return Number.isNaN(wakeAtMs) ? -Infinity : wakeAtMs;
  }

  /** How long the leader must wait after a slot before it proposes another one for a timer. */
  get backoffMs(): number {
    return this.#stalledSlots === 0 ? 0 : Math.min(2 ** (this.#stalledSlots - 1), backoffMsMax);
  }

  get isStuck(): boolean {
    return this.#stalledSlots >= stalledSlotsBeforeAlarm;
  }

  /** Says what is wrong and what to do, for the alarm. */
  describeProblem(): string {
    return (
      `the state machine's timer is still due after ${this.#stalledSlots} slots without progress ` +
      `(wakeAtMs returns ${String(this.#machine.wakeAtMs?.())}), so timers now run only every ` +
      `${backoffMsMax} ms; make each slot remove or postpone what is due, and call ` +
      '`batch.reportProgress` if it leaves some for the next slot'
    );
  }

  reset(): void {
    this.#stalledSlots = 0;
    this.#hasSlotProgressed = false;
  }

  /** Call after each slot that the machine has executed. */
  onExecuted({ count, live, timeMs }: Pick<Batch, 'count' | 'live' | 'timeMs'>): void {
    const canStall = live && count === 0;
    const isUnaffected = !canStall && this.#stalledSlots === 0; // Saves a call of `wakeAtMs`.
    if (isUnaffected || this.#hasSlotProgressed || (this.wakeAtMs ?? Infinity) > timeMs)
      this.reset();
    else if (canStall) this.#stalledSlots += 1;
  }
}
