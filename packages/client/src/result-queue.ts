/** Buffers the results for one client, and packs consecutive ones into a single frame. */
import { encodeClientMessage, type SessionKey } from './client-messages.ts';
import { SubBatchBuilder } from './sub-batch-builder.ts';

/** The limit on the result bytes in one frame. A frame with a single result may exceed it. */
const frameResultBytesMax = 256 * 1024;

/** The estimated memory used by a `ResultRun`, excluding its results. */
const runOverheadBytes = 1_024;

/** Each result is stored with its end offset, a u32. */
const endOffsetBytes = 4;

/** The results of consecutive commands of one session, which become one frame. */
class ResultRun extends SubBatchBuilder {
  readonly session: SessionKey;
  readonly firstSequence: number;

  constructor(session: SessionKey, firstSequence: number) {
    super();
    this.session = session;
    this.firstSequence = firstSequence;
  }

  isFollowedBy({ slot, offset }: SessionKey, sequence: number): boolean {
    const { count, firstSequence, session } = this;
    return session.slot === slot && session.offset === offset && firstSequence + count === sequence;
  }

  toFrame(): readonly Uint8Array[] {
    const subBatch = this.encode(this.session, this.firstSequence);
    return encodeClientMessage({ kind: 'results', subBatch });
  }

  split(): readonly ResultRun[] {
    const middle = this.count >> 1;
    return [this.#slice(0, middle), this.#slice(middle, this.count)];
  }

  #slice(from: number, to: number): ResultRun {
    const part = new ResultRun(this.session, this.firstSequence + from);
    this.copyInto(part, from, to);
    return part;
  }
}

export class ResultQueue {
  #runs: ResultRun[] = [];
  /** The total encoded size of the queued results. */
  #usedBytes = 0;

  /** An upper bound on the memory used. Buffers grow by doubling, so they may be half empty. */
  get memoryBytes(): number {
    return 2 * this.#usedBytes + runOverheadBytes * this.#runs.length;
  }

  get isEmpty(): boolean {
    return this.#runs.length === 0;
  }

  /** Queues a copy of `bytes[start, end)` as the result of command number `sequence`. */
  add(
    session: SessionKey,
    sequence: number,
    bytes: Uint8Array,
    start = 0,
    end = bytes.length,
  ): void {
    const last = this.#runs.at(-1);
    const canExtendLast =
      last?.isFollowedBy(session, sequence) === true &&
      last.usedBytes + end - start <= frameResultBytesMax;
    const run = canExtendLast ? last : new ResultRun(session, sequence);
    if (!canExtendLast) this.#runs.push(run);
    run.add(bytes, start, end);
    this.#usedBytes += end - start + endOffsetBytes;
  }

  /**
   * Sends frames until `send` returns false. If `send` throws RangeError, the frame is too large
   * and is split in half; a single result that is too large is reported to `onTooLarge`.
   */
  flush(
    send: (parts: readonly Uint8Array[]) => boolean,
    onTooLarge: (session: SessionKey, sequence: number) => void,
  ): void {
    let sent = 0;
    for (let run = this.#runs[0]; run !== undefined; run = this.#runs[sent]) {
      try {
        if (!send(run.toFrame())) break;
        sent += 1;
      } catch (error) {
        if (!(error instanceof RangeError)) throw error;
        if (run.count > 1) {
          this.#runs.splice(sent, 1, ...run.split());
          continue;
        }
        onTooLarge(run.session, run.firstSequence);
        sent += 1;
      }
    }
    for (const run of this.#runs.splice(0, sent))
      this.#usedBytes -= run.usedBytes + endOffsetBytes * run.count;
  }

  clear(): void {
    this.#runs = [];
    this.#usedBytes = 0;
  }
}
