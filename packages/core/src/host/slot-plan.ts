import type { BatchReader } from '../codec/batch.ts';
import type { SegmentHeader, SessionPart } from '../codec/segment.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Batch } from '../ports/state-machine.ts';
import { decodeControl, encodeName } from '../sessions/control.ts';
import { SlotResults, type Together } from './slot-results.ts';
import type { Session } from '../sessions/session.ts';
import type { SessionId } from '../sessions/session-name.ts';
import type { Sessions } from '../sessions/sessions.ts';

/** Why a command was not executed: the same on every replica. */
export type Refusal = 'expired' | 'gone' | 'window' | 'sessions';
export type Answer = Uint8Array | Refusal;

const nothing = new Uint8Array(0);
const noResults: Together = { bytes: nothing, from: 0, to: 0 };

/**
 * What becomes of each command of one slot, and the batch of those that execute: all of them, but
 * for repeated commands of a session and words about sessions (P9).
 */
export class SlotPlan implements Batch {
  readonly #reader: BatchReader;
  readonly #sessions: Sessions;
  /** Of the commands that execute. */
  readonly results = new SlotResults();
  /** Places of the commands that execute, unless all do: so many of them. */
  #chosen = new Uint32Array(16);
  #chosenCount = 0;
  /** Of commands that do not execute. */
  readonly #answers = new Map<number, Answer>();
  #hasResult = new Uint8Array(16);
  /** Of a command that was sent under a session: that, its sequence there, ... */
  readonly #under: (Session | undefined)[] = [];
  #sequences = new Float64Array(16);
  /** ... and whether it is here once more. */
  #isRepeat = new Uint8Array(16);
  #hasRepeats = false;
  #isWhole = true;
  /** Sessions closed in this slot, in order. */
  closed: Session[] = [];
  slot: Slot = 0;
  timeMs = 0;
  live = false;

  constructor(reader: BatchReader, sessions: Sessions) {
    this.#reader = reader;
    this.#sessions = sessions;
  }

  // ---- the batch, as the state machine sees it

  get count(): number {
    return this.#isWhole ? this.#reader.count : this.#chosenCount;
  }

  get bytes(): Uint8Array {
    return this.#reader.bytes;
  }

  start(i: number): number {
    return this.#reader.start(this.placeOf(i));
  }

  end(i: number): number {
    return this.#reader.end(this.placeOf(i));
  }

  session(i: number): SessionId | undefined {
    return this.#isWhole ? undefined : this.#under[this.placeOf(i)]?.id;
  }

  /** The place, among all commands of the slot, of the i-th one that executes. */
  placeOf(i: number): number {
    return this.#isWhole ? i : (this.#chosen[i] as number);
  }

  /** Places of the commands that execute; undefined: all that the slot has. */
  get places(): Uint32Array | undefined {
    const isAll = this.#isWhole || this.#chosenCount === this.#reader.count;
    return isAll ? undefined : this.#chosen.slice(0, this.#chosenCount);
  }

  // ---- before it executes

  /** The reader holds a batch: decides what executes, and does what is said about sessions. */
  begin(slot: Slot, timeMs: number, live: boolean): void {
    this.slot = slot;
    this.timeMs = timeMs;
    this.live = live;
    this.closed = [];
    const { count, segments } = this.#reader;
    this.#clear(count);
    this.#isWhole = segments.every(({ isControl, session }) => !isControl && session === undefined);
    if (this.#isWhole) return;
    let at = 0;
    for (const segment of segments) {
      this.#plan(segment, at);
      at += segment.count;
    }
  }

  #clear(count: number): void {
    const has = this.#under.length;
    this.#under.fill(undefined, 0, Math.min(has, count));
    for (let i = has; i < count; i += 1) this.#under.push(undefined);
    this.results.begin(count);
    this.#answers.clear();
    this.#chosenCount = 0;
    this.#hasRepeats = false;
    this.#hasResult.fill(0, 0, Math.min(this.#hasResult.length, count));
    if (this.#sequences.length >= count) return;
    this.#sequences = new Float64Array(2 * count);
    this.#isRepeat = new Uint8Array(2 * count);
    this.#hasResult = new Uint8Array(2 * count);
    this.#chosen = new Uint32Array(2 * count);
  }

  #plan({ count, isControl, session }: SegmentHeader, at: number): void {
    if (isControl) {
      for (let i = at; i < at + count; i += 1) this.#answers.set(i, this.#control(i));
    } else if (session === undefined) {
      for (let i = at; i < at + count; i += 1) this.#choose(i);
    } else {
      this.#planUnder(session, at, count);
    }
  }

