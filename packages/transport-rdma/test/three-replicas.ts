/** A group of three replicas in this process, and a failover scenario for it. */
import assert from 'node:assert/strict';
import { type Factory, lanes, type Replica, startReplica } from '@rsl/core';
import type { ProcessContext, Transport } from '@rsl/core/protocol';
import { withInternalOptions } from '@rsl/core/internal';
import { DigestMachine, MemoryDisk, memoryLog } from '@rsl/testing';
import { tcp } from '@rsl/transport-tcp';
import { type RdmaOptions, rdma } from '../src/index.ts';
import { until } from './until.ts';

const ids = [1, 2, 3] as const;
const timeoutMs = 60_000;

/** With `both`, the votes lane uses RDMA and the bulk lane uses TCP. */
export type TransportChoice = 'tcp' | 'both' | 'rdma';

interface ReplicaNode {
  readonly disk: MemoryDisk;
  machine: DigestMachine;
  /** The commands executed since the replica last started, in order. */
  executed: string[];
  replica: Replica | undefined;
}

/** Each replica has a fixed port, and an in-memory log that survives restarts. */
export class ThreeReplicas {
  readonly #options: Omit<RdmaOptions, 'listen'>;
  readonly #host: string;
  readonly #firstPort: number;
  readonly #nodes = new Map<number, ReplicaNode>();

  constructor(host: string, firstPort: number, options: Omit<RdmaOptions, 'listen'>) {
    this.#host = host;
    this.#firstPort = firstPort;
    this.#options = options;
    for (const id of ids) {
      this.#nodes.set(id, {
        disk: new MemoryDisk(),
        machine: new DigestMachine(),
        executed: [],
        replica: undefined,
      });
    }
  }

  get #members(): readonly { id: number; addresses: { rdma: string; tcp: string } }[] {
    return ids.map((id) => ({ id, addresses: this.#addressesOf(id) }));
  }

  #addressesOf(id: number): { rdma: string; tcp: string } {
    const port = this.#firstPort + id;
    return { rdma: `${this.#host}:${port}`, tcp: `${this.#host}:${port + ids.length}` };
  }

  #createTransport(id: number, choice: TransportChoice): Factory<Transport, ProcessContext> {
    const addresses = this.#addressesOf(id);
    const reconnectDelayMsMax = 200;
    const votes = rdma(
      withInternalOptions({ ...this.#options, listen: addresses.rdma, reconnectDelayMsMax }),
    );
    const bulk = tcp(
      withInternalOptions({ listen: addresses.tcp, reconnectDelayMsMax, allowPlaintext: true }),
    );
    if (choice === 'both') return lanes({ votes, bulk });
    return choice === 'tcp' ? bulk : votes;
  }

  async start(id: number, choice: TransportChoice = 'rdma'): Promise<Replica> {
    const node = this.#node(id);
    const executed: string[] = [];
    node.executed = executed;
    node.machine = new DigestMachine(({ commands }) => void executed.push(...commands));
    node.replica = await startReplica({
      group: 'three',
      self: id,
      stateMachine: node.machine,
      log: memoryLog({ disk: node.disk }),
      transport: this.#createTransport(id, choice),
      peers: this.#members.filter((member) => member.id !== id),
    });
    return node.replica;
  }

  async createGroup(choice?: TransportChoice): Promise<void> {
    await Promise.all(ids.map((id) => this.start(id, choice)));
    await this.#running[0]?.createGroup(this.#members);
  }

  /** Proposes this many commands concurrently on every running replica. */
  async proposeOnAll(commands: number): Promise<void> {
    const command = Buffer.from('a command');
    const proposed = this.#running.flatMap((replica) =>
      Array.from({ length: commands }, () => replica.propose(command, { timeoutMs })),
    );
    await Promise.all(proposed);
  }

  async stop(id: number): Promise<void> {
    const node = this.#node(id);
    await node.replica?.close({ transfer: false });
    node.replica = undefined;
  }

  replica(id: number): Replica {
    const { replica } = this.#node(id);
    assert.ok(replica !== undefined, `replica ${id} is running`);
    return replica;
  }

  /** Waits until replica `id` has executed as many commands as `other` had at this call. */
  async waitForCatchUp(id: number, other: number): Promise<void> {
    const { length } = this.executedBy(other);
    await until(`replica ${id} has caught up`, () => this.executedBy(id).length >= length);
  }

  /** The log is never compacted, so a restarted replica executes it from the first command. */
  executedBy(id: number): readonly string[] {
    return this.#node(id).executed;
  }

  async waitForLeader(): Promise<number> {
    let leader: number | undefined;
    await until('there is a leader', () => {
      leader = ids.find((id) => this.#node(id).replica?.status().state === 'leader');
      return leader !== undefined;
    });
    return leader ?? 0;
  }

  /** Waits until all running replicas have the same state digest. */
  async waitForConvergence(): Promise<void> {
    const digests = (): readonly number[] =>
      ids
        .filter((id) => this.#node(id).replica !== undefined)
        .map((id) => this.#node(id).machine.digest);
    await until('all digests are equal', () => new Set(digests()).size === 1);
  }

  async close(): Promise<void> {
    await Promise.all(ids.map((id) => this.stop(id)));
  }

  get #running(): readonly Replica[] {
    return ids.flatMap((id) => this.#node(id).replica ?? []);
  }

  #node(id: number): ReplicaNode {
    const node = this.#nodes.get(id);
    assert.ok(node !== undefined);
    return node;
  }
}

/** Creates the group, stops its leader, and restarts it, with commands in each phase. */
export async function runFailoverScenario(
  replicas: ThreeReplicas,
  onStep: (step: string) => void = () => {},
): Promise<void> {
  try {
    await replicas.createGroup();
    onStep('created');
    await replicas.proposeOnAll(50);
    onStep('executed commands');
    await replicas.waitForConvergence();
    const oldLeader = await replicas.waitForLeader();
    await replicas.stop(oldLeader);
    onStep(`stopped the leader, replica ${oldLeader}`);
    await replicas.proposeOnAll(50);
    onStep(`executed commands under the new leader, replica ${await replicas.waitForLeader()}`);
    await replicas.start(oldLeader);
    await replicas.proposeOnAll(10);
    await replicas.waitForConvergence();
    onStep(`replica ${oldLeader} restarted and caught up`);
  } finally {
    await replicas.close();
  }
}
