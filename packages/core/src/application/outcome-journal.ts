/**
 * Verifies each executed slot against what this replica recorded when it first executed the slot,
 * and records the slots that have no record yet. A slot's *outcomes* are its results and errors.
 * Many changes show in neither, so the records also hold checksums of the state at some slots.
 *
 * Without this check, a restart with an edited handler would silently rewrite history. Comparing
 * checksums with peers cannot find that, because all peers may have the same edit.
 */
import { mixHash } from '../codec/checksum-history.ts';
import {
  encodeOutcomes,
  noOutcomes,
  type OutcomeRun,
  periodicValuesMax,
  recordedChecksumOf,
  type RecordedOutcomes,
  recordedRuntimeOf,
} from '../codec/recorded-outcomes.ts';
import { ReplayMismatchError } from '../errors/replay-mismatch.ts';
import type { OutcomesRecord } from '../paxos/log-record.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Release } from '../ports/release.ts';
import { jsRuntime } from '../system/js-runtime.ts';

/** The outcomes hash of a slot that an operator chose to skip. Differs from a no-op's hash, 0. */
export const skippedSlotHash = 1;

const slotsPerRecordMax = 1_024;
/** Only a long replay of unrecorded slots reaches this limit. The oldest are then dropped. */
const pendingRecordsMax = 256;
/** The state checksum at close covers this many values, which takes a fraction of a second. */
const finalValuesMax = 2_000_000;
/** Periodic state checksums visit this many values per ms on average: about 0.1 % of a core. */
const workPerMs = 10;
/** They may use the unspent work of this period, so that a burst of commands is fully covered. */
const burstMs = 2_000;
/** A periodic state checksum that costs more is the last one, because it blocks the thread. */
const periodicWorkMax = 100_000;

/** 0 means "not recorded", so no checksum has that value. */
const checksumOf = (hash: number): number => mixHash(0, hash) >>> 0 || 1;

export interface JournalOptions {
  readonly recorded?: RecordedOutcomes | undefined;
  /** See the option of the same name. */
  readonly acceptMismatchAt?: Slot | undefined;
  readonly onMismatchAccepted?: (error: ReplayMismatchError) => void;
}

export class OutcomeJournal {
  readonly #release: Release | undefined;
  readonly #options: JournalOptions;
  readonly #jsRuntime = jsRuntime.describe();
  #recorded: RecordedOutcomes;
  #generation: number;
  /** The records of a new generation must outlast the older ones that they supersede. */
  #retainThrough: Slot = 0;
  #pending: OutcomeRun[] = [];
  /** The state is known to be the original one after this slot. */
  #stateVerifiedThrough: Slot = 0;
  #stateDueAtMs = -Infinity;
  #hasRecorded = false;
  /** The number of slots whose outcomes have matched their record. */
  verifiedSlots = 0;
  /**
   * The slots from this one on await confirmation by a quorum, and are not recorded meanwhile. If
   * they are wrong, their records would make the replica refuse the correct code.
   */
  unconfirmedFrom: Slot = Infinity;

  constructor(release: Release | undefined, options: JournalOptions = {}) {
    this.#release = release;
    this.#options = options;
    this.#recorded = options.recorded ?? noOutcomes;
    this.#generation = this.#recorded.generation;
  }

  /** The last slot that may still have to be verified. */
  get recordedThrough(): Slot {
    return this.#recorded.through;
  }

