/**
 * Keeps track of how far this replica may have executed, in this run and all earlier ones. A slot
 * may be skipped only if it lies beyond that point on every member.
 *
 * The recorded outcomes cannot tell, because they follow the replies, and a crash loses the last
 * ones. So whenever execution pauses, the replica writes an *execution limit* into its `start`
 * record. It executes no later slot until a record without the limit is durable. A replica that
 * has a leader has no limit, and so no command waits for an additional write.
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
  /** The lowest limit that a restart could find in the log, or Infinity. */
  #limit: Slot;
  #isLifting = false;
  #hasStartRecord = false;
  #leaderlessSinceMs: number | undefined;
  /** The last slot that a state machine on another thread executed, if it has failed since. */
  failedAfter: Slot | undefined;

  constructor(deps: ExecutionLimitDeps) {
    this.#deps = deps;
    const { executionLimit = Infinity, startCount } = deps.recovered;
    this.#limit = executionLimit;
    this.#earlierRunsThrough = startCount === 0 ? 0 : executionLimit;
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
    if (keepsLimit) this.#limit = this.executedThroughMax;
    this.#write(keepsLimit ? this.#limit : undefined, then);
  }

  /** Returns whether `slot` may execute now. If not, a turn is scheduled once it may. */
  tryAdmit(slot: Slot): boolean {
    if (slot > this.#limit) {
      this.#lift();
      // A log that is out of space may get more only after further slots have executed.
      if (!this.#deps.disk.isLow) return false;
    }
    this.#admittedThrough = slot;
    return true;
  }

  #lift(): void {
    if (this.#isLifting) return;
    this.#isLifting = true;
    this.#write(undefined, () => {
      this.#isLifting = false;
      this.#limit = Infinity;
      this.#deps.inbox.scheduleTurn();
    });
  }

  onTick(nowMs: number): void {
    if (this.#earlierRunsThrough === Infinity) this.#boundEarlierRuns();
    if (this.#deps.lifecycle.protocol?.view.leader !== undefined) {
      this.#leaderlessSinceMs = undefined;
      return;
    }
    this.#leaderlessSinceMs ??= nowMs;
    if (this.#limit === Infinity && nowMs - this.#leaderlessSinceMs >= leaderlessMsMin)
      this.#setLimit(this.executedThroughMax);
  }

  /** An earlier run executed only decided slots, and every quorum has a vote in each of those. */
  #boundEarlierRuns(): void {
    const { peers, poller, self, tracker } = this.#deps;
    const { voters } = tracker.quorum;
    const lastSlotOf = (id: ReplicaId): Slot | undefined => {
      if (id === self) return this.lastSlot;
      return peers.isMember(id) ? poller.lastReplyOf(id)?.lastSlot : undefined;
    };
    const known = voters.map(lastSlotOf).filter((slot) => slot !== undefined);
    if (voters.length > 0 && known.length >= tracker.quorum.size)
      this.#earlierRunsThrough = Math.max(...known);
  }

  close(failure: RslError | undefined): void {
    if (failure?.code === 'RSL_STATE_MACHINE_FAILED')
      this.#setLimit(this.#deps.application.progress.executedThrough);
    else if (failure === undefined) this.#setLimit(this.failedAfter ?? this.executedThroughMax);
  }

  #setLimit(limit: Slot): void {
    const isRecorded = limit === this.#limit && !this.#isLifting;
    if (limit === Infinity || isRecorded || !this.#hasStartRecord || this.#deps.disk.isLow) return;
    this.#limit = limit;
    this.#write(limit, () => {});
  }

  #write(executionLimit: Slot | undefined, then: () => void): void {
    const { persist, recovered, runId: nonce } = this.#deps;
    const record = { kind: 'start', count: recovered.startCount + 1, nonce } as const;
    persist(executionLimit === undefined ? record : { ...record, executionLimit }, then);
  }
}
