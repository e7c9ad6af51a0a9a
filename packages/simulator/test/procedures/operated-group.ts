/** Whole nodes on simulated hosts, which a test operates step by step through the public API. */
import { silentLogger } from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import { connect, defineMachine, type NodeOptions, type RslNode, startNode } from '@rsl/node';
import { SeededRandom } from '@rsl/testing';
import { expect } from 'vitest';
import { dataDir } from '../../src/nodes/data-directory.ts';
import { Host, type HostProcess } from '../../src/system/host.ts';
import { SimNetwork } from '../../src/system/network.ts';
import { withSimulatedSystem } from '../../src/system/system-calls.ts';
import { SimWorld } from '../../src/system/world.ts';

export const counter = defineMachine({
  state: () => ({ total: 0 }),
  commands: { add: (state) => (state.total += 1) },
  queries: { total: (state) => state.total },
});

type Node = RslNode<typeof counter>;
type Options = Partial<NodeOptions<typeof counter>>;

export const three = [1, 2, 3];
/** On loopback addresses, a node needs no copy of its machine's code. */
const ipOf = (id: number): string => `127.0.1.${id}`;
export const addressesOf = (...ids: number[]): Record<number, string> =>
  Object.fromEntries(ids.map((id) => [id, `${ipOf(id)}:7000`]));

const stepMsMax = 30_000;

/** Runs `test` on a group of nodes 1, 2 and 3, which node 1 leads. */
export const withGroup = (test: (group: OperatedGroup) => Promise<void>, options: Options = {}) =>
  withSimulatedSystem(async () => {
    const group = new OperatedGroup(options);
    await group.create(three);
    await group.on(1, (node) => node.transferLeadership(1));
    await group.expectServing(three);
    await test(group);
  });

export class OperatedGroup {
  readonly #world = new SimWorld();
  readonly #random = new SeededRandom(1);
  readonly #network = new SimNetwork(this.#world, this.#random.fork('network'));
  readonly #hosts = new Map<number, Host>();
  readonly #running = new Map<number, { readonly node: Node; readonly process: HostProcess }>();
  readonly #options: Options;
  /** The ID of the node for each `retired` event. */
  readonly retired: number[] = [];
  /** The number of acknowledged commands. */
  total = 0;

  constructor(options: Options) {
    this.#options = options;
  }

  host(id: number): Host {
    const host =
      this.#hosts.get(id) ?? new Host(this.#network, ipOf(id), this.#random.fork(`${id}`));
    this.#hosts.set(id, host);
    return host;
  }

  async create(ids: number[]): Promise<void> {
    for (const id of ids) await this.start(id, ids);
    await this.on(ids[0] as number, (node) => node.createGroup());
  }

  async start(id: number, listed = three, options: Options = {}): Promise<void> {
    const host = this.host(id);
    const process = host.spawn();
    const start = () =>
      startNode({
        machine: counter,
        id,
        members: addressesOf(id, ...listed),
        dataDir,
        log: { segmentBytes: 64 * 1024 },
        snapshots: { keep: 1, retainSlots: 0 },
        timings: withInternalOptions({ tickMs: 50, heartbeatMs: 200, electionTimeoutMsMin: 800 }),
        logger: silentLogger,
        reports: false,
        clock: process,
        random: host.random,
        ...this.#options,
        ...options,
      });
    const node = await this.finish(process.call(start));
    process.enter(() => node.on('retired', () => this.retired.push(id)).on('error', () => {}));
    this.#running.set(id, { node, process });
  }

  kill(...ids: number[]): void {
    for (const id of ids) this.#running.get(id)?.process.kill();
  }

  wipe(...ids: number[]): void {
    this.kill(...ids);
    for (const id of ids) this.host(id).disk.erase(dataDir);
  }

  /** Loses all packets between host `id` and the hosts that exist, until `heal`. */
  cutOff(id: number): void {
    const host = this.host(id);
    for (const other of this.#hosts.values()) {
      if (other === host) continue;
      this.#network.link(host, other).cutUntilMs = Infinity;
      this.#network.link(other, host).cutUntilMs = Infinity;
    }
  }

  heal(): void {
    this.#network.healLinks();
  }

  /** Begins a call on a node. It proceeds only while the test awaits another method. */
  begin<T>(id: number, call: (node: Node) => T | Promise<T>): Promise<T> {
    const running = this.#running.get(id);
    if (running === undefined) throw new Error(`node ${id} was not started`);
    return running.process.call(() => call(running.node));
  }

  on<T>(id: number, call: (node: Node) => T | Promise<T>): Promise<T> {
    return this.finish(this.begin(id, call));
  }

  /** Runs a program in a new process on host `id`. */
  run<T>(id: number, program: () => Promise<T>): Promise<T> {
    return this.finish(this.host(id).spawn().call(program));
  }

  async finish<T>(work: Promise<T>): Promise<T> {
    let isSettled = false;
    const settle = (): void => {
      isSettled = true;
      this.#world.stop();
    };
    work.then(settle, settle);
    await this.pass(stepMsMax);
    if (!isSettled) throw new Error(`a step did not end in ${stepMsMax} ms of simulated time`);
    return work;
  }

  pass(ms: number): Promise<void> {
    return this.#world.run(this.#world.nowMs + ms);
  }

  /** Starts a client on host `id`, and returns a function that sends one command through it. */
  connect(id: number, ids = three): () => Promise<number> {
    const host = this.host(id);
    const process = host.spawn();
    const addresses = Object.values(addressesOf(...ids));
    const options = { addresses, logger: silentLogger, clock: process, random: host.random };
    const client = process.enter(() => connect<typeof counter>(options));
    return () => this.finish(process.call(() => client.commands.add()));
  }

  /** Executes commands, and makes the nodes replace their logs with a snapshot. */
  async truncate(ids: number[]): Promise<void> {
    await this.expectServing(ids);
    for (const id of ids) await this.on(id, (node) => node.snapshots.saveNow());
    await this.pass(1_000);
  }

  /** Checks that each node executes a command, on a state that has every earlier command. */
  async expectServing(ids: number[]): Promise<void> {
    for (const id of ids) {
      const timeoutMs = 20_000;
      const read = await this.on(id, (node) => node.queries.total(undefined, { timeoutMs }));
      expect(read).toBe(this.total);
      this.total += 1;
      expect(await this.on(id, (node) => node.commands.add())).toBe(this.total);
    }
  }

  /** Checks that exactly `ids` are members, for longer than a removed node takes to retire. */
  async expectMembers(ids: number[], observers: number[] = []): Promise<void> {
    await this.pass(3_000);
    await this.expectServing(ids);
    for (const id of ids) {
      const { members, store } = await this.on(id, (node) => node.status());
      expect(members.map((member) => member.id)).toEqual(ids);
      const role = observers.includes(id) ? 'observer' : 'voter';
      expect(members.find((member) => member.id === id)).toMatchObject({ store, role });
    }
    const { health } = await this.on(ids[0] as number, (node) => node.status());
    expect(health.kind, health.message).toBe('healthy');
  }
}
