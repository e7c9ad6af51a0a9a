/** The logs and transports that the replicas of the `groups` scenario use. */
import { join } from 'node:path';
import {
  openRuntime,
  type PeerAddress,
  type Replica,
  type Runtime,
  type StateMachine,
  startReplica,
  type PrimaryTimings,
} from '@rsl/core';
import { memoryLog, MemoryNetwork, memoryTransport } from '@rsl/testing';
import { sharedFileLog } from '@rsl/log-file';
import { tcp } from '@rsl/transport-tcp';

export interface StartReplicaOptions {
  readonly group: string;
  readonly self: number;
  readonly stateMachine: StateMachine;
  readonly timings: Partial<PrimaryTimings>;
}

/** Hosts any number of groups in this process, each with three replicas. */
export interface GroupBackend {
  /** Returns the members for a new group. */
  members(): readonly PeerAddress[];
  start(options: StartReplicaOptions, members: readonly PeerAddress[]): Promise<Replica>;
}

export type BackendKind = 'memory' | 'shared';

const ids = [1, 2, 3];

/** These memory limits apply per replica. They are low because the process hosts many replicas. */
const limits = { cacheBytesMax: 256 * 1024, streamBytesMax: 64 * 1024 };

export const openBackend = (kind: BackendKind, folder: string): Promise<GroupBackend> =>
  kind === 'memory' ? openMemoryBackend() : openSharedBackend(folder);

/** Each group has a separate in-memory network, and each replica has an in-memory log. */
async function openMemoryBackend(): Promise<GroupBackend> {
  const networks = new Map<readonly PeerAddress[], MemoryNetwork>();
  return {
    members() {
      const members = ids.map((id) => ({ id, addresses: { memory: `memory:${id}` } }));
      networks.set(members, new MemoryNetwork());
      return members;
    },
    start(options, members) {
      const network = networks.get(members) ?? new MemoryNetwork();
      const transport = memoryTransport(network, `memory:${options.self}`);
      return startReplica({ ...options, log: memoryLog(), transport });
    },
  };
}

/**
 * Opens one `Runtime` per replica ID. The replicas in a runtime share a TCP transport and a log.
 */
async function openSharedBackend(folder: string): Promise<GroupBackend> {
  const runtimes = await Promise.all(
    ids.map((id): Promise<Runtime> => {
      // This one factory serves all groups: each replica supplies its group's name.
      const logFactory = sharedFileLog(join(folder, String(id))).group();
      return openRuntime({ transport: tcp('127.0.0.1:0'), log: logFactory });
    }),
  );
  const members = runtimes.map(({ address }, i) => ({ id: i + 1, addresses: { tcp: address } }));
  return {
    members: () => members,
    start: (options) => {
      const runtime = runtimes[ids.indexOf(options.self)] as Runtime;
      return startReplica({ ...options, runtime, limits });
    },
  };
}
