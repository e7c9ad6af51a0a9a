/** A benchmarked replica. It serves clients over TCP, and its state is a checksum of commands. */
import { join } from 'node:path';
import {
  type Factory,
  type PeerAddress,
  type Replica,
  silentLogger,
  startReplica,
} from '@rsl/core';
import type { LogStore, ProcessContext, Transport } from '@rsl/core/protocol';
import { serveClients } from '@rsl/client';
import { withInternalOptions } from '@rsl/core/internal';
import { memoryLog, MemoryNetwork, memoryTransport } from '@rsl/testing';
import { fileLog } from '@rsl/log-file';
import { nvmLog } from '@rsl/log-nvm';
import { fileSnapshots, snapshots } from '@rsl/snapshot';
import { rdma } from '@rsl/transport-rdma';
import { tcp, tcpListener } from '@rsl/transport-tcp';
import { ChecksumStateMachine } from '../checksum-state-machine.ts';
import { defaultGroupName, type Workload } from '../workload.ts';

export interface BenchReplicaOptions {
  readonly id: number;
  readonly folder: string;
  /** The address on which this replica accepts connections from other replicas. */
  readonly listen: string;
  /** Authenticates the replicas to each other. Only the RDMA transport uses it. */
  readonly sharedKey: string;
  readonly workload: Workload;
}

export interface BenchReplicaStatus {
  readonly isLeader: boolean;
  /** `commandCount` and `checksum` are equal on replicas that have executed the same commands. */
  readonly commandCount: number;
  readonly checksum: number;
}

export interface BenchReplica {
  readonly id: number;
  readonly clientAddress: string;
  createGroup(members: readonly PeerAddress[]): Promise<unknown>;
  status(): BenchReplicaStatus;
  readonly metrics: Replica['metrics'];
}

const MiB = 1024 * 1024;
/** An NVM (persistent memory) log has a fixed size, so frequent snapshots keep it from filling. */
const nvmLogBytes = 512 * MiB;
const nvmSnapshotOptions = { everySlots: 250_000, everyBytes: 64 * MiB };
const defaultSnapshotOptions = { everySlots: 0, everyBytes: 256 * MiB };
/** The network for the `memory` transport, shared by all replicas in this process. */
const network = new MemoryNetwork();

export async function startBenchReplica(options: BenchReplicaOptions): Promise<BenchReplica> {
  const { folder, id, workload } = options;
  const machine = new ChecksumStateMachine();
  const replica = await startReplica({
    group: defaultGroupName,
    self: id,
    isolation: workload.isolation,
    stateMachine: machine,
    log: createLog(workload, join(folder, 'log')),
    transport: createTransport(options),
    // The state is only 12 bytes. Snapshots are enabled just to keep the log bounded.
    snapshots: snapshots({
      store: fileSnapshots(join(folder, 'snapshots')),
      ...(workload.store === 'nvm' ? nvmSnapshotOptions : defaultSnapshotOptions),
      // Turn off the periodic comparison of the replicas' states.
      compareEverySlots: 0,
      compareEveryMs: 0,
    }),
    logger: { ...silentLogger, error: (...args) => console.error(`replica ${id}`, ...args) },
  });
  const listen = tcpListener('127.0.0.1:0');
  const { address } = await serveClients(replica, { listen, stateMachine: machine });
  return {
    id,
    clientAddress: address,
    createGroup: (members) => replica.createGroup(members),
    status() {
      const { commandCount, checksum } = machine;
      return { isLeader: replica.status().state === 'leader', commandCount, checksum };
    },
    metrics: (metricsOptions) => replica.metrics(metricsOptions),
  };
}

function createLog({ assumesPmem, store }: Workload, path: string): Factory<LogStore> {
  if (store === 'nvm')
    return nvmLog(path, withInternalOptions({ bytes: nvmLogBytes, assumePmem: assumesPmem }));
  if (store === 'memory') return memoryLog();
  return fileLog(path, store === 'unsynced' ? { sync: 'none' } : {});
}

function createTransport(options: BenchReplicaOptions): Factory<Transport, ProcessContext> {
  const { listen, sharedKey, workload } = options;
  if (workload.transport === 'rdma') return rdma({ listen, sharedKey });
  if (workload.transport === 'memory') return memoryTransport(network, listen);
  return tcp(listen);
}
