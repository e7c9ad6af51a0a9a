/**
 * The state of one client session, whose commands carry sequence numbers and run at most once.
 * IDs such as (P9) refer to rules in docs/internals/protocol.md.
 */
import { ensures, invariant, requires } from '@rsl/contracts';
import { type SessionId, sessionIdOf, type SessionKey } from './session-key.ts';
import { sessionLimits } from './session-limits.ts';

const { sessionWindowMax } = sessionLimits;

/**
 * The status of the command with a given sequence number:
 * - `new`: the command may run.
 * - `executed`: the command has run, or runs in this slot. Its result may have been dropped.
 * - `gone`: the client has acknowledged the number.
 * - `window-full`: the number exceeds `acknowledged + sessionWindowMax`.
 */
export type SequenceStatus = 'new' | 'executed' | 'gone' | 'window-full';

/**
 * The concatenated results of one or more consecutive commands. A chunk is retained, charged and
 * saved as a whole until all of its commands are acknowledged, because it is one buffer.
 */
export interface ResultChunk {
  readonly firstSequence: number;
  readonly bytes: Uint8Array;
  /** The end offset of each result in `bytes`. */
  readonly ends: readonly number[] | Uint32Array;
}

/** An upper bound on the memory of a chunk, including the objects of its buffer and its array. */
export const memoryBytesOf = ({ bytes, ends }: ResultChunk): number =>
  512 + bytes.length + 8 * ends.length;

export const lastSequenceOf = ({ ends, firstSequence }: ResultChunk): number =>
  firstSequence + ends.length - 1;

export class SessionState implements SessionKey {
  readonly slot: number; // `slot` and `offset` locate the command that opened the session.
  readonly offset: number;
  readonly id: SessionId;
  readonly ttlMs: number;
  /** The remote user who opened the session. */
  readonly owner: string | undefined;
  /** The time of last use, in *leader time*: a clock that runs only while a leader can propose. */
  lastUsedMs: number;
  /** The client has received the results of all sequence numbers up to this one. */
  acknowledged = 0;
  /** The highest sequence number that has been executed or acknowledged. */
  highestSequence = 0;
  /** Bit i is set if number `acknowledged + 1 + i` is below `highestSequence`, but has not run. */
  gaps = 0n;
  /** The retained results, in the order of their sequence numbers. */
  chunks: ResultChunk[] = [];
  /** The memory of `chunks`. */
  bytes = 0;
  /** These two belong to the table's `ExpiryQueue`, and are not part of the replicated state. */
  heapIndex = -1;
  queuedExpiryMs = 0;

  constructor({ slot, offset }: SessionKey, ttlMs: number, lastUsedMs: number, owner?: string) {
    this.slot = slot;
    this.offset = offset;
    this.id = sessionIdOf({ slot, offset });
    this.ttlMs = ttlMs;
    this.owner = owner;
    this.lastUsedMs = lastUsedMs;
  }

  /** The leader time after which the session expires unless it is used again. */
  get expiresAtMs(): number {
    return this.lastUsedMs + this.ttlMs;
  }

  statusOf(sequence: number): SequenceStatus {
    if (sequence <= this.acknowledged) return 'gone';
    if (sequence <= this.highestSequence && !this.#isGap(sequence)) return 'executed';
    return sequence - this.acknowledged <= sessionWindowMax ? 'new' : 'window-full';
  }

  #isGap(sequence: number): boolean {
    return this.gaps !== 0n && (this.gaps & this.#bitOf(sequence)) !== 0n;
  }

  #bitOf(sequence: number): bigint {
    return 1n << BigInt(sequence - this.acknowledged - 1);
  }

  /**
   * Marks up to `countMax` consecutive numbers from `sequence` as executed, and returns how many.
   * A late arrival is marked alone: if 5 arrives after 7, then 6 may already have executed.
   */
  begin(sequence: number, countMax = 1): number {
    requires(() => this.statusOf(sequence) === 'new', 'session-1: a command executes once (P9)');
    const next = this.highestSequence + 1;
    if (sequence < next) {
      this.gaps -= this.#bitOf(sequence);
      return 1;
    }
    if (sequence > next) this.gaps += this.#bitOf(sequence) - this.#bitOf(next);
    const count = Math.min(countMax, sessionWindowMax - (sequence - this.acknowledged) + 1);
    this.highestSequence = sequence - 1 + count;
    return count;
  }

  /**
   * Retains results without copying them. A replica may lack some results. That cannot make
   * replicas diverge, because retained results do not affect which commands execute later.
   */
  retain(chunk: ResultChunk): void {
    const last = lastSequenceOf(chunk);
    // An acknowledgement in the same slot may have arrived since `begin`.
    if (last <= this.acknowledged) return;
    requires(() => this.statusOf(last) === 'executed', 'session-2: a result follows begin (P9)');
    const index = this.#countChunksBefore(last);
    if (index === this.chunks.length) this.chunks.push(chunk);
    else this.chunks.splice(index, 0, chunk);
    this.bytes += memoryBytesOf(chunk);
  }

  /** Returns how many chunks end before `sequence`. */
  #countChunksBefore(sequence: number): number {
    let low = 0;
    for (let high = this.chunks.length; low < high;) {
      const middle = (low + high) >> 1;
      if (lastSequenceOf(this.chunks[middle] as ResultChunk) < sequence) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** The retained result of an executed sequence number, if any. */
  resultOf(sequence: number): Uint8Array | undefined {
    const chunk = this.chunks[this.#countChunksBefore(sequence)];
    if (chunk === undefined || sequence <= this.acknowledged) return undefined;
    const i = sequence - chunk.firstSequence;
    return i < 0 ? undefined : chunk.bytes.subarray(i === 0 ? 0 : chunk.ends[i - 1], chunk.ends[i]);
  }

  /** True if the results of all executed, unacknowledged commands are retained. */
  get hasAllResults(): boolean {
    const { acknowledged } = this;
    let count = this.gaps.toString(2).replaceAll('0', '').length;
    for (const chunk of this.chunks)
      count += Math.min(chunk.ends.length, lastSequenceOf(chunk) - acknowledged);
    return count === this.highestSequence - acknowledged;
  }

  /** Frees the chunks that end at or before sequence number `through`. */
  acknowledge(through: number): void {
    if (through > this.acknowledged) {
      if (this.gaps !== 0n) this.gaps >>= BigInt(through - this.acknowledged);
      this.acknowledged = through;
      this.highestSequence = Math.max(this.highestSequence, through);
      const count = this.#countChunksBefore(through + 1);
      for (const chunk of this.chunks.splice(0, count)) this.bytes -= memoryBytesOf(chunk);
    }
    ensures(() => this.acknowledged >= through, 'session-3: an acknowledgement is final (P9)');
    invariant(
      () => this.bytes === 0,
      'session-4: a fully acknowledged session retains no bytes',
      /* when */ () => this.acknowledged === this.highestSequence,
    );
  }

  /** Drops all results, but remembers which commands have executed. */
  evictResults(): void {
    this.chunks = [];
    this.bytes = 0;
  }
}
