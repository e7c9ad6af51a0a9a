/**
 * The state of one client session, whose commands carry sequence numbers and run at most once.
 * IDs such as (P9) refer to rules in docs/internals/protocol.md.
 */
import { ensures, invariant, requires } from '@rsl/contracts';
import { frameError } from '../errors/errors.ts';
import { entriesPerPage, ResultRing } from './result-ring.ts';
import { type SessionId, sessionIdOf, type SessionKey } from './session-key.ts';
import { sessionLimits } from './session-limits.ts';

const { resultOverheadBytes, sessionWindowMax } = sessionLimits;

/**
 * The status of the command with a given sequence number:
 * - `new`: the command may run.
 * - `executed`: the command ran, and its result is retained.
 * - `gone`: the command ran or was acknowledged, and no result is retained.
 * - `window-full`: the number exceeds `acknowledged + sessionWindowMax`.
 */
export type SequenceStatus = 'new' | 'executed' | 'gone' | 'window-full';

/** The concatenated results of consecutive sequence numbers. */
export interface PackedResults {
  /**
   * The results. `finishAll` retains these bytes, so the caller must not modify them afterwards.
   */
  readonly bytes: Uint8Array;
  /** The end offset of each result in `bytes`. This array is borrowed and must not be retained. */
  readonly ends: Uint32Array;
}

/** Returns the size of these results, as counted against the limits on retained results. */
export const retainedBytesOf = ({ bytes, ends }: PackedResults): number =>
  bytes.length + ends.length * resultOverheadBytes;

const initialCapacity = entriesPerPage;
/** An empty ring buffer of results shrinks only if its capacity exceeds this number of entries. */
const keptCapacity = 256;
/**
 * A busy session may keep more: this many entries per incoming command. With 10 incoming commands,
 * the buffer shrinks only if it has more than 640 entries.
 */
const keptCapacityPerCommand = 64;
const stateNew = 0;
const stateExecuting = 1;
const stateExecuted = 2;
const stateGone = 3;

export class SessionState implements SessionKey {
  readonly slot: number; // `slot` and `offset` locate the command that opened the session.
  readonly offset: number;
  readonly id: SessionId;
  readonly ttlMs: number;
  /** The remote user who opened the session. Set when the session opens, and never changed. */
  owner: string | undefined;
  /** The time of last use, in *leader time*: a clock that runs only while a leader can propose. */
  lastUsedMs: number;
  /** The client has received the results of all sequence numbers up to this one. */
  acknowledged = 0;
  /** The size of the retained results, including overhead. */
  bytes = 0;
  #highestSequence = 0;
  /** The state of each sequence number. This array and `#results` form the ring buffer. */
  #states = new Uint8Array(initialCapacity);
  #results = new ResultRing(initialCapacity);

  constructor({ slot, offset }: SessionKey, ttlMs: number, lastUsedMs: number) {
    this.slot = slot;
    this.offset = offset;
    this.id = sessionIdOf({ slot, offset });
    this.ttlMs = ttlMs;
    this.lastUsedMs = lastUsedMs;
  }

  /** The leader time after which the session expires unless it is used again. */
  get expiresAtMs(): number {
    return this.lastUsedMs + this.ttlMs;
  }

  /** The highest sequence number that has been executed or acknowledged. */
  get highestSequence(): number {
    return this.#highestSequence;
  }

  statusOf(sequence: number): SequenceStatus {
    if (sequence <= this.acknowledged) return 'gone';
    if (sequence <= this.#highestSequence) {
      const state = this.#states[this.#indexOf(sequence)];
      if (state === stateGone) return 'gone';
      if (state !== stateNew) return 'executed';
    }
    return sequence - this.acknowledged <= sessionWindowMax ? 'new' : 'window-full';
  }

  /**
   * Marks up to `countMax` consecutive numbers from `sequence` as executing, so that duplicates in
   * the same slot are not executed. Returns how many were marked. A late arrival is marked alone:
   * if 5 arrives after 7, then 6 may already have executed.
   */
  begin(sequence: number, countMax = 1): number {
    requires(() => this.statusOf(sequence) === 'new', 'session-1: a command executes once (P9)');
    const windowRemaining = this.acknowledged + sessionWindowMax - sequence + 1;
    const count = sequence > this.#highestSequence ? Math.min(countMax, windowRemaining) : 1;
    this.#markExecuting(sequence, count);
    return count;
  }

