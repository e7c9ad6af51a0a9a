import type { BatchReader } from '../codec/batch.ts';
import type { SegmentHeader, SegmentSession } from '../codec/segment.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Batch } from '../ports/state-machine.ts';
import { decodeControl, encodeSessionKey } from '../sessions/control.ts';
import { SlotResults } from './slot-results.ts';
import type { SessionState } from '../sessions/session-state.ts';
import type { SessionId } from '../sessions/session-key.ts';
import type { SessionTable } from '../sessions/session-table.ts';

/** Why a command was not executed: the same on every replica. */
export type RejectionReason = 'expired' | 'gone' | 'window-full' | 'too-many-sessions';
export type CommandOutcome = Uint8Array | RejectionReason;

/** Commands in consecutive places that are consecutive sequences of one session. */
interface Run {
  readonly session: SessionState;
  readonly sequence: number;
  readonly place: number;
  readonly count: number;
  /** One command, which is here once more. */
  readonly isRepeat: boolean;
}

const nothing = new Uint8Array(0);

/**
 * What becomes of each command of one slot, and the batch of those that execute: all of them, but
 * for repeated commands of a session and words about sessions (P9).
 */
export class SlotPlan implements Batch {
  readonly #reader: BatchReader;
  readonly #sessions: SessionTable;
  /** Of the commands that execute. */
  readonly results = new SlotResults();
  /** Places of the commands that execute, unless all do: so many of them. */
  #chosen = new Uint32Array(16);
  #chosenCount = 0;
  /** Of commands that do not execute. */
  readonly #answers = new Map<number, CommandOutcome>();
  #hasResult = new Uint8Array(16);
  /** Commands under sessions that execute or are repeated: most often a whole segment is one. */
  #runs: Run[] = [];
  /** For each place which of them has it, from 1; 0: none. */
  #runOf = new Uint32Array(16);
  #isWhole = true;
  /** Sessions closed in this slot, in order. */
  closedSessions: SessionState[] = [];
  slot: Slot = 0;
  timeMs = 0;
  live = false;

  constructor(reader: BatchReader, sessions: SessionTable) {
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
    return this.#reader.start(this.positionOf(i));
  }

  end(i: number): number {
    return this.#reader.end(this.positionOf(i));
  }

  session(i: number): SessionId | undefined {
    return this.#isWhole ? undefined : this.#runAt(this.positionOf(i))?.session.id;
  }

  /** The place, among all commands of the slot, of the i-th one that executes. */
  positionOf(i: number): number {
    return this.#isWhole ? i : (this.#chosen[i] as number);
  }

  /** Places of the commands that execute; undefined: all that the slot has. */
  get positions(): Uint32Array | undefined {
    const isAll = this.#isWhole || this.#chosenCount === this.#reader.count;
    return isAll ? undefined : this.#chosen.slice(0, this.#chosenCount);
  }

  // ---- before it executes

  /** The reader holds a batch: decides what executes, and does what is said about sessions. */
  begin(slot: Slot, timeMs: number, live: boolean): void {
    this.slot = slot;
    this.timeMs = timeMs;
    this.live = live;
    this.closedSessions = [];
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
    this.results.reset(count);
    this.#answers.clear();
    this.#chosenCount = 0;
    this.#runs = [];
    this.#runOf.fill(0, 0, count);
    this.#hasResult.fill(0, 0, count);
    if (this.#chosen.length >= count) return;
    this.#runOf = new Uint32Array(2 * count);
    this.#hasResult = new Uint8Array(2 * count);
    this.#chosen = new Uint32Array(2 * count);
  }

  #plan({ count, isControl, session }: SegmentHeader, at: number): void {
    if (isControl) {
      for (let i = at; i < at + count; i += 1) this.#answers.set(i, this.#control(i));
    } else if (session === undefined) {
      this.#choose(at, count);
    } else {
      this.#planUnder(session, at, count);
    }
  }

