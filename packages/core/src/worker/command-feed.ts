/**
 * Sends execution progress, reads and commands from the state machine's thread (the application) to
 * the protocol's worker thread (the engine), through a ring buffer in shared memory. The engine
 * buffers commands only up to a byte limit. Further commands wait on the application's thread,
 * where they can still be canceled.
 */
import { ByteWriter } from '../codec/bytes.ts';
import type { GroupSettings } from '../codec/group-settings.ts';
import type { Limits } from '../limits.ts';
import type { LocalApplication } from '../application/local-application.ts';
import type { ReadId } from '../paxos/input.ts';
import type { Slot } from '../paxos/slot.ts';
import type { SharedStatusReader } from './shared-status.ts';
import { encodeNumber, encodeProgress, encodeSubBatchRecord } from './ring-records.ts';
import type { RingWriter } from './ring.ts';
import type { StagingCredit } from './staged-sub-batches.ts';
import {
  cancelReadRecordKind,
  checksumsRecordKind,
  progressRecordKind,
  readRecordKind,
  subBatchRecordKind,
} from './messages.ts';

export interface CommandFeedOptions {
  readonly application: LocalApplication;
  readonly ring: RingWriter;
  readonly sharedStatus: SharedStatusReader;
  /** Tracks how many more bytes of commands the engine can buffer. */
  readonly credit: StagingCredit;
  readonly limits: Limits;
}

export class CommandFeed {
  readonly #options: CommandFeedOptions;
  readonly #commandsMax: number;
  readonly #bytesMax: number;
  /** The last executed slot reported to the engine. */
  #reportedThrough: Slot = 0;
  #sentSettings: GroupSettings | undefined;
  #checksumsSentThrough: Slot = 0;
  #areChecksumsDue = false;
  #unsentRead: ReadId | undefined;
  #canceledReads: ReadId[] = [];
  /** Sub-batches (encoded runs of commands) taken from the queue, waiting for space in the ring. */
  #unsentSubBatches: (readonly Uint8Array[])[] = [];

  constructor(options: CommandFeedOptions) {
    this.#options = options;
    // Send at most half a batch at a time, so that commands from other replicas fit in the batch
    // too.
    this.#commandsMax = Math.max(1, Math.floor(options.limits.batchCommandsMax / 2));
    this.#bytesMax = Math.max(1, Math.floor(options.limits.batchBytesMax / 2));
  }

  cancelReads(reads: readonly ReadId[]): void {
    this.#canceledReads.push(...reads);
  }

  /**
   * Lets the next `pump` send the checksums of executed slots, if they have changed. Called on each
   * tick.
   */
  scheduleChecksums(): void {
    this.#areChecksumsDue = true;
  }

  /** Writes as much as fits in the shared ring buffer. The next call writes the rest. */
  pump(): void {
    // Flush first, to finish a partly written record even if there is nothing new to send.
    const { ring } = this.#options;
    if (!ring.flush() || !this.#sendProgress() || !this.#sendChecksums()) return;
    if (this.#sendReads()) this.#sendCommands();
  }

  #sendChecksums(): boolean {
    const { application, ring } = this.#options;
    const { checksums } = application.progress;
    if (!this.#areChecksumsDue || checksums.through === this.#checksumsSentThrough) return true;
    const out = new ByteWriter();
    checksums.write(out);
    if (!ring.tryWrite(checksumsRecordKind, [out.peek()])) return false;
    this.#checksumsSentThrough = checksums.through;
    this.#areChecksumsDue = false;
    return true;
  }

  #sendProgress(): boolean {
    const { application, ring } = this.#options;
    const { executedThrough } = application.progress;
    if (executedThrough === this.#reportedThrough) return true;
    const record = encodeProgress(application.progress, this.#sentSettings);
    if (!ring.tryWrite(progressRecordKind, record)) return false;
    this.#sentSettings = application.progress.settings;
    this.#reportedThrough = executedThrough;
    return true;
  }

  #sendReads(): boolean {
    const { application, ring } = this.#options;
    this.#unsentRead ??= application.takeReadRequest();
    if (this.#unsentRead !== undefined) {
      if (!ring.tryWrite(readRecordKind, encodeNumber(this.#unsentRead))) return false;
      this.#unsentRead = undefined;
    }
    for (const read of this.#canceledReads.splice(0)) {
      if (!ring.tryWrite(cancelReadRecordKind, encodeNumber(read))) this.#canceledReads.push(read);
    }
    return this.#canceledReads.length === 0;
  }

  #sendCommands(): void {
    const { application, sharedStatus, credit } = this.#options;
    const { commands, progress } = application;
    commands.abandonOlderBallots(progress.highestBatchBallot);
    while (
      this.#flushSubBatches() &&
      commands.pending.queuedCount > 0 &&
      credit.availableBytes > 0
    ) {
      const { ballot } = sharedStatus.readLeaderInfo();
      if (ballot === undefined) return;
      const { payloadBytesMax } = progress.settings;
      const bytesMax = Math.min(this.#bytesMax, credit.availableBytes, payloadBytesMax);
      const subBatches = commands.takeSubBatches(ballot, this.#commandsMax, bytesMax);
      if (subBatches.length === 0) return;
      for (const subBatch of subBatches) {
        credit.consume(subBatch.length);
        this.#unsentSubBatches.push(encodeSubBatchRecord({ ballot, subBatch }));
      }
    }
  }

  /** Returns true once all buffered sub-batches are in the ring. */
  #flushSubBatches(): boolean {
    for (
      let next = this.#unsentSubBatches[0];
      next !== undefined;
      next = this.#unsentSubBatches[0]
    ) {
      if (!this.#options.ring.tryWrite(subBatchRecordKind, next)) return false;
      this.#unsentSubBatches.shift();
    }
    return true;
  }
}
