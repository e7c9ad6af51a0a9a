/** A process with one replica, or with all of them. */
import type { PeerAddress, ReplicaMetrics } from '@rsl/core';
import { coresUsedSince, type CpuSample, sampleCpu } from '../cpu-usage.ts';
import type { RecordedTrace } from '../tracing/tracer.ts';
import {
  BenchReplica,
  type BenchReplicaStatus,
  type BenchReplicaOptions,
} from './bench-replica.ts';
import { profilerFunctions } from './profiler.ts';

const MiB = 1024 * 1024;
const replicas: BenchReplica[] = [];
let cpu: CpuSample = sampleCpu();

/** What a `replica` can be asked: answers of each that the process has, in their order. */
export const replicaFunctions = {
  ...profilerFunctions,

  /** Starts one more. Gives the address for clients. */
  open: async (setup: BenchReplicaOptions): Promise<string> => {
    const replica = await BenchReplica.start(setup);
    replicas.push(replica);
    // Several start at the same time.
    replicas.sort((a, b) => a.id - b.id);
    return replica.clientAddress;
  },

  bootstrap: async (members: readonly PeerAddress[]): Promise<void> => {
    await replicas[0]?.bootstrap(members);
  },

  statuses: async (): Promise<readonly BenchReplicaStatus[]> =>
    replicas.map(({ status }) => status),

  /** Processor time, and what replicas measure by themselves, is counted from now on. */
  resetStats: async (): Promise<void> => {
    cpu = sampleCpu();
    for (const replica of replicas) replica.metrics({ reset: true });
  },

  startTracing: async (): Promise<void> => {
    for (const { tracer } of replicas) tracer.start();
  },
  stopTracing: async (): Promise<readonly RecordedTrace[]> =>
    replicas.map(({ tracer }) => tracer.stop()),

  metrics: async (): Promise<readonly ReplicaMetrics[]> =>
    replicas.map((replica) => replica.metrics()),

  /** Seconds of processor time for each second since. */
  coresUsed: async (): Promise<number> => coresUsedSince(cpu),

  /** What the process holds, in MiB. */
  residentMiB: async (): Promise<number> => Math.round(process.memoryUsage.rss() / MiB),
} as const;

export type ReplicaFunctions = typeof replicaFunctions;
