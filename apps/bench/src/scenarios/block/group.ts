/** A group that has one replica in each of the child processes. */
import { join } from 'node:path';
import type { ChildRpc } from '../../child.ts';
import { findFreeAddresses } from '../../free-ports.ts';
import { waitFor } from '../../wait-for.ts';
import type { BlockingReplicaStatus, BlockingReplicas } from './blocking-replicas.ts';

const timeoutMs = 60_000;

export type ProcessesById = ReadonlyMap<number, ChildRpc<BlockingReplicas>>;

export class MultiProcessGroup {
  readonly name: string;
  readonly #processes: ProcessesById;

  private constructor(name: string, processes: ProcessesById) {
    this.name = name;
    this.#processes = processes;
  }

  static async create(
    name: string,
    folder: string,
    processes: ProcessesById,
    creatorId: number,
  ): Promise<MultiProcessGroup> {
    const group = new MultiProcessGroup(name, processes);
    const addresses = await findFreeAddresses(processes.size);
    const members = group.ids.map((id, i) => ({ id, addresses: { tcp: addresses[i] as string } }));
    await Promise.all(group.ids.map((id) => group.rpc(id).open(name, join(folder, name), members)));
    await group.rpc(creatorId).createGroup(name, members);
    return group;
  }

  get ids(): readonly number[] {
    return [...this.#processes.keys()];
  }

  rpc(id: number): ChildRpc<BlockingReplicas>['rpc'] {
    const child = this.#processes.get(id);
    if (child === undefined) throw new Error(`no process hosts replica ${id}`);
    return child.rpc;
  }

  status(id: number): Promise<BlockingReplicaStatus> {
    return this.rpc(id).status(this.name);
  }

  waitForLeader(): Promise<number> {
    const agreedLeader = async () => {
      const statuses = await Promise.all(this.ids.map((id) => this.status(id)));
      const leaders = new Set(statuses.map(({ leader }) => leader));
      return this.ids.find((id) => leaders.size === 1 && leaders.has(id));
    };
    return waitFor(`group ${this.name} to agree on a leader`, agreedLeader, { timeoutMs });
  }

  async close(): Promise<void> {
    await Promise.all(this.ids.map((id) => this.rpc(id).close(this.name)));
  }
}
