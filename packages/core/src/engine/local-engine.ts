/**
 * The event loop of the engine, the part of a replica that runs the protocol, log and transport.
 * Each *turn* of the loop feeds queued inputs to the protocol and performs the resulting effects.
 * Everything else is done by the components, which `components.ts` lists. The *application* is the
 * other part of the replica, which runs the state machine.
 */
import { requires, unreachable } from '@rsl/contracts';
import type { Application, Engine, EngineCalls, EngineStatus, ServiceInput } from '../boundary.ts';
import { createValueAllocator } from '../codec/checksum.ts';
import { channels, readFrame } from '../codec/frame.ts';
import { RslError } from '../errors/errors.ts';
import type { Effect } from '../paxos/effect.ts';
import type { Input } from '../paxos/input.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { Message } from '../paxos/messages.ts';
import type { Protocol, ReplicaView, RestoredState } from '../paxos/protocol.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Value } from '../paxos/value.ts';
import type { Clock } from '../ports/clock.ts';
import type { Endpoint, PeerIdentity, TransportEvents } from '../ports/transport.ts';
import type { GroupCreator } from './startup/group-creator.ts';
import { createComponents, type EngineComponents, inHookOrder } from './components.ts';
import type { LocalEngineOptions } from './engine-options.ts';
import { createCalls, handleEngineMessage, nonWakingCalls } from './engine-requests.ts';
import type { WriteMonitor } from './health/write-monitor.ts';
import { denied, otherConfigurationOf, routeFrame } from './inbound.ts';
import type { Inbox } from './inbox.ts';
import type { Lifecycle } from './lifecycle.ts';
import { performLeadershipEffect } from './leadership/leadership-effects.ts';
import { describeConnections } from './members/connection-report.ts';

type WrapperSend = Effect & { kind: 'snapshot-send' | 'change-send' | 'change-send-durable' };

export class LocalEngine implements Engine, TransportEvents {
  readonly #options: LocalEngineOptions;
  readonly #clock: Clock;
  readonly #application: Application;
  readonly #components: EngineComponents;
  readonly #lifecycle: Lifecycle;
  readonly #inbox: Inbox;
  readonly #calls: EngineCalls;
  readonly #valueAllocator = createValueAllocator();
  /** The last slot of a configuration that has ended. Undefined once the next one has started. */
  #configurationEndSlot: Slot | undefined;

