/**
 * Waits for a quorum to confirm the outcomes of *audited* slots: those with the first calls of each
 * command after a member has restarted, perhaps with other code. A start verifies only the slots
 * that it replays, so it cannot find an edit to a command that those slots lack. Until an audited
 * slot is confirmed, the replica withholds results and linearizable reads. A replica whose code is
 * in the minority therefore stops before any caller has seen the results of those calls.
 */
import type { Application } from '../../boundary.ts';
import type { Timings } from '../../limits.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { Clock } from '../../ports/clock.ts';
import type { MemberMonitor } from './member-monitor.ts';

interface AuditMonitorDeps {
  readonly application: Pick<Application, 'onConfirmed' | 'progress'>;
  readonly clock: Clock;
  readonly timings: Timings;
  readonly memberMonitor: Pick<
    MemberMonitor,
    'hasUnresolvedDifference' | 'isConfirmed' | 'requestUnlessPending'
  >;
}

/**
 * A voter may vote although it executes far behind, so a confirmation can be slow while the group
 * works. Without a known difference, an audit therefore ends after this many status intervals.
 */
const waitIntervalsMax = 2;

export class AuditMonitor {
  readonly #deps: AuditMonitorDeps;
  #confirmedThrough: Slot = 0;
  /** The oldest audit that has not ended. Later ones end with it, or right after it. */
  #audit: { readonly slot: Slot; readonly untilMs: number } | undefined;
  #polledAtMs = -Infinity;

  constructor(deps: AuditMonitorDeps) {
    this.#deps = deps;
  }

  get isWaiting(): boolean {
    return this.#deps.application.progress.auditedThrough > this.#confirmedThrough;
  }

  /** Call once per turn of the event loop. Returns true if an audit has ended. */
  advance(): boolean {
    if (!this.isWaiting) return false;
    const { application, clock, memberMonitor, timings } = this.#deps;
    const { auditedThrough } = application.progress;
    const nowMs = clock.nowMs();
    const untilMs = nowMs + waitIntervalsMax * timings.statusIntervalMs;
    const audit = (this.#audit ??= { slot: auditedThrough, untilMs });
    const isOverdue = nowMs >= audit.untilMs;
    const hasEnded = (slot: Slot): boolean =>
      !memberMonitor.hasUnresolvedDifference && (isOverdue || memberMonitor.isConfirmed(slot));
    const through = [auditedThrough, audit.slot].find(hasEnded);
    if (through !== undefined) {
      this.#audit = undefined;
      this.#confirmedThrough = through;
      application.onConfirmed(through);
    } else if (!isOverdue && nowMs - this.#polledAtMs >= timings.tickMs / 2) {
      this.#polledAtMs = nowMs;
      memberMonitor.requestUnlessPending();
    }
    return through !== undefined;
  }
}
