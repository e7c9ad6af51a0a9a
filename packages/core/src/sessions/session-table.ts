/**
 * The client sessions of a group. They are part of the replicated state, so the table is identical
 * on all replicas after the same slot. TTLs are measured in *leader time*, a clock carried in the
 * batches that runs only while a leader can propose. Sessions therefore do not expire in an outage.
 *
 * IDs such as (P10) refer to rules in docs/internals/protocol.md.
 */
import { ensures, invariant, requires } from '@rsl/contracts';
import { ExpiryQueue } from './expiry-queue.ts';
import { retainedBytesOf, SessionState, type PackedResults } from './session-state.ts';
import { sessionLimits } from './session-limits.ts';
import { type SessionId, sessionIdOf, type SessionKey } from './session-key.ts';

const {
  totalResultBytesMax,
  sessionResultBytesMax,
  sessionsMax,
  sessionTtlMsMax,
  sessionTtlMsMin,
} = sessionLimits;

export class SessionTable {
  readonly #byId = new Map<SessionId, SessionState>();
  /** The sessions that retain results, least recently used first. */
  readonly #withResults = new Map<SessionId, SessionState>();
  #expiries = new ExpiryQueue<SessionState>((session) => this.isOpen(session));
  leaderTimeMs = 0;
  /** The size of all retained results, including overhead. */
  bytes = 0;

  get count(): number {
    return this.#byId.size;
  }

  advanceTime(ms: number): void {
    requires(() => ms >= 0, 'sessions-1: leader time never decreases (P10)');
    this.leaderTimeMs += ms;
  }

  /**
   * Opens a session, with `ttlMs` clamped to the allowed range. Returns undefined if too many
   * sessions are open.
   */
  open(key: SessionKey, ttlMs: number, lastUsedMs = this.leaderTimeMs): SessionState | undefined {
    requires(() => !this.#byId.has(sessionIdOf(key)), 'sessions-2: a session is opened once (P9)');
    if (this.#byId.size >= sessionsMax) return undefined;
    const clampedMs = Math.min(sessionTtlMsMax, Math.max(sessionTtlMsMin, ttlMs));
    const session = new SessionState(key, clampedMs, lastUsedMs);
    this.#byId.set(session.id, session);
    this.#expiries.add(session);
    return session;
  }

  /**
   * Restarts a session's TTL and returns the session, or undefined if it is not open. A closed
   * session is never reopened, because its commands could then run twice.
   */
  touch(key: SessionKey): SessionState | undefined {
    const session = this.#byId.get(sessionIdOf(key));
    if (session === undefined) return undefined;
    session.lastUsedMs = this.leaderTimeMs;
    if (this.#withResults.delete(session.id)) this.#withResults.set(session.id, session);
    return session;
  }

  find(id: SessionId): SessionState | undefined {
    return this.#byId.get(id);
  }

  isOpen(session: SessionState): boolean {
    return this.#byId.get(session.id) === session;
  }

  /**
   * Frees the results up to sequence number `through`. `incoming` is the number of commands about
   * to be added, a hint for sizing the session's buffer.
   */
  acknowledge(session: SessionState, through: number, incoming = 0): void {
    this.bytes -= session.acknowledge(through, incoming);
    if (session.bytes === 0) this.#withResults.delete(session.id);
  }

  /**
   * Stores `bytes` from `start` to `end` as a command's result, and evicts results if over a limit.
   * `bytes` is not copied and must not be modified. Pass undefined if there is no result.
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
    while (this.bytes > totalResultBytesMax) this.#evictOldest();
    invariant(
      () => this.#bytesAddUp(),
      'sessions-3: the byte count is the sum over all open sessions',
    );
  }

  /** Like `finish`, for consecutive sequence numbers. Stores them in bulk if they all fit. */
  finishAll(session: SessionState, firstSequence: number, packed: PackedResults): void {
    const addedBytes = retainedBytesOf(packed);
    const freeBytes = Math.min(
      sessionResultBytesMax - session.bytes,
      totalResultBytesMax - this.bytes,
    );
    if (addedBytes <= freeBytes && firstSequence > session.acknowledged) {
      if (session.bytes === 0) this.#withResults.set(session.id, session);
      session.finishAll(firstSequence, packed);
      this.bytes += addedBytes;
      invariant(() => this.#bytesAddUp(), 'sessions-6: bytes stays correct after finishAll');
      return;
    }
    const { bytes, ends } = packed;
    for (const [i, end] of ends.entries()) {
      this.finish(session, firstSequence + i, bytes, ends[i - 1] ?? 0, end);
    }
  }

  /** Closes a session. Returns false if the session was not open. */
  close(key: SessionKey): boolean {
    const session = this.#byId.get(sessionIdOf(key));
    if (session === undefined) return false;
    this.#byId.delete(session.id);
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
      () => [...this.#byId.values()].every(({ expiresAtMs }) => expiresAtMs >= this.leaderTimeMs),
      'sessions-4: no session outlives its TTL (P9)',
    );
    return expired;
  }

  /** The milliseconds of leader time until the next session expires; undefined if none is open. */
  get nextExpiryInMs(): number | undefined {
    const { first } = this.#expiries;
    return first === undefined ? undefined : first.expiresAtMs + 1 - this.leaderTimeMs;
  }

  /** Takes over the contents of `restored`, which must not be used afterwards. */
  replaceWith(restored: SessionTable): void {
    this.#byId.clear();
    this.#withResults.clear();
    this.#expiries = new ExpiryQueue<SessionState>((session) => this.isOpen(session));
    for (const session of restored.all()) {
      this.#byId.set(session.id, session);
      this.#expiries.add(session);
    }
    for (const session of restored.sessionsWithResults())
      this.#withResults.set(session.id, session);
    this.leaderTimeMs = restored.leaderTimeMs;
    this.bytes = restored.bytes;
  }

  /** The open sessions, in the order in which they were opened. */
  all(): Iterable<SessionState> {
    return this.#byId.values();
  }

  /** True if this replica has every result that a client has not acknowledged yet. */
  get hasAllResults(): boolean {
    for (const session of this.#byId.values()) if (!session.hasAllResults) return false;
    return true;
  }

  sessionsWithResults(): Iterable<SessionState> {
    return this.#withResults.values();
  }

  /** Registers results loaded from a snapshot. Call in order, least recently used session first. */
  registerLoadedResults(session: SessionState): void {
    requires(() => session.bytes > 0, 'sessions-5: a tracked session has results');
    this.#withResults.set(session.id, session);
    this.bytes += session.bytes;
  }

  #bytesAddUp(): boolean {
    return this.bytes === [...this.#byId.values()].reduce((sum, { bytes }) => sum + bytes, 0);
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
