/** Defines the `users` subcommands, which edit the file given by `--users-file`. */
import { type Command, InvalidArgumentError } from 'commander';
import { roleOption } from '../common/option-parsers.ts';
import { addUser, listUsers, removeUser } from './users-actions.ts';

export function addUsersCommands(root: Command): void {
  const users = root
    .command('users')
    .description('Edits a file of users and password hashes; see docs/guide/security.md.');
  const define = (name: string, description: string): Command =>
    users
      .command(name)
      .description(description)
      .requiredOption('--users-file <path>', 'the file of users');
  define(
    'add',
    'Adds a user, and creates the file if missing. Prompts for a password or reads stdin.',
  )
    .argument('<name>', 'user name; `AUTH <password>` logs in as `default`', parseUsername)
    .addOption(roleOption())
    .option('--password-file <path>', 'read the password from this file')
    .option('--replace', 'change the password and role of an existing user', false)
    .action(addUser);
  define('remove', 'Removes a user.').argument('<name>', '', parseUsername).action(removeUser);
  define('list', 'Prints the name and role of each user as JSON.').action(listUsers);
}

function parseUsername(text: string): string {
  if (/^[\w.@+-]{1,64}$/.test(text)) return text;
  throw new InvalidArgumentError('Expected 1 to 64 letters, digits or the characters . _ @ + -');
}
