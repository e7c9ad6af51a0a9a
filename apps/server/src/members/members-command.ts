/** Defines the `init` and `members` subcommands. */
import type { PeerAddress } from '@rsl/core';
import type { HostPort } from '@rsl/transport-tcp';
import type { Command } from 'commander';
import { clientOption, parseBoundedInteger } from '../cli-common/option-parsers.ts';
import { parseMemberList } from './member-list.ts';
import { membersSubcommands } from './members-subcommands.ts';

export interface MembersChangeOptions {
  readonly client: HostPort;
  /** The subcommand, such as `add`. */
  readonly name: string;
  readonly args: readonly string[];
  readonly force: boolean;
  readonly timeoutMs: number;
}

export interface InitOptions {
  readonly client: HostPort;
  readonly members: readonly PeerAddress[];
  readonly timeoutMs: number;
}

export interface MembersActions {
  init(this: void, options: InitOptions): Promise<void>;
  listMembers(this: void, options: { client: HostPort; json: boolean }): Promise<void>;
  changeMembers(this: void, options: MembersChangeOptions): Promise<void>;
}

type Flags = { readonly client: HostPort; readonly timeout: number };

const clientHelp = 'client address of any server in the group';
const forceHelp = 'do not wait until a quorum of the new members catches up; may stall the group';
const parseSeconds = (text: string): number => parseBoundedInteger(text, 1, 1_000_000);
const timeoutOption = ['--timeout <seconds>', 'how long to keep trying', parseSeconds, 60] as const;

export function addMembersCommands(root: Command, actions: MembersActions): void {
  root
    .command('init')
    .description('Creates a new group. Run it once, and never to repair a group that exists.')
    .addOption(clientOption('client address of one of the servers'))
    .requiredOption('--members <list>', 'all members: 1=HOST:PORT,2=HOST:PORT,…', parseMemberList)
    .option(...timeoutOption)
    .action(({ timeout, ...options }: Flags & InitOptions) =>
      actions.init({ ...options, timeoutMs: 1_000 * timeout }),
    );
  const members = root
    .command('members')
    .description('Lists or changes the members of a running group; see README.md.');
  members
    .command('list')
    .description('Prints the members, their lag, and any change in progress.')
    .addOption(clientOption(clientHelp))
    .option('--json', 'print JSON instead of a table', false)
    .action((options: { client: HostPort; json: boolean }) => actions.listMembers(options));
  for (const [name, { description, argNames, parse }] of Object.entries(membersSubcommands)) {
    members
      .command([name, ...argNames].join(' '))
      .description(description)
      .addOption(clientOption(clientHelp))
      .option('--force', forceHelp, false)
      .option(...timeoutOption)
      .action((...params: unknown[]) => {
        const args = params.slice(0, argNames.length) as string[];
        const { client, force, timeout } = params[argNames.length] as Flags & { force: boolean };
        // Reject invalid arguments before contacting the server.
        parse(args, /* status */ undefined);
        return actions.changeMembers({ client, name, args, force, timeoutMs: 1_000 * timeout });
      });
  }
}
