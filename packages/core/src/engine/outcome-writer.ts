/**
 * Appends the application's `outcomes` records, against which the next start verifies its replay.
 * A start replays the slots up to the last `decided-through` record, so the two kinds of record are
 * written together if possible, which also saves a write.
 *
 * While the members' runtimes are equal, no result waits for its record, because that would add a
 * second write to every command. A crash can therefore leave the last slots unrecorded. A normal
 * close records them all.
 *
 * A running log cannot return these records, so they also stay in memory, for an archiver.
 */
import type { Application } from '../boundary.ts';
import {
  hasNoSlots,
  OutcomeCollector,
  recordedChecksumOf,
  type RecordedOutcomes,
} from '../codec/recorded-outcomes.ts';
import { OverloadedError, RslError } from '../errors/errors.ts';
import type { Timings } from '../limits.ts';
import { recordIntervalMsMin, recordIntervalOf } from '../paxos/learning/decided-through-writer.ts';
import type { LinkView } from '../paxos/links/link-view.ts';
import type { LogRecord, OutcomesRecord } from '../paxos/log-record.ts';
import type { Protocol } from '../paxos/protocol.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Clock } from '../ports/clock.ts';
import type { LogStore } from '../ports/log-store.ts';
import type { GroupCommit } from './group-commit.ts';
import type { Inbox } from './inbox.ts';
import type { Lifecycle } from './lifecycle.ts';
import type { Persist } from './space/append-queue.ts';
import type { DiskSpaceMonitor } from './space/disk-space-monitor.ts';

interface OutcomeWriterDeps {
  readonly application: Pick<
    Application,
    'hasOutcomes' | 'outcomesThrough' | 'progress' | 'requestOutcomes' | 'takeOutcomes'
  >;
  readonly inbox: Pick<Inbox, 'scheduleTurn'>;
  readonly probation: { readonly isActive: boolean };
  readonly clock: Clock;
  readonly timings: Timings;
  readonly links?: Pick<LinkView, 'delays'>;
  readonly log: Pick<LogStore, 'info'>;
  readonly lifecycle: Pick<Lifecycle, 'isRolledBack' | 'protocol'>;
  readonly disk: Pick<DiskSpaceMonitor, 'isLow'>;
  readonly groupCommit: Pick<GroupCommit, 'add' | 'whenDurable'>;
  readonly persist: Persist;
  readonly recovered?: { readonly outcomes?: RecordedOutcomes | undefined };
}

/** How many heartbeat intervals a closing follower waits to learn the fate of its last votes. */
const closeWaitHeartbeats = 2;
/** Several minutes of records. Beyond that, the oldest are dropped. */
const deferredRecordsMax = 4_096;
/** The checksums in memory take 4 bytes for each slot in the log, but at most about 16 MiB. */
const keptSlotsMax = 4 * 1024 * 1024;
const keptTruncationIntervalSlots = 4_096;
const waitersMax = 64;

interface Waiter {
  readonly slot: Slot;
  readonly resolve: () => void;
  readonly reject: (error: RslError) => void;
}

export class OutcomeWriter {
  readonly #deps: OutcomeWriterDeps;
  /** The records that wait for the end of a probation, or for disk space. */
  #deferred: OutcomesRecord[] = [];
  /** The records of this run. */
  readonly #kept = new OutcomeCollector();
  #keptTruncatedAt: Slot = 0;
  #waiters: Waiter[] = [];
  #wantedThrough: Slot = 0;
  #flushedThrough: Slot = 0;
  /** The outcomes up to this slot are durable. It advances only for `recordThrough`. */
  recordedThrough: Slot = 0;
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

