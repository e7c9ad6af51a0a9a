/**
 * Verifies each executed slot against what this replica recorded when it first executed the slot,
 * and records the slots that have no record yet. A slot's *outcomes* are its results and errors
 * and, for a machine from `defineMachine`, its effects and its writes to the state.
 *
 * Without this check, a restart with an upgraded package or runtime could silently rewrite history.
 * Comparing checksums with peers cannot find that, because all peers may have the same upgrade.
 */
import { mixHash } from '../codec/checksum-history.ts';
import {
  encodeOutcomes,
  newestRecordedRange,
  noOutcomes,
  type OutcomeRun,
  recordedChecksumOf,
  type RecordedOutcomes,
  recordedRuntimeOf,
} from '../codec/recorded-outcomes.ts';
import { InvalidOptionError } from '../errors/errors.ts';
import {
  type MismatchKind,
  overrideOf,
  ReplayMismatchError,
  withdrawSkipAdvice,
} from '../errors/replay-mismatch.ts';
import type { OutcomesRecord, RecordedDivergence } from '../paxos/log-record.ts';
import { type Membership, votersOf } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import type { RecentOutcome, RecentOutcomes } from '../ports/recent-outcomes.ts';
import type { Releases } from '../ports/state-machine.ts';
import { jsRuntime } from '../system/js-runtime.ts';
import { isSameRuntime } from '../system/runtime-text.ts';

/** The outcomes hash of a slot that an operator chose to skip. Differs from a no-op's hash, 0. */
export const skippedSlotHash = 1;

const slotsPerRecordMax = 1_024;
/** Only a long replay of unrecorded slots reaches this limit. The oldest are then dropped. */
const pendingRecordsMax = 256;

/** 0 means "not recorded", so no checksum has that value. */
const checksumOf = (hash: number): number => mixHash(0, hash) >>> 0 || 1;

const skippedChecksum = checksumOf(skippedSlotHash);

export interface JournalOptions {
  /** The unresolved divergence that the log records, if any. */
  readonly divergence?: RecordedDivergence | undefined;
  /**
   * True if no quorum will compare the result. A slot that may have caused `divergence` then counts
   * as a mismatch unless the records can verify it.
   */
  readonly isOffline?: boolean;
  readonly recorded?: RecordedOutcomes | undefined;
  readonly recent?: RecentOutcomes | undefined;
  /** See `describeRuntime`. Given only by a replica, which may then be on probation. */
  readonly runtime?: string;
  /** True if the log has been used before. Without records, that may have been on any runtime. */
  readonly isRestart?: boolean;
  /** The slot in which an earlier process has ended, if known. All before it have executed. */
  readonly unfinishedSlot?: Slot | undefined;
  /** See the option of the same name. */
  readonly acceptMismatchAt?: Slot | undefined;
  readonly onMismatchAccepted?: (error: ReplayMismatchError) => void;
}

export class OutcomeJournal {
  readonly #releases: Releases | undefined;
  readonly #options: JournalOptions;
  readonly #jsRuntime: string;
  /** True after a possible change of runtime, until the members are compared; see `Probation`. */
  #isOnProbation: boolean;
  /** True if slots without a record have executed on probation. No snapshot may include them. */
  hasUnprovenSlots = false;
  #recorded: RecordedOutcomes;
  #generation: number;
  /** The records of a new generation must outlast the older ones that they supersede. */
  #retainThrough: Slot = 0;
  #pending: OutcomeRun[] = [];
  /** What earlier processes noted about the slots after the last record, and on which runtime. */
  readonly #noted: { readonly runtime: string; readonly bySlot: Map<Slot, RecentOutcome> };
  /** True while the group has no other voter that could reveal a changed result. */
  #takesNotes = false;
  /** Set only offline, and only until a mismatch has been accepted. */
  #divergence: RecordedDivergence | undefined;
  /** The number of slots whose outcomes have matched their record. */
  verifiedSlots = 0;

