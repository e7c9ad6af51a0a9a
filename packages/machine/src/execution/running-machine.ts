/**
 * Runs a machine's definition as the byte-level `StateMachine` of one replica. It only connects the
 * parts: `CommandRunner` executes slots, `QueryRunner` reads, `StateStorage` saves and loads,
 * `MachineReleases` switches the code, and `PendingWork` holds the timers and effects.
 */
import {
  type Alarm,
  type Backlogs,
  type Batch,
  type BatchResults,
  type Heap,
  InvalidOptionError,
  type Replica,
  type Role,
  RslError,
  type SessionId,
  type Slot,
  type SlotContext,
  type SlotNotes,
  type StateMachine,
  type StateOwner,
  type StoredPosition,
} from '@rsl/core';
import { proposeOptionNames } from '@rsl/core/internal';
import { checkOptionNames, coreModuleUrl } from '@rsl/core/protocol';
import { callNameOf } from '../codec/call-format.ts';
import { type Invocation, MachineCodec } from '../codec/machine-codec.ts';
import type { RemoteValidator } from '../codec/remote-validator.ts';
import { callsByName } from '../definition/calls.ts';
import { runningCodeKind, withPatchedGlobals } from '../patches/global-patches.ts';
import { withLimitsOf } from '../guards/runtime-limits.ts';
import { CallCoalescer } from '../multicalls/call-coalescer.ts';
import { ActiveRelease } from '../releases/active-release.ts';
import { MachineReleases, noState } from './machine-releases.ts';
import { type ReleaseCopies, versionOf } from '../releases/release-copies.ts';
import { adaptNativeMethods } from '../state/collections/native-methods.ts';
import { ReadSets } from '../state/read-sets.ts';
import { Tracker } from '../state/tracker.ts';
import { StoreTransactions, type Transactions } from '../state/transactions.ts';
import { copyOf } from '../state/view.ts';
import { copyItem } from '../storage/cell-copies.ts';
import { StateStorage } from '../storage/state-storage.ts';
import { checkStore, type Store } from '../definition/store.ts';
import {
  type EffectReplica,
  type EffectRunner,
  LeaderEffectRunner,
  type RunEffectsOptions,
} from '../effects/effect-runner.ts';
import { tooManyFailedSessionsError, tooManyWaitingSessionsError } from '../work/limits.ts';
import { PendingWork, sessionHook } from '../work/pending-work.ts';
import {
  createFailingEffects,
  createSetAside,
  type FailedWorkReplica,
  type FailingEffects,
  type LiftedBlock,
  type SetAside,
  unblock,
} from './failed-work.ts';
import { HoldAlarms } from '../work/hold-alarms.ts';
import { StagedWork } from '../work/staged-work.ts';
import { WorkAlarms } from '../work/work-alarms.ts';
import { FollowUp, isFollowUp, isReport } from '../work/work-commands.ts';
import { WorkItem } from '../work/work-item.ts';
import { CallLog } from './call-log.ts';
import { mapStack } from './command-errors.ts';
import { CommandRunner } from './command-runner.ts';
import { checkRepeatable, createInitialState, createObject, editState } from './initial-state.ts';
import { QueryRunner, type Reader, type ResentQuery } from './query-runner.ts';
import { TransactionRunner } from './transaction-runner.ts';

/** A replica, or anything else that proposes commands, such as a session. */
type Proposer = Pick<Replica<Invocation, unknown>, 'propose'> & Partial<Pick<Replica, 'internals'>>;

/** Decoding a larger slot can take longer than a heartbeat interval. */
const slowSlotBytes = 128 * 1024;

