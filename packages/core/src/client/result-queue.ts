import type { SegmentSession } from '../codec/segment.ts';
import type { SessionKey } from '../sessions/session-key.ts';
import { encodeClientMessage } from './client-messages.ts';
import { SegmentBuilder } from './segment-builder.ts';

/** Results in one frame, but for a single large one. */
const frameResultBytesMax = 256 * 1024;

/** Results of consecutive sequences of one session, in the order in which they came. */
class Run extends SegmentBuilder {
  readonly session: SegmentSession;

  constructor({ slot, offset }: SessionKey, firstSequence: number) {
    super();
    this.session = { slot, offset, firstSequence, acknowledged: 0 };
  }

  /** Whether that one comes right behind it. */
  isFollowedBy({ slot, offset }: SessionKey, sequence: number): boolean {
    const { session } = this;
    const next = session.firstSequence + this.count;
    return session.slot === slot && session.offset === offset && next === sequence;
  }

  frame(): readonly Uint8Array[] {
    const { session } = this;
    const header = { origin: 0, epoch: 0, firstSequence: session.firstSequence, session };
    return encodeClientMessage({ kind: 'results', segment: this.encode(header) });
  }

  halves(): readonly Run[] {
    const middle = this.count >> 1;
    return [this.#part(0, middle), this.#part(middle, this.count)];
  }

  #part(from: number, to: number): Run {
    const part = new Run(this.session, this.session.firstSequence + from);
    this.copyInto(part, from, to);
    return part;
  }
}

/** Results for one client, from when they are there until they have left: many in a frame. */
export class ResultQueue {
  #runs: Run[] = [];

  get isEmpty(): boolean {
    return this.#runs.length === 0;
  }

  /** A copy is taken of what lies from `start` up to `end`. */
  add(
    session: SessionKey,
    sequence: number,
    bytes: Uint8Array,
    start = 0,
    end = bytes.length,
  ): void {
    const last = this.#runs.at(-1);
    const follows =
      last?.isFollowedBy(session, sequence) === true &&
      last.usedBytes + end - start <= frameResultBytesMax;
    const run = follows ? last : new Run(session, sequence);
    if (!follows) this.#runs.push(run);
    run.add(bytes, start, end);
  }

  /**
   * Gives frame after frame to `send`, until it takes no more; that one comes again. Of what is too
   * large for it, a RangeError, each half comes alone; a single result that is has `gone`.
   */
  flush(
    send: (parts: readonly Uint8Array[]) => boolean,
    gone: (session: SegmentSession) => void,
  ): void {
    let sent = 0;
    for (let run = this.#runs[0]; run !== undefined; run = this.#runs[sent]) {
      try {
        if (!send(run.frame())) break;
        sent += 1;
      } catch (error) {
        if (!(error instanceof RangeError)) throw error;
        if (run.count > 1) {
          this.#runs.splice(sent, 1, ...run.halves());
          continue;
        }
        gone(run.session);
        sent += 1;
      }
    }
    this.#runs.splice(0, sent);
  }

  clear(): void {
    this.#runs = [];
  }
}
