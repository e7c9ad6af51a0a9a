/**
 * Acts on the comparison of this replica's checksums with those of the other members: raises the
 * alarms, refuses calls, or stops the replica. See docs/decisions/0042.
 *
 * A *difference* is a mismatch between the checksums of this replica and another member. It is
 * *unresolved* until a quorum agrees with one side. The *verdict* then says which side diverged.
 */
import type { StatusReply } from '../../codec/status-codec.ts';
import { DivergedError, type DivergenceFinding } from '../../errors/errors.ts';
import type { Membership, ReplicaId } from '../../paxos/membership.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { Component } from '../component.ts';
import type { EngineContext } from '../engine-context.ts';
import type { StatusPoller } from '../members/status-poller.ts';
import type { RollbackDetector } from '../startup/rollback-detector.ts';
import type { Divergence, DivergenceDetector } from './divergence-detector.ts';
import type { DivergenceRecord } from './divergence-record.ts';

interface DivergenceMonitorDeps extends EngineContext {
  readonly poller: StatusPoller;
  readonly detector: DivergenceDetector;
  readonly record: DivergenceRecord;
  readonly rollbackDetector: Pick<RollbackDetector, 'isCheckComplete'>;
}

/** Reads and commands are refused if a difference is unresolved for this many status intervals. */
const verdictWaitIntervals = 2;

export class DivergenceMonitor implements Component {
  readonly #deps: DivergenceMonitorDeps;
  #members: Membership['members'] = [];
  #divergence: Divergence | undefined;
  /** When the current unresolved difference was found, if there is one. */
  #unresolvedSinceMs: number | undefined;
  #checkedAtMs = -Infinity;

  constructor(deps: DivergenceMonitorDeps) {
    this.#deps = deps;
  }

  /**
   * Whether ticks may be suspended. During an unresolved difference, ticks must continue until the
   * wait for a verdict times out and the replica starts to refuse calls.
   */
  get isIdle(): boolean {
    return this.#unresolvedSinceMs === undefined || this.#deps.record.has('checksums');
  }

  get hasUnresolvedDifference(): boolean {
    return this.#unresolvedSinceMs !== undefined || this.#deps.record.has('verdict');
  }

  /** Call before the engine starts. `through` is the last slot in the restored state. */
  onStateRestored(through: Slot): void {
    this.#deps.record.onRestored(through);
  }

  onSnapshotInstalled(slot: Slot): void {
    this.#deps.record.onSnapshotInstalled(slot);
  }

  onMembership({ members }: Membership): void {
    const { detector, tracker } = this.#deps;
    for (const { id } of this.#members) if (!tracker.hasMemberId(id)) detector.forget(id);
    this.#members = members;
  }

  onMemberReply(from: ReplicaId, reply: StatusReply): void {
    this.#deps.detector.record(from, reply.runId, reply.checksums);
    this.check();
  }

  onTick(nowMs: number): void {
    if (nowMs - this.#checkedAtMs < this.#deps.timings.statusIntervalMs) return;
    this.#checkedAtMs = nowMs;
    this.check(nowMs);
    this.#updateAlarms();
  }

  /** Compares the local checksums with those that the peers have reported. */
  check(nowMs = this.#deps.clock.nowMs()): void {
    const { application, detector, record, timings, tracker } = this.#deps;
    if (record.has('verdict')) return;
    const divergence = detector.check(application.progress.checksums, tracker.quorum);
    const isChanged = divergence?.verdict !== this.#divergence?.verdict;
    this.#divergence = divergence;
    if (divergence?.verdict === 'this-replica') return this.#stop(divergence);
    if (divergence?.verdict !== 'unknown') this.#unresolvedSinceMs = undefined;
    else if (this.#unresolvedSinceMs === undefined) {
      this.#unresolvedSinceMs = nowMs;
      this.#deps.quiescence.wake();
      this.#deps.poller.requestAll();
    }
    if (isChanged) this.#updateAlarms();
    if (divergence?.verdict !== 'unknown') this.#recheckEarlierDifference();
    const unresolvedMs = nowMs - (this.#unresolvedSinceMs ?? Infinity);
    const mustRefuse = unresolvedMs >= verdictWaitIntervals * timings.statusIntervalMs;
    if (mustRefuse === record.has('checksums')) return;
    record.set('checksums', mustRefuse ? divergence : undefined);
    if (record.fromEarlierRun !== undefined) return; // Calls are already refused.
    application.setDivergence(mustRefuse && divergence ? this.#errorOf(divergence) : undefined);
  }

  /**
   * Checks whether a difference recorded before the last restart has been resolved. If so, tells
   * the application to accept calls, which it has been refusing since startup.
   */
  #recheckEarlierDifference(): void {
    const { application, detector, record, rollbackDetector, tracker } = this.#deps;
    if (record.fromEarlierRun === undefined || !rollbackDetector.isCheckComplete) return;
    record.clearIfResolved(
      (suspectAfter, slot) =>
        application.progress.checksums.through >= slot &&
        detector.quorumAgreesOnRange({ suspectAfter, slot }, tracker.quorum),
    );
    if (record.fromEarlierRun === undefined) application.setDivergence(undefined);
  }

  /** Records or clears a divergence of state digests. See `Engine.onStateDivergence`. */
  onStateDivergence(finding: DivergenceFinding | undefined): void {
    if (this.#deps.record.has('verdict')) return;
    const difference = finding && { ...finding, suspectAfter: Math.max(0, finding.slot - 1) };
    if (difference?.verdict === 'this-replica') this.#stop(difference);
    else this.#deps.record.set('digests', difference);
  }

  /**
   * Records the verdict in the log, and then stops the replica by throwing. The record must be
   * durable first, because the application may exit as soon as the replica stops.
   */
  #stop(finding: DivergenceFinding & { readonly suspectAfter: Slot }): void {
    const suspects = this.#deps.application.describeSlotsAfter?.(finding.suspectAfter);
    const error = this.#errorOf({ ...finding, suspects });
    this.#deps.application.setDivergence(error);
    this.#deps.record.set('verdict', finding, () => {
      throw error;
    });
  }

  #errorOf(finding: DivergenceFinding): DivergedError {
    const runtimeDifference = this.runtimeDifferenceTo(finding.others);
    return new DivergedError({ ...finding, runtimeDifference });
  }

  /** See `WrapperContext.runtimeDifferenceTo`. */
  runtimeDifferenceTo(members: readonly ReplicaId[]): string | undefined {
    const own = this.#deps.support.jsRuntime;
    const others = members.flatMap((id) => {
      const other = this.#deps.poller.lastReplyOf(id)?.jsRuntime ?? own;
      return other === own ? [] : `replica ${id} on ${other}`;
    });
    if (others.length === 0) return undefined;
    return `This replica runs on ${own}, but ${others.join(' and ')}`;
  }

  #updateAlarms(): void {
    const divergence = this.#divergence;
    if (divergence?.verdict !== 'other-replica') return this.#deps.alarms.set(this, []);
    const { message } = this.#errorOf(divergence);
    const alarms = divergence.others.map(
      (member) => ({ kind: 'diverged', member, message }) as const,
    );
    this.#deps.alarms.set(this, alarms);
  }
}
