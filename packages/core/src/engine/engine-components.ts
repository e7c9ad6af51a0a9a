import type { EngineMessage } from '../codec/engine-codec.ts';
import type { RslError } from '../errors/errors.ts';
import type { Limits, Timings } from '../limits.ts';
import type { LogRecord } from '../paxos/log-record.ts';
import type { Membership, ReplicaId } from '../paxos/membership.ts';
import type { Message } from '../paxos/messages.ts';
import type { ProtocolFactory, Protocol } from '../paxos/protocol.ts';
import type { Clock } from '../ports/clock.ts';
import type { LayerCodec } from '../ports/layer.ts';
import type { Logger } from '../ports/logger.ts';
import type { LogStore } from '../ports/log-store.ts';
import type { Endpoint, PeerAddress, PeerIdentity } from '../ports/transport.ts';
import { Batcher } from './batcher.ts';
import { EffectRunner } from './effect-runner.ts';
import { Bootstrapper } from './bootstrapper.ts';
import { GroupCommit } from './group-commit.ts';
import type { Application } from '../boundary.ts';
import type { Instrumentation } from '../metrics/instrumentation.ts';
import { Outbound } from './outbound.ts';
import type { RecoveredState } from './recovery.ts';
import { Ticker } from './ticker.ts';
import { DiskSpaceMonitor } from './disk-space-monitor.ts';
import { CatchUpServer } from './catch-up-server.ts';
import { RollbackDetector } from './rollback-detector.ts';
import { Quiescence } from './quiescence.ts';
import { SuspendDetector } from './suspend-detector.ts';
import { MembershipTracker } from './membership-tracker.ts';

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
  /** By their channels. */
  readonly layers: ReadonlyMap<number, LayerCodec>;
  readonly makeProtocol: ProtocolFactory;
  readonly peers: readonly PeerAddress[];
  /** Random, 48 bits: this start. */
  readonly epoch: number;
  /** It asks for leases, which a machine that stood still must not rely on (Q2). */
  readonly detectSuspends: boolean;
}

/** What the parts of a host tell it. */
export interface EngineCallbacks {
  endpoint(): Endpoint | undefined;
  connectedPeers(): Iterable<PeerIdentity>;
  isStopped(): boolean;
  /** To whom it is for, itself among them; what had to be durable before is. */
  deliver(to: ReplicaId, message: Message): void;
  persist(record: LogRecord, then: () => void): void;
  onBootstrapped(membership: Membership): void;
  /** Keep connections with these. */
  connect(peers: readonly PeerAddress[]): void;
  /** Its store is the newest that anybody knows: this start may be written down (S2a). */
  admit(): void;
  onRollbackDetected(position: number): void;
  fail(error: RslError): void;
  protocol(): Protocol | undefined;
  /** No input waits for the protocol. */
  hasInputs(): boolean;
  /** A turn with a tick is due. */
  scheduleTick(): void;
  onWake(): void;
  /** Something is to be done: whoever sleeps wakes. */
  wake(): void;
  /** What a layer says to itself comes back to it. */
  deliverLayerMessage(channel: number, message: object): void;
}

export interface EngineComponents {
  readonly batcher: Batcher;
  readonly commit: GroupCommit;
  readonly effects: EffectRunner;
  readonly bootstrapper: Bootstrapper;
  readonly outbound: Outbound;
  readonly ticker: Ticker;
  readonly diskSpace: DiskSpaceMonitor;
  readonly quiescence: Quiescence;
  readonly rollbackDetector: RollbackDetector;
  /** Undefined if it never asks for a lease. */
  readonly suspendDetector: SuspendDetector | undefined;
  readonly membershipTracker: MembershipTracker;
}