export class RunningMachine implements StateMachine {
  /** Identifies the copy of @rsl/core that created this machine. */
  readonly coreModuleUrl = coreModuleUrl;
  readonly version: number;
  readonly hasDueWork: boolean;
  readonly runtimeParts: readonly string[];
  readonly codec: MachineCodec;
  readonly releases: MachineReleases;
  readonly watchdog: ReleaseCopies['watchdog'];
  readonly changes: ReadSets;
  readonly calls: CallLog;
  readonly work = new PendingWork();
  /** These three are defined only for a state on disk. */
  declare readonly open?: (owner?: StateOwner) => Promise<StoredPosition>;
  declare readonly watchStore?: (onFault: (error: RslError) => void) => void;
  declare readonly close?: () => Promise<void>;
  readonly #active: ActiveRelease;
  readonly #validator: RemoteValidator;
  readonly #commands: CommandRunner;
  readonly #queries: QueryRunner;
  readonly #alarms: HoldAlarms | WorkAlarms;
  readonly #storage: StateStorage;
  readonly #state: Transactions;
  readonly #transactions: TransactionRunner;
  /** Exactly one of these is defined: the owner of a state in memory, or a state on disk. */
  readonly #tracker: Tracker | undefined;
  readonly #store: Store | undefined;
  /** The last slot that the machine has executed. */
  #slot: Slot = 0;
  /**
   * The slot of the last call to `execute`, used to detect a slot that executes twice. Reset to 0
   * by `open` and `load`, after which execution may resume at any slot.
   */
  #lastBatchSlot: Slot = 0;

