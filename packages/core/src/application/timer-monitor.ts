/**
 * Reads the state machine's next timer, and slows down a machine that stays due without making
 * progress. While a timer is due, the leader proposes one slot without commands after another. That
 * is right for a machine that spreads its work over many slots, and a busy loop for a broken one.
 *
 * Progress cannot be decided in general, so this class accepts two signs of it: `wakeAtMs` reaches
 * a new high, or a count in `backlog` reaches a new low. Without either sign, the machine gets a
 * limited number of slots at full speed, then exponential backoff, and then an alarm. Slots never
 * stop, because later timers may be hidden behind the one that is stuck.
 *
 * Nothing here is replicated state. It affects only when the leader proposes.
 */
import type { StateMachine } from '../ports/state-machine.ts';

/**
 * Bounds on the slots that run at full speed without a sign of progress. Between the bounds, the
 * machine gets one slot for each item in its largest backlog.
 */
const fastSlotsMin = 16;
const fastSlotsMax = 2_048;
const backoffMsMax = 500;
/** `backlog` may be slow, so it is read only in every so many delayed slots. */
const retriesPerCheck = 4;
/** This many delayed slots take about two seconds. */
const retriesBeforeAlarm = 12;
/**
 * Work can move from one queue to another, which must then drain before it reaches a new low. The
 * lows are therefore forgotten when progress stops, but only this often: counts may also cycle.
 */
const restartsMax = 4;

/** True for a time near the present, given in seconds. It keeps rising, but stays due forever. */
const isInSeconds = (wakeAtMs: number, timeMs: number): boolean =>
  Math.abs(1_000 * wakeAtMs - timeMs) < timeMs / 100;

export class TimerMonitor {
  readonly #machine: Pick<StateMachine, 'backlog' | 'wakeAtMs'>;
  /** The slots without commands that have left a timer due since the last sign of progress. */
  #stalledSlots = 0;
  /** How many of those slots may run at full speed. Undefined until the backlog has been read. */
  #fastSlots: number | undefined;
  #highestWakeAtMs = -Infinity;
  /** The lowest value of each backlog count since the last command, which may have added work. */
  #lowestCounts: number[] | undefined;
  #restarts = 0;
  /**
   * The backlog fell in a delayed slot. A later timer may have caused that, so the backoff ends
   * only if the backlog falls again in the next slot, which runs at once.
   */
  #isConfirming = false;

  constructor(machine: Pick<StateMachine, 'backlog' | 'wakeAtMs'>) {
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
    if (this.#retries() < 0 || this.#isConfirming) return 0;
    return Math.min(2 ** this.#retries(), backoffMsMax);
  }

  get isStuck(): boolean {
    return this.#retries() >= retriesBeforeAlarm;
  }

  /** The number of slots that have been delayed. Negative while fast slots remain. */
  #retries(): number {
    return this.#stalledSlots - (this.#fastSlots ?? fastSlotsMin);
  }

  /** Says what is wrong and what to do, for the alarm. */
  describeProblem(): string {
    return (
      `the state machine's timer is still due after ${this.#stalledSlots} slots without progress ` +
      `(wakeAtMs returns ${String(this.#machine.wakeAtMs?.())}), so timers now run only every ` +
      `${backoffMsMax} ms; make each slot remove or postpone what is due, or define \`backlog\` ` +
      'if the machine does make progress'
    );
  }

  reset(): void {
    this.#stalledSlots = this.#restarts = 0;
    this.#fastSlots = this.#lowestCounts = undefined;
    this.#highestWakeAtMs = -Infinity;
    this.#isConfirming = false;
  }

  /** Call after a slot with commands. Such a slot may have repaired a machine that was stuck. */
  onCommandsExecuted(timeMs: number): void {
    this.#lowestCounts = undefined;
    if (this.#stalledSlots === 0) return this.reset();
    const { wakeAtMs = Infinity } = this;
    if (isInSeconds(wakeAtMs, timeMs)) return;
    if (wakeAtMs > Math.min(timeMs, this.#highestWakeAtMs)) this.reset();
  }

  /** Calls `execute` to run a slot without commands, and records whether it made progress. */
  observeEmptySlot(previousTimeMs: number, timeMs: number, execute: () => void): void {
    const { wakeAtMs: beforeMs = Infinity } = this;
    const isCheckDue = this.#retries() >= -1 && (this.#retries() + 1) % retriesPerCheck === 0;
    const checksBacklog = isCheckDue || this.#isConfirming;
    if (checksBacklog) this.#lowestCounts ??= [...this.#readBacklog()];
    execute();
    const { wakeAtMs: afterMs = Infinity } = this;
    if (afterMs > timeMs) return this.reset();
    // A timer that merely keeps its distance from the slot's time will never stop being due.
    const followsClock =
      afterMs - beforeMs === timeMs - previousTimeMs || isInSeconds(afterMs, timeMs);
    const hasAdvanced = afterMs > Math.max(beforeMs, this.#highestWakeAtMs) && !followsClock;
    this.#highestWakeAtMs = Math.max(afterMs, this.#highestWakeAtMs);
    if (hasAdvanced) this.#lowestCounts = undefined;
    const needsConfirmation = this.backoffMs > 0;
    const hasShrunk = !hasAdvanced && checksBacklog && this.#checkBacklog(!needsConfirmation);
    this.#isConfirming = hasShrunk && needsConfirmation;
    const hasProgressed = hasAdvanced || (hasShrunk && !needsConfirmation);
    this.#stalledSlots = hasProgressed ? 0 : this.#stalledSlots + 1;
  }

  #readBacklog(): readonly number[] {
    return this.#machine.backlog?.() ?? [Infinity];
  }

  /** Returns true if a count has reached a new low. If `mayRenew`, that renews `#fastSlots`. */
  #checkBacklog(mayRenew: boolean): boolean {
    const lowest = (this.#lowestCounts ??= []);
    let hasShrunk = false;
    let largest = fastSlotsMin;
    for (const [i, count] of this.#readBacklog().entries()) {
      // Skip NaN and negative counts. A count that can fall forever proves nothing.
      if (!(count >= 0)) continue;
      const previous = lowest[i] ?? count;
      hasShrunk ||= count < previous;
      lowest[i] = Math.min(count, previous);
      largest = Math.max(largest, Math.ceil(count));
    }
    if ((hasShrunk && mayRenew) || this.#fastSlots === undefined)
      this.#fastSlots = Math.min(largest, fastSlotsMax);
    if (!hasShrunk && this.#retries() === -1 && this.#restarts < restartsMax) {
      this.#restarts += 1;
      this.#lowestCounts = undefined;
    }
    return hasShrunk;
  }
}
