/**
 * Creates the components that the engine's event loop drives, in dependency order. A component
 * receives only components that already exist, and never the loop. It reports to the loop through
 * its return values and the `Inbox`, and stops the engine through the `Lifecycle`.
 */
import { AddressChooser } from './admission/address-chooser.ts';
import { Admission } from './admission/admission.ts';
import { PeerTable } from './admission/peer-table.ts';
import { SentRefusals } from './admission/refusals.ts';
import { Batcher } from './batcher.ts';
import { GroupCreator } from './startup/group-creator.ts';
import { CatchUpServer } from './catch-up-server.ts';
import type { LocalEngineOptions } from './engine-options.ts';
import { ExecutionQueue } from './execution/execution-queue.ts';
import { SlowExecution } from './execution/slow-execution.ts';
import { GroupCommit } from './group-commit.ts';
import { DelayMonitor } from './health/delay-monitor.ts';
import { HealthMonitor } from './health/health-monitor.ts';
import { WriteMonitor } from './health/write-monitor.ts';
import { Inbox } from './inbox.ts';
import { ElectionControl } from './leadership/election-control.ts';
import { TransferCalls } from './leadership/transfer-calls.ts';
import { Lifecycle } from './lifecycle.ts';
import { LinkMonitor } from './links/link-monitor.ts';
import { DivergenceRecord } from './divergence/divergence-record.ts';
import { MemberMonitor } from './members/member-monitor.ts';
import { ReadGate } from './divergence/read-gate.ts';
import { MembershipTracker } from './membership-tracker.ts';
import { Outbound } from './outbound.ts';
import { OutcomeWriter } from './outcome-writer.ts';
import { Quiescence } from './quiescence.ts';
import { RollbackDetector } from './startup/rollback-detector.ts';
import { AppendQueue, createPersist } from './space/append-queue.ts';
import { DiskSpaceMonitor } from './space/disk-space-monitor.ts';
import { LogSpace } from './space/log-space.ts';
import { StatusReporter } from './status-reporter.ts';
import { SuspendDetector } from './suspend-detector.ts';
import { TickTimer } from './tick-timer.ts';
import { Ticker } from './ticker.ts';

export type EngineComponents = ReturnType<typeof createComponents>;

export function createComponents(options: LocalEngineOptions) {
  const io = createIo(options);
  const membership = createMembership(options, io);
  const monitors = createMonitors(options, io, membership.rollbackDetector);
  const reporters = createReporters(options, io, monitors.memberMonitor);
  const leadership = createLeadership(options, io, monitors.memberMonitor);
  const { application, clock, log, timings } = options;
  const outcomeWriter = new OutcomeWriter({ ...io, application, clock, log, timings });
  const bytesMax = options.limits.logQueueBytesMax;
  const executionQueue = new ExecutionQueue({ ...io, application, clock, bytesMax });
  const execution = { executionQueue, outcomeWriter, slowExecution: new SlowExecution(clock) };
  return { ...io, ...membership, ...monitors, ...reporters, ...leadership, ...execution };
}

/** Creates the components that schedule turns, send messages and write the log. */
function createIo(options: LocalEngineOptions) {
  const { clock, counters, limits, log, logger, metrics, self, timings } = options;
  const lifecycle = new Lifecycle(logger);
  const inbox = new Inbox(clock, lifecycle);
  const timer = new TickTimer(clock, metrics, inbox, timings);
  const tracker = new MembershipTracker(self);
  const peers = new PeerTable(self, tracker);
  const outbound = new Outbound({ self, lifecycle, inbox, peers });
  const send = outbound.sendEngineMessage;
  const links = new LinkMonitor({ clock, logger, timings, timer, send });
  const quiescence = new Quiescence({
    self,
    clock,
    timings,
    links,
    counters,
    lifecycle,
    inbox,
    timer,
    peers,
    send,
  });
  const appends = new AppendQueue(log, quiescence);
  return {
    identity: { id: self, store: options.recovered.info.store },
    lifecycle,
    inbox,
    timer,
    tracker,
    peers,
    outbound,
    send,
    quiescence,
    appends,
    persist: createPersist(appends, lifecycle),
    disk: new DiskSpaceMonitor(limits.logReserveBytes),
    groupCommit: new GroupCommit(appends, limits, outbound.deliver, lifecycle.fail, metrics),
    links,
    writes: new WriteMonitor({ log, clock, timings, appends, lifecycle, quiescence }),
    catchUpServer: new CatchUpServer({ clock, logger, log, counters, metrics, outbound }),
    suspendDetector: options.detectSuspends ? new SuspendDetector(clock) : undefined,
  };
}

