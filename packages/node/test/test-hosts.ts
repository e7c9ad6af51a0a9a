/** Starts hosts in this process, with real files and TCP, for one test. */
import { silentLogger } from '@rsl/core';
import { onTestFinished } from 'vitest';
import type { HostedNodeOptions } from '../src/host/api.ts';
import {
  connect,
  type ConnectOptions,
  type HostOptions,
  type RslHost,
  startHost,
} from '../src/index.ts';
import { bank } from './bank.ts';
import { type BankNode, patiently, TestGroup } from './test-group.ts';

type BankOptions = Partial<HostedNodeOptions<typeof bank>>;

/** Shorter than a host's default, so that a test does not wait long for its first leader. */
const timings = { electionTimeoutMsMin: 300 };

export class TestHosts {
  /** Provides the addresses and directories, and collects the warnings. */
  readonly places: TestGroup;
  readonly ids: readonly number[];
  readonly #hosts = new Map<number, RslHost>();

  /** Starts the hosts 1 to `size`. */
  static async start(
    size: number,
    optionsOf: (id: number) => Promise<Partial<HostOptions>> = async () => ({}),
  ): Promise<TestHosts> {
    const hosts = new TestHosts(await TestGroup.create(size), size);
    for (const id of hosts.ids) await hosts.startHost(id, await optionsOf(id));
    return hosts;
  }

  private constructor(places: TestGroup, size: number) {
    this.places = places;
    this.ids = Array.from({ length: size }, (_, i) => i + 1);
    onTestFinished(async () => {
      await Promise.all([...this.#hosts.values()].map((host) => host.close({ transfer: false })));
    });
  }

  options(id: number): HostOptions {
    const { logger = silentLogger, members } = this.places.options(id, this.ids);
    const log = { segmentBytes: 256 * 1024 };
    return { id, members, dataDir: this.places.dataDir(id), log, logger };
  }

  async startHost(id: number, options: Partial<HostOptions> = {}): Promise<RslHost> {
    const host = await startHost({ ...this.options(id), ...options });
    this.#hosts.set(id, host);
    return host;
  }

  host(id: number): RslHost {
    const host = this.#hosts.get(id);
    if (host === undefined) throw new Error(`host ${id} was not started`);
    return host;
  }

  startNode(id: number, group: string, options: BankOptions = {}): Promise<BankNode> {
    return this.host(id).startNode({ group, machine: bank, timings, ...options });
  }

  node(id: number, group: string): BankNode {
    const node = this.host(id).listNodes().get(group);
    if (node === undefined) throw new Error(`host ${id} does not run ${group}`);
    return node as unknown as BankNode;
  }

  /** Creates a group on the hosts `ids`, and gives the account `alice` this balance. */
  async createGroup(group: string, amount: bigint, ids = this.ids): Promise<BankNode> {
    const members = this.places.members(...ids);
    await Promise.all(ids.map((id) => this.startNode(id, group, { members })));
    const node = this.node(ids[0] ?? 1, group);
    await node.createGroup();
    await node.commands.open('alice', patiently);
    await node.commands.deposit({ id: 'alice', amount }, patiently);
    return node;
  }

  connect(group: string, options: Partial<ConnectOptions<typeof bank>> = {}) {
    const addresses = this.ids.map((id) => this.places.address(id));
    const client = connect<typeof bank>({ addresses, group, logger: silentLogger, ...options });
    onTestFinished(() => client.close());
    return client;
  }
}
