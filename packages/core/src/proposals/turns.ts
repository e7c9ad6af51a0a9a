/**
 * Lets the sources of commands take turns of equal expected execution time, so that a burst from
 * one of them delays no other by much. A *source* is one client's session, all callers in this
 * process, or the *urgent* commands, which finish work that the group has already accepted.
 *
 * This is deficit round robin: a source whose command has outlasted its turn misses turns until it
 * has repaid that time.
 */
import type { SessionId } from '../sessions/session-key.ts';
import { LateCalls } from './late-calls.ts';

const turnMs = 2;

/** The commands of one source, which are sent in order. `PendingCommands` keeps the counts. */
export class Source {
  readonly client: SessionId | undefined;
  readonly lateCalls = new LateCalls();
  /** The sequence number of the first queued command, if there is one, and of the last command. */
  firstQueued = 0;
  last = 0;
  queuedCount = 0;
  /** The pending commands, with each call of a multicall counted, and their size. */
  weight = 0;
  bytes = 0;
  /** The time that is left of its turn. Negative while it repays an earlier turn. */
  creditMs = 0;
  /** Its neighbors in the circle of the sources that wait. */
  next: Source = this;
  previous: Source = this;

  constructor(client?: SessionId) {
    this.client = client;
  }
}

export class Turns {
  readonly own = new Source();
  readonly urgent = new Source();
  /** How long the recent turns have taken, while several sources were waiting. */
  typicalTurnMs = 0;
  /** The clients that have pending commands, or are in `#limited`. */
  readonly #clients = new Map<SessionId, Source>();
  readonly #limited = new Set<Source>();
  #current: Source | undefined;
  #waitingCount = 0;

  /** A new source is remembered only by `keep`. */
  sourceOf(client: SessionId): Source {
    return this.#clients.get(client) ?? new Source(client);
  }

  /** Call when a source gets its first pending command. */
  keep(source: Source): void {
    if (source.client !== undefined) this.#clients.set(source.client, source);
  }

  /**
   * Call when a source has no pending command left. An overloaded client has only a few commands
   * here at a time, so it is remembered for as long as its late ones limit its queue.
   */
  forget(source: Source): void {
    if (source.client === undefined) return;
    if (source.lateCalls.limitedUntilMs > 0) this.#limited.add(source);
    else this.#clients.delete(source.client);
  }

  onTick(nowMs: number): void {
    if (this.#limited.size === 0) return;
    for (const source of this.#limited) {
      if (source.lateCalls.limitedUntilMs > nowMs && this.#waitingCount > 0) continue;
      this.#limited.delete(source);
      source.lateCalls.endOverload();
      if (source.weight === 0) this.forget(source);
    }
  }

  /** Lets a source wait: behind the others, or ahead of them if it is the urgent one. */
  join(source: Source): void {
    const current = this.#current;
    this.#waitingCount += 1;
    if (current === undefined || source === this.urgent) this.#current = source;
    if (current === undefined) return;
    source.creditMs = Math.min(0, source.creditMs) + this.#turnMsOf(source);
    source.next = current;
    source.previous = current.previous;
    current.previous = current.previous.next = source;
  }

  leave(source: Source): void {
    const { next, previous } = source;
    this.#waitingCount -= 1;
    if (this.#current === source) this.#current = next === source ? undefined : next;
    if (next === source) return;
    previous.next = next;
    next.previous = previous;
    source.next = source.previous = source;
  }

  /** Returns the source whose turn it is. At least one must be waiting. */
  advance(): Source {
    let source = this.#current as Source;
    if (this.#waitingCount === 1) return source;
    for (; source.creditMs <= 0; source = source.next) source.creditMs += this.#turnMsOf(source);
    return (this.#current = source);
  }

  /** How much expected time `source` may send now. It may always send one command. */
  leftMsOf(source: Source): number {
    return this.#waitingCount === 1 ? Infinity : source.creditMs;
  }

  /** Records that `source` has sent commands. Time that no other source was waiting for is free. */
  charge(source: Source, ms: number): void {
    const isAlone = this.#waitingCount === (source.queuedCount > 0 ? 1 : 0);
    source.creditMs = isAlone ? 0 : source.creditMs - ms;
    if (!isAlone) this.typicalTurnMs += (ms - this.typicalTurnMs) / 16;
    if (source.creditMs <= 0 && this.#current === source) this.#current = source.next;
  }

  /** Urgent commands may take half of the time, because all other sources create them. */
  #turnMsOf(source: Source): number {
    return source === this.urgent ? turnMs * (this.#waitingCount - 1) : turnMs;
  }

  /** In the order of their turns. */
  listWaiting(): Source[] {
    const sources: Source[] = [];
    for (let one = this.#current; one !== undefined && one !== sources[0]; one = one.next)
      sources.push(one);
    return sources;
  }
}
