/** Simulated time: a discrete event loop, and the clocks of simulated machines and processes. */
import { setImmediate } from 'node:timers';
import type { Clock } from '@rsl/core';
import { EventQueue } from '@rsl/testing/internal';

/** The number of events that run in one pass of the real event loop. */
const eventsPerPass = 64;
/** Events take no simulated time, so a loop of them would never reach a deadline. */
const eventsPerInstantMax = 1_000_000;

/**
 * The clock whose callback is running, or has just run and left promise callbacks behind. It tells
 * a simulated system call which process is calling.
 */
let activeClock: ProcessClock | undefined;

/** Returns the clock of the simulated process that is running, or undefined for any other code. */
export const currentClock = (): ProcessClock | undefined => activeClock;

function activate(clock: ProcessClock | undefined): void {
  activeClock = clock;
}

interface Run {
  readonly untilMs: number;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

/**
 * A discrete event loop. Events run in order of simulated time, then in order of scheduling. Each
 * is a `setImmediate` callback, so its promises settle before the next event, as in a real process.
 */
export class SimWorld {
  readonly #queue = new EventQueue();
  #run: Run | undefined;
  #isStopped = false;
  #isPassQueued = false;
  #stepsWhenTimeMoved = 0;
  nowMs = 0;
  /** The number of events that have run. */
  steps = 0;

  /** Schedules a callback after `delayMs` of simulated time. */
  schedule(delayMs: number, run: () => void): void {
    this.#queue.push(this.nowMs + Math.max(0, delayMs), run);
  }

  /** Makes the `run` method return after the current event. */
  stop(): void {
    this.#isStopped = true;
  }

  /** Runs all events up to `untilMs`. Rejects if one of them throws. */
  run(untilMs: number): Promise<void> {
    if (this.#run !== undefined) throw new Error('the world is already running; await that run');
    this.#isStopped = false;
    return new Promise((resolve, reject) => {
      this.#run = { untilMs, resolve, reject };
      if (!this.#isPassQueued) this.#queuePass();
    });
  }

  /** The callbacks of a pass are adjacent, so no other code runs while `activeClock` is set. */
  #queuePass(): void {
    this.#isPassQueued = true;
    for (let i = 0; i < eventsPerPass; i += 1) setImmediate(this.#step);
    setImmediate(this.#endPass);
  }

  readonly #endPass = (): void => {
    activeClock = undefined;
    this.#isPassQueued = false;
    if (this.#run !== undefined) this.#queuePass();
  };

  readonly #step = (): void => {
    const queue = this.#queue;
    const run = this.#run;
    activeClock = undefined;
    if (run === undefined) return;
    if (queue.size === 0 || queue.firstAtMs > run.untilMs || this.#isStopped) {
      if (!this.#isStopped) this.nowMs = run.untilMs;
      this.#run = undefined;
      return run.resolve();
    }
    if (queue.firstAtMs > this.nowMs) this.#stepsWhenTimeMoved = this.steps;
    this.nowMs = queue.firstAtMs;
    this.steps += 1;
    try {
      if (this.steps - this.#stepsWhenTimeMoved > eventsPerInstantMax)
        throw new Error(`${eventsPerInstantMax} events ran while no time passed; some code spins`);
      queue.pop()();
    } catch (error) {
      activeClock = undefined;
      this.#run = undefined;
      run.reject(error);
    }
  };
}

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
  /** The number of timers from `everyMs` that have not been canceled. */
  timerCount = 0;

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
    this.timerCount += 1;
    return () => {
      if (isActive) this.timerCount -= 1;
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
      if (this.blockedMs > 0) return this.schedule(this.blockedMs, run);
      activate(this);
      run();
    });
  }

  /** Runs synchronous code as part of this process, even if other code calls it. */
  enter<T>(run: () => T): T {
    const outer = activeClock;
    activate(this);
    try {
      return run();
    } finally {
      activate(outer);
    }
  }

  /** Pauses the process for `forMs` from now, replacing any current pause. */
  pause(forMs: number): void {
    this.#pausedUntilMs = this.#world.nowMs + forMs;
  }

  get isKilled(): boolean {
    return this.#isKilled;
  }

  /** Cancels all current and future callbacks. */
  kill(): void {
    this.#isKilled = true;
  }

  #unblockedAtMs(): number {
    return this.#world.nowMs + this.blockedMs;
  }
}
