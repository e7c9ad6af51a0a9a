/** Buffers the results for one client, and packs consecutive ones into a single frame. */
import {
  encodeClientMessage,
  resultBytesMax,
  type SessionKey,
} from '../../protocol/client-messages.ts';
import { SubBatchBuilder } from '../../protocol/sub-batch-builder.ts';

/** The limit on the result bytes in one frame. A frame with a single result may exceed it. */
const frameResultBytesMax = 256 * 1024;

/** A connection must be able to carry a piece of this size. */
const pieceBytesMin = 64;

/** The estimated memory used by a `ResultRun`, excluding its results. */
const runOverheadBytes = 1_024;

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

  toFrame(executionUs: number): readonly Uint8Array[] {
    const subBatch = this.encode(this.session, this.firstSequence);
    return encodeClientMessage({ kind: 'results', subBatch, executionUs });
  }

  /** Returns halves that can be sent instead. Those of a single result start with a `Piece`. */
  split(): readonly Outgoing[] {
    if (this.count === 1) {
      const [bytes, middle] = [this.bytes, this.usedBytes >> 1];
      const rest = new ResultRun(this.session, this.firstSequence);
      rest.add(bytes, middle, bytes.length);
      return [new Piece(bytes.subarray(0, middle)), rest];
    }
    const middle = this.count >> 1;
    return [this.#slice(0, middle), this.#slice(middle, this.count)];
  }

  #slice(from: number, to: number): ResultRun {
    const part = new ResultRun(this.session, this.firstSequence + from);
    this.copyInto(part, from, to);
    return part;
  }
}

/** The start of a result that is too large for one frame. */
class Piece {
  readonly count = 0;
  readonly #bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  get usedBytes(): number {
    return this.#bytes.length;
  }

  /** A piece keeps the other half of its buffer alive. */
  get memoryBytes(): number {
    return 2 * this.#bytes.length;
  }

  toFrame(): readonly Uint8Array[] {
    return encodeClientMessage({ kind: 'piece', bytes: this.#bytes });
  }

  split(): readonly Outgoing[] {
    const middle = this.usedBytes >> 1;
    return [new Piece(this.#bytes.subarray(0, middle)), new Piece(this.#bytes.subarray(middle))];
  }
}

type Outgoing = ResultRun | Piece;

export class ResultQueue {
  #runs: Outgoing[] = [];
  /** The memory of all runs but the last, which may still grow. */
  #earlierBytes = 0;
  /** The execution time that the next frame of results reports. */
  executionMs = 0;

  get memoryBytes(): number {
    if (this.isEmpty) return 0;
    return this.#earlierBytes + (this.#runs.at(-1) as Outgoing).memoryBytes + runOverheadBytes;
  }

  get isEmpty(): boolean {
    return this.#runs.length === 0;
  }

  /**
   * Queues a copy of `bytes[start, end)` as the result of command number `sequence`. Returns false
   * instead if the result is too large for a client.
   */
  add(
    session: SessionKey,
    sequence: number,
    bytes: Uint8Array,
    start = 0,
    end = bytes.length,
  ): boolean {
    if (end - start > resultBytesMax) return false;
    const last = this.#runs.at(-1);
    const canExtendLast =
      last instanceof ResultRun &&
      last.isFollowedBy(session, sequence) &&
      last.usedBytes + end - start <= frameResultBytesMax;
    const run = canExtendLast ? last : new ResultRun(session, sequence);
    if (!canExtendLast) this.#push(run);
    run.add(bytes, start, end);
    return true;
  }

  #push(run: Outgoing): void {
    this.#earlierBytes = this.memoryBytes;
    this.#runs.push(run);
  }

  /**
   * Sends frames until `send` returns false. A frame is split in half if its results exceed
   * `bytesMax`, or if `send` throws RangeError. Returns false if the connection's frames are too
   * small for any result.
   */
  flush(
    send: (parts: readonly Uint8Array[], bytes: number) => boolean,
    bytesMax = Infinity,
  ): boolean {
    let sent = 0;
    for (let run = this.#runs[0]; run !== undefined; run = this.#runs[sent]) {
      if (run.usedBytes > bytesMax) {
        this.#runs.splice(sent, 1, ...run.split());
        continue;
      }
      try {
        const executionUs = Math.floor(1_000 * this.executionMs);
        if (!send(run.toFrame(executionUs), run.usedBytes)) break;
        if (run instanceof ResultRun) this.executionMs = 0;
        sent += 1;
      } catch (error) {
        if (!(error instanceof RangeError)) throw error;
        if (run.count <= 1 && run.usedBytes <= pieceBytesMin) return false;
        this.#runs.splice(sent, 1, ...run.split());
      }
    }
    const runs = this.#runs;
    this.#runs = [];
    for (let i = sent; i < runs.length; i += 1) this.#push(runs[i] as Outgoing);
    return true;
  }

  clear(): void {
    this.#runs = [];
  }
}
