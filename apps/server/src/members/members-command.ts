import { type Command, InvalidArgumentError } from 'commander';
import type { PeerAddress } from '@rsl/core';
import type { HostPort } from '@rsl/transport-tcp';
import { parseMemberList } from './member-list.ts';
import { findMembersSubcommand, membersSubcommands } from './members-subcommands.ts';

/** What `rsl-server members add` and the like were told. */
export interface MembersChangeOptions {
  readonly client: HostPort;
  readonly name: string;
  readonly args: readonly string[];
  readonly force: boolean;
  readonly timeoutMs: number;
}

/** What `rsl-server init` was told. */
export interface InitOptions {
  readonly client: HostPort;
  readonly members: readonly PeerAddress[];
  readonly timeoutMs: number;
}

export interface MembersActions {
  init(this: void, given: InitOptions): Promise<void>;
  listMembers(this: void, given: { client: HostPort; json: boolean }): Promise<void>;
  changeMembers(this: void, given: MembersChangeOptions): Promise<void>;
}

interface Address {
  readonly flags: string;
  readonly parse: (text: string) => HostPort;
}

const anyServer = 'any server of the group: where it listens for clients';
const timeout = ['--timeout <seconds>', 'how long it is tried', seconds, 60] as const;
const forceAbout =
  'wait neither for newcomers to learn nor for a quorum to be up; the group may stand still for it';

/** `init` and `members …`: an operator's hand on who is in the group. */
export function addMembersCommands(root: Command, actions: MembersActions, address: Address): void {
  type Timed = { readonly client: HostPort; readonly timeout: number };
  root
    .command('init')
    .description('Forms a group of servers that run and are in none; again, it says “already”.')
    .requiredOption(address.flags, 'one of them: where it listens for clients', address.parse)
    .requiredOption('--members <list>', 'all of them: 1=HOST:PORT,2=HOST:PORT,…', parseMemberList)
    .option(...timeout)
    .action(({ timeout: s, ...given }: Timed & InitOptions) => {
      return actions.init({ ...given, timeoutMs: 1_000 * s });
    });
  const members = root
    .command('members')
    .description('Says who is in the group, and changes that while it runs; see README.md.');
  members
    .command('list')
    .description('Prints the members, how far each has come, and the change that is being made.')
    .requiredOption(address.flags, anyServer, address.parse)
    .option('--json', 'for programs', false)
    .action((given: { client: HostPort; json: boolean }) => actions.listMembers(given));
  for (const [name, { description, argNames }] of Object.entries(membersSubcommands)) {
    members
      .command([name, ...argNames].join(' '))
      .description(description)
      .requiredOption(address.flags, anyServer, address.parse)
      .option('--force', forceAbout, false)
      .option(...timeout)
      .action((...all: unknown[]) => {
        const args = all.slice(0, argNames.length) as string[];
        const { client, force, timeout: s } = all[argNames.length] as Timed & { force: boolean };
        // What is wrong with them is said before anybody is asked.
        findMembersSubcommand(name)?.parse(args, undefined);
        return actions.changeMembers({ client, name, args, force, timeoutMs: 1_000 * s });
      });
  }
}

function seconds(text: string): number {
  const value = /^\d{1,7}$/.test(text) ? Number(text) : 0;
  if (value >= 1 && value <= 1_000_000) return value;
  throw new InvalidArgumentError('It must be a whole number of 1 … 1000000: seconds.');
}
