/**
 * Runs a machine's definition as the byte-level `StateMachine` of one replica. Each command in a
 * batch is either a single call of a handler or a *multicall*, which holds many calls.
 */
import { contractsEnabled } from '@rsl/contracts';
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
import { applicationVersionMax, checkInteger, type MulticallTarget } from '@rsl/core/internal';
import { coreModuleUrl } from '@rsl/core/protocol';
import { packTokensIntoScratch } from '../values/tokens.ts';
import { copyValue } from '../values/value-codec.ts';
import { type CoalescedCalls, isMulticall, refusedLabel } from '../multicalls/multicall-format.ts';
import { MulticallResults } from '../multicalls/multicall-results.ts';
import { CallCoalescer } from '../multicalls/call-coalescer.ts';
import { ActiveRelease } from '../releases/active-release.ts';
import { callNameOf, handlerOfCall } from '../codec/call-format.ts';
import { callsByName, checkCommandOptions, consistencyOf } from '../definition/calls.ts';
import {
  pushBacklogFull,
  pushDecodeError,
  pushException,
  pushRefusal,
  pushResultsFull,
} from './command-errors.ts';
import { createCommandContext, createHookContext } from './context.ts';
import type { QueryCallOptions } from '../definition/definition.ts';
import { enterHandler } from './determinism.ts';
import { checkArgument, type Handler } from '../definition/handler-table.ts';
import { checkRepeatable, createInitialState, createObject, editState } from './initial-state.ts';
import {
  applicationErrorOf,
  type ErrorFields,
  type Invocation,
  MachineCodec,
  resultKinds,
  withoutErrorData,
} from '../codec/machine-codec.ts';
import { MachineReleases, noState } from '../releases/machine-releases.ts';
import { refusalName } from '../codec/refusals.ts';
import { type ReleaseCopies, versionOf } from '../releases/release-copies.ts';
import type { RemoteValidator } from '../codec/remote-validator.ts';
import { ResultMeter, slotFull } from './result-meter.ts';
import { ReadSets } from '../state/read-sets.ts';
import { Tracker } from '../state/tracker.ts';
import { StoreTransactions, type Transactions } from '../state/transactions.ts';
import { copyOf } from '../state/view.ts';
import { incompleteHistory, StateStorage } from '../storage/state-storage.ts';
import { checkStore, type Store } from '../storage/store.ts';
import { checkSynchronous } from '../definition/synchronous.ts';
import { TransactionRunner } from './transaction-runner.ts';
import {
  type EffectReplica,
  type EffectRunner,
  LeaderEffectRunner,
  type RunEffectsOptions,
} from '../work/effect-runner.ts';
import { tooManyFailedSessionsError } from '../work/limits.ts';
import { PendingWork, sessionHook } from '../work/pending-work.ts';
import { createSetAside, type SetAside, type SetAsideReplica } from '../work/set-aside.ts';
import { type Origin, StagedWork } from '../work/staged-work.ts';
import { TimerRunner } from '../work/timer-runner.ts';
import { WorkAlarms } from '../work/work-alarms.ts';
import { FollowUp, isFollowUp, isReport, Report } from '../work/work-commands.ts';
import { createItem } from '../work/work-item.ts';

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
  readonly releases: MachineReleases;
  readonly changes: ReadSets;
  readonly work = new PendingWork();
  /** These two are defined only for a state on disk. */
  declare readonly open?: () => Promise<StoredPosition>;
  declare readonly close?: () => Promise<void>;
  readonly #active: ActiveRelease;
  readonly #validator: RemoteValidator;
  readonly #timers: TimerRunner;
  readonly #alarms: WorkAlarms;
  readonly #storage: StateStorage;
  readonly #state: Transactions;
  readonly #transactions: TransactionRunner;
  readonly #meter = new ResultMeter();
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
  /** How many calls have run, and how many sessions have ended, in the current slot. */
  #callCount = 0;
  #endedSessionCount = 0;
  /**
   * True while commands or a hook change the state. It stays true if an exception
   * interrupts the change and stops the replica.
   */
  #isMutatingState = false;

  constructor(copies: ReleaseCopies, options: { checks?: boolean; store?: () => unknown }) {
    const active = (this.#active = new ActiveRelease(copies));
    const { state } = active.definition;
    const { checks: isChecked = contractsEnabled || !active.own.isCopy, store } = options;
    const { work } = this;
    this.version = versionOf(active.definition);
    const codec = (this.codec = new MachineCodec(active));
    this.#validator = codec.validator as RemoteValidator;
    const changes = (this.changes = new ReadSets({ isTracked: typeof state === 'function' }));
    work.setDefinition(active.definition);
    this.#alarms = new WorkAlarms(work);
    if (typeof state === 'function') {
      if (store !== undefined) throw new InvalidOptionError('store', 'needs `state: onDisk()`');
      const initial = createInitialState(state);
      this.#state = this.#tracker = new Tracker(initial, changes);
      checkRepeatable(initial, state);
    } else {
      if (typeof store !== 'function') throw missingStoreError();
      const created = (this.#store = checkStore(createObject('store', store)));
      this.#state = new StoreTransactions(created);
      this.open = () => this.#open(created);
      this.close = () => this.#storage.close();
    }
    const mapStack = (exception: unknown): void => this.#mapStack(exception);
    const transactions = new TransactionRunner(this.#state, new StagedWork(work), mapStack);
    this.#transactions = transactions;
    this.#timers = new TimerRunner(work, transactions, {
      command: (stateNow, { args, name }, batch) =>
        checkSynchronous(name, this.#runCommand(active.commands.get(name), stateNow, args, batch)),
      sessionEnded: (stateNow, session, slot) => this.#callSessionEnded(stateNow, session, slot),
    });
    const tracker = this.#tracker;
    this.#storage = new StateStorage(isChecked, { work, tracker, store: this.#store });
    const parts = { active, changes, codec, isChecked, tracker, transactions, work };
    this.releases = new MachineReleases(parts);
  }

  get state(): unknown {
    return this.#store ?? this.#state.read(copyOf);
  }

  /** Nobody looks at the stack of an ApplicationError, and reading it is slow. */
  #mapStack(exception: unknown): void {
    const { code } = this.#active;
    if (code.isCopy && applicationErrorOf(exception) === undefined) code.mapStack?.(exception);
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

  async #open(store: Store): Promise<StoredPosition> {
    const { slot, version, history } = { ...(await store.open()) };
    checkInteger('open().slot', slot, 0, Number.MAX_SAFE_INTEGER);
    checkInteger('open().version', version, 1, applicationVersionMax);
    this.releases.stateVersion = version;
    this.#slot = slot;
    this.#lastBatchSlot = 0;
    // An interrupted `load` may have deleted any part of the work. The next load replaces it all.
    if (history !== incompleteHistory) this.work.readFrom(store.work.values());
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
        ? new CallCoalescer(proposer as unknown as MulticallTarget, this.codec, this.#active)
        : undefined;
    return callsByName(Object.keys(this.#active.own.definition.commands), (call, options) => {
      if (options === undefined) return coalescer?.add(call) ?? proposer.propose(call);
      try {
        checkCommandOptions(options);
      } catch (error) {
        return Promise.reject(error);
      }
      return proposer.propose(call, options);
    });
  }

  commandRole(command: Uint8Array): Role | undefined {
    const { commands, definition } = this.#active;
    if (definition.roles === undefined) return undefined; // Avoid decoding the name.
    if (!isMulticall(command, 0, command.length)) return commands.find(callNameOf(command))?.role;
    const needsAdmin = this.#validator.handlersOf(command).some(({ role }) => role === 'admin');
    return needsAdmin ? 'admin' : undefined;
  }

  freesMemory(command: Uint8Array): boolean {
    if (isMulticall(command, 0, command.length))
      return this.#validator.handlersOf(command).every(({ freesMemory }) => freesMemory);
    // These two drain the pending effects.
    if (isReport(command, 0, command.length) || isFollowUp(command, 0, command.length)) return true;
    return this.#active.commands.findEncoded(command, 0, command.length)?.freesMemory === true;
  }

  execute(batch: Batch, results: BatchResults): void {
    if (batch.slot <= this.#lastBatchSlot) throw reusedInstanceError(batch.slot);
    this.#lastBatchSlot = batch.slot;
    if (batch.bytes.length > slowSlotBytes) batch.warnOfSlowExecution?.();
    this.#active.copies.onExecuting?.(batch.slot);
    this.#isMutatingState = true;
    this.#callCount = this.#endedSessionCount = 0;
    this.#meter.beginSlot(batch.memoryBytesMax);
    this.work.setMemoryLimit(batch.memoryBytesMax);
    // Without a replica, nothing switches to the release.
    if (this.#active.isChosen) this.releases.stateVersion ||= this.version;
    this.releases.guard(() => {
      if (this.#active.isChosen) this.#timers.runDue(batch);
      this.codec.failures.beginSlot();
      for (let i = 0, { count } = batch; i < count; i += 1) this.#executeCommand(batch, i, results);
    });
    this.#isMutatingState = false;
    this.releases.slotChecksum = this.#transactions.checksum;
    this.#slot = batch.slot;
  }

  get lastBatchCommands(): number {
    return this.#callCount;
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
    const handler = this.#active.commands.find(decoded.name);
    if (handler === undefined) return this.#refuseCall(decoded, results);
    const origin = decoded instanceof FollowUp ? 'follow-up' : 'call';
    const result = this.#executeCall(handler, decoded.args, batch, i, results, origin);
    if (result === callFailed) return;
    const { tokens } = this.#meter;
    if (!results.isWanted(i)) results.push(emptyBytes);
    else if (tokens !== undefined) results.push(packTokensIntoScratch(tokens));
    else results.push(this.codec.encodeResult(resultKinds.value, result));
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
    const handler = this.#active.commands.find(name);
    for (const args of values) {
      if (handler === undefined) {
        this.#refuseCall({ name }, results);
        continue;
      }
      const result = this.#executeCall(handler, args, batch, i, results);
      if (result !== callFailed) results.pushValue(result, this.#meter);
      batch.warnIfSlow?.();
    }
  }

  /** Any other name than that of a refusal was proposed as raw bytes, which nothing checks. */
  #refuseCall({ args, name }: Invocation, results: BatchResults): void {
    this.#callCount += 1;
    const message = `the group's release has no command named ${name.slice(0, 100)}`;
    pushRefusal(name === refusalName ? args : { message }, this.codec, results);
  }

  /**
   * Runs a handler for command `i` of the batch, and returns its result. If the handler throws,
   * undoes its changes, pushes the error to `results` and returns `callFailed`. So it does if the
   * result is too large.
   */
  #executeCall(
    handler: Handler,
    args: unknown,
    batch: Batch,
    i: number,
    results: BatchResults,
    origin: Origin = 'call',
  ) {
    if (this.#meter.isRefused(handler)) {
      this.#callCount += 1;
      pushResultsFull(batch, this.codec, results);
      return callFailed;
    }
    const state = this.#transactions.begin(origin, batch);
    try {
      const result = checkSynchronous(
        handler.name,
        this.#runCommand(handler, state, args, batch, i),
      );
      this.#transactions.commit(this.#meter.addResult(handler, result));
      return result;
    } catch (exception) {
      // Encode an ApplicationError first, because its data may be a part of the state.
      const refusal = this.#encodeApplicationError(handler, exception, results.isWanted(i));
      this.#transactions.rollBack(exception);
      const { fullBacklog } = this.#transactions.staged;
      if (fullBacklog !== undefined) pushBacklogFull(fullBacklog, this.codec, results);
      else if (exception === slotFull) pushResultsFull(batch, this.codec, results);
      else if (refusal === undefined)
        pushException(exception, handler.name, batch.slot, this.codec, results);
      else {
        results.recordError(refusal.code);
        results.push(refusal.bytes);
      }
      return callFailed;
    }
  }

  /** If `exception` is an ApplicationError, returns its code and the command's result. */
  #encodeApplicationError(handler: Handler, exception: unknown, isWanted: boolean) {
    const thrown = applicationErrorOf(exception);
    if (thrown === undefined) return undefined;
    const fields = this.#meter.addError(handler, thrown);
    const kind = resultKinds.applicationError;
    return {
      code: fields.code,
      bytes: isWanted ? this.codec.encodeResult(kind, fields) : emptyBytes,
    };
  }

  /** `i` is the command's index in the batch, or undefined for a timer. */
  #runCommand(handler: Handler, state: object, args: unknown, batch: Batch, i?: number): unknown {
    const offset = this.#callCount;
    this.#callCount += 1;
    handler.lastSlot = batch.slot;
    enterHandler(handler.name, batch, offset);
    // Do not create an unused context, which often takes longer than running the handler.
    if (handler.ignoresContext) return (handler.run as ContextFreeHandler)(state, args);
    const session = i === undefined ? undefined : batch.session(i);
    const services = this.#transactions.staged.servicesOf(this.#active.definition);
    return handler.run(state, args, createCommandContext(batch, services, offset, session));
  }

  endSlot(slot: SlotContext): void {
    this.#meter.endSlot();
    this.#transactions.endSlot();
    this.#alarms.update(slot.timeMs);
    if (this.#store !== undefined) this.#storage.commit(slot);
    this.#active.copies.onExecuting?.(0);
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
      return this.work.put(createItem(this.work.createSessionItem(session, slot.timeMs)));
    if (definition.sessionEnded === undefined) return;
    this.#isMutatingState = true;
    this.releases.guard(() => this.#timers.endSession(session, slot));
    this.#isMutatingState = false;
    this.releases.slotChecksum = this.#transactions.checksum;
  }

  #callSessionEnded(state: object, session: SessionId, slot: SlotContext): void {
    const { definition } = this.#active;
    const context = createHookContext(slot, this.#transactions.staged.servicesOf(definition));
    this.releases.lastSlots.set('the hook sessionEnded', slot.slot);
    // Commands use the streams from 0 on, and migrations the even negative ones.
    enterHandler(sessionHook, slot, 1 - 2 * (this.#endedSessionCount += 1));
    checkSynchronous(sessionHook, definition.sessionEnded?.(state, session, context));
  }

  /** A state on disk commits this with the next slot. A restart before that skips again. */
  slotSkipped(endedSessions: readonly SessionId[], slot: SlotContext): void {
    const { definition, isChosen } = this.#active;
    const hasHook = !isChosen || definition.sessionEnded !== undefined;
    this.work.setMemoryLimit(slot.memoryBytesMax);
    const wouldRunTimers = isChosen; // No timer runs before the group's first release.
    this.#timers.skip(hasHook ? endedSessions : [], wouldRunTimers, slot);
    this.#slot = slot.slot;
    this.#alarms.update(slot.timeMs);
  }

  timeReset(previousTimeMs: number, { timeMs }: SlotContext): void {
    this.work.shiftTimers(timeMs - previousTimeMs);
  }

  sessionRefusal(): RslError | undefined {
    const count = this.work.timers.get(sessionHook)?.setAside ?? 0;
    return count < this.work.drainLimits.headroom.count
      ? undefined
      : tooManyFailedSessionsError(count);
  }

  runEffects(replica: EffectReplica, options: RunEffectsOptions): EffectRunner {
    const { work } = this;
    if (work.listener !== undefined)
      throw new InvalidOptionError('replica', 'already runs the effects of this instance');
    const commands = this.commands({
      propose: (call, callOptions) => replica.propose(new FollowUp(call), callOptions),
    });
    const { effects = {} } = this.#active.own.definition;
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
      const handler = this.#active.queries.find(name);
      if (handler !== undefined) checkArgument(handler, args);
      const call = { name, args: copyValue(args, 'args') };
      await replica.barrier(level, callOptions);
      // The caller gets a copy, so that it can neither change the state nor see it change.
      return this.#runQuery(call, (result) => copyValue(result, 'result'));
    };
    return callsByName(Object.keys(this.#active.own.definition.queries ?? {}), invoke);
  }

  queryRole(query: Uint8Array): Role | undefined {
    const { definition, queries } = this.#active;
    return definition.roles && queries.find(callNameOf(query))?.role;
  }

  query(bytes: Uint8Array): Uint8Array {
    const handler = handlerOfCall(this.#active.queries, bytes);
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
    const run = this.#active.queries.get(name).run as ContextFreeHandler;
    this.#storage.checkReadable();
    // Do not expose a partly updated state. While the query was waiting to run, a slot may have
    // failed partway through.
    if (this.#isMutatingState)
      throw new QueryFailedError('the replica has stopped in the middle of a slot; use another');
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
    this.#mapStack(cause);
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
    return this.#storage.save({ version: this.releases.stateVersion, slot: this.#slot }, heap);
  }

  async load(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const { slot = this.#slot, version } = await this.#storage.load(chunks);
    this.#slot = slot;
    this.#isMutatingState = false;
    this.#lastBatchSlot = 0;
    this.releases.stateVersion = version;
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

function textOf(exception: unknown): string {
  try {
    return String(exception);
  } catch {
    return 'a value that cannot be printed';
  }
}
