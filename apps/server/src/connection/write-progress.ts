/**
 * Tracks which commands of a bundle have been answered. Once the work budget runs out, replicas
 * refuse the rest of the bundle as busy. Those commands had no effect, so the server proposes them
 * again instead of passing the refusals on. The client is only slowed down.
 */
import type { BundleWriter } from '../bundle/bundle-writer.ts';
import { Cursor } from '../encoding.ts';
import { formatDiscarded, overloaded } from '../state/error-messages.ts';

const busyReplies = [overloaded, formatDiscarded(overloaded)].map((text) =>
  Buffer.from(`-${text}\r\n`),
);
const busyEnding = Buffer.from(`${overloaded}\r\n`);

export class WriteProgress {
  /** The number of commands that have their replies. */
  answered = 0;
  readonly #bundle: BundleWriter;
  /** The offset of the first unanswered command. Byte 0 holds the RESP version. */
  #offset = 1;
  /**
   * The most commands to propose at a time. It is twice the number that last succeeded, so that a
   * long bundle does not enter the log again for each of its commands.
   */
  #countMax = Infinity;

  constructor(bundle: BundleWriter) {
    this.#bundle = bundle;
  }

  get isComplete(): boolean {
    return this.answered === this.#bundle.count;
  }

  /** Returns the bundle to propose next. */
  nextProposal(): Buffer {
    const { bytes } = this.#bundle;
    if (this.#countMax === Infinity) return bytes;
    const commands = bytes.subarray(this.#offset, this.#offsetAfter(this.#proposedCount));
    return Buffer.concat([bytes.subarray(0, 1), commands]);
  }

  /** Takes the result of `nextProposal`, and returns the end of the replies to pass on. */
  onResult(result: Uint8Array, start: number, end: number): number {
    const [count, acceptedEnd] = endsAsBusy(result, start, end)
      ? findAcceptedReplies(Buffer.from(result.buffer, result.byteOffset, end), start)
      : [this.#proposedCount, end];
    this.answered += count;
    if (this.isComplete) return end;
    this.#offset = this.#offsetAfter(count);
    this.#countMax = Math.max(1, 2 * count);
    return acceptedEnd;
  }

  get #proposedCount(): number {
    return Math.min(this.#countMax, this.#bundle.count - this.answered);
  }

  /** Skips `count` unanswered commands. Each starts with its length. */
  #offsetAfter(count: number): number {
    const cursor = new Cursor().reset(this.#bundle.bytes, this.#offset, this.#bundle.length);
    for (let i = 0; i < count; i++) cursor.skip(cursor.readVarint());
    return cursor.offset;
  }
}

function endsAsBusy(result: Uint8Array, start: number, end: number): boolean {
  const offset = end - busyEnding.length;
  if (offset < start) return false;
  for (let i = 0; i < busyEnding.length; i++)
    if (result[offset + i] !== busyEnding[i]) return false;
  return true;
}

/**
 * Returns the number and the end of the replies before the final refusals. It must parse them all,
 * because a stored value can look like a refusal, and its command must not execute twice.
 */
function findAcceptedReplies(replies: Buffer, start: number): [count: number, end: number] {
  let accepted: [number, number] = [0, start];
  for (let count = 1, offset = start; offset < replies.length; count++) {
    const end = skipReply(replies, offset);
    if (!busyReplies.some((busy) => busy.compare(replies, offset, end) === 0))
      accepted = [count, end];
    offset = end;
  }
  return accepted;
}

/** Returns the end of the RESP2 or RESP3 reply at `offset`, which this server has written. */
function skipReply(replies: Buffer, offset: number): number {
  for (let valuesLeft = 1; valuesLeft > 0; valuesLeft--) {
    const kind = String.fromCharCode(replies[offset] as number);
    const lineEnd = replies.indexOf('\n', offset) + 1;
    const hasLength = '$=*~%'.includes(kind);
    const length = hasLength ? Number(replies.toString('latin1', offset + 1, lineEnd)) : -1;
    offset = lineEnd;
    if (length < 0) continue;
    if (kind === '$' || kind === '=') offset += length + '\r\n'.length;
    else valuesLeft += kind === '%' ? 2 * length : length;
  }
  return offset;
}
