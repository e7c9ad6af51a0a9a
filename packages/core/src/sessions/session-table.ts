import { ensures, invariant, requires } from '@rsl/contracts';
import { ExpiryQueue } from './expiry-queue.ts';
import { retainedBytesOf, SessionState, type PackedResults } from './session-state.ts';
import { sessionLimits } from './session-limits.ts';
import { type SessionId, sessionIdOf, type SessionKey } from './session-key.ts';

const { resultBytesMax, sessionResultBytesMax, sessionsMax, sessionTtlMsMax, sessionTtlMsMin } =
  sessionLimits;

/**
 * The sessions of a group. Part of the replicated state: the same on every replica after the same
 * slot, whatever was asked of which replica (P9).
 *
 * A session ends when it is closed, or has not been used for its time-out. That time is *led*: time
 * in which a leader could propose, as each batch says. In any other nobody can use a session.
 */
export class SessionTable {
  readonly #open = new Map<SessionId, SessionState>();
  /** Those with results that are kept, the one used longest ago first. */
  readonly #holding = new Map<SessionId, SessionState>();
  #ends = new ExpiryQueue<SessionState>((session) => this.isOpen(session));
  leaderTimeMs = 0;
  /** Of kept results. */
  bytes = 0;

  get count(): number {
    return this.#open.size;
  }

  /** Led time has passed. */
  advanceTime(ms: number): void {
    requires(() => ms >= 0, 'sessions-1 time never goes back (P10)');
    this.leaderTimeMs += ms;
  }

  /** Undefined: there are too many. The time-out is brought within its bounds. */
  open(
    name: SessionKey,
    ttlMs: number,
    usedMs: number = this.leaderTimeMs,
  ): SessionState | undefined {
    requires(() => !this.#open.has(sessionIdOf(name)), 'sessions-2 a name is given once (P9)');
    if (this.#open.size >= sessionsMax) return undefined;
    const bounded = Math.min(sessionTtlMsMax, Math.max(sessionTtlMsMin, ttlMs));
    const session = new SessionState(name, bounded, usedMs);
    this.#open.set(session.id, session);
    this.#ends.add(session);
    return session;
  }

  /** An open session, which is used by that; never made by it (P9). */
  touch(name: SessionKey): SessionState | undefined {
    const session = this.#open.get(sessionIdOf(name));
    if (session === undefined) return undefined;
    session.lastUsedMs = this.leaderTimeMs;
    if (this.#holding.delete(session.id)) this.#holding.set(session.id, session);
    return session;
  }

  isOpen(session: SessionState): boolean {
    return this.#open.get(session.id) === session;
  }

  /** See `Session.acknowledge`. */
  acknowledge(session: SessionState, through: number, coming = 0): void {
    this.bytes -= session.acknowledge(through, coming);
    if (session.bytes === 0) this.#holding.delete(session.id);
  }

  /**
   * The sequence has executed, with the result that lies from `start` up to `end`; undefined if it
   * is not known here. Nobody writes the bytes any more; the results of a slot may share them.
   */
  finish(
    session: SessionState,
    sequence: number,
    bytes: Uint8Array | undefined,
    start = 0,
    end = bytes?.length ?? 0,
  ): void {
    const held = session.bytes;
    this.bytes += session.finish(sequence, bytes, start, end);
    if (held === 0 && session.bytes > 0) this.#holding.set(session.id, session);
    if (session.bytes > sessionResultBytesMax) this.#forget(session);
    while (this.bytes > resultBytesMax) this.#forgetOldest();
    invariant(
      () => this.bytes === sum([...this.#open.values()].map(({ bytes }) => bytes)),
      'sessions-3 results are counted once, and those of an ended session not at all',
    );
  }

  /** As `finish` of each sequence from `first` on; in one go where that meets no bound. */
  finishAll(session: SessionState, first: number, together: PackedResults): void {
    const more = retainedBytesOf(together);
    const room = Math.min(sessionResultBytesMax - session.bytes, resultBytesMax - this.bytes);
    if (more <= room && first > session.acknowledged) {
      if (session.bytes === 0) this.#holding.set(session.id, session);
      session.finishAll(first, together);
      this.bytes += more;
      invariant(
        () => this.bytes === sum([...this.#open.values()].map(({ bytes }) => bytes)),
        'sessions-6 results that are kept together are counted as single ones are',
      );
      return;
    }
    const { bytes, ends } = together;
    for (const [i, end] of ends.entries()) {
      this.finish(session, first + i, bytes, ends[i - 1] ?? 0, end);
    }
  }

  /** False: it was not open. */
  close(name: SessionKey): boolean {
    const session = this.#open.get(sessionIdOf(name));
    if (session === undefined) return false;
    this.#open.delete(session.id);
    this.#holding.delete(session.id);
    this.bytes -= session.bytes;
    return true;
  }

  /** Ends those that were not used in time, and gives them in the order of their ends. */
  expire(): readonly SessionState[] {
    const ended: SessionState[] = [];
    for (let next = this.#ends.first; next !== undefined; next = this.#ends.first) {
      if (next.expiresAtMs >= this.leaderTimeMs) break;
      this.close(next);
      ended.push(next);
    }
    ensures(
      () => [...this.#open.values()].every(({ expiresAtMs }) => expiresAtMs >= this.leaderTimeMs),
      'sessions-4 none outlives its time-out (P9)',
    );
    return ended;
  }

  /** How much led time has to pass until some session ends; undefined without sessions. */
  get nextExpiryInMs(): number | undefined {
    const { first } = this.#ends;
    return first === undefined ? undefined : first.expiresAtMs + 1 - this.leaderTimeMs;
  }

  /** Forgets its own, and goes on with those of `restored`, which is not used any more. */
  replaceWith(restored: SessionTable): void {
    this.#open.clear();
    this.#holding.clear();
    this.#ends = new ExpiryQueue<SessionState>((session) => this.isOpen(session));
    for (const session of restored.all()) {
      this.#open.set(session.id, session);
      this.#ends.add(session);
    }
    for (const session of restored.sessionsWithResults()) this.#holding.set(session.id, session);
    this.leaderTimeMs = restored.leaderTimeMs;
    this.bytes = restored.bytes;
  }

  /** In the order in which they were opened. */
  all(): Iterable<SessionState> {
    return this.#open.values();
  }

  /** Of all that has executed, and is not acknowledged. */
  get hasAllResults(): boolean {
    for (const session of this.#open.values()) if (!session.hasAllResults) return false;
    return true;
  }

  /** Those with results that are kept, the one used longest ago first. */
  sessionsWithResults(): Iterable<SessionState> {
    return this.#holding.values();
  }

  /** A restored session; called for each in the order in which they were used. */
  trackResults(session: SessionState): void {
    requires(() => session.bytes > 0, 'sessions-5 only results that are there are held');
    this.#holding.set(session.id, session);
    this.bytes += session.bytes;
  }

  #forgetOldest(): void {
    const [oldest] = this.#holding.values();
    if (oldest !== undefined) this.#forget(oldest);
  }

  #forget(session: SessionState): void {
    this.#holding.delete(session.id);
    this.bytes -= session.evictResults();
  }
}

const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);
