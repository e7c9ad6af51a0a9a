/** Types shared by all benchmark processes: a workload and the result of measuring it. */
import { sessionLimits } from '@rsl/core';
import type { Sample } from './stages/recorder.ts';

/** With `at-least`, any replica may reply, but not with older data than the client last read. */
export const readLevels = ['linearizable', 'at-least', 'local'] as const;

/** A running group of `rsl-server` processes. */
export interface ExternalGroupOptions {
  readonly name: string;
  readonly addresses: readonly string[];
  /** The lifetime of the keys that the benchmark writes. */
  readonly ttlMs: number;
}

export interface Workload {
  readonly replicas: number;
  /** The transport between replicas. Clients always use TCP. */
  readonly transport: 'rdma' | 'tcp';
  /** The local address on which the replicas listen. */
  readonly host: string;
  /** The kind of log. `unsynced` skips fsync, so a machine crash may lose acknowledged commands. */
  readonly store: 'file' | 'unsynced' | 'memory' | 'nvm';
  /** Whether to treat the log directory as persistent memory without verifying that it is. */
  readonly assumesPmem: boolean;
  /** With `thread`, consensus runs on a worker thread, separate from the state machine. */
  readonly isolation: 'inline' | 'thread';
  /** If set, clients send queries at this consistency level instead of commands. */
  readonly reads: (typeof readLevels)[number] | undefined;
  /** The commands of `--api typed`. Default: `deposits`. */
  readonly typedLoad?: (typeof typedLoadKinds)[number];
  /** The size of each command, at least 8 bytes. */
  readonly payloadBytes: number;
  /** The number of commands that all clients together keep in flight (closed-loop load). */
  readonly inFlight: number;
  /** If set, clients send this many commands per second (open-loop load) and ignore `inFlight`. */
  readonly perSecond: number | undefined;
  /** The number of client processes. */
  readonly clients: number;
  /** Sessions per client process. Each session has a separate connection. */
  readonly sessions: number;
  /** A running group to test. If set, the fields that configure local replicas are ignored. */
  readonly server?: ExternalGroupOptions;
  readonly warmUpMs: number;
  readonly measureMs: number;
}

/** The minimum number of sessions that can keep `inFlight` commands in flight. */
export const sessionsNeededFor = (inFlight: number): number =>
  Math.ceil(inFlight / sessionLimits.sessionWindowMax);

/** Splits `total` into `count` nearly equal integer shares, and returns share `i`. */
export const evenShareOf = (total: number, i: number, count: number): number =>
  Math.floor((total + i) / count);

export const defaultGroupName = 'measured';

/** What the clients recorded during one run, which lasted `ms` milliseconds. */
export interface Measurement {
  readonly ms: number;
  /** The number of commands that returned the expected result. */
  readonly completed: number;
  readonly errors: number;
  readonly firstError: string | undefined;
  /** Commands scheduled per second, whether or not they completed. Zero for closed-loop load. */
  readonly offeredPerSecond?: number;
  readonly completedPer100Ms: readonly number[];
  /** A serialized `LatencyHistogram`. */
  readonly latencies: string;
  /** Some of the completed calls, if the run was traced. */
  readonly sample?: Sample | undefined;
  /** The clients' CPU usage, as an average number of busy cores. */
  readonly cores: number;
}

export const typedLoadKinds = ['deposits', 'transfers', 'orders', 'orders-without-effect'] as const;

export const isOrderLoad = (load: Workload['typedLoad']): boolean =>
  load === 'orders' || load === 'orders-without-effect';
