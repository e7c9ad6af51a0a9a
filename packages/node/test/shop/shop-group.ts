/** A group whose members a test stops, and restarts with other code. */
import { setTimeout } from 'node:timers/promises';
import { patiently } from '@rsl/fixtures/node/test-group.ts';
import { expect, onTestFinished } from 'vitest';
import {
  connect,
  type NodeOptions,
  type RslClient,
  type RslError,
  type RslNode,
  silentLogger,
  startNode,
} from '../../src/index.ts';
import { digestsOf, FileHosts } from './file-hosts.ts';
import { type Edit, shopWith, type ShopMachine } from './shop.ts';

type ShopOptions = Partial<NodeOptions<ShopMachine>>;
type Caller = Pick<RslClient<ShopMachine>, 'commands'>;

const pollMs = 20;

/** Runs `test` with a group on real files, whose members have yet to start. */
export async function onFiles(
  size: number,
  options: ShopOptions,
  test: (group: ShopGroup) => Promise<void>,
): Promise<void> {
  const group = new ShopGroup(await FileHosts.reserve(size), options);
  onTestFinished(() => group.dispose());
  await test(group);
}

export class ShopGroup {
  readonly hosts: FileHosts;
  readonly ids: readonly number[];
  /** The result of each call of `add` that has been acknowledged. */
  readonly acknowledged = new Map<number, unknown>();
  /** The error that has stopped each node since its last start. */
  readonly failures = new Map<number, RslError>();
  readonly #options: ShopOptions;
  readonly #nodes = new Map<number, RslNode<ShopMachine>>();
  #client: RslClient<ShopMachine> | undefined;
  #callCount = 0;

  constructor(hosts: FileHosts, options: ShopOptions = {}) {
    this.hosts = hosts;
    this.ids = hosts.addresses.map((_, i) => i + 1);
    this.#options = options;
  }

  async dispose(): Promise<void> {
    await Promise.all([this.#client?.close(), this.stop(...this.#nodes.keys())]);
    this.hosts.dispose();
  }

  get client(): RslClient<ShopMachine> {
    this.#client ??= connect<ShopMachine>({ ...this.hosts.clientOptions(), logger: silentLogger });
    return this.#client;
  }

  async until(what: string, holds: () => Promise<boolean> | boolean): Promise<void> {
    for (let waitedMs = 0; !(await holds()); waitedMs += pollMs) {
      if (waitedMs > patiently.timeoutMs) throw new Error(`gave up waiting until ${what}`);
      await setTimeout(pollMs);
    }
  }

  node(id: number): RslNode<ShopMachine> {
    const node = this.#nodes.get(id);
    if (node === undefined) throw new Error(`node ${id} was not started`);
    return node;
  }

  async start(id: number, edit: Edit, options: ShopOptions = {}): Promise<void> {
    const node = await startNode({
      ...this.hosts.nodeOptions(id),
      machine: shopWith(edit),
      logger: silentLogger,
      heap: false,
      ...this.#options,
      ...options,
    });
    this.failures.delete(id);
    this.#nodes.set(
      id,
      node.on('error', (error) => this.failures.set(id, error)),
    );
  }

  async startAll(edit: Edit, options: ShopOptions = {}): Promise<void> {
    for (const id of this.ids) await this.start(id, edit, options);
  }

  /** Creates the group, and gives it a history in which each command has run. */
  async create(edit: Edit = {}): Promise<void> {
    await this.startAll(edit);
    await this.node(1).createGroup();
    await this.node(1).commands.stock('lamp', patiently);
    await this.addEverywhere();
  }

  async stop(...ids: readonly number[]): Promise<void> {
    await Promise.all(ids.map((id) => this.node(id).close()));
  }

  async add(caller: Caller): Promise<void> {
    const call = (this.#callCount += 1);
    this.acknowledged.set(call, await caller.commands.add(call, patiently));
  }

  /** Calls `add` through the client, and on each of the nodes. Then ends a session. */
  async addEverywhere(ids = this.ids): Promise<void> {
    await this.add(this.client);
    for (const id of ids) await this.add(this.node(id));
    await (await this.node(ids[0] as number).openSession(patiently)).close();
  }

  /** Expects a start that fails with a matching `<code>: <message>`, and that changes no file. */
  async expectRefusal(id: number, edit: Edit, reason: RegExp): Promise<RslError> {
    const before = digestsOf(this.hosts.dataDir(id));
    const error = await this.start(id, edit).then(
      () => expect.unreachable(`node ${id} has started`),
      (cause: RslError) => cause,
    );
    expect(`${error.code}: ${error.message}`).toMatch(reason);
    expect(digestsOf(this.hosts.dataDir(id))).toEqual(before);
    return error;
  }

  /** Expects that all nodes serve, have equal states, and agree with all acknowledged results. */
  async expectIntact(): Promise<void> {
    await this.addEverywhere();
    const read = (id: number) => this.node(id).queries.state(undefined, patiently);
    const states = await Promise.all(this.ids.map(read));
    for (const state of states) expect(state).toEqual(states[0]);
    const results = [...this.acknowledged.keys()].map((call) => states[0]?.results.get(call));
    expect(results).toEqual([...this.acknowledged.values()]);
    expect([...this.failures]).toEqual([]);
  }
}
