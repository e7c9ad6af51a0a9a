/** A child process with one replica. It serves clients, and its state is a checksum of commands. */
import { join } from 'node:path';
import {
  type Factory,
  type PeerAddress,
  type Replica,
  silentLogger,
  startReplica,
} from '@rsl/core';
import type { LogStore } from '@rsl/core/protocol';
import { serveClients } from '@rsl/client';
import { withInternalOptions } from '@rsl/core/internal';
import { memoryLog } from '@rsl/testing';
import { fileLog } from '@rsl/log-file';
import { nvmLog } from '@rsl/log-nvm';
import { fileSnapshots, snapshots } from '@rsl/snapshot';
import { rdma } from '@rsl/transport-rdma';
import { tcp, tcpListener } from '@rsl/transport-tcp';
import { ChecksumStateMachine } from '../checksum-state-machine.ts';
import type { MemberSetup } from '../process-group.ts';
import { defaultGroupName, type Workload } from '../workload.ts';

export interface ReplicaSetup extends MemberSetup {
  /** Authenticates the replicas to each other. Only the RDMA transport uses it. */
  readonly sharedKey: string;
  readonly workload: Workload;
}

const MiB = 1024 * 1024;
/** An NVM (persistent memory) log has a fixed size, so frequent snapshots keep it from filling. */
const nvmLogBytes = 512 * MiB;
const nvmSnapshotOptions = { everySlots: 250_000, everyBytes: 64 * MiB };
const defaultSnapshotOptions = { everySlots: 0, everyBytes: 256 * MiB };

export function replicaFunctions(setup: ReplicaSetup) {
  const machine = new ChecksumStateMachine();
  let replica: Replica;
  return {
    /** Starts the replica, and returns its client address. Call it before any other function. */
    async open(): Promise<string> {
      replica = await start(setup, machine);
      const listen = tcpListener('127.0.0.1:0');
      return (await serveClients(replica, { listen, stateMachine: machine })).address;
    },
    createGroup: async (members: readonly PeerAddress[]) => {
      await replica.createGroup(members);
    },
    leader: () => replica.status().leader,
    /** Equal on replicas that have executed the same commands. */
    state: () => `${machine.commandCount} ${machine.checksum}`,
  };
}

export type ReplicaFunctions = ReturnType<typeof replicaFunctions>;

function start(setup: ReplicaSetup, machine: ChecksumStateMachine): Promise<Replica> {
  const { dataDir, id, members, sharedKey, workload } = setup;
  const listen = members[id] as string;
  return startReplica({
    group: defaultGroupName,
    self: id,
    isolation: workload.isolation,
    stateMachine: machine,
    log: createLog(workload, join(dataDir, 'log')),
    transport: workload.transport === 'rdma' ? rdma({ listen, sharedKey }) : tcp(listen),
    // The state is only 12 bytes. Snapshots are enabled just to keep the log bounded.
    snapshots: snapshots({
      store: fileSnapshots(join(dataDir, 'snapshots')),
      ...(workload.store === 'nvm' ? nvmSnapshotOptions : defaultSnapshotOptions),
      // Turn off the periodic comparison of the replicas' states.
      compareEverySlots: 0,
      compareEveryMs: 0,
    }),
    logger: { ...silentLogger, error: (...args) => console.error(`replica ${id}`, ...args) },
  });
}

function createLog({ assumesPmem, store }: Workload, path: string): Factory<LogStore> {
  if (store === 'nvm')
    return nvmLog(
      path,
      withInternalOptions({
        bytes: nvmLogBytes,
        assumePmem: assumesPmem,
        allowMemoryStorage: true,
      }),
    );
  if (store === 'memory') return memoryLog();
  return fileLog(path, store === 'unsynced' ? { sync: 'none' } : {});
}
