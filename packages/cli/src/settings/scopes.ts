/**
 * Decides which commands an environment variable or config file key applies to. The *scope* of a
 * setting is one command (`members add`), a family of commands (`members`), or all commands (the
 * empty string).
 */
import type { Command } from 'commander';

const allCommandsScope = '';

/** Flags that must be set per command, not in a wider scope. */
const unsharedFlags = new Set([
  // These override a safety check or grant access, so no command may inherit them.
  'force',
  'yes',
  'replace',
  'moved',
  'skip-slot',
  'skip-without',
  'without',
  'accept-mismatch-at',
  'use-machine',
  'allow-remote',
  'role',
  'host',
  // These describe a single run.
  'to',
  'follow',
  'from',
  'through',
  'start-through',
  'at',
  'since',
  'until',
  'history --path',
  'backup',
  'slot',
  'new-group',
  'local',
  'all',
  'effects drop --name',
  'set-aside drop --name',
  'set-aside retry --name',
  // These have the same name as a flag of other commands, but a different meaning.
  'inspect log --group',
  'users add --password-file',
  'status --archive',
  'status --timeout',
  'dashboard --listen',
]);

/** The names of the flags that each scope accepts. */
export type FlagsByScope = ReadonlyMap<string, ReadonlySet<string>>;

export const fullNameOf = (command: Command): string =>
  command.parent === null ? '' : `${fullNameOf(command.parent)} ${command.name()}`.trim();

/** Returns the commands that have no subcommands. */
export const runnableCommandsOf = (command: Command): readonly Command[] =>
  command.commands.length === 0 ? [command] : command.commands.flatMap(runnableCommandsOf);

/** Returns the scopes that can set `flag` for `command`, in order of precedence. */
export function scopesOf(command: Command, flag: string): readonly string[] {
  const name = fullNameOf(command);
  if (unsharedFlags.has(flag) || unsharedFlags.has(`${name} --${flag}`)) return [name];
  // `doctor` also reads the scopes `start` and `join`, because it checks their settings.
  const checkedByDoctor = (name === 'doctor' ? (command.parent?.commands ?? []) : [])
    .filter((other) => ['start', 'join'].includes(other.name()))
    .filter((other) => other.options.some((option) => option.name() === flag));
  const family = command.parent ?? command;
  const scopes = [command, ...checkedByDoctor, family].map(fullNameOf);
  return [...new Set(scopes).add(allCommandsScope)];
}

export function listFlagsByScope(root: Command): FlagsByScope {
  const flagsByScope = new Map<string, Set<string>>();
  for (const command of runnableCommandsOf(root)) {
    for (const flag of command.options.map((option) => option.name())) {
      for (const scope of scopesOf(command, flag)) {
        flagsByScope.set(scope, (flagsByScope.get(scope) ?? new Set<string>()).add(flag));
      }
    }
  }
  return flagsByScope;
}
