/** Executes a log one slot at a time, outside a replica, and verifies each slot. */
import {
  InvalidOptionError,
  type Logger,
  LogTruncatedError,
  type Membership,
  type ReleaseId,
  type Slot,
  type StateMachine,
} from '@rsl/core';
import { decodeStopValue, membershipAfterStop, OfflineState } from '@rsl/core/internal';
import {
  checkInteger,
  checkOptionNames,
  type DecidedLog,
  emptyMembership,
  type OptionNames,
  type SlotRecord,
  type SnapshotMeta,
  type Value,
  valueKindOf,
} from '@rsl/core/protocol';
import { Archive } from '../archive/archive.ts';
import {
  findStartOfVersion,
  listSnapshots,
  loadStart,
  migrationError,
  type SnapshotFile,
} from './load-start.ts';
import { type OfflineProgress, progressReporter } from './offline-progress.ts';
import { pullSlots } from './pull-slots.ts';
import { checkSkips, executedSkipError } from './skip-checks.ts';
import { closeMachine } from './with-machine.ts';

/** Options for `openReplay`. */
export interface OpenReplayOptions {
  /**
   * A new state machine that has executed nothing. It holds the replayed state afterwards. If it
   * has a `close` method, that method is called when the replay ends.
   */
  readonly stateMachine: StateMachine;
  /** The result of `openDecidedLog` from `@rsl/log-file/inspect`, or of `openArchive`. */
  readonly log: DecidedLog;
  /**
   * The replica's snapshot directory, or a backup of its group: a file or a directory. Without it,
   * an archive uses its own snapshots, and any other log must still contain slot 1.
   */
  readonly snapshots?: string;
  /** No snapshot after this slot is used, so that the later slots execute. */
  readonly startThrough?: Slot;
  /**
   * Slots not to execute, in addition to those that the log marks as skipped by an operator. For a
   * machine from `defineMachine`, only slots that have never executed.
   */
  readonly skip?: readonly Slot[];
  /**
   * The `slot` of an RSL_REPLAY_MISMATCH error to disregard, as a last resort. Later slots are not
   * verified either, and the state may contradict results that were acknowledged.
   */
  readonly acceptMismatchAt?: Slot;
  /** If false, no slot is compared with what it produced originally. Defaults to true. */
  readonly verifies?: boolean;
  /**
   * Pass true for a machine that runs its own code in place of every release. The replay then
   * rejects at a migration, and by default starts from the oldest snapshot since the last one.
   */
  readonly forbidsMigrations?: boolean;
  /** Receives a warning for each snapshot that is skipped, and for an accepted mismatch. */
  readonly logger?: Logger;
  /** Called for each slot and snapshot chunk, also during `writeInitialState`. Must not throw. */
  readonly onProgress?: (progress: OfflineProgress) => void;
}

export const openReplayOptionNames: OptionNames<OpenReplayOptions> = {
  stateMachine: true,
  log: true,
  snapshots: true,
  startThrough: true,
  skip: true,
  acceptMismatchAt: true,
  verifies: true,
  forbidsMigrations: true,
  logger: true,
  onProgress: true,
};

/**
 * Loads the newest valid snapshot, and resolves with a `Replayer` for the slots after it. Rejects
 * like `replay`, and then closes the state machine.
 */
export async function openReplay(options: OpenReplayOptions): Promise<Replayer> {
  try {
    checkOptionNames(options, openReplayOptionNames);
    return (await startReplay(options, undefined)).replayer;
  } catch (error) {
    await closeMachine(options?.stateMachine).catch(() => {});
    throw error;
  }
}

/** Also resolves with the last slot to execute: `wanted`, or else the last one that is known. */
export async function startReplay(options: OpenReplayOptions, wanted: Slot | undefined) {
  const { acceptMismatchAt, log, logger, skip = [], stateMachine, verifies = true } = options;
  checkOptions(options);
  const files = await listSnapshots(options.snapshots, log);
  const through = findLastSlot(wanted, log, files);
  const offline = await OfflineState.open(stateMachine, log.name, {
    skip: new Set([...log.skippedSlots, ...skip]),
    skippedOffline: skip.filter((slot) => !log.skippedSlots.includes(slot)),
    ...(verifies && { outcomes: log.outcomes, divergence: log.divergence }),
    acceptMismatchAt,
    onMismatchAccepted: ({ code, slot }) =>
      logger?.warn({ code, slot }, 'accepting a replay that differs from the original execution'),
  });
  const version = forcedVersionOf(options);
  const startThrough =
    options.startThrough ??
    (version === undefined ? through : await findStartOfVersion(log, files, { through, version }));
  const base = await loadStart(offline, files, Math.min(through, startThrough), options);
  checkSkips(options, base?.slot ?? 0, through);
  return { replayer: new Replayer(options, offline, base), through };
}

function checkOptions(options: OpenReplayOptions): void {
  const { acceptMismatchAt = 1, log, skip = [], startThrough = 0, stateMachine } = options;
  if (typeof log?.read !== 'function')
    throw new InvalidOptionError('log', 'expected the result of openDecidedLog(directory)');
  if (typeof stateMachine?.execute !== 'function')
    throw new InvalidOptionError(
      'stateMachine',
      'expected a state machine, as in machine.create()',
    );
  if (!Array.isArray(skip)) throw new InvalidOptionError('skip', 'expected an array of slots');
  checkInteger('acceptMismatchAt', acceptMismatchAt, 1, Number.MAX_SAFE_INTEGER);
  checkInteger('startThrough', startThrough, 0, Number.MAX_SAFE_INTEGER);
}