  #markExecuting(first: number, count: number): void {
    const last = first + count - 1;
    this.#grow(last - this.acknowledged);
    this.#highestSequence = Math.max(this.#highestSequence, last);
    const states = this.#states;
    const from = this.#indexOf(first);
    const mask = states.length - 1;
    for (let i = 0; i < count; i += 1) states[(from + i) & mask] = stateExecuting;
  }

  /**
   * Stores bytes `start` to `end` of `result`, and returns the size retained. `result` is undefined
   * if this replica has no result. That cannot make replicas diverge, because stored results do not
   * affect which commands execute later.
   */
  finish(
    sequence: number,
    result: Uint8Array | undefined,
    start = 0,
    end = result?.length ?? 0,
  ): number {
    // An acknowledgement in the same slot may have arrived since `begin`.
    if (sequence <= this.acknowledged) return 0;
    const index = this.#indexOf(sequence);
    requires(() => this.#states[index] === stateExecuting, 'session-2: finish follows begin (P9)');
    this.#states[index] = result === undefined ? stateGone : stateExecuted;
    if (result === undefined) return 0;
    this.#results.set(index, result, start, end);
    const bytes = end - start + resultOverheadBytes;
    this.bytes += bytes;
    return bytes;
  }

  /** Like `finish`, for consecutive sequence numbers from `first`. All must be unacknowledged. */
  finishAll(first: number, packed: PackedResults): void {
    const { bytes, ends } = packed;
    const states = this.#states;
    const results = this.#results;
    const from = this.#indexOf(first);
    const mask = states.length - 1;
    for (let i = 0, start = 0; i < ends.length; i += 1) {
      const index = (from + i) & mask;
      requires(() => states[index] === stateExecuting, 'session-6: finishAll follows begin (P9)');
      states[index] = stateExecuted;
      const end = ends[i] as number;
      results.set(index, bytes, start, end);
      start = end;
    }
    this.bytes += retainedBytesOf(packed);
  }

  /** The retained result of an executed sequence number, if any. */
  resultOf(sequence: number): Uint8Array | undefined {
    if (sequence <= this.acknowledged || sequence > this.#highestSequence) return undefined;
    return this.#results.get(this.#indexOf(sequence));
  }

  /** True if the results of all executed, unacknowledged commands are retained. */
  get hasAllResults(): boolean {
    for (let s = this.acknowledged + 1; s <= this.#highestSequence; s += 1) {
      if (this.#states[this.#indexOf(s)] === stateGone) return false;
    }
    return true;
  }

  /** Restores an executed sequence number from a snapshot. Calls must be in ascending order. */
  restore(sequence: number, result: Uint8Array | undefined): void {
    if (sequence <= this.#highestSequence || sequence - this.acknowledged > sessionWindowMax) {
      throw frameError(`session sequence ${sequence} is out of order or outside the window`);
    }
    this.#markExecuting(sequence, 1);
    this.finish(sequence, result);
  }

  /**
   * Frees the results up to sequence number `through` and returns their size. May also shrink the
   * ring buffer, depending on how many commands are about to be added (`incoming`).
   */
  acknowledge(through: number, incoming = 0): number {
    const before = this.bytes;
    const last = Math.min(through, this.#highestSequence);
    // Reset the entries, so that later sequence numbers can reuse them.
    for (let s = this.acknowledged + 1; s <= last; s += 1) this.#dropResult(s, stateNew);
    this.acknowledged = Math.max(this.acknowledged, through);
    this.#highestSequence = Math.max(this.#highestSequence, through);
    const isOversized =
      this.#states.length > Math.max(keptCapacity, keptCapacityPerCommand * incoming);
    if (this.acknowledged === this.#highestSequence && isOversized) this.#shrink();
    ensures(() => this.acknowledged >= through, 'session-3: an acknowledgement is final (P9)');
    invariant(
      () => this.bytes === 0,
      'session-4: a fully acknowledged session retains no bytes',
      /* when */ () => this.acknowledged === this.#highestSequence,
    );
    return before - this.bytes;
  }

  /** Drops all results but remembers which commands executed. Returns the bytes freed. */
  evictResults(): number {
    const before = this.bytes;
    for (let s = this.acknowledged + 1; s <= this.#highestSequence; s += 1) {
      if (this.#states[this.#indexOf(s)] === stateExecuted) this.#dropResult(s, stateGone);
    }
    ensures(() => this.bytes === 0, 'session-5: eviction frees all bytes');
    return before;
  }

  /** The executed, unacknowledged sequence numbers in order, with any retained results. */
  *executedEntries(): Iterable<readonly [sequence: number, result: Uint8Array | undefined]> {
    for (let s = this.acknowledged + 1; s <= this.#highestSequence; s += 1) {
      if (this.#states[this.#indexOf(s)] !== stateNew) yield [s, this.resultOf(s)];
    }
  }

  #dropResult(sequence: number, state: number): void {
    const index = this.#indexOf(sequence);
    const length = this.#results.delete(index);
    if (length >= 0) this.bytes -= length + resultOverheadBytes;
    this.#states[index] = state;
  }

  #indexOf(sequence: number): number {
    return sequence & (this.#states.length - 1);
  }

  #shrink(): void {
    this.#states = new Uint8Array(initialCapacity);
    this.#results = new ResultRing(initialCapacity);
  }

  /** Grows the ring to a power of two that holds at least `count` unacknowledged entries. */
  #grow(count: number): void {
    const { length } = this.#states;
    if (count <= length) return;
    let capacity = length;
    while (capacity < count) capacity *= 2;
    const states = new Uint8Array(capacity);
    const results = new ResultRing(capacity);
    for (let s = this.acknowledged + 1; s <= this.#highestSequence; s += 1) {
      const from = this.#indexOf(s);
      const to = s & (capacity - 1);
      states[to] = this.#states[from] as number;
      this.#results.copyTo(results, from, to);
    }
    this.#states = states;
    this.#results = results;
  }
}
