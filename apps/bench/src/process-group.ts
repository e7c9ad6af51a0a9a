/** A replicated group on this machine, with one child process for each member. */
import { mkdirSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import type { ChildOptions, ChildRpc } from './child.ts';
import type { Testbed } from './testbed.ts';
import { waitFor } from './wait-for.ts';

/** The address of each member, by ID. */
export type Members = Readonly<Record<number, string>>;

/** What a member's process receives, in addition to the `setup` of its group. */
export interface MemberSetup {
  readonly id: number;
  readonly members: Members;
  /** A directory that only this member uses. It is kept across restarts. */
  readonly dataDir: string;
}

interface MemberFunctions {
  /** The ID of the leader that the member knows of. */
  leader(): number | undefined | Promise<number | undefined>;
}

interface GroupOptions extends ChildOptions {
  /** The `launcher` of each member, in order of ID. */
  readonly launchers?: readonly (readonly string[])[];
}

export type Member<F extends object> = ChildRpc<F> & { readonly id: number };

/** Assigns the IDs, which count from 1. */
const membersOf = (addresses: readonly string[]): Members =>
  Object.fromEntries(addresses.map((address, i) => [i + 1, address]));

export class ProcessGroup<F extends MemberFunctions> {
  readonly members: Record<number, string>;
  readonly #testbed: Testbed;
  readonly #role: string;
  readonly #options: GroupOptions;
  readonly #directory: string;
  readonly #processes = new Map<number, Member<F>>();

  /** Starts a process for each address. */
  constructor(testbed: Testbed, role: string, addresses: readonly string[], options: GroupOptions) {
    this.members = membersOf(addresses);
    this.#testbed = testbed;
    this.#role = role;
    this.#options = options;
    this.#directory = mkdtempSync(join(testbed.directory, `${role}-`));
    for (let id = 1; id <= addresses.length; id += 1) this.start(id);
  }

  /** Starts the process of a member that was killed, or was just added to `members`. */
  start(id: number): Member<F> {
    const dataDir = join(this.#directory, `${id}`);
    mkdirSync(dataDir, { recursive: true });
    const setup = { ...this.#options.setup, id, members: this.members, dataDir };
    const launcher = this.#options.launchers?.[id - 1] ?? [];
    const child = this.#testbed.start<F>(this.#role, { ...this.#options, launcher, setup });
    const member = Object.assign(child, { id });
    this.#processes.set(id, member);
    return member;
  }

  get(id: number): Member<F> {
    const member = this.#processes.get(id);
    if (member === undefined) throw new Error(`the group has no member ${id}`);
    return member;
  }

  /** The members that have not been killed, in order of ID. */
  get running(): Member<F>[] {
    return [...this.#processes.values()].filter(({ wasKilled }) => !wasKilled);
  }

  callAll<T>(call: (member: Member<F>) => Promise<T>): Promise<T[]> {
    return Promise.all(this.running.map(call));
  }

  /** Waits until the running members agree that one of them is the leader. */
  findLeader(): Promise<Member<F>> {
    return waitFor('the members to agree on a leader', async () => {
      const leaders = await this.callAll(async ({ rpc }) => (rpc as MemberFunctions).leader());
      return this.running.find(({ id }) => leaders.every((leader) => leader === id));
    });
  }

  /** Returns the running members by role: first `leader`, and then each `follower-ID`. */
  async findRoles(): Promise<Record<string, Member<F>> & { readonly leader: Member<F> }> {
    const leader = await this.findLeader();
    const followers = this.running.filter((member) => member !== leader);
    return { leader, ...Object.fromEntries(followers.map((f) => [`follower-${f.id}`, f])) };
  }
}
