/**
 * Limits how much work a sender has in flight: as much as was answered during the last round trip
 * plus a short time for queueing, and a small minimum. All other calls wait at the sender, which
 * can still refuse them. The unit of work is the sender's choice.
 *
 * The round trip must be measured apart from the calls. Their own latency includes the queue that
 * the window permits, so a window that followed it would grow without end. But time that the calls
 * spend behind another sender's slow work is no such queue. It hardly ages the earlier answers,
 * until they are as old as a third of the next call's timeout.
 */

export interface CallWindowOptions {
  /** The work that may always be in flight. */
  readonly sizeMin: number;
  /** How long a call should queue behind the others in flight, if its deadline is far away. */
  readonly queueMsMax: number;
}

/** The total work that had been answered, and refused by the receiver, before `atMs`. */
interface Mark {
  readonly atMs: number;
  readonly realAtMs: number;
  readonly answered: number;
  readonly refused: number;
}

const queueMsMin = 5;
/** A call queues for at most this part of the time that it can spare. */
const queueShare = 1 / 3;
const marksMax = 32;
/** A pause for another sender's work counts as at most this part of the window's period. */
const pauseShare = 1 / 8;

export class CallWindow {
  /** How long a call takes if it waits for no other. */
  roundTripMs = 0;
  /**
   * Stands in for the answers at the start of a burst. Without it, the window would need many round
   * trips to fill a long link.
   */
  startSize = 0;
  /**
   * Replaces `startSize` and `sizeMin` with one unit. Those of many senders add up, and refusing
   * them would keep the receiver from reading its input in time.
   */
  isReceiverOverloaded = false;
  readonly #options: CallWindowOptions;
  readonly #marks: Mark[] = [];
  /** The marks' clock is behind the real one by this much. */
  #uncountedMs = 0;
  /** The real time of the last answer or refusal. */
  #lastAtMs = 0;
  #markedAtMs = -Infinity;
  #answered = 0;
  #refused = 0;
  /** Since when the window has been holding calls back, or Infinity. */
  #fullSinceMs = Infinity;

  constructor(options: CallWindowOptions) {
    this.#options = options;
  }

  /** `executionMs` is the time that this work itself has taken, if that is known. */
  onAnswered(work: number, nowMs: number, executionMs?: number): void {
    if (executionMs !== undefined && this.#marks.length > 0) {
      const pauseMs = nowMs - this.#lastAtMs;
      const othersMsMax = pauseShare * (this.roundTripMs + this.#options.queueMsMax);
      const agedMs = executionMs + Math.max(0, Math.min(pauseMs - executionMs, othersMsMax));
      this.#uncountedMs += pauseMs - agedMs;
    }
    this.#mark(nowMs);
    this.#answered += work;
  }

  /** Refused work keeps its place for a while, or the receiver would spend its time on refusing. */
  onRefused(work: number, nowMs: number): void {
    this.#mark(nowMs);
    this.#refused += work;
  }

  #mark(nowMs: number): void {
    const marks = this.#marks;
    const stepMs = (this.roundTripMs + this.#options.queueMsMax) / marksMax;
    const atMs = nowMs - this.#uncountedMs;
    this.#lastAtMs = nowMs;
    if (atMs - this.#markedAtMs < stepMs) return;
    this.#markedAtMs = atMs;
    marks.push({ atMs, realAtMs: nowMs, answered: this.#answered, refused: this.#refused });
    if (marks.length > marksMax + 1) marks.shift();
  }

  /** Call when no call is waiting any longer, or the calls go to another receiver from now on. */
  endBurst(): void {
    this.#fullSinceMs = Infinity;
  }

  /** Returns how long a call with `remainingMs` until its deadline may queue once it is sent. */
  queueMsFor(remainingMs: number): number {
    return Math.min(this.#options.queueMsMax, this.#spareMsOf(remainingMs));
  }

  #spareMsOf(remainingMs: number): number {
    return Math.max(queueMsMin, queueShare * (remainingMs - this.roundTripMs));
  }

  /** Returns how much more work may be sent. Call it only while a call waits, for that call. */
  pollRoom(inFlight: number, remainingMs: number, nowMs: number): number {
    const queueMs = this.queueMsFor(remainingMs);
    const { queueMsMax, sizeMin } = this.#options;
    const periodMs = this.roundTripMs + queueMs;
    const realSinceMs = nowMs - this.roundTripMs - this.#spareMsOf(remainingMs);
    const mark = this.#firstMarkSince(nowMs - this.#uncountedMs - periodMs, realSinceMs);
    const answered = mark === undefined ? 0 : this.#answered - mark.answered;
    const refused = mark === undefined ? 0 : this.#refused - mark.refused;
    const startSize = nowMs - this.#fullSinceMs < 2 * periodMs ? this.startSize : 0;
    const size = this.isReceiverOverloaded
      ? 1 + answered
      : sizeMin * (queueMs / queueMsMax) + Math.max(answered, startSize);
    const room = size - refused - inFlight;
    if (room <= 0) this.#fullSinceMs = Math.min(this.#fullSinceMs, nowMs);
    return room;
  }

  #firstMarkSince(sinceMs: number, realSinceMs: number): Mark | undefined {
    for (const mark of this.#marks)
      if (mark.atMs >= sinceMs && mark.realAtMs >= realSinceMs) return mark;
    return undefined;
  }
}
