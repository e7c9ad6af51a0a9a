/**
 * The event loop of the engine, the part of a replica that runs the protocol, log and transport.
 * Each *turn* of the loop feeds queued inputs to the protocol and performs the resulting effects.
 * The *application* runs the state machine, and *layers* are protocol plug-ins (see `boundary.ts`).
 * A replica is *admitted* (may vote) once it passes the *rollback check*, in which peers confirm
 * that its log is not an older copy. A *store ID* is the random ID of one incarnation of that log.
 */
import { requires } from '@rsl/contracts';
import type { PeerStatus } from '../api.ts';
import type { Application, Engine, EngineCalls, EngineMetrics, EngineStatus } from '../boundary.ts';
import type { EngineMessage } from '../codec/engine-codec.ts';
import type { Capabilities } from '../codec/status-codec.ts';
import { asRslError } from '../errors/as-rsl-error.ts';
import {
  ClosedError,
  type DivergenceFinding,
  IncompatibleError,
  type RslError,
  StoreRollbackError,
} from '../errors/errors.ts';
import { logStop } from '../events.ts';
import type { Limits, Timings } from '../limits.ts';
import type { Instrumentation } from '../metrics/instrumentation.ts';
import type { Support } from '../options.ts';
import { zeroBallot } from '../paxos/ballot.ts';
import type { Effect } from '../paxos/effect.ts';
import type { Input } from '../paxos/input.ts';
import type { LogRecord } from '../paxos/log-record.ts';
import type { Member, Membership, ReplicaId } from '../paxos/membership.ts';
import type { Message } from '../paxos/messages.ts';
import type { Protocol, ProtocolFactory, ReplicaView, RestoredState } from '../paxos/protocol.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Clock } from '../ports/clock.ts';
import type { LayerCodec, LayerResponse } from '../ports/layer.ts';
import type { Logger } from '../ports/logger.ts';
import type { LogStore } from '../ports/log-store.ts';
import type { Endpoint, PeerAddress, PeerIdentity, TransportEvents } from '../ports/transport.ts';
import { unreachable } from '../unreachable.ts';
import { Batcher } from './batcher.ts';
import { Bootstrapper } from './bootstrapper.ts';
import { CatchUpServer } from './catch-up-server.ts';
import { DiskSpaceMonitor } from './disk-space-monitor.ts';
import type { EngineContext } from './engine-context.ts';
import { GroupCommit } from './group-commit.ts';
import { foreignConfigurationOf, routeFrame } from './inbound.ts';
import { TransferCalls } from './leadership/transfer-calls.ts';
import { describeConnections, peerStatusOf } from './members/connection-report.ts';
import { LogGrowthMonitor } from './log-growth-monitor.ts';
import { checkMemberCount } from './members/member-count.ts';
import { MemberMonitor } from './members/member-monitor.ts';
import { MembershipTracker } from './membership-tracker.ts';
import { carriesValues, Outbound } from './outbound.ts';
import { Quiescence } from './quiescence.ts';
import type { RecoveredState } from './recovery.ts';
import { RollbackDetector } from './rollback-detector.ts';
import { SuspendDetector } from './suspend-detector.ts';
import { Ticker } from './ticker.ts';

export interface LocalEngineOptions extends Instrumentation {
  readonly group: string;
  readonly self: ReplicaId;
  readonly limits: Limits;
  readonly timings: Timings;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly log: LogStore;
  readonly recovered: RecoveredState;
  readonly application: Application;
  /** The message codec of each layer, keyed by channel (the layer's ID in frame headers). */
  readonly layers: ReadonlyMap<number, LayerCodec>;
  readonly makeProtocol: ProtocolFactory;
  readonly peers: readonly PeerAddress[];
  /** A random 48-bit number that identifies this run of the replica. */
  readonly runId: number;
  /** Whether to detect that the machine was suspended, after which a lease cannot be trusted. */
  readonly detectSuspends: boolean;
  readonly support: Support;
}

