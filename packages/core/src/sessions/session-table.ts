/**
 * The client sessions of a group. They are part of the replicated state, so the table is identical
 * on all replicas after the same slot, except that a replica may lack results. TTLs are measured in
 * *leader time*, a clock carried in the batches that runs only while a leader can propose. Sessions
 * therefore do not expire in an outage.
 *
 * IDs such as (P10) refer to rules in docs/internals/protocol.md.
 */
import { ensures, invariant, requires } from '@rsl/contracts';
import { initialGroupSettings } from '../codec/group-settings.ts';
import { ExpiryQueue } from './expiry-queue.ts';
import { type ResultChunk, SessionState } from './session-state.ts';
import { sessionCapacityOf, sessionLimits } from './session-limits.ts';
import { type SessionId, sessionIdOf, type SessionKey } from './session-key.ts';

const { sessionResultBytesMax, sessionTtlMsMax, sessionTtlMsMin } = sessionLimits;

/**
 * A user may hold this many times as much as remains free, which is three quarters of what the
 * other users leave. This applies to the number of sessions and to the memory of their results.
 */
const heldPerFree = 3;
/** The state machine is told of each session that ends, so further ones wait for the next slot. */
const expiriesPerSlotMax = 256;
/** Slightly over the third of its TTL after which a client renews its session. */
const unrecordedShareOfTtl = 3 / 8;
const unrecordedShareOfTerm = 1 / 8;

/** What the sessions of one user hold. The sessions without an owner count as one user's. */
interface Usage {
  sessions: number;
  resultBytes: number;
  /** The sessions that retain results, least recently used first. */
  readonly withResults: Set<SessionState>;
}

export class SessionTable {
  #byId = new Map<SessionId, SessionState>();
  #usages = new Map<string | undefined, Usage>();
  #expiries = new ExpiryQueue<SessionState>();
  #capacity = sessionCapacityOf(initialGroupSettings.memoryBytesMax);
  /**
   * The sessions that users hold beyond `#userSessionsMax`, which happens after the limit falls.
   * They take no room from other users, whom one user could otherwise lock out indefinitely.
   */
  #excessCount = 0;
  /** When the current leader's term began, and the open sessions that were not used since. */
  #termStartMs = 0;
  #unusedInTerm = new Set<SessionState>();
  leaderTimeMs = 0;
  /** The memory of all retained results. */
  bytes = 0;

  get count(): number {
    return this.#byId.size;
  }

