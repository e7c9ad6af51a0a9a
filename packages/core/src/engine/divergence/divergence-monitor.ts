/**
 * Compares this replica's checksums and state digests with those of the other members, and acts on
 * the result: raises the alarms, refuses calls, or stops the replica.
 * See docs/decisions/member-status.md.
 *
 * A *difference* is a mismatch between this replica and another member. It is *unresolved* until a
 * quorum agrees with one side. The *verdict* then says which side diverged.
 */
import type { ChecksumHistory } from '../../codec/checksum-history.ts';
import type { DigestHistory } from '../../codec/digest-history.ts';
import type { StatusReply, StatusRequest } from '../../codec/status-codec.ts';
import { DivergedError, type DivergenceFinding } from '../../errors/errors.ts';
import type { Effect } from '../../paxos/effect.ts';
import type { Membership, ReplicaId } from '../../paxos/membership.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { Alarm } from '../../ports/alarm.ts';
import type { DivergenceRequest } from '../../ports/optional-parts.ts';
import type { PeerIdentity } from '../../ports/transport.ts';
import type { Component } from '../component.ts';
import type { EngineContext } from '../engine-context.ts';
import type { StatusPoller } from '../members/status-poller.ts';
import type { RollbackDetector } from '../startup/rollback-detector.ts';
import { type Divergence, DivergenceDetector } from './divergence-detector.ts';
import type { DivergenceRecord } from './divergence-record.ts';

interface DivergenceMonitorDeps extends EngineContext {
  readonly poller: StatusPoller;
  readonly checksumDetector: DivergenceDetector<ChecksumHistory>;
  readonly ownDigests: DigestHistory;
  readonly probation?: { readonly advice: string | undefined };
  readonly record: DivergenceRecord;
  readonly rollbackDetector: Pick<RollbackDetector, 'isCheckComplete'>;
}

/** What is compared. */
type Source = 'checksums' | 'digests';

/** Calls are refused only if a difference is unresolved for at least this many status intervals. */
const verdictWaitIntervals = 2;

export class DivergenceMonitor implements Component {
  readonly #deps: DivergenceMonitorDeps;
  readonly #digestDetector: DivergenceDetector<DigestHistory>;
  #digestPolicy = { isEnforced: true, waitMs: 0 };
  #members: Membership['members'] = [];
  /** The result of the last comparison, if it found a difference. */
  readonly #found: Partial<Record<Source, Divergence | undefined>> = {};
  /** When the wait for a verdict began, while a difference is unresolved. */
  readonly #waitingSinceMs = new Map<Source, number>();
  #checkedAtMs = -Infinity;

  constructor(deps: DivergenceMonitorDeps) {
    this.#deps = deps;
    this.#digestDetector = new DivergenceDetector(deps.self);
  }

