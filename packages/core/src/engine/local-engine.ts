/**
 * The event loop of the engine, the part of a replica that runs the protocol, log and transport.
 * Each *turn* of the loop feeds queued inputs to the protocol and performs the resulting effects.
 *
 * - The *application* runs the state machine.
 * - *Layers* are protocol plug-ins (see `boundary.ts`).
 * - The *store ID* is a random ID by which peers recognize this replica's log.
 * - In the *rollback check*, peers confirm that the log is not an older copy. Only then may the
 *   replica vote.
 */
import type { Application, Engine, EngineCalls, EngineMetrics, EngineStatus } from '../boundary.ts';
import type { EngineMessage } from '../codec/engine-codec.ts';
import { readFrame } from '../codec/frame.ts';
import type { Capabilities } from '../codec/status-codec.ts';
import { asRslError } from '../errors/as-rsl-error.ts';
import { type DivergenceFinding, RslError, storeRollbackError } from '../errors/errors.ts';
import { logStopReason } from '../api/events.ts';
import type { Input } from '../paxos/input.ts';
import type { LinkView } from '../paxos/links/link-view.ts';
import type { LogRecord } from '../paxos/log-record.ts';
import type { Membership, ReplicaId } from '../paxos/membership.ts';
import type { Message } from '../paxos/messages.ts';
import type { Protocol, RestoredState } from '../paxos/protocol.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Clock } from '../ports/clock.ts';
import type { LayerResponse, LogUsage } from '../ports/layer.ts';
import type { Endpoint, PeerIdentity, TransportEvents } from '../ports/transport.ts';
import type { Bootstrapper } from './bootstrapper.ts';
import { createComponents, type EngineComponents } from './components.ts';
import { EffectPerformer } from './effect-performer.ts';
import { createEngineCalls, nonWakingCalls } from './engine-calls.ts';
import type { EngineContext } from './engine-context.ts';
import type { LocalEngineOptions } from './engine-options.ts';
import { denied, otherConfigurationOf, routeFrame } from './inbound.ts';
import { describeConnections } from './members/connection-report.ts';
import { checkMemberCount } from './members/member-count.ts';
import { carriesValues } from './outbound.ts';
import { StatusReporter } from './status-reporter.ts';

export class LocalEngine implements Engine, TransportEvents {
  readonly #options: LocalEngineOptions;
  readonly #clock: Clock;
  readonly #application: Application;
  readonly #components: EngineComponents;
  readonly #effects: EffectPerformer;
  readonly #statusReporter: StatusReporter;
  readonly #calls: EngineCalls;
  #endpoint: Endpoint | undefined;
  #protocol: Protocol | undefined;
  #inputs: Input[] = [];
  /** Layer responses that arrived before the protocol was created. */
  readonly #earlyLayerResponses: Input[] = [];
  #restored: RestoredState;
  #reportedExecutedThrough: Slot = 0;
  #isTurnScheduled = false;
  #isTickDue = false;
  #stopped = false;
  /** The log was rolled back to an older copy. The engine changes the store ID and then fails. */
  #isRolledBack = false;
  #failure: RslError | undefined;

