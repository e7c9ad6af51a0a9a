/** A reference model of the session table that uses only lists and maps, and caches nothing. */
import type { SequenceStatus } from '../../src/sessions/session-state.ts';

export interface SessionLimits {
  readonly totalResultBytesMax: number;
  readonly resultOverheadBytes: number;
  readonly sessionResultBytesMax: number;
  readonly sessionTtlMsMax: number;
  readonly sessionTtlMsMin: number;
  readonly sessionWindowMax: number;
  readonly sessionsMax: number;
}

interface ModelSession {
  readonly slot: number;
  readonly offset: number;
  readonly ttlMs: number;
  usedMs: number;
  acknowledged: number;
  /** The results of unacknowledged sequences. A result that is not retained is undefined. */
  readonly executed: Map<number, Uint8Array | undefined>;
}

export class SessionsModel {
  readonly #limits: SessionLimits;
  readonly open = new Map<string, ModelSession>();
  /** The IDs of the sessions that retain results, least recently used first. */
  resultLru: string[] = [];
  leaderTimeMs = 0;

  constructor(limits: SessionLimits) {
    this.#limits = limits;
  }

  add(slot: number, offset: number, ttlMs: number): boolean {
    const { sessionTtlMsMax, sessionTtlMsMin, sessionsMax } = this.#limits;
    if (this.open.size >= sessionsMax) return false;
    const clampedTtlMs = Math.max(sessionTtlMsMin, Math.min(sessionTtlMsMax, ttlMs));
    const rest = { usedMs: this.leaderTimeMs, acknowledged: 0, executed: new Map() };
    this.open.set(`${slot}.${offset}`, { slot, offset, ttlMs: clampedTtlMs, ...rest });
    return true;
  }

  touch(id: string): boolean {
    const session = this.open.get(id);
    if (session === undefined) return false;
    session.usedMs = this.leaderTimeMs;
    if (this.resultLru.includes(id)) this.#markRecentlyUsed(id);
    return true;
  }

  acknowledge(id: string, through: number): void {
    const session = this.sessionOf(id);
    session.acknowledged = Math.max(session.acknowledged, through);
    for (const s of session.executed.keys()) if (s <= through) session.executed.delete(s);
    if (this.bytesOf(id) === 0) this.resultLru = this.resultLru.filter((other) => other !== id);
  }

  statusOf(id: string, sequence: number): SequenceStatus {
    const { acknowledged, executed } = this.sessionOf(id);
    if (sequence <= acknowledged) return 'gone';
    if (executed.has(sequence)) return executed.get(sequence) === undefined ? 'gone' : 'executed';
    return sequence > acknowledged + this.#limits.sessionWindowMax ? 'window-full' : 'new';
  }

  finish(id: string, sequence: number, result: Uint8Array | undefined): void {
    const session = this.sessionOf(id);
    if (sequence > session.acknowledged) session.executed.set(sequence, result);
    if (this.bytesOf(id) > this.#limits.sessionResultBytesMax) {
      this.#evictResults(id);
      this.resultLru = this.resultLru.filter((other) => other !== id);
    }
    if (this.bytesOf(id) > 0 && !this.resultLru.includes(id)) this.resultLru.push(id);
    while (this.bytes > this.#limits.totalResultBytesMax)
      this.#evictResults(this.resultLru.shift() as string);
  }

  close(id: string): boolean {
    this.resultLru = this.resultLru.filter((other) => other !== id);
    return this.open.delete(id);
  }

  advanceTime(ms: number): void {
    this.leaderTimeMs += ms;
  }

  /** Closes the expired sessions and returns their IDs in order of expiry. */
  expire(): string[] {
    const expired = this.#sortedByExpiry().filter(
      ({ usedMs, ttlMs }) => this.leaderTimeMs - usedMs > ttlMs,
    );
    const ids = expired.map(({ slot, offset }) => `${slot}.${offset}`);
    for (const id of ids) this.close(id);
    return ids;
  }

  get nextExpiryInMs(): number | undefined {
    const [first] = this.#sortedByExpiry();
    return first && first.usedMs + first.ttlMs + 1 - this.leaderTimeMs;
  }

  get bytes(): number {
    return [...this.open.keys()].reduce((sum, id) => sum + this.bytesOf(id), 0);
  }

  bytesOf(id: string): number {
    const retained = [...this.sessionOf(id).executed.values()].filter((r) => r !== undefined);
    return retained.reduce((sum, { length }) => sum + length + this.#limits.resultOverheadBytes, 0);
  }

  sessionOf(id: string): ModelSession {
    const session = this.open.get(id);
    if (session === undefined) throw new Error(`session ${id} is not open`);
    return session;
  }

  #sortedByExpiry(): ModelSession[] {
    const expiryOf = ({ usedMs, ttlMs }: ModelSession): number => usedMs + ttlMs;
    const compareKeys = (a: ModelSession, b: ModelSession): number =>
      a.slot - b.slot || a.offset - b.offset;
    return [...this.open.values()].sort((a, b) => expiryOf(a) - expiryOf(b) || compareKeys(a, b));
  }

  #evictResults(id: string): void {
    const { executed } = this.sessionOf(id);
    for (const s of executed.keys()) executed.set(s, undefined);
  }

  #markRecentlyUsed(id: string): void {
    this.resultLru = [...this.resultLru.filter((other) => other !== id), id];
  }
}