export class LocalEngine implements Engine, TransportEvents {
  readonly #options: LocalEngineOptions;
  readonly #clock: Clock;
  readonly #application: Application;
  readonly #outbound = new Outbound(
    () => this.#endpoint,
    (to, bytes, kind) => this.#memberMonitor.admitFrame(to, bytes, kind),
  );
  readonly #memberMonitor: MemberMonitor;
  readonly #groupCommit: GroupCommit;
  readonly #catchUpServer: CatchUpServer;
  readonly #diskSpace: DiskSpaceMonitor;
  readonly #logGrowth: LogGrowthMonitor | undefined;
  readonly #batcher: Batcher;
  readonly #rollbackDetector: RollbackDetector;
  readonly #ticker: Ticker;
  readonly #bootstrapper: Bootstrapper;
  readonly #membershipTracker: MembershipTracker;
  readonly #quiescence: Quiescence;
  readonly #transferCalls: TransferCalls;
  readonly #suspendDetector: SuspendDetector | undefined;
  readonly #connected = new Map<ReplicaId, PeerIdentity>();
  #endpoint: Endpoint | undefined;
  #dialedPeers: readonly PeerAddress[] = [];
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
  /** The slot that ended the configuration, until a layer starts the next one in the same step. */
  #unhandledStop: Slot | undefined;
  #failure: RslError | undefined;

  constructor(options: LocalEngineOptions) {
    const { application, clock, limits, log, metrics, recovered, timings } = options;
    const { membership, bootstrapMembership, storeVersions } = recovered;
    const { commands: proposals, progress: execution } = application;
    this.#options = options;
    this.#clock = clock;
    this.#application = application;
    this.#restored = recovered.restored;
    const context = this.#createContext();
    this.#groupCommit = new GroupCommit(
      log,
      ({ to, message }) => this.#deliverPaxosMessage(to, message),
      (error) => this.fail(error),
      metrics,
    );
    this.#catchUpServer = new CatchUpServer(context);
    this.#diskSpace = new DiskSpaceMonitor(limits.logReserveBytes);
    if (options.support.truncatesLog !== true)
      this.#logGrowth = new LogGrowthMonitor(options.logger);
    const group = new MemberMonitor(context, options);
    this.#memberMonitor = group;
    this.#batcher = new Batcher({ group, limits, clock, execution, proposals, send: context.send });
    this.#rollbackDetector = new RollbackDetector(context, timings.statusIntervalMs, storeVersions);
    this.#ticker = new Ticker(context, timings.tickMs, this.#batcher);
    this.#bootstrapper = new Bootstrapper(context, membership, bootstrapMembership, options.peers);
    this.#membershipTracker = new MembershipTracker(context);
    this.#quiescence = new Quiescence(context, timings);
    this.#transferCalls = new TransferCalls(context, timings);
    this.#suspendDetector = options.detectSuspends ? new SuspendDetector(clock) : undefined;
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
      versionAtStart: { store, count: startCount, nonce: lastStartNonce, position },
      currentVersion: () => ({ store, count, nonce: runId, position: log.info().position }),
      protocol: () => this.#protocol,
      connectedPeers: () => this.#connected.values(),
      peerStatus: (peer) => this.#peerStatus(peer),
      connect: (peers) => this.#connect(peers),
      send: (to, message) => this.#outbound.sendEngineMessage(to, message),
      deliver: (to, message) => this.#deliverPaxosMessage(to, message),
      persist: (record, then) => this.#persistRecord(record, then),
      pushInput: (input) => this.#inputs.push(input),
      scheduleTick: () => this.#scheduleTick(),
      wake: () => this.wake(),
      hasFreeSpace: () => !this.#diskSpace.isLow,
      isIdle: () => this.#isIdle(),
      hasPassedRollbackCheck: () => this.#rollbackDetector.isAdmitted,
      onRollbackCheckPassed: () => this.#admit(),
      flushStoreVersions: () => this.#rollbackDetector.flush(clock.nowMs()),
      onBootstrapped: (membership) => this.#onBootstrapped(membership),
      onRollbackDetected: (seenPosition = position + 1) => this.#onRollbackDetected(seenPosition),
      onQuiesce: () => {
        this.#ticker.onQuiesce();
        this.#memberMonitor.requestAll(); // Compares the last slots before polling stops.
      },
      onWake: () => this.#ticker.onWake(),
    };
  }

  get protocol(): Protocol | undefined {
    return this.#protocol;
  }

  get executedThrough(): Slot {
    return this.#application.progress.executedThrough;
  }

  /** See `LayerContext.capabilitiesOf`. */
  capabilitiesOf(id: ReplicaId): Capabilities | undefined {
    const isCurrent = id === this.#options.self || this.#memberMonitor.hasStatusOf(id);
    return isCurrent ? this.#memberMonitor.capabilitiesOf(id) : undefined;
  }

  get isStopped(): boolean {
    return this.#stopped;
  }

  /** The state machine must already have executed the slots that `restored` marks as decided. */
  start(open: (events: TransportEvents) => Endpoint, restored: RestoredState): void {
    const { peers, self } = this.#options;
    this.#restored = restored;
    this.#endpoint = open(this);
    this.#connect(peers.filter(({ id }) => id !== self));
    this.#bootstrapper.start();
    this.#ticker.start();
  }

  // ---- calls from the application

  wake(): void {
    if (this.#stopped) return;
    this.#quiescence.wake();
    this.#scheduleTurn();
  }

  /** Calls `run` once every slot passed to the application so far is durable in the log. */
  whenDurable(run: () => void): void {
    this.#groupCommit.whenDurable(() => {
      if (!this.#stopped) run();
    });
    this.#scheduleTurn();
  }

  get refusesCommands(): boolean {
    return this.#diskSpace.isLow && this.#protocol?.view.role === 'phase2';
  }

  /** Lets a layer set the membership and initial state from a snapshot, before `start` runs. */
  get bootstrapper(): Pick<Bootstrapper, 'setInitialState' | 'setSnapshotMembership'> {
    return this.#bootstrapper;
  }

  /** Call before `start`, with the last slot that the state included before the log's replay. */
  onStateRestored(through: Slot): void {
    this.#memberMonitor.divergenceRecord.onRestored(through);
  }

  onLayerDivergence(channel: number, finding: DivergenceFinding | undefined): void {
    if (this.#stopped) return;
    this.#runOrFail(() => this.#memberMonitor.onLayerDivergence(channel, finding));
  }

  call<Name extends keyof EngineCalls>(
    name: Name,
    ...args: Parameters<EngineCalls[Name]>
  ): ReturnType<EngineCalls[Name]> {
    this.wake();
    return Reflect.apply(this.#calls[name], undefined, args) as ReturnType<EngineCalls[Name]>;
  }

  readonly #calls: EngineCalls = {
    transfer: (call) => this.#transferCalls.add(call),
    cancelTransfer: async (id) => this.#transferCalls.cancel(id),
    handOver: () => this.#transferCalls.handOver(),
    bootstrap: (members, timeoutMs) =>
      this.#bootstrapper.bootstrap(members, this.#clock.nowMs() + timeoutMs),
  };

  handleLayerResponse(channel: number, response: LayerResponse): void {
    if (this.#stopped) return;
    const input = { kind: 'layer-response', channel, response } as const;
    if (this.#protocol === undefined) this.#earlyLayerResponses.push(input);
    else this.#wakeWithInput(input);
  }

  // ---- transport events

  frame(from: PeerIdentity, bytes: Uint8Array): void {
    if (this.#stopped) return;
    const { counters, layers } = this.#options;
    const { envelope } = this.#outbound;
    const { membership } = this.#membershipTracker;
    const routed = routeFrame(from, bytes, envelope, membership, layers);
    const configuration = foreignConfigurationOf(routed);
    if (configuration > membership.number)
      this.#runOrFail(() => this.#memberMonitor.onLaterConfiguration(from.id, configuration));
    if ('otherGroup' in routed) this.#memberMonitor.onOtherGroup(from.id, routed.otherGroup);
    if (routed.to === 'none') return counters.increment(routed.reason);
    if (routed.to === 'engine') return this.#onEngineMessage(from, routed.message);
    if (routed.to === 'layer') return this.#wakeWithInput(routed.input);
    if (this.#isLogFull() && carriesValues(routed.message))
      return counters.increment('framesDroppedLogFull');
    this.#quiescence.onPaxosMessage(from.id, routed.message.kind);
    this.#inputs.push({ kind: 'message', from: from.id, message: routed.message });
    this.#scheduleTurn();
  }

  /** A malformed `forward` message makes this throw FrameError, which the transport handles. */
  #onEngineMessage(from: PeerIdentity, message: EngineMessage): void {
    switch (message.kind) {
      case 'forward':
        this.#batcher.onMessage(from.id, message);
        return this.wake();
      case 'forward-ack':
        this.#batcher.onMessage(from.id, message);
        return this.#scheduleTurn();
      case 'quiesce':
      case 'quiesce-ack':
      case 'wake':
        this.#quiescence.onQuiescenceMessage(from, message);
        return this.#scheduleTurn();
      case 'status-request':
        return this.#runOrFail(() => this.#memberMonitor.onRequest(from.id, message));
      case 'status-reply':
        this.#runOrFail(() => this.#memberMonitor.onReply(from.id, message));
        return this.#scheduleTurn();
      case 'store-version':
        return this.#runOrFail(() => this.#rollbackDetector.onStoreVersion(from, message));
      case 'store-version-reply':
        return this.#runOrFail(() => this.#rollbackDetector.onStoreVersionReply(from, message));
      default:
        return this.#runOrFail(() => this.#bootstrapper.onMessage(from, message));
    }
  }

  peer(peer: PeerIdentity, up: boolean): void {
    if (this.#stopped) return;
    this.wake();
    if (up) {
      this.#connected.set(peer.id, peer);
      this.#rollbackDetector.onPeerConnected(peer);
    } else this.#connected.delete(peer.id);
    this.#memberMonitor.onPeer(peer.id, up);
    if (this.#protocol !== undefined) this.#inputs.push({ kind: 'connection', peer: peer.id, up });
    this.#application.emit('peer', { id: peer.id, up });
  }

  drain(): void {
    this.#scheduleTurn();
  }

  // ---- the loop

  /** Queues an input, and restarts the ticks if they were stopped because the group was idle. */
  #wakeWithInput(input: Input): void {
    this.#quiescence.wake();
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
    const isTick = this.#isTickDue;
    if (isTick) this.#tick();
    const read = this.#protocol === undefined ? undefined : this.#application.takeRead();
    if (read !== undefined) this.#inputs.push({ kind: 'read', read });
    this.#drainInputs();
    this.#transferCalls.advance();
    const protocol = this.#protocol;
    if (protocol !== undefined) {
      if (!this.#isLogFull()) {
        this.#batcher.proposeOrForward(protocol, (value, isLast) => {
          this.#quiescence.wake();
          this.#step({ kind: 'propose', value, isLast });
          this.#options.metrics.onProposed(protocol.view.proposedThrough);
        });
      }
      this.#step({ kind: 'turn-end' });
      this.#drainInputs();
      this.#batcher.sendAcks();
    }
    this.#groupCommit.flush();
    this.#quiescence.onTurnEnd();
    this.#outbound.onTurnEnd();
    this.#application.onTurnEnd();
    if (isTick) this.#options.metrics.onTurnEnd();
  }

  /** True if the disk is full or too many writes are pending. No new values are accepted then. */
  #isLogFull(): boolean {
    const { logQueueBytesMax } = this.#options.limits;
    return this.#diskSpace.isExhausted || this.#groupCommit.pendingBytes > logQueueBytesMax;
  }

  #isIdle(): boolean {
    if (!this.#application.isIdle || !this.#batcher.isIdle || !this.#groupCommit.isIdle)
      return false;
    if (!this.#memberMonitor.isIdle || !this.#bootstrapper.isIdle) return false;
    if (!this.#transferCalls.isIdle) return false;
    return this.#rollbackDetector.isAdmitted && this.#inputs.length === 0 && !this.#diskSpace.isLow;
  }

  #tick(): void {
    this.#isTickDue = false;
    const nowMs = this.#clock.nowMs();
    this.#options.metrics.onTurnStart(nowMs);
    for (const read of this.#application.expire(nowMs))
      this.#inputs.push({ kind: 'cancel-read', read });
    this.#bootstrapper.onTick(nowMs, this.#options.timings.discoveryIntervalMs);
    this.#rollbackDetector.onTick(nowMs);
    this.#memberMonitor.onTick(nowMs);
    const acceptsCommands = !this.#isLogFull() && !this.#diskSpace.isLow;
    this.#batcher.onTick(this.#protocol, acceptsCommands, nowMs);
    const logInfo = this.#options.log.info();
    this.#logGrowth?.check(logInfo);
    if (this.#diskSpace.update(logInfo.bytesFree)) {
      this.#inputs.push({ kind: 'storage', isDiskFull: this.#diskSpace.isLow });
    }
    if (this.#quiescence.onTick(nowMs)) this.#inputs.push({ kind: 'tick' });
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
    const protocol = this.#protocol;
    if (protocol === undefined || this.#stopped) return;
    const suspendDetector = this.#suspendDetector;
    const nowMs = suspendDetector?.nowMs() ?? this.#clock.nowMs();
    this.#options.metrics.nowMs = nowMs;
    if (suspendDetector?.consumeSuspend()) {
      this.#options.counters.increment('suspends');
      for (const effect of protocol.step({ kind: 'suspended' }, nowMs)) this.#perform(effect);
    }
    for (const effect of protocol.step(input, nowMs)) this.#perform(effect);
    if (this.#unhandledStop === undefined) return;
    const problem = `the group changed its members in slot ${this.#unhandledStop}`;
    throw new IncompatibleError(`${problem}; add the config-change layer to this replica`);
  }

  // ---- effects

  #perform(effect: Effect): void {
    const { application, counters, log, logger, metrics } = this.#options;
    switch (effect.kind) {
      case 'persist':
        return this.#groupCommit.add(effect.records, effect.then);
      case 'send':
        return this.#outbound.sendPaxosMessage(effect.to, effect.message);
      case 'execute':
        metrics.onDecided(effect.slot);
        return application.execute(effect.slot, effect.value);
      case 'reject':
        return counters.increment('valuesRejected');
      case 'read-ready':
        return this.#memberMonitor.readGate.onReadReady(effect.read);
      case 'serve':
        return this.#afterDurable(() => this.#catchUpServer.serve(effect));
      case 'snapshot-needed':
        counters.increment('snapshotsNeeded');
        return this.#memberMonitor.onSnapshotNeeded(effect.neededSlot);
      case 'stopped':
        this.#unhandledStop = effect.slot;
        return counters.increment('configurationsEnded');
      case 'configured':
        this.#unhandledStop = undefined;
        return this.#onConfigured(effect.membership);
      case 'reconfiguration-complete':
        return this.#bootstrapper.onReconfigurationComplete();
      case 'set-extra-peers':
        return this.#membershipTracker.setExtraPeers(effect.peers);
      case 'truncate-log':
        // Truncate at once. If a snapshot skipped slots, the log lacks their values, so it must
        // drop those slots before a later record marks them as decided.
        return log.truncate(effect.before);
      case 'leading':
        counters.increment('leading');
        return application.leadership.begin(effect.ballot);
      case 'recovered':
        counters.increment('recovered');
        return application.leadership.markRecovered(effect.ballot);
      case 'following':
        application.leadership.end();
        metrics.onLeadershipLost();
        return application.emit('following', { leader: effect.leader });
      case 'transfer-reply':
        return this.#transferCalls.onReply(effect);
      case 'alarm':
        counters.increment('alarms');
        return logger.error({ what: effect.reason }, 'alarm');
      case 'installed':
        this.#memberMonitor.divergenceRecord.onSnapshotInstalled(effect.slot);
        return application.onSnapshotInstalled(effect.slot);
      case 'layer-send':
        return this.#sendLayerMessage(effect.channel, effect.to, effect.message);
      case 'layer-send-durable':
        return this.#afterDurable(() => this.#routeLayerMessage(effect));
      case 'layer-request':
        return application.handleLayerRequest(effect.channel, effect.request);
      default:
        return unreachable(effect);
    }
  }

  /** Calls `run` once this turn's writes are durable, unless the engine is shutting down. */
  #afterDurable(run: () => void): void {
    this.#groupCommit.whenDurable(() => {
      if (!this.#stopped && !this.#isRolledBack) run();
    });
  }

  #sendLayerMessage(channel: number, to: ReplicaId, message: object): void {
    const codec = this.#options.layers.get(channel);
    requires(() => codec !== undefined, 'effect-1 a layer sends only on a registered channel');
    if (codec !== undefined) this.#outbound.sendLayerMessage(to, channel, codec, message);
  }

  /** A layer may send a message to its own replica, to learn when earlier writes are durable. */
  #routeLayerMessage({ channel, message, to }: Effect & { kind: 'layer-send-durable' }): void {
    if (to !== this.#options.self) return this.#sendLayerMessage(channel, to, message);
    this.#wakeWithInput({ kind: 'layer-message', channel, from: to, message });
  }

  #deliverPaxosMessage(to: ReplicaId, message: Message): void {
    if (this.#stopped || this.#isRolledBack) return;
    if (to !== this.#options.self) return this.#outbound.sendPaxosMessage(to, message);
    this.#inputs.push({ kind: 'message', from: to, message });
    this.#scheduleTurn();
  }

  #persistRecord(record: LogRecord, then: () => void): void {
    if (this.#isRolledBack) return; // Changing the store ID must be the log's last operation.
    this.#options.log.append([record], (error) => {
      if (this.#stopped) return;
      if (error !== undefined) this.fail(error);
      else this.#runOrFail(then);
    });
  }

  // ---- membership and the rollback check

  #onBootstrapped(membership: Membership): void {
    // If writing `membership` to the log was slow, the protocol may already be running. It will
    // enter this configuration by itself, and `#onConfigured` repeats the rollback check if needed.
    if (this.#protocol !== undefined) return;
    this.#setMembership(membership);
    this.#rollbackDetector.start(membership, this.#options.recovered.info.created);
  }

  #onConfigured(membership: Membership): void {
    this.#setMembership(membership);
    this.#bootstrapper.onConfigured(membership);
    this.#rollbackDetector.onConfigured(membership, this.#options.recovered.info.created);
  }

  #setMembership(membership: Membership): void {
    checkMemberCount(membership, this.#options.limits);
    this.#outbound.setMembership(membership);
    this.#membershipTracker.setMembership(membership);
    this.#memberMonitor.onMembership(membership);
    this.#application.emit('configuration', { membership });
  }

  /** Called when the rollback check passes. Logs this start of the replica, then lets it vote. */
  #admit(): void {
    const { runId: nonce, recovered } = this.#options;
    this.#persistRecord({ kind: 'start', count: recovered.startCount + 1, nonce }, () => {
      this.#rollbackDetector.onAdmitted();
      if (this.#protocol !== undefined) this.#wakeWithInput({ kind: 'admitted' });
      else if (!this.#isRolledBack) this.#startProtocol();
    });
  }

  #startProtocol(): void {
    const { layers, makeProtocol } = this.#options;
    this.#protocol = makeProtocol(this.#membershipTracker.membership, this.#restored);
    this.#reportedExecutedThrough = this.#application.progress.executedThrough;
    this.#inputs.push(...this.#earlyLayerResponses.splice(0));
    if (layers.size > 0) {
      for (const id of this.#connected.keys())
        this.#inputs.push({ kind: 'connection', peer: id, up: true });
    }
    if (this.#diskSpace.isLow) this.#inputs.push({ kind: 'storage', isDiskFull: true });
    this.#scheduleTurn();
  }

  /** A rolled-back log may have lost promises, so the replica must rejoin under a new store ID. */
  #onRollbackDetected(position: number): void {
    if (this.#isRolledBack) return;
    this.#isRolledBack = true;
    this.#protocol = undefined;
    this.#application.leadership.end();
    const { log, recovered } = this.#options;
    const error = new StoreRollbackError(recovered.info.position, position);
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
    logStop(this.#options.logger, error);
    this.stop();
  }

  /** Rejects all pending calls. Does not close the log or the transport; their owner does that. */
  stop(): void {
    if (this.#stopped) return;
    this.#stopped = true;
    this.#ticker.stop();
    if (this.#failure === undefined) this.#rollbackDetector.close();
    this.#endpoint?.close();
    this.#inputs = [];
    this.#connected.clear();
    this.#application.leadership.end();
    this.#application.close(this.#failure);
    this.#bootstrapper.close(
      new ClosedError('the replica stopped before bootstrap completed', { cause: this.#failure }),
    );
    const cause = this.#failure;
    this.#transferCalls.close(new ClosedError('the replica stopped during a transfer', { cause }));
    this.#application.emit('stopped', { error: this.#failure });
  }

  // ---- status

  status(): EngineStatus {
    const { mode, bytesUsed, bytesFree, firstSlot } = this.#options.log.info();
    const view = this.#protocol?.view;
    const failure = this.#failure;
    const { membership } = this.#membershipTracker;
    return {
      state: this.#stopped ? 'stopped' : stateOf(view),
      reason: failure === undefined ? undefined : { code: failure.code, message: failure.message },
      alarms: this.#memberMonitor.alarms,
      isQuiescent: this.#quiescence.isQuiescent,
      leader: view?.leader?.id,
      ballot: view?.promised ?? zeroBallot,
      configuration: membership.number,
      members: membership.members.map((member) => {
        const { id, role, store } = member;
        const applicationVersion =
          this.#memberMonitor.capabilitiesOf(id)?.supported.applicationVersion;
        return { ...this.#peerStatus(member), store, role, applicationVersion };
      }),
      peers: (membership.members.length > 0 ? [] : this.#dialedPeers).map((peer) =>
        this.#peerStatus(peer),
      ),
      firstSlot: view?.firstSlot ?? firstSlot,
      dispatchedThrough: view?.dispatchedThrough ?? this.executedThrough,
      skippedSlots: this.#options.recovered.skippedSlots,
      log: { mode, bytesUsed, bytesFree },
      counters: this.counters(),
    };
  }

  describeConnections(): string {
    return describeConnections(this.status(), this.#options.self);
  }

  #connect(peers: readonly PeerAddress[]): void {
    this.#dialedPeers = peers.slice(0, this.#options.limits.membersMax); // Bounds the status.
    this.#endpoint?.setPeers(peers);
  }

  #peerStatus(peer: PeerAddress | Member): PeerStatus {
    return peerStatusOf(peer, this.#options.self, this.#connected, this.#endpoint);
  }

  /** Returns undefined: the application runs on this thread and shares the engine's `Metrics`. */
  metrics(): EngineMetrics | undefined {
    return undefined;
  }

  counters(): Record<string, number> {
    const { framesSent, framesDropped } = this.#outbound;
    const { appends } = this.#groupCommit;
    return { ...this.#options.counters.counts, framesSent, framesDropped, appends };
  }
}

function stateOf(view: ReplicaView | undefined): EngineStatus['state'] {
  if (view === undefined) return 'waiting';
  if (!view.isVoter) return 'non-voter';
  if (view.role === 'phase2') return 'leader';
  return view.role === 'follower' ? 'follower' : 'candidate';
}
