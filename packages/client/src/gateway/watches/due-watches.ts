/**
 * Orders the watches that wait for an evaluation. Users take turns, and so do the connections of a
 * user. Watches that scan much of the state would still delay all others, so those have a queue of
 * their own, which pauses after each turn; see `WatchEntry.isScan`.
 */
import type { Clock } from '@rsl/core';
import { FairQueue, turnMs } from '@rsl/core/internal';
import type { Subscription, WatchEntry, WatchOwner } from './watch-entry.ts';

type QueueOwner = Pick<WatchOwner, 'user'>;

/** Stands for the owner of entries that several users watch, so that none of them delays those. */
const severalUsers: QueueOwner = { user: Symbol('several users') };
/** The pause of the scans is this many times as long as their turn. */
const pauseFactor = 9;
/** The most that a scan waits for pauses. A result that is late fails its client's watches. */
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
  readonly #others = new WatchQueue();
  readonly #scans = new WatchQueue();
  /** Defined while the scans pause. */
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
    return !this.#others.isEmpty || this.#isScansTurn;
  }

  get #isScansTurn(): boolean {
    if (this.#scans.isEmpty || this.#cancelPause !== undefined) return false;
    return this.#others.isEmpty || this.#owedMs <= 0;
  }

  add(entry: WatchEntry): void {
    const isCurrent = !entry.reads.isStale && !entry.reads.isPolled;
    (entry.isScan && !isCurrent ? this.#scans : this.#others).add(entry);
  }

  /**
   * Yields the entries of one owner, for as long as its turn lasts. Each time, the caller must
   * remove the first ones. Report the time of their evaluations to `onEvaluated`.
   */
  takeTurn(): Iterable<Set<WatchEntry>> {
    return (this.#isScansTurn ? this.#scans : this.#others).takeTurn(this.#clock);
  }

  onEvaluated({ isScan }: WatchEntry, elapsedMs: number): void {
    this.#owedMs = isScan ? elapsedMs : this.#owedMs - elapsedMs;
    if (!isScan || this.#cancelPause !== undefined) return;
    const pauseMs = Math.floor(Math.min(pauseFactor * elapsedMs, pausesMsMax / this.#scans.size));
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
