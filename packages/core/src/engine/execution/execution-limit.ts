/**
 * Keeps track of how far this replica may have executed, in this run and all earlier ones. A slot
 * may be skipped only if it lies beyond that point on every member.
 *
 * The recorded outcomes cannot tell, because they follow the replies, and a crash loses the last
 * ones. So whenever execution pauses, the replica writes an *execution limit* into its `start`
 * record. It executes no later slot until another record has lifted the limit. A replica that
 * has a leader is not paused, and so no command waits for an additional write.
 */
import type { RslError } from '../../errors/errors.ts';
import type { ReplicaId } from '../../paxos/membership.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { Component } from '../component.ts';
import type { EngineContext } from '../engine-context.ts';
import type { StatusPoller } from '../members/status-poller.ts';

/** Longer than an ordinary election, which would otherwise end with one more write. */
const leaderlessMsMin = 1_000;

interface ExecutionLimitDeps extends EngineContext {
  readonly poller: Pick<StatusPoller, 'lastReplyOf'>;
}

export class ExecutionLimit implements Component {
  readonly #deps: ExecutionLimitDeps;
  /** No earlier run has executed a later slot. After a crash, Infinity until a quorum replies. */
  #earlierRunsThrough: Slot;
  #admittedThrough: Slot = 0;
  /** The lowest limit at which a restart could find the replica paused, or Infinity. */
  #limit: Slot;
  #isLifting = false;
  #hasStartRecord = false;
  #leaderlessSinceMs: number | undefined;
  /** The last slot that a state machine on another thread executed, if it has failed since. */
  failedAfter: Slot | undefined;

  constructor(deps: ExecutionLimitDeps) {
    this.#deps = deps;
    this.#limit = limitAtStartup(deps);
    this.#earlierRunsThrough = deps.recovered.startCount === 0 ? 0 : this.#limit;
  }

  /** This replica has never executed a later slot. Infinity if it cannot tell. */
  get executedThroughMax(): Slot {
    const { executedThrough } = this.#deps.application.progress;
    return Math.max(this.#earlierRunsThrough, this.#admittedThrough, executedThrough);
  }

  /** The last slot in which this replica may have voted. */
  get lastSlot(): Slot {
    const { application, log } = this.#deps;
    const { lastSlot, lostTail } = log.info();
    return Math.max(lastSlot, lostTail?.through ?? 0, application.progress.executedThrough);
  }

  /** Records this start, and calls `then` once that is durable. */
  recordStart(then: () => void): void {
    this.#hasStartRecord = true;
    const keepsLimit = this.#limit !== Infinity && !this.#isLifting;
    // The replay has ignored the limit, but has served nothing.
    if (keepsLimit) this.#limit = this.executedThroughMax;
    this.#write(this.executedThroughMax, keepsLimit, then);
  }

  /** Returns whether `slot` may execute now. If not, a turn is scheduled once it may. */
  tryAdmit(slot: Slot): boolean {
    if (slot > this.#limit) {
      this.#lift();
      // A log that is out of space may get more only after further slots have executed.
      if (this.#deps.appends.rejection === undefined) return false;
    }
    this.#admittedThrough = slot;
    this.#leaderlessSinceMs = undefined;
    return true;
  }

  #lift(): void {
    if (this.#isLifting) return;
    this.#isLifting = true;
    this.#write(this.executedThroughMax, /* isPaused */ false, () => {
      this.#isLifting = false;
      this.#limit = Infinity;
      this.#leaderlessSinceMs = undefined;
      this.#deps.inbox.scheduleTurn();
    });
  }

  onTick(nowMs: number): void {
    if (this.#earlierRunsThrough === Infinity && this.#hasStartRecord) this.#boundEarlierRuns();
    const { application, lifecycle } = this.#deps;
    // A limit that included a slot in which another thread hangs would prevent its skip.
    const isExecuting = this.#admittedThrough > application.progress.executedThrough;
    if (isExecuting || lifecycle.protocol?.view.leader !== undefined) {
      this.#leaderlessSinceMs = undefined;
      return;
    }
    this.#leaderlessSinceMs ??= nowMs;
    if (this.#limit === Infinity && nowMs - this.#leaderlessSinceMs >= leaderlessMsMin)
      this.#setLimit(this.executedThroughMax);
  }

  /** An earlier run executed only decided slots, and every quorum has a vote in each of those. */
  #boundEarlierRuns(): void {
    const { disk, peers, poller, self, tracker } = this.#deps;
    const { voters } = tracker.quorum;
    const lastSlotOf = (id: ReplicaId): Slot | undefined => {
      if (id === self) return this.lastSlot;
      return peers.isMember(id) ? poller.lastReplyOf(id)?.lastSlot : undefined;
    };
    const known = voters.map(lastSlotOf).filter((slot) => slot !== undefined);
    if (voters.length === 0 || known.length < tracker.quorum.size) return;
    this.#earlierRunsThrough = Math.max(...known);
    if (!disk.isLow) this.#write(this.executedThroughMax, /* isPaused */ false, () => {});
  }

  close(failure: RslError | undefined): void {
    const hasMachineFailed = failure?.code === 'RSL_STATE_MACHINE_FAILED';
    if (failure !== undefined && !hasMachineFailed) return;
    const { executedThrough } = this.#deps.application.progress;
    const lastSlot = this.failedAfter ?? (hasMachineFailed ? executedThrough : undefined);
    // The slot that has failed was admitted, but not executed.
    if (lastSlot !== undefined) this.#admittedThrough = lastSlot;
    this.#setLimit(this.executedThroughMax);
  }

  #setLimit(limit: Slot): void {
    const isRecorded = limit === this.#limit && !this.#isLifting;
    if (limit === Infinity || isRecorded || !this.#hasStartRecord || this.#deps.disk.isLow) return;
    this.#limit = limit;
    this.#write(limit, /* isPaused */ true, () => {});
  }

  #write(slot: Slot, isPaused: boolean, then: () => void): void {
    const { persist, recovered, runId: nonce } = this.#deps;
    const record = { kind: 'start', count: recovered.startCount + 1, nonce } as const;
    persist(slot === Infinity ? record : { ...record, limit: { slot, isPaused } }, then);
  }
}

/** Returns the last slot that earlier runs may have executed, or Infinity if that is unknown. */
function limitAtStartup({ recovered, skipPlan }: ExecutionLimitDeps): Slot {
  const { executionLimit, outcomes } = recovered;
  if (executionLimit === undefined) return Infinity;
  if (executionLimit.isPaused) return executionLimit.slot;
  // The last run has ended within this slot, and no run before that has got so far.
  const { unfinishedSlot = 0 } = skipPlan.options;
  const isFirstAttempt = unfinishedSlot > Math.max(executionLimit.slot, outcomes?.through ?? 0);
  return isFirstAttempt ? unfinishedSlot - 1 : Infinity;
}
