/**
 * Runs a machine's definition as the byte-level `StateMachine` of one replica. Each command in a
 * batch is either a single call of a handler or a *multicall*, which holds many calls.
 */
import {
  ApplicationError,
  type Batch,
  type BatchResults,
  type EffectBacklog,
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
  StateMachineFailedError,
  type StoredPosition,
} from '@rsl/core';
import { type MulticallTarget, checkInteger } from '@rsl/core/internal';
import { coreModuleUrl } from '@rsl/core/protocol';
import { type ClassTable, UnknownClassError } from './values/class-table.ts';
import { copyValue } from './values/value-codec.ts';
import { estimateBacklog } from './backlog-estimate.ts';
import { type CoalescedCalls, isMulticall, refusedLabel } from './multicalls/multicall-format.ts';
import { MulticallResults } from './multicalls/multicall-results.ts';
import { CallCoalescer } from './multicalls/call-coalescer.ts';
import { callNameOf, handlerOfCall } from './call-format.ts';
import { callsByName, checkCommandOptions, consistencyOf } from './calls.ts';
import { MachineChangeFeed } from './change-feed.ts';
import { runDeterministically } from './checks/determinism.ts';
import { type MachineChecks, StateChangedError } from './checks/machine-checks.ts';
import type { SampledChecks } from './checks/sampled-checks.ts';
import {
  pushApplicationError,
  pushBacklogFull,
  pushDecodeError,
  pushException,
  pushNotActive,
  stopOnException,
} from './command-errors.ts';
import {
  type ContextServices,
  createCommandContext,
  createHookContext,
  type HookName,
} from './context.ts';
import type { AnyDefinition, MachineContext, QueryCallOptions } from './definition.ts';
import { Completion, FollowUp, isCompletion, isFollowUp } from './effects/effect-codec.ts';
import {
  type EffectReplica,
  type EffectRunner,
  LeaderEffectRunner,
  type RunEffectsOptions,
} from './effects/effect-runner.ts';
import { Outbox } from './effects/outbox.ts';
import { checkArgument, type Handler, HandlerTable } from './handler-table.ts';
import { checkChangedInPlace, createPlainState, createState, editState } from './initial-state.ts';
import {
  applicationErrorOf,
  type ErrorFields,
  type Invocation,
  MachineCodec,
  resultKinds,
  withoutErrorData,
} from './machine-codec.ts';
import { InactiveFeatureError, notActiveError } from './release/active-features.ts';
import { mixResult } from './release/checksums.ts';
import { MachineRelease } from './release/machine-release.ts';
import { missingCodeError } from './release/manifest.ts';
import type { RemoteValidator } from './remote-validator.ts';
import { StateStorage } from './storage/state-storage.ts';
import { checkSynchronous } from './synchronous.ts';

type HookContext = MachineContext<Record<string, unknown>>;
type ContextFreeHandler = (state: unknown, args: unknown) => unknown;

/** Decoding a larger slot can take longer than a heartbeat interval. */
const slowSlotBytes = 128 * 1024;
const callFailed = Symbol('call failed');
const emptyBytes = new Uint8Array(0);
const hookEntries = {
  beginSlot: 'hook beginSlot',
  endSlot: 'hook endSlot',
  sessionEnded: 'hook sessionEnded',
  timeReset: 'hook timeReset',
};

export class RunningMachine implements StateMachine {
  /** Identifies the copy of @rsl/core that created this machine. */
  readonly coreModuleUrl = coreModuleUrl;
  readonly version: number;
  readonly codec: MachineCodec;
  readonly release: MachineRelease;
  readonly changes: MachineChangeFeed;
  readonly outbox: Outbox;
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
  readonly #classes: ClassTable;
  readonly #commands: HandlerTable;
  readonly #queries: HandlerTable;
  /** The development checks, such as the one for determinism, if they are enabled. */
  readonly #checks: MachineChecks | undefined;
  /** The few checks that run while the development checks are off. */
  readonly #sampledChecks: SampledChecks | undefined;
  readonly #validator: RemoteValidator;
  readonly #services: ContextServices;
  readonly #storage: StateStorage;
  #state: object;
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

