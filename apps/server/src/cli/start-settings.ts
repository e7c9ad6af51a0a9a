/** The validated options of `rsl-server start` and `rsl-server join`. */
import type { LeaseOptions, PeerAddress } from '@rsl/core';
import type { HostPort } from '@rsl/transport-tcp';
import { type PasswordFlags } from 'rsl/internal';
import type { SecuritySettings } from '../security/security-options.ts';
import type { NumberSettings } from './number-options.ts';

export type LogFormat = 'json' | 'pretty';

export interface StartSettings extends SecuritySettings, NumberSettings {
  readonly id: number;
  readonly group: string;
  /** The initial members. Once the replica is in a group, this list only supplies addresses. */
  readonly members: readonly PeerAddress[];
  /** The listen address for Redis clients. */
  readonly client: HostPort;
  /** The listen address for metrics, health checks and the dashboard. Disabled if unset. */
  readonly admin?: HostPort;
  /** Additional host names by which browsers may reach the admin port. */
  readonly adminHost: readonly string[];
  /** The listen address for other replicas, and for the clients of the library, such as `rsl`. */
  readonly listen: HostPort;
  /** The TCP listen address for `rsl`, if that does not share the port of a TCP `listen`. */
  readonly listenRsl?: HostPort | undefined;
  /** The RDMA listen address if `transport` is `both`. `listen` is then the TCP address. */
  readonly listenRdma?: HostPort;
  /** With `both`, the replica can also reach peers that use only TCP or only RDMA. */
  readonly transport: 'tcp' | 'rdma' | 'both';
  /** A file with a secret that all replicas share. Required for transports `rdma` and `both`. */
  readonly sharedKeyFile?: string;
  /** The type-of-service byte of RDMA connections. */
  readonly trafficClass?: number;
  /** The data directory. */
  readonly data: string;
  /** A log file on persistent memory. By default the log is stored under `data`. */
  readonly log?: string;
  /** Allows `data` and `log` to be in memory, which a reboot erases. */
  readonly allowMemoryStorage: boolean;
  /** The operator confirms that the log was moved here, and that no other copy will be used. */
  readonly moved: boolean;
  /** If true, a member that restarts with an empty disk becomes a voter again automatically. */
  readonly renewLostStores: boolean;
  /** Slots whose commands are not executed. Must be the same on every replica. */
  readonly skipSlots: readonly number[];
  /** Members whose proof `skipSlots` goes without. */
  readonly skipWithout: readonly number[];
  /** The slot from which a replay may differ from the original execution. */
  readonly acceptMismatchAt?: number;
  /** Keeps the group at or below this application version, so that a downgrade stays possible. */
  readonly groupVersionMax?: number;
  readonly lease?: LeaseOptions;
  /** The healthy voter with the highest priority becomes the leader. Defaults to 0. */
  readonly priority?: number;
  /** If true, the replica votes but does not lead until `rsl-server leader veto off` is run. */
  readonly veto?: boolean;
  /** With `thread`, the protocol, log and transport run on a worker thread. */
  readonly isolation: 'inline' | 'thread';
  /** The memory limit for keys and values, in bytes. The default depends on the heap limit. */
  readonly maxMemory?: number;
  /** The master names that SENTINEL MASTERS lists after the name of the group. */
  readonly sentinelNames?: readonly string[];
  readonly logLevel: string;
  readonly logFormat: LogFormat;
  /** If true, a leader that has followers downloads their snapshots instead of saving its own. */
  readonly snapshotFollowersOnly: boolean;
}

/**
 * The options of `join`, which asks `member` for the member list. That request is authenticated
 * with the password or with this server's certificate.
 */
export interface JoinSettings extends Omit<StartSettings, 'members'>, PasswordFlags {
  /** The address of one of the existing members. */
  readonly member: HostPort;
}
