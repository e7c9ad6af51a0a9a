/**
 * Runs a machine's definition as the byte-level `StateMachine` of one replica. Each command in a
 * batch is either a single call of a handler or a *multicall*, which holds many calls.
 */
import {
  type Alarm,
  ApplicationError,
  type Backlogs,
  type Batch,
  type BatchResults,
  type Heap,
  InvalidOptionError,
  QueryFailedError,
  type Replica,
  type Role,
  RslError,
  type SessionId,
  type Slot,
  type SlotContext,
  type StateMachine,
  type StoredPosition,
} from '@rsl/core';
import { type MulticallTarget, checkInteger } from '@rsl/core/internal';
import { coreModuleUrl } from '@rsl/core/protocol';
import { copyValue } from './values/value-codec.ts';
import { type CoalescedCalls, isMulticall, refusedLabel } from './multicalls/multicall-format.ts';
import { MulticallResults } from './multicalls/multicall-results.ts';
import { CallCoalescer } from './multicalls/call-coalescer.ts';
import { callNameOf, handlerOfCall } from './call-format.ts';
import { callsByName, checkCommandOptions, consistencyOf } from './calls.ts';
import {
  encodeApplicationError,
  pushBacklogFull,
  pushDecodeError,
  pushException,
  pushNotActive,
  stopOnException,
} from './command-errors.ts';
import { createCommandContext, createHookContext } from './context.ts';
import type { AnyDefinition, QueryCallOptions } from './definition.ts';
import { runDeterministically } from './determinism.ts';
import { checkArgument, type Handler, HandlerTable } from './handler-table.ts';
import {
  checkChangedInPlace,
  checkRepeatable,
  createState,
  createStore,
  editState,
} from './initial-state.ts';
import {
  applicationErrorOf,
  type ErrorFields,
  type Invocation,
  MachineCodec,
  resultKinds,
  withoutErrorData,
} from './machine-codec.ts';
import { notActiveError } from './release/active-features.ts';
import { MachineRelease } from './release/machine-release.ts';
import { missingCodeError, sessionHookEntry } from './release/manifest.ts';
import type { RemoteValidator } from './remote-validator.ts';
import { ReadSets } from './state/read-sets.ts';
import { Tracker } from './state/tracker.ts';
import { StoreTransactions, type Transactions } from './state/transactions.ts';
import { copyOf } from './state/view.ts';
import { incompleteHistory, StateStorage } from './storage/state-storage.ts';
import { checkSynchronous } from './synchronous.ts';
import { TransactionRunner } from './transaction-runner.ts';
import {
  type EffectReplica,
  type EffectRunner,
  LeaderEffectRunner,
  type RunEffectsOptions,
} from './work/effect-runner.ts';
import { headroom, tooManyFailedSessionsError } from './work/limits.ts';
import { PendingWork, sessionHook } from './work/pending-work.ts';
import { createSetAside, type SetAside, type SetAsideReplica } from './work/set-aside.ts';
import { type Origin, StagedWork } from './work/staged-work.ts';
import { TimerRunner } from './work/timer-runner.ts';
import { WorkAlarms } from './work/work-alarms.ts';
import { FollowUp, isFollowUp, isReport, Report } from './work/work-commands.ts';

type ContextFreeHandler = (state: unknown, args: unknown) => unknown;

/** Decoding a larger slot can take longer than a heartbeat interval. */
const slowSlotBytes = 128 * 1024;
const callFailed = Symbol('call failed');
const emptyBytes = new Uint8Array(0);

