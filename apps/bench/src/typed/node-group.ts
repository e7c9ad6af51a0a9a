/** A group of `startNode` processes on this machine, and a client process that connects to it. */
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { ChildRpc } from '../child.ts';
import type { CoresUsed } from '../cpu-usage.ts';
import { findFreeAddresses } from '../free-ports.ts';
import { waitFor } from '../wait-for.ts';
import type { Measurement, Workload } from '../workload.ts';
import type { ClientProcess, NodeProcess, ProcessSetup } from './processes.ts';

export type LoadMeasurement = Measurement & CoresUsed;

export async function createSetups(workload: Workload, directory: string): Promise<ProcessSetup[]> {
  const addresses = await findFreeAddresses(workload.replicas);
  const members = Object.fromEntries(addresses.map((address, i) => [i + 1, address]));
  const ids = Object.keys(members).map(Number);
  return ids.map((id) => ({ id, members, dataDir: join(directory, `${id}`), workload }));
}

export class NodeGroup {
  readonly nodes: readonly ChildRpc<NodeProcess>[];
  readonly client: ChildRpc<ClientProcess>;
  readonly #api: 'bytes' | 'typed';

  /** `nodeFlags` are the flags of Node.js, as in `ChildOptions`. */
  constructor(api: 'bytes' | 'typed', setups: readonly ProcessSetup[], nodeFlags?: string[]) {
    const options = nodeFlags && { nodeFlags };
    this.#api = api;
    this.nodes = setups.map((setup) => new ChildRpc(`${api}-node`, { ...options, setup }));
    this.client = new ChildRpc(`${api}-client`, { ...options, setup: setups[0] as ProcessSetup });
  }

  findLeader(): Promise<ChildRpc<NodeProcess>> {
    return waitFor('a leader', async () => {
      const areLeaders = await Promise.all(this.nodes.map(({ rpc }) => rpc.isLeader()));
      return this.nodes[areLeaders.indexOf(true)];
    });
  }

  /** Runs a load for `ms`. The commands come from the leader's process or from the client's. */
  async measure(load: 'leader' | 'client' | 'queries', ms: number): Promise<LoadMeasurement> {
    const leader = await this.findLeader();
    const nodes = [leader, ...this.nodes.filter((node) => node !== leader)];
    await Promise.all(nodes.map(({ rpc }) => rpc.resetCpu()));
    const { rpc: source } = load === 'leader' ? leader : this.client;
    const measurement = await (load === 'queries'
      ? this.client.rpc.measureQueries(ms)
      : source.measureWrites(ms));
    const cpuMs = await Promise.all(nodes.map(({ rpc }) => rpc.cpuMs()));
    return {
      ...measurement,
      replicaCores: cpuMs.map((used) => used / measurement.ms),
      clientCores: load === 'leader' ? undefined : measurement.cores,
    };
  }

  /** Checks each node's state against the acknowledged commands. Returns a message per mismatch. */
  async findStateMismatches(): Promise<string[]> {
    const callers = [...this.nodes, this.client];
    const totals = await Promise.all(callers.map(({ rpc }) => rpc.acknowledgedTotals()));
    const expected = new Map<string, number>();
    for (const [name, total] of totals.flat())
      expected.set(name, (expected.get(name) ?? 0) + total);
    const states = await Promise.all(this.nodes.map(({ rpc }) => rpc.state()));
    return states.flatMap(({ checksum, totals: actual }, i) =>
      isDeepStrictEqual(actual, expected) && checksum === states[0]?.checksum
        ? []
        : `node ${i + 1} of the ${this.#api} group has a wrong state`,
    );
  }

  async kill(): Promise<void> {
    await Promise.all([this.client, ...this.nodes].map((child) => child.kill()));
  }
}
