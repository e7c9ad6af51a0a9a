/**
 * Passes decided slots to the state machine, for a limited time in each *turn* (pass of the
 * engine's event loop). The other slots wait, so that heartbeats and votes get through meanwhile.
 * Any number of slots may wait, so a replica keeps voting however far its execution is behind.
 *
 * Under load, a follower learns of each decision from the next 2a. Unless a local caller waits, it
 * executes those slots together at its next tick. Its votes then need not wait for them, and
 * several slots in a row take much less CPU time than one at each wakeup.
 */
import type { Slot } from '../../paxos/slot.ts';
import type { Value } from '../../paxos/value.ts';
import type { Component } from '../component.ts';
import type { EngineContext } from '../engine-context.ts';
import type { SkipAgreement } from '../skips/skip-agreement.ts';
import type { ExecutionLimit } from './execution-limit.ts';
import { WaitingSlots } from './waiting-slots.ts';

interface ExecutionQueueDeps extends EngineContext {
  readonly executionLimit: Pick<ExecutionLimit, 'tryAdmit'>;
  readonly skipAgreement: Pick<SkipAgreement, 'holds'>;
}

/** A turn starts no further slot after this long. */
const sliceMs = 10;

export class ExecutionQueue implements Component {
  readonly #deps: ExecutionQueueDeps;
  readonly #waiting: WaitingSlots;
  /** When this turn started its first slot. */
  #sliceStartMs: number | undefined;
  /** The first slot that waits for the next tick, if any does. */
  #heldFrom: Slot | undefined;

  constructor(deps: ExecutionQueueDeps) {
    this.#deps = deps;
    const { counters, groupCommit, inbox, lifecycle, limits, log, metrics } = deps;
    this.#waiting = new WaitingSlots({
      limits,
      log: {
        read: (...range) => {
          counters.increment('executionLogReads');
          return metrics.measureReads(log).read(...range);
        },
      },
      whenDurable: (run) => groupCommit.whenDurable(run),
      onReady: () => inbox.scheduleTurn(),
      onFailure: lifecycle.fail,
    });
  }

  get isIdle(): boolean {
    return this.#waiting.count === 0;
  }

  get waitingCount(): number {
    return this.#waiting.count;
  }

  onTurnStart(): void {
    this.#sliceStartMs = undefined;
  }

  onTick(): void {
    this.release();
  }

  /** Lets the slots that wait for the next tick execute now. */
  release(): void {
    this.#heldFrom = undefined;
  }

  onSnapshotInstalled(slot: Slot): void {
    this.#waiting.removeThrough(slot);
  }

  /** `stepMs` is the time of the protocol's step that has decided the slot. */
  add(slot: Slot, value: Value, stepMs: number): void {
    const { application, groupCommit } = this.#deps;
    // If this turn is about to append a vote, hold the slot, so that it does not delay that vote.
    if (groupCommit.hasWaitingVote) this.#heldFrom ??= slot;
    if (!this.#waiting.hasRoomFor(value)) {
      // Execute now, because the held values would have to be read back from the log.
      this.release();
      this.executeWaiting();
    }
    if (this.isIdle && this.#tryStart(slot, stepMs)) application.execute(slot, value);
    else this.#waiting.add(slot, value);
  }

  executeWaiting(): void {
    if (this.isIdle || this.#waiting.firstSlot === this.#heldFrom) return;
    const { application, lifecycle } = this.#deps;
    const waiting = this.#waiting;
    // A snapshot that was loaded while the slots waited may include them.
    waiting.removeThrough(application.progress.executedThrough);
    while (!this.isIdle && lifecycle.isActive) {
      const slot = waiting.firstSlot;
      const value = waiting.peek();
      if (value === undefined || !this.#tryStart(slot)) return;
      waiting.removeThrough(slot);
      application.execute(slot, value);
    }
  }

  /** Returns whether `slot` may execute now. If not, a turn or a tick follows once it may. */
  #tryStart(slot: Slot, stepMs?: number): boolean {
    const { application, clock, executionLimit, inbox, skipAgreement } = this.#deps;
    if (application.isLoading === true || application.isFull === true) return false;
    if (this.#heldFrom !== undefined && slot >= this.#heldFrom) return false;
    if (this.#sliceStartMs !== undefined && clock.nowMs() - this.#sliceStartMs >= sliceMs) {
      inbox.scheduleTurn();
      return false;
    }
    // A slot that is admitted must start, because the replica can then prove nothing about it.
    if (skipAgreement.holds(slot) || !executionLimit.tryAdmit(slot)) return false;
    this.#sliceStartMs ??= stepMs ?? clock.nowMs();
    return true;
  }
}
