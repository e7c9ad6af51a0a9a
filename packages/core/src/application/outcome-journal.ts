/**
 * Verifies each executed slot against what this replica recorded when it first executed the slot,
 * and records the slots that have no record yet. A slot's *outcomes* are its results and errors
 * and, for a machine from `defineMachine`, its effects and its writes to the state in memory.
 *
 * Without this check, a restart with an upgraded package or runtime could silently rewrite history.
 * Comparing checksums with peers cannot find that, because all peers may have the same upgrade.
 */
import { mixHash } from '../codec/checksum-history.ts';
import {
  encodeOutcomes,
  noOutcomes,
  type OutcomeRun,
  recordedChecksumOf,
  type RecordedOutcomes,
  recordedRuntimeOf,
} from '../codec/recorded-outcomes.ts';
import { InvalidOptionError } from '../errors/errors.ts';
import { ReplayMismatchError } from '../errors/replay-mismatch.ts';
import type { OutcomesRecord } from '../paxos/log-record.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Releases } from '../ports/state-machine.ts';
import { jsRuntime } from '../system/js-runtime.ts';

/** The outcomes hash of a slot that an operator chose to skip. Differs from a no-op's hash, 0. */
export const skippedSlotHash = 1;

const slotsPerRecordMax = 1_024;
/** Only a long replay of unrecorded slots reaches this limit. The oldest are then dropped. */
const pendingRecordsMax = 256;

/** 0 means "not recorded", so no checksum has that value. */
const checksumOf = (hash: number): number => mixHash(0, hash) >>> 0 || 1;

export interface JournalOptions {
  readonly recorded?: RecordedOutcomes | undefined;
  /** See the option of the same name. */
  readonly acceptMismatchAt?: Slot | undefined;
  readonly onMismatchAccepted?: (error: ReplayMismatchError) => void;
}

export class OutcomeJournal {
  readonly #releases: Releases | undefined;
  readonly #options: JournalOptions;
  readonly #jsRuntime = jsRuntime.describe();
  #recorded: RecordedOutcomes;
  #generation: number;
  /** The records of a new generation must outlast the older ones that they supersede. */
  #retainThrough: Slot = 0;
  #pending: OutcomeRun[] = [];
  /** The number of slots whose outcomes have matched their record. */
  verifiedSlots = 0;

  constructor(releases: Releases | undefined, options: JournalOptions = {}) {
    this.#releases = releases;
    this.#options = options;
    this.#recorded = options.recorded ?? noOutcomes;
    this.#generation = this.#recorded.generation;
  }

  /** The last slot that may still have to be verified. */
  get recordedThrough(): Slot {
    return this.#recorded.through;
  }

  get hasPending(): boolean {
    return this.#pending.length > 0;
  }

  /** Disregards all existing records, now and after a restart, because they may be wrong. */
  discard(): void {
    if (this.#recorded.through === 0) return;
    this.#retainThrough = this.#recorded.through;
    this.#generation += 1;
    this.#recorded = noOutcomes;
    // An empty record makes the new generation durable, even if no slot executes for a while.
    this.#pending.push({ last: 0, checksums: [], jsRuntime: this.#jsRuntime });
  }

  /**
   * Disregards the records from `slot` on, and records the earlier slots again. Otherwise the next
   * start could neither verify those slots, nor see that one of them is newly skipped.
   */
  #discardFrom(slot: Slot): void {
    const recorded = this.#recorded;
    this.discard();
    const first = Math.max(1, slot - slotsPerRecordMax * pendingRecordsMax);
    for (let earlier = first; earlier < slot; earlier += 1) {
      const checksum = recordedChecksumOf(recorded, earlier);
      if (checksum !== 0) this.#record(earlier, checksum, recordedRuntimeOf(recorded, earlier));
    }
  }

  /**
   * Throws RSL_INVALID_OPTION if a machine with releases has executed `slot`. It blocks the retries
   * of a skipped slot, so a skip would also undo calls in later slots.
   */
  checkMaySkip(slot: Slot): void {
    const checksum = recordedChecksumOf(this.#recorded, slot);
    const hasExecuted = checksum !== 0 && checksum !== checksumOf(skippedSlotHash);
    const isAccepted = slot >= (this.#options.acceptMismatchAt ?? Infinity);
    if (this.#releases === undefined || !hasExecuted || isAccepted) return;
    throw new InvalidOptionError(
      'skip',
      `this replica has executed slot ${slot}. Skipping it would undo its acknowledged calls, ` +
        'and all later calls of the same commands. Start every member with ' +
        `unskip: [${slot}] instead. To lose those calls, add acceptMismatchAt: ${slot}`,
    );
  }

  /** Throws ReplayMismatchError if `onExecuted` would, but records nothing. */
  verify(slot: Slot, outcomesHash: number): void {
    if (slot === this.#options.acceptMismatchAt) return;
    if (this.#isMismatch(slot, checksumOf(outcomesHash))) throw this.#mismatchErrorOf(slot);
  }

  /** Call right after `slot` has executed. Throws ReplayMismatchError. */
  onExecuted(slot: Slot, outcomesHash: number): void {
    const checksum = checksumOf(outcomesHash);
    const expected = recordedChecksumOf(this.#recorded, slot);
    if (expected === checksum) {
      this.verifiedSlots += 1;
      return;
    }
    if (expected !== 0) {
      this.verify(slot, outcomesHash);
      if (this.#isMismatch(slot, checksum))
        this.#options.onMismatchAccepted?.(this.#mismatchErrorOf(slot));
      this.#discardFrom(slot);
    }
    this.#record(slot, checksum, this.#jsRuntime);
  }

  #record(slot: Slot, checksum: number, runtime: string): void {
    let run = this.#pending.at(-1);
    const isOpen = run?.last === slot - 1;
    if (run?.jsRuntime !== runtime || !isOpen || run.checksums.length >= slotsPerRecordMax) {
      this.#pending.push((run = { last: slot, checksums: [], jsRuntime: runtime }));
      if (this.#pending.length > pendingRecordsMax) this.#pending.shift();
    }
    run.last = slot;
    run.checksums.push(checksum);
  }

  #isMismatch(slot: Slot, checksum: number): boolean {
    const expected = recordedChecksumOf(this.#recorded, slot);
    if (expected === 0 || expected === checksum) return false;
    // An operator who changes the list of skipped slots means to change what follows.
    return ![expected, checksum].includes(checksumOf(skippedSlotHash));
  }

  #mismatchErrorOf(slot: Slot): ReplayMismatchError {
    const suspects = this.#releases?.describeSlotsAfter(slot - 1);
    const original = recordedRuntimeOf(this.#recorded, slot);
    const jsRuntimes = { original, current: this.#jsRuntime };
    return new ReplayMismatchError({ slot, suspects, jsRuntimes });
  }

  /** Returns the records to append. */
  take(): OutcomesRecord[] {
    const runs = this.#pending.splice(0);
    return runs.map((run) => encodeOutcomes(this.#generation, run, this.#retainThrough));
  }
}