function findLastSlot(wanted: Slot | undefined, log: DecidedLog, files: readonly SnapshotFile[]) {
  const lastDecided = Math.max(log.decidedThrough, files[0]?.slot ?? 0);
  const through = wanted ?? lastDecided;
  checkInteger('through', through, 0, Number.MAX_SAFE_INTEGER);
  if (through <= lastDecided) return through;
  const problem = `${log.location} has decided slots only through ${lastDecided}`;
  const advice = log instanceof Archive ? '' : '; another member may have later slots';
  throw new InvalidOptionError('through', problem + advice);
}

const forcedVersionOf = ({ forbidsMigrations, stateMachine }: OpenReplayOptions) =>
  forbidsMigrations === true && stateMachine.releases !== undefined
    ? (stateMachine.version ?? 1)
    : undefined;

/** A replay in progress. After an error, only `close` may be called. */
export class Replayer {
  /** The replicated state, including the sessions and the settings. */
  readonly offline: OfflineState;
  /** The snapshot that the replay started from, if any. */
  readonly baseSnapshot: SnapshotMeta | undefined;
  readonly #options: OpenReplayOptions;
  readonly #forcedVersion: number | undefined;
  readonly #releases = new Set<ReleaseId>();
  #membership: Membership | undefined;

  /** Use `openReplay`. */
  constructor(options: OpenReplayOptions, offline: OfflineState, base: SnapshotMeta | undefined) {
    this.offline = offline;
    this.baseSnapshot = base;
    this.#options = options;
    this.#forcedVersion = forcedVersionOf(options);
    // An initial state has the empty membership. A snapshot of a later slot must not inherit that,
    // because a restore would treat it as an initial state too, and use its slot numbers again.
    const isInitial = base?.membership.number === emptyMembership.number;
    this.#membership = !base || isInitial ? options.log.firstMembership : base.membership;
    if (base !== undefined) this.#checkVersion();
  }

  /** The last slot that the state reflects. */
  get slot(): Slot {
    return this.offline.state.executedThrough;
  }

  /** The replicated time (the clock that the state machine sees) at that slot. */
  get timeMs(): number {
    return this.offline.state.timeMs;
  }

  /** How many of the executed slots were not compared with a record of their outcomes. */
  get unverifiedSlots(): number {
    return this.slot - (this.baseSnapshot?.slot ?? 0) - this.offline.verifiedSlots;
  }

  /** The releases in which slots have executed, in order of their first use. */
  get releases(): readonly ReleaseId[] {
    return [...this.#releases];
  }

  /** The membership of the next slot, if the snapshot or the log records it. */
  get membership(): Membership | undefined {
    return this.#membershipAt(this.slot + 1);
  }

  /** Executes the slots up to `through`, and yields each after it has executed and been checked. */
  async *steps(through: Slot): AsyncGenerator<Slot, void, void> {
    const onExecuted = this.#begin(through);
    if (onExecuted === undefined) return;
    for await (const slots of pullSlots(this.#options.log, this.slot + 1, through)) {
      for (const { record, slot, value } of slots) {
        this.#execute(slot, value, record);
        onExecuted();
        yield slot;
      }
    }
  }

  /** Executes the slots up to `through`. */
  async executeThrough(through: Slot): Promise<void> {
    const onExecuted = this.#begin(through);
    if (onExecuted === undefined) return;
    await this.#options.log.read(this.slot + 1, through, (slot, value, record) => {
      this.#execute(slot, value, record);
      onExecuted();
    });
  }

  /** Closes the state machine. */
  close(): Promise<void> {
    return closeMachine(this.#options.stateMachine);
  }

  /** Returns the function that reports progress, or undefined if there is nothing to execute. */
  #begin(through: Slot): (() => void) | undefined {
    checkInteger('through', through, 0, Number.MAX_SAFE_INTEGER);
    const [{ log }, start] = [this.#options, this.slot];
    if (start >= through) return undefined;
    // An archive gives its own reasons.
    if (!(log instanceof Archive) && start + 1 < log.firstSlot) {
      const advice = `pass a snapshot of a slot from ${log.firstSlot - 1} to ${through} (--backup)`;
      const isPossible = through >= log.firstSlot;
      throw new LogTruncatedError(start + 1, log.firstSlot, isPossible ? advice : undefined);
    }
    const report = progressReporter(this.#options, 'executing', through - start);
    return () => report(this.slot - start);
  }

  #execute(slot: Slot, value: Value, record: SlotRecord | undefined): void {
    const { skip, stateMachine, verifies } = this.#options;
    // A log with records has only executed slots.
    if (record?.isSkipped === false && skip?.includes(slot) && stateMachine.releases !== undefined)
      throw executedSkipError(slot);
    const unverified = record && verifies === false && { ...record, outcomes: 0 };
    this.offline.execute(slot, value, unverified || record);
    const kind = valueKindOf(value);
    const id = this.offline.settings.release?.id;
    if (kind === 'batch' && id !== undefined) {
      this.#releases.add(id);
      this.#checkVersion();
    }
    if (kind !== 'stop') return;
    const ending = this.#membershipAt(slot);
    this.#membership = ending && membershipAfterStop(ending, slot, decodeStopValue(value));
  }

  #checkVersion(): void {
    const { applicationVersion } = this.offline.settings;
    if (this.#forcedVersion !== undefined && applicationVersion !== this.#forcedVersion)
      throw migrationError(this.slot, applicationVersion, this.#forcedVersion);
  }

  /**
   * Returns the membership that applies to `slot`, if it is known. The log's membership can be the
   * older one, because a replica records it only after it has reached a stop or stored a snapshot.
   */
  #membershipAt(slot: Slot): Membership | undefined {
    const begun = [this.#options.log.membership, this.#membership].flatMap((membership) =>
      membership !== undefined && membership.firstSlot <= slot ? [membership] : [],
    );
    return begun.sort((a, b) => b.number - a.number)[0];
  }
}