  #planUnder(part: SegmentSession, at: number, count: number): void {
    const session = this.#sessions.touch(part);
    if (session === undefined) {
      for (let i = at; i < at + count; i += 1) this.#answers.set(i, 'expired');
      return;
    }
    this.#sessions.acknowledge(session, part.acknowledged, count);
    for (let i = 0; i < count; ) {
      i += this.#planRun(session, part.firstSequence + i, at + i, count - i);
    }
  }

  /** Gives how many commands it has seen to. */
  #planRun(session: SessionState, sequence: number, place: number, countMax: number): number {
    const standing = session.statusOf(sequence);
    if (standing === 'gone' || standing === 'refused') {
      this.#answers.set(place, standing === 'gone' ? 'gone' : 'window-full');
      return 1;
    }
    const isFirst = standing === 'new';
    const count = isFirst ? session.begin(sequence, countMax) : 1;
    this.#runs.push({ session, sequence, place, count, isRepeat: !isFirst });
    this.#runOf.fill(this.#runs.length, place, place + count);
    if (isFirst) this.#choose(place, count);
    return count;
  }

  #runAt(place: number): Run | undefined {
    const number = this.#runOf[place] as number;
    return number === 0 ? undefined : this.#runs[number - 1];
  }

  #choose(place: number, count: number): void {
    const [chosen, before] = [this.#chosen, this.#chosenCount];
    for (let i = 0; i < count; i += 1) chosen[before + i] = place + i;
    this.#chosenCount += count;
  }

  #control(place: number): CommandOutcome {
    const { bytes } = this.#reader;
    const word = decodeControl(bytes.subarray(this.#reader.start(place), this.#reader.end(place)));
    if (word.kind === 'open') {
      const session = this.#sessions.open({ slot: this.slot, offset: place }, word.ttlMs);
      return session === undefined ? 'too-many-sessions' : encodeSessionKey(session);
    }
    const session = this.#sessions.touch(word.key);
    if (session === undefined) return 'expired';
    if (word.kind === 'keep-alive') {
      this.#sessions.acknowledge(session, word.acknowledged);
    } else {
      this.#sessions.close(session);
      this.closedSessions.push(session);
    }
    return nothing;
  }

  // ---- when it has executed

  /** True if a session keeps the result of the i-th command that executes. */
  isResultRetained(i: number): boolean {
    return !this.#isWhole && this.#runOf[this.positionOf(i)] !== 0;
  }

  /** The result of the i-th command that executes. */
  storeResult(i: number, result: Uint8Array): void {
    const place = this.positionOf(i);
    this.results.put(place, result);
    this.#hasResult[place] = 1;
  }

  /** Every result is there; or none, if the state had the effect of this slot before. */
  finish(isKnown: boolean): void {
    for (const run of this.#runs) if (!run.isRepeat) this.#keepResults(run, isKnown);
    for (const run of this.#runs)
      if (run.isRepeat) this.#answers.set(run.place, this.#resultOf(run));
  }

  /** If its session is open still: many together, for an object for each would be dear. */
  #keepResults({ count, place, sequence, session }: Run, isKnown: boolean): void {
    if (!this.#sessions.isOpen(session)) return;
    if (!isKnown) {
      for (let i = 0; i < count; i += 1) this.#sessions.finish(session, sequence + i, undefined);
      return;
    }
    for (let i = 0; i < count; ) {
      const together = this.results.copyPacked(place + i, count - i);
      this.#sessions.finishAll(session, sequence + i, together);
      i += together.ends.length;
    }
  }

  /** It has executed, and somebody wanted its result: that is in `results`. */
  hasResult(place: number): boolean {
    return this.#hasResult[place] === 1;
  }

  /** What else its caller hears; undefined if nobody wanted to know. */
  outcomeAt(place: number): CommandOutcome | undefined {
    return this.#answers.get(place);
  }

  #resultOf({ sequence, session }: Run): CommandOutcome {
    const kept = session.resultOf(sequence);
    if (kept !== undefined) return kept;
    // Executed, closed or acknowledged in this very slot: the result is in it.
    const run = this.#runs.find(
      (other) => other.session === session && has(other, sequence),
    ) as Run;
    const first = run.place + sequence - run.sequence;
    return this.hasResult(first) ? this.results.copy(first) : 'gone';
  }
}

const has = (run: Run, sequence: number): boolean =>
  sequence >= run.sequence && sequence < run.sequence + run.count;
