/** Assembles the members of a group from one combination of parts, using only public exports. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ConfigChange, configChange } from '@rsl/config-change';
import {
  type Factory,
  lanes,
  openSharedTransport,
  type PeerAddress,
  type Replica,
  silentLogger,
  startReplica,
  type Timings,
} from '@rsl/core';
import type { LogStore, ProcessContext, Transport } from '@rsl/core/protocol';
import { withInternalOptions } from '@rsl/core/internal';
import type { Commands, Queries } from '@rsl/machine';
import { serveClients } from '@rsl/client';
import { memoryLog, MemoryNetwork, memorySnapshots, memoryTransport } from '@rsl/testing';
import { fileLog, sharedFileLog } from '@rsl/log-file';
import { nvmLog } from '@rsl/log-nvm';
import { startNode } from '@rsl/node';
import { keepReleases } from '@rsl/releases';
import { fileSnapshots, type Snapshots, snapshots } from '@rsl/snapshot';
import { rdma } from '@rsl/transport-rdma';
import { type TlsOptions, tcp, tcpEndpoint, type TcpOptions } from '@rsl/transport-tcp';
import { journal } from './journal.ts';
import { type Combination, storeOf } from './list.ts';

export const groupName = 'combinations';
export const firstMembers = [1, 2, 3];
export const joiner = 4;
/** Each member has a port for TCP and one for RDMA. */
export const portsPerGroup = 8;

export interface Environment {
  readonly firstPort: number;
  readonly timings: Partial<Timings>;
  /** The credentials of members 1 to 4, in order. Required for TLS. */
  readonly credentials?: readonly TlsOptions[];
}

export interface Member {
  readonly replica: Pick<Replica, 'createGroup' | 'id' | 'status'>;
  readonly commands: Commands<typeof journal>;
  readonly queries: Queries<typeof journal>;
  readonly snapshots: Snapshots;
  readonly changes: ConfigChange;
  close(): Promise<void>;
}

interface Storage {
  readonly log: Factory<LogStore>;
  readonly snapshots: Snapshots;
}

/** The address of the Soft-RoCE device in the virtual machine. */
const rdmaHost = '10.9.0.1';
/** Small limits allow small files. Without a cache, catch-up has to read the log or a snapshot. */
const limits = { commandBytesMax: 16 * 1024, batchBytesMax: 32 * 1024, cacheBytesMax: 1 };
/** The groups share one thread, which a disk would block whenever one of them creates a store. */
const parentFolder = existsSync('/dev/shm') ? '/dev/shm' : tmpdir();
const fileOptions = { segmentBytes: 256 * 1024 };
const reconnectDelayMsMax = 100;
/** A leader that stops without a transfer leaves the others to detect the failure. */
const abruptly = { transfer: false };

export class Group {
  readonly combination: Combination;
  readonly running = new Map<number, Member>();
  /** The IDs of the members that have downloaded a snapshot. */
  readonly downloaders = new Set<number>();
  readonly #environment: Environment;
  readonly #folder = mkdtempSync(join(parentFolder, 'rsl-combination-'));
  readonly #network = new MemoryNetwork();
  readonly #storage = new Map<number, Storage>();

  constructor(combination: Combination, environment: Environment) {
    this.combination = combination;
    this.#environment = environment;
  }

  addressOf(id: number) {
    const port = this.#environment.firstPort + 2 * (id - 1);
    const address = `127.0.0.1:${port}`;
    return { tcp: address, client: address, rdma: `${rdmaHost}:${port + 1}`, memory: `m${id}` };
  }

  peerOf(id: number): PeerAddress {
    const { memory, ...others } = this.addressOf(id);
    return { id, addresses: this.combination.transport === 'memory' ? { memory } : others };
  }

