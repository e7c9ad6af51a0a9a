import { ensures, invariant, requires } from '@rsl/contracts';
import { FrameError } from '../errors/errors.ts';
import { type SessionId, sessionIdOf, type SessionKey } from './session-key.ts';
import { sessionLimits } from './session-limits.ts';

const { resultOverheadBytes, sessionWindowMax } = sessionLimits;

/**
 * What a sequence of a session is: `new`, it may execute; `executed`, with its result kept; `gone`,
 * executed, with a result that is not kept any more; `refused`, it may execute once its client has
 * acknowledged more.
 */
export type SequenceStatus = 'new' | 'executed' | 'gone' | 'refused';

/** Results of consecutive sequences, one after the other, and where each ends. */
export interface PackedResults {
  /** Nobody writes them any more. */
  readonly bytes: Uint8Array;
  /** Valid during the call that is given them. */
  readonly ends: Uint32Array;
}

/** What they count when they are kept. */
export const retainedBytesOf = ({ bytes, ends }: PackedResults): number =>
  bytes.length + ends.length * resultOverheadBytes;

/** A session that waits for nothing gives back a ring that is larger than this. */
const roomyAt = 256;
/** But not one that it is about to fill again: up to so many times what comes at once. */
const roomyTimes = 64;
const isNew = 0;
const isExecuting = 1;
const isExecuted = 2;
const isGone = 3;

/** One client's commands, each executed at most once (P9). */
export class SessionState implements SessionKey {
  readonly slot: number;
  readonly offset: number;
  readonly id: SessionId;
  readonly ttlMs: number;
  /** When it was used last, in led time. */
  lastUsedMs: number;
  /** Its client has the results of all sequences up to here. */
  acknowledged = 0;
  /** Of kept results. */
  bytes = 0;
  #through = 0;
  #states = new Uint8Array(16);
  /** Where the results are: those of a slot may share their bytes. */
  #results: (Uint8Array | undefined)[] = new Array<undefined>(16).fill(undefined);
  #starts = new Uint32Array(16);
  #ends = new Uint32Array(16);

  constructor({ slot, offset }: SessionKey, ttlMs: number, usedMs: number) {
    this.slot = slot;
    this.offset = offset;
    this.id = sessionIdOf({ slot, offset });
    this.ttlMs = ttlMs;
    this.lastUsedMs = usedMs;
  }

  /** Led time after which it has ended unless it is used. */
  get expiresAtMs(): number {
    return this.lastUsedMs + this.ttlMs;
  }

  /** The highest sequence that has executed, or that is acknowledged. */
  get highestSequence(): number {
    return this.#through;
  }

  statusOf(sequence: number): SequenceStatus {
    if (sequence <= this.acknowledged) return 'gone';
    if (sequence <= this.#through) {
      const state = this.#states[this.#at(sequence)];
      if (state === isGone) return 'gone';
      if (state !== isNew) return 'executed';
    }
    return sequence - this.acknowledged <= sessionWindowMax ? 'new' : 'refused';
  }

  /**
   * It is executed now, whatever else comes in the same slot; and so are those behind it that are
   * surely new as well, `countMax` in all. Gives how many they are.
   */
  begin(sequence: number, countMax = 1): number {
    requires(() => this.statusOf(sequence) === 'new', 'session-1 a sequence executes once (P9)');
    const inWindow = this.acknowledged + sessionWindowMax - sequence + 1;
    const count = sequence > this.#through ? Math.min(countMax, inWindow) : 1;
    this.#start(sequence, count);
    return count;
  }

  #start(first: number, count: number): void {
    const last = first + count - 1;
    this.#grow(last - this.acknowledged);
    this.#through = Math.max(this.#through, last);
    const states = this.#states;
    const [from, mask] = [this.#at(first), states.length - 1];
    for (let i = 0; i < count; i += 1) states[(from + i) & mask] = isExecuting;
  }

