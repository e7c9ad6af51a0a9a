/**
 * Limits the time for which clients occupy the event loop, and their total number of unanswered
 * commands. Work runs in *slices*, between which the replicas vote, send heartbeats and execute.
 * Excess input waits unread in the sockets, where it costs nothing and its timeouts have not
 * started. Each piece of work follows this pattern:
 *
 *     if (lane.mustWait) await lane.turn(user);
 *     const startMs = lane.clock.nowMs();
 *     do step(); while (hasMore && !lane.shouldYield(startMs));
 *     lane.charge(startMs, user);
 */
import type { Clock } from '../ports/clock.ts';
import { systemClock } from '../system/system-clock.ts';
import { FairQueue, turnMs } from './fair-queue.ts';

type ShareClock = Pick<Clock, 'defer' | 'everyMs' | 'nowMs'>;

/** This many connections can each use the whole per-connection limit. */
const fullShareConnectionsMax = 8;
/** The smallest share of the limit, which leaves each connection enough commands for batching. */
const fractionMin = 1 / 256;

export const workSliceMs = 10;
/** After a piece of work that takes this long, all clients pause for one slice. */
const longWorkMs = 50;
const pauseMsMax = 1_000;

/** The user that stands for all callers in this process. It pauses only while others wait. */
export const ownCallers = Symbol('own callers');

interface Waiter {
  readonly user: unknown;
  readonly resolve: () => void;
}

/** What the lanes of a share have in common. */
interface Timeline {
  chargedAtMs: number;
  /** The total time in which no lane was working. */
  idleMs: number;
  pauseAll(untilMs: number): void;
}

/** Gives one kind of work its slices. Users take turns, and so do the callers of one user. */
export class WorkLane {
  readonly clock: ShareClock;
  readonly #restShare: number;
  readonly #timeline: Timeline;
  readonly #waiting = new FairQueue<Waiter>();
  /** The users that are paying back a long piece of work, with their callers that wait for that. */
  readonly #pausedUsers = new Map<unknown, Waiter[]>();
  /** The time that has been charged to the current slice. */
  #spentMs = 0;
  /** The value of `#timeline.idleMs` at the last charge. */
  #idleMs = 0;
  #pausedUntilMs = 0;
  #isSliceScheduled = false;

  /** After each full slice, the lane pauses for `restShare` times its length. */
  constructor(clock: ShareClock, restShare: number, timeline: Timeline) {
    this.clock = clock;
    this.#restShare = restShare;
    this.#timeline = timeline;
  }

  /** True if the slice is used up. A caller that has delayed its turn must then wait again. */
  get isSliceOver(): boolean {
    return this.#spentMs >= workSliceMs;
  }

  /** True if work must first wait for its `turn`. */
  get mustWait(): boolean {
    return this.isSliceOver || !this.#waiting.isEmpty || this.#pausedUsers.size > 0;
  }