  /** Has the outcomes up to `slot` written in the turns in which they become known. */
  recordThrough(slot: Slot): void {
    if (slot <= this.#wantedThrough) return;
    this.#wantedThrough = slot;
    this.#deps.application.requestOutcomes?.(slot);
  }

  /** Resolves once the values and the outcomes up to `slot`, which has executed, are durable. */
  async whenRecorded(slot: Slot): Promise<void> {
    if (slot <= this.recordedThrough) return;
    // The reserve of a log that is almost full is for the writes that free space.
    if (this.#deps.disk.isLow)
      throw new OverloadedError('logReserveBytes', "this member's log is almost full");
    if (this.#waiters.length >= waitersMax)
      throw new OverloadedError('waitersMax', `${waitersMax} reads of the log wait for the disk`);
    this.recordThrough(slot);
    this.#deps.inbox.scheduleTurn();
    return new Promise((resolve, reject) => this.#waiters.push({ slot, resolve, reject }));
  }

  /** Returns the records that apply to `slot`: those of this run, or else of an earlier one. */
  outcomesOf(slot: Slot): RecordedOutcomes {
    const kept = this.#kept.outcomes;
    const earlier = this.#deps.recovered?.outcomes ?? kept;
    const isKept = kept.generation > earlier.generation || recordedChecksumOf(kept, slot) !== 0;
    return isKept ? kept : earlier;
  }

  /**
   * True if this turn writes outcomes that will count toward a confirmation. The decisions must be
   * recorded first, or a restart could skip those slots with a peer's snapshot of another history.
   */
  get isFlushDue(): boolean {
    const { application, probation } = this.#deps;
    if (this.#wantedThrough <= this.#flushedThrough || probation.isActive) return false;
    return application.outcomesThrough > this.#flushedThrough;
  }

  #flushWanted(): void {
    const { application, groupCommit, inbox } = this.#deps;
    const through = application.outcomesThrough;
    this.#flushedThrough = through;
    // Even a full log takes these few records, because reads wait for them.
    for (const record of this.#takeRecords()) groupCommit.add([record], []);
    groupCommit.whenDurable(() => {
      this.recordedThrough = through;
      for (const { resolve, slot } of this.#waiters) if (slot <= through) resolve();
      this.#waiters = this.#waiters.filter(({ slot }) => slot > through);
      inbox.scheduleTurn();
    });
  }

  #keep(record: OutcomesRecord): void {
    this.#kept.add(record);
    if (record.slot - this.#keptTruncatedAt < keptTruncationIntervalSlots) return;
    this.#keptTruncatedAt = record.slot;
    this.#kept.truncate(Math.max(this.#deps.log.info().firstSlot, record.slot - keptSlotsMax));
  }

  #takeRecords(): readonly OutcomesRecord[] {
    const records = this.#deps.application.takeOutcomes();
    for (const record of records) this.#keep(record);
    return this.#deferred.length === 0 ? records : [...this.#deferred.splice(0), ...records];
  }

  /** Returns the records that may be written now, and defers the others. */
  #takeWritable(): readonly OutcomesRecord[] {
    const { disk, probation } = this.#deps;
    const records = this.#takeRecords();
    // The reserve of a log that is almost full is for the writes that free space.
    if (!disk.isLow && !probation.isActive) return records;
    const isWritable = (record: OutcomesRecord): boolean => !disk.isLow && hasNoSlots(record);
    this.#deferred = records.filter((record) => !isWritable(record)).slice(-deferredRecordsMax);
    return records.filter(isWritable);
  }

  /** Call before the turn's records are flushed. */
  onTurnEnd(protocol: Protocol | undefined, isTick: boolean): void {
    const { application, clock, groupCommit } = this.#deps;
    const hasDecisionRecord = this.#hasDecisionRecord;
    this.#hasDecisionRecord = false;
    if (this.#closing !== undefined) {
      const { resolve, through, untilMs } = this.#closing;
      const isDone = application.progress.executedThrough >= through;
      if (isDone || clock.nowMs() >= untilMs) resolve();
    }
    if (this.isFlushDue && protocol !== undefined) this.#flushWanted();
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
    for (const record of this.#takeWritable()) groupCommit.add([record], []);
  }

  /**
   * Called when the engine stops. Writes the last records after a normal close, and after a failure
   * of the state machine, which an operator may answer by skipping the wrong slot.
   */
  close(failure: RslError | undefined): void {
    const { disk, lifecycle, persist } = this.#deps;
    this.#closing?.resolve();
    for (const { reject } of this.#waiters.splice(0))
      reject(new RslError('RSL_CLOSED', 'the replica has stopped', { cause: failure }));
    if (failure !== undefined && failure.code !== 'RSL_STATE_MACHINE_FAILED') return;
    if (disk.isLow || lifecycle.isRolledBack) return;
    for (const record of this.#takeWritable()) persist(record, () => {});
  }
}