  constructor(
    definition: AnyDefinition,
    classes: ClassTable,
    checks: MachineChecks | undefined,
    sampledChecks: SampledChecks | undefined,
  ) {
    this.#definition = definition;
    this.#classes = classes;
    this.#checks = checks;
    this.#sampledChecks = sampledChecks;
    this.version = definition.version ?? 1;
    this.#commands = new HandlerTable(definition, 'command');
    this.#queries = new HandlerTable(definition, 'query');
    this.release = new MachineRelease(this, definition, classes, this.#commands);
    this.codec = new MachineCodec(classes, this.#commands, this.release.active);
    this.#validator = this.codec.validator as RemoteValidator;
    this.changes = new MachineChangeFeed(definition, this.codec);
    this.outbox = new Outbox(definition, classes, () => {
      if (!this.#isMutatingState) throw lateEffectError();
    });
    this.#services = { effects: this.outbox.recorders, markChanged: this.changes.markChanged };
    // If the state is on disk, run `state()` without the determinism check. Opening a database may
    // read the clock without affecting the replicated data.
    const create =
      checks === undefined || definition.open !== undefined
        ? () => definition.state()
        : () => runDeterministically('state', () => definition.state());
    const usesDefaultSave = definition.save === undefined;
    this.#state = usesDefaultSave ? createPlainState(create, classes) : createState(create);
    this.#storage = new StateStorage(definition, classes, checks !== undefined, {
      outbox: this.outbox,
      get: () => this.#state,
      set: (state) => (this.#state = state),
    });
    if (definition.open !== undefined) this.open = () => this.#open();
    if (definition.close !== undefined) this.close = () => this.#storage.close();
    const roles = new Map(Object.entries(definition.roles ?? {}));
    if (roles.size === 0) return;
    this.queryRole = (query) => roles.get(callNameOf(query));
    this.commandRole = (command) => {
      if (!isMulticall(command, 0, command.length)) return roles.get(callNameOf(command));
      const needsAdmin = this.#validator.handlersOf(command).some(({ role }) => role === 'admin');
      return needsAdmin ? 'admin' : undefined;
    };
  }

  get state(): unknown {
    return this.#state;
  }

  get stateVersion(): number {
    return this.#stateVersion;
  }

  createRehearsalCopy(): RunningMachine {
    const copy = new RunningMachine(this.#definition, this.#classes, undefined, undefined);
    copy.#isRehearsalCopy = true;
    return copy;
  }

  lastSlotsOfCommands(): ReadonlyMap<string, Slot> {
    return new Map(this.#commands.names.map((name) => [name, this.#commands.get(name).lastSlot]));
  }

  async editOffline(edit: (state: unknown) => unknown): Promise<void> {
    await editState(this.#state, edit);
    this.#slot ||= 1; // Slot 0 would claim that the stored state is empty.
    // The next save must commit the edit, because `save` may see only committed changes.
    this.#storage.uncommittedPosition = { slot: this.#slot, version: this.#stateVersion };
  }

  async #open(): Promise<StoredPosition> {
    const position = { ...(await this.#definition.open?.(this.#state)) };
    const { slot = Number.NaN, version = Number.NaN, history } = position;
    checkInteger('open().slot', slot, 0, Number.MAX_SAFE_INTEGER);
    checkInteger('open().version', version, 1, this.version);
    this.#stateVersion = version;
    this.#slot = slot;
    this.#lastBatchSlot = 0;
    const storedEffects = this.#definition.effectStore?.(this.#state).values() ?? [];
    this.outbox.load(storedEffects, { isStored: true });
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
      // Only the codec keeps an instance of an inactive class out of the log.
      if (options === undefined && this.release.active.areAllClassesActive)
        return coalescer?.add(call) ?? proposer.propose(call);
      try {
        if (options !== undefined) checkCommandOptions(options);
      } catch (error) {
        return Promise.reject(error);
      }
      return proposer.propose(call, options);
    });
  }

  commandVersion(bytes: Uint8Array, start: number, end: number): number | undefined {
    // Only unknown names are refused here. The group's manifest says which commands are active.
    if (isMulticall(bytes, start, end) || isCompletion(bytes, start, end)) return 1;
    if (isFollowUp(bytes, start, end)) return 1;
    return this.#commands.findEncoded(bytes, start, end) && 1;
  }

  freesMemory(command: Uint8Array): boolean {
    if (isMulticall(command, 0, command.length))
      return this.#validator.handlersOf(command).every(({ freesMemory }) => freesMemory);
    if (isCompletion(command, 0, command.length)) return true;
    if (isFollowUp(command, 0, command.length))
      return this.codec.decodeCommands(command).some((c) => this.#commands.get(c.name).freesMemory);
    return this.#commands.findEncoded(command, 0, command.length)?.freesMemory === true;
  }

  execute(batch: Batch, results: BatchResults): void {
    if (batch.slot <= this.#lastBatchSlot) throw reusedInstanceError(batch.slot);
    this.#lastBatchSlot = batch.slot;
    if (batch.bytes.length > slowSlotBytes) batch.warnOfSlowExecution?.();
    this.#migrate(batch);
    this.#runHook('beginSlot', batch, /* index */ 0, this.#definition.beginSlot);
    this.#isMutatingState = true;
    const { count } = batch;
    this.#callCount = 0;
    this.release.resultsChecksum = 0;
    this.codec.failures.beginSlot();
    for (let i = 0; i < count; i += 1) this.#executeCommand(batch, i, results);
    this.#isMutatingState = false;
    this.#slot = batch.slot;
    this.#endedSessionCount = 0;
  }

  get lastBatchCommands(): number {
    return this.#callCount;
  }

  #migrate(slot: SlotContext): void {
    while (this.#stateVersion < slot.version) {
      const version = this.#stateVersion + 1;
      this.#runHook('migrate', slot, version, this.#definition.migrate?.[version]);
      this.#stateVersion = version;
      this.changes.markChanged();
    }
    if (this.#isInitialState) this.#isInitialState = !this.release.tryConformInitialState();
  }

  /** Runs `hook` if the group has it. `index` distinguishes repeated calls within one slot. */
  #runHook(
    name: HookName,
    slot: SlotContext,
    index: number,
    hook: ((state: unknown, context: HookContext & StoredPosition) => unknown) | undefined,
  ): void {
    const { inactiveHooks, lastSlots } = this.release;
    if (hook === undefined || inactiveHooks.includes(name)) return;
    lastSlots.set(name === 'migrate' ? `migration ${index}` : hookEntries[name], slot.slot);
    const context = createHookContext(slot, this.#services, name, index);
    const run = (): unknown => hook.call(this.#definition, this.#state, context);
    this.#isMutatingState = true;
    const isChecked = this.#checks !== undefined || (this.#isRehearsalCopy && name === 'migrate');
    const result = stopOnException(name === 'migrate' ? index : name, slot.slot, () =>
      checkSynchronous(name, isChecked ? runDeterministically(name, run) : run()),
    );
    if (name === 'migrate') checkChangedInPlace(`migrate.${index}`, this.#state, result);
    if (this.outbox.hasStaged) this.outbox.commitStaged(null, slot);
    this.#isMutatingState = false;
  }

  #executeCommand(batch: Batch, i: number, results: BatchResults): void {
    let decoded: Invocation | CoalescedCalls | Completion;
    try {
      decoded = this.#decodeCommand(batch.bytes, batch.start(i), batch.end(i));
    } catch (exception) {
      return this.#failUndecodable(exception, batch, results);
    }
    if (Array.isArray(decoded)) return this.#executeMulticall(decoded, batch, i, results);
    if (decoded instanceof Completion) {
      this.#callCount += 1;
      this.outbox.complete(decoded.keys);
      return results.push(emptyBytes);
    }
    const handler = this.#activeHandlerOf(decoded.name, batch);
    if (handler === undefined) return this.#refuseCall(decoded.name, results);
    const isFromEffect = decoded instanceof FollowUp;
    const result = this.#executeCall(handler, decoded.args, batch, i, results, isFromEffect);
    if (result === callFailed) return;
    const isWanted = results.isWanted(i);
    results.push(isWanted ? this.codec.encodeResult(resultKinds.value, result) : emptyBytes);
  }

  #decodeCommand(bytes: Uint8Array, start: number, end: number) {
    const { areAllClassesActive, classes } = this.release.active;
    // Validation accepts an instance of an inactive class, which execution must refuse.
    const kept = areAllClassesActive
      ? this.#validator.validated.take(bytes, start, end)
      : undefined;
    return kept ?? this.codec.decodeAny(bytes, start, end, classes);
  }

  /** Fails a call for which decoding has thrown `exception`. Throws if this code lacks a class. */
  #failUndecodable(exception: unknown, { slot }: Batch, results: BatchResults): void {
    if (exception instanceof UnknownClassError)
      throw missingCodeError(`slot ${slot}`, `class ${exception.className}`);
    this.#callCount += 1;
    if (exception instanceof InactiveFeatureError)
      pushNotActive(exception.feature, this.codec, results);
    else pushDecodeError(exception, this.codec, results);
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
      if (isUndecodable) this.#failUndecodable(values[0], batch, results);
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
   * pushes the error to `results` and returns `callFailed`.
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
    isFromEffect = false,
  ) {
    const { outbox } = this;
    const fullBacklog = outbox.isFull ? outbox.findFullBacklog(handler, isFromEffect) : undefined;
    if (fullBacklog !== undefined) {
      this.#callCount += 1;
      pushBacklogFull(fullBacklog, this.codec, results);
      return callFailed;
    }
    const watch = batch.live ? this.#sampledChecks?.watch(handler, this.#state) : undefined;
    try {
      const result = checkSynchronous(handler.name, this.#runCommand(handler, args, batch, i));
      this.release.resultsChecksum = mixResult(this.release.resultsChecksum, result);
      if (outbox.hasStaged) outbox.commitStaged(handler.name, batch);
      return result;
    } catch (exception) {
      outbox.discardStaged();
      if (batch.live) this.#sampledChecks?.onCommandThrew(handler, watch);
      if (pushApplicationError(exception, i, this.codec, results)) return callFailed;
      if (this.#definition.onException === 'stop')
        throw new StateMachineFailedError(batch.slot, exception, `the command ${handler.name}`);
      pushException(exception, handler.name, batch.slot, this.codec, results);
      return callFailed;
    }
  }

  #runCommand(handler: Handler, args: unknown, batch: Batch, i: number): unknown {
    const checks = this.#checks;
    const offset = this.#callCount;
    this.#callCount += 1;
    // Do not create an unused context, which often takes longer than running the handler.
    if (handler.ignoresContext && checks === undefined)
      return (handler.run as ContextFreeHandler)(this.#state, args);
    const context = createCommandContext(batch, this.#services, offset, batch.session(i));
    return checks === undefined
      ? handler.run(this.#state, args, context)
      : checks.runCommand(handler, this.#state, args, context);
  }

  wakeAtMs(): number | undefined {
    const definition = this.#definition;
    if (!this.#storage.isReadable) return undefined;
    if (definition.wakeAtMs === undefined || this.release.inactiveHooks.includes('wakeAtMs'))
      return undefined;
    if (this.outbox.isOverrun) return undefined;
    const read = (): number | undefined => definition.wakeAtMs?.(this.#state);
    return stopOnException('wakeAtMs', this.#slot, () =>
      this.#checks === undefined ? read() : this.#checks.runWakeAtMs(this.#state, read),
    );
  }

  backlog(): readonly number[] {
    const { backlog, save } = this.#definition;
    if (backlog === undefined) {
      // A state that needs `save` may keep any amount of work where the estimate cannot see it.
      return [save === undefined ? 0 : Infinity, ...estimateBacklog(this.#state)];
    }
    const read = (): number => backlog.call(this.#definition, this.#state);
    const check = (): number => this.#checks?.runReadOnly('backlog', this.#state, read) ?? read();
    return [stopOnException('backlog', this.#slot, check)];
  }

  sessionEnded(session: SessionId, slot: SlotContext): void {
    if (this.#definition.sessionEnded === undefined) return;
    this.#runHook('sessionEnded', slot, this.#endedSessionCount, (state, context) =>
      this.#definition.sessionEnded?.(state, session, context),
    );
    this.#endedSessionCount += 1;
  }

  endSlot(slot: SlotContext): void {
    const { outbox, release } = this;
    this.#runHook('endSlot', slot, /* index */ 0, this.#definition.endSlot);
    const effectsChecksum = outbox.checksumOf(slot.slot);
    if (effectsChecksum !== 0)
      release.resultsChecksum = mixResult(release.resultsChecksum, effectsChecksum);
    if (this.#definition.commit !== undefined)
      stopOnException('commit', slot.slot, () => this.#storage.commit(slot));
    this.#checks?.onSlotEnded(this.#state, this.#callCount);
  }

  timeReset(previousTimeMs: number, slot: SlotContext): void {
    this.#migrate(slot);
    const hook = (state: unknown, context: HookContext): unknown =>
      this.#definition.timeReset?.(state, previousTimeMs, context);
    this.#runHook('timeReset', slot, /* index */ 0, this.#definition.timeReset && hook);
    // Record the slot here too. A slot that an operator has skipped can still reset the time, and
    // `execute` is not called for it.
    this.#slot = slot.slot;
    this.#storage.uncommittedPosition = this.#definition.commit && slot;
  }

  // ---- effects

  runEffects(replica: EffectReplica, options: RunEffectsOptions): EffectRunner {
    const { outbox } = this;
    if (outbox.onAdded !== undefined)
      throw new InvalidOptionError('replica', 'already runs the effects of this instance');
    const commands = this.commands({
      propose: (call, callOptions) => replica.propose(new FollowUp(call), callOptions),
    });
    const { effects = {} } = this.#definition;
    const machine = { outbox, classes: this.#classes, commands, effects };
    return new LeaderEffectRunner(replica, machine, options);
  }

  effectBacklogs(): readonly EffectBacklog[] {
    return this.outbox.describeBacklogs();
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
      const call = { name, args: copyValue(args, 'args', this.#classes) };
      await replica.barrier(level, callOptions);
      // The caller gets a copy, so that it can neither change the state nor see it change.
      return copyValue(this.#runQuery(call), 'result', this.#classes);
    };
    return callsByName(this.#queries.names, invoke);
  }

  query(bytes: Uint8Array): Uint8Array {
    const handler = handlerOfCall(this.#queries, bytes);
    const call = this.codec.decodeCommand(bytes);
    checkArgument(handler, call.args);
    try {
      return this.codec.encodeResult(resultKinds.value, this.#runQuery(call));
    } catch (error) {
      const fields = applicationErrorOf(error);
      if (fields === undefined) throw error;
      return this.codec.encodeResult(resultKinds.applicationError, fields);
    }
  }

  #runQuery({ name, args }: Invocation): unknown {
    const handler = this.#queries.get(name);
    const { run } = handler;
    this.#storage.checkReadable();
    // Do not expose a partly updated state. While the query was waiting to run, a slot may have
    // failed partway through.
    if (this.#isMutatingState)
      throw new QueryFailedError('the replica has stopped in the middle of a slot; use another');
    // A new query may need the migrated state.
    if (this.#stateVersion < this.version && !this.release.active.has(`query ${name}`))
      throw notActiveError(`query ${name}`, `it still runs version ${this.#stateVersion}`);
    try {
      const read = (): unknown => (run as ContextFreeHandler)(this.#state, args);
      return checkSynchronous(name, this.#runReadOnly(handler, read));
    } catch (cause) {
      if (cause instanceof StateChangedError) this.release.isStateTainted = true;
      const fields = applicationErrorOf(cause);
      if (fields === undefined)
        throw new QueryFailedError(`the query ${name} threw ${textOf(cause)}`, {
          cause,
          query: name,
        });
      const { code, message, data } = this.#copyError(fields);
      throw new ApplicationError(code, message, data);
    }
  }

  #runReadOnly(query: Handler, read: () => unknown): unknown {
    if (this.#sampledChecks !== undefined)
      return this.#sampledChecks.runQuery(query, this.#state, read);
    if (this.#checks === undefined) return read();
    return this.#checks.runReadOnly(`the query ${query.name}`, this.#state, read);
  }

  #copyError(fields: ErrorFields): ErrorFields {
    try {
      return { ...fields, data: copyValue(fields.data, 'error.data', this.#classes) };
    } catch (error) {
      return withoutErrorData(fields, (error as Error).message);
    }
  }

  // ---- snapshots

  save(_version: number, heap?: Heap): ReturnType<StateMachine['save']> {
    const header = { version: this.#stateVersion, slot: this.#slot, effects: this.outbox.save() };
    return this.#storage.save(header, heap);
  }

  async load(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const { slot = this.#slot, version } = await this.#storage.load(chunks);
    this.changes.markChanged();
    this.#slot = slot;
    this.#isMutatingState = false;
    this.#isInitialState = false;
    this.#lastBatchSlot = 0;
    this.#stateVersion = version;
    this.#checks?.onLoaded();
  }
}

const lateEffectError = (): Error =>
  new RslError(
    'RSL_INVALID_MACHINE',
    'an effect was recorded after its command or hook had returned; record it earlier',
  );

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
