/**
 * Appends the application's `outcomes` records, against which the next start verifies its replay.
 * A start replays the slots up to the last `decided-through` record, so the two kinds of record are
 * written together if possible, which also saves a write.
 *
 * No result waits for its record, because that would add a second write to every command. A crash
 * can therefore leave the last slots unrecorded. A normal close records them all.
 */
import type { Application } from '../boundary.ts';
import type { RslError } from '../errors/errors.ts';
import type { Timings } from '../limits.ts';
import { recordIntervalMsMin, recordIntervalOf } from '../paxos/learning/decided-through-writer.ts';
import type { LinkView } from '../paxos/links/link-view.ts';
import type { LogRecord } from '../paxos/log-record.ts';
import type { Protocol } from '../paxos/protocol.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Clock } from '../ports/clock.ts';
import type { LogStore } from '../ports/log-store.ts';
import type { GroupCommit } from './group-commit.ts';
import type { Lifecycle } from './lifecycle.ts';
import type { Persist } from './space/append-queue.ts';
import type { DiskSpaceMonitor } from './space/disk-space-monitor.ts';

interface OutcomeWriterDeps {
  readonly application: Pick<Application, 'hasOutcomes' | 'progress' | 'takeOutcomes'>;
  readonly clock: Clock;
  readonly timings: Timings;
  readonly links?: Pick<LinkView, 'delays'>;
  readonly log: Pick<LogStore, 'info'>;
  readonly lifecycle: Pick<Lifecycle, 'isRolledBack' | 'protocol'>;
  readonly disk: Pick<DiskSpaceMonitor, 'isLow'>;
  readonly groupCommit: Pick<GroupCommit, 'add'>;
  readonly persist: Persist;
}

/** How many heartbeat intervals a closing follower waits to learn the fate of its last votes. */
const closeWaitHeartbeats = 2;

export class OutcomeWriter {
  readonly #deps: OutcomeWriterDeps;
  #hasDecisionRecord = false;
  #writtenAtMs = -Infinity;
  /**
   * The records of the replay are due in the first turn. Those of a diverged replica supersede
   * wrong ones, so they must precede the record that clears the divergence.
   */
  #pendingSinceMs: number | undefined = -Infinity;
  #closing:
    | { readonly through: Slot; readonly untilMs: number; readonly resolve: () => void }
    | undefined;

  constructor(deps: OutcomeWriterDeps) {
    this.#deps = deps;
  }

  /** True while the replica is about to close, when decisions must be recorded without delay. */
  get isClosing(): boolean {
    return this.#closing !== undefined;
  }

  get isIdle(): boolean {
    return !this.#deps.application.hasOutcomes && !this.isClosing;
  }

  /** Called with the records that the protocol writes. */
  onPersist(records: readonly LogRecord[]): void {
    if (records[0]?.kind === 'decided-through') this.#hasDecisionRecord = true;
  }

  /**
   * Resolves at the end of a turn in which the replica has executed the slots that it has voted in.
   * The leader may have acknowledged those slots. If all members closed without executing them, a
   * majority could restart with packages that give other results. A replica that follows no
   * leader waits only for the decided slots that are queued for execution.
   */
  prepareToClose(): Promise<void> {
    const { clock, lifecycle, log, timings } = this.#deps;
    const view = lifecycle.protocol?.view;
    const isFollowing = view?.role === 'follower' && view.leader !== undefined;
    const through = isFollowing ? log.info().lastSlot : (view?.dispatchedThrough ?? 0);
    const untilMs = clock.nowMs() + closeWaitHeartbeats * timings.heartbeatMs;
    return new Promise((resolve) => {
      this.#closing = { through, untilMs, resolve };
    });
  }

  /** Call before the turn's records are flushed. */
  onTurnEnd(protocol: Protocol | undefined, isTick: boolean): void {
    const { application, clock, disk, groupCommit } = this.#deps;
    const hasDecisionRecord = this.#hasDecisionRecord;
    this.#hasDecisionRecord = false;
    if (this.#closing !== undefined) {
      const { resolve, through, untilMs } = this.#closing;
      const isDone = application.progress.executedThrough >= through;
      if (isDone || clock.nowMs() >= untilMs) resolve();
    }
    // A deadline can wait for the next tick, unless it is that of the replay's records.
    if (!hasDecisionRecord && !isTick && this.#pendingSinceMs !== -Infinity) return;
    if (!application.hasOutcomes) this.#pendingSinceMs = undefined;
    if (protocol === undefined || !application.hasOutcomes) return;
    const nowMs = clock.nowMs();
    this.#pendingSinceMs ??= nowMs;
    // The margins keep both kinds of record in step, although their clock readings differ.
    const isDue = hasDecisionRecord
      ? nowMs - this.#writtenAtMs >= 0.8 * recordIntervalMsMin
      : nowMs - this.#pendingSinceMs >= 1.5 * recordIntervalOf(this.#deps.links);
    if (!isDue) return;
    this.#writtenAtMs = nowMs;
    this.#pendingSinceMs = undefined;
    // Drop the records if the log is almost full. The reserve is for the writes that free space.
    for (const record of application.takeOutcomes()) if (!disk.isLow) groupCommit.add([record], []);
  }

  /**
   * Called when the engine stops. Writes the last records after a normal close, and after a failure
   * of the state machine, which an operator may answer by skipping the wrong slot.
   */
  close(failure: RslError | undefined): void {
    const { application, disk, lifecycle, persist } = this.#deps;
    this.#closing?.resolve();
    if (failure !== undefined && failure.code !== 'RSL_STATE_MACHINE_FAILED') return;
    if (disk.isLow || lifecycle.isRolledBack) return;
    for (const record of application.takeOutcomes()) persist(record, () => {});
  }
}
