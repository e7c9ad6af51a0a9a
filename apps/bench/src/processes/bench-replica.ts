/** One replica, which takes clients in. */
import { join } from 'node:path';
import {
  type PeerAddress,
  type Replica,
  type ReplicaMetrics,
  silentLogger,
  startReplica,
} from '@rsl/core';
import { serveClients } from '@rsl/core/client';
import type { LogStore, Port } from '@rsl/core/protocol';
import { memoryLog } from '@rsl/core/testing';
import { fileLog } from '@rsl/log-file';
import { nvmLog } from '@rsl/log-nvm';
import { fileSnapshots, snapshots } from '@rsl/snapshot';
import { tcpListener } from '@rsl/transport-tcp';
import { samplingIntervalFor, Tracer } from '../tracing/tracer.ts';
import { traceLog, traceStateMachine, traceTransport } from '../tracing/traced-ports.ts';
import { ChecksumStateMachine } from '../checksum-state-machine.ts';
import { defaultGroupName, type Workload } from '../workload.ts';
import { createTransport } from './transports.ts';

export interface BenchReplicaOptions {
  readonly id: number;
  readonly folder: string;
  /** Where other replicas reach it. */
  readonly listen: string;
  /** All replicas of the group have it, and nobody else. */
  readonly sharedKey: string;
  readonly workload: Workload;
}

/** One moment of it. */
export interface BenchReplicaStatus {
  readonly isLeader: boolean;
  /** Of its state: equal on all that have executed the same. */
  readonly count: number;
  readonly sum: number;
}

interface Parts {
  readonly id: number;
  readonly clients: string;
  readonly marker: Tracer;
  readonly tally: ChecksumStateMachine;
  readonly replica: Replica;
}

const MiB = 1024 * 1024;

export class BenchReplica {
  readonly id: number;
  /** Where clients reach it. */
  readonly clientAddress: string;
  readonly tracer: Tracer;
  readonly #tally: ChecksumStateMachine;
  readonly #replica: Replica;

  private constructor({ clients, id, marker, replica, tally }: Parts) {
    this.id = id;
    this.clientAddress = clients;
    this.tracer = marker;
    this.#tally = tally;
    this.#replica = replica;
  }

  static async start(setup: BenchReplicaOptions): Promise<BenchReplica> {
    const { folder, id, listen, sharedKey, workload } = setup;
    const { inFlight, isolation, isTraced = false } = workload;
    const tally = new ChecksumStateMachine();
    const marker = new Tracer();
    const log = logOf(workload, join(folder, 'log'));
    const transport = createTransport(listen, workload.transport, sharedKey);
    const replica = await startReplica({
      group: defaultGroupName,
      self: id,
      isolation,
      stateMachine: isTraced
        ? traceStateMachine(tally, marker, samplingIntervalFor(inFlight))
        : tally,
      log: isTraced ? traceLog(log, marker) : log,
      transport: isTraced ? traceTransport(transport, marker) : transport,
      // The state is twelve bytes: this is for a log that does not grow, whatever is measured.
      layers: [
        snapshots({
          store: fileSnapshots(join(folder, 'snapshots')),
          ...(workload.store === 'nvm' ? withinNvm : { everySlots: 0, everyBytes: 256 * MiB }),
          compareEverySlots: 0,
        }),
      ],
      logger: { ...silentLogger, error: (...what) => console.error(`replica ${id}`, ...what) },
    });
    const listener = tcpListener('127.0.0.1:0');
    const { address } = await serveClients(replica, { listen: listener, stateMachine: tally });
    return new BenchReplica({ id, clients: address, marker, tally, replica });
  }

  async bootstrap(members: readonly PeerAddress[]): Promise<void> {
    await this.#replica.bootstrap(members);
  }

  get status(): BenchReplicaStatus {
    const { count, sum } = this.#tally;
    return { isLeader: this.#replica.status().state === 'leader', count, sum };
  }

  /** What it has measured by itself since the last reset. */
  metrics(options?: { readonly reset: boolean }): ReplicaMetrics {
    return this.#replica.metrics(options);
  }
}

/** A log on persistent memory has a size for good; snapshots come before it is full. */
const nvmBytes = 512 * MiB;
const withinNvm = { everySlots: 250_000, everyBytes: 64 * MiB };

function logOf({ assumesPmem: assumePmem, store }: Workload, place: string): Port<LogStore> {
  if (store === 'nvm') return nvmLog(place, { bytes: nvmBytes, assumePmem });
  if (store === 'memory') return memoryLog();
  return fileLog(place, store === 'unsynced' ? { sync: 'none' } : {});
}