export class RunningMachine implements StateMachine {
  /** Identifies the copy of @rsl/core that created this machine. */
  readonly coreModuleUrl = coreModuleUrl;
  readonly version: number;
  readonly codec: MachineCodec;
  readonly release: MachineRelease;
  readonly changes: ReadSets;
  readonly work: PendingWork;
  /** Defined only if the definition has `open`, which means that the state is stored on disk. */
  declare readonly open?: () => Promise<StoredPosition>;
  /** Defined only if the definition has `close`. */
  declare readonly close?: () => Promise<void>;
  /**
   * These two methods return the role that a client needs for a call. They exist only if the
   * definition has `roles`, because they decode each call's name an extra time.
   */
  declare readonly commandRole?: (command: Uint8Array) => Role | undefined;
  declare readonly queryRole?: (query: Uint8Array) => Role | undefined;
  readonly #definition: AnyDefinition;
  readonly #commands: HandlerTable;
  readonly #queries: HandlerTable;
  /** True if clocks and random sources throw in commands and hooks. */
  readonly #isChecked: boolean;
  readonly #validator: RemoteValidator;
  readonly #timers: TimerRunner;
  readonly #alarms: WorkAlarms;
  readonly #storage: StateStorage;
  readonly #state: Transactions;
  readonly #transactions: TransactionRunner;
  /** Exactly one of these is defined: the owner of a state in memory, or a state on disk. */
  readonly #tracker: Tracker | undefined;
  readonly #store: object | undefined;
  /** The application version to which the state has been migrated. */
  #stateVersion = 1;
  /** True until the state that `state()` created has become the group's, or has been replaced. */
  #isInitialState = true;
  /** True for a copy on which an upgrade is tried. Its migrations are checked for determinism. */
  #isRehearsalCopy = false;
  /** The last slot that the machine has executed. */
  #slot: Slot = 0;
  /**
   * The slot of the last call to `execute`, used to detect a slot that executes twice. Reset to 0
   * by `open` and `load`, after which execution may resume at any slot.
   */
  #lastBatchSlot: Slot = 0;
  /** How many calls have run, and how many sessions have ended, in the current slot. */
  #callCount = 0;
  #endedSessionCount = 0;
  /**
   * True while commands or a hook change the state. It stays true if an exception
   * interrupts the change and stops the replica.
   */
  #isMutatingState = false;

  constructor(definition: AnyDefinition, isChecked: boolean) {
    this.#definition = definition;
    this.#isChecked = isChecked;
    this.version = definition.version ?? 1;
    this.#commands = new HandlerTable(definition, 'command');
    this.#queries = new HandlerTable(definition, 'query');
    this.release = new MachineRelease(this, definition, this.#commands);
    this.codec = new MachineCodec(this.#commands, this.release.active);
    this.#validator = this.codec.validator as RemoteValidator;
    this.changes = new ReadSets({ isTracked: definition.open === undefined });
    this.work = new PendingWork(definition);
    this.#alarms = new WorkAlarms(this.work);
    const { savepoints } = definition;
    if (savepoints === undefined) {
      const create = (): unknown => this.#runChecked('state', () => definition.state());
      const state = createState(create);
      this.#state = this.#tracker = new Tracker(state, this.changes);
      checkRepeatable(state, create);
    } else {
      // Opening a database may read the clock without affecting the replicated data.
      this.#store = createStore(() => definition.state());
      this.#state = new StoreTransactions(this.#store, savepoints);
    }
    this.#transactions = new TransactionRunner(this.#state, new StagedWork(definition, this.work));
    this.#timers = new TimerRunner(this.work, this.#transactions, {
      commandOf: (name, batch) => this.#timerCommandOf(name, batch),
      sessionEnded: (state, session, slot) => this.#callSessionEnded(state, session, slot),
    });
    const parts = { work: this.work, tracker: this.#tracker, store: this.#store };
    this.#storage = new StateStorage(definition, isChecked, parts);
    if (definition.open !== undefined) this.open = () => this.#open();
    if (definition.close !== undefined) this.close = () => this.#storage.close();
    if (Object.keys(definition.roles ?? {}).length === 0) return;
    this.queryRole = (query) => this.#queries.find(callNameOf(query))?.role;
    this.commandRole = (command) => {
      if (!isMulticall(command, 0, command.length))
        return this.#commands.find(callNameOf(command))?.role;
      const needsAdmin = this.#validator.handlersOf(command).some(({ role }) => role === 'admin');
      return needsAdmin ? 'admin' : undefined;
    };
  }

  get state(): unknown {
    return this.#store ?? this.#state.read(copyOf);
  }

  replaceState(edit: (state: unknown) => void): void {
    const { state } = this;
    edit(state);
    this.#tracker?.replace(state as object);
  }

  #runChecked<T>(name: string, run: () => T): T {
    return this.#isChecked ? runDeterministically(name, run) : run();
  }

  get stateVersion(): number {
    return this.#stateVersion;
  }

