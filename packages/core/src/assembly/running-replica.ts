/** Implements the public `Replica` interface by delegating to the application and the engine. */
import { type GroupHealth, type StopVerdict, stopVerdictOf } from '../api/health.ts';
import { coreModuleUrl } from '../errors/duplicate-core.ts';
import type {
  CallOptions,
  CloseOptions,
  ProposeOptions,
  ExecutedStreamOptions,
  ExecutedSlot,
  ResultListener,
  ReadLevel,
  Replica,
  Session,
  SessionOptions,
} from '../api/api.ts';
import type { ReplicaHistograms, ReplicaMetrics } from '../api/replica-metrics.ts';
import type { ReplicaOptions } from '../api/replica-options.ts';
import type { PeerReport, ReplicaStatus } from '../api/replica-status.ts';
import type { SkipProgress, SkipSlotOptions } from '../api/skips.ts';
import { reportBytesMax } from '../codec/status-codec.ts';
import { type DiagnosticSource, readChannel } from '../api/diagnostics.ts';
import { abortedError, InvalidOptionError, RslError } from '../errors/errors.ts';
import { ReplicaEmitter, type ReplicaEventQueue } from '../api/events.ts';
import { ProposalApi } from '../proposals/proposal-api.ts';
import { controlMarker, type ProposalTag } from '../proposals/proposal-ring.ts';
import { encodeControl } from '../sessions/control.ts';
import { ElectionSettings } from '../application/election-settings.ts';
import { decodeValue, streamExecutedSlots } from '../application/executed-stream.ts';
import type { Engine } from '../boundary.ts';
import type { LocalApplication } from '../application/local-application.ts';
import { checkNotExecuted } from '../application/restore.ts';
import { LocalSession } from '../calls/sessions/local-session.ts';
import type { CallScheduler } from '../calls/call-scheduler.ts';
import { shareOf } from '../calls/work-share.ts';
import { LocalQueries } from '../calls/reads/local-queries.ts';
import { LocalSessionRelay } from '../calls/sessions/session-relay.ts';
import { TransferApi } from '../application/transfer-api.ts';
import { VotePayloadSender } from '../application/vote-payload-sender.ts';
import { alwaysFitsBytes, type Limits } from '../limits.ts';
import type { ReplicaInternals } from '../api/replica-internals.ts';
import { checkInteger } from '../options/check-integer.ts';
import {
  callOptionNames,
  checkBoolean,
  checkCallOptions,
  checkMemberIds,
  checkPeers,
  checkReadLevel,
  encodeText,
  noOptions,
  type ResolvedOptions,
  resolveLeaderCookie,
} from '../options/options.ts';
import type { ReplicaId, StoreId } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Clock } from '../ports/clock.ts';
import type { Logger } from '../ports/logger.ts';
import type { CommandCodec } from '../ports/state-machine.ts';
import type { PeerAddress } from '../ports/transport.ts';
import { StreamEndPacer } from '../system/stream-end-pacer.ts';
import { checkOptionNames, type OptionNames } from '../options/suggest.ts';
import { realTimers } from '../system/real-timers.ts';

const defaultTtlMs = 30_000;
const multicallBytesMin = 1_024;
/** Multicalls form only under heavy load, because a single call reaches the engine sooner. */
const singleCallsPerBurst = 16;

const sessionOptionNames: OptionNames<SessionOptions> = { ...callOptionNames, ttlMs: true };
const closeOptionNames: OptionNames<CloseOptions> = { transfer: true };
const streamOptionNames: OptionNames<ExecutedStreamOptions> = { from: true, signal: true };

/** `application` runs the state machine, and `engine` runs the protocol. */
export interface ReplicaParts {
  readonly application: LocalApplication;
  readonly engine: Engine;
  readonly store: StoreId; // The random ID of the replica's log.
  /** Closes the optional parts, the log and the transport. Call after stopping the engine. */
  readonly close: (failure: RslError | undefined) => Promise<void>;
}

export interface RunningReplicaContext<C, R> extends ReplicaParts, ResolvedOptions {
  readonly events: ReplicaEventQueue;
  readonly codec: CommandCodec<C, R>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Identifies this replica in messages on diagnostics channels. */
  readonly source: DiagnosticSource;
}

