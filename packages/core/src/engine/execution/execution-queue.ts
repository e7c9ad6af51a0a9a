/**
 * Passes decided slots to the state machine, for a limited time in each *turn* (pass of the
 * engine's event loop). The other slots wait, so that heartbeats and votes get through meanwhile.
 */
import type { Application } from '../../boundary.ts';
import { expectedMsMax } from '../../codec/sub-batch.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { Value } from '../../paxos/value.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Inbox } from '../inbox.ts';
import type { ExecutionLimit } from './execution-limit.ts';

interface ExecutionQueueDeps {
  readonly application: Pick<Application, 'execute' | 'isLoading' | 'progress'>;
  readonly clock: Clock;
  readonly inbox: Pick<Inbox, 'scheduleTurn'>;
  readonly lifecycle: { readonly isActive: boolean };
  readonly executionLimit: Pick<ExecutionLimit, 'tryAdmit'>;
  readonly bytesMax: number;
}

/** A turn starts no further slot after this long. */
const sliceMs = 10;
/** A full queue holds more work than the time for which a dropped message waits to be resent. */
const waitingMsMax = 1_000;

export class ExecutionQueue {
  readonly #deps: ExecutionQueueDeps;
  readonly #waiting: { readonly slot: Slot; readonly value: Value }[] = [];
  #bytes = 0;
  /** The slots that this turn has started, and when it started the first. */
  #startedCount = 0;
  #sliceStartMs = 0;
  /** The average time of a slot, in the last turn that ran out of time. */
  #slotMs = 0;

  constructor(deps: ExecutionQueueDeps) {
    this.#deps = deps;
  }

  get isIdle(): boolean {
    return this.#waiting.length === 0;
  }

  /** While true, the replica should accept no new values. */
  get isFull(): boolean {
    if (this.isIdle || this.#deps.application.isLoading === true) return false;
    // One very slow slot, as during a garbage collection, says little about those that wait.
    const slotMs = Math.min(this.#slotMs, expectedMsMax);
    return this.#waiting.length * slotMs > waitingMsMax || this.#bytes > this.#deps.bytesMax;
  }

  onTurnStart(): void {
    this.#startedCount = 0;
  }

  add(slot: Slot, value: Value): void {
    if (this.isIdle && this.#deps.executionLimit.tryAdmit(slot) && this.#tryStart())
      return this.#deps.application.execute(slot, value);
    this.#waiting.push({ slot, value });
    this.#bytes += value.bytes.length;
    this.#deps.inbox.scheduleTurn();
  }

  executeWaiting(): void {
    const { application, executionLimit, inbox, lifecycle } = this.#deps;
    for (let next; (next = this.#waiting[0]) !== undefined; ) {
      if (application.isLoading === true || !lifecycle.isActive) return;
      // A snapshot that was loaded while the slot waited may include it.
      const isNeeded = next.slot > application.progress.executedThrough;
      if (isNeeded && !executionLimit.tryAdmit(next.slot)) return;
      if (isNeeded && !this.#tryStart()) return inbox.scheduleTurn();
      this.#waiting.shift();
      this.#bytes -= next.value.bytes.length;
      if (isNeeded) application.execute(next.slot, next.value);
    }
  }

  #tryStart(): boolean {
    const nowMs = this.#deps.clock.nowMs();
    if (this.#startedCount === 0) this.#sliceStartMs = nowMs;
    const hasTime = nowMs - this.#sliceStartMs < sliceMs;
    if (hasTime) this.#startedCount += 1;
    else this.#slotMs = (nowMs - this.#sliceStartMs) / this.#startedCount;
    return hasTime;
  }
}
