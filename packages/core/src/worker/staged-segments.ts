/**
 * Buffers ("stages") segments, which are runs of encoded commands, on the protocol's worker thread
 * until they can be proposed.
 *
 * Each segment is addressed to the leader of one ballot, and is either sent to that leader or
 * dropped. Sending it to a later leader could execute its commands twice, because the application
 * thread itself resends them once it has executed a batch from a later leader.
 */
import { ensures } from '@rsl/contracts';
import { u32At } from '@rsl/bytes';
import type { CommandSource } from '../boundary.ts';
import { type Ballot, compareBallots, sameBallot } from '../paxos/ballot.ts';

/** The offset of the command count in a segment's header. */
const commandCountOffset = 4;

interface StagedSegment {
  readonly ballot: Ballot;
  readonly bytes: Uint8Array;
}

export class StagedSegments implements CommandSource {
  readonly runId: number;
  /** The bytes taken or dropped so far, modulo 2^32. `StagingCredit` reads this shared counter. */
  readonly #releasedBytes: Int32Array;
  #segments: StagedSegment[] = [];
  #bytes = 0;
  /** True if the segments may have different ballots. If false, checking one ballot is enough. */
  #hasMixedBallots = false;
  /** The number of segments dropped because their ballot was superseded. */
  droppedCount = 0;

  constructor(runId: number, memory: SharedArrayBuffer) {
    this.runId = runId;
    this.#releasedBytes = new Int32Array(memory);
  }

  get bytes(): number {
    return this.#bytes;
  }

  add(ballot: Ballot, bytes: Uint8Array): void {
    const [first] = this.#segments;
    this.#hasMixedBallots =
      first !== undefined && (this.#hasMixedBallots || !sameBallot(first.ballot, ballot));
    this.#segments.push({ ballot, bytes });
    this.#bytes += bytes.length;
  }

  takeSegments(ballot: Ballot, commandsMax: number, bytesMax: number): Uint8Array[] {
    this.#retainOnly((segment) => sameBallot(segment.ballot, ballot));
    let count = 0;
    let bytes = 0;
    let commands = 0;
    for (const segment of this.#segments) {
      bytes += segment.bytes.length;
      commands += u32At(segment.bytes, commandCountOffset);
      if (count > 0 && (bytes > bytesMax || commands > commandsMax)) break;
      count += 1;
    }
    const taken = this.#segments.splice(0, count);
    ensures(
      () => taken.every((segment) => sameBallot(segment.ballot, ballot)),
      'staged-1: commands go only to the leader that they were staged for',
    );
    this.#release(taken);
    return taken.map((segment) => segment.bytes);
  }

  /** Drops the segments of lower ballots. The application thread resends their commands. */
  abandonOlderBallots(ballot: Ballot): void {
    this.#retainOnly((segment) => compareBallots(segment.ballot, ballot) >= 0);
  }

  #retainOnly(shouldRetain: (segment: StagedSegment) => boolean): void {
    const [first] = this.#segments;
    if (first === undefined || (!this.#hasMixedBallots && shouldRetain(first))) return;
    const dropped = this.#segments.filter((segment) => !shouldRetain(segment));
    this.#segments = this.#segments.filter(shouldRetain);
    this.#hasMixedBallots = hasMixedBallots(this.#segments);
    this.droppedCount += dropped.length;
    this.#release(dropped);
  }

  #release(segments: readonly StagedSegment[]): void {
    const bytes = segments.reduce((sum, segment) => sum + segment.bytes.length, 0);
    this.#bytes -= bytes;
    Atomics.add(this.#releasedBytes, 0, bytes);
  }
}

const hasMixedBallots = ([first, ...others]: readonly StagedSegment[]): boolean =>
  first !== undefined && others.some(({ ballot }) => !sameBallot(ballot, first.ballot));

/** Flow control on the application thread: tracks how many more bytes may be staged. */
export class StagingCredit {
  readonly #releasedBytes: Int32Array;
  readonly #bytesMax: number;
  #sentBytes = 0;

  constructor(memory: SharedArrayBuffer, bytesMax: number) {
    this.#releasedBytes = new Int32Array(memory);
    this.#bytesMax = bytesMax;
  }

  /** The bytes that may still be staged. Negative if the last segment overshot the limit. */
  get availableBytes(): number {
    return this.#bytesMax - ((this.#sentBytes - Atomics.load(this.#releasedBytes, 0)) >>> 0);
  }

  consume(bytes: number): void {
    this.#sentBytes = (this.#sentBytes + bytes) >>> 0;
  }
}
