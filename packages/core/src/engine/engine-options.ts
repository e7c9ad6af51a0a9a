/** The options for creating the engine, the part of a replica that runs the protocol. */
import type { Application } from '../boundary.ts';
import type { Limits, Timings } from '../limits.ts';
import type { Instrumentation } from '../metrics/instrumentation.ts';
import type { Support } from '../options/options.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { ProtocolFactory } from '../paxos/protocol.ts';
import type { Clock } from '../ports/clock.ts';
import type { LayerCodec } from '../ports/layer.ts';
import type { LogStore } from '../ports/log-store.ts';
import type { Logger } from '../ports/logger.ts';
import type { PeerAddress } from '../ports/transport.ts';
import type { ElectionState } from './leadership/election-control.ts';
import type { RecoveredState } from './recovery.ts';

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
  /** The message codec of each layer (protocol plug-in), keyed by the layer's channel number. */
  readonly layers: ReadonlyMap<number, LayerCodec>;
  readonly makeProtocol: ProtocolFactory;
  readonly peers: readonly PeerAddress[];
  /** A random number that identifies this run of the replica. */
  readonly runId: number;
  /** Whether to detect that the host was suspended, after which a lease cannot be trusted. */
  readonly detectSuspends: boolean;
  /** The application versions and layers that this replica supports. */
  readonly support: Support;
  /**
   * Application-defined values. A leader sends the cookie to its followers, and a follower sends
   * the payload to its leader.
   */
  readonly userData: { leaderCookie: string | undefined; votePayload: bigint };
  readonly election: ElectionState;
}
