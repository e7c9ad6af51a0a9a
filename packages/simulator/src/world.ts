/** Simulated time: a discrete event loop, and the clocks of simulated machines and processes. */
import v8 from 'node:v8';
import type { Clock } from '@rsl/core';
import { EventQueue } from '@rsl/testing/internal';

/** Options for a `SimWorld`. */
export interface SimWorldOptions {
  /**
   * How pending promise callbacks get to run between events. `always` yields to Node's event loop
   * after each event. `as-needed`, the default, is faster: it drains the microtask queue only if
   * the event created or settled a promise. The simulation behaves the same in both modes.
   */
  readonly settle?: 'always' | 'as-needed';
}

/** Yields to the real event loop at least this often, so that signals and timers still run. */
const eventsPerYieldMax = 20_000;

/**
 * False on Bun and Deno, which lack V8's promise hooks. The simulation then yields after each
 * event.
 */
const hasPromiseHooks = !('bun' in process.versions || 'deno' in process.versions);

/** Detects promise activity, which may have queued microtasks. False positives are possible. */
class PromiseTracker {
  /** Valid only while tracking. `SimWorld` clears this flag once the microtask queue is empty. */
  mayHaveMicrotasks = true;
  #stopHooks: readonly (() => void)[] = [];

  start(): void {
    if (this.#stopHooks.length > 0) return;
    const mark = (): void => void (this.mayHaveMicrotasks = true);
    mark();
    const { promiseHooks } = v8;
    this.#stopHooks = [promiseHooks.onInit(mark), promiseHooks.onSettled(mark)] as (() => void)[];
  }

  stop(): void {
    for (const stop of this.#stopHooks) stop();
    this.#stopHooks = [];
  }

  get isTracking(): boolean {
    return this.#stopHooks.length > 0;
  }
}

/** A discrete event loop. Events run in order of simulated time, then in order of scheduling. */
export class SimWorld {
  readonly #queue = new EventQueue();
  readonly #tracker = new PromiseTracker();
  readonly #settle: 'always' | 'as-needed';
  #isStopped = false;
  nowMs = 0;
  /** The number of events that have run. */
  steps = 0;

  constructor(options: SimWorldOptions = {}) {
    this.#settle = options.settle ?? 'as-needed';
  }

  /** The number of scheduled events that have not run yet. */
  get pendingEvents(): number {
    return this.#queue.size;
  }

  /** Schedules a callback after `delayMs` of simulated time. */
  schedule(delayMs: number, run: () => void): void {
    this.#queue.push(this.nowMs + Math.max(0, delayMs), run);
  }

  /** Makes the `run` method return after the current event. */
  stop(): void {
    this.#isStopped = true;
  }

  /** Runs all events up to `untilMs`, letting promises settle between them. */
  async run(untilMs: number): Promise<void> {
    this.#isStopped = false;
    if (this.#settle === 'as-needed' && hasPromiseHooks) this.#tracker.start();
    try {
      await new Promise<void>((resolve, reject) => {
        const runUntilYield = (): void => {
          try {
            const scheduleResume = this.#runEvents(untilMs);
            if (scheduleResume === undefined) resolve();
            else scheduleResume(afterYield);
          } catch (error) {
            reject(error);
          }
        };
        const afterYield = (): void => {
          this.#tracker.mayHaveMicrotasks = false;
          runUntilYield();
        };
        runUntilYield();
      });
      if (!this.#isStopped) this.nowMs = untilMs;
    } finally {
      this.#tracker.stop();
    }
  }

  /**
   * Runs events until it must yield. Returns how to yield (`setImmediate` or `afterMicrotasks`), or
   * undefined if the run is over.
   */
  #runEvents(untilMs: number): ((proceed: () => void) => void) | undefined {
    const queue = this.#queue;
    const tracker = this.#tracker;
    while (queue.size > 0 && queue.firstAtMs <= untilMs && !this.#isStopped) {
      this.nowMs = queue.firstAtMs;
      this.steps += 1;
      queue.pop()();
      if (!tracker.isTracking || this.steps % eventsPerYieldMax === 0) return setImmediate;
      if (tracker.mayHaveMicrotasks) return afterMicrotasks;
    }
    return undefined;
  }
}

const resolved = Promise.resolve();

/**
 * Calls `run` after all pending microtasks and `nextTick` callbacks, without waiting for the event
 * loop. This works because Node drains each of the two queues before it switches to the other.
 */
const afterMicrotasks = (run: () => void): void =>
  void resolved.then(() => process.nextTick(() => void resolved.then(run)));

const wallStartMs = 1_700_000_000_000;

/**
 * The clock of one machine, which outlives its processes. It can drift, jump ahead and be
 * suspended, and its wall clock can be set arbitrarily.
 */
export class HostClock {
  readonly #world: SimWorld;
  #rate: number;
  /**
   * The clock's reading is `#baseMs` plus `#rate` times the simulated time since `#sinceMs`. During
   * a suspension, `#sinceMs` is in the future, and the reading stays at `#baseMs`.
   */
  #sinceMs = 0;
  #baseMs = 0;
  /** A lasting offset of the wall clock, such as the time spent suspended. */
  wallOffsetMs = 0;
  /** A temporary offset of the wall clock, which the `wrongClock` fault sets and later clears. */
  wallErrorMs = 0;
  /** The highest wall time that a process has read. */
  highestWallMs = 0;

  constructor(world: SimWorld, rate = 1) {
    this.#world = world;
    this.#rate = rate;
  }

  get rate(): number {
    return this.#rate;
  }

  /** Sets the clock's speed relative to simulated time; 1 is exact. */
  set rate(rate: number) {
    this.#baseMs = this.nowMs();
    this.#sinceMs = Math.max(this.#sinceMs, this.#world.nowMs);
    this.#rate = rate;
  }

  /** Suspends the machine. As on Linux, the monotonic clock stops but the wall clock does not. */
  suspend(forMs: number): void {
    this.#baseMs = this.nowMs();
    this.#sinceMs = this.#world.nowMs + forMs;
    this.wallOffsetMs += forMs;
  }

  /** Ends a suspension early. */
  resume(): void {
    this.#sinceMs = Math.min(this.#sinceMs, this.#world.nowMs);
  }

  /** The remaining time of the current suspension. */
  get suspendedMs(): number {
    return Math.max(0, this.#sinceMs - this.#world.nowMs);
  }

  /** Moves the clock forward instantly. */
  jump(aheadMs: number): void {
    this.#baseMs += aheadMs;
  }

  /** Returns the monotonic clock's reading at simulated time `worldMs`. */
  nowMs(worldMs: number = this.#world.nowMs): number {
    return this.#baseMs + Math.max(0, worldMs - this.#sinceMs) * this.#rate;
  }

  /** Returns the wall clock's reading at simulated time `worldMs`. */
  wallMs(worldMs: number = this.#world.nowMs): number {
    return wallStartMs + Math.floor(this.nowMs(worldMs)) + this.wallOffsetMs + this.wallErrorMs;
  }
}

/** The clock of one process. A pause delays its callbacks, and `kill` cancels them. */
export class ProcessClock implements Clock {
  readonly #world: SimWorld;
  readonly #machine: HostClock;
  #isKilled = false;
  #pausedUntilMs = 0;
  #lastReadMs = 0;

  constructor(world: SimWorld, machine: HostClock = new HostClock(world)) {
    this.#world = world;
    this.#machine = machine;
  }

  /**
   * Returns the monotonic time, which never decreases. The result includes the rest of any pause.
   * For example, code that calls `pause(10)` to simulate slow work then reads a time 10 ms later.
   */
  nowMs(): number {
    this.#lastReadMs = Math.max(this.#lastReadMs, this.#machine.nowMs(this.#unblockedAtMs()));
    return this.#lastReadMs;
  }

  wallMs(): number {
    const wallMs = this.#machine.wallMs(this.#unblockedAtMs());
    if (wallMs > this.#machine.highestWallMs) this.#machine.highestWallMs = wallMs;
    return wallMs;
  }

  /** How much longer the process is paused, suspended, or blocked by synchronous work. */
  get blockedMs(): number {
    return Math.max(0, this.#pausedUntilMs - this.#world.nowMs, this.#machine.suspendedMs);
  }

  everyMs(periodMs: number, tick: () => void): () => void {
    let isActive = true;
    const fire = (): void => {
      if (!isActive || this.#isKilled) return;
      tick();
      scheduleNext();
    };
    const scheduleNext = (): void => this.schedule(periodMs / this.#machine.rate, fire);
    scheduleNext();
    return () => {
      isActive = false;
    };
  }

  defer(run: () => void): void {
    this.schedule(0, run);
  }

  /** Calls `run` once the delay and any pause are over, unless the process is killed first. */
  schedule(delayMs: number, run: () => void): void {
    this.#world.schedule(delayMs, () => {
      if (this.#isKilled) return;
      if (this.blockedMs > 0) this.schedule(this.blockedMs, run);
      else run();
    });
  }

  /** Pauses the process for `forMs` from now, replacing any current pause. */
  pause(forMs: number): void {
    this.#pausedUntilMs = this.#world.nowMs + forMs;
  }

  /** Cancels all current and future callbacks. */
  kill(): void {
    this.#isKilled = true;
  }

  #unblockedAtMs(): number {
    return this.#world.nowMs + this.blockedMs;
  }
}
