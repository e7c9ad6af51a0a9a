import type { LeaseOptions, PeerAddress } from '@rsl/core';
import type { HostPort } from '@rsl/transport-tcp';

export type LogFormat = 'json' | 'pretty';

/** What `rsl-server start` was told, checked. */
export interface StartSettings {
  readonly id: number;
  readonly group: string;
  /** Whom to meet first; from then on the store knows who the members are, and nobody else does. */
  readonly members: readonly PeerAddress[];
  readonly client: HostPort;
  /** Where to listen for clients of @rsl/core/client. Undefined: nowhere. */
  readonly sessionListen?: HostPort;
  /** Where to listen for the other replicas. */
  readonly listen: HostPort;
  /** For `both`: over RDMA; `listen` is over TCP. */
  readonly listenRdma?: HostPort;
  /** What carries frames between replicas; `both` reaches those that have either. */
  readonly transport: 'tcp' | 'rdma' | 'both';
  /** For `rdma` and `both`. */
  readonly sharedKeyFile?: string;
  readonly data: string;
  /** The file of a log on persistent memory. Undefined: the log is in files, in `data`. */
  readonly log?: string;
  /** The operator has moved the log here from another disk, and nobody goes on with the old one. */
  readonly moved: boolean;
  /** Files below `data` are written past the page cache. */
  readonly direct: boolean;
  readonly bootstrap: boolean;
  /** A member that has lost its disk takes its own place again by itself. */
  readonly renewLostStores: boolean;
  readonly allowPlaintext: boolean;
  /** Slots whose commands are not executed; the same on every replica. */
  readonly skipSlots: readonly number[];
  /** Undefined: none. */
  readonly lease?: LeaseOptions;
  /** Which thread the replica's protocol, log and transport run on. */
  readonly isolation: 'inline' | 'thread';
  readonly logLevel: string;
  readonly logFormat: LogFormat;
  readonly timeoutMs: number;
  readonly electionTimeoutMs: number;
  readonly maxConnections: number;
  readonly maxCommandBytes: number;
  readonly maxOutputBytes: number;
  readonly stallMs: number;
  readonly logBytes: number;
  readonly window: number;
  readonly batchCommands: number;
  readonly batchBytes: number;
  /** A leader with followers saves none, and copies theirs. */
  readonly snapshotFollowersOnly: boolean;
  readonly snapshotEverySlots: number;
  readonly snapshotEveryBytes: number;
  readonly snapshotEveryMs: number;
  readonly snapshotKeep: number;
  readonly snapshotBytesPerSecond: number;
  readonly retainSlots: number;
  readonly retainBytes: number;
}

/** What `rsl-server join` was told, checked. */
export interface JoinSettings extends Omit<StartSettings, 'bootstrap' | 'members'> {
  /** Where any member listens for clients. */
  readonly member: HostPort;
}
