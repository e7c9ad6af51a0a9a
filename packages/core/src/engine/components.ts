/**
 * Creates the components that the engine's event loop drives, and lists them in the order in which
 * their hooks run. A component receives only components that already exist, and never the loop. It
 * reports to the loop through its return values and the `Inbox`, and stops the engine through the
 * `Lifecycle`. The components that the others share are created in `engine-context.ts`.
 */
import type { ChecksumHistory } from '../codec/checksum-history.ts';
import { DigestHistory } from '../codec/digest-history.ts';
import { AddressChooser } from './admission/address-chooser.ts';
import { Admission } from './admission/admission.ts';
import { PeerNotifier } from './admission/peer-notifier.ts';
import { SentRefusals } from './admission/refusals.ts';
import { Agreement } from './agreement/agreement.ts';
import { ChangeGate } from './agreement/change-gate.ts';
import { ConfirmResponder } from './agreement/confirm-responder.ts';
import { Confirmations } from './agreement/confirmations.ts';
import { Probation } from './agreement/probation.ts';
import { Batcher } from './batcher.ts';
import { CatchUpServer } from './catch-up-server.ts';
import type { Component } from './component.ts';
import { DivergenceDetector } from './divergence/divergence-detector.ts';
import { DivergenceMonitor } from './divergence/divergence-monitor.ts';
import { DivergenceRecord } from './divergence/divergence-record.ts';
import { ReadGate } from './divergence/read-gate.ts';
import { RepairMonitor } from './divergence/repair.ts';
import { createContext, type EngineContext } from './engine-context.ts';
import type { LocalEngineOptions, ProtocolServices } from './engine-options.ts';
import { ExecutionLimit } from './execution/execution-limit.ts';
import { ExecutionQueue } from './execution/execution-queue.ts';
import { SlowExecution } from './execution/slow-execution.ts';
import { DelayMonitor } from './health/delay-monitor.ts';
import { HealthMonitor } from './health/health-monitor.ts';
import { ElectionControl } from './leadership/election-control.ts';
import { TransferCalls } from './leadership/transfer-calls.ts';
import { ClockMonitor } from './members/clock-monitor.ts';
import { Compatibility } from './members/compatibility.ts';
import { DeployMonitor } from './members/deploy-monitor.ts';
import { HeapRelay } from './members/heap-relay.ts';
import { MemberMonitor } from './members/member-monitor.ts';
import { ReleaseMonitor } from './members/release-monitor.ts';
import { StatusPoller } from './members/status-poller.ts';
import { StatusResponder } from './members/status-responder.ts';
import { OutcomeWriter } from './outcome-writer.ts';
import { SkipAgreement } from './skips/skip-agreement.ts';
import { Backpressure } from './space/backpressure.ts';
import { LogSpace } from './space/log-space.ts';
import { GroupCreator } from './startup/group-creator.ts';
import { ProtocolStarter } from './startup/protocol-starter.ts';
import { RollbackDetector } from './startup/rollback-detector.ts';
import { StatusReporter } from './status-reporter.ts';
import { SuspendDetector } from './suspend-detector.ts';
import { Ticker } from './ticker.ts';

export type EngineComponents = ReturnType<typeof createComponents>;

/** Every component that has a hook. Each hook of `Component` runs in this order. */
export const inHookOrder = (c: EngineComponents): readonly Component[] => [
  // These stop the timer and the protocol's writes, before the others write their last records.
  c.ticker,
  c.groupCommit,
  c.outcomeWriter,
  c.executionLimit,
  c.executionQueue,
  // `delays` derives the timeouts from `writes`, and most of the later components read them.
  c.health,
  c.writes,
  c.links,
  c.delays,
  // These determine who may receive a message, so they precede the components that send to members.
  c.admission,
  c.peerNotifier,
  c.skipAgreement,
  c.starter,
  // `poller` updates the statuses that the components after it read.
  c.heapRelay,
  c.poller,
  c.compatibility,
  c.memberMonitor,
  c.clocks,
  c.readGate,
  c.divergence,
  c.agreement,
  c.confirmResponder,
  c.changeGate,
  c.releases,
  c.deploys,
  c.election,
  c.transferCalls,
  c.batcher,
  // `backpressure` accounts for the time since the last tick, before `logSpace` measures again.
  c.backpressure,
  c.logSpace,
];

export function createComponents(options: LocalEngineOptions) {
  const context = createContext(options);
  const membership = createMembership(context, options.peers);
  const monitors = createMonitors(context, membership.rollbackDetector);
  const parts = { ...context, ...membership, ...monitors };
  const { application, clock, identity, timings } = parts;
  const { commands: proposals, progress: execution } = application;
  const batcher = new Batcher({ ...parts, execution, proposals });
  const executionQueue = new ExecutionQueue(parts);
  const election = new ElectionControl(context);
  return {
    ...parts,
    batcher,
    executionQueue,
    election,
    starter: new ProtocolStarter(parts, options.createProtocolFactory(protocolServicesOf(parts))),
    backpressure: new Backpressure({ ...parts, batcher, executionQueue }),
    ticker: new Ticker({ ...context, batcher, statusIntervalMs: timings.statusIntervalMs }),
    transferCalls: new TransferCalls({ ...context, self: identity, election }),
    catchUpServer: new CatchUpServer(context),
    statusReporter: new StatusReporter(parts),
    slowExecution: new SlowExecution(clock),
    suspendDetector: options.detectSuspends ? new SuspendDetector(clock) : undefined,
  };
}

