/**
 * Orders the watches that wait for an evaluation. Users take turns, and so do the connections of a
 * user. A *coarse* watch has read too much to be tracked precisely, so it is both slow and often
 * due. Coarse watches have a queue of their own, which pauses after each turn.
 */
import type { Clock } from '@rsl/core';
import { FairQueue, turnMs } from '../budgets/fair-queue.ts';
import type { Subscription, WatchEntry, WatchOwner } from './watch-entry.ts';

type QueueOwner = Pick<WatchOwner, 'user'>;

/** Stands for the owner of entries that several users watch, so that none of them delays those. */
const severalUsers: QueueOwner = { user: Symbol('several users') };
/** The pause of the coarse watches is this many times as long as their turn. */
const pauseFactor = 9;
/** The most that a coarse watch waits for pauses. A result that is late fails its client's watches. */
const pausesMsMax = 2_000;

class WatchQueue {
  /** Each owner here gets a turn. */
  readonly #entries = new Map<QueueOwner, Set<WatchEntry>>();
  readonly #owners = new FairQueue<QueueOwner>();

  get isEmpty(): boolean {
    return this.#owners.isEmpty;
  }

  get size(): number {
    let size = 0;
    for (const entries of this.#entries.values()) size += entries.size;
    return size;
  }

  add(entry: WatchEntry): void {
    const isShared = entry.isShared && entry.subscriptions.length > 1;
    const owner = isShared ? severalUsers : (entry.payer as Subscription).owner;
    let queue = this.#entries.get(owner);
    if (queue === undefined) {
      this.#entries.set(owner, (queue = new Set()));
      this.#owners.push(owner.user, owner);
    }
    if (entry.queue !== queue) entry.queue?.delete(entry);
    entry.queue = queue.add(entry);
  }

  *takeTurn(clock: Clock): Iterable<Set<WatchEntry>> {
    const startMs = clock.nowMs();
    const owner = this.#owners.shift(startMs) as QueueOwner;
    const queue = this.#entries.get(owner) as Set<WatchEntry>;
    while (queue.size > 0) {
      yield queue;
      if (clock.nowMs() - startMs >= turnMs) break;
    }
    if (queue.size > 0) this.#owners.push(owner.user, owner);
    else this.#entries.delete(owner);
  }
}

export class DueWatches {
  readonly #clock: Clock;
  readonly #onResume: () => void;
  readonly #precise = new WatchQueue();
  readonly #coarse = new WatchQueue();
  /** Defined while the coarse watches pause. */
  #cancelPause: (() => void) | undefined;
  /** The time that the other watches may take first, even if the pause is over. */
  #owedMs = 0;

  /** `onResume` is called at the end of a pause. */
  constructor(clock: Clock, onResume: () => void) {
    this.#clock = clock;
    this.#onResume = onResume;
  }

  /** True if `takeTurn` may be called. */
  get hasTurn(): boolean {
    return !this.#precise.isEmpty || this.#isCoarseTurn;
  }

  get #isCoarseTurn(): boolean {
    if (this.#coarse.isEmpty || this.#cancelPause !== undefined) return false;
    return this.#precise.isEmpty || this.#owedMs <= 0;
  }

  add(entry: WatchEntry): void {
    const { reads } = entry;
    (reads.isCoarse && reads.isStale ? this.#coarse : this.#precise).add(entry);
  }

  /**
   * Yields the entries of one owner, for as long as its turn lasts. Each time, the caller must
   * remove the first ones. Report the time of their evaluations to `onEvaluated`.
   */
  takeTurn(): Iterable<Set<WatchEntry>> {
    return (this.#isCoarseTurn ? this.#coarse : this.#precise).takeTurn(this.#clock);
  }

  onEvaluated({ reads }: WatchEntry, elapsedMs: number): void {
    this.#owedMs = reads.isCoarse ? elapsedMs : this.#owedMs - elapsedMs;
    if (!reads.isCoarse || this.#cancelPause !== undefined) return;
    const pauseMs = Math.floor(Math.min(pauseFactor * elapsedMs, pausesMsMax / this.#coarse.size));
    if (pauseMs === 0) return;
    this.#cancelPause = this.#clock.everyMs(Math.min(pauseMs, pausesMsMax), () => {
      this.endPause();
      this.#onResume();
    });
  }

  endPause(): void {
    this.#cancelPause?.();
    this.#cancelPause = undefined;
  }
}
