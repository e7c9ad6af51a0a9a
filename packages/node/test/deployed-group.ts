/** Three members with both parts, in simulated time, that keep their releases in memory. */
import { machineCalls, serveClients, connectClient, type ClientServer } from '@rsl/client';
import { type ConfigChange, configChange } from '@rsl/config-change';
import { type Replica, type ReplicaStatus, silentLogger, startReplica } from '@rsl/core';
import { startReplicaWithInProcessWorker } from '@rsl/core/internal';
import { type Machine, machineCodec, type MachineInstance } from '@rsl/machine';
import { definitionOf, withCopies } from '@rsl/machine/internal';
import { type Snapshots, snapshots } from '@rsl/snapshot';
import {
  MemoryClientNetwork,
  MemoryDisk,
  memoryLog,
  MemoryNetwork,
  memorySnapshots,
  memoryTransport,
  SeededRandom,
} from '@rsl/testing';
import { onTestFinished } from 'vitest';
import { clock, until } from '../../core/test/cluster.ts';

export type Calls = Record<string, (args?: unknown) => Promise<unknown>>;

interface Member {
  readonly replica: Replica;
  readonly instance: MachineInstance;
  readonly server: ClientServer;
  readonly changes: ConfigChange;
  readonly snapshots: Snapshots;
  readonly commands: Calls;
  readonly queries: Calls;
}

const createDisks = () => ({
  log: new MemoryDisk(),
  snapshots: memorySnapshots(),
  copies: new Set<string>(),
});
const addressOf = (id: number) => ({ id, addresses: { memory: `m${id}`, client: `c${id}` } });

export class DeployedGroup<Name extends string> {
  readonly ids = [1, 2, 3];
  readonly disks = new Map(this.ids.map((id) => [id, createDisks()]));
  readonly #members = new Map<number, Member>();
  readonly #releases: Record<Name, Machine>;
  readonly #usesWorker: boolean;
  readonly #network = new MemoryNetwork();
  readonly #clientNetwork = new MemoryClientNetwork();
  readonly #random = new SeededRandom(1);
  skip: number[] = [];
  /** The messages that the members have logged as errors. */
  readonly errors: string[] = [];

  /** Each release has its name as its ID. */
  constructor(releases: Record<Name, Machine>, { usesWorker = false } = {}) {
    this.#releases = releases;
    this.#usesWorker = usesWorker;
    onTestFinished(() => this.stop(...this.#members.keys()));
  }

  async create(release: Name): Promise<this> {
    for (const id of this.ids) await this.start(id, release);
    await this.member(1).replica.createGroup(this.ids.map(addressOf));
    await this.untilActive(release);
    return this;
  }

  async start(id: number, own: Name): Promise<void> {
    const disks = this.disks.get(id) ?? createDisks();
    this.disks.set(id, disks);
    const ids = [...new Set([own, ...disks.copies])];
    const loaded = new Map(
      ids.map((name) => {
        const definition = definitionOf(this.#releases[name as Name]);
        return [name, { definition, isCopy: false }];
      }),
    );
    const store = async (): Promise<void> => void disks.copies.add(own);
    const copies = { own, ids, load: (name: string) => loaded.get(name), store };
    const instance = withCopies(this.#releases[own], copies).create({ checks: false });
    const changes = configChange({ renewsLostStores: true });
    const saves = snapshots({ store: disks.snapshots });
    const error = (_: object, message: string): void => void this.errors.push(message);
    const common = { stateMachine: instance, clock, logger: { ...silentLogger, error } };
    const replica = await (this.#usesWorker ? startReplicaWithInProcessWorker : startReplica)({
      ...common,
      group: 'deployed',
      self: id,
      random: this.#random,
      log: memoryLog({ disk: disks.log }),
      transport: memoryTransport(this.#network, `m${id}`),
      peers: this.ids.filter((other) => other !== id).map(addressOf),
      snapshots: saves,
      configChange: changes,
      skip: this.skip,
    });
    replica.on('error', () => {}); // Tests read the reason for a stop from the status.
    const listen = this.#clientNetwork.listener(`c${id}`);
    const server = await serveClients(replica, { ...common, listen });
    const commands = instance.commands(replica) as Calls;
    const queries = instance.queries(replica) as Calls;
    this.#members.set(id, {
      replica: replica as never,
      instance,
      server,
      changes,
      snapshots: saves,
      commands,
      queries,
    });
  }

  async stop(...ids: readonly number[]): Promise<void> {
    const members = ids.map((id) => this.member(id));
    for (const id of ids) this.#members.delete(id);
    await Promise.all(
      members.flatMap((m) => [m.server.close(), m.replica.close({ transfer: false })]),
    );
  }

  async restart(id: number, release: Name): Promise<void> {
    await this.stop(id);
    await this.start(id, release);
  }

  async deploy(release: Name): Promise<void> {
    for (const id of this.ids) await this.restart(id, release);
  }

  async loseDisk(id: number): Promise<void> {
    await this.stop(id);
    this.disks.set(id, createDisks());
  }

  member(id: number): Member {
    const member = this.#members.get(id);
    if (member === undefined) throw new Error(`member ${id} is not running`);
    return member;
  }

  status(id: number): ReplicaStatus {
    return this.member(id).replica.status();
  }

  untilActive(release: Name, ids = [...this.#members.keys()]): Promise<void> {
    return until(`members ${ids.join(' ')} to run ${release}`, () =>
      ids.map((id) => this.status(id).release).every((s) => s?.active === release && !s.missing),
    );
  }

  connect(ids = this.ids): { readonly commands: Calls; readonly queries: Calls } {
    const client = connectClient({
      group: 'deployed',
      addresses: ids.map((id) => `c${id}`),
      connector: this.#clientNetwork.connector(clock),
      codec: machineCodec(),
      clock,
      random: this.#random,
      logger: silentLogger,
    });
    onTestFinished(() => client.close());
    return machineCalls(client as never) as never;
  }
}
