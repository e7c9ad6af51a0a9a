/** A group of `startNode` processes on this machine, and a client process that connects to it. */
import { isDeepStrictEqual } from 'node:util';
import type { ChildRpc } from '../child.ts';
import type { CoresUsed, ThreadCores } from '../cpu-usage.ts';
import { findFreeAddresses } from '../free-ports.ts';
import { ProcessGroup } from '../process-group.ts';
import { resetCpuOf, threadCoresOf } from '../processes/probe.ts';
import { type Trace, traceRun } from '../stages/breakdown.ts';
import type { Testbed } from '../testbed.ts';
import type { Measurement, Workload } from '../workload.ts';
import type { OptionsKind } from './callers.ts';
import type { ClientProcess, NodeProcess } from './processes.ts';

export type LoadMeasurement = Measurement & CoresUsed & { readonly threadCores: ThreadCores };

type Load = 'leader' | 'client' | 'queries';

interface NodeGroupOptions {
  readonly api: 'bytes' | 'typed';
  readonly workload: Workload;
}

export class NodeGroup {
  readonly nodes: ProcessGroup<NodeProcess>;
  readonly client: ChildRpc<ClientProcess>;
  readonly #api: NodeGroupOptions['api'];

  private constructor(testbed: Testbed, addresses: readonly string[], options: NodeGroupOptions) {
    const { api, workload } = options;
    this.#api = api;
    this.nodes = new ProcessGroup(testbed, `${api}-node`, addresses, { setup: { workload } });
    this.client = testbed.start(`${api}-client`, { setup: { addresses, workload } });
  }

  static async start(testbed: Testbed, options: NodeGroupOptions): Promise<NodeGroup> {
    return new NodeGroup(testbed, await findFreeAddresses(options.workload.replicas), options);
  }

  /** Runs a load for `ms`. The commands come from the leader's process or from the client's. */
  async measure(load: Load, ms: number, options: OptionsKind = 'none'): Promise<LoadMeasurement> {
    const roles = await this.nodes.findRoles();
    const probes = Object.values(roles).map(({ probe }) => probe);
    const processes = load === 'leader' ? roles : { ...roles, client: this.client };
    await resetCpuOf(processes);
    const { rpc: source } = load === 'leader' ? roles.leader : this.client;
    const measurement = await (load === 'queries'
      ? this.client.rpc.measureQueries(ms)
      : source.measureWrites(ms, options));
    const cpuMs = await Promise.all(probes.map((probe) => probe.cpuMs()));
    return {
      ...measurement,
      replicaCores: cpuMs.map((used) => used / measurement.ms),
      clientCores: load === 'leader' ? undefined : measurement.cores,
      threadCores: await threadCoresOf(processes),
    };
  }

  trace(load: Load, ms: number): Promise<Trace> {
    return traceRun([...this.nodes.running, this.client], ms, (runMs) => this.measure(load, runMs));
  }

  /** Checks each node's state against the acknowledged commands. Returns a message per mismatch. */
  async findStateMismatches(): Promise<string[]> {
    const callers = [...this.nodes.running, this.client];
    const totals = await Promise.all(callers.map(({ rpc }) => rpc.acknowledgedTotals()));
    const expected = new Map<string, number>();
    for (const [name, total] of totals.flat())
      expected.set(name, (expected.get(name) ?? 0) + total);
    const states = await this.nodes.callAll(({ rpc }) => rpc.state());
    return states.flatMap(({ checksum, totals: actual }, i) =>
      isDeepStrictEqual(actual, expected) && checksum === states[0]?.checksum
        ? []
        : `node ${i + 1} of the ${this.#api} group has a wrong state`,
    );
  }
}
