/**
 * Spreads reads that bypass the log over turns of the event loop, so that no number of clients can
 * keep the process from its heartbeats and votes. Work is measured in the steps of `workLimits`.
 */
import { setImmediate as nextTurn, setTimeout as delay } from 'node:timers/promises';
import { bytesPerStep } from '../state/work.ts';

const stepsPerTurn = 100_000;
/** What any read costs, apart from its items and its reply. */
const stepsPerRead = 2;
/** A read of at most this many steps is cheap. Half of each turn is reserved for cheap reads. */
const cheapStepsMax = 256;
/** After queued reads have blocked the event loop for this long, they pause for as long again. */
const longTurnMs = 20;

export interface ReadAllowance {
  /** Counts a read that will visit items for `steps`. Returns false if it must wait. */
  admit(steps: number): boolean;
  chargeReply(bytes: number): void;
}

/** The allowance of queued reads for one turn. It admits one read of any size. */
class QueueTurn implements ReadAllowance {
  spentSteps = 0;

  admit(steps: number): boolean {
    if (this.spentSteps >= stepsPerTurn) return false;
    this.spentSteps += stepsPerRead + steps;
    return true;
  }

  chargeReply(bytes: number): void {
    this.spentSteps += bytes / bytesPerStep;
  }
}

type Resume = (allowance: ReadAllowance) => Promise<void>;

/** Is itself the allowance of the reads that are not queued. */
class ReadScheduler implements ReadAllowance {
  #spentSteps = 0;
  #isRenewing = false;
  /** Holds at most one function per connection. */
  readonly #queue: Resume[] = [];
  #isServing = false;

  admit(steps: number): boolean {
    const stepsMax = steps <= cheapStepsMax ? stepsPerTurn : stepsPerTurn / 2;
    const isAdmitted = this.#spentSteps + steps <= stepsMax;
    if (isAdmitted) this.#spend(stepsPerRead + steps);
    return isAdmitted;
  }

  chargeReply(bytes: number): void {
    this.#spend(bytes / bytesPerStep);
  }

  /** Calls `resume` in a later turn, in order of arrival. It must resolve once it has read. */
  enqueue(resume: Resume): void {
    this.#queue.push(resume);
    if (!this.#isServing) void this.#serve();
  }

  /** The allowance is renewed only once it runs low, so that light load needs no timers. */
  #spend(steps: number): void {
    this.#spentSteps += steps;
    if (this.#isRenewing || this.#spentSteps < stepsPerTurn / 4) return;
    this.#isRenewing = true;
    setImmediate(() => {
      this.#isRenewing = false;
      this.#spentSteps = 0;
    });
  }

  async #serve(): Promise<void> {
    this.#isServing = true;
    for (let busyMs = 0; this.#queue.length > 0 || busyMs > longTurnMs; ) {
      await (busyMs > longTurnMs ? delay(busyMs) : nextTurn());
      const startMs = performance.now();
      const turn = new QueueTurn();
      while (this.#queue.length > 0 && turn.spentSteps < stepsPerTurn) {
        await this.#queue.shift()?.(turn);
      }
      busyMs = Math.min(1_000, performance.now() - startMs);
    }
    this.#isServing = false;
  }
}

/** One scheduler serves all connections, because they share one event loop. */
export const readScheduler = new ReadScheduler();
