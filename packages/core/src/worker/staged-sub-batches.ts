/**
 * Buffers ("stages") sub-batches, which are runs of encoded commands, on the protocol's worker
 * thread until they can be proposed.
 *
 * Each sub-batch is addressed to the leader of one ballot, and is either sent to that leader or
 * dropped. Sending it to a later leader could execute its commands twice, because the application
 * thread itself resends them once it has executed a batch from a later leader.
 */
import { ensures } from '@rsl/contracts';
import type { CommandSource } from '../boundary.ts';
import { countFitting } from '../codec/sub-batch.ts';
import { type Ballot, compareBallots, sameBallot } from '../paxos/ballot.ts';

interface StagedSubBatch {
  readonly ballot: Ballot;
  readonly bytes: Uint8Array;
}

export class StagedSubBatches implements CommandSource {
  readonly runId: number;
  /** The bytes taken or dropped so far, modulo 2^32. `StagingCredit` reads this shared counter. */
  readonly #releasedBytes: Int32Array;
  #subBatches: StagedSubBatch[] = [];
  #bytes = 0;
  /** True if the sub-batches may have different ballots. If false, checking one is enough. */
  #hasMixedBallots = false;
  /** The number of sub-batches dropped because their ballot was superseded. */
  droppedCount = 0;

  constructor(runId: number, memory: SharedArrayBuffer) {
    this.runId = runId;
    this.#releasedBytes = new Int32Array(memory);
  }

  get bytes(): number {
    return this.#bytes;
  }

  get hasQueued(): boolean {
    return this.#subBatches.length > 0;
  }

  add(ballot: Ballot, bytes: Uint8Array): void {
    const [first] = this.#subBatches;
    this.#hasMixedBallots =
      first !== undefined && (this.#hasMixedBallots || !sameBallot(first.ballot, ballot));
    this.#subBatches.push({ ballot, bytes });
    this.#bytes += bytes.length;
  }

  takeSubBatches(ballot: Ballot, commandsMax: number, bytesMax: number): Uint8Array[] {
    this.#retainBallots((subBatch) => sameBallot(subBatch.ballot, ballot));
    const count = countFitting(this.#subBatches, ({ bytes }) => bytes, commandsMax, bytesMax);
    const taken = this.#subBatches.splice(0, count);
    ensures(
      () => taken.every((subBatch) => sameBallot(subBatch.ballot, ballot)),
      'staged-1: commands go only to the leader that they were staged for',
    );
    this.#release(taken);
    return taken.map((subBatch) => subBatch.bytes);
  }

  /** Drops the sub-batches of lower ballots. The application thread resends their commands. */
  abandonOlderBallots(ballot: Ballot): void {
    this.#retainBallots((subBatch) => compareBallots(subBatch.ballot, ballot) >= 0);
  }

  #retainBallots(shouldRetain: (subBatch: StagedSubBatch) => boolean): void {
    const [first] = this.#subBatches;
    if (first === undefined || (!this.#hasMixedBallots && shouldRetain(first))) return;
    const dropped = this.#subBatches.filter((subBatch) => !shouldRetain(subBatch));
    this.#subBatches = this.#subBatches.filter(shouldRetain);
    this.#hasMixedBallots = hasMixedBallots(this.#subBatches);
    this.droppedCount += dropped.length;
    this.#release(dropped);
  }

  #release(subBatches: readonly StagedSubBatch[]): void {
    const bytes = subBatches.reduce((sum, subBatch) => sum + subBatch.bytes.length, 0);
    this.#bytes -= bytes;
    Atomics.add(this.#releasedBytes, 0, bytes);
  }
}

const hasMixedBallots = ([first, ...others]: readonly StagedSubBatch[]): boolean =>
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

  /** The bytes that may still be staged. Negative if the last sub-batch overshot the limit. */
  get availableBytes(): number {
    return this.#bytesMax - ((this.#sentBytes - Atomics.load(this.#releasedBytes, 0)) >>> 0);
  }

  consume(bytes: number): void {
    this.#sentBytes = (this.#sentBytes + bytes) >>> 0;
  }
}
