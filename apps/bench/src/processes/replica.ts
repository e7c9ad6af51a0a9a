/** A child process that runs one replica, or the whole group if the replicas share a process. */
import type { PeerAddress } from '@rsl/core';
import { coresUsedSince, sampleCpu } from '../cpu-usage.ts';
import { type BenchReplica, type BenchReplicaOptions, startBenchReplica } from './bench-replica.ts';
import { profilerFunctions } from './profiler.ts';

const MiB = 1024 * 1024;
const replicas: BenchReplica[] = [];
let cpuAtStart = sampleCpu();

/** The functions that the parent process calls by RPC. Array results are sorted by replica ID. */
export const replicaFunctions = {
  ...profilerFunctions,

  /** Starts a replica in this process and returns its client address. */
  open: async (options: BenchReplicaOptions): Promise<string> => {
    const replica = await startBenchReplica(options);
    replicas.push(replica);
    // Replicas start concurrently, so they may be added in any order.
    replicas.sort((a, b) => a.id - b.id);
    return replica.clientAddress;
  },

  createGroup: async (members: readonly PeerAddress[]): Promise<void> => {
    await replicas[0]?.createGroup(members);
  },

  resetStats: async (): Promise<void> => {
    cpuAtStart = sampleCpu();
    for (const replica of replicas) replica.metrics({ reset: true });
  },

  statuses: async () => replicas.map((replica) => replica.status()),
  metrics: async () => replicas.map((replica) => replica.metrics()),
  /** The average number of busy cores since `resetStats`. */
  coresUsed: async (): Promise<number> => coresUsedSince(cpuAtStart),
  residentMiB: async (): Promise<number> => Math.round(process.memoryUsage.rss() / MiB),
} as const;

export type ReplicaFunctions = typeof replicaFunctions;
