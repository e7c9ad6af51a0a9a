/** A group that has one replica in each of the child processes. */
import { join } from 'node:path';
import type { ChildRpc } from '../../child.ts';
import { freeAddresses } from '../../free-ports.ts';
import { waitFor } from '../../wait-for.ts';
import type { BlockingReplicas } from './blocking-replicas.ts';
import type { BlockingReplicaStatus } from './types.ts';

const electingMsMax = 60_000;

/** By replica id. */
export type ProcessesById = ReadonlyMap<number, ChildRpc<BlockingReplicas>>;

export class MultiProcessGroup {
  readonly name: string;
  readonly #processes: ProcessesById;

  private constructor(name: string, processes: ProcessesById) {
    this.name = name;
    this.#processes = processes;
  }

  /** Opens a replica in each process and bootstraps the group on replica `at`. */
  static async create(
    name: string,
    folder: string,
    { processes, at }: { readonly processes: ProcessesById; readonly at: number },
  ): Promise<MultiProcessGroup> {
    const group = new MultiProcessGroup(name, processes);
    const addresses = await freeAddresses(processes.size);
    const members = group.ids.map((id, i) => ({ id, addresses: { tcp: addresses[i] as string } }));
    const opening = { members, folder: join(folder, name) };
    await Promise.all(group.ids.map((id) => group.at(id).open(name, opening)));
    await group.at(at).bootstrap(name, members);
    return group;
  }

  get ids(): readonly number[] {
    return [...this.#processes.keys()];
  }

  at(id: number): ChildRpc<BlockingReplicas>['rpc'] {
    const found = this.#processes.get(id);
    if (found === undefined) throw new Error(`there is no process ${id}`);
    return found.rpc;
  }

  status(id: number): Promise<BlockingReplicaStatus> {
    return this.at(id).status(this.name);
  }

  /** Waits until all replicas agree on a leader, and returns its id. */
  waitForLeader(): Promise<number> {
    const find = async () => {
      const moments = await Promise.all(this.ids.map((id) => this.status(id)));
      const leaders = new Set(moments.map(({ leader }) => leader));
      return this.ids.find((id) => leaders.size === 1 && leaders.has(id));
    };
    return waitFor(`group ${this.name} to agree on a leader`, find, { timeoutMs: electingMsMax });
  }

  async close(): Promise<void> {
    await Promise.all(this.ids.map((id) => this.at(id).close(this.name)));
  }
}