export class RunningReplica<C, R> extends ReplicaEmitter implements Replica<C, R> {
  readonly coreModuleUrl = coreModuleUrl; // Used to detect a second installed copy of @rsl/core.
  readonly id: number;
  readonly limits: Limits;
  readonly #options: ReplicaOptions<C, R>;
  readonly #context: RunningReplicaContext<C, R>;
  readonly #proposalApi: ProposalApi<C, R>;
  readonly #transferApi: TransferApi;
  readonly #election: ElectionSettings;
  readonly #clock: Clock;
  readonly #sessions = new Set<LocalSession<C, R>>();
  readonly #votePayload: VotePayloadSender;
  readonly #streamEnds: StreamEndPacer;
  readonly relay: LocalSessionRelay; // Opens sessions and proposes commands on behalf of clients.
  readonly internals: ReplicaInternals;
  readonly #scheduler: CallScheduler;
  #closing: Promise<void> | undefined;

  constructor(options: ReplicaOptions<C, R>, context: RunningReplicaContext<C, R>) {
    super(context.events, context.clock, context.logger);
    this.id = options.self;
    this.limits = context.limits;
    this.#options = options;
    this.#context = context;
    const { application, codec } = context;
    const scheduler = (this.#scheduler = application.scheduler);
    this.#clock = context.clock;
    this.#streamEnds = new StreamEndPacer(context.clock);
    this.#votePayload = new VotePayloadSender(context.engine);
    this.#proposalApi = new ProposalApi({
      target: scheduler,
      codec,
      clock: this.#clock,
      logger: context.logger,
      source: context.source,
      startSample: (count) => application.metrics.sample(count),
    });
    this.internals = this.#createInternals();
    this.#transferApi = new TransferApi(application, context.engine);
    const throwIfClosed = (): void => this.#scheduler.refusals.throwIfClosed();
    this.#election = new ElectionSettings({ ...options, ...context, throwIfClosed });
    codec.setCommandBytesMax?.(this.limits.commandBytesMax);
    // Defer the stop, because the engine may be in the middle of a turn.
    options.stateMachine.watchStore?.((error) =>
      this.#clock.defer(() => context.engine.fail(error)),
    );
    this.relay = new LocalSessionRelay(this.#proposalApi, options.stateMachine, {
      lookUp: (id) => application.state.lookUpSession(id),
      load: {
        roundTripMs: () => context.engine.roundTripMs,
        sinceLastResultMs: () => this.#clock.nowMs() - application.commands.executedAtMs,
        executionMsOf: ({ bytes, offsets }) => scheduler.costs.estimateAll(bytes, offsets),
        onRefused: scheduler.onRefused,
      },
      heapRefusalOf: (session, sequence) => scheduler.refusals.heapRefusalOf(session, sequence),
      sessionRefusal: (owner) => application.sessionRefusal(owner),
      commandBytesMax: () => this.#commandBytesMax,
    });
  }

  #createInternals(): ReplicaInternals {
    const queries = new LocalQueries(this, this.#scheduler, shareOf(this.#clock).queries);
    return {
      stateMachine: this.#options.stateMachine,
      multicalls: {
        proposals: this.#proposalApi,
        singleCallsPerBurst,
        afterBurst: (run) => realTimers.queueMicrotask(run),
        multicallCapacity: () => this.#multicallCapacity(),
        callShareOf: (kind) => this.#scheduler.costs.batchShareOf(kind),
        propose: (call, options) => this.propose(call as C, options),
      },
      reports: {
        send: (to, text) => this.#sendReport(to, text),
        listen: (listener) => void this.on('report', listener),
      },
      onNextCommand: (listener) => void (this.#scheduler.onNextCommand = listener),
      query: (level, options, query) => queries.run(level, options, query),
      readLog: async (range) => {
        checkInteger('through', range.through, range.from, this.executedThrough);
        this.#scheduler.refusals.checkRead();
        return this.#context.engine.call('readLog', range);
      },
    };
  }

  propose(command: C, options?: ProposeOptions): Promise<R> {
    return this.#proposalApi.propose(command, options);
  }

  proposeMany(
    commands: readonly Uint8Array[],
    results: ResultListener,
    options?: { readonly timeoutMs?: number },
  ): void {
    this.#proposalApi.proposeMany(commands, results, options);
  }

  #multicallCapacity(): { readonly calls: number; readonly bytes: number } {
    const { commands } = this.#scheduler;
    const { pending } = commands;
    // Every replica can handle `alwaysFitsBytes`, so a queued multicall stays valid even if the
    // group's size limit is lowered. A multicall cannot be split, so also keep it within the bytes
    // that the heaps allow in flight.
    const bytes = Math.min(alwaysFitsBytes, Math.max(multicallBytesMin, commands.window.bytesMax));
    const roomBytes = Math.min(this.#commandBytesMax, this.limits.pendingBytesMax - pending.bytes);
    return { calls: Math.max(0, pending.freeWeight), bytes: bytes <= roomBytes ? bytes : 0 };
  }

  /** The size of the largest command that both this replica and its group accept. */
  get #commandBytesMax(): number {
    const { payloadBytesMax } = this.#context.application.progress.settings;
    return Math.min(this.limits.commandBytesMax, payloadBytesMax);
  }

  async openSession(sessionOptions: SessionOptions = {}): Promise<Session<C, R>> {
    checkOptionNames(sessionOptions, sessionOptionNames);
    const { ttlMs = defaultTtlMs, ...options } = sessionOptions;
    const id = await this.relay.open(ttlMs, options);
    const session = new LocalSession(
      id,
      ttlMs,
      this.#proposalApi,
      this.relay.forOwnSessions,
      this.#clock,
      this.#scheduler.onRefused,
    );
    this.#sessions.add(session);
    session.ended.addEventListener('abort', () => this.#sessions.delete(session));
    if (this.#closing !== undefined)
      session.end(new RslError('RSL_CLOSED', 'the replica was closed'));
    return session;
  }

  barrier(level: ReadLevel, options: CallOptions = noOptions): Promise<Slot> {
    if (!readChannel.hasSubscribers) return this.#barrier(level, options);
    const message = { ...this.#context.source, name: undefined, level };
    return readChannel.tracePromise(() => this.#barrier(level, options), message);
  }

  async #barrier(level: ReadLevel, options: CallOptions): Promise<Slot> {
    checkReadLevel(level);
    checkCallOptions(options);
    return this.#scheduler.barrier(
      level,
      this.#proposalApi.computeDeadline(options.timeoutMs),
      options,
    );
  }

  confirm(options: CallOptions = noOptions): Promise<void> | undefined {
    const { stateThrough } = this.#context.application.progress;
    if (this.#scheduler.answers.isReleased(stateThrough)) return undefined;
    checkCallOptions(options);
    return this.#scheduler.confirm(this.#proposalApi.computeDeadline(options.timeoutMs), options);
  }

  get executedThrough(): Slot {
    return this.#context.application.progress.executedThrough;
  }

  executed(streamOptions: ExecutedStreamOptions = {}): AsyncIterable<ExecutedSlot<C>> {
    checkOptionNames(streamOptions, streamOptionNames);
    const { from, signal } = streamOptions;
    const { application } = this.#context;
    const first = from ?? this.executedThrough + 1;
    checkInteger('from', first, 1, Number.MAX_SAFE_INTEGER);
    const options = { ...this.#decoders, clock: this.#clock, from: first, signal };
    return streamExecutedSlots(application.progress.executedSlots, options, this.#streamEnds);
  }

  async createGroup(
    members: readonly PeerAddress[],
    options: CallOptions = {},
  ): Promise<'created' | 'already-exists'> {
    checkCallOptions(options);
    const { membersMax } = this.limits;
    checkPeers('members', members, membersMax);
    checkInteger('members.length', members.length, 1, membersMax);
    const { engine } = this.#context;
    const deadlineMs = this.#proposalApi.computeDeadline(options.timeoutMs);
    this.#scheduler.refusals.throwIfClosed();
    const { signal } = options;
    if (signal?.aborted) throw abortedError(signal.reason);
    const outcome = engine.call('createGroup', members, deadlineMs - this.#clock.nowMs());
    if (signal === undefined) return outcome;
    return new Promise((resolve, reject) => {
      // An abort rejects the promise, but the attempt continues until its deadline, because the
      // members may already have agreed to create the group.
      const message = 'createGroup was aborted, but may still create the group';
      const onAbort = (): void =>
        reject(new RslError('RSL_OUTCOME_UNKNOWN', message, { cause: signal.reason }));
      signal.addEventListener('abort', onAbort, { once: true });
      void outcome
        .then(resolve, reject)
        .finally(() => signal.removeEventListener('abort', onAbort));
    });
  }

  async resetTime(options: CallOptions = {}): Promise<void> {
    const encode = (): Uint8Array => encodeControl({ kind: 'reset-time' });
    // The tag marks a command that the library executes itself, instead of the state machine.
    const tag = (): ProposalTag => ({ session: controlMarker });
    const { application, logger } = this.#context;
    const { progress } = application;
    const before = { timeMs: progress.timeMs, wakeAtMs: this.#wakeAtMs };
    await this.#proposalApi.proposeEncoded(encode, () => {}, options, tag);
    const delayMs = before.timeMs - progress.timeMs;
    if (delayMs <= 0 || before.wakeAtMs === undefined || this.#wakeAtMs !== before.wakeAtMs) return;
    logger.warn(
      { event: 'timers-delayed', delayMs },
      'the time was set back, but the next timer did not move with it, so it fires that much ' +
        'later; shift stored deadlines with a command, and define the `timeReset` hook',
    );
  }

  async skipSlot(slot: Slot, options: SkipSlotOptions = {}): Promise<SkipProgress> {
    checkOptionNames(options, { without: true });
    const { without = [] } = options;
    checkInteger('slot', slot, 1, Number.MAX_SAFE_INTEGER);
    checkMemberIds('without', without);
    const { application, engine } = this.#context;
    this.#scheduler.refusals.throwIfClosed();
    // The engine sees neither the recorded outcomes nor how far a state on disk has got.
    const isAhead = slot > this.executedThrough && !application.progress.skippedSlots.has(slot);
    if (isAhead) checkNotExecuted([slot], application.progress);
    return engine.call('skipSlot', slot, without);
  }

  async readSlot(slot: Slot): Promise<ExecutedSlot<C> | undefined> {
    checkInteger('slot', slot, 1, Number.MAX_SAFE_INTEGER);
    const { decode, decodeMany = (bytes: Uint8Array) => [decode(bytes)] } = this.#decoders;
    this.#scheduler.refusals.throwIfClosed();
    const value = await this.#context.engine.call('readSlot', slot);
    return value && decodeValue(slot, value, decodeMany);
  }

  get #decoders() {
    const { codec } = this.#context;
    if (codec.decodeCommand === undefined) {
      const reason = 'must have a decodeCommand function to read the commands of a slot';
      throw new InvalidOptionError('stateMachine.codec', reason);
    }
    const decode = codec.decodeCommand.bind(codec);
    return { decode, decodeMany: codec.decodeCommands?.bind(codec) };
  }

  get #wakeAtMs(): number | undefined {
    const { isLoading, progress } = this.#context.application;
    return isLoading ? undefined : progress.wakeAtMs;
  }

  transferLeadership(to?: ReplicaId, options: CallOptions = noOptions): Promise<ReplicaId> {
    return this.#transferApi.run('transfer', to, options);
  }

  async campaign(options: CallOptions = noOptions): Promise<void> {
    await this.#transferApi.run('campaign', this.id, options);
  }

  setLeaderCookie(cookie: string | undefined): void {
    const leaderCookie = resolveLeaderCookie(cookie);
    // Ignore errors: the call fails only if the replica has stopped and sends no more heartbeats.
    this.#context.engine.call('setUserData', { leaderCookie }).catch(() => {});
  }

  setVotePayload(payload: bigint | number): void {
    this.#votePayload.set(payload);
  }

  #sendReport(to: ReplicaId, text?: string): void {
    encodeText('report', text, reportBytesMax); // Checks the size.
    const kind = text === undefined ? 'report-request' : 'report-reply';
    this.#context.engine.call('sendReport', to, { kind, text }).catch(() => {});
  }

  async peerReports(): Promise<readonly PeerReport[]> {
    this.#scheduler.refusals.throwIfClosed();
    return this.#context.engine.call('peerReports');
  }

  async checkHealth(): Promise<GroupHealth> {
    this.#scheduler.refusals.throwIfClosed();
    return this.#context.engine.call('checkHealth');
  }

  async canStop(id: ReplicaId = this.id): Promise<StopVerdict> {
    checkInteger('id', id, 1, 65_535);
    const health = await this.checkHealth();
    return stopVerdictOf(health, id, await this.#context.engine.call('migrationAfterStop', id));
  }

  setPriority(priority: number): Promise<void> {
    return this.#election.setPriority(priority);
  }

  setCanLead(canLead: boolean): Promise<void> {
    return this.#election.setCanLead(canLead);
  }

  withholdVotes(from: readonly ReplicaId[] | 'all'): Promise<void> {
    return this.#election.withholdVotes(from);
  }

  setElectionTimeout(timeoutMs: number): Promise<void> {
    return this.#election.setElectionTimeout(timeoutMs);
  }

  status(): ReplicaStatus {
    const { application, engine, store } = this.#context;
    const { executedThrough, settings, timeMs } = application.progress;
    const { count: commands, bytes } = this.#scheduler.commands.pending;
    const { effects = [], timers = [] } = this.#options.stateMachine.backlogs?.() ?? {};
    const status = engine.status();
    return {
      group: this.#options.group,
      self: this.id,
      store,
      ...status,
      // The status of an engine on a worker thread can be stale. Never report these two slots as
      // lower than `executedThrough`.
      proposedThrough: Math.max(status.proposedThrough, executedThrough),
      dispatchedThrough: Math.max(status.dispatchedThrough, executedThrough),
      executedThrough,
      timeMs,
      settings,
      alarms: [...application.alarms.active, ...status.alarms],
      pendingCommands: commands,
      pendingBytes: bytes,
      effects,
      timers,
      counters: this.#combineCounters(status.counters),
    };
  }

  metrics(options: { readonly reset?: boolean } = {}): ReplicaMetrics {
    checkOptionNames(options, { reset: true });
    const { reset = false } = options;
    const { application, engine } = this.#context;
    const counters = this.#combineCounters(engine.counters());
    return { ...application.metrics.snapshot(counters, reset), ...engine.metrics?.(reset) };
  }

  histograms(): ReplicaHistograms {
    const { application, engine } = this.#context;
    return { ...application.metrics.totals(), ...engine.histograms?.() };
  }

  #combineCounters(engineCounters: Readonly<Record<string, number>>): Record<string, number> {
    const { application, logger } = this.#context;
    const logLinesDropped = (engineCounters.logLinesDropped ?? 0) + (logger.droppedLines ?? 0);
    return Object.assign({}, engineCounters, application.counters(), { logLinesDropped });
  }

  async close(options: CloseOptions = noOptions): Promise<void> {
    checkOptionNames(options, closeOptionNames);
    const { transfer = true } = options;
    checkBoolean('transfer', transfer);
    // A stopped engine no longer leads, so `#close` then skips the handover.
    if (!transfer) this.#context.engine.stop();
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    const { application, close, engine } = this.#context;
    this.#election.close();
    const { ballot, state } = engine.status();
    // Hand over leadership. A candidate's 1a messages may already have deposed the previous leader,
    // so a candidate first tries to win the election, and then hands over.
    const mayLead = state === 'leader' || (state === 'candidate' && ballot.proposer === this.id);
    if (mayLead && application.failure === undefined) {
      const handover = engine.call('transferBeforeClose');
      this.#scheduler.beginClosing();
      // Ignore errors: the call fails only if the engine stops first. The `stopped` event says why.
      await handover.catch(() => {});
    }
    if (engine.status().state !== 'stopped') {
      this.#scheduler.beginClosing();
      await engine.call('prepareToClose').catch(() => {});
    }
    engine.stop();
    const reason = 'the replica that opened this session has stopped';
    const error = new RslError('RSL_CLOSED', reason, { cause: application.failure });
    for (const session of this.#sessions) session.end(error);
    await close(application.failure);
  }
}