  /** During an unresolved difference, ticks must continue until the replica refuses calls. */
  get isIdle(): boolean {
    if (this.#waitingSinceMs.size === 0) return true;
    return [...this.#waitingSinceMs.keys()].every((source) => this.#deps.record.has(source));
  }

  /** Ignores digests, because a member may take minutes to compute the one that decides. */
  get hasUnresolvedDifference(): boolean {
    return this.#waitingSinceMs.has('checksums') || this.#deps.record.has('verdict');
  }

  /** Call before the engine starts. `through` is the last slot in the restored state. */
  onStateRestored(through: Slot): void {
    this.#deps.record.onRestored(through);
  }

  onSnapshotInstalled(slot: Slot): void {
    this.#deps.record.onSnapshotInstalled(slot);
    this.#deps.ownDigests.restart(slot);
  }

  /** Forgets the removed members, including those whose ID now belongs to another log. */
  onMembership({ members }: Membership): void {
    for (const { id, store } of this.#members) {
      if (members.some((member) => member.id === id && member.store === store)) continue;
      this.#deps.checksumDetector.forget(id);
      this.#digestDetector.forget(id);
    }
    this.#members = members;
  }

  onMemberReply(from: ReplicaId, reply: StatusReply): void {
    this.#deps.checksumDetector.record(from, reply.runId, reply.checksums);
    this.check();
  }

  /** Accepts digests only from members, because differing digests can stop this replica. */
  onRequest(from: PeerIdentity, { digests, id }: StatusRequest): void {
    if (!this.#deps.peers.classesOfSender(from).has('member')) return;
    const nowMs = this.#deps.clock.nowMs();
    this.#digestDetector.record(from.id, id.runId, digests);
    // Wait longer while a member hashes the disputed slot. Its digest may confirm this replica.
    if (this.#waitingSinceMs.has('digests') && digests?.hashingSlot === this.#found.digests?.slot)
      this.#waitingSinceMs.set('digests', nowMs);
    this.#checkDigests(nowMs);
  }

  onOwnDigest(effect: Effect & { kind: 'hashing' | 'state-digest' }): void {
    const { clock, ownDigests, poller } = this.#deps;
    if (effect.kind === 'hashing') {
      ownDigests.hashingSlot = effect.slot;
      return;
    }
    this.#digestPolicy = effect;
    ownDigests.add(effect);
    poller.requestAll();
    this.#checkDigests(clock.nowMs());
  }

  onTick(nowMs: number): void {
    if (nowMs - this.#checkedAtMs < this.#deps.timings.statusIntervalMs) return;
    this.#checkedAtMs = nowMs;
    this.check(nowMs);
    this.#checkDigests(nowMs);
  }

  /** Compares the local checksums with those that the peers have reported. */
  check(nowMs = this.#deps.clock.nowMs()): void {
    const { application, checksumDetector, record, tracker } = this.#deps;
    if (record.has('verdict')) return;
    this.#found.checksums = checksumDetector.check(application.progress.checksums, tracker.quorum);
    this.#enforce('checksums', this.#waitMsMin, nowMs);
    if (!this.hasUnresolvedDifference) this.#recheckEarlierDifference();
  }

  /** Compares the digests, and reports any change of the result to the snapshots service. */
  #checkDigests(nowMs: number): void {
    const { application, ownDigests, record, self, tracker } = this.#deps;
    const previous = this.#found.digests;
    if (record.has('verdict') || (ownDigests.through === 0 && previous === undefined)) return;
    const found = (this.#found.digests = this.#digestDetector.check(ownDigests, tracker.quorum));
    if (this.#digestPolicy.isEnforced) {
      const hasDigest = (id: ReplicaId): boolean =>
        id === self || this.#digestDetector.historyOf(id)?.at(found?.slot ?? 0) !== undefined;
      const waitMs = Math.max(this.#waitMsMin, this.#digestPolicy.waitMs);
      this.#enforce('digests', tracker.quorum.voters.every(hasDigest) ? 0 : waitMs, nowMs);
    }
    if (isSameFinding(found, previous)) return;
    const request: DivergenceRequest = found
      ? { kind: 'diverged', ...found, runtimeDifference: this.#runtimeDifferenceTo(found.others) }
      : { kind: 'divergence-ended' };
    application.sendToService({ kind: 'snapshot-request', request });
  }

  get #waitMsMin(): number {
    return verdictWaitIntervals * this.#deps.timings.statusIntervalMs;
  }

  /** Acts on the last comparison. Refuses calls if it has had no verdict for `waitMs`. */
  #enforce(source: Source, waitMs: number, nowMs: number): void {
    const { application, poller, quiescence, record } = this.#deps;
    const divergence = this.#found[source];
    if (divergence?.verdict === 'this-replica') return this.#stop(divergence);
    this.#updateAlarms();
    if (divergence?.verdict !== 'unknown') {
      if (!this.#waitingSinceMs.delete(source) || !record.has(source)) return;
      record.set(source, undefined);
      return this.#acceptCallsIfCleared();
    }
    if (!this.#waitingSinceMs.has(source)) {
      this.#waitingSinceMs.set(source, nowMs);
      quiescence.wake();
      poller.requestAll();
    }
    if (record.has(source) || nowMs - (this.#waitingSinceMs.get(source) ?? 0) < waitMs) return;
    record.set(source, divergence);
    application.setDivergence(this.#ownErrorOf(divergence));
  }

  /** The record holds every reason to refuse calls. */
  #acceptCallsIfCleared(): void {
    if (this.#deps.record.isEmpty) this.#deps.application.setDivergence(undefined);
  }

  /** Checks whether a difference recorded before the last restart has been resolved. */
  #recheckEarlierDifference(): void {
    const { application, checksumDetector, record, rollbackDetector, tracker } = this.#deps;
    if (!record.has('earlier-run') || !rollbackDetector.isCheckComplete) return;
    record.clearIfResolved(
      (suspectAfter, slot) =>
        application.progress.checksums.through >= slot &&
        checksumDetector.quorumAgreesOnRange({ suspectAfter, slot }, tracker.quorum),
    );
    this.#acceptCallsIfCleared();
  }

  /**
   * Records the verdict in the log, and then stops the replica by throwing. The record must be
   * durable first, because the application may exit as soon as the replica stops.
   */
  #stop(divergence: Divergence): void {
    const error = this.#ownErrorOf(divergence);
    this.#deps.application.setDivergence(error);
    this.#deps.record.set('verdict', { ...divergence, isOutvoted: true }, () => {
      throw error;
    });
  }

  #ownErrorOf(divergence: Divergence): DivergedError {
    const { slot, suspectAfter } = divergence;
    const suspects = this.#deps.application.describeSlotsAfter?.(suspectAfter, slot);
    return this.#errorOf({ ...divergence, suspects });
  }

  #errorOf(finding: DivergenceFinding): DivergedError {
    const runtimeDifference = this.#runtimeDifferenceTo(finding.others);
    return new DivergedError({ ...finding, runtimeDifference });
  }

  /** Names this replica's JavaScript runtime and processor, and those of `members` that differ. */
  #runtimeDifferenceTo(members: readonly ReplicaId[]): string | undefined {
    const own = this.#deps.installed.jsRuntime;
    const others = members.flatMap((id) => {
      const other = this.#deps.poller.lastReplyOf(id)?.jsRuntime ?? own;
      return other === own ? [] : `replica ${id} on ${other}`;
    });
    const advice = this.#deps.probation?.advice;
    if (others.length === 0) return advice;
    const runtimes = `This replica runs on ${own}, but ${others.join(' and ')}`;
    return advice === undefined ? runtimes : `${advice}. ${runtimes}`;
  }

  /** Raises one alarm for each member that differs from a quorum. */
  #updateAlarms(): void {
    const { checksums, digests } = this.#found;
    const alarms: Alarm[] = [];
    for (const found of [checksums, this.#digestPolicy.isEnforced ? digests : undefined]) {
      if (found?.verdict !== 'other-replica') continue;
      const { message } = this.#errorOf(found);
      for (const member of found.others)
        if (!alarms.some((alarm) => alarm.member === member))
          alarms.push({ kind: 'diverged', member, message });
    }
    this.#deps.alarms.set(this, alarms);
  }
}

const isSameFinding = (a?: Divergence, b?: Divergence): boolean =>
  a?.slot === b?.slot && a?.verdict === b?.verdict && a?.others.join() === b?.others.join();
