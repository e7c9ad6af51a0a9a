/** Switches one instance of a machine between releases of its code; see `Releases`. */
import {
  InvalidOptionError,
  type Logger,
  type ReleaseId,
  type Releases,
  RslError,
  type Slot,
  type SlotContext,
} from '@rsl/core';
import type { ActiveRelease } from '../releases/active-release.ts';
import type { AnyDefinition } from '../definition/definition.ts';
import type { CallLog } from './call-log.ts';
import { isStoreFault } from './command-errors.ts';
import { withPatchedGlobals } from '../patches/global-patches.ts';
import { findLimitError, throwIfLimit, withLimitsOf } from '../guards/runtime-limits.ts';
import { createInitialState } from './initial-state.ts';
import type { MachineCodec } from '../codec/machine-codec.ts';
import { HandlerHistory } from '../releases/handler-history.ts';
import {
  addNewFields,
  describeFailure,
  findUnusedFields,
  findVersionProblem,
  initialFieldsOf,
  initialStateOf,
  type InitialStates,
  migrate,
} from './migration.ts';
import { type LoadedRelease, versionOf } from '../releases/release-copies.ts';
import { mixValue } from '../state/checksum.ts';
import type { ReadSets } from '../state/read-sets.ts';
import type { Tracker } from '../state/tracker.ts';
import type { StateStorage } from '../storage/state-storage.ts';
import type { TransactionRunner } from './transaction-runner.ts';
import type { PendingWork } from '../work/pending-work.ts';

/** The components of one instance of a machine. */
export interface MachineParts {
  readonly active: ActiveRelease;
  readonly calls: CallLog;
  readonly codec: MachineCodec;
  readonly changes: ReadSets;
  /** Undefined for a state on disk. */
  readonly tracker: Tracker | undefined;
  readonly transactions: TransactionRunner;
  readonly work: PendingWork;
}

type SwitchContext = Parameters<Releases['switchTo']>[1];

/** The version of a state in memory that no release has created yet. */
export const noState = 0;

const unkeptModuleProblem =
  "the log is durable, but nothing keeps the code of the machine's module, so no member would " +
  'start after a change to that code. Run `npm install @rsl/releases`, add ' +
  "`import { keepReleases } from '@rsl/releases';`, and create the state machine with " +
  '`(await keepReleases(machine, { dataDir })).create()`, where dataDir is a directory of this ' +
  "replica's own. With startNode, pass the result of defineMachine unchanged instead";

const noModuleWarning =
  'the machine has no `module`, so its code can never change once this log has data; outside ' +
  'tests, add `module: import.meta.url` to defineMachine before you create the group';

export class MachineReleases implements Releases {
  readonly #parts: MachineParts;
  readonly #storage: StateStorage;
  readonly own: ReleaseId;
  readonly available: readonly ReleaseId[];
  readonly history = new HandlerHistory();
  /** The version to which the state has been migrated. */
  stateVersion = noState;
  slotChecksum = 0;
  unusedFields: readonly string[] = [];
  /** The deleted fields that the last loaded snapshot names, until the next switch. */
  loadedDeletions: readonly string[] = [];

  constructor(parts: MachineParts, storage: StateStorage) {
    this.#storage = storage;
    this.#parts = parts;
    const { ids, own, uncopied } = parts.active.copies;
    this.own = own;
    this.available = uncopied === undefined ? ids : [...ids, uncopied];
  }

  get hashesStore(): boolean {
    const { code, isChosen } = this.#parts.active;
    return isChosen && code.hashesSql === true;
  }

  /**
   * Returns the top-level fields of `state()` that the state lacks. A snapshot names them, because
   * a restore has no code that could tell them from new fields.
   */
  findDeletedFields(): readonly string[] {
    const { active, tracker } = this.#parts;
    // Members with an earlier RSL can run any other release, and all members must save equal bytes.
    if (!active.isChosen || active.code.hashesSql !== true) return this.loadedDeletions;
    const fields = initialFieldsOf(active.definition);
    const find = (state: object): string[] => fields.filter((key) => !Object.hasOwn(state, key));
    return tracker?.read(find, /* memoryBytesMax */ Infinity) ?? [];
  }

  checkDurableLog(logger: Logger): void {
    const { copies, own } = this.#parts.active;
    if (copies.storesNothing !== true) return;
    if (own.definition.module !== undefined)
      throw new InvalidOptionError('stateMachine', unkeptModuleProblem);
    // Only warn, because tests use such machines with real logs.
    logger.warn({ event: 'no-module' }, noModuleWarning);
  }

  store(retained?: ReleaseId): Promise<void> {
    return this.#parts.active.copies.store(retained);
  }

  replaceDeleted(): void {
    this.#parts.active.copies.replaceDeleted?.();
  }

  check(id: ReleaseId): void {
    const { active, tracker } = this.#parts;
    if ((typeof active.load(id).definition.state === 'function') === (tracker !== undefined))
      return;
    const problem = `release ${id} and this one differ in whether the state is on disk`;
    throw new RslError('RSL_INCOMPATIBLE', `${problem}, which no deploy can change; undo that`);
  }

  activate(id: ReleaseId | undefined): void {
    const { active, changes, transactions, work } = this.#parts;
    if (id !== undefined) this.check(id);
    active.use(id === undefined ? active.own : active.load(id));
    this.unusedFields = [];
    active.isChosen = id !== undefined;
    transactions.hashesStore = this.hashesStore;
    work.setEarly(active.code.isEarly === true);
    work.setDefinition(active.definition);
    changes.onReplaced();
  }

