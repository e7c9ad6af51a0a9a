/** A process with one replica, or with all of them. */
import type { PeerAddress, ReplicaMetrics } from '@rsl/core';
import { coresSince, type CpuMark, markCpu } from '../cores.ts';
import type { Marked } from '../microscope/marks.ts';
import { MeasuredReplica, type ReplicaMoment, type ReplicaSetup } from './measured-replica.ts';
import { profilerAnswers } from './profiler.ts';

const MiB = 1024 * 1024;
const replicas: MeasuredReplica[] = [];
let cpu: CpuMark = markCpu();

/** What a `replica` can be asked: answers of each that the process has, in their order. */
export const replicaAnswers = {
  ...profilerAnswers,

  /** Starts one more. Gives the address for clients. */
  open: async (setup: ReplicaSetup): Promise<string> => {
    const replica = await MeasuredReplica.start(setup);
    replicas.push(replica);
    // Several start at the same time.
    replicas.sort((a, b) => a.id - b.id);
    return replica.clients;
  },

  bootstrap: async (members: readonly PeerAddress[]): Promise<void> => {
    await replicas[0]?.bootstrap(members);
  },

  moments: async (): Promise<readonly ReplicaMoment[]> => replicas.map(({ moment }) => moment),

  /** Processor time, and what replicas measure by themselves, is counted from now on. */
  mark: async (): Promise<void> => {
    cpu = markCpu();
    for (const replica of replicas) replica.metrics({ reset: true });
  },

  watch: async (): Promise<void> => {
    for (const { marker } of replicas) marker.begin();
  },
  watched: async (): Promise<readonly Marked[]> => replicas.map(({ marker }) => marker.end()),

  metrics: async (): Promise<readonly ReplicaMetrics[]> =>
    replicas.map((replica) => replica.metrics()),

  /** Seconds of processor time for each second since. */
  cores: async (): Promise<number> => coresSince(cpu),

  /** What the process holds, in MiB. */
  memory: async (): Promise<number> => Math.round(process.memoryUsage.rss() / MiB),
} as const;

export type ReplicaAnswers = typeof replicaAnswers;