  constructor(options: LocalEngineOptions) {
    this.#options = options;
    this.#clock = options.clock;
    this.#application = options.application;
    this.#restored = options.recovered.restored;
    const endpoint = (): Endpoint | undefined => this.#endpoint;
    const context = this.#createContext();
    this.#components = createComponents(context, options, {
      endpoint,
      onAuthorizedPeerChange: (peer, up) => this.#onAuthorizedPeerChange(peer, up),
      fail: (error) => this.fail(error),
    });
    this.#effects = new EffectPerformer(this.#components, options, {
      isActive: () => !this.#stopped && !this.#isRolledBack,
      onConfigured: (membership) => this.#onConfigured(membership),
      wakeWithInput: (input) => this.#wakeWithInput(input),
    });
    this.#statusReporter = new StatusReporter(this.#components, options, {
      endpoint,
      view: () => this.#protocol?.view,
      isStopped: () => this.#stopped,
      failure: () => this.#failure,
    });
    this.#calls = createEngineCalls(this.#components, options);
  }

  #createContext(): EngineContext {
    const { clock, counters, runId, group, log, logger, metrics, recovered, self } = this.#options;
    const { info, lastStartNonce, startCount } = recovered;
    const { store, position } = info;
    const count = startCount + 1;
    return {
      groupName: group,
      self: { id: self, store },
      clock,
      logger,
      log,
      counters,
      metrics,
      versionAtStartup: { store, count: startCount, nonce: lastStartNonce, position },
      currentVersion: () => ({ store, count, nonce: runId, position: log.info().position }),
      protocol: () => this.#protocol,
      connectedAuthorizedPeers: () => this.#components.admission.connectedAuthorizedPeers.values(),
      peerStatus: (peer) => this.#statusReporter.peerStatus(peer),
      allConnectedPeers: () => this.#components.admission.allConnectedPeers,
      isMember: (id) => this.#components.admission.peerClassesOf(id).has('member'),
      refusalReceivedFrom: (id) => this.#components.admission.refusalReceivedFrom(id),
      mayGroupAlreadyExist: () => this.#components.admission.mayGroupAlreadyExist,
      setSeeds: (peers) => this.#components.admission.setSeeds(peers),
      send: (to, message) => this.#components.outbound.sendEngineMessage(to, message),
      deliver: (to, message) => this.#deliverPaxosMessage(to, message),
      persist: (record, then) => this.#persistRecord(record, then),
      pushInput: (input) => this.#inputs.push(input),
      scheduleTick: () => this.#scheduleTick(),
      wake: () => this.wake(),
      hasFreeSpace: () => !this.#components.logSpace.isLow,
      isIdle: () => this.#isIdle(),
      hasPassedRollbackCheck: () => this.#components.rollbackDetector.isCheckComplete,
      onRollbackCheckPassed: () => this.#onRollbackCheckPassed(),
      flushStoreVersions: () => this.#components.rollbackDetector.flush(clock.nowMs()),
      onBootstrapped: (membership) => this.#onBootstrapped(membership),
      onRollbackDetected: (positionSeenByPeer) => this.#onRollbackDetected(positionSeenByPeer),
      onQuiesce: () => {
        this.#components.ticker.onQuiesce();
        // Poll the members once more, so that the latest slots are checked for divergence.
        this.#components.memberMonitor.requestAllStatuses();
      },
      onQuiescenceEnded: () => this.#components.ticker.onQuiescenceEnded(),
    };
  }

  get protocol(): Protocol | undefined {
    return this.#protocol;
  }

  get links(): LinkView {
    return this.#components.links;
  }

  get executedThrough(): Slot {
    return this.#application.progress.executedThrough;
  }

  /**
   * Returns what a replica supports, or undefined if it has not said so since it last connected.
   */
  capabilitiesOf(id: ReplicaId): Capabilities | undefined {
    const { memberMonitor } = this.#components;
    const isCurrent = id === this.#options.self || memberMonitor.hasStatusOf(id);
    return isCurrent ? memberMonitor.capabilitiesOf(id) : undefined;
  }

  get isStopped(): boolean {
    return this.#stopped;
  }

  /** Starts the engine. The slots that `restored` marks as decided must already have executed. */
  start(open: (events: TransportEvents) => Endpoint, restored: RestoredState): void {
    this.#restored = restored;
    this.#endpoint = open(this);
    this.#components.bootstrapper.start();
    this.#components.ticker.start();
  }

  // ---- calls from the application

  wake(): void {
    if (this.#stopped) return;
    this.#components.quiescence.wake();
    this.#scheduleTurn();
  }

  /** Calls `run` once every slot passed to the application so far is durable in the log. */
  whenDurable(run: () => void): void {
    this.#components.groupCommit.whenDurable(() => {
      if (!this.#stopped) run();
    });
    this.#scheduleTurn();
  }

  get isBlockedByFullLog(): boolean {
    return this.#components.logSpace.isBlockedByFullLog;
  }

  get logUsage(): LogUsage {
    return this.#components.logSpace.usage;
  }

  /** Lets a layer set the membership and initial state from a snapshot, before `start` runs. */
  get bootstrapper(): Pick<Bootstrapper, 'setInitialState' | 'setSnapshotMembership'> {
    return this.#components.bootstrapper;
  }

  /** Call before `start`. `through` is the last slot in the restored state, before log replay. */
  onStateRestored(through: Slot): void {
    this.#components.memberMonitor.divergenceRecord.onRestored(through);
  }

  onLayerDivergence(channel: number, finding: DivergenceFinding | undefined): void {
    if (this.#stopped) return;
    this.#runOrFail(() => this.#components.memberMonitor.onLayerDivergence(channel, finding));
  }

  call<Name extends keyof EngineCalls>(
    name: Name,
    ...args: Parameters<EngineCalls[Name]>
  ): ReturnType<EngineCalls[Name]> {
    if (!nonWakingCalls.has(name)) this.wake();
    return Reflect.apply(this.#calls[name], undefined, args) as ReturnType<EngineCalls[Name]>;
  }

  handleLayerResponse(channel: number, response: LayerResponse): void {
    if (this.#stopped) return;
    const input = { kind: 'layer-response', channel, response } as const;
    if (this.#protocol === undefined) this.#earlyLayerResponses.push(input);
    else this.#wakeWithInput(input);
  }

  // ---- transport events

  frame(from: PeerIdentity, bytes: Uint8Array): void {
    if (this.#stopped) return;
    const { admission, election, memberMonitor, membershipTracker, outbound } = this.#components;
    const { quiescence } = this.#components;
    const { counters, layers } = this.#options;
    const { envelope } = outbound;
    const { membership } = membershipTracker;
    const frame = readFrame(bytes);
    const classes = admission.classesOfSender(from);
    const routed = routeFrame(from, frame, { classes, envelope, membership, layers });
    admission.onFrame(from.id, frame, { classes, isDenied: routed === denied });
    const configuration = otherConfigurationOf(routed);
    if (configuration > membership.number && classes.has('member'))
      this.#runOrFail(() => memberMonitor.onLaterConfiguration(from.id, configuration));
    if ('otherGroup' in routed) memberMonitor.onFrameFromOtherGroup(from.id, routed.otherGroup);
    if (routed.to === 'none') return counters.increment(routed.reason);
    const isReplicationTraffic = routed.to !== 'engine' || routed.message.kind === 'forward';
    if (isReplicationTraffic) this.#components.links.onFrame(from.id, bytes.length);
    if (routed.to === 'engine') return this.#onEngineMessage(from, routed.message);
    if (routed.to === 'layer') return this.#wakeWithInput(routed.input);
    if (!this.#tryReserveLogSpace(routed.message, bytes.length))
      return counters.increment('framesDroppedLogFull');
    quiescence.onPaxosMessage(from.id, routed.message.kind);
    const input = { kind: 'message', from: from.id, message: routed.message } as const;
    if (!election.tryHoldTakeoverRequest(input)) this.#inputs.push(input);
    this.#scheduleTurn();
  }

  /** Throws RSL_FRAME_INVALID, which the transport handles, if a `forward` message is malformed. */
  #onEngineMessage(from: PeerIdentity, message: EngineMessage): void {
    const { admission, batcher, bootstrapper, memberMonitor, quiescence } = this.#components;
    const { rollbackDetector } = this.#components;
    admission.onMessage(from, message);
    switch (message.kind) {
      case 'forward':
        batcher.onMessage(from.id, message);
        return this.wake();
      case 'forward-ack':
        batcher.onMessage(from.id, message);
        return this.#scheduleTurn();
      case 'quiesce':
      case 'quiesce-ack':
      case 'wake':
        quiescence.onQuiescenceMessage(from, message);
        return this.#scheduleTurn();
      case 'link-probe':
      case 'link-echo':
      case 'link-progress':
        this.#components.links.onMessage(from.id, message);
        return this.#scheduleTurn();
      case 'status-request':
        return this.#runOrFail(() => memberMonitor.onRequest(from.id, message));
      case 'status-reply':
        this.#runOrFail(() => memberMonitor.onReply(from.id, message));
        return this.#scheduleTurn();
      case 'store-version':
        return this.#runOrFail(() => rollbackDetector.onStoreVersion(from, message));
      case 'store-version-reply':
        return this.#runOrFail(() => rollbackDetector.onStoreVersionReply(from, message));
      default:
        return this.#runOrFail(() => bootstrapper.onMessage(from, message));
    }
  }

  peer(peer: PeerIdentity, up: boolean): void {
    if (this.#stopped) return;
    this.#components.links.onConnection(peer.id, up);
    this.#components.admission.onConnection(peer, up);
  }

  /** Called when a peer that is allowed to read the log connects or disconnects. */
  #onAuthorizedPeerChange(peer: PeerIdentity, up: boolean): void {
    const { memberMonitor, rollbackDetector } = this.#components;
    this.wake();
    if (up) rollbackDetector.onPeerConnected(peer);
    memberMonitor.onConnection(peer.id, up);
    if (this.#protocol !== undefined) this.#inputs.push({ kind: 'connection', peer: peer.id, up });
    this.#application.emit('peer', { id: peer.id, up });
  }

  drain(): void {
    this.#scheduleTurn();
  }

  // ---- the loop

  /** Queues an input, and restarts the ticks if they were stopped because the group was idle. */
  #wakeWithInput(input: Input): void {
    this.#components.quiescence.wake();
    this.#inputs.push(input);
    this.#scheduleTurn();
  }

  #scheduleTurn(): void {
    if (this.#isTurnScheduled || this.#stopped) return;
    this.#isTurnScheduled = true;
    this.#clock.defer(this.#runTurn);
  }

  readonly #runTurn = (): void => {
    this.#isTurnScheduled = false;
    if (!this.#stopped) this.#runOrFail(() => this.#turn());
  };

  #scheduleTick(): void {
    this.#isTickDue = true;
    this.#scheduleTurn();
  }

  /** If `run` throws, for example on a failed assertion, stops this replica but not the process. */
  #runOrFail(run: () => void): void {
    try {
      run();
    } catch (error) {
      this.fail(asRslError(error));
    }
  }

  #turn(): void {
    const { batcher, groupCommit, logSpace, outbound, quiescence } = this.#components;
    const { election, ticker, transferCalls } = this.#components;
    const isTick = this.#isTickDue;
    if (isTick) this.#tick();
    // Session expiry uses a clock called *leader time*, which must advance even without ticks.
    else if (ticker.isSleeping) this.#advanceLeaderTime(this.#clock.nowMs());
    const read = this.#protocol === undefined ? undefined : this.#application.takeReadRequest();
    if (read !== undefined) this.#inputs.push({ kind: 'read', read });
    this.#drainInputs();
    election.resolvePolicyChanges();
    transferCalls.advance();
    const protocol = this.#protocol;
    if (protocol !== undefined) {
      if (!this.#isLogQueueFull() && !logSpace.pausesProposals) {
        batcher.proposeOrForward(protocol, (value, isLast) => {
          quiescence.wake();
          this.#step({ kind: 'propose', value, isLast });
          this.#options.metrics.onProposed(protocol.view.proposedThrough);
          if (logSpace.onProposed(value.bytes.length))
            this.#step({ kind: 'storage', isDiskFull: true });
        });
      }
      this.#step({ kind: 'turn-end', awaitsDecisions: this.#application.awaitsDecisions });
      this.#drainInputs();
      batcher.sendAcks();
    }
    groupCommit.flush();
    logSpace.onAppended();
    this.#components.links.flush();
    quiescence.onTurnEnd();
    outbound.onTurnEnd();
    this.#application.onTurnEnd();
    if (isTick) this.#options.metrics.onTurnEnd();
    ticker.onTurnEnd(isTick);
  }

  /** True if too many log writes are pending for the replica to accept new values. */
  #isLogQueueFull(): boolean {
    return this.#components.groupCommit.pendingBytes > this.#options.limits.logQueueBytesMax;
  }

  /** Returns false if the log or its queue has no room for `message`, a frame of size `bytes`. */
  #tryReserveLogSpace(message: Message, bytes: number): boolean {
    const { logSpace } = this.#components;
    if (logSpace.appends.isOverfull) return false;
    if (!carriesValues(message)) return true;
    return !this.#isLogQueueFull() && logSpace.tryReserveForValues(message, bytes);
  }

  #isIdle(): boolean {
    const { admission, batcher, bootstrapper, groupCommit, logSpace } = this.#components;
    const { memberMonitor, rollbackDetector, transferCalls } = this.#components;
    if (!this.#application.isIdle || !batcher.isIdle || !groupCommit.isIdle) return false;
    if (!memberMonitor.isIdle || !bootstrapper.isIdle) return false;
    if (!admission.isIdle) return false;
    if (!transferCalls.isIdle) return false;
    return rollbackDetector.isCheckComplete && this.#inputs.length === 0 && logSpace.isHealthy;
  }

  #tick(): void {
    const { admission, bootstrapper, election, logSpace } = this.#components;
    const { memberMonitor, quiescence, rollbackDetector } = this.#components;
    this.#isTickDue = false;
    const nowMs = this.#clock.nowMs();
    this.#options.metrics.onTurnStart(nowMs);
    for (const read of this.#application.expire(nowMs))
      this.#inputs.push({ kind: 'cancel-read', read });
    this.#components.links.onTick(nowMs);
    admission.onTick(nowMs);
    bootstrapper.onTick(nowMs, this.#options.timings.discoveryIntervalMs);
    rollbackDetector.onTick(nowMs);
    memberMonitor.onTick(nowMs);
    election.onTick(nowMs);
    this.#advanceLeaderTime(nowMs);
    logSpace.onTick(nowMs);
    // Do not retry appends after a rollback: the store ID change must be the log's last operation.
    if (!this.#isRolledBack) logSpace.appends.retryIfDue(nowMs);
    if (quiescence.onTick(nowMs)) this.#inputs.push({ kind: 'tick' });
  }

  #advanceLeaderTime(nowMs: number): void {
    const { batcher, logSpace } = this.#components;
    const acceptsCommands = !this.#isLogQueueFull() && !logSpace.isBlockedByFullLog;
    batcher.onTick(this.#protocol, acceptsCommands, nowMs);
  }

  /** Feeds inputs to the protocol until none remain. Effects may add inputs or execute slots. */
  #drainInputs(): void {
    for (;;) {
      const inputs = this.#inputs;
      if (inputs.length === 0) {
        const through = this.#application.progress.executedThrough;
        if (this.#protocol === undefined || through <= this.#reportedExecutedThrough) return;
        this.#reportedExecutedThrough = through;
        this.#step({ kind: 'executed', through });
        continue;
      }
      this.#inputs = [];
      for (const input of inputs) this.#step(input);
    }
  }

  #step(input: Input): void {
    const { admission, suspendDetector } = this.#components;
    const protocol = this.#protocol;
    if (protocol === undefined || this.#stopped) return;
    const nowMs = suspendDetector?.nowMs() ?? this.#clock.nowMs();
    this.#options.metrics.nowMs = nowMs;
    if (suspendDetector?.consumeSuspend()) {
      this.#options.counters.increment('suspends');
      for (const effect of protocol.step({ kind: 'suspended' }, nowMs))
        this.#effects.perform(effect);
    }
    for (const effect of protocol.step(input, nowMs)) this.#effects.perform(effect);
    admission.flush();
    this.#effects.checkNextConfigurationStarted();
  }

  // ---- services for the components

  #deliverPaxosMessage(to: ReplicaId, message: Message): void {
    if (this.#stopped || this.#isRolledBack) return;
    if (to !== this.#options.self) return this.#components.outbound.sendPaxosMessage(to, message);
    this.#inputs.push({ kind: 'message', from: to, message });
    this.#scheduleTurn();
  }

  #persistRecord(record: LogRecord, then: () => void): void {
    if (this.#isRolledBack) return; // Changing the store ID must be the log's last operation.
    this.#components.logSpace.appends.append([record], (error) => {
      if (this.#stopped) return;
      if (error !== undefined) this.fail(error);
      else this.#runOrFail(then);
    });
  }

  // ---- membership and the rollback check

  #onBootstrapped(membership: Membership): void {
    // The protocol may have started while `membership` was being written to the log. In that case,
    // it enters `membership` by itself, through `#onConfigured`.
    if (this.#protocol !== undefined) return;
    this.#setMembership(membership);
    this.#components.admission.flush();
    const isNewStore = this.#options.recovered.info.created;
    this.#components.rollbackDetector.start(membership, isNewStore);
  }

  #onConfigured(membership: Membership): void {
    const { bootstrapper, rollbackDetector } = this.#components;
    this.#setMembership(membership);
    bootstrapper.onConfigured(membership);
    const isNewStore = this.#options.recovered.info.created;
    rollbackDetector.onConfigured(membership, isNewStore);
  }

  #setMembership(membership: Membership): void {
    const { admission, memberMonitor, outbound } = this.#components;
    checkMemberCount(membership, this.#options.limits);
    outbound.setMembership(membership);
    admission.setMembership(membership);
    memberMonitor.onMembership(membership);
    this.#application.emit('configuration', { membership });
  }

  /** Records this start of the replica in the log, and then lets the replica vote. */
  #onRollbackCheckPassed(): void {
    const { runId: nonce, recovered } = this.#options;
    this.#persistRecord({ kind: 'start', count: recovered.startCount + 1, nonce }, () => {
      this.#components.rollbackDetector.onStartCountDurable();
      if (this.#protocol !== undefined) this.#wakeWithInput({ kind: 'rollback-check-passed' });
      else if (!this.#isRolledBack) this.#startProtocol();
    });
  }

  #startProtocol(): void {
    const { layers, makeProtocol } = this.#options;
    this.#protocol = makeProtocol(this.#components.membershipTracker.membership, this.#restored);
    this.#reportedExecutedThrough = this.#application.progress.executedThrough;
    this.#inputs.push(...this.#earlyLayerResponses.splice(0));
    if (layers.size > 0) {
      for (const id of this.#components.admission.connectedAuthorizedPeers.keys())
        this.#inputs.push({ kind: 'connection', peer: id, up: true });
    }
    if (this.#components.logSpace.isLow) this.#inputs.push({ kind: 'storage', isDiskFull: true });
    this.#scheduleTurn();
  }

  /**
   * Changes the store ID and stops the replica. A rolled-back log may have lost promises, so the
   * replica must rejoin as a new acceptor.
   */
  #onRollbackDetected(positionSeenByPeer: number | undefined): void {
    if (this.#isRolledBack) return;
    this.#isRolledBack = true;
    this.#components.groupCommit.close();
    this.#protocol = undefined;
    this.#application.leadership.end();
    const { log, recovered } = this.#options;
    const error = storeRollbackError(recovered.info.position, positionSeenByPeer);
    log.changeStoreId().then(
      () => this.fail(error),
      (failure: unknown) => this.fail(asRslError(failure)),
    );
  }

  // ---- shutdown

  /** Stops immediately because of `error`. Nothing more is sent or written. */
  fail(error: RslError): void {
    if (this.#stopped) return;
    this.#failure = error;
    logStopReason(this.#options.logger, error);
    this.stop();
  }

  /** Stops the engine and rejects all pending calls. Does not close the log or the transport. */
  stop(): void {
    if (this.#stopped) return;
    const { admission, bootstrapper, rollbackDetector, ticker, transferCalls } = this.#components;
    this.#stopped = true;
    this.#components.groupCommit.close();
    ticker.stop();
    if (this.#failure === undefined) rollbackDetector.close();
    this.#endpoint?.close();
    this.#inputs = [];
    this.#components.election.resolvePolicyChanges();
    admission.close();
    this.#application.leadership.end();
    this.#application.close(this.#failure);
    bootstrapper.close(
      new RslError('RSL_CLOSED', 'the replica stopped before bootstrap completed', {
        cause: this.#failure,
      }),
    );
    const cause = this.#failure;
    transferCalls.close(
      new RslError('RSL_CLOSED', 'the replica stopped during a transfer', { cause }),
    );
    this.#application.emit('stopped', { error: this.#failure });
  }

  // ---- status

  status(): EngineStatus {
    return this.#statusReporter.status();
  }

  describeConnections(): string {
    return describeConnections(this.status(), this.#options.self);
  }

  /** Returns undefined: the application runs on this thread and shares the engine's `Metrics`. */
  metrics(): EngineMetrics | undefined {
    return undefined;
  }

  histograms(): undefined {
    return undefined;
  }

  counters(): Record<string, number> {
    return this.#statusReporter.counters();
  }
}