  createRehearsalCopy(): RunningMachine {
    const copy = new RunningMachine(this.#definition, false);
    copy.#isRehearsalCopy = true;
    return copy;
  }

  lastSlotsOfCommands(): ReadonlyMap<string, Slot> {
    return new Map(this.#commands.names.map((name) => [name, this.#commands.get(name).lastSlot]));
  }

  async editOffline(edit: (state: unknown) => unknown): Promise<void> {
    const state = this.state as object;
    await editState(state, edit);
    this.#tracker?.replace(state);
    this.#slot ||= 1; // Slot 0 would claim that the stored state is empty.
    // The next save must commit the edit, because `save` may see only committed changes.
    this.#storage.uncommittedPosition = { slot: this.#slot, version: this.#stateVersion };
  }

  async #open(): Promise<StoredPosition> {
    const position = { ...(await this.#definition.open?.(this.#store)) };
    const { slot = Number.NaN, version = Number.NaN, history } = position;
    checkInteger('open().slot', slot, 0, Number.MAX_SAFE_INTEGER);
    checkInteger('open().version', version, 1, this.version);
    this.#stateVersion = version;
    this.#slot = slot;
    this.#lastBatchSlot = 0;
    // An interrupted `load` may have deleted any part of the work. The next load replaces it all.
    if (history !== incompleteHistory && this.#definition.workStore !== undefined)
      this.work.readFrom(this.#definition.workStore(this.#store).values());
    this.#alarms.update();
    return { slot, version, history };
  }

  // ---- commands

  commands(proposer: Pick<Replica<Invocation, unknown>, 'propose'>): object {
    if (typeof proposer !== 'object' || proposer === null)
      throw new InvalidOptionError('proposer', 'expected a replica or a session');
    // Calls are coalesced only if `proposer` is a replica, and not if it is a session.
    const coalescer =
      'proposeMulticall' in proposer
        ? new CallCoalescer(proposer as unknown as MulticallTarget, this.codec, this.#commands)
        : undefined;
    return callsByName(this.#commands.names, (call, options) => {
      if (options === undefined) return coalescer?.add(call) ?? proposer.propose(call);
      try {
        checkCommandOptions(options);
      } catch (error) {
        return Promise.reject(error);
      }
      return proposer.propose(call, options);
    });
  }

  commandVersion(bytes: Uint8Array, start: number, end: number): number | undefined {
    // Only unknown names are refused here. The group's manifest says which commands are active.
    if (isMulticall(bytes, start, end) || isReport(bytes, start, end)) return 1;
    if (isFollowUp(bytes, start, end)) return 1;
    return this.#commands.findEncoded(bytes, start, end) && 1;
  }

  freesMemory(command: Uint8Array): boolean {
    if (isMulticall(command, 0, command.length))
      return this.#validator.handlersOf(command).every(({ freesMemory }) => freesMemory);
    // These two drain the pending effects.
    if (isReport(command, 0, command.length) || isFollowUp(command, 0, command.length)) return true;
    return this.#commands.findEncoded(command, 0, command.length)?.freesMemory === true;
  }

  execute(batch: Batch, results: BatchResults): void {
    if (batch.slot <= this.#lastBatchSlot) throw reusedInstanceError(batch.slot);
    this.#lastBatchSlot = batch.slot;
    if (batch.bytes.length > slowSlotBytes) batch.warnOfSlowExecution?.();
    this.#isMutatingState = true;
    this.#callCount = this.#endedSessionCount = 0;
    // Timers wait for the slot after a migration, because a skip could not foresee those it adds.
    const runsTimers = this.#stateVersion === batch.version;
    this.#migrate(batch);
    if (runsTimers) this.#timers.runDue(batch);
    const { count } = batch;
    this.codec.failures.beginSlot();
    for (let i = 0; i < count; i += 1) this.#executeCommand(batch, i, results);
    this.#isMutatingState = false;
    this.#slot = batch.slot;
  }

  get lastBatchCommands(): number {
    return this.#callCount;
  }

  #migrate(slot: SlotContext): void {
    while (this.#stateVersion < slot.version) {
      const version = this.#stateVersion + 1;
      stopOnException(`the migration to version ${version}`, slot.slot, () =>
        this.#runMigration(version, slot),
      );
      this.#stateVersion = version;
    }
    if (this.#isInitialState) this.#isInitialState = !this.release.tryConformInitialState();
  }

  #runMigration(version: number, slot: SlotContext): void {
    const migration = this.#definition.migrate?.[version];
    if (migration === undefined) return;
    this.release.lastSlots.set(`migration ${version}`, slot.slot);
    const context = createHookContext(slot, this.#transactions.staged.services, 'migrate', version);
    this.#transactions.run('migration', slot, (state) => {
      const run = (): unknown => migration.call(this.#definition, state, context);
      const isChecked = this.#isChecked || this.#isRehearsalCopy;
      const result = isChecked ? runDeterministically('migrate', run) : run();
      checkChangedInPlace(`migrate.${version}`, state, checkSynchronous('migrate', result));
    });
  }

  #executeCommand(batch: Batch, i: number, results: BatchResults): void {
    let decoded: Invocation | CoalescedCalls | Report;
    try {
      decoded = this.#decodeCommand(batch.bytes, batch.start(i), batch.end(i));
    } catch (exception) {
      return this.#failUndecodable(exception, results);
    }
    if (Array.isArray(decoded)) return this.#executeMulticall(decoded, batch, i, results);
    if (decoded instanceof Report) {
      this.#callCount += 1;
      const applied = decoded.updates.filter((update) => this.work.apply(update, batch.timeMs));
      return results.push(this.codec.encodeResult(resultKinds.value, applied.length));
    }
    const handler = this.#activeHandlerOf(decoded.name, batch);
    if (handler === undefined) return this.#refuseCall(decoded.name, results);
    const origin = decoded instanceof FollowUp ? 'follow-up' : 'call';
    const result = this.#executeCall(handler, decoded.args, batch, i, results, origin);
    if (result === callFailed) return;
    const isWanted = results.isWanted(i);
    results.push(isWanted ? this.codec.encodeResult(resultKinds.value, result) : emptyBytes);
  }

  #decodeCommand(bytes: Uint8Array, start: number, end: number) {
    return (
      this.#validator.validated.take(bytes, start, end) ?? this.codec.decodeAny(bytes, start, end)
    );
  }

  #failUndecodable(exception: unknown, results: BatchResults): void {
    this.#callCount += 1;
    pushDecodeError(exception, this.codec, results);
  }

  #executeMulticall(
    calls: CoalescedCalls,
    batch: Batch,
    i: number,
    batchResults: BatchResults,
  ): void {
    const position = { i, slot: batch.slot, offset: this.#callCount };
    const results = new MulticallResults(this.codec, batchResults, position);
    for (const { isUndecodable, label, values } of calls) {
      if (isUndecodable) this.#failUndecodable(values[0], results);
      else if (label === refusedLabel) {
        this.#callCount += values.length;
        for (const code of values) results.pushRefusal(typeof code === 'string' ? code : '');
      } else this.#executeCalls(label, values, batch, i, results);
    }
    results.end();
  }

  /** Runs the command `name` once for each of `values`. */
  #executeCalls(
    name: string,
    values: readonly unknown[],
    batch: Batch,
    i: number,
    results: MulticallResults,
  ): void {
    const handler = this.#activeHandlerOf(name, batch);
    for (const args of values) {
      if (handler === undefined) {
        this.#refuseCall(name, results);
        continue;
      }
      const result = this.#executeCall(handler, args, batch, i, results);
      if (result !== callFailed) results.pushValue(result);
    }
  }

  /** Returns undefined if the group lacks the command. Throws if only this code lacks it. */
  #activeHandlerOf(name: string, { slot }: Batch): Handler | undefined {
    const handler = this.#commands.find(name);
    if (handler === undefined && this.release.active.has(`command ${name}`))
      throw missingCodeError(`slot ${slot}`, `command ${name.slice(0, 100)}`);
    if (handler?.isActive !== true) return undefined;
    handler.lastSlot = slot;
    return handler;
  }

