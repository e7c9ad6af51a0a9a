/** Defines the `create-group` and `members` subcommands. */
import type { Command } from 'commander';
import { timeoutOption } from '../common/option-parsers.ts';
import { remoteCommand } from '../common/remote.ts';
import { type ChangeFlags, changeMembers, createGroup, listMembers } from './members-actions.ts';
import { membersSubcommands } from './members-subcommands.ts';

const forceHelp = 'do not wait until a quorum of the new members catches up; may stall the group';

export function addMembersCommands(root: Command): void {
  remoteCommand(root, 'create-group')
    .description(
      'Creates a group of the members that the node was started with. Run it once, and never to ' +
        'repair a group that exists.',
    )
    .addOption(timeoutOption(60))
    .action(createGroup);
  const members = root.command('members').description('Lists or changes the members of a group.');
  remoteCommand(members, 'list')
    .description('Prints the members, their lag, and any change in progress.')
    .action(listMembers);
  for (const [name, { description, argNames, parse }] of Object.entries(membersSubcommands)) {
    const command = remoteCommand(members, [name, ...argNames].join(' '))
      .description(description)
      .option('--force', forceHelp, false)
      .addOption(timeoutOption(60));
    if (argNames.includes('<members>'))
      command.option('--observer', 'the new members replicate and serve clients, but do not vote');
    command.action(() => {
      // Reject invalid arguments before contacting a node.
      parse(command.args, /* current */ []);
      return changeMembers((current) => parse(command.args, current), command.opts<ChangeFlags>());
    });
  }
}
