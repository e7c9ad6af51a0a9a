/** A group that has one replica in each of the child processes. */
import { join } from 'node:path';
import type { Child } from '../../child.ts';
import { freeAddresses } from '../../free-ports.ts';
import { waitFor } from '../../wait-for.ts';
import type { Replicas } from './replicas.ts';
import type { Moment } from './types.ts';

const electingMsMax = 60_000;

/** By replica id. */
export type Processes = ReadonlyMap<number, Child<Replicas>>;

export class Group {
  readonly name: string;
  readonly #processes: Processes;

  private constructor(name: string, processes: Processes) {
    this.name = name;
    this.#processes = processes;
  }

  /** Opens a replica in each process and bootstraps the group on replica `at`. */
  static async form(
    name: string,
    folder: string,
    { processes, at }: { readonly processes: Processes; readonly at: number },
  ): Promise<Group> {
    const group = new Group(name, processes);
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

  at(id: number): Child<Replicas>['rpc'] {
    const found = this.#processes.get(id);
    if (found === undefined) throw new Error(`there is no process ${id}`);
    return found.rpc;
  }

  moment(id: number): Promise<Moment> {
    return this.at(id).moment(this.name);
  }

  /** Waits until all replicas agree on a leader, and returns its id. */
  leader(): Promise<number> {
    const find = async () => {
      const moments = await Promise.all(this.ids.map((id) => this.moment(id)));
      const leaders = new Set(moments.map(({ leader }) => leader));
      return this.ids.find((id) => leaders.size === 1 && leaders.has(id));
    };
    return waitFor(`group ${this.name} to agree on a leader`, find, { timeoutMs: electingMsMax });
  }

  async close(): Promise<void> {
    await Promise.all(this.ids.map((id) => this.at(id).close(this.name)));
  }
}
