/**
 * Limits the read work in each turn of the event loop, so that clients cannot starve heartbeats and
 * votes. The limit applies to reads that do not go through the log. Each turn has an allowance of
 * *steps*, an abstract unit of work.
 */
import { setImmediate as nextTurn, setTimeout as delay } from 'node:timers/promises';
import { bytesPerStep } from '../state/work.ts';

const stepsPerTurn = 100_000;
/** The fixed cost of a read, in addition to the cost of visiting items and writing the reply. */
const stepsPerRead = 2;
/** The second half of each turn's allowance is reserved for reads that cost at most this much. */
const cheapStepsMax = 256;
/** If queued reads block the event loop for longer than this, an equally long pause follows. */
const longTurnMs = 20;
const pauseMsMax = 1_000;

/** A request costs more per byte than a reply, because it can name a key in every two bytes. */
const stepsOfBytes = (requestBytes: number, replyBytes: number): number =>
  requestBytes / 4 + replyBytes / bytesPerStep;

export interface ReadAllowance {
  /**
   * A script's cost cannot be estimated, so only the queue may run costly scripts. It runs one per
   * turn, and then pauses.
   */
  readonly allowsCostlyScripts: boolean;
  /** Charges for a read with an estimated cost of `steps`, or returns false if it must wait. */
  tryCharge(steps: number): boolean;
  /**
   * Charges for the work that is known only after a read. `extraSteps` is the work beyond the
   * estimate, which covers neither scripts nor errors, and stops before matching a pattern.
   */
  chargeResult(requestBytes: number, replyBytes: number, extraSteps: number): void;
}

/** The allowance for queued reads in one turn. Accepts reads of any cost until it is used up. */
class QueuedReadAllowance implements ReadAllowance {
  readonly allowsCostlyScripts = true;
  spentSteps = 0;

  tryCharge(steps: number): boolean {
    if (this.spentSteps >= stepsPerTurn) return false;
    this.spentSteps += stepsPerRead + steps;
    return true;
  }

  chargeResult(requestBytes: number, replyBytes: number, extraSteps: number): void {
    this.spentSteps += stepsOfBytes(requestBytes, replyBytes) + extraSteps;
  }
}

type Resume = (allowance: ReadAllowance) => Promise<void>;

/** Runs new reads, and queues those that do not fit. Queued reads have a separate allowance. */
class ReadScheduler implements ReadAllowance {
  readonly allowsCostlyScripts = false;
  #spentSteps = 0;
  #isResetScheduled = false;
  /** The callbacks that resume waiting reads, at most one per connection. */
  readonly #queue: Resume[] = [];
  #isServing = false;

  tryCharge(steps: number): boolean {
    const stepsMax = steps <= cheapStepsMax ? stepsPerTurn : stepsPerTurn / 2;
    const fits = this.#spentSteps + steps <= stepsMax;
    if (fits) this.#spend(stepsPerRead + steps);
    return fits;
  }

  chargeResult(requestBytes: number, replyBytes: number, extraSteps: number): void {
    this.#spend(stepsOfBytes(requestBytes, replyBytes) + extraSteps);
  }

  /** Calls `resume` in a later turn, in FIFO order. `resume` must resolve after doing its reads. */
  enqueue(resume: Resume): void {
    this.#queue.push(resume);
    if (!this.#isServing) void this.#serveQueue();
  }

  /**
   * Charges `steps`. Once a quarter of the allowance is spent, schedules a reset for the next turn.
   * The threshold avoids a `setImmediate` in every turn under light load.
   */
  #spend(steps: number): void {
    this.#spentSteps += steps;
    if (this.#isResetScheduled || this.#spentSteps < stepsPerTurn / 4) return;
    this.#isResetScheduled = true;
    setImmediate(() => {
      this.#isResetScheduled = false;
      this.#spentSteps = 0;
    });
  }

  async #serveQueue(): Promise<void> {
    this.#isServing = true;
    let pauseMs = 0;
    while (this.#queue.length > 0 || pauseMs > 0) {
      await (pauseMs > 0 ? delay(pauseMs) : nextTurn());
      const startMs = performance.now();
      const allowance = new QueuedReadAllowance();
      while (this.#queue.length > 0 && allowance.spentSteps < stepsPerTurn) {
        await this.#queue.shift()?.(allowance);
      }
      const busyMs = performance.now() - startMs;
      pauseMs = busyMs > longTurnMs ? Math.min(busyMs, pauseMsMax) : 0;
    }
    this.#isServing = false;
  }
}

/** One scheduler serves all connections, because they share one event loop. */
export const readScheduler = new ReadScheduler();
