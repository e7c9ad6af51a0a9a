/** Buffers the results for one client, and packs consecutive ones into a single frame. */
import type { SubBatchSession, SessionKey } from '@rsl/core/internal';
import { encodeClientMessage } from './client-messages.ts';
import { SubBatchBuilder } from './sub-batch-builder.ts';

/** The limit on the result bytes in one frame. A frame with a single result may exceed it. */
const frameResultBytesMax = 256 * 1024;

/** The estimated memory used by a `ResultRun`, excluding its results. */
const runOverheadBytes = 1_024;

/** Each result is stored with its end offset, a u32. */
const endOffsetBytes = 4;

/** The results of consecutive commands of one session, which become one frame. */
class ResultRun extends SubBatchBuilder {
  readonly session: SubBatchSession;

  /** A session is identified by the slot and offset of the command that opened it. */
  constructor({ slot, offset }: SessionKey, firstSequence: number) {
    super();
    this.session = { slot, offset, firstSequence, acknowledged: 0 };
  }

  isFollowedBy({ slot, offset }: SessionKey, sequence: number): boolean {
    const { session } = this;
    const next = session.firstSequence + this.count;
    return session.slot === slot && session.offset === offset && next === sequence;
  }

  toFrame(): readonly Uint8Array[] {
    const { session } = this;
    // Results use the same encoding as commands, but have no use for `origin` and `runId`.
    const header = { origin: 0, runId: 0, firstSequence: session.firstSequence, session };
    return encodeClientMessage({ kind: 'results', subBatch: this.encode(header) });
  }

  split(): readonly ResultRun[] {
    const middle = this.count >> 1;
    return [this.#slice(0, middle), this.#slice(middle, this.count)];
  }

  #slice(from: number, to: number): ResultRun {
    const part = new ResultRun(this.session, this.session.firstSequence + from);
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
    onTooLarge: (session: SubBatchSession) => void,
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
        onTooLarge(run.session);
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
