/** Derives a machine's alarms from its pending work. */
import type { Alarm } from '@rsl/core';
import { addedTimersMaxOf, hasReached } from './limits.ts';
import { dueSinceOf, type PendingWork, persistentFailuresMin } from './pending-work.ts';

const lateMs = 10_000;
/** An effect is late after this time, or after its `timeoutMs` if that is longer. */
const effectLateMs = 60_000;

const messages = {
  'calls-blocked': (names: string) =>
    `handlers of a skipped slot are blocked (${names}); deploy a fix to every member, or run ` +
    '`rsl unblock NAME` for one that is sound',
  'work-set-aside': (names: string) =>
    `work that failed is set aside (${names}); see why with \`rsl set-aside list\`, fix the ` +
    'cause, and then run `rsl set-aside retry --all`',
  'effects-failing': (names: string) =>
    `side effects have failed ${persistentFailuresMin} times or more (${names}); see why with ` +
    '`rsl effects list`, and fix the cause. The leader keeps trying them',
  'effects-behind': (names: string) =>
    `side effects have been pending for over ${effectLateMs / 1_000} s (${names}); look for ` +
    'failures with `rsl effects list`, and if there are none, wait or raise their concurrencyMax',
  'backlog-full': (names: string) =>
    `a backlog is full (${names}), so calls that add to it are refused, and timers that do wait ` +
    "or fail; look in the leader's log for why the work fails or is slow",
  'timers-behind': (names: string) =>
    `timers are over ${lateMs / 1_000} s late (${names}); they catch up in order, as fast as ` +
    'their commands and effects run',
};

type Kind = keyof typeof messages;

export class WorkAlarms {
  readonly #work: PendingWork;
  /** What has raised each alarm, such as `timer release`. */
  #causes = new Map<Kind, string[]>();
  /** Replaced only when it changes. */
  list: readonly Alarm[] = [];

  constructor(work: PendingWork) {
    this.#work = work;
  }

  /** Without the replicated time, no work counts as late. */
  update(timeMs = -Infinity): void {
    const { blocklist, items } = this.#work;
    if (items.size === 0 && blocklist.blocks.length === 0 && this.list.length === 0) return;
    this.#causes = this.#findCauses(timeMs);
    const list = Array.from(this.#causes, ([kind, causes]) => ({
      kind,
      message: messages[kind](causes.sort().join(', ')),
    }));
    const isSame = ({ message }: Alarm, i: number): boolean => message === this.list[i]?.message;
    if (list.length !== this.list.length || !list.every(isSame)) this.list = list;
  }

  #findCauses(timeMs: number): Map<Kind, string[]> {
    const causes = new Map<Kind, string[]>();
    // An alarm ends only at half of its threshold, because a full backlog has room now and then.
    const check = (kind: Kind, cause: string, isAt: (share: number) => boolean): void => {
      if (isAt(this.#causes.get(kind)?.includes(cause) === true ? 0.5 : 1))
        causes.set(kind, [...(causes.get(kind) ?? []), cause]);
    };
    const { drainLimits, effects, limits, timers, timerUsages } = this.#work;
    for (const backlog of timers.values()) {
      const lateByMs = timeMs - (dueSinceOf(backlog) ?? Infinity);
      check('work-set-aside', backlog.name, () => backlog.setAside > 0);
      check('timers-behind', backlog.name, (share) => lateByMs > share * lateMs);
    }
    for (const { failingPersistently, limit, name, queue, setAside, usages } of effects.values()) {
      const ageMs = timeMs - (queue.first?.timeMs ?? Infinity);
      const ageMsMax = Math.max(effectLateMs, this.#work.timeoutMsOf(name));
      const isFull = (share: number): boolean =>
        hasReached(usages.ofCalls, limit, share) || hasReached(usages.ofTimers, limit, share);
      check('work-set-aside', `effect ${name}`, () => setAside > 0);
      check('backlog-full', `effect ${name}`, isFull);
      check('effects-failing', name, () => failingPersistently > 0);
      check('effects-behind', name, (share) => ageMs > share * ageMsMax);
    }
    for (const { isNarrowed, kind, name, period, slot } of this.#work.blocklist.blocks) {
      if (period !== undefined) continue;
      // Retrying a timer that is set aside also lifts its block, so one alarm is enough.
      const isCovered = kind === 'timer' && (timers.get(name)?.setAside ?? 0) > 0;
      const scope = isNarrowed ? 'only with its arguments in' : 'in';
      const cause = `${kind === 'call' ? 'command' : kind} ${name} ${scope} slot ${slot}`;
      check('calls-blocked', cause, () => !isCovered);
    }
    const { ofCalls, ofTimers } = timerUsages;
    const hasTooManyTimers = (share: number): boolean =>
      hasReached(ofCalls, limits.timers, share) ||
      hasReached(ofTimers, addedTimersMaxOf(ofCalls, drainLimits), share);
    check('backlog-full', 'timers', hasTooManyTimers);
    return causes;
  }
}
