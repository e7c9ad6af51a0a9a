/** The options for creating the engine, the part of a replica that runs the protocol. */
import type { Application } from '../boundary.ts';
import type { Timings } from '../limits.ts';
import type { Instrumentation } from '../metrics/instrumentation.ts';
import type { Installed, Offers } from '../options/options.ts';
import type { ElectionPolicy } from '../paxos/election/policy.ts';
import type { ProtocolFactory } from '../paxos/protocol.ts';
import type { ExecutionGate } from '../paxos/settings.ts';
import type { OpenContext } from '../ports/factory.ts';
import type { WrapperContext } from '../ports/optional-parts.ts';
import type { LogStore } from '../ports/log-store.ts';
import type { PeerAddress } from '../ports/transport.ts';
import type { WrapperCodecs } from './inbound.ts';
import type { RecoveredState } from './recovery.ts';
import type { SkipPlan } from './skips/skip-plan.ts';

/** What the protocol and its wrappers read from the engine's components. */
export type ProtocolServices = Pick<
  WrapperContext,
  | 'arePeersInDoubt'
  | 'capabilitiesOf'
  | 'firstUsableSnapshotSlot'
  | 'links'
  | 'logUsage'
  | 'pollLogLostThrough'
  | 'pollUnconfirmed'
  | 'pollUnfitness'
> & { readonly gate: ExecutionGate };

/** The current settings. Each configuration has a new protocol instance, which starts from them. */
export interface ElectionState {
  policy: ElectionPolicy;
  /** Shared with the engine's components and with the protocol's wrappers. */
  readonly timings: Timings & { electionTimeoutMsMin: number };
}

export interface LocalEngineOptions
  extends Instrumentation,
    Pick<OpenContext, 'clock' | 'group' | 'limits' | 'logger' | 'self'> {
  readonly timings: Timings;
  readonly log: LogStore;
  readonly recovered: RecoveredState;
  readonly skipPlan: SkipPlan;
  readonly application: Application;
  readonly codecs: WrapperCodecs;
  readonly createProtocolFactory: (services: ProtocolServices) => ProtocolFactory;
  readonly peers: readonly PeerAddress[];
  readonly expectedAddresses?: readonly string[] | undefined;
  /** A random number that identifies this run of the replica. */
  readonly runId: number;
  /** Whether to detect that the host was suspended, after which a lease cannot be trusted. */
  readonly detectSuspends: boolean;
  readonly installed: Installed;
  readonly offers: Offers;
  /**
   * Application-defined values. A leader sends the cookie to its followers, and a follower sends
   * the payload to its leader.
   */
  readonly userData: { leaderCookie: string | undefined; votePayload: bigint };
  readonly electionState: ElectionState;
}