  /**
   * Resolves when the caller may do one piece of work. The caller should then call `charge` even if
   * it has nothing left to do. A connection should wait for only one turn at a time.
   */
  turn(user: unknown): Promise<void> {
    this.#scheduleSlice();
    return new Promise((resolve) => this.#waiting.push(user, { user, resolve }));
  }

  /** True if the piece of work that began at `startMs` should end. */
  shouldYield(startMs: number): boolean {
    const elapsedMs = this.clock.nowMs() - startMs;
    return elapsedMs >= turnMs && (this.#spentMs + elapsedMs >= workSliceMs || this.mustWait);
  }

  /**
   * Records work that ran from `startMs` until now, and gives the next turn if time is left. Pieces
   * of work must not be nested.
   */
  charge(startMs: number, user: unknown): void {
    this.chargeOutOfTurn(startMs, user);
    const nowMs = this.#timeline.chargedAtMs;
    if (this.#spentMs < workSliceMs && nowMs >= this.#pausedUntilMs) this.#giveTurn(nowMs);
  }

  /**
   * Records work that has ignored `mustWait`. It has no turn to pass on. If it gave one, turns
   * would multiply, and their holders would all run before any of them could end the slice.
   */
  chargeOutOfTurn(startMs: number, user: unknown): void {
    const nowMs = this.clock.nowMs();
    const workMs = nowMs - startMs;
    const timeline = this.#timeline;
    timeline.idleMs += Math.max(0, startMs - timeline.chargedAtMs);
    timeline.chargedAtMs = nowMs;
    // Deduct the idle time since the last work, so that a moderate load never has to wait.
    this.#spentMs = Math.max(0, this.#spentMs - (timeline.idleMs - this.#idleMs)) + workMs;
    this.#idleMs = timeline.idleMs;
    if (this.#spentMs < workSliceMs) return;
    this.pauseUntil(nowMs + Math.min(this.#restShare * this.#spentMs, pauseMsMax));
    const isLong = workMs >= longWorkMs && user !== ownCallers;
    if (isLong) timeline.pauseAll(nowMs + workSliceMs);
    if (isLong || (workMs >= workSliceMs && this.#waiting.hasOtherThan(user)))
      this.#pauseUser(user, Math.min(workMs, pauseMsMax));
  }

  #giveTurn(nowMs: number): void {
    while (!this.#waiting.isEmpty) {
      const waiter = this.#waiting.shift(nowMs) as Waiter;
      const paused = this.#pausedUsers.get(waiter.user);
      if (paused === undefined) return waiter.resolve();
      paused.push(waiter);
    }
  }

  #pauseUser(user: unknown, pauseMs: number): void {
    if (this.#pausedUsers.has(user)) return;
    const waiters: Waiter[] = [];
    this.#pausedUsers.set(user, waiters);
    const cancel = this.clock.everyMs(Math.ceil(pauseMs), () => {
      cancel();
      this.#pausedUsers.delete(user);
      for (const waiter of waiters) this.#waiting.push(user, waiter);
      this.#scheduleSlice();
    });
  }

  /** Ends the slice. The next one starts no earlier than `untilMs`. */
  pauseUntil(untilMs: number): void {
    this.#spentMs = Math.max(this.#spentMs, workSliceMs);
    this.#pausedUntilMs = Math.max(this.#pausedUntilMs, untilMs);
  }

  /** Runs `steps` to their end, in as many turns as they need. The first may run synchronously. */
  async run(user: unknown, steps: Iterator<unknown>): Promise<void> {
    if (this.mustWait) await this.turn(user);
    for (let isDone = false; !isDone;) {
      const startMs = this.clock.nowMs();
      do isDone = steps.next().done === true;
      while (!isDone && !this.shouldYield(startMs));
      const turn = isDone ? undefined : this.turn(user);
      this.charge(startMs, user);
      await turn;
    }
  }

  #scheduleSlice(): void {
    if (this.#isSliceScheduled) return;
    this.#isSliceScheduled = true;
    // Defer twice, because the first callback can run before any timer or socket has had a turn.
    this.clock.defer(() => this.clock.defer(this.#startSlice));
  }

  readonly #startSlice = (): void => {
    const nowMs = this.clock.nowMs();
    if (nowMs < this.#pausedUntilMs) {
      const cancel = this.clock.everyMs(Math.ceil(this.#pausedUntilMs - nowMs), () => {
        cancel();
        this.#startSlice();
      });
      return;
    }
    this.#isSliceScheduled = false;
    this.#spentMs = 0;
    this.#giveTurn(nowMs);
    // Do not rely on `charge`, which a caller may delay or skip.
    if (!this.#waiting.isEmpty) this.#scheduleSlice();
  };
}

/** The time that the clients of a process share, and their capacity for pending commands. */
export class WorkShare {
  /** For work that a client waits for: parsing, validating and replies. */
  readonly requests: WorkLane;
  /** For running queries. It is a lane of its own, so that commands never queue behind them. */
  readonly queries: WorkLane;
  /**
   * For work that a client causes later: evaluating and sending watches, delivering messages, and
   * cleaning up. It gets at most two thirds of the time, and requests never queue behind it.
   */
  readonly background: WorkLane;
  /** The number of Redis connections with pending commands. They update this count themselves. */
  busyCount = 0;

  constructor(clock: ShareClock = systemClock) {
    const pauseAll = (untilMs: number): void => {
      this.requests.pauseUntil(untilMs);
      this.queries.pauseUntil(untilMs);
      this.background.pauseUntil(untilMs);
    };
    const timeline = { chargedAtMs: 0, idleMs: 0, pauseAll };
    this.requests = new WorkLane(clock, /* restShare */ 0, timeline);
    this.queries = new WorkLane(clock, /* restShare */ 0, timeline);
    this.background = new WorkLane(clock, /* restShare */ 1 / 2, timeline);
  }

  /**
   * The fraction of the per-connection limits that each connection may use now. It is 1 with up to
   * 8 busy connections, 1/2 with 16, and 1/4 with 32.
   */
  get fraction(): number {
    const { busyCount } = this;
    return busyCount <= fullShareConnectionsMax
      ? 1
      : Math.max(fractionMin, fullShareConnectionsMax / busyCount);
  }
}

const shares = new WeakMap<Clock, WorkShare>();

/** Returns the share of the process. Each simulated process has its own clock, and so a share. */
export function shareOf(clock: Clock = systemClock): WorkShare {
  const share = shares.get(clock) ?? new WorkShare(clock);
  shares.set(clock, share);
  return share;
}
