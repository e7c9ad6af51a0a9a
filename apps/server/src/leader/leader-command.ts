/** Defines `rsl-server leader`, which shows and moves the leadership of a running group. */
import type { HostPort } from '@rsl/transport-tcp';
import type { Command } from 'commander';
import { clientOption, parseBoundedInteger } from '../cli-common/option-parsers.ts';
import { leaderSubcommands } from './leader-subcommands.ts';

export interface LeaderOptions {
  readonly client: HostPort;
  /** The subcommand, such as `transfer`. */
  readonly name: string;
  readonly args: readonly string[];
  readonly timeoutMs: number;
}

export interface LeaderActions {
  runLeaderSubcommand(this: void, options: LeaderOptions): Promise<void>;
}

type Flags = { readonly client: HostPort; readonly timeout: number };

const parseSeconds = (text: string): number => parseBoundedInteger(text, 1, 100_000);

export function addLeaderCommands(root: Command, actions: LeaderActions): void {
  const leader = root
    .command('leader')
    .description('Shows or moves the leadership of a running group; see README.md.');
  for (const [name, { argNames, description, parse }] of Object.entries(leaderSubcommands)) {
    const command = leader
      .command([name, ...argNames].join(' '), { isDefault: name === 'show' })
      .description(description)
      .addOption(clientOption())
      .option('--timeout <seconds>', 'how long to keep trying', parseSeconds, 10);
    command.action(() => {
      const { args } = command;
      const { client, timeout } = command.opts<Flags>();
      // Parse the arguments now, so that invalid ones fail before the server is contacted.
      parse(args);
      return actions.runLeaderSubcommand({ client, name, args, timeoutMs: 1_000 * timeout });
    });
  }
}
