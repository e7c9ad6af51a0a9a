/**
 * The event loop of the engine, the part of a replica that runs the protocol, log and transport.
 * Each *turn* of the loop feeds queued inputs to the protocol and performs the resulting effects.
 *
 * - The *application* runs the state machine.
 * - The *store ID* is a random ID by which peers recognize this replica's log.
 * - In the *rollback check*, peers confirm that the log is not an older copy. Only then may the
 *   replica vote.
 */
import { requires, unreachable } from '@rsl/contracts';
import type { Application, Engine, EngineCalls, EngineStatus, ServiceInput } from '../boundary.ts';
import { createValueAllocator } from '../codec/checksum.ts';
import type { EngineMessage } from '../codec/engine-codec.ts';
import { channels, readFrame } from '../codec/frame.ts';
import { asRslError } from '../errors/as-rsl-error.ts';
import { type DivergenceFinding, RslError, storeRollbackError } from '../errors/errors.ts';
import type { Effect } from '../paxos/effect.ts';
import type { Input } from '../paxos/input.ts';
import type { Membership, ReplicaId } from '../paxos/membership.ts';
import type { Message, MessageKind } from '../paxos/messages.ts';
import type { Protocol, ProtocolFactory, ReplicaView, RestoredState } from '../paxos/protocol.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Value } from '../paxos/value.ts';
import type { Clock } from '../ports/clock.ts';
import type { Endpoint, PeerIdentity, TransportEvents } from '../ports/transport.ts';
import type { CreationAction, GroupCreator } from './startup/group-creator.ts';
import { createComponents, type EngineComponents } from './components.ts';
import type { LocalEngineOptions } from './engine-options.ts';
import type { WriteMonitor } from './health/write-monitor.ts';
import { denied, otherConfigurationOf, routeFrame } from './inbound.ts';
import type { Inbox } from './inbox.ts';
import type { Lifecycle } from './lifecycle.ts';
import { performLeadershipEffect } from './leadership/leadership-effects.ts';
import { describeConnections } from './members/connection-report.ts';
import { checkMemberCount } from './members/member-count.ts';
import { carriesValues } from './outbound.ts';
import type { CheckOutcome } from './startup/rollback-detector.ts';

/** The calls that must not wake an idle group, because they are made periodically. */
const nonWakingCalls: ReadonlySet<keyof EngineCalls> = new Set([
  'peerReports',
  'sendReport',
  'setHeapReport',
  'setMetadata',
]);

export class LocalEngine implements Engine, TransportEvents {
  readonly #options: LocalEngineOptions;
  readonly #clock: Clock;
  readonly #application: Application;
  readonly #components: EngineComponents;
  readonly #lifecycle: Lifecycle;
  readonly #inbox: Inbox;
  readonly #makeProtocol: ProtocolFactory;
  readonly #calls: EngineCalls;
  readonly #valueAllocator = createValueAllocator();
  /** Inputs from the optional parts' services that arrived before the protocol was created. */
  readonly #earlyServiceInputs: Input[] = [];
  #restored: RestoredState;
  #reportedExecutedThrough: Slot = 0;
  /** The last slot of a configuration that has ended. Undefined once the next one has started. */
  #configurationEndSlot: Slot | undefined;

