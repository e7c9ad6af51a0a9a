/** Switches one instance of a machine between releases of its code; see `Releases`. */
import { type ReleaseId, type Releases, RslError, type Slot, type SlotContext } from '@rsl/core';
import type { ActiveRelease } from './active-release.ts';
import { isStoreFault } from '../execution/command-errors.ts';
import { withPatchedGlobals } from '../guards/global-patches.ts';
import { createInitialState } from '../execution/initial-state.ts';
import type { MachineCodec } from '../codec/machine-codec.ts';
import { describeFailure, findVersionProblem, migrate } from './migration.ts';
import { type LoadedRelease, versionOf } from './release-copies.ts';
import { mixValue } from '../state/checksum.ts';
import type { ReadSets } from '../state/read-sets.ts';
import type { Tracker } from '../state/tracker.ts';
import type { TransactionRunner } from '../execution/transaction-runner.ts';
import type { PendingWork } from '../work/pending-work.ts';

/** The components of one instance of a machine. */
export interface MachineParts {
  readonly active: ActiveRelease;
  readonly codec: MachineCodec;
  readonly changes: ReadSets;
  /** Undefined for a state on disk. */
  readonly tracker: Tracker | undefined;
  readonly transactions: TransactionRunner;
  readonly work: PendingWork;
}

/** The version of a state in memory that no release has created yet. */
export const noState = 0;
const shownSuspectsMax = 12;

export class MachineReleases implements Releases {
  readonly #parts: MachineParts;
  readonly own: ReleaseId;
  readonly available: readonly ReleaseId[];
  /** The last slot in which `sessionEnded` and a switch ran. */
  readonly lastSlots = new Map<string, Slot>();
  /** The version to which the state has been migrated. */
  stateVersion = noState;
  slotChecksum = 0;

  constructor(parts: MachineParts) {
    this.#parts = parts;
    this.own = parts.active.copies.own;
    this.available = parts.active.copies.ids;
  }

  store(): Promise<void> {
    return this.#parts.active.copies.store();
  }

  check(id: ReleaseId): void {
    const { active, tracker } = this.#parts;
    if ((typeof active.load(id).definition.state === 'function') === (tracker !== undefined))
      return;
    const problem = `release ${id} and this one differ in whether the state is on disk`;
    throw new RslError('RSL_INCOMPATIBLE', `${problem}, which no deploy can change; undo that`);
  }

  activate(id: ReleaseId | undefined): void {
    const { active, changes, work } = this.#parts;
    if (id !== undefined) this.check(id);
    active.use(id === undefined ? active.own : active.load(id));
    active.isChosen = id !== undefined;
    work.setDefinition(active.definition);
    changes.onReplaced();
  }

  switchTo(id: ReleaseId, slot: SlotContext): string | undefined {
    const { active, tracker, transactions, work } = this.#parts;
    this.check(id);
    // A machine that has never had work saves no limits, so set them before a migration adds any.
    work.setMemoryLimit(slot.memoryBytesMax);
    const release = active.load(id);
    const { definition } = release;
    active.copies.onExecuting?.(slot.slot);
    this.lastSlots.set(`the switch to release ${id}`, slot.slot);
    if (this.stateVersion === noState && typeof definition.state === 'function') {
      const initial = createInitialState(definition.state);
      tracker?.replace(initial);
      transactions.addToChecksum(mixValue(0, initial));
    } else {
      this.stateVersion ||= 1; // A store that is still opening is empty.
      const failure =
        findVersionProblem(definition, this.stateVersion) ?? this.#tryMigrate(release, slot);
      if (failure !== undefined) return failure;
    }
    this.stateVersion = versionOf(definition);
    this.activate(id);
    work.onSwitch();
    return undefined;
  }

  #tryMigrate(release: LoadedRelease, slot: SlotContext): string | undefined {
    const { active, transactions } = this.#parts;
    const { staged } = transactions;
    const previous = active.isChosen ? active.definition : undefined;
    let step = '`state()`';
    const onMigration = (version: number): void => {
      step = `migration ${version}`;
      active.copies.onHandler?.(step);
    };
    const options = { slot, staged, version: this.stateVersion, previous, onMigration };
    const run = (state: object): void => migrate(release.definition, state, options);
    try {
      withPatchedGlobals(release.kind, () => transactions.run('migration', slot, run));
      return undefined;
    } catch (error) {
      if (isStoreFault(error)) throw error;
      release.mapStack?.(error);
      return describeFailure(`${step} failed`, error);
    }
  }

  recheck(command: Uint8Array): Uint8Array {
    return this.#parts.codec.recheck(command);
  }

  describeSlotsAfter(slot: Slot): string {
    const { commands } = this.#parts.active;
    const ran = commands.names.map((n) => [`the command ${n}`, commands.get(n).lastSlot] as const);
    const suspects = [...ran, ...this.lastSlots]
      .filter(([, last]) => last > slot)
      .sort(([, a], [, b]) => b - a)
      .map(([name]) => name);
    const others = suspects.splice(shownSuspectsMax);
    if (others.length > 0) suspects.push(`${others.length} others`);
    return suspects.join(', ') || 'no command or hook';
  }
}