type Io = ReturnType<typeof createIo>;

/** Creates the components that find the group, and decide whether this replica may vote in it. */
function createMembership(options: LocalEngineOptions, io: Io) {
  const { application, clock, group, limits, log, logger, recovered, runId, timings } = options;
  const { disk, identity: self, peers, persist, send, tracker } = io;
  const admission = new Admission({
    self,
    clock,
    membersMax: limits.membersMax,
    timings,
    progress: application.progress,
    tracker,
    peers,
    addressChooser: new AddressChooser(options.peers, logger),
    sentRefusals: new SentRefusals({ clock, logger, send }),
    send,
  });
  const { info, lastStartNonce: nonce, startCount: count } = recovered;
  const versionAtStartup = { store: info.store, count, nonce, position: info.position };
  const reportEveryMs = timings.statusIntervalMs;
  const rollbackDetector = new RollbackDetector(
    { self, runId, versionAtStartup, reportEveryMs, log, disk, peers, send, persist },
    recovered.storeVersions,
  );
  const configuredPeers = options.peers;
  const groupCreator = new GroupCreator(
    { groupName: group, self, configuredPeers, log, peers, send, admission, rollbackDetector },
    recovered.membership,
    recovered.acceptedMembership,
  );
  return { admission, rollbackDetector, groupCreator };
}

/** Creates the components that watch the members' states, clocks and disks. */
function createMonitors(options: LocalEngineOptions, io: Io, rollbackDetector: RollbackDetector) {
  const { application, clock, limits, log, logger, recovered, self, support, userData } = options;
  const { appends, disk, inbox, links, peers, quiescence, send, timer } = io;
  const divergenceRecord = new DivergenceRecord(io.persist, recovered.recordedDivergence);
  const memberMonitor = new MemberMonitor({
    self,
    runId: options.runId,
    support,
    userData,
    election: options.election,
    limits,
    timings: options.timings,
    timer,
    links,
    clock,
    logger,
    log,
    application,
    inbox,
    peers,
    send,
    quiescence,
    disk,
    rollbackDetector,
    divergenceRecord,
  });
  const reserveBytes = limits.logReserveBytes;
  const hasTruncation = support.hasSnapshots;
  const logSpace = new LogSpace(
    { self, logger, log, reserveBytes, hasTruncation, inbox, appends, disk, memberMonitor },
    recovered.info,
  );
  const readGate = new ReadGate(application, memberMonitor);
  return { divergenceRecord, memberMonitor, logSpace, readGate };
}

/** Creates the components that derive the timeouts, the group's health and the status. */
function createReporters(options: LocalEngineOptions, io: Io, memberMonitor: MemberMonitor) {
  const { application, clock, limits, log, recovered, self, timings, userData } = options;
  const { disk, lifecycle, links, outbound, peers, quiescence, tracker, writes } = io;
  const sources = { self, timings, links, writes, memberMonitor };
  const delays = new DelayMonitor({ ...sources, application, lifecycle });
  const health = new HealthMonitor({
    ...sources,
    application,
    clock,
    lifecycle,
    tracker,
    peers,
    disk,
    quiescence,
  });
  const statusReporter = new StatusReporter({
    self,
    clock,
    membersMax: limits.membersMax,
    userData,
    skippedSlots: recovered.skippedSlots,
    log,
    counters: options.counters,
    progress: application.progress,
    lifecycle,
    tracker,
    peers,
    outbound,
    quiescence,
    groupCommit: io.groupCommit,
    memberMonitor,
    delays,
    health,
  });
  return { delays, health, statusReporter };
}

/** Creates the components that propose commands, pace the ticks and move leadership. */
function createLeadership(options: LocalEngineOptions, io: Io, group: MemberMonitor) {
  const { clock, counters, limits, logger, self, timings } = options;
  const { commands: proposals, progress: execution } = options.application;
  const { identity, inbox, lifecycle, links, peers, quiescence, send, timer, writes } = io;
  const batcher = new Batcher({ group, limits, clock, execution, proposals, send, links });
  const { statusIntervalMs } = timings;
  const ticker = new Ticker({ clock, statusIntervalMs, lifecycle, timer, quiescence, batcher });
  const electionDeps = { self, clock, logger, counters, inbox, links, writes };
  const election = new ElectionControl(electionDeps, options.election);
  const transferDeps = { self: identity, clock, timings, links, lifecycle, inbox, peers, election };
  return { batcher, ticker, election, transferCalls: new TransferCalls(transferDeps) };
}
