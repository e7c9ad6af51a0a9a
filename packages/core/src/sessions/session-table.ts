/**
 * The client sessions of a group. They are part of the replicated state, so the table is identical
 * on all replicas after the same slot. TTLs are measured in leader time: the time in which a leader
 * could propose, as recorded in each batch. An outage therefore does not expire any session.
 */
import { ensures, invariant, requires } from '@rsl/contracts';
import { ExpiryQueue } from './expiry-queue.ts';
import { retainedBytesOf, SessionState, type PackedResults } from './session-state.ts';
import { sessionLimits } from './session-limits.ts';
import { type SessionId, sessionIdOf, type SessionKey } from './session-key.ts';

const { resultBytesMax, sessionResultBytesMax, sessionsMax, sessionTtlMsMax, sessionTtlMsMin } =
  sessionLimits;

export class SessionTable {
  readonly #open = new Map<SessionId, SessionState>();
  /** The sessions that retain results, least recently used first. */
  readonly #withResults = new Map<SessionId, SessionState>();
  #expiries = new ExpiryQueue<SessionState>((session) => this.isOpen(session));
  leaderTimeMs = 0;
  /** The size of all retained results, including overhead. */
  bytes = 0;

  get count(): number {
    return this.#open.size;
  }

  advanceTime(ms: number): void {
    requires(() => ms >= 0, 'sessions-1 leader time never decreases (P10)');
    this.leaderTimeMs += ms;
  }

  /** Clamps `ttlMs` to the allowed range. Returns undefined if too many sessions are open. */
  open(key: SessionKey, ttlMs: number, usedMs = this.leaderTimeMs): SessionState | undefined {
    requires(() => !this.#open.has(sessionIdOf(key)), 'sessions-2 a key is used once (P9)');
    if (this.#open.size >= sessionsMax) return undefined;
    const clampedMs = Math.min(sessionTtlMsMax, Math.max(sessionTtlMsMin, ttlMs));
    const session = new SessionState(key, clampedMs, usedMs);
    this.#open.set(session.id, session);
    this.#expiries.add(session);
    return session;
  }

  /** Restarts an open session's TTL. Never recreates a session: a command could then run twice. */
  touch(key: SessionKey): SessionState | undefined {
    const session = this.#open.get(sessionIdOf(key));
    if (session === undefined) return undefined;
    session.lastUsedMs = this.leaderTimeMs;
    if (this.#withResults.delete(session.id)) this.#withResults.set(session.id, session);
    return session;
  }

  isOpen(session: SessionState): boolean {
    return this.#open.get(session.id) === session;
  }

  /** See `SessionState.acknowledge`. */
  acknowledge(session: SessionState, through: number, incoming = 0): void {
    this.bytes -= session.acknowledge(through, incoming);
    if (session.bytes === 0) this.#withResults.delete(session.id);
  }

  /**
   * Stores the range `start` … `end` of `bytes` as a result, and evicts results if over a limit.
   * `bytes` is retained and must not be modified. It is undefined if this replica lacks the result.
   */
  finish(
    session: SessionState,
    sequence: number,
    bytes: Uint8Array | undefined,
    start = 0,
    end = bytes?.length ?? 0,
  ): void {
    const bytesBefore = session.bytes;
    this.bytes += session.finish(sequence, bytes, start, end);
    if (bytesBefore === 0 && session.bytes > 0) this.#withResults.set(session.id, session);
    if (session.bytes > sessionResultBytesMax) this.#evict(session);
    while (this.bytes > resultBytesMax) this.#evictOldest();
    invariant(() => this.#isAccounted(), 'sessions-3 bytes is the total of the open sessions');
  }

  /** Like `finish` for consecutive sequence numbers, in bulk unless that would exceed a limit. */
  finishAll(session: SessionState, first: number, packed: PackedResults): void {
    const addedBytes = retainedBytesOf(packed);
    const freeBytes = Math.min(sessionResultBytesMax - session.bytes, resultBytesMax - this.bytes);
    if (addedBytes <= freeBytes && first > session.acknowledged) {
      if (session.bytes === 0) this.#withResults.set(session.id, session);
      session.finishAll(first, packed);
      this.bytes += addedBytes;
      invariant(() => this.#isAccounted(), 'sessions-6 packed results count like single ones');
      return;
    }
    const { bytes, ends } = packed;
    for (const [i, end] of ends.entries()) {
      this.finish(session, first + i, bytes, ends[i - 1] ?? 0, end);
    }
  }

  /** Returns false if the session was not open. */
  close(key: SessionKey): boolean {
    const session = this.#open.get(sessionIdOf(key));
    if (session === undefined) return false;
    this.#open.delete(session.id);
    this.#withResults.delete(session.id);
    this.bytes -= session.bytes;
    return true;
  }

  /** Closes the expired sessions and returns them in order of expiry. */
  expire(): readonly SessionState[] {
    const expired: SessionState[] = [];
    for (let next = this.#expiries.first; next !== undefined; next = this.#expiries.first) {
      if (next.expiresAtMs >= this.leaderTimeMs) break;
      this.close(next);
      expired.push(next);
    }
    ensures(
      () => [...this.#open.values()].every(({ expiresAtMs }) => expiresAtMs >= this.leaderTimeMs),
      'sessions-4 no session outlives its TTL (P9)',
    );
    return expired;
  }

  /** The leader time until the next session expires; undefined if none is open. */
  get nextExpiryInMs(): number | undefined {
    const { first } = this.#expiries;
    return first === undefined ? undefined : first.expiresAtMs + 1 - this.leaderTimeMs;
  }

  /** Takes over the contents of `restored`, which must not be used afterwards. */
  replaceWith(restored: SessionTable): void {
    this.#open.clear();
    this.#withResults.clear();
    this.#expiries = new ExpiryQueue<SessionState>((session) => this.isOpen(session));
    for (const session of restored.all()) {
      this.#open.set(session.id, session);
      this.#expiries.add(session);
    }
    for (const session of restored.sessionsWithResults())
      this.#withResults.set(session.id, session);
    this.leaderTimeMs = restored.leaderTimeMs;
    this.bytes = restored.bytes;
  }

  /** The open sessions, in the order in which they were opened. */
  all(): Iterable<SessionState> {
    return this.#open.values();
  }

  /** True if no session is missing an unacknowledged result. */
  get hasAllResults(): boolean {
    for (const session of this.#open.values()) if (!session.hasAllResults) return false;
    return true;
  }

  /** The sessions that retain results, least recently used first. */
  sessionsWithResults(): Iterable<SessionState> {
    return this.#withResults.values();
  }

  /** Registers the results of a session read from a snapshot. Call in least recently used order. */
  trackResults(session: SessionState): void {
    requires(() => session.bytes > 0, 'sessions-5 a tracked session has results');
    this.#withResults.set(session.id, session);
    this.bytes += session.bytes;
  }

  #isAccounted(): boolean {
    return this.bytes === [...this.#open.values()].reduce((sum, { bytes }) => sum + bytes, 0);
  }

  #evictOldest(): void {
    const [oldest] = this.#withResults.values();
    if (oldest !== undefined) this.#evict(oldest);
  }

  #evict(session: SessionState): void {
    this.#withResults.delete(session.id);
    this.bytes -= session.evictResults();
  }
}
