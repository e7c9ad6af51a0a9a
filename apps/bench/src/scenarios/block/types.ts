/** The data that `block` exchanges with its replica processes. */
import type { PeerAddress } from '@rsl/core';

/** Of a process: it has a replica of each group. */
export interface BlockingReplicasOptions {
  readonly id: number;
  readonly isolation: 'inline' | 'thread';
}

/** What happened at a replica's client since it was told `begin`. */
export interface ProbeStats {
  readonly acknowledged: number;
  readonly errors: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly maxMs: number;
}

export interface BlockingReplicaStatus {
  readonly leader: number | undefined;
  readonly round: number;
  /** Writes of the log: each makes the votes of a turn durable, and their answers leave. */
  readonly appends: number;
  readonly framesSent: number;
  readonly executedThrough: number;
}

/** What one replica's callers get done when they give it all they can. */
export interface ThroughputResult {
  readonly commandsPerSecond: number;
}

export interface OpenGroupOptions {
  readonly members: readonly PeerAddress[];
  readonly folder: string;
}
