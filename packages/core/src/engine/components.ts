/** Creates the stateful components that the engine's event loop drives, and connects them. */
import type { RslError } from '../errors/errors.ts';
import type { Endpoint, PeerIdentity } from '../ports/transport.ts';
import { Admission } from './admission/admission.ts';
import { Batcher } from './batcher.ts';
import { Bootstrapper } from './bootstrapper.ts';
import { CatchUpServer } from './catch-up-server.ts';
import type { EngineContext } from './engine-context.ts';
import type { LocalEngineOptions } from './engine-options.ts';
import { GroupCommit } from './group-commit.ts';
import { ElectionControl } from './leadership/election-control.ts';
import { TransferCalls } from './leadership/transfer-calls.ts';
import { LinkMonitor } from './links/link-monitor.ts';
import { MemberMonitor } from './members/member-monitor.ts';
import { MembershipTracker } from './membership-tracker.ts';
import { Outbound } from './outbound.ts';
import { Quiescence } from './quiescence.ts';
import { RollbackDetector } from './rollback-detector.ts';
import { LogSpace } from './space/log-space.ts';
import { SuspendDetector } from './suspend-detector.ts';
import { Ticker } from './ticker.ts';

export interface EngineComponents {
  readonly admission: Admission;
  readonly batcher: Batcher;
  readonly bootstrapper: Bootstrapper;
  readonly catchUpServer: CatchUpServer;
  readonly election: ElectionControl;
  readonly groupCommit: GroupCommit;
  readonly links: LinkMonitor;
  readonly logSpace: LogSpace;
  readonly memberMonitor: MemberMonitor;
  readonly membershipTracker: MembershipTracker;
  readonly outbound: Outbound;
  readonly quiescence: Quiescence;
  readonly rollbackDetector: RollbackDetector;
  readonly suspendDetector: SuspendDetector | undefined;
  readonly ticker: Ticker;
  readonly transferCalls: TransferCalls;
}

/** Callbacks from the components into the event loop. */
interface ComponentHost {
  /** Undefined until the engine has started. */
  readonly endpoint: () => Endpoint | undefined;
  /** Called when a peer that may read the log connects or disconnects. */
  readonly onAuthorizedPeerChange: (peer: PeerIdentity, up: boolean) => void;
  readonly fail: (error: RslError) => void;
}

/**
 * Creates the components. Their constructors must not call `context` methods that use other
 * components, which are not available until this function returns.
 */
export function createComponents(
  context: EngineContext,
  options: LocalEngineOptions,
  { endpoint, fail, onAuthorizedPeerChange }: ComponentHost,
): EngineComponents {
  const { application, clock, limits, metrics, timings } = options;
  const { membership, bootstrapMembership, storeVersions } = options.recovered;
  const memberMonitor = new MemberMonitor(context, options);
  const logSpace = new LogSpace(context, options, memberMonitor);
  const groupCommit = new GroupCommit(
    logSpace.appends,
    limits,
    ({ to, message }) => context.deliver(to, message),
    fail,
    metrics,
  );
  const links = new LinkMonitor(context, timings, endpoint);
  const { send } = context;
  const batcher = new Batcher({
    group: memberMonitor,
    limits,
    clock,
    execution: application.progress,
    proposals: application.commands,
    send,
    links,
  });
  const membershipTracker = new MembershipTracker(options.self);
  const admission = new Admission(context, {
    tracker: membershipTracker,
    peers: options.peers ?? [],
    limits,
    timings,
    executedThrough: () => application.progress.executedThrough,
    setPeers: (peers) => endpoint()?.setPeers(peers),
    onAuthorizedPeerChange,
    onAlarms: (alarms) => memberMonitor.setAdmissionAlarms(alarms),
  });
  const election = new ElectionControl(context, options.election, groupCommit);
  return {
    admission,
    batcher,
    bootstrapper: new Bootstrapper(context, membership, bootstrapMembership, options.peers),
    catchUpServer: new CatchUpServer(context),
    election,
    groupCommit,
    links,
    logSpace,
    memberMonitor,
    membershipTracker,
    outbound: new Outbound(endpoint, (id) => admission.peerClassesOf(id)),
    quiescence: new Quiescence(context, timings),
    rollbackDetector: new RollbackDetector(context, timings.statusIntervalMs, storeVersions),
    suspendDetector: options.detectSuspends ? new SuspendDetector(clock) : undefined,
    ticker: new Ticker(context, timings, batcher),
    transferCalls: new TransferCalls(context, timings, () => election.canLead),
  };
}
