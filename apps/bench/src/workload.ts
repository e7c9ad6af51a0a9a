/** The description of a workload and the result of measuring it, shared by all processes. */
import { sessionLimits } from '@rsl/core';

/** With `at-least`, any replica may reply, but never with older data than the client has read. */
export const readLevels = ['linearizable', 'at-least', 'local'] as const;

/** A running group of `rsl-server` processes that were started with `--session-listen`. */
export interface ExternalGroupOptions {
  readonly name: string;
  readonly addresses: readonly string[];
  /** The lifetime of the keys that the benchmark writes. */
  readonly ttlMs: number;
}

export interface Workload {
  readonly replicas: number;
  /** The transport between replicas. Clients always use TCP. */
  readonly transport: 'memory' | 'rdma' | 'tcp';
  /** The local address on which the replicas listen. */
  readonly host: string;
  /** One process per replica, or one for all replicas. Clients always run separately. */
  readonly processes: 'each' | 'one';
  /** `unsynced` writes files without fsync, so a machine crash may lose acknowledged commands. */
  readonly store: 'file' | 'unsynced' | 'memory' | 'nvm';
  /** Treats the log directory as persistent memory without checking. */
  readonly assumesPmem: boolean;
  /** With `thread`, consensus runs on a worker thread, separate from the state machine. */
  readonly isolation: 'inline' | 'thread';
  /** If set, clients send queries at this consistency level instead of commands. */
  readonly reads: (typeof readLevels)[number] | undefined;
  /** The size of each command, at least 8. */
  readonly payloadBytes: number;
  /** The number of commands that a closed loop keeps in flight. */
  readonly inFlight: number;
  /** If set, the load is an open loop at this rate instead. */
  readonly perSecond: number | undefined;
  /** The number of client processes. */
  readonly clients: number;
  /** Sessions per client process. Each session has a separate connection. */
  readonly sessions: number;
  /** Records trace events in each replica's log, transport and state machine. Requires `inline`. */
  readonly isTraced?: boolean;
  /** A running group to test. If set, the fields that configure local replicas are ignored. */
  readonly server?: ExternalGroupOptions;
  readonly warmUpMs: number;
  readonly measureMs: number;
}

/** The minimum number of sessions that can keep `inFlight` commands in flight. */
export const sessionsFor = (inFlight: number): number =>
  Math.ceil(inFlight / sessionLimits.sessionWindowMax);

/** Splits `total` into `count` integer shares, and returns share `i`. */
export const shareOf = (total: number, i: number, count: number): number =>
  Math.floor((total + i) / count);

export const defaultGroupName = 'measured';

/** What the clients recorded during one run. */
export interface Measurement {
  /** The duration of the run. */
  readonly ms: number;
  /** The number of commands that returned the expected result. */
  readonly completed: number;
  readonly errors: number;
  readonly firstError: string | undefined;
  /** The rate at which commands were scheduled, completed or not. Zero without `--rate`. */
  readonly offeredPerSecond?: number;
  readonly completedPer100Ms: readonly number[];
  /** A serialized `LatencyHistogram`. */
  readonly latencies: string;
  /** The average number of cores that the clients used. */
  readonly cores: number;
}