  get hasPending(): boolean {
    return (this.#pending[0]?.last ?? Infinity) < this.unconfirmedFrom;
  }

  /** True if a later slot may yet show that the state after `slot` is wrong. */
  mayRefute(slot: Slot): boolean {
    const { states, through } = this.#recorded;
    return slot < through && states.size > 0 && !states.has(slot);
  }

  /** Disregards all existing records, now and after a restart, because they may be wrong. */
  discard(): void {
    if (this.#recorded.through === 0) return;
    this.#retainThrough = this.#recorded.through;
    this.#generation += 1;
    this.#recorded = noOutcomes;
    // An empty record makes the new generation durable, even if no slot executes for a while.
    this.#pending.push({ last: 0, checksums: [], state: undefined, jsRuntime: this.#jsRuntime });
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

  onSnapshotInstalled(slot: Slot): void {
    this.#stateVerifiedThrough = slot;
  }

  /**
   * Call right after `slot` has executed. If `isSaved`, the state is about to be saved, so a replay
   * must verify it first. Throws ReplayMismatchError.
   */
  onExecuted(slot: Slot, outcomesHash: number, isSaved: boolean): void {
    const checksum = checksumOf(outcomesHash);
    if (slot <= this.#recorded.through && this.#verify(slot, checksum)) return;
    const run = this.#record(slot, checksum, this.#jsRuntime);
    if (isSaved && this.#stateDueAtMs < Infinity) this.#addState(run, periodicValuesMax);
  }

  #record(slot: Slot, checksum: number, runtime: string): OutcomeRun {
    let run = this.#pending.at(-1);
    const isOpen =
      run?.last === slot - 1 && run.state === undefined && slot !== this.unconfirmedFrom;
    if (run?.jsRuntime !== runtime || !isOpen || run.checksums.length >= slotsPerRecordMax) {
      this.#pending.push(
        (run = { last: slot, checksums: [], state: undefined, jsRuntime: runtime }),
      );
      if (this.#pending.length > pendingRecordsMax) this.#pending.shift();
    }
    run.last = slot;
    run.checksums.push(checksum);
    this.#hasRecorded = true;
    return run;
  }

  /** Returns false if the slot must be recorded. */
  #verify(slot: Slot, checksum: number): boolean {
    const expected = recordedChecksumOf(this.#recorded, slot);
    if (expected !== 0 && expected !== checksum) {
      // An operator who changes the list of skipped slots means to change what follows.
      if ([expected, checksum].includes(checksumOf(skippedSlotHash))) this.#discardFrom(slot);
      else this.#onMismatch(slot, 'outcomes', slot - 1);
      return false;
    }
    const state = this.#recorded.states.get(slot);
    const actual = state && this.#release?.checksumState(state.valuesMax);
    if (actual !== undefined && actual.checksum >>> 0 !== state?.checksum) {
      this.#onMismatch(slot, 'state', this.#stateVerifiedThrough);
      return false;
    }
    // A larger checksum may yet find a difference that a periodic one does not cover.
    if (actual?.isComplete === true) this.#stateVerifiedThrough = slot;
    if (expected !== 0) this.verifiedSlots += 1;
    return expected !== 0;
  }

  #onMismatch(slot: Slot, subject: 'outcomes' | 'state', suspectAfter: Slot): void {
    const suspects = this.#release?.describeSlotsAfter(suspectAfter);
    const state = subject === 'state' ? this.#recorded.states.get(slot) : undefined;
    const original = state?.jsRuntime ?? recordedRuntimeOf(this.#recorded, slot);
    const jsRuntimes = { original, current: this.#jsRuntime };
    const error = new ReplayMismatchError({ slot, subject, suspectAfter, suspects, jsRuntimes });
    if (slot !== this.#options.acceptMismatchAt) throw error;
    this.#options.onMismatchAccepted?.(error);
    this.#discardFrom(slot);
  }

  /**
   * Returns the records to append. `stateSlot` is the slot that the machine's state reflects, or
   * undefined while the state is changing. `isFinal` is true if the replica is closing.
   */
  take(nowMs: number, stateSlot: Slot | undefined, isFinal: boolean): OutcomesRecord[] {
    const runs = this.#pending.filter(({ last }) => last < this.unconfirmedFrom);
    this.#pending = this.#pending.slice(runs.length);
    const last = runs.at(-1);
    const isConfirmed = stateSlot !== undefined && stateSlot < this.unconfirmedFrom;
    if (isFinal && this.#hasRecorded && isConfirmed) {
      const run = last?.last === stateSlot ? last : { last: stateSlot, checksums: [] };
      const final: OutcomeRun = { ...run, state: undefined, jsRuntime: this.#jsRuntime };
      this.#addState(final, finalValuesMax);
      if (final.state !== undefined) runs.splice(run === last ? -1 : runs.length, 1, final);
    } else if (last !== undefined && last.last === stateSlot && nowMs >= this.#stateDueAtMs) {
      const work = this.#addState(last, periodicValuesMax);
      const paidFromMs = Math.max(this.#stateDueAtMs, nowMs - burstMs);
      this.#stateDueAtMs = work > periodicWorkMax ? Infinity : paidFromMs + work / workPerMs;
    }
    return runs.map((run) => encodeOutcomes(this.#generation, run, this.#retainThrough));
  }

  /** Adds the checksum of the current state to `run`, and returns the cost. */
  #addState(run: OutcomeRun, valuesMax: number): number {
    const state = this.#release?.checksumState(valuesMax);
    if (state !== undefined && state.isTainted !== true)
      run.state = { valuesMax, checksum: state.checksum >>> 0 };
    return state?.work ?? 0;
  }
}
