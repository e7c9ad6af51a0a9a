/** The data that the snapshot benchmarks exchange with their replica processes. */
import type { PrimaryLimits } from '@rsl/core';
import type { FileLogOptions } from '@rsl/log-file';
import type { FileSnapshotsOptions, SnapshotsOptions } from '@rsl/snapshot';
import type { MemberSetup, Members } from '../../process-group.ts';

export interface LargeStateOptions {
  /** By a replica's ID, the proxy addresses that it dials instead of its peers' own. */
  readonly routes?: Readonly<Record<number, Members>>;
  readonly valueBytes: number;
  readonly limits?: Partial<PrimaryLimits>;
  readonly log?: FileLogOptions;
  readonly store?: FileSnapshotsOptions;
  readonly snapshots: Omit<SnapshotsOptions, 'store' | 'onProgress'>;
}

export type LargeStateReplicaOptions = LargeStateOptions & MemberSetup;

export interface LargeStateReplicaStatus {
  readonly executedThrough: number;
  readonly firstSlot: number;
  readonly valueCount: number;
}

/** Statistics for the commands sent during one phase of a fixed-rate load. */
export interface PhaseStats {
  readonly ms: number;
  /** The number of commands sent. */
  readonly offered: number;
  readonly errors: number;
  /** Counts all commands acknowledged during the phase, even those sent in an earlier phase. */
  readonly acknowledgedPerSecond: number;
  /** Latencies, measured from each command's scheduled send time instead of its actual one. */
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly p999Ms: number;
  readonly maxMs: number;
  readonly eventLoopDelayMsMax: number;
}

export interface LoadOptions {
  readonly perSecond: number;
  readonly commandBytes: number;
  /** The number of distinct keys. Each command updates one key. */
  readonly keys: number;
}

export interface SaveResult {
  readonly slot: number;
  readonly digest: string;
  readonly bytes: number;
  readonly ms: number;
}