  get #userSessionsMax(): number {
    return Math.ceil((heldPerFree * this.#capacity.sessions) / (heldPerFree + 1));
  }

  #recountExcess(): void {
    this.#excessCount = 0;
    for (const { sessions } of this.#usages.values())
      this.#excessCount += Math.max(0, sessions - this.#userSessionsMax);
  }

  /** True if `owner` has at least an equal share of `count` sessions, among the table's users. */
  hasEqualShareOf(count: number, owner: string | undefined): boolean {
    return (this.#usages.get(owner)?.sessions ?? 0) * this.#usages.size >= count;
  }

  advanceTime(ms: number): void {
    requires(() => ms >= 0, 'sessions-1: leader time never decreases (P10)');
    this.leaderTimeMs += ms;
  }

  /** Call for the first batch of each ballot. Affects only `batchDueInMs`. */
  beginTerm(): void {
    this.#termStartMs = this.leaderTimeMs;
    this.#unusedInTerm = new Set(this.all());
  }

  /**
   * A lower limit ends no session. It evicts the results of the oldest sessions until as much is
   * free as one user would leave, because no user can evict the results of another.
   */
  setMemoryLimit(memoryBytesMax: number): void {
    const previous = this.#capacity;
    this.#capacity = sessionCapacityOf(memoryBytesMax);
    this.#recountExcess();
    if (this.#capacity.resultBytes >= previous.resultBytes) return;
    for (const session of this.#byId.values()) {
      if (this.bytes <= heldPerFree * (this.#capacity.resultBytes - this.bytes)) return;
      this.#evict(session);
    }
  }

  /**
   * Opens a session, with `ttlMs` clamped to the allowed range. Returns undefined if too many
   * sessions are open.
   */
  open(key: SessionKey, ttlMs: number, owner?: string): SessionState | undefined {
    const held = this.#usages.get(owner)?.sessions ?? 0;
    const freeCount = this.#capacity.sessions - (this.count - this.#excessCount);
    if (held >= heldPerFree * freeCount) return undefined;
    const clampedMs = Math.min(sessionTtlMsMax, Math.max(sessionTtlMsMin, ttlMs));
    const session = new SessionState(key, clampedMs, this.leaderTimeMs, owner);
    this.add(session);
    return session;
  }

  /** Adds a session regardless of the limits. Its results need `registerLoadedResults`. */
  add(session: SessionState): void {
    requires(() => !this.#byId.has(session.id), 'sessions-2: a session is opened once (P9)');
    if (!this.#usages.has(session.owner))
      this.#usages.set(session.owner, { sessions: 0, resultBytes: 0, withResults: new Set() });
    this.#usageOf(session).sessions += 1;
    this.#byId.set(session.id, session);
    this.#expiries.add(session);
  }

  #usageOf({ owner }: SessionState): Usage {
    return this.#usages.get(owner) as Usage;
  }

  /**
   * Restarts a session's TTL and returns the session, or undefined if it is not open. A closed
   * session is never reopened, because its commands could then run twice.
   */
  touch(key: SessionKey): SessionState | undefined {
    const session = this.#byId.get(sessionIdOf(key));
    if (session === undefined) return undefined;
    session.lastUsedMs = this.leaderTimeMs;
    this.#unusedInTerm.delete(session);
    const { withResults } = this.#usageOf(session);
    if (withResults.delete(session)) withResults.add(session);
    return session;
  }

  find(id: SessionId): SessionState | undefined {
    return this.#byId.get(id);
  }

  isOpen(session: SessionState): boolean {
    return this.#byId.get(session.id) === session;
  }

  /** Frees the results up to sequence number `through`. */
  acknowledge(session: SessionState, through: number): void {
    const { bytes } = session;
    session.acknowledge(through);
    this.#recount(session, bytes);
  }

  /** Retains results of an open session. Above a limit, evicts only results of the same user. */
  retain(session: SessionState, chunk: ResultChunk): void {
    const { bytes } = session;
    session.retain(chunk);
    if (session.bytes > sessionResultBytesMax) session.evictResults();
    const usage = this.#recount(session, bytes);
    while (usage.resultBytes > heldPerFree * Math.max(0, this.#capacity.resultBytes - this.bytes))
      this.#evict(usage.withResults.values().next().value as SessionState);
    invariant(
      () => this.bytes === [...this.all()].reduce((sum, open) => sum + open.bytes, 0),
      'sessions-3: the byte count is the sum over all open sessions',
    );
  }

  /** Updates the totals after a session's results have changed. Returns its owner's usage. */
  #recount(session: SessionState, previousBytes: number): Usage {
    const usage = this.#usageOf(session);
    usage.resultBytes += session.bytes - previousBytes;
    this.bytes += session.bytes - previousBytes;
    if (session.bytes === 0) usage.withResults.delete(session);
    else if (previousBytes === 0) usage.withResults.add(session);
    return usage;
  }

  /** Evicts all results of the user whose results take the most memory. */
  evictLargestUser(): void {
    const largest = [...this.#usages.values()].reduce((a, b) =>
      b.resultBytes > a.resultBytes ? b : a,
    );
    for (const session of largest.withResults) this.#evict(session);
  }

  #evict(session: SessionState): void {
    const { bytes } = session;
    session.evictResults();
    this.#recount(session, bytes);
  }

  /** Closes a session. Returns false if the session was not open. */
  close(key: SessionKey): boolean {
    const session = this.#byId.get(sessionIdOf(key));
    if (session === undefined) return false;
    this.#evict(session);
    this.#expiries.remove(session);
    this.#byId.delete(session.id);
    this.#unusedInTerm.delete(session);
    const usage = this.#usageOf(session);
    if (usage.sessions > this.#userSessionsMax) this.#excessCount -= 1;
    if ((usage.sessions -= 1) === 0) this.#usages.delete(session.owner);
    return true;
  }

  /** Closes the sessions that expire in this slot, and returns them in order of expiry. */
  expire(): readonly SessionState[] {
    const expired: SessionState[] = [];
    for (let next = this.#expiries.first; next !== undefined; next = this.#expiries.first) {
      if (next.expiresAtMs >= this.leaderTimeMs) break;
      this.close(next);
      if (expired.push(next) === expiriesPerSlotMax) return expired;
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

  /**
   * The leader time after which the leader must propose a batch, even an empty one. Time that no
   * batch has recorded is lost when the leader changes. An unused session thus loses at most 3/8 of
   * its TTL in the term of its last use, and an eighth of each later term, or 20 ms if that is
   * more. Once all clients have renewed their sessions in a term, they cause no further batches.
   */
  get batchDueInMs(): number | undefined {
    const { nextExpiryInMs } = this;
    if (nextExpiryInMs === undefined) return undefined;
    const termMs = this.#unusedInTerm.size > 0 ? this.leaderTimeMs - this.#termStartMs : Infinity;
    const forTtlMs = Math.max(250, unrecordedShareOfTtl * nextExpiryInMs);
    const forTermMs = Math.max(20, unrecordedShareOfTerm * termMs);
    return Math.ceil(Math.min(nextExpiryInMs, forTtlMs, forTermMs));
  }

  /** Takes over the contents of `restored`, which must not be used afterwards. */
  replaceWith(restored: SessionTable): void {
    this.#byId = restored.#byId;
    this.#usages = restored.#usages;
    this.#recountExcess();
    this.#expiries = restored.#expiries;
    this.leaderTimeMs = restored.leaderTimeMs;
    this.bytes = restored.bytes;
    this.beginTerm();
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

  /** Lists them by owner, in an order that a restore preserves, and least recently used first. */
  *sessionsWithResults(): Iterable<SessionState> {
    for (const usage of new Set(Array.from(this.all(), (session) => this.#usageOf(session))))
      yield* usage.withResults;
  }

  /** Registers results loaded from a snapshot. Call in order, least recently used session first. */
  registerLoadedResults(session: SessionState): void {
    requires(() => session.bytes > 0, 'sessions-5: a tracked session has results');
    this.#recount(session, /* previousBytes */ 0);
  }
}