  switchTo(id: ReleaseId, slot: SwitchContext): string | undefined {
    const { active, calls } = this.#parts;
    this.check(id);
    const from = this.stateVersion;
    const args = { release: id, from, to: versionOf(active.load(id).definition) };
    calls.start(slot, { kind: 'migration', name: 'deploy', args, offset: 0 });
    const failure = this.#trySwitch(id, slot);
    const code = 'RSL_UPGRADE_FAILED';
    calls.notes.addHook('deploy', args, failure === undefined ? undefined : code);
    if (failure === undefined) calls.observer?.onResult(undefined);
    else calls.observer?.onError({ code, message: failure });
    return failure;
  }

  #trySwitch(id: ReleaseId, slot: SwitchContext): string | undefined {
    const { active, tracker, transactions, work } = this.#parts;
    // A machine that has never had work saves no limits, so set them before a migration adds any.
    work.setMemoryLimit(slot.memoryBytesMax);
    const release = active.load(id);
    const { definition } = release;
    this.history.add(`(the switch to release ${id})`, slot.slot);
    // Earlier versions of RSL ignore `savedBy`, so it must not affect the copies that they can run.
    const isEarlierCopy = release.kind !== 'imported' && release.hashesSql !== true;
    const isOwnBackup = slot.savedBy === id && !isEarlierCopy;
    const previous = active.isChosen ? active.definition : undefined;
    let unusedFields: readonly string[] = [];
    if (this.stateVersion === noState && typeof definition.state === 'function') {
      const initial = createInitialState(definition.state);
      tracker?.replace(initial);
      transactions.addToChecksum(mixValue(0, initial));
    } else {
      this.stateVersion ||= 1; // A store that is still opening is empty.
      transactions.hashesStore = release.hashesSql === true;
      const outcome =
        findVersionProblem(definition, this.stateVersion) ??
        withLimitsOf(release, () =>
          this.#tryMigrate(release, isOwnBackup ? definition : previous, slot),
        );
      transactions.hashesStore = this.hashesStore;
      if (typeof outcome === 'string') return outcome;
      ({ unusedFields } = outcome);
    }
    this.stateVersion = versionOf(definition);
    // An upgrade of RSL replaces every early release, so this switch need not bring a fix.
    const keepsBlocks = active.isChosen && active.code.isEarly === true && release.isEarly !== true;
    this.activate(id);
    this.unusedFields = unusedFields;
    this.loadedDeletions = [];
    work.onSwitch(keepsBlocks || isOwnBackup);
    return undefined;
  }

  /**
   * `previous` has written the state, if that is known. After a failure, nothing has changed, and
   * the result is the reason.
   */
  #tryMigrate(
    release: LoadedRelease,
    previous: AnyDefinition | undefined,
    slot: SlotContext,
  ): string | { unusedFields: string[] } {
    const { active, tracker, transactions } = this.#parts;
    const { staged } = transactions;
    let step = '`state()`';
    const onMigration = (version: number): void => {
      step = `migration ${version}`;
      active.copies.watchdog?.onHandler(step, /* isTimed */ false);
    };
    let initial: InitialStates | undefined;
    const run = (state: object, version: number, through: number): void => {
      if (version === this.stateVersion) {
        const next = initialStateOf(release.definition);
        initial = next && { next, previous: initialStateOf(previous) };
        if (initial !== undefined) addNewFields(state, initial, this.loadedDeletions);
      }
      migrate(release.definition, state, { slot, staged, version, through, onMigration });
    };
    try {
      this.#migrateAtomically(versionOf(release.definition), (version, through) =>
        withPatchedGlobals(release.kind, () =>
          transactions.run('migration', slot, (state) => run(state, version, through)),
        ),
      );
    } catch (error) {
      this.#stopAtLimit(error, step, release);
      if (isStoreFault(error)) throw error;
      release.mapStack?.(error);
      return describeFailure(`${step} failed`, error);
    }
    const find = (state: object) => initial && findUnusedFields(state, initial);
    return { unusedFields: tracker?.read(find, /* memoryBytesMax */ Infinity) ?? [] };
  }

  #stopAtLimit(exception: unknown, step: string, release: LoadedRelease): void {
    const error = findLimitError(exception);
    if (error === undefined) return;
    release.mapStack?.(error);
    this.#storage.isChanging = true; // Nothing may read or save the half-migrated state.
    this.#parts.transactions.abandonSlot();
    this.#parts.transactions.stopAtLimit(error, step);
  }

  /**
   * Runs the migrations through `last` as one transaction. A backup may need the migrations of many
   * deploys, so if they exceed a transaction's memory limit together, each gets its own. A group
   * that is serving does not do that, because the checkpoint would block it for a whole save.
   */
  #migrateAtomically(last: number, transact: (version: number, through: number) => void): void {
    const { active, tracker } = this.#parts;
    try {
      return transact(this.stateVersion, last);
    } catch (error) {
      throwIfLimit(error);
      const canSplit = !active.isChosen && tracker !== undefined && last > this.stateVersion + 1;
      // Any error may stem from the limit, because a migration can wrap what it catches.
      if (!canSplit) throw error;
    }
    const undo = this.#storage.checkpoint(this.stateVersion);
    try {
      for (let version = this.stateVersion; version < last; version += 1)
        transact(version, version + 1);
    } catch (error) {
      throwIfLimit(error);
      undo();
      throw error;
    }
  }

  recheck(command: Uint8Array): Uint8Array {
    return this.#parts.codec.recheck(command);
  }

  describeSlotsAfter(slot: Slot, through: Slot = Infinity): string {
    return this.history.describe(slot, through);
  }
}