  #planUnder(part: SessionPart, at: number, count: number): void {
    const session = this.#sessions.use(part);
    if (session === undefined) {
      for (let i = at; i < at + count; i += 1) this.#answers.set(i, 'expired');
      return;
    }
    this.#sessions.acknowledge(session, part.acknowledged, count);
    for (let i = 0; i < count; i += 1) this.#planOne(session, part.firstSequence + i, at + i);
  }

  #planOne(session: Session, sequence: number, place: number): void {
    const standing = session.standingOf(sequence);
    if (standing === 'gone' || standing === 'refused') {
      this.#answers.set(place, standing === 'gone' ? 'gone' : 'window');
      return;
    }
    const isFirst = standing === 'new';
    this.#under[place] = session;
    this.#sequences[place] = sequence;
    this.#isRepeat[place] = isFirst ? 0 : 1;
    this.#hasRepeats ||= !isFirst;
    if (!isFirst) return;
    session.begin(sequence);
    this.#choose(place);
  }

  #choose(place: number): void {
    this.#chosen[this.#chosenCount] = place;
    this.#chosenCount += 1;
  }

  #control(place: number): Answer {
    const { bytes } = this.#reader;
    const word = decodeControl(bytes.subarray(this.#reader.start(place), this.#reader.end(place)));
    if (word.kind === 'open') {
      const session = this.#sessions.open({ slot: this.slot, offset: place }, word.ttlMs);
      return session === undefined ? 'sessions' : encodeName(session);
    }
    const session = this.#sessions.use(word.name);
    if (session === undefined) return 'expired';
    if (word.kind === 'use') {
      this.#sessions.acknowledge(session, word.acknowledged);
    } else {
      this.#sessions.close(session);
      this.closed.push(session);
    }
    return nothing;
  }

  // ---- when it has executed

  /** True if a session keeps the result of the i-th command that executes. */
  isKept(i: number): boolean {
    return !this.#isWhole && this.#under[this.placeOf(i)] !== undefined;
  }

  /** The result of the i-th command that executes. */
  take(i: number, result: Uint8Array): void {
    const place = this.placeOf(i);
    this.results.put(place, result);
    this.#hasResult[place] = 1;
  }

  /** Every result is there; or none, if the state had the effect of this slot before. */
  finish(isKnown: boolean): void {
    if (this.#isWhole) return;
    this.#keepResults(isKnown);
    if (!this.#hasRepeats) return;
    const { count } = this.#reader;
    for (let place = 0; place < count; place += 1) {
      const session = this.#under[place];
      if (session === undefined || this.#isRepeat[place] === 0) continue;
      this.#answers.set(place, this.#resultOf(session, place));
    }
  }

  /** Those of sessions that are open still: many together, for an object for each would be dear. */
  #keepResults(isKnown: boolean): void {
    const { results } = this;
    const { count } = this.#reader;
    let kept = noResults;
    let last: Session | undefined;
    let isOpen = false;
    for (let place = 0; place < count; place += 1) {
      const session = this.#under[place];
      if (session === undefined || this.#isRepeat[place] === 1) continue;
      if (session !== last) {
        isOpen = this.#sessions.isOpen(session);
        kept = noResults;
        last = session;
      }
      if (!isOpen) continue;
      const sequence = this.#sequences[place] as number;
      if (!isKnown) {
        this.#sessions.finish(session, sequence, undefined);
        continue;
      }
      const end = results.end(place);
      if (end > kept.to) kept = results.together(place, this.#lastBeside(place));
      const { bytes, from } = kept;
      this.#sessions.finish(session, sequence, bytes, results.start(place) - from, end - from);
    }
  }

  /** The last of those behind it whose results the same session may keep together with its own. */
  #lastBeside(place: number): number {
    const { count } = this.#reader;
    const session = this.#under[place];
    let last = place;
    for (let next = place + 1; next < count && this.#under[next] === session; next += 1) {
      if (this.#isRepeat[next] === 1 || !this.results.fit(place, next)) break;
      last = next;
    }
    return last;
  }

  /** It has executed, and somebody wanted its result: that is in `results`. */
  hasResult(place: number): boolean {
    return this.#hasResult[place] === 1;
  }

  /** What else its caller hears; undefined if nobody wanted to know. */
  answerAt(place: number): Answer | undefined {
    return this.#answers.get(place);
  }

  #resultOf(session: Session, place: number): Answer {
    const sequence = this.#sequences[place] as number;
    const kept = session.resultOf(sequence);
    if (kept !== undefined) return kept;
    // Executed, closed or acknowledged in this very slot: the result is in it.
    const first = this.#under.findIndex(
      (other, at) => at < place && other === session && this.#sequences[at] === sequence,
    );
    return first >= 0 && this.hasResult(first) ? this.results.copy(first) : 'gone';
  }
}