  constructor(options: LocalEngineOptions) {
    const { clock, self, userData } = options;
    this.#options = options;
    this.#clock = clock;
    this.#application = options.application;
    this.#restored = options.recovered.restored;
    this.#components = createComponents(options);
    const { groupCreator, election, inbox, lifecycle, links, logSpace } = this.#components;
    const { health, memberMonitor, send, transferCalls } = this.#components;
    this.#lifecycle = lifecycle;
    this.#inbox = inbox;
    this.#makeProtocol = options.createProtocolFactory({
      capabilitiesOf: (id) =>
        id === self || memberMonitor.hasStatusOf(id) ? memberMonitor.capabilitiesOf(id) : undefined,
      pollUnfitness: (id) => health.pollUnfitness(id),
      runtimeDifferenceTo: (members) => memberMonitor.runtimeDifferenceTo(members),
      links: () => links,
      gate: memberMonitor.releases,
      firstUsableSnapshotSlot: () => memberMonitor.releases.firstUsableSnapshotSlot,
      logUsage: () => logSpace.usage,
    });
    this.#calls = {
      transfer: (call) => transferCalls.add(call),
      cancelTransfer: async (id) => transferCalls.cancel(id),
      transferBeforeClose: () => transferCalls.transferBeforeClose(),
      prepareToClose: () => this.#components.outcomeWriter.prepareToClose(),
      createGroup: (members, timeoutMs) =>
        groupCreator.createGroup(members, clock.nowMs() + timeoutMs),
      setElectionPolicy: (policy) => election.setPolicy(policy),
      awaitTakeoverRequest: () => election.awaitTakeoverRequest(),
      setUserData: async (values) => void Object.assign(userData, values),
      setMetadata: async (metadata) => void (memberMonitor.metadata = metadata),
      sendReport: async (to, message) => (lifecycle.isStopped ? undefined : send(to, message)),
      setHeapReport: async (report, isUrgent) => memberMonitor.setHeapReport(report, isUrgent),
      checkHealth: () => health.check(),
      peerReports: async () => memberMonitor.peerReports(),
    };
    inbox.onTurn = () => this.#turn();
    lifecycle.onStop = () => this.#onStop();
  }

  get protocol(): Protocol | undefined {
    return this.#lifecycle.protocol;
  }

  get executedThrough(): Slot {
    return this.#application.progress.executedThrough;
  }

  /** Starts the engine. The slots that `restored` marks as decided must already have executed. */
  start(open: (events: TransportEvents) => Endpoint, restored: RestoredState): void {
    this.#restored = restored;
    this.#components.peers.endpoint = open(this);
    this.#performCreation(this.#components.groupCreator.start());
    this.#components.timer.start();
  }

  // ---- calls from the application

  wake(): void {
    this.#components.quiescence.wake();
  }

  /** Calls `run` once every slot passed to the application so far is durable in the log. */
  whenDurable(run: () => void): void {
    this.#components.groupCommit.whenDurable(() => {
      if (!this.#lifecycle.isStopped) run();
    });
    this.#inbox.scheduleTurn();
  }

  get isBlockedByFullLog(): boolean {
    return this.#components.logSpace.isBlockedByFullLog(this.protocol);
  }

  /** Takes the membership and the initial state of a snapshot, before `start` runs. */
  get groupCreator(): Pick<GroupCreator, 'setInitialState' | 'setSnapshotMembership'> {
    return this.#components.groupCreator;
  }

  /** Call before `start`. `through` is the last slot in the restored state, before log replay. */
  onStateRestored(through: Slot): void {
    this.#components.divergenceRecord.onRestored(through);
  }

  onStateDivergence(finding: DivergenceFinding | undefined): void {
    if (this.#lifecycle.isStopped) return;
    this.#lifecycle.runOrFail(() => this.#components.memberMonitor.onStateDivergence(finding));
  }

  onSlowExecution(): void {
    const { outbound, peers, slowExecution } = this.#components;
    if (this.protocol !== undefined && this.#lifecycle.isActive)
      slowExecution.onWarning(this.protocol, outbound, peers.endpoint);
  }

  call<Name extends keyof EngineCalls>(
    name: Name,
    ...args: Parameters<EngineCalls[Name]>
  ): ReturnType<EngineCalls[Name]> {
    if (!nonWakingCalls.has(name)) this.wake();
    return Reflect.apply(this.#calls[name], undefined, args) as ReturnType<EngineCalls[Name]>;
  }

  sendToWrapper(input: ServiceInput): void {
    if (this.#lifecycle.isStopped) return;
    if (this.protocol === undefined) this.#earlyServiceInputs.push(input);
    else this.#components.quiescence.wake(input);
  }

  // ---- transport events

  frame(from: PeerIdentity, bytes: Uint8Array): void {
    if (this.#lifecycle.isStopped) return;
    const { admission, memberMonitor, outbound, peers, tracker } = this.#components;
    const { codecs, counters } = this.#options;
    const { envelope } = outbound;
    const { membership } = tracker;
    const frame = readFrame(bytes, this.#valueAllocator);
    const classes = peers.classesOfSender(from);
    const routed = routeFrame(from, frame, { classes, envelope, membership, codecs });
    admission.onFrame(from.id, frame, { classes, isDenied: routed === denied });
    if (routed.to === 'protocol')
      return this.#onPaxosMessage(from.id, routed.message, bytes.length);
    const configuration = otherConfigurationOf(routed);
    if (configuration > membership.number && classes.has('member'))
      this.#lifecycle.runOrFail(() => memberMonitor.onLaterConfiguration(from.id, configuration));
    if ('otherGroup' in routed) memberMonitor.onFrameFromOtherGroup(from.id, routed.otherGroup);
    if (routed.to === 'none') return counters.increment(routed.reason);
    const isReplicationTraffic = routed.to === 'wrapper' || routed.message.kind === 'forward';
    if (isReplicationTraffic) this.#components.links.onFrame(from.id, bytes.length);
    if (routed.to === 'engine') this.#onEngineMessage(from, routed.message);
    else this.#components.quiescence.wake(routed.input);
  }

  #onPaxosMessage(from: ReplicaId, message: Message, bytes: number): void {
    const { election, links, quiescence } = this.#components;
    const { kind } = message;
    links.onFrame(from, bytes);
    if (!this.#tryReserveLogSpace(kind, bytes))
      return this.#options.counters.increment('framesDroppedLogFull');
    quiescence.onPaxosMessage(from, kind);
    const input = { kind: 'message', from, message } as const;
    if (kind !== 'timeout-now' || !election.tryHoldTakeoverRequest(input)) this.#inbox.push(input);
    this.#inbox.scheduleTurn();
  }

  /** Throws RSL_FRAME_INVALID, which the transport handles, if a `forward` message is malformed. */
  #onEngineMessage(from: PeerIdentity, message: EngineMessage): void {
    const { admission, batcher, groupCreator, memberMonitor, quiescence } = this.#components;
    const { health, lifecycle, readGate, rollbackDetector } = this.#components;
    admission.onMessage(from, message);
    this.#reportPeerChanges();
    switch (message.kind) {
      case 'forward':
        batcher.onMessage(from.id, message);
        return this.wake();
      case 'forward-ack':
        batcher.onMessage(from.id, message);
        return this.#inbox.scheduleTurn();
      case 'quiesce':
      case 'quiesce-ack':
      case 'wake':
        quiescence.onQuiescenceMessage(from, message);
        return this.#inbox.scheduleTurn();
      case 'link-probe':
      case 'link-echo':
      case 'link-progress':
        this.#components.links.onMessage(from.id, message);
        return this.#inbox.scheduleTurn();
      case 'status-request':
        return lifecycle.runOrFail(() => {
          if (message.wantsNewEvidence) health.renewOwnEvidence();
          memberMonitor.onRequest(from.id, message, health.ownEvidence());
        });
      case 'status-reply':
        lifecycle.runOrFail(() => {
          memberMonitor.onReply(from.id, message);
          readGate.release();
        });
        return this.#inbox.scheduleTurn();
      case 'report-request':
      case 'report-reply':
        return this.#application.emit('report', { from: from.id, text: message.text });
      case 'store-version':
        return lifecycle.runOrFail(() => rollbackDetector.onStoreVersion(from, message));
      case 'store-version-reply':
        return lifecycle.runOrFail(() => {
          const outcome = rollbackDetector.onStoreVersionReply(from, message);
          this.#onRollbackCheck(outcome, message.position);
        });
      default:
        return lifecycle.runOrFail(() =>
          this.#performCreation(groupCreator.onMessage(from, message)),
        );
    }
  }

  peer(peer: PeerIdentity, up: boolean): void {
    if (this.#lifecycle.isStopped) return;
    const { links, peers } = this.#components;
    links.onConnection(peer.id, up, peers.endpoint?.connectionOf?.(peer.id));
    const mustFlush = this.#components.admission.onConnection(peer, up);
    this.#reportPeerChanges();
    // Defer the flush, so that the peer list does not change inside the transport's own event.
    if (mustFlush) this.#clock.defer(() => this.#flushAdmission());
  }

  #flushAdmission(): void {
    this.#components.admission.flush();
    this.#reportPeerChanges();
  }

  /** Handles each peer that may read the log and has connected or disconnected. */
  #reportPeerChanges(): void {
    const { admission, memberMonitor, rollbackDetector } = this.#components;
    if (admission.peerChanges.length === 0) return;
    for (const { peer, up } of admission.peerChanges.splice(0)) {
      this.wake();
      if (up) rollbackDetector.onPeerConnected(peer);
      memberMonitor.onConnection(peer.id, up);
      if (this.protocol !== undefined) this.#inbox.push({ kind: 'connection', peer: peer.id, up });
      this.#application.emit('peer', { id: peer.id, up });
    }
  }

  drain(): void {
    this.#inbox.scheduleTurn();
  }

  // ---- the loop

  #turn(): void {
    const { disk, election, executionQueue, groupCommit, links, outbound } = this.#components;
    const { outcomeWriter, ticker, timer, transferCalls } = this.#components;
    executionQueue.onTurnStart();
    const isTick = this.#inbox.isTickDue;
    if (isTick) this.#tick();
    // Session expiry uses a clock called *leader time*, which must advance even without ticks.
    else if (timer.sleepsUntilMs !== undefined) this.#advanceLeaderTime(this.#clock.nowMs());
    const read = this.protocol === undefined ? undefined : this.#application.takeReadRequest();
    if (read !== undefined) this.#inbox.push({ kind: 'read', read });
    this.#drainInputs();
    election.resolvePolicyChanges();
    transferCalls.advance();
    if (this.protocol !== undefined) this.#proposeAndAnnounce(this.protocol);
    outcomeWriter.onTurnEnd(this.protocol, isTick);
    groupCommit.flush();
    disk.onAppended();
    links.flush();
    this.#advanceQuiescence();
    outbound.onTurnEnd();
    this.#application.onTurnEnd();
    if (isTick) this.#options.metrics.onTurnEnd();
    if (isTick || timer.sleepsUntilMs !== undefined)
      ticker.onTurnEnd(isTick, this.protocol?.isIdle === true && this.#isIdle());
  }

  /** Proposes or forwards new commands, and sends the messages that wait for the end of a turn. */
  #proposeAndAnnounce(protocol: Protocol): void {
    const { batcher, logSpace, outcomeWriter } = this.#components;
    const { view } = protocol;
    if (!this.#isBacklogged() && !logSpace.pausesProposals)
      batcher.proposeOrForward(view, (value, isLast) => this.#propose(protocol, value, isLast));
    const { isClosing } = outcomeWriter;
    const awaitsDecisions = isClosing || this.#application.awaitsDecisions;
    const maySubscribe = awaitsDecisions && view.role !== 'phase2';
    if (view.needsTurnEnd === true || maySubscribe || isClosing)
      this.#step({ kind: 'turn-end', awaitsDecisions, isClosing });
    this.#drainInputs();
    batcher.sendAcks();
  }

  #propose(protocol: Protocol, value: Value, isLast: boolean): ReplicaView {
    const { logSpace, quiescence } = this.#components;
    quiescence.recordActivity();
    this.#step({ kind: 'propose', value, isLast });
    if (logSpace.onProposed(value.bytes.length)) this.#step({ kind: 'storage', isDiskFull: true });
    const { view } = protocol;
    this.#options.metrics.onProposed(view.proposedThrough);
    return view;
  }

  #advanceQuiescence(): void {
    const { memberMonitor, quiescence, rollbackDetector, ticker } = this.#components;
    const { protocol } = this;
    if (protocol === undefined || !quiescence.isHandshakeDue(protocol)) return;
    const isIdle = this.#isIdle();
    // Report how far this replica's log has advanced now, because the ticks are about to stop.
    if (quiescence.isAboutToPause(protocol, isIdle)) rollbackDetector.flush(this.#clock.nowMs());
    if (!quiescence.advance(protocol, isIdle)) return;
    ticker.onQuiesce();
    this.writes.onQuiesce();
    // Poll the members once more, so that the latest slots are checked for divergence.
    memberMonitor.requestAllStatuses();
  }

  /** True if too many values wait to be written or executed for the replica to accept new ones. */
  #isBacklogged(): boolean {
    const { executionQueue, groupCommit } = this.#components;
    return (
      groupCommit.pendingBytes > this.#options.limits.logQueueBytesMax || executionQueue.isFull
    );
  }

  /** Returns false if the log or its queue has no room for a message of size `bytes`. */
  #tryReserveLogSpace(kind: MessageKind, bytes: number): boolean {
    const { appends, logSpace } = this.#components;
    if (appends.isOverfull) return false;
    if (!carriesValues(kind)) return true;
    return !this.#isBacklogged() && logSpace.tryReserveForValues(kind, bytes);
  }

  /** True if no API call, input, write or forwarded command is pending. */
  #isIdle(): boolean {
    const { admission, batcher, groupCreator, groupCommit, logSpace } = this.#components;
    const { health, memberMonitor, rollbackDetector, transferCalls } = this.#components;
    const { executionQueue, outcomeWriter } = this.#components;
    if (!this.#application.isIdle || !batcher.isIdle || !groupCommit.isIdle) return false;
    if (!memberMonitor.isIdle || !groupCreator.isIdle || !admission.isIdle) return false;
    if (!transferCalls.isIdle || !rollbackDetector.isCheckComplete || !health.isIdle) return false;
    if (!executionQueue.isEmpty || !outcomeWriter.isIdle) return false;
    return this.#inbox.inputs.length === 0 && logSpace.isHealthy;
  }

  #tick(): void {
    const { admission, appends, groupCreator, election, links, logSpace } = this.#components;
    const { memberMonitor, peers, quiescence, readGate, rollbackDetector } = this.#components;
    const { delays, health, timer, writes } = this.#components;
    const { discoveryIntervalMs } = this.#options.timings;
    this.#inbox.isTickDue = false;
    const nowMs = this.#clock.nowMs();
    this.#options.metrics.onTurnStart(nowMs);
    for (const read of this.#application.expire(nowMs))
      this.#inbox.push({ kind: 'cancel-read', read });
    health.onTick(nowMs);
    writes.onTick(nowMs);
    links.onTick(nowMs, peers.endpoint);
    delays.onTick(nowMs);
    const alarms = admission.onTick(nowMs, this.protocol);
    if (alarms !== undefined) memberMonitor.setAlarms('admission', alarms);
    this.#flushAdmission();
    this.#performCreation(groupCreator.onTick(nowMs, discoveryIntervalMs, timer.slowdown));
    this.#onRollbackCheck(rollbackDetector.recheckIfDue(nowMs));
    rollbackDetector.onTick(nowMs);
    memberMonitor.onTick(nowMs);
    readGate.release();
    memberMonitor.checkDivergenceIfDue(nowMs);
    election.onTick(nowMs);
    this.#advanceLeaderTime(nowMs);
    logSpace.onTick(nowMs);
    // Do not retry appends after a rollback: the store ID change must be the log's last operation.
    if (!this.#lifecycle.isRolledBack) appends.retryIfDue(nowMs);
    if (quiescence.onTick(nowMs)) this.#inbox.push({ kind: 'tick' });
  }

  #advanceLeaderTime(nowMs: number): void {
    const acceptsCommands = !this.#isBacklogged() && !this.isBlockedByFullLog;
    this.#components.batcher.onTick(this.protocol, acceptsCommands, nowMs);
  }

  /** Feeds inputs to the protocol until none remain. Effects may add inputs or execute slots. */
  #drainInputs(): void {
    for (;;) {
      const inputs = this.#inbox.inputs;
      if (inputs.length === 0) {
        this.#components.executionQueue.executeWaiting();
        const through = this.#application.progress.executedThrough;
        if (this.protocol === undefined || through <= this.#reportedExecutedThrough) return;
        this.#reportedExecutedThrough = through;
        this.#step({ kind: 'executed', through });
        continue;
      }
      this.#inbox.inputs = [];
      for (const input of inputs) this.#step(input);
    }
  }

  #step(input: Input): void {
    const { suspendDetector } = this.#components;
    const { protocol } = this;
    if (protocol === undefined || this.#lifecycle.isStopped) return;
    const nowMs = suspendDetector?.nowMs() ?? this.#clock.nowMs();
    this.#options.metrics.nowMs = nowMs;
    if (suspendDetector?.consumeSuspend()) {
      this.#options.counters.increment('suspends');
      for (const effect of protocol.step({ kind: 'suspended' }, nowMs)) this.#perform(effect);
    }
    for (const effect of protocol.step(input, nowMs)) this.#perform(effect);
    this.#flushAdmission();
    // Report a pause before any queued tick, which would find that the peers have timed out.
    const report = this.#components.slowExecution.takeReport();
    if (report !== undefined) this.#step(report);
    if (this.#configurationEndSlot === undefined) return;
    const problem = `the group changed its members in slot ${this.#configurationEndSlot}`;
    const advice = 'add the configChange option to this replica';
    throw new RslError('RSL_INCOMPATIBLE', `${problem}; ${advice}`);
  }

  // ---- the protocol's effects

  #perform(effect: Effect): void {
    const { application, counters, log, logger, metrics } = this.#options;
    const { admission, groupCreator, groupCommit, outbound, outcomeWriter } = this.#components;
    switch (effect.kind) {
      case 'persist':
        outcomeWriter.onPersist(effect.records);
        return groupCommit.add(effect.records, effect.then);
      case 'send':
        return outbound.sendPaxosMessage(effect.to, effect.message);
      case 'execute':
        metrics.onDecided(effect.slot);
        return this.#components.executionQueue.add(effect.slot, effect.value);
      case 'reject':
        return counters.increment('valuesRejected');
      case 'read-ready':
        return this.#components.readGate.onReadReady(effect.read);
      case 'serve':
        return this.#afterDurable(() => this.#components.catchUpServer.serve(effect));
      case 'snapshot-needed':
        counters.increment('snapshotsNeeded');
        return this.#components.memberMonitor.onSnapshotNeeded(effect.neededSlot);
      case 'stopped':
        this.#configurationEndSlot = effect.slot;
        return counters.increment('configurationsEnded');
      case 'configured':
        return this.#onConfigured(effect.membership);
      case 'reconfiguration-complete':
        admission.onReconfigurationComplete(this.#components.tracker.membership.number);
        return groupCreator.onReconfigurationComplete();
      case 'set-extra-peers':
        return admission.setExtraPeers(effect.peers);
      case 'truncate-log':
        // Truncate now, without waiting for pending writes. If a peer's snapshot of slot 100 was
        // just installed, the log may hold stale votes in slots up to 100. Those votes must be gone
        // before a later record marks the slots as decided.
        return log.truncate(effect.before);
      case 'leave-space-for-snapshots':
        return log.leaveSpaceForSnapshots?.(effect.volume, effect.bytes);
      case 'leading':
      case 'recovered':
      case 'following':
      case 'transfer-reply':
      case 'stalled':
        return performLeadershipEffect(effect, this.#options, this.#components);
      case 'alarm':
        counters.increment('alarms');
        return logger.error({ what: effect.reason }, 'alarm');
      case 'installed':
        return this.#onSnapshotInstalled(effect.slot);
      case 'snapshot-send':
        return this.#sendWrapperMessage('snapshots', effect.to, effect.message);
      case 'change-send':
        return this.#sendWrapperMessage('configChange', effect.to, effect.message);
      case 'change-send-durable':
        return this.#afterDurable(() => this.#routeChangeMessage(effect));
      case 'snapshot-request':
      case 'change-notification':
        return application.sendToService(effect);
      default:
        return unreachable(effect);
    }
  }

  #onSnapshotInstalled(slot: Slot): void {
    this.#components.divergenceRecord.onSnapshotInstalled(slot);
    this.#components.memberMonitor.releases.onSnapshotInstalled(slot);
    this.#application.onSnapshotInstalled(slot);
  }

  /** Calls `run` once the writes so far are durable, if the engine is still active then. */
  #afterDurable(run: () => void): void {
    this.#components.groupCommit.whenDurable(() => {
      if (this.#lifecycle.isActive) run();
    });
  }

  #sendWrapperMessage(part: 'snapshots' | 'configChange', to: ReplicaId, message: object): void {
    const codec = this.#options.codecs[part];
    requires(() => codec !== undefined, 'effect-1: only a part that the replica has sends');
    if (codec !== undefined)
      this.#components.outbound.sendWrapperMessage(to, channels[part], codec, message);
  }

  /** The wrapper may address its own replica, to learn when its writes are durable. */
  #routeChangeMessage({ message, to }: Effect & { kind: 'change-send-durable' }): void {
    if (to !== this.#options.self) return this.#sendWrapperMessage('configChange', to, message);
    this.#components.quiescence.wake({ kind: 'change-message', from: to, message });
  }

  // ---- membership and the rollback check

  #performCreation(action: CreationAction | undefined): void {
    if (action === undefined) return;
    if (action.kind === 'rolled-back') return this.#onRollbackDetected(undefined);
    if (action.kind === 'resume') return this.#onGroupCreated(action.membership);
    this.#components.persist(action, () => {
      // Enter the configuration first, because it determines who may receive messages.
      if (action.kind === 'configuration') this.#onGroupCreated(action.membership);
      this.#performCreation(this.#components.groupCreator.onDurable());
    });
  }

  #onGroupCreated(membership: Membership): void {
    // The protocol may have started while `membership` was being written to the log. In that case,
    // it enters `membership` by itself, through `#onConfigured`.
    if (this.protocol !== undefined) return;
    this.#setMembership(membership);
    this.#flushAdmission();
    const isNewStore = this.#options.recovered.info.created;
    this.#onRollbackCheck(this.#components.rollbackDetector.start(membership, isNewStore));
  }

  #onConfigured(membership: Membership): void {
    const { groupCreator, rollbackDetector } = this.#components;
    this.#configurationEndSlot = undefined;
    this.#setMembership(membership);
    groupCreator.onConfigured(membership);
    const isNewStore = this.#options.recovered.info.created;
    this.#onRollbackCheck(rollbackDetector.onConfigured(membership, isNewStore));
  }

  #setMembership(membership: Membership): void {
    const { admission, memberMonitor, outbound } = this.#components;
    checkMemberCount(membership, this.#options.limits);
    outbound.setMembership(membership);
    admission.setMembership(membership, this.protocol);
    memberMonitor.onMembership(membership);
    this.#application.emit('configuration', { membership });
  }

  /**
   * Once the log is confirmed, records this start in the log, and lets the replica vote. Appends
   * are ordered, so the record precedes every promise and vote. The protocol must not wait for the
   * record: if the log is full, only a running protocol can free space.
   */
  #onRollbackCheck(outcome: CheckOutcome, positionSeenByPeer?: number): void {
    if (outcome === undefined) return;
    if (outcome === 'rolled-back') return this.#onRollbackDetected(positionSeenByPeer);
    if (this.#lifecycle.isRolledBack) return;
    const { runId: nonce, recovered } = this.#options;
    const { persist, quiescence, rollbackDetector } = this.#components;
    const count = recovered.startCount + 1;
    persist({ kind: 'start', count, nonce }, () => rollbackDetector.onStartCountDurable());
    if (this.protocol === undefined) this.#startProtocol();
    else quiescence.wake({ kind: 'rollback-check-passed' });
  }

  #startProtocol(): void {
    const { disk, peers, tracker } = this.#components;
    this.#lifecycle.protocol = this.#makeProtocol(tracker.membership, this.#restored);
    this.#reportedExecutedThrough = this.#application.progress.executedThrough;
    this.#inbox.inputs.push(...this.#earlyServiceInputs.splice(0));
    if (this.#options.support.hasSnapshots || this.#options.support.hasConfigChange) {
      for (const id of peers.authorized.keys())
        this.#inbox.push({ kind: 'connection', peer: id, up: true });
    }
    if (disk.isLow) this.#inbox.push({ kind: 'storage', isDiskFull: true });
    this.#inbox.scheduleTurn();
  }

  /**
   * Changes the store ID and stops the replica. A rolled-back log may have lost promises, so the
   * replica must rejoin as a new acceptor.
   */
  #onRollbackDetected(positionSeenByPeer: number | undefined): void {
    if (this.#lifecycle.isRolledBack) return;
    this.#lifecycle.isRolledBack = true;
    this.#components.groupCommit.close();
    this.#lifecycle.protocol = undefined;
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
    this.#lifecycle.fail(error);
  }

  get writes(): WriteMonitor {
    return this.#components.writes;
  }

  /** Stops the engine and rejects all pending calls. Does not close the log or the transport. */
  stop(): void {
    this.#lifecycle.stop();
  }

  #onStop(): void {
    const { admission, groupCreator, peers, rollbackDetector, transferCalls } = this.#components;
    const cause = this.#lifecycle.failure;
    this.#components.groupCommit.close();
    this.#components.timer.stop();
    this.#components.outcomeWriter.close(/* hasFailed */ cause !== undefined);
    if (cause === undefined) rollbackDetector.close();
    peers.endpoint?.close();
    this.#inbox.inputs = [];
    this.#components.election.resolvePolicyChanges();
    admission.close();
    this.#components.health.close();
    this.#application.leadership.end();
    this.#application.close(cause);
    const closed = (when: string) =>
      new RslError('RSL_CLOSED', `the replica stopped ${when}`, { cause });
    groupCreator.close(closed('before the group was created'));
    transferCalls.close(closed('during a transfer'));
    this.#application.emit('stopped', { error: cause });
  }

  // ---- status

  status(): EngineStatus {
    return this.#components.statusReporter.status();
  }

  describeConnections(): string {
    return describeConnections(this.status(), this.#options.self);
  }

  counters(): Record<string, number> {
    return this.#components.statusReporter.counters();
  }
}
