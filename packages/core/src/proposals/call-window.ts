/**
 * Limits how much work a sender has in flight: as much as was answered during the last round trip
 * plus a short time for queueing, and a small minimum. All other calls wait at the sender, which
 * can still refuse them. The unit of work is the sender's choice.
 *
 * The round trip must be measured apart from the calls. Their own latency includes the queue that
 * the window permits, so a window that followed it would grow without end.
 */

export interface CallWindowOptions {
  /** The work that may always be in flight. */
  readonly sizeMin: number;
  /** How long a call should queue behind the others in flight, if its deadline is far away. */
  readonly queueMsMax: number;
}

/** The total work that had been answered before `atMs`. */
interface Mark {
  readonly atMs: number;
  readonly answered: number;
}

const queueMsMin = 5;
/** A call queues for at most this part of the time that it can spare. */
const queueShare = 1 / 3;
const marksMax = 64;

export class CallWindow {
  /** How long a call takes if it waits for no other. */
  roundTripMs = 0;
  /**
   * Stands in for the answers at the start of a burst. Without it, the window would need many round
   * trips to fill a long link.
   */
  startSize = 0;
  readonly #options: CallWindowOptions;
  readonly #marks: Mark[] = [];
  #answered = 0;
  /** Since when the window has been holding calls back, or Infinity. */
  #fullSinceMs = Infinity;

  constructor(options: CallWindowOptions) {
    this.#options = options;
  }

  onAnswered(work: number, nowMs: number): void {
    const marks = this.#marks;
    const stepMs = (this.roundTripMs + this.#options.queueMsMax) / marksMax;
    if (marks.length === 0 || nowMs - (marks[marks.length - 1] as Mark).atMs >= stepMs) {
      marks.push({ atMs: nowMs, answered: this.#answered });
      if (marks.length > marksMax + 1) marks.shift();
    }
    this.#answered += work;
  }

  /** Call when no call is waiting any longer, or the calls go to another receiver from now on. */
  endBurst(): void {
    this.#fullSinceMs = Infinity;
  }

  /** Returns how long a call with `remainingMs` until its deadline may queue once it is sent. */
  queueMsFor(remainingMs: number): number {
    const shareMs = queueShare * (remainingMs - this.roundTripMs);
    return Math.max(queueMsMin, Math.min(this.#options.queueMsMax, shareMs));
  }

  /** Returns how much more work may be sent. Call it only while a call waits to be sent. */
  pollRoom(inFlight: number, queueMs: number, nowMs: number): number {
    const { queueMsMax, sizeMin } = this.#options;
    const periodMs = this.roundTripMs + queueMs;
    const isStarting = nowMs - this.#fullSinceMs < 2 * periodMs;
    const answered = Math.max(
      this.#answeredSince(nowMs - periodMs),
      isStarting ? this.startSize : 0,
    );
    const room = sizeMin * (queueMs / queueMsMax) + answered - inFlight;
    if (room <= 0) this.#fullSinceMs = Math.min(this.#fullSinceMs, nowMs);
    return room;
  }

  #answeredSince(sinceMs: number): number {
    const marks = this.#marks;
    for (let i = 0; i < marks.length; i += 1) {
      const mark = marks[i] as Mark;
      if (mark.atMs >= sinceMs) return this.#answered - mark.answered;
    }
    return 0;
  }
}
