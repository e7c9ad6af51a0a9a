import assert from 'node:assert/strict';
import { lanes, type Port, type ProcessContext, type Replica, startReplica } from '@rsl/core';
import type { Transport } from '@rsl/core/protocol';
import { DigestMachine, MemoryDisk, memoryLog } from '@rsl/core/testing';
import { tcp } from '@rsl/transport-tcp';
import { type RdmaOptions, rdma } from '../src/index.ts';
import { until } from './until.ts';

const ids = [1, 2, 3] as const;
const timeoutMs = 60_000;

/** What carries a replica's frames; `both`: votes over RDMA, commands over TCP. */
export type TransportChoice = 'tcp' | 'both' | 'rdma';

interface Seat {
  readonly disk: MemoryDisk;
  machine: DigestMachine;
  /** All commands since it started, in their order. */
  executed: string[];
  replica: Replica | undefined;
}

/** Three whole replicas of one group; each has its port on the device, and keeps its log. */
export class ThreeReplicas {
  readonly #options: Omit<RdmaOptions, 'listen'>;
  readonly #host: string;
  readonly #firstPort: number;
  readonly #seats = new Map<number, Seat>();

  constructor(host: string, firstPort: number, options: Omit<RdmaOptions, 'listen'>) {
    this.#host = host;
    this.#firstPort = firstPort;
    this.#options = options;
    for (const id of ids) {
      this.#seats.set(id, {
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

  #transport(id: number, carriers: TransportChoice): Port<Transport, ProcessContext> {
    const addresses = this.#addressesOf(id);
    const reconnectDelayMsMax = 200;
    const votes = rdma({ ...this.#options, listen: addresses.rdma, reconnectDelayMsMax });
    const bulk = tcp({ listen: addresses.tcp, reconnectDelayMsMax, allowPlaintext: true });
    if (carriers === 'both') return lanes({ votes, bulk });
    return carriers === 'tcp' ? bulk : votes;
  }

  async start(id: number, carriers: TransportChoice = 'rdma'): Promise<Replica> {
    const seat = this.#at(id);
    const executed: string[] = [];
    seat.executed = executed;
    seat.machine = new DigestMachine(({ commands }) => void executed.push(...commands));
    seat.replica = await startReplica({
      group: 'three',
      self: id,
      stateMachine: seat.machine,
      log: memoryLog({ disk: seat.disk }),
      transport: this.#transport(id, carriers),
      peers: this.#members.filter((member) => member.id !== id),
    });
    return seat.replica;
  }

  async bootstrap(carriers?: TransportChoice): Promise<void> {
    await Promise.all(ids.map((id) => this.start(id, carriers)));
    await this.#running[0]?.bootstrap(this.#members);
  }

  /** Every replica that runs proposes so many commands at once. */
  async proposeOnAll(commands: number): Promise<void> {
    const command = Buffer.from('a command');
    const proposed = this.#running.flatMap((replica) =>
      Array.from({ length: commands }, () => replica.propose(command, { timeoutMs })),
    );
    await Promise.all(proposed);
  }

  async stop(id: number): Promise<void> {
    const seat = this.#at(id);
    await seat.replica?.close();
    seat.replica = undefined;
  }

  replica(id: number): Replica {
    const { replica } = this.#at(id);
    assert.ok(replica !== undefined, `replica ${id} runs`);
    return replica;
  }

  /** A replica has executed what another one has by now. */
  async waitForCatchUp(id: number, other: number): Promise<void> {
    const { length } = this.executedBy(other);
    await until(`replica ${id} has caught up`, () => this.executedBy(id).length >= length);
  }

  /** What a replica has executed since it started; its log begins with the first command. */
  executedBy(id: number): readonly string[] {
    return this.#at(id).executed;
  }

  async waitForLeader(): Promise<number> {
    let leader: number | undefined;
    await until('a leader', () => {
      leader = ids.find((id) => this.#at(id).replica?.status().state === 'leader');
      return leader !== undefined;
    });
    return leader ?? 0;
  }

  /** All that run have executed the same, and as many slots. */
  async waitForConvergence(): Promise<void> {
    const digests = (): readonly number[] =>
      ids
        .filter((id) => this.#at(id).replica !== undefined)
        .map((id) => this.#at(id).machine.digest);
    await until('all are equal', () => new Set(digests()).size === 1);
  }

  async close(): Promise<void> {
    await Promise.all(ids.map((id) => this.stop(id)));
  }

  get #running(): readonly Replica[] {
    return ids.flatMap((id) => this.#at(id).replica ?? []);
  }

  #at(id: number): Seat {
    const seat = this.#seats.get(id);
    assert.ok(seat !== undefined);
    return seat;
  }
}

/** They elect, serve, lose their leader, go on, and take it back. */
export async function runFailoverScenario(
  replicas: ThreeReplicas,
  say: (step: string) => void = () => {},
): Promise<void> {
  try {
    await replicas.bootstrap();
    say('formed a group');
    await replicas.proposeOnAll(50);
    say('served');
    await replicas.waitForConvergence();
    const first = await replicas.waitForLeader();
    await replicas.stop(first);
    say(`replica ${first}, which led, has gone`);
    await replicas.proposeOnAll(50);
    say(`replica ${await replicas.waitForLeader()} leads, and serves`);
    await replicas.start(first);
    await replicas.proposeOnAll(10);
    await replicas.waitForConvergence();
    say(`replica ${first} is back, and has caught up`);
  } finally {
    await replicas.close();
  }
}