  constructor(releases: Releases | undefined, options: JournalOptions = {}) {
    this.#releases = releases;
    this.#options = options;
    this.#divergence = options.isOffline === true ? options.divergence : undefined;
    this.#recorded = options.recorded ?? noOutcomes;
    this.#generation = this.#recorded.generation;
    const { runtime } = options;
    this.#jsRuntime = runtime ?? jsRuntime.describe();
    const previous = newestRecordedRange(this.#recorded)?.jsRuntime;
    this.#isOnProbation =
      runtime !== undefined &&
      (previous === undefined ? options.isRestart === true : !isSameRuntime(previous, runtime));
    const recent = options.recent?.read() ?? { runtime: '', outcomes: [] };
    const lastRecordedSlot = this.#lastRecordedSlot;
    const notes = recent.outcomes.filter(({ slot }) => slot > lastRecordedSlot);
    this.#noted = { runtime: recent.runtime, bySlot: new Map(notes.map((one) => [one.slot, one])) };
  }

  onMembership(membership: Membership): void {
    this.#takesNotes = this.#options.recent !== undefined && votersOf(membership).length === 1;
  }

  close(): void {
    this.#takesNotes = false;
    this.#options.recent?.close();
  }

  endProbation(): void {
    this.#isOnProbation = this.hasUnprovenSlots = false;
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
    this.#noted.bySlot.clear();
    this.#options.recent?.clear();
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
    this.#divergence = undefined;
    this.discard();
    const first = Math.max(1, slot - slotsPerRecordMax * pendingRecordsMax);
    for (let earlier = first; earlier < slot; earlier += 1) {
      const checksum = recordedChecksumOf(recorded, earlier);
      if (checksum !== 0) this.#record(earlier, checksum, recordedRuntimeOf(recorded, earlier));
    }
  }

  /**
   * Throws RSL_INVALID_OPTION if the records show that one of the slots has executed, unless
   * `acceptMismatchAt` is the first such slot.
   */
  checkNotExecuted(slots: readonly Slot[]): void {
    // A slot that hangs or crashes keeps the slots just before it from being recorded.
    const unfinishedSlot = this.#options.unfinishedSlot ?? 0;
    const last = Math.max(this.#lastRecordedSlot, unfinishedSlot - 1);
    const wasSkipped = (slot: Slot): boolean =>
      recordedChecksumOf(this.#recorded, slot) === skippedChecksum;
    // A slot in a gap of the records has executed too.
    const slot = Math.min(...slots.filter((one) => one <= last && !wasSkipped(one)));
    if (slot === Infinity || slot === this.#options.acceptMismatchAt) return;
    throw new InvalidOptionError(
      'skip',
      `this replica has executed slot ${slot}. Skipping it would undo its calls, and may change ` +
        `the acknowledged results of all slots through ${last}. Nothing was changed here. ` +
        `${withdrawSkipAdvice}. To accept that loss, add ${overrideOf(slot)}`,
    );
  }

  get #lastRecordedSlot(): Slot {
    return newestRecordedRange(this.#recorded)?.through ?? 0;
  }

  /** Throws ReplayMismatchError if `onExecuted` would, but records nothing. */
  verify(slot: Slot, outcomesHash: number): void {
    if (slot === this.#options.acceptMismatchAt) return;
    const mismatch = this.#findMismatch(slot, checksumOf(outcomesHash));
    if (mismatch !== undefined) throw mismatch;
  }

  /** Call right after `slot` has executed. Throws ReplayMismatchError. */
  onExecuted(slot: Slot, outcomesHash: number, valueChecksum = 0): void {
    const checksum = checksumOf(outcomesHash);
    const noted = this.#noted.bySlot.size === 0 ? 0 : this.#takeNote(slot, valueChecksum);
    const mismatch = this.#findMismatch(slot, checksum, noted);
    if (mismatch !== undefined) {
      if (slot !== this.#options.acceptMismatchAt) throw mismatch;
      this.#options.onMismatchAccepted?.(mismatch);
      this.#discardFrom(slot);
    } else if (recordedChecksumOf(this.#recorded, slot) === checksum) {
      this.verifiedSlots += 1;
      return;
    } else if (checksum === skippedChecksum && slot === this.#options.acceptMismatchAt) {
      // An accepted skip in a gap of the records changes the recorded slots after that gap.
      this.#discardFrom(slot);
    }
    if (this.#takesNotes && noted !== checksum) {
      const note = { slot, valueChecksum: valueChecksum >>> 0, outcomesChecksum: checksum };
      this.#options.recent?.write(note, this.#jsRuntime);
    }
    this.hasUnprovenSlots = this.#isOnProbation;
    this.#record(slot, checksum, this.#jsRuntime);
  }

  /** Returns the noted checksum of the slot's outcomes, or 0 if there is none for this value. */
  #takeNote(slot: Slot, valueChecksum: number): number {
    const note = this.#noted.bySlot.get(slot);
    this.#noted.bySlot.delete(slot);
    return note?.valueChecksum === valueChecksum >>> 0 ? note.outcomesChecksum : 0;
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

  #findMismatch(slot: Slot, checksum: number, noted = 0): ReplayMismatchError | undefined {
    const expected = recordedChecksumOf(this.#recorded, slot) || noted;
    let kind: MismatchKind = this.#options.divergence === undefined ? 'changed' : 'diverged';
    if (expected === 0 || expected === checksum) {
      if (!this.#isUnverifiable(slot, expected)) return undefined;
      kind = 'unverifiable';
    } else if (checksum === skippedChecksum) kind = 'skipped';
    const suspects = this.#releases?.describeSlotsAfter(slot - 1);
    const original = recordedRuntimeOf(this.#recorded, slot) || this.#noted.runtime;
    const current = isSameRuntime(original, this.#jsRuntime) ? original : this.#jsRuntime;
    const jsRuntimes = { original, current };
    return new ReplayMismatchError({ kind, slot, suspects, jsRuntimes });
  }

  /** If only the states differed, then equal outcomes do not show that a replay is faithful. */
  #isUnverifiable(slot: Slot, expected: number): boolean {
    const divergence = this.#divergence;
    if (divergence === undefined || slot <= divergence.suspectAfter) return false;
    return divergence.subject === 'state' || (expected === 0 && slot <= divergence.slot);
  }

  /** Returns the records to append. */
  take(): OutcomesRecord[] {
    const runs = this.#pending.splice(0);
    return runs.map((run) => encodeOutcomes(this.#generation, run, this.#retainThrough));
  }
}