/** Creates the components that find the group, and decide whether this replica may vote in it. */
function createMembership(context: EngineContext, configuredPeers: LocalEngineOptions['peers']) {
  const { group: groupName, identity: self, logger, recovered, timings } = context;
  const addressChooser = new AddressChooser(configuredPeers, logger, context.expectedAddresses);
  addressChooser.avoidUnlessExpected(recovered.membership);
  const admission = new Admission({
    ...context,
    self,
    addressChooser,
    sentRefusals: new SentRefusals(context),
  });
  const { info, lastStartNonce: nonce, startCount: count } = recovered;
  const versionAtStartup = { store: info.store, count, nonce, position: info.position };
  const rollbackDetector = new RollbackDetector(
    { ...context, self, versionAtStartup, reportEveryMs: timings.statusIntervalMs },
    recovered.storeVersions,
  );
  const groupCreator = new GroupCreator(
    { ...context, groupName, self, configuredPeers, admission, rollbackDetector },
    recovered.membership,
    recovered.acceptedMembership,
  );
  const peerNotifier = new PeerNotifier(context, admission);
  return { addressChooser, admission, peerNotifier, rollbackDetector, groupCreator };
}

/** Creates the components that exchange statuses with the members, and act on them. */
function createMonitors(context: EngineContext, rollbackDetector: RollbackDetector) {
  const checksumDetector = new DivergenceDetector<ChecksumHistory>(context.self);
  const histories = { checksumDetector, ownDigests: new DigestHistory() };
  const heapRelay = new HeapRelay(context);
  const probation = new Probation(context);
  const poller = new StatusPoller({ ...context, ...histories, heapRelay, probation });
  const deps = { ...context, poller, heapRelay, probation };
  const record = new DivergenceRecord(context.persist, context.recovered.recordedDivergence);
  const divergence = new DivergenceMonitor({ ...deps, ...histories, record, rollbackDetector });
  const executionLimit = new ExecutionLimit(deps);
  const readers = {
    ...createAgreement({ ...deps, divergence, executionLimit }),
    executionLimit,
    skipAgreement: new SkipAgreement({ ...deps, executionLimit, rollbackDetector }),
    divergence,
    repair: new RepairMonitor({ ...deps, checksumDetector }),
    readGate: new ReadGate(context.application, poller, divergence),
    clocks: new ClockMonitor({ ...deps, divergence }),
    compatibility: new Compatibility(deps),
    releases: new ReleaseMonitor(deps),
    deploys: new DeployMonitor(deps),
    logSpace: new LogSpace(deps),
  };
  const responder = new StatusResponder({ ...deps, ...readers });
  return {
    ...readers,
    heapRelay,
    poller,
    responder,
    memberMonitor: new MemberMonitor({ ...deps, ...readers }),
    delays: new DelayMonitor(deps),
    health: new HealthMonitor({ ...deps, ...readers, responder }),
  };
}

/** Creates the components that hold answers back while the members' runtimes differ. */
function createAgreement(
  deps: Omit<ConstructorParameters<typeof Agreement>[0], 'confirmations'> & {
    readonly poller: StatusPoller;
  },
) {
  const outcomeWriter = new OutcomeWriter(deps);
  const confirmations = new Confirmations({ ...deps, outcomeWriter });
  const agreement = new Agreement({ ...deps, confirmations });
  return {
    outcomeWriter,
    agreement,
    probation: deps.probation,
    confirmResponder: new ConfirmResponder({ ...deps, outcomeWriter }),
    changeGate: new ChangeGate({ ...deps, agreement, confirmations }),
  };
}

function protocolServicesOf(
  parts: EngineContext & ReturnType<typeof createMonitors>,
): ProtocolServices {
  const { compatibility, health, links, logSpace, poller, releases, repair, self } = parts;
  return {
    capabilitiesOf: (id) =>
      id === self || poller.hasStatusOf(id) ? compatibility.capabilitiesOf(id) : undefined,
    pollUnfitness: (id) => health.pollUnfitness(id),
    pollUnconfirmed: (nextVoters) => parts.changeGate.poll(nextVoters),
    links: () => links,
    gate: releases,
    // Until a difference has its verdict, this state may be the only one with acknowledged results.
    firstUsableSnapshotSlot: () =>
      parts.divergence.hasUnresolvedDifference
        ? undefined
        : repair.firstUsableSnapshotSlot(releases.firstUsableSnapshotSlot),
    arePeersInDoubt: () => repair.arePeersInDoubt,
    logUsage: () => logSpace.usage,
    pollLogLostThrough: () => parts.log.pollLostThrough?.() ?? 0,
  };
}
