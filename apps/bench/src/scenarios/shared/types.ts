/** The data that `saving` and `behind` exchange with their replica processes. */
import type { Limits, PeerAddress } from '@rsl/core';
import type { FileLogOptions } from '@rsl/log-file';
import type { FileSnapshotsOptions, SnapshotsOptions } from '@rsl/snapshot';
import type { ValueStoreKind } from './value-stores.ts';

/** Of a process, which has one replica. */
export interface LargeStateReplicaOptions {
  readonly id: number;
  readonly folder: string;
  readonly members: readonly PeerAddress[];
  /** Where it listens; its address may be that of something in between. */
  readonly listen: string;
  /** Where it dials others, if not at their addresses. */
  readonly routes: Readonly<Record<number, string>>;
  readonly valueBytes: number;
  readonly valueStoreKind: ValueStoreKind;
  readonly limits?: Partial<Limits>;
  readonly log?: FileLogOptions;
  readonly store?: FileSnapshotsOptions;
  readonly snapshots: Omit<SnapshotsOptions, 'store' | 'onProgress'>;
}

export interface LargeStateReplicaStatus {
  readonly isLeader: boolean;
  readonly leader: number | undefined;
  readonly executedThrough: number;
  readonly firstSlot: number;
  readonly valueCount: number;
}

/** What became of the commands that were due while a phase of this name was on. */
export interface PhaseStats {
  readonly ms: number;
  /** Of those that were due in it. */
  readonly offered: number;
  readonly errors: number;
  /** Acknowledged while it was on, whenever they were due. */
  readonly acknowledgedPerSecond: number;
  /** From when it was due, not from when it was sent. */
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly p999Ms: number;
  readonly maxMs: number;
  /** The longest that this thread did nothing else. */
  readonly eventLoopDelayMsMax: number;
}

export interface LoadOptions {
  readonly perSecond: number;
  readonly commandBytes: number;
  /** Of so many values one is patched by each command. */
  readonly keys: number;
}

export interface SaveResult {
  readonly slot: number;
  readonly digest: string;
  readonly bytes: number;
  readonly ms: number;
}
