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
import { followedOneIn, Marker } from '../microscope/marks.ts';
import { watchedLog, watchedMachine, watchedTransport } from '../microscope/watched.ts';
import { Tally } from '../tally.ts';
import { group, type Workload } from '../workload.ts';
import { transportAt } from './transports.ts';

export interface ReplicaSetup {
  readonly id: number;
  readonly folder: string;
  /** Where other replicas reach it. */
  readonly listen: string;
  /** All replicas of the group have it, and nobody else. */
  readonly sharedKey: string;
  readonly workload: Workload;
}

/** One moment of it. */
export interface ReplicaMoment {
  readonly leads: boolean;
  /** Of its state: equal on all that have executed the same. */
  readonly count: number;
  readonly sum: number;
}

interface Parts {
  readonly id: number;
  readonly clients: string;
  readonly marker: Marker;
  readonly tally: Tally;
  readonly replica: Replica;
}

const MiB = 1024 * 1024;

export class MeasuredReplica {
  readonly id: number;
  /** Where clients reach it. */
  readonly clients: string;
  readonly marker: Marker;
  readonly #tally: Tally;
  readonly #replica: Replica;

  private constructor({ clients, id, marker, replica, tally }: Parts) {
    this.id = id;
    this.clients = clients;
    this.marker = marker;
    this.#tally = tally;
    this.#replica = replica;
  }

  static async start(setup: ReplicaSetup): Promise<MeasuredReplica> {
    const { folder, id, listen, sharedKey, workload } = setup;
    const { inFlight, isolation, isWatched = false } = workload;
    const tally = new Tally();
    const marker = new Marker();
    const log = logOf(workload, join(folder, 'log'));
    const transport = transportAt(listen, workload.transport, sharedKey);
    const replica = await startReplica({
      group,
      self: id,
      isolation,
      stateMachine: isWatched ? watchedMachine(tally, marker, followedOneIn(inFlight)) : tally,
      log: isWatched ? watchedLog(log, marker) : log,
      transport: isWatched ? watchedTransport(transport, marker) : transport,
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
    return new MeasuredReplica({ id, clients: address, marker, tally, replica });
  }

  async bootstrap(members: readonly PeerAddress[]): Promise<void> {
    await this.#replica.bootstrap(members);
  }

  get moment(): ReplicaMoment {
    const { count, sum } = this.#tally;
    return { leads: this.#replica.status().state === 'leader', count, sum };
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
