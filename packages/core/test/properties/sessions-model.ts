/** A reference model of the session table that uses only lists and maps, and has one user. */
import type { SequenceStatus } from '../../src/sessions/session-state.ts';

export interface SessionLimits {
  /** The two parts of `sessionCapacityOf`. */
  readonly sessions: number;
  readonly resultBytes: number;
  readonly sessionResultBytesMax: number;
  readonly sessionTtlMsMax: number;
  readonly sessionTtlMsMin: number;
  readonly sessionWindowMax: number;
}

interface ModelSession {
  readonly slot: number;
  readonly offset: number;
  readonly ttlMs: number;
  usedMs: number;
  acknowledged: number;
  /** The results of unacknowledged sequences. A result that is not retained is undefined. */
  readonly executed: Map<number, Uint8Array | undefined>;
  /** The last sequence and the size of each chunk of results. */
  chunks: (readonly [last: number, bytes: number])[];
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
    const { sessionTtlMsMax, sessionTtlMsMin, sessions } = this.#limits;
    if (this.open.size >= 0.75 * sessions) return false;
    const clampedTtlMs = Math.max(sessionTtlMsMin, Math.min(sessionTtlMsMax, ttlMs));
    const rest = { usedMs: this.leaderTimeMs, acknowledged: 0, executed: new Map(), chunks: [] };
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
    session.chunks = session.chunks.filter(([last]) => last > through);
    if (this.bytesOf(id) === 0) this.resultLru = this.resultLru.filter((other) => other !== id);
  }

  statusOf(id: string, sequence: number): SequenceStatus {
    const { acknowledged, executed } = this.sessionOf(id);
    if (sequence <= acknowledged) return 'gone';
    if (executed.has(sequence)) return 'executed';
    return sequence > acknowledged + this.#limits.sessionWindowMax ? 'window-full' : 'new';
  }

  /** Records consecutive commands as executed. Their results form one chunk, if they are known. */
  finish(id: string, first: number, results: readonly (Uint8Array | undefined)[]): void {
    const session = this.sessionOf(id);
    for (const [i, result] of results.entries())
      if (first + i > session.acknowledged) session.executed.set(first + i, result);
    const last = first + results.length - 1;
    const bytes = results.reduce((sum, result) => sum + 8 + (result?.length ?? 0), 512);
    if (last > session.acknowledged && results[0] !== undefined) session.chunks.push([last, bytes]);
    if (this.bytesOf(id) > this.#limits.sessionResultBytesMax) {
      this.#evictResults(id);
      this.resultLru = this.resultLru.filter((other) => other !== id);
    }
    if (this.bytesOf(id) > 0 && !this.resultLru.includes(id)) this.resultLru.push(id);
    while (this.bytes > 0.75 * this.#limits.resultBytes)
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
    return this.sessionOf(id).chunks.reduce((sum, [, bytes]) => sum + bytes, 0);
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
    const session = this.sessionOf(id);
    for (const s of session.executed.keys()) session.executed.set(s, undefined);
    session.chunks = [];
  }

  #markRecentlyUsed(id: string): void {
    this.resultLru = [...this.resultLru.filter((other) => other !== id), id];
  }
}