  constructor(
    copies: ReleaseCopies,
    options: {
      comparesWholeSaves?: boolean;
      holdEffects?: boolean | undefined;
      queryTimeoutMs?: number | undefined;
      store?: () => unknown;
    },
  ) {
    adaptNativeMethods();
    const active = (this.#active = new ActiveRelease(copies, options.queryTimeoutMs));
    const { state } = active.definition;
    const { comparesWholeSaves = false, store } = options;
    const { work } = this;
    this.version = versionOf(active.definition);
    const { sessionEnded, timers = {} } = active.definition;
    this.hasDueWork = sessionEnded !== undefined || Object.keys(timers).length > 0;
    const codec = (this.codec = new MachineCodec(active));
    this.#validator = codec.validator as RemoteValidator;
    const changes = (this.changes = new ReadSets({ isTracked: typeof state === 'function' }));
    work.setDefinition(active.definition);
    const hasEffects = Object.keys(active.definition.effects ?? {}).length > 0;
    this.#alarms = options.holdEffects && hasEffects ? new HoldAlarms(work) : new WorkAlarms(work);
    if (typeof state === 'function') {
      if (store !== undefined) throw new InvalidOptionError('store', 'needs `state: onDisk()`');
      const initial = createInitialState(state, active.code);
      this.#state = this.#tracker = new Tracker(initial, changes);
      checkRepeatable(initial, state);
    } else {
      if (typeof store !== 'function') throw missingStoreError();
      const created = (this.#store = checkStore(createObject('store', store)));
      const savepoints = (this.#state = new StoreTransactions(created));
      this.watchStore = (onFault) => savepoints.watch(onFault);
      this.open = (owner) => this.#open(owner);
      this.close = () => this.#storage.close();
    }
    this.runtimeParts = [...(this.#store?.runtimeParts ?? []), ...(copies.externalVersions ?? [])];
    const onThrown = mapStack.bind(undefined, active);
    const transactions = new TransactionRunner(this.#state, new StagedWork(work), onThrown);
    this.#transactions = transactions;
    const tracker = this.#tracker;
    this.#storage = new StateStorage(comparesWholeSaves, { work, tracker, store: this.#store });
    const calls = (this.calls = new CallLog(codec));
    const parts = { active, calls, changes, codec, tracker, transactions, work };
    this.releases = new MachineReleases(parts, this.#storage);
    this.watchdog = active.copies.watchdog;
    this.#commands = new CommandRunner(parts, this.releases, this.#validator.validated);
    this.#queries = new QueryRunner(parts, this.#state, this.#storage);
  }

  get state(): unknown {
    if (this.#tracker === undefined) return this.#store;
    if (runningCodeKind() === undefined) return copyItem(this.#tracker.root);
    // In the middle of a command, only the views have the objects that it has stored.
    return this.#tracker.read(copyOf, /* memoryBytesMax */ Infinity);
  }

  /** Undefined for a state on disk. */
  get tracker(): Tracker | undefined {
    return this.#tracker;
  }

  /** False while the group has neither had a release nor been restored from a backup. */
  get hasState(): boolean {
    if (this.#active.isChosen) return true;
    return this.#store === undefined && this.releases.stateVersion !== noState;
  }

  async editOffline(edit: (state: unknown) => unknown): Promise<void> {
    const state = this.state as object;
    await editState(state, edit);
    this.#tracker?.replace(state);
    this.#slot ||= 1; // Slot 0 would claim that the stored state is empty.
    const version = (this.releases.stateVersion ||= this.version);
    // The next save must commit the edit, because `save` may see only committed changes.
    this.#storage.uncommittedPosition = { slot: this.#slot, version };
  }

  async #open(owner: StateOwner | undefined): Promise<StoredPosition> {
    const position = await this.#storage.open(owner);
    this.releases.stateVersion = position.version;
    this.#slot = position.slot;
    this.#lastBatchSlot = 0;
    this.#alarms.update();
    return position;
  }

  // ---- commands

  commands(proposer: Proposer): object {
    if (typeof proposer !== 'object' || proposer === null)
      throw new InvalidOptionError('proposer', 'expected a replica or a session');
    const names = Object.keys(this.#active.own.definition.commands);
    // Calls are coalesced only if `proposer` is a replica, and not if it is a session.
    const target = proposer.internals?.multicalls;
    if (target !== undefined)
      return callsByName(names, new CallCoalescer(target, this.codec, this.#active).propose);
    return callsByName(names, (call, options) => {
      try {
        if (options !== undefined) checkOptionNames(options, proposeOptionNames);
      } catch (error) {
        return Promise.reject(error);
      }
      return proposer.propose(call, options);
    });
  }

  commandRole(command: Uint8Array): Role | undefined {
    return this.#validator.roleOf(command);
  }

  freesMemory(command: Uint8Array): boolean {
    return this.#validator.freesMemory(command);
  }

  /** Reports and follow-ups drain the pending effects, which would otherwise pile up. */
  isUrgent(command: Uint8Array): boolean {
    return isReport(command, 0, command.length) || isFollowUp(command, 0, command.length);
  }

  execute(batch: Batch, results: BatchResults): void {
    if (batch.slot <= this.#lastBatchSlot) throw reusedInstanceError(batch.slot);
    this.#lastBatchSlot = batch.slot;
    if (batch.bytes.length > slowSlotBytes) batch.warnOfSlowExecution?.();
    this.work.setMemoryLimit(batch.memoryBytesMax);
    // Without a replica, nothing switches to the release.
    if (this.#active.isChosen) this.releases.stateVersion ||= this.version;
    this.#changeState(() => this.#commands.execute(batch, results));
    this.#slot = batch.slot;
  }

  #changeState(runHandlers: () => void): void {
    adaptNativeMethods();
    this.#storage.isChanging = true;
    try {
      const { code } = this.#active;
      withLimitsOf(code, () => withPatchedGlobals(code.kind, runHandlers));
    } catch (error) {
      this.#transactions.abandonSlot();
      throw error;
    }
    this.#storage.isChanging = false;
    this.releases.slotChecksum = this.#transactions.checksum;
  }

  get lastBatchCommands(): number {
    return this.#commands.callCount - this.#commands.refusedCount;
  }

  endSlot(slot: SlotContext): void {
    this.#commands.endSlot();
    this.#alarms.update(slot.timeMs);
    if (this.#store !== undefined) this.#storage.commit(slot);
  }

  takeNotes(): SlotNotes | undefined {
    return this.calls.takeNotes();
  }

  // ---- pending work

  wakeAtMs(): number | undefined {
    const mayRun = this.#storage.isReadable && this.#active.isChosen;
    return mayRun ? this.work.nextTimer()?.dueAtMs : undefined;
  }

  sessionEnded(session: SessionId, slot: SlotContext): void {
    const { definition, isChosen } = this.#active;
    // Leave the call to the first release, as a timer.
    if (!isChosen)
      return this.work.put(new WorkItem(this.work.createSessionItem(session, slot.timeMs)));
    if (definition.sessionEnded !== undefined)
      this.#changeState(() => this.#commands.timers.endSession(session, slot));
  }

  /** A state on disk commits this with the next slot. A restart before that skips again. */
  slotSkipped(
    endedSessions: readonly SessionId[],
    slot: SlotContext,
    commands?: readonly Uint8Array[],
  ): void {
    const { definition, isChosen } = this.#active;
    const hasHook = !isChosen || definition.sessionEnded !== undefined;
    this.work.setMemoryLimit(slot.memoryBytesMax);
    const wouldRunTimers = isChosen; // No timer runs before the group's first release.
    const blocksLater = isChosen && commands !== undefined;
    this.#commands.timers.skip(hasHook ? endedSessions : [], slot, { blocksLater, wouldRunTimers });
    if (blocksLater) this.#commands.block(commands, slot);
    this.#slot = slot.slot;
    this.#alarms.update(slot.timeMs);
    this.work.listener?.onSlotSkipped?.();
  }

  timeReset(previousTimeMs: number, { timeMs }: SlotContext): void {
    this.work.shiftTimers(timeMs - previousTimeMs);
  }

  sessionRefusal(): RslError | undefined {
    const count = this.work.timers.get(sessionHook)?.setAside ?? 0;
    const { drainLimits, waitingSessionCount } = this.work;
    if (count >= drainLimits.headroom.count) return tooManyFailedSessionsError(count);
    return waitingSessionCount < drainLimits.headroom.count
      ? undefined
      : tooManyWaitingSessionsError(waitingSessionCount);
  }

  runEffects(replica: EffectReplica, options: RunEffectsOptions): EffectRunner {
    const { work } = this;
    if (work.listener !== undefined)
      throw new InvalidOptionError('replica', 'already runs the effects of this instance');
    const commands = this.commands({
      propose: (call, callOptions) => replica.propose(new FollowUp(call), callOptions),
    });
    const { effects = {} } = this.#active.own.definition;
    const release = this.#active;
    const holdsEffects = this.#alarms instanceof HoldAlarms;
    const machine = { work, commands, effects, release, holdsEffects };
    return new LeaderEffectRunner(replica, machine, options);
  }

  setAside(replica: FailedWorkReplica): SetAside {
    return createSetAside(replica, () => this.work);
  }

  failingEffects(replica: FailedWorkReplica): FailingEffects {
    return createFailingEffects(replica, this.work);
  }

  unblock(replica: FailedWorkReplica, name: string): Promise<LiftedBlock[]> {
    return unblock(replica, this.work, name);
  }

  backlogs(): Backlogs {
    return this.work.describe();
  }

  get alarms(): readonly Alarm[] {
    return this.#alarms.list;
  }

  // ---- queries

  queries(replica: Reader): object {
    if (typeof replica !== 'object' || replica === null)
      throw new InvalidOptionError('replica', 'expected a replica');
    // Any other state machine may be a wrapper around this instance.
    const running = replica.internals?.stateMachine;
    if (running instanceof RunningMachine && running !== this) throw otherInstanceError();
    return this.#queries.functionsFor(replica);
  }

  get queryTimeoutMs(): number {
    return this.#active.timeLimit.limitMs;
  }

  queryRole(query: Uint8Array): Role | undefined {
    const { definition, queries } = this.#active;
    return definition.roles && queries.find(callNameOf(query))?.role;
  }

  queryName(query: Uint8Array): string {
    return callNameOf(query);
  }

  query(bytes: Uint8Array): Uint8Array {
    return this.#queries.query(bytes);
  }

  queryNow(call: Invocation): unknown {
    return this.#queries.queryNow(call);
  }

  runResent(queryAt: (index: number) => ResentQuery | undefined): (() => Uint8Array)[] {
    return this.#queries.runResent(queryAt);
  }

  // ---- snapshots

  save(_version: number, heap?: Heap): ReturnType<StateMachine['save']> {
    const header = { version: this.releases.stateVersion, slot: this.#slot };
    return this.#storage.save(header, heap, () => this.releases.findDeletedFields());
  }

  async load(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const { deletedFields, slot = this.#slot, version } = await this.#storage.load(chunks);
    this.#slot = slot;
    this.#lastBatchSlot = 0;
    this.releases.stateVersion = version;
    this.releases.loadedDeletions = deletedFields;
    const { state } = this.#active.own.definition;
    if (version === noState && typeof state === 'function')
      this.#tracker?.replace(createInitialState(state));
    this.#alarms.update();
  }
}

const missingStoreError = (): Error =>
  new InvalidOptionError('store', "expected a function that creates this replica's store");

const reusedInstanceError = (slot: Slot): Error =>
  new RslError(
    'RSL_INVALID_MACHINE',
    `this instance of the machine has already executed slot ${slot}, so another replica uses or ` +
      'has used it. Call create() for each start of each replica',
  );

const otherInstanceError = (): Error =>
  new InvalidOptionError(
    'replica',
    'runs another instance of the machine, so queries would not see its commands. Call queries() ' +
      'on the instance that was passed to startReplica',
  );