/** What a host is made of, put together. */
export function createComponents(
  options: LocalEngineOptions,
  events: EngineCallbacks,
): EngineComponents {
  const { application, clock, counters, layers, limits, log, logger, metrics } = options;
  const outbound = new Outbound(() => events.endpoint());
  const send = (to: ReplicaId, message: EngineMessage): void =>
    outbound.sendEngineMessage(to, message);
  const commit = new GroupCommit(
    log,
    ({ to, message }) => events.deliver(to, message),
    (error) => events.fail(error),
    metrics,
  );
  const serving = new CatchUpServer(
    log,
    (to, message) => events.deliver(to, message),
    (error) => {
      counters.increment('catchUpReadsFailed');
      logger.warn({ err: error }, 'the log could not be read for another replica');
    },
  );
  const diskSpace = new DiskSpaceMonitor(limits.logReserveBytes);
  const measured = { counters, logger, metrics };
  const does = { application, commit, layers, outbound, catchUpServer: serving, log, ...measured };
  const { commands: proposals, progress: execution } = application;
  const batcher = new Batcher({ limits, clock, execution, proposals, send });
  const rollbackDetector = standingsOf(options, events, send, diskSpace);
  const ticker = rhythmOf(options, events, batcher);
  const bootstrapper = formingOf(options, events, send, rollbackDetector);
  const membershipTracker = new MembershipTracker({
    self: options.self,
    updateEnvelope: (membership) => outbound.setMembership(membership),
    connect: (peers) => events.connect(peers),
    emitConfiguration: (membership) => application.emit('configuration', { membership }),
  });
  return {
    batcher,
    commit,
    effects: new EffectRunner({
      ...does,
      isStopped: () => events.isStopped(),
      self: options.self,
      deliverLayerMessage: (channel, message) => events.deliverLayerMessage(channel, message),
      onConfigured: (membership) => {
        membershipTracker.setMembership(membership);
        bootstrapper.onConfigured(membership);
        rollbackDetector.onConfigured(membership, options.recovered.info.created);
      },
      onSettled: () => bootstrapper.onSettled(),
      membershipTracker,
    }),
    bootstrapper,
    outbound,
    ticker,
    diskSpace,
    quiescence: sleepOf(options, events, send, {
      batcher,
      commit,
      ticker,
      diskSpace,
      rollbackDetector,
    }),
    rollbackDetector,
    suspendDetector: options.detectSuspends ? new SuspendDetector(clock) : undefined,
    membershipTracker,
  };
}

type SendHostMessage = (to: ReplicaId, message: EngineMessage) => void;

function rhythmOf(options: LocalEngineOptions, events: EngineCallbacks, batcher: Batcher): Ticker {
  const { clock, counters, metrics, timings } = options;
  const host = {
    protocol: () => events.protocol(),
    scheduleTick: () => events.scheduleTick(),
    onWake: () => events.onWake(),
    onTimerDue: () => events.wake(),
  };
  return new Ticker(host, { clock, tickMs: timings.tickMs, batcher, counters, metrics });
}

function sleepOf(
  { application, clock, self, timings }: LocalEngineOptions,
  events: EngineCallbacks,
  send: SendHostMessage,
  parts: Pick<EngineComponents, 'batcher' | 'commit' | 'ticker' | 'diskSpace' | 'rollbackDetector'>,
): Quiescence {
  const { batcher, commit, ticker, diskSpace, rollbackDetector } = parts;
  const isSettled = (): boolean => batcher.isIdle && commit.isIdle && rollbackDetector.isAdmitted;
  const host = {
    self,
    nowMs: () => clock.nowMs(),
    protocol: () => events.protocol(),
    connectedPeers: () => events.connectedPeers(),
    send,
    isIdle: () => application.isIdle && isSettled() && !events.hasInputs() && !diskSpace.isLow,
    flush: () => rollbackDetector.flush(clock.nowMs()),
    onQuiesce: () => ticker.onQuiesce(),
    onWake: () => ticker.onWake(),
  };
  return new Quiescence(host, timings);
}

function formingOf(
  options: LocalEngineOptions,
  events: EngineCallbacks,
  send: SendHostMessage,
  standings: RollbackDetector,
): Bootstrapper {
  const { membership, bootstrapMembership, info } = options.recovered;
  const host = {
    groupName: options.group,
    self: { id: options.self, store: info.store },
    connectedPeers: () => events.connectedPeers(),
    send,
    persist: (record: LogRecord, then: () => void) => events.persist(record, then),
    connect: (peers: readonly PeerAddress[]) => events.connect(peers),
    isAdmitted: () => standings.isAdmitted,
    // A slow write may end when it takes part already: then it goes on from where it is, and is
    // asked about the vote that it is given on its way (S2a).
    onBootstrapped: (formed: Membership) => {
      if (events.protocol() === undefined) events.onBootstrapped(formed);
    },
    onRollbackDetected: () => events.onRollbackDetected(info.position + 1),
  };
  return new Bootstrapper(host, membership, bootstrapMembership);
}

function standingsOf(
  options: LocalEngineOptions,
  events: EngineCallbacks,
  send: SendHostMessage,
  room: DiskSpaceMonitor,
): RollbackDetector {
  const { epoch, log, recovered, self, timings } = options;
  const { info, lastStartNonce, storeVersions, startCount } = recovered;
  const { store, position } = info;
  const host = {
    self: { id: self, store },
    versionAtStart: { store, count: startCount, nonce: lastStartNonce, position },
    currentVersion: () => ({
      store,
      count: startCount + 1,
      nonce: epoch,
      position: log.info().position,
    }),
    connectedPeers: () => events.connectedPeers(),
    send,
    persist: (all: typeof storeVersions) =>
      events.persist({ kind: 'store-versions', storeVersions: all }, () => undefined),
    hasFreeSpace: () => !room.isLow,
    admit: () => events.admit(),
    onRollbackDetected: (at: number) => events.onRollbackDetected(at),
  };
  return new RollbackDetector(host, timings.storeVersionIntervalMs, storeVersions);
}
