/** Implements Redis' `COMMAND`, with which clients discover the commands that a server supports. */
import type { Args } from '../args.ts';
import {
  CommandError,
  findSubcommandError,
  type CommandSpec,
  matchesArity,
} from '../state-commands/command.ts';
import type { ReplySink } from '../resp/reply-sink.ts';
import { syntaxError } from '../state/error-messages.ts';
import { hasKeys, keysOfCommand } from './command-keys.ts';
import type { ConnectionCommand } from './command-types.ts';

const subcommands = ['COUNT', 'LIST', 'INFO', 'DOCS', 'GETKEYS', 'HELP'];

export const commandCommand: ConnectionCommand = {
  kind: 'connection',
  name: 'command',
  arity: -1,
  subcommandArities: { count: 2, list: -2, info: -2, docs: -2, getkeys: -4, help: 2 },
  keys: [0, 0, 0],
  flags: ['loading', 'stale'],
  group: 'server',
  role: 'read-only',
  summary: `Describes the commands: ${subcommands.join(', ')}.`,
  differenceFromRedis:
    'Has no `GETKEYSANDFLAGS` or `LIST FILTERBY`. Command descriptions omit arguments, tips, key ' +
    'specifications and subcommands, and have one ACL category.',
  run({ server }, args, reply) {
    const { commands } = server;
    if (args.count === 0) return describeAll(commands, reply);
    const error = findSubcommandError(commandCommand, args);
    if (error !== undefined) throw new CommandError(error);
    if (args.is(0, 'COUNT')) reply.integer(commands.length);
    else if (args.is(0, 'LIST')) listNames(commands, args, reply);
    else if (args.is(0, 'INFO')) describeNamed(commands, args, reply);
    else if (args.is(0, 'DOCS')) writeDocs(commands, args, reply);
    else if (args.is(0, 'GETKEYS')) listKeys(commands, args, reply);
    else help(reply);
  },
};

function help(reply: ReplySink): void {
  reply.array(subcommands.length);
  for (const name of subcommands) reply.simple(`COMMAND ${name}`);
}

function listNames(commands: readonly CommandSpec[], args: Args, reply: ReplySink): void {
  if (args.count > 1) throw new CommandError(syntaxError);
  reply.array(commands.length);
  for (const { name } of commands) reply.bulk(name);
}

function describeAll(commands: readonly CommandSpec[], reply: ReplySink): void {
  reply.array(commands.length);
  for (const command of commands) describe(command, reply);
}

function describeNamed(commands: readonly CommandSpec[], args: Args, reply: ReplySink): void {
  if (args.count === 1) return describeAll(commands, reply);
  const byName = indexByName(commands);
  reply.array(args.count - 1);
  for (let i = 1; i < args.count; i++) {
    const command = byName.get(args.text(i).toLowerCase());
    if (command === undefined) reply.null();
    else describe(command, reply);
  }
}

/** Writes a COMMAND INFO entry. Its last three fields (tips, key specs, subcommands) are empty. */
function describe(command: CommandSpec, reply: ReplySink): void {
  reply.array(10);
  reply.bulk(command.name);
  reply.integer(command.arity);
  reply.set(command.flags.length);
  for (const flag of command.flags) reply.simple(flag);
  // The positions of the first and last key, and the step between keys. All 0 without keys.
  for (const position of command.keys) reply.integer(position);
  reply.set(1);
  reply.simple(`@${command.group}`);
  for (let i = 0; i < 3; i++) reply.array(0);
}

function writeDocs(commands: readonly CommandSpec[], args: Args, reply: ReplySink): void {
  const byName = indexByName(commands);
  const requested = new Set(args.texts(1).map((name) => byName.get(name.toLowerCase())));
  const documented = commands.filter((command) => args.count === 1 || requested.has(command));
  reply.map(documented.length);
  for (const { name, summary, group } of documented) {
    reply.bulk(name);
    reply.map(2);
    reply.bulk('summary');
    reply.bulk(summary);
    reply.bulk('group');
    reply.bulk(group);
  }
}

function listKeys(commands: readonly CommandSpec[], args: Args, reply: ReplySink): void {
  const name = args.count > 1 ? args.text(1).toLowerCase() : undefined;
  const command = commands.find((candidate) => candidate.name === name);
  if (command === undefined) throw new CommandError('ERR Invalid command specified');
  if (!hasKeys(command)) throw new CommandError('ERR The command has no key arguments');
  if (!matchesArity(command, args.count - 1)) {
    throw new CommandError('ERR Invalid number of arguments specified for command');
  }
  const keys = keysOfCommand(command, args.texts(1));
  reply.array(keys.length);
  for (const key of keys) reply.bulk(key);
}

const indexByName = (commands: readonly CommandSpec[]): Map<string, CommandSpec> =>
  new Map(commands.map((command) => [command.name, command]));
