/**
 * `rsl-bench --api typed`: measures calls to a state machine built with `defineMachine`, both from
 * the leader's process and from a remote client. For comparison, it measures a second group whose
 * commands are raw bytes. Each kind of call is a separate *load*, and loads run one at a time.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { ChildRpc } from '../child.ts';
import { findFreeAddresses } from '../free-ports.ts';
import type { profilerFunctions } from '../processes/profiler.ts';
import { type RunOptions, withTempDir } from '../run.ts';
import { waitFor } from '../wait-for.ts';
import type { Measurement, Workload } from '../workload.ts';
import type { BytesNode, ProcessSetup, TypedClient, TypedNode } from './processes.ts';
import {
  type ByLoad,
  type LoadName,
  typedLoadNames,
  summarizeTypedRuns,
  type TypedSummary,
} from './summary.ts';

export function measureTypedApi(options: RunOptions): Promise<TypedSummary> {
  const { directory, profile, workload } = options;
  return withTempDir(directory, async (tempDir) => {
    const groups = new Groups(
      await createSetups(workload, join(tempDir, 'bytes')),
      await createSetups(workload, join(tempDir, 'typed')),
    );
    try {
      // The warm-up and profiling runs contribute errors to the report, but no timings.
      const unmeasured = Object.values(await groups.run(workload.warmUpMs / typedLoadNames.length));
      const runs = [];
      for (let i = 0; i < options.runs; i += 1) runs.push(await groups.run(workload.measureMs));
      if (profile !== undefined)
        unmeasured.push(...(await groups.profile(profile, workload.measureMs)));
      const stateErrors = (await groups.findStateMismatches()).map((firstError) => ({
        errors: 1,
        firstError,
      }));
      return summarizeTypedRuns(workload, runs, [...unmeasured, ...stateErrors]);
    } finally {
      await groups.kill();
    }
  });
}

async function createSetups(workload: Workload, directory: string): Promise<ProcessSetup[]> {
  const addresses = await findFreeAddresses(workload.replicas);
  const members = Object.fromEntries(addresses.map((address, i) => [i + 1, address]));
  const ids = Object.keys(members).map(Number);
  return ids.map((id) => ({ id, members, dataDir: join(directory, `${id}`), workload }));
}

/**
 * The raw-bytes group, the typed group and the remote client. Each node runs in a separate process,
 * so that one group's workload cannot deoptimize code that the other group uses.
 */
class Groups {
  readonly #bytesNodes: readonly ChildRpc<BytesNode>[];
  readonly #typedNodes: readonly ChildRpc<TypedNode>[];
  readonly #client: ChildRpc<TypedClient>;
  /** The number of commands that the raw-bytes group has acknowledged. */
  #rawCommandCount = 0;

  constructor(bytesSetups: readonly ProcessSetup[], typedSetups: readonly ProcessSetup[]) {
    this.#bytesNodes = bytesSetups.map((setup) => new ChildRpc('bytes-node', { setup }));
    this.#typedNodes = typedSetups.map((setup) => new ChildRpc('typed-node', { setup }));
    this.#client = new ChildRpc('typed-client', { setup: typedSetups[0] as ProcessSetup });
  }

  /** Runs each load for `ms`. */
  async run(ms: number): Promise<ByLoad<Measurement>> {
    const entries = [];
    for (const name of typedLoadNames) entries.push([name, await this.#measure(name, ms)]);
    return Object.fromEntries(entries) as ByLoad<Measurement>;
  }

  async #measure(name: LoadName, ms: number): Promise<Measurement> {
    if (name === 'remoteWrites') return this.#client.rpc.measureWrites(ms);
    if (name === 'remoteQueries') return this.#client.rpc.measureQueries(ms);
    if (name === 'typed') return (await findLeader(this.#typedNodes)).rpc.measure(ms);
    const measurement = await (await findLeader(this.#bytesNodes)).rpc.measure(ms);
    this.#rawCommandCount += measurement.completed;
    return measurement;
  }

  /** Runs each load once more, and writes a CPU profile of each process that takes part in it. */
  async profile(directory: string, ms: number): Promise<Measurement[]> {
    mkdirSync(directory, { recursive: true });
    const measurements = [];
    for (const name of typedLoadNames) {
      const nodes = name === 'bytes' ? this.#bytesNodes : this.#typedNodes;
      const leader = await findLeader<NodeProcess>(nodes);
      const roles = new Map<string, { readonly rpc: typeof profilerFunctions }>(
        nodes.map((node, i) => [node === leader ? 'leader' : `follower-${i + 1}`, node]),
      );
      if (name.startsWith('remote')) roles.set('client', this.#client);
      for (const { rpc } of roles.values()) await rpc.beginProfile();
      measurements.push(await this.#measure(name, ms));
      for (const [role, { rpc }] of roles)
        await rpc.endProfile(join(directory, `${name}-${role}.cpuprofile`));
    }
    return measurements;
  }

  /** Checks each node's state against the acknowledged commands. Returns a message per mismatch. */
  async findStateMismatches(): Promise<string[]> {
    const problems = [];
    const callers = [...this.#typedNodes, this.#client];
    const balancesPerCaller = await Promise.all(callers.map(({ rpc }) => rpc.expectedBalances()));
    const balances = new Map(balancesPerCaller.flat());
    for (const [i, { rpc }] of this.#typedNodes.entries()) {
      if (!isDeepStrictEqual(await rpc.state(), balances))
        problems.push(`node ${i + 1} of the typed group has wrong balances`);
    }
    const states = await Promise.all(this.#bytesNodes.map(({ rpc }) => rpc.state()));
    for (const [i, { checksum, commandCount }] of states.entries()) {
      if (commandCount !== this.#rawCommandCount || checksum !== states[0]?.checksum)
        problems.push(`node ${i + 1} of the raw-bytes group has a wrong state`);
    }
    return problems;
  }

  async kill(): Promise<void> {
    const children = [this.#client, ...this.#typedNodes, ...this.#bytesNodes];
    await Promise.all(children.map((child) => child.kill()));
  }
}

interface NodeProcess {
  readonly rpc: { isLeader(): Promise<boolean> };
}

const findLeader = <T extends NodeProcess>(nodes: readonly T[]): Promise<T> =>
  waitFor('a leader', async () => {
    const areLeaders = await Promise.all(nodes.map(({ rpc }) => rpc.isLeader()));
    return nodes[areLeaders.indexOf(true)];
  });