  #refuseCall(name: string, results: BatchResults): void {
    this.#callCount += 1;
    pushNotActive(`command ${name.slice(0, 100)}`, this.codec, results);
  }

  /**
   * Runs a handler for command `i` of the batch, and returns its result. If the handler throws,
   * undoes its changes, pushes the error to `results` and returns `callFailed`.
   *
   * Do not encode the result inside this `try`. Replicas compare the errors caught here to detect
   * divergence. Only the replicas that need a result encode it, so only they would record an
   * encoding error, and the comparison would fail.
   */
  #executeCall(
    handler: Handler,
    args: unknown,
    batch: Batch,
    i: number,
    results: BatchResults,
    origin: Origin = 'call',
  ) {
    const state = this.#transactions.begin(origin, batch);
    try {
      const result = this.#runCommand(handler, state, args, batch, i);
      this.#transactions.commit(checkSynchronous(handler.name, result));
      return result;
    } catch (exception) {
      // Encode an ApplicationError first, because its data may be a part of the state.
      const refusal = encodeApplicationError(exception, results.isWanted(i), this.codec);
      this.#transactions.rollBack(exception);
      const { fullBacklog } = this.#transactions.staged;
      if (fullBacklog !== undefined) pushBacklogFull(fullBacklog, this.codec, results);
      else if (refusal === undefined)
        pushException(exception, handler.name, batch.slot, this.codec, results);
      else {
        results.recordError(refusal.code);
        results.push(refusal.bytes);
      }
      return callFailed;
    }
  }

  /** `i` is the command's index in the batch, or undefined for a timer. */
  #runCommand(handler: Handler, state: object, args: unknown, batch: Batch, i?: number): unknown {
    const offset = this.#callCount;
    this.#callCount += 1;
    // Do not create an unused context, which often takes longer than running the handler.
    if (handler.ignoresContext && !this.#isChecked)
      return (handler.run as ContextFreeHandler)(state, args);
    const session = i === undefined ? undefined : batch.session(i);
    const context = createCommandContext(
      batch,
      this.#transactions.staged.services,
      offset,
      session,
    );
    return this.#isChecked
      ? runDeterministically(`the command ${handler.name}`, () => handler.run(state, args, context))
      : handler.run(state, args, context);
  }

  endSlot(slot: SlotContext): void {
    this.release.slotChecksum = this.#transactions.endSlot();
    this.#alarms.update(slot.timeMs);
    if (this.#definition.commit !== undefined)
      stopOnException('the hook commit', slot.slot, () => this.#storage.commit(slot));
  }

  // ---- pending work

  wakeAtMs(): number | undefined {
    return this.#storage.isReadable ? this.work.nextTimer()?.dueAtMs : undefined;
  }

  #timerCommandOf(name: string, batch: Batch): (state: object, args: unknown) => void {
    const handler = this.#activeHandlerOf(name, batch);
    return (state, args) => {
      if (handler === undefined) throw notActiveError(`command ${name}`);
      checkSynchronous(name, this.#runCommand(handler, state, args, batch));
    };
  }

  sessionEnded(session: SessionId, slot: SlotContext): void {
    this.#isMutatingState = true;
    if (this.#hasSessionHook) this.#timers.endSession(session, slot);
    this.#isMutatingState = false;
  }

  get #hasSessionHook(): boolean {
    return this.#definition.sessionEnded !== undefined && this.release.active.has(sessionHookEntry);
  }

  #callSessionEnded(state: object, session: SessionId, slot: SlotContext): void {
    this.release.lastSlots.set(sessionHookEntry, slot.slot);
    const index = (this.#endedSessionCount += 1);
    const context = createHookContext(slot, this.#transactions.staged.services, sessionHook, index);
    const run = (): unknown => this.#definition.sessionEnded?.(state, session, context);
    checkSynchronous(sessionHook, this.#runChecked(sessionHook, run));
  }

  /** A state on disk commits this with the next slot. A restart before that skips again. */
  slotSkipped(endedSessions: readonly SessionId[], slot: SlotContext): void {
    const sessions = this.#hasSessionHook ? endedSessions : [];
    const wouldRunTimers = this.#stateVersion === slot.version;
    this.#timers.skip(sessions, wouldRunTimers, slot);
    this.#slot = slot.slot;
    this.#alarms.update(slot.timeMs);
  }

  timeReset(previousTimeMs: number, { timeMs }: SlotContext): void {
    this.work.shiftTimers(timeMs - previousTimeMs);
  }

  sessionRefusal(): RslError | undefined {
    const count = this.work.timers.get(sessionHook)?.setAside ?? 0;
    return count < headroom.count ? undefined : tooManyFailedSessionsError(count);
  }

  runEffects(replica: EffectReplica, options: RunEffectsOptions): EffectRunner {
    const { work } = this;
    if (work.listener !== undefined)
      throw new InvalidOptionError('replica', 'already runs the effects of this instance');
    const commands = this.commands({
      propose: (call, callOptions) => replica.propose(new FollowUp(call), callOptions),
    });
    const { effects = {} } = this.#definition;
    return new LeaderEffectRunner(replica, { work, commands, effects }, options);
  }

  setAside(replica: SetAsideReplica): SetAside {
    return createSetAside(replica, () => this.work);
  }

  backlogs(): Backlogs {
    return this.work.describe();
  }

  get alarms(): readonly Alarm[] {
    return this.#alarms.list;
  }

  // ---- queries

  queries(replica: Pick<Replica, 'barrier'>): object {
    if (typeof replica !== 'object' || replica === null)
      throw new InvalidOptionError('replica', 'expected a replica');
    // Any other state machine may be a wrapper around this instance.
    const running: unknown = Reflect.get(replica, 'stateMachine');
    if (running instanceof RunningMachine && running !== this) throw otherInstanceError();
    const invoke = async ({ name, args }: Invocation, options: QueryCallOptions = {}) => {
      const level = consistencyOf(options);
      const { consistency: _, ...callOptions } = options;
      checkArgument(this.#queries.get(name), args);
      const call = { name, args: copyValue(args, 'args') };
      await replica.barrier(level, callOptions);
      // The caller gets a copy, so that it can neither change the state nor see it change.
      return this.#runQuery(call, (result) => copyValue(result, 'result'));
    };
    return callsByName(this.#queries.names, invoke);
  }

  query(bytes: Uint8Array): Uint8Array {
    const handler = handlerOfCall(this.#queries, bytes);
    const call = this.codec.decodeCommand(bytes);
    checkArgument(handler, call.args);
    try {
      return this.#runQuery(call, (result) => this.codec.encodeResult(resultKinds.value, result));
    } catch (error) {
      const fields = applicationErrorOf(error);
      if (fields === undefined) throw error;
      return this.codec.encodeResult(resultKinds.applicationError, fields);
    }
  }

  /** `detach` must turn the result into a value that holds no part of the state. */
  #runQuery<T>({ name, args }: Invocation, detach: (result: unknown) => T): T {
    const run = this.#queries.get(name).run as ContextFreeHandler;
    this.#storage.checkReadable();
    // Do not expose a partly updated state. While the query was waiting to run, a slot may have
    // failed partway through.
    if (this.#isMutatingState)
      throw new QueryFailedError('the replica has stopped in the middle of a slot; use another');
    // A new query may need the migrated state.
    if (this.#stateVersion < this.version && !this.release.active.has(`query ${name}`))
      throw notActiveError(`query ${name}`, `it still runs version ${this.#stateVersion}`);
    return this.#state.read((state) => {
      let result: unknown;
      try {
        result = checkSynchronous(name, run(state, args));
      } catch (cause) {
        throw this.#queryErrorOf(name, cause);
      }
      return detach(result);
    });
  }

  #queryErrorOf(query: string, cause: unknown): Error {
    const fields = applicationErrorOf(cause);
    if (fields === undefined)
      return new QueryFailedError(`the query ${query} threw ${textOf(cause)}`, { cause, query });
    const { code, message, data } = this.#copyError(fields);
    return new ApplicationError(code, message, data);
  }

  #copyError(fields: ErrorFields): ErrorFields {
    try {
      return { ...fields, data: copyValue(fields.data, 'error.data') };
    } catch (error) {
      return withoutErrorData(fields, (error as Error).message);
    }
  }

  // ---- snapshots

  save(_version: number, heap?: Heap): ReturnType<StateMachine['save']> {
    return this.#storage.save({ version: this.#stateVersion, slot: this.#slot }, heap);
  }

  async load(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const { slot = this.#slot, version } = await this.#storage.load(chunks);
    this.#slot = slot;
    this.#isMutatingState = false;
    this.#isInitialState = false;
    this.#lastBatchSlot = 0;
    this.#stateVersion = version;
    this.#alarms.update();
  }
}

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

function textOf(exception: unknown): string {
  try {
    return String(exception);
  } catch {
    return 'a value that cannot be printed';
  }
}