  /**
   * Undefined: it has executed, and its result is not known here. What executes later does not
   * depend on that. Gives the bytes it takes.
   */
  finish(
    sequence: number,
    result: Uint8Array | undefined,
    start = 0,
    end = result?.length ?? 0,
  ): number {
    // Acknowledged in the very slot that it executed in.
    if (sequence <= this.acknowledged) return 0;
    const at = this.#at(sequence);
    requires(() => this.#states[at] === isExecuting, 'session-2 what finishes has begun (P9)');
    this.#states[at] = result === undefined ? isGone : isExecuted;
    this.#results[at] = result;
    this.#starts[at] = start;
    this.#ends[at] = end;
    const bytes = result === undefined ? 0 : end - start + resultOverheadBytes;
    this.bytes += bytes;
    return bytes;
  }

  /** As `finish` of each, for sequences from `first` on that are not acknowledged. */
  finishAll(first: number, together: PackedResults): void {
    const { bytes, ends: theirs } = together;
    const [states, results, starts, ends] = [this.#states, this.#results, this.#starts, this.#ends];
    const [from, mask] = [this.#at(first), states.length - 1];
    for (let i = 0, start = 0; i < theirs.length; i += 1) {
      const at = (from + i) & mask;
      requires(() => states[at] === isExecuting, 'session-6 all that finish have begun (P9)');
      states[at] = isExecuted;
      results[at] = bytes;
      starts[at] = start;
      start = theirs[i] as number;
      ends[at] = start;
    }
    this.bytes += retainedBytesOf(together);
  }

  /** The result kept for a sequence that has executed. */
  resultOf(sequence: number): Uint8Array | undefined {
    if (sequence <= this.acknowledged || sequence > this.#through) return undefined;
    const at = this.#at(sequence);
    return this.#results[at]?.subarray(this.#starts[at], this.#ends[at]);
  }

  /** Of all that has executed above what is acknowledged. */
  get hasAllResults(): boolean {
    for (let s = this.acknowledged + 1; s <= this.#through; s += 1) {
      if (this.#states[this.#at(s)] === isGone) return false;
    }
    return true;
  }

  /** Of a saved session: it has executed. */
  restore(sequence: number, result: Uint8Array | undefined): void {
    const order = this.#through < sequence && sequence - this.acknowledged <= sessionWindowMax;
    if (!order) throw new FrameError('executed sequences in no order, or too many');
    this.#start(sequence, 1);
    this.finish(sequence, result);
  }

  /**
   * Its client has the results up to here, and asks for them no more; so many commands are `coming`
   * with that word. Gives the bytes set free.
   */
  acknowledge(through: number, coming = 0): number {
    const before = this.bytes;
    const last = Math.min(through, this.#through);
    for (let s = this.acknowledged + 1; s <= last; s += 1) this.#forget(s, isNew);
    this.acknowledged = Math.max(this.acknowledged, through);
    this.#through = Math.max(this.#through, through);
    const isRoomy = this.#states.length > Math.max(roomyAt, roomyTimes * coming);
    if (this.acknowledged === this.#through && isRoomy) this.#reset();
    ensures(() => this.acknowledged >= through, 'session-3 what is acknowledged stays so (P9)');
    invariant(
      () => this.bytes === 0,
      'session-4 bytes are given back with their results',
      () => this.acknowledged === this.#through,
    );
    return before - this.bytes;
  }

  /** Keeps that they have executed, and no result. Gives the bytes set free. */
  evictResults(): number {
    const before = this.bytes;
    for (let s = this.acknowledged + 1; s <= this.#through; s += 1) {
      if (this.#states[this.#at(s)] === isExecuted) this.#forget(s, isGone);
    }
    ensures(() => this.bytes === 0, 'session-5 without results it takes no bytes');
    return before;
  }

  /** Sequences above what is acknowledged that have executed, in order, with what is kept. */
  *executedEntries(): Iterable<readonly [sequence: number, result: Uint8Array | undefined]> {
    for (let s = this.acknowledged + 1; s <= this.#through; s += 1) {
      if (this.#states[this.#at(s)] !== isNew) yield [s, this.resultOf(s)];
    }
  }

  #forget(sequence: number, state: number): void {
    const at = this.#at(sequence);
    if (this.#results[at] !== undefined) {
      this.bytes -= (this.#ends[at] as number) - (this.#starts[at] as number) + resultOverheadBytes;
    }
    this.#results[at] = undefined;
    this.#states[at] = state;
  }

  #at(sequence: number): number {
    return sequence & (this.#states.length - 1);
  }

  #reset(): void {
    this.#states = new Uint8Array(16);
    this.#results = new Array<undefined>(16).fill(undefined);
    this.#starts = new Uint32Array(16);
    this.#ends = new Uint32Array(16);
  }

  /** Room for so many sequences above what is acknowledged; a power of two. */
  #grow(count: number): void {
    const { length } = this.#states;
    if (count <= length) return;
    let capacity = length;
    while (capacity < count) capacity *= 2;
    const states = new Uint8Array(capacity);
    const results = new Array<Uint8Array | undefined>(capacity).fill(undefined);
    const starts = new Uint32Array(capacity);
    const ends = new Uint32Array(capacity);
    for (let s = this.acknowledged + 1; s <= this.#through; s += 1) {
      const [from, to] = [this.#at(s), s & (capacity - 1)];
      states[to] = this.#states[from] as number;
      results[to] = this.#results[from];
      starts[to] = this.#starts[from] as number;
      ends[to] = this.#ends[from] as number;
    }
    this.#states = states;
    this.#results = results;
    this.#starts = starts;
    this.#ends = ends;
  }
}