  async start(id: number): Promise<Member> {
    const storage = this.#storage.get(id) ?? this.#createStorage(id);
    this.#storage.set(id, storage);
    const member = await (this.combination.entry === 'startNode'
      ? this.#startNode(id, storage)
      : this.#startReplica(id, storage));
    this.running.set(id, member);
    return member;
  }

  async stop(...ids: readonly number[]): Promise<void> {
    await Promise.all(ids.map(async (id) => this.running.get(id)?.close()));
    for (const id of ids) this.running.delete(id);
  }

  async close(): Promise<void> {
    await this.stop(...this.running.keys());
    rmSync(this.#folder, { recursive: true });
  }

  get #sharedOptions() {
    const { isolation } = this.combination;
    const { timings } = this.#environment;
    return { group: groupName, isolation, limits, timings, logger: silentLogger };
  }

  async #startReplica(id: number, storage: Storage): Promise<Member> {
    const dataDir = join(this.#folder, `${id}-data`);
    const stateMachine = (await keepReleases(journal, { dataDir, logger: silentLogger })).create();
    const available = { snapshots: storage.snapshots, configChange: configChange() };
    const { parts } = this.combination;
    const peers = firstMembers.filter((other) => other !== id).map((other) => this.peerOf(other));
    const options = {
      ...this.#sharedOptions,
      self: id,
      stateMachine,
      snapshots: parts.includes('snapshots') ? available.snapshots : undefined,
      configChange: parts.includes('configChange') ? available.configChange : undefined,
      peers,
      log: storage.log,
    };
    const kind = this.combination.transport;
    const endpoint = kind === 'shared endpoint' ? tcpEndpoint(this.#tcpOptions(id)) : undefined;
    const transport = endpoint?.transport ?? this.#createTransport(id);
    const sharedTransport =
      kind === 'shared transport'
        ? await openSharedTransport({ transport, limits, logger: silentLogger })
        : undefined;
    const replica = await startReplica(
      sharedTransport === undefined ? { ...options, transport } : { ...options, sharedTransport },
    ).catch(async (error: unknown) => {
      await sharedTransport?.close();
      throw error;
    });
    const server =
      endpoint && (await serveClients(replica, { listen: endpoint.clients, stateMachine }));
    return {
      replica,
      commands: stateMachine.commands(replica),
      queries: stateMachine.queries(replica),
      snapshots: storage.snapshots,
      changes: available.configChange,
      async close() {
        await server?.close();
        await replica.close(abruptly);
        await sharedTransport?.close();
      },
    };
  }

  async #startNode(id: number, storage: Storage): Promise<Member> {
    const members = [...firstMembers, id].map((one) => [one, this.peerOf(one).addresses] as const);
    const node = await startNode({
      ...this.#sharedOptions,
      ...storage,
      machine: journal,
      id,
      dataDir: join(this.#folder, `${id}-data`),
      allowMemoryStorage: true,
      members: Object.fromEntries(members),
      // A shared endpoint is the default transport of a node.
      ...(this.combination.transport === 'shared endpoint'
        ? {}
        : { transport: this.#createTransport(id), clients: false }),
    });
    const { commands, queries, replica } = node;
    const parts = { snapshots: node.snapshots, changes: node.members.configChange };
    return { replica, commands, queries, ...parts, close: () => node.close(abruptly) };
  }

  #createStorage(id: number): Storage {
    const path = join(this.#folder, `${id}`);
    const kind = storeOf(this.combination, id);
    const logs = {
      memory: () => memoryLog(),
      file: () => fileLog(path, fileOptions),
      'shared file': () => sharedFileLog(path, fileOptions).group(),
      NVM: () => nvmLog(path, { bytes: 5 * 1024 * 1024, allowMemoryStorage: true }),
    };
    const part = snapshots(
      withInternalOptions({
        store: kind === 'memory' ? memorySnapshots() : fileSnapshots(`${path}-snapshots`),
        retainSlots: 0,
        spareSnapshots: 0,
        onProgress: (progress) => {
          if (progress.kind === 'copied') this.downloaders.add(id);
        },
      }),
    );
    return { log: logs[kind](), snapshots: part };
  }

  #tcpOptions(id: number): TcpOptions {
    return withInternalOptions({ listen: this.addressOf(id).tcp, reconnectDelayMsMax });
  }

  #createTransport(id: number): Factory<Transport, ProcessContext> {
    const { transport } = this.combination;
    const { memory, rdma: listen } = this.addressOf(id);
    if (transport === 'memory') return memoryTransport(this.#network, memory);
    if (transport === 'TLS') {
      const tls = this.#environment.credentials?.[id - 1];
      if (tls === undefined) throw new Error(`member ${id} has no TLS credentials`);
      return tcp({ ...this.#tcpOptions(id), tls });
    }
    const bulk = tcp(this.#tcpOptions(id));
    if (!transport.startsWith('RDMA')) return bulk;
    const votes = rdma(
      withInternalOptions({ listen, reconnectDelayMsMax, sharedKey: 'known to all members' }),
    );
    return transport === 'RDMA' ? votes : lanes({ votes, bulk });
  }
}