  constructor(options: LocalEngineOptions) {
    this.#options = options;
    this.#clock = options.clock;
    this.#application = options.application;
    this.#components = createComponents(options);
    const { all, inbox, lifecycle } = this.#components;
    for (const component of inHookOrder(this.#components)) all.add(component);
    this.#lifecycle = lifecycle;
    this.#inbox = inbox;
    this.#calls = createCalls(this.#components);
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
    this.#components.peers.endpoint = open(this);
    this.#components.starter.start(restored);
    this.#components.timer.start();
  }

  // ---- calls from the application

  wake(): void {
    this.#components.quiescence.wake();
  }

  get roundTripMs(): number {
    return this.#components.delays.commandRoundTripMs;
  }

  get isBlockedByFullLog(): boolean {
    return this.#components.logSpace.isBlockedByFullLog;
  }

  /** Takes the membership and the initial state of a snapshot, before `start` runs. */
  get groupCreator(): Pick<GroupCreator, 'setInitialState' | 'setSnapshotMembership'> {
    return this.#components.groupCreator;
  }

  /** Call before `start`. `through` is the last slot in the restored state, before log replay. */
  onStateRestored(through: Slot): void {
    this.#components.divergence.onStateRestored(through);
    this.#components.probation.onStateRestored(through);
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
    if (this.protocol === undefined) this.#components.starter.earlyInputs.push(input);
    else this.#components.quiescence.wake(input);
  }

  // ---- transport events

  frame(from: PeerIdentity, bytes: Uint8Array): void {
    if (this.#lifecycle.isStopped) return;
    const { admission, compatibility, outbound, peers, tracker } = this.#components;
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
      this.#lifecycle.runOrFail(() => compatibility.onLaterConfiguration(from.id, configuration));
    if ('otherGroup' in routed) compatibility.onFrameFromOtherGroup(from.id, routed.otherGroup);
    if (routed.to === 'none') return counters.increment(routed.reason);
    const isReplicationTraffic = routed.to === 'wrapper' || routed.message.kind === 'forward';
    if (isReplicationTraffic) this.#components.links.onFrame(from.id, bytes.length);
    if (routed.to === 'wrapper') return this.#components.quiescence.wake(routed.input);
    admission.onMessage(from, routed.message);
    this.#components.peerNotifier.report();
    handleEngineMessage(from, routed.message, this.#components);
  }

  #onPaxosMessage(from: ReplicaId, message: Message, bytes: number): void {
    const { backpressure, election, links, quiescence } = this.#components;
    const { kind } = message;
    links.onFrame(from, bytes);
    if (!backpressure.tryReserve(kind, bytes))
      return this.#options.counters.increment('framesDroppedLogFull');
    if (kind === 'learn-reply' && message.skips)
      this.#components.skipAgreement.learn(message.skips);
    quiescence.onPaxosMessage(from, kind);
    const input = { kind: 'message', from, message } as const;
    if (kind !== 'timeout-now' || !election.tryHoldTakeoverRequest(input)) this.#inbox.push(input);
    this.#inbox.scheduleTurn();
  }

  peer(peer: PeerIdentity, up: boolean): void {
    if (this.#lifecycle.isStopped) return;
    const { admission, links, peerNotifier, peers } = this.#components;
    links.onConnection(peer.id, up, peers.endpoint?.connectionOf?.(peer.id));
    const mustFlush = admission.onConnection(peer, up);
    peerNotifier.report();
    // Defer the flush, so that the peer list does not change inside the transport's own event.
    if (mustFlush) this.#clock.defer(() => peerNotifier.flush());
  }

  drain(): void {
    this.#inbox.scheduleTurn();
  }

  // ---- the loop

  /** The steps of a turn are spelled out, and are not hooks, because they run for every slot. */
  #turn(): void {
    const { disk, election, executionQueue, groupCommit, links, outbound } = this.#components;
    const { backpressure, outcomeWriter, ticker, timer, transferCalls } = this.#components;
    const { agreement, confirmResponder } = this.#components;
    executionQueue.onTurnStart();
    const isTick = this.#inbox.isTickDue;
    if (isTick) this.#tick();
    // Session expiry uses a clock called *leader time*, which must advance even without ticks.
    else if (timer.sleepsUntilMs !== undefined) backpressure.onTick(this.#clock.nowMs());
    const read = this.protocol === undefined ? undefined : this.#application.takeReadRequest();
    if (read !== undefined) this.#inbox.push({ kind: 'read', read });
    this.#drainInputs();
    election.resolvePolicyChanges();
    transferCalls.advance();
    if (this.protocol !== undefined) this.#proposeAndAnnounce(this.protocol);
    if (agreement.isHolding) agreement.onTurnEnd();
    if (!confirmResponder.isIdle) confirmResponder.reply();
    if (outcomeWriter.isFlushDue && this.protocol !== undefined)
      this.#step({ kind: 'turn-end', recordsDecisions: true });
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
    const { backpressure, batcher, executionQueue, logSpace, outcomeWriter } = this.#components;
    const { changeGate, confirmResponder } = this.#components;
    const { view } = protocol;
    if (!backpressure.pausesProposals && !logSpace.pausesProposals && !changeGate.pausesProposals)
      batcher.proposeOrForward(view, (value, isLast) => this.#propose(protocol, value, isLast));
    const { isClosing } = outcomeWriter;
    const awaitsDecisions =
      isClosing || !confirmResponder.isIdle || this.#application.awaitsDecisions;
    if (awaitsDecisions) executionQueue.release();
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
    const { all, quiescence, rollbackDetector } = this.#components;
    const { protocol } = this;
    if (protocol === undefined || !quiescence.isHandshakeDue(protocol)) return;
    const isIdle = this.#isIdle();
    // Report how far this replica's log has advanced now, because the ticks are about to stop.
    if (quiescence.isAboutToPause(protocol, isIdle)) rollbackDetector.flush(this.#clock.nowMs());
    if (quiescence.advance(protocol, isIdle)) all.onQuiesce();
  }

  /** True if no API call or input is pending, and no component needs ticks. */
  #isIdle(): boolean {
    return (
      this.#application.isIdle && this.#inbox.inputs.length === 0 && this.#components.all.isIdle
    );
  }

  #tick(): void {
    const { all, quiescence } = this.#components;
    this.#inbox.isTickDue = false;
    const nowMs = this.#clock.nowMs();
    this.#options.metrics.onTurnStart(nowMs);
    for (const read of this.#application.expire(nowMs))
      this.#inbox.push({ kind: 'cancel-read', read });
    all.onTick(nowMs);
    if (quiescence.onTick(nowMs)) this.#inbox.push({ kind: 'tick' });
  }

  /** Feeds inputs to the protocol until none remain. Effects may add inputs or execute slots. */
  #drainInputs(): void {
    for (;;) {
      const inputs = this.#inbox.inputs;
      if (inputs.length === 0) {
        this.#components.executionQueue.executeWaiting();
        const through = this.#application.progress.executedThrough;
        if (this.protocol === undefined || through <= this.#inbox.reportedExecutedThrough) return;
        this.#inbox.reportedExecutedThrough = through;
        this.#step({ kind: 'executed', through });
        continue;
      }
      this.#inbox.inputs = [];
      for (const input of inputs) this.#step(input);
    }
  }

  #step(input: Input): void {
    const { peerNotifier, suspendDetector } = this.#components;
    const { protocol } = this;
    if (protocol === undefined || this.#lifecycle.isStopped) return;
    const nowMs = suspendDetector?.nowMs() ?? this.#clock.nowMs();
    this.#options.metrics.nowMs = nowMs;
    if (suspendDetector?.consumeSuspend()) {
      this.#options.counters.increment('suspends');
      for (const effect of protocol.step({ kind: 'suspended' }, nowMs)) this.#perform(effect);
    }
    for (const effect of protocol.step(input, nowMs)) this.#perform(effect);
    peerNotifier.flush();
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
    const { counters, log, logger, metrics } = this.#options;
    const { admission, groupCommit, outbound, outcomeWriter } = this.#components;
    switch (effect.kind) {
      case 'persist':
        outcomeWriter.onPersist(effect.records);
        return groupCommit.add(effect.records, effect.then);
      case 'send':
        return outbound.sendPaxosMessage(effect.to, effect.message);
      case 'execute':
        metrics.onDecided(effect.slot);
        return this.#components.executionQueue.add(effect.slot, effect.value, metrics.nowMs);
      case 'reject':
        return counters.increment('valuesRejected');
      case 'read-ready':
        return this.#components.readGate.onReadReady(effect.read);
      case 'serve':
        return this.#afterDurable(() => this.#components.catchUpServer.serve(effect));
      case 'snapshot-needed':
        counters.increment('snapshotsNeeded');
        return this.#components.compatibility.onSnapshotNeeded(effect.neededSlot);
      case 'stopped':
        this.#configurationEndSlot = effect.slot;
        return counters.increment('configurationsEnded');
      case 'configured':
        this.#configurationEndSlot = undefined;
        return this.#components.starter.onConfigured(effect.membership);
      case 'reconfiguration-complete':
        return this.#onReconfigurationComplete();
      case 'set-extra-peers':
        return admission.setExtraPeers(effect.peers);
      case 'hashing':
      case 'state-digest':
        return this.#components.divergence.onOwnDigest(effect);
      case 'truncate-log':
        return this.#truncateLog(effect.before);
      case 'leave-space-for-snapshots':
        return log.leaveSpaceForSnapshots?.(effect.volume, effect.bytes);
      case 'leading':
      case 'recovered':
      case 'following':
      case 'transfer-reply':
      case 'stalled':
        return performLeadershipEffect(effect, this.#components);
      case 'violation':
        counters.increment('violations');
        return logger.error({ what: effect.reason }, 'ignored a message that would violate safety');
      case 'installed':
        return this.#onSnapshotInstalled(effect.slot);
      case 'snapshot-send':
      case 'change-send':
      case 'change-send-durable':
        return this.#performWrapperSend(effect);
      case 'snapshot-request':
      case 'change-notification':
        return this.#application.sendToService(effect);
      default:
        return unreachable(effect);
    }
  }

  /**
   * Truncates now, without waiting for pending writes. If a peer's snapshot of slot 100 was just
   * installed, the log may hold stale votes in slots up to 100. Those votes must be gone before a
   * later record marks the slots as decided.
   */
  #truncateLog(before: Slot): void {
    this.#options.log.truncate(before);
  }

  #onReconfigurationComplete(): void {
    const { admission, groupCreator, tracker } = this.#components;
    admission.onReconfigurationComplete(tracker.membership.number);
    groupCreator.onReconfigurationComplete();
  }

  #onSnapshotInstalled(slot: Slot): void {
    this.#components.all.onSnapshotInstalled(slot);
    this.#application.onSnapshotInstalled(slot);
  }

  /** Calls `run` once the writes so far are durable, if the engine is still active then. */
  #afterDurable(run: () => void): void {
    this.#components.groupCommit.whenDurable(() => {
      if (this.#lifecycle.isActive) run();
    });
  }

  #performWrapperSend({ kind, message, to }: WrapperSend): void {
    const part = kind === 'snapshot-send' ? 'snapshots' : 'configChange';
    if (kind !== 'change-send-durable') return this.#sendWrapperMessage(part, to, message);
    this.#afterDurable(() => {
      if (to !== this.#options.self) return this.#sendWrapperMessage(part, to, message);
      // The wrapper addresses its own replica to learn when its writes are durable.
      this.#components.quiescence.wake({ kind: 'change-message', from: to, message });
    });
  }

  #sendWrapperMessage(part: 'snapshots' | 'configChange', to: ReplicaId, message: object): void {
    const codec = this.#options.codecs[part];
    requires(() => codec !== undefined, 'effect-1: only a part that the replica has sends');
    if (codec !== undefined)
      this.#components.outbound.sendWrapperMessage(to, channels[part], codec, message);
  }

  // ---- shutdown

  /** Stops immediately because of `error`. Nothing more is sent or written. */
  fail(error: RslError): void {
    this.#lifecycle.fail(error);
  }

  /** Call before `stop` if a state machine on another thread has failed after `slot`. */
  onMachineFailed(slot: Slot): void {
    this.#components.executionLimit.failedAfter = slot;
  }

  get writes(): WriteMonitor {
    return this.#components.writes;
  }

  /** Stops the engine and rejects all pending calls. Does not close the log or the transport. */
  stop(): void {
    this.#lifecycle.stop();
  }

  #onStop(): void {
    const cause = this.#lifecycle.failure;
    this.#components.all.close(cause);
    this.#components.peers.endpoint?.close();
    this.#inbox.inputs = [];
    this.#application.leadership.end();
    this.#application.close(cause);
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
