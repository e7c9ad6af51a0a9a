/** RSL.LEADER, the server side of `rsl-server leader`. */
import { type LeaderOperation, leaderSubcommands } from '../leader/leader-subcommands.ts';
import { CommandError } from '../state-commands/command.ts';
import { readAdminArguments } from './admin-arguments.ts';
import type { AsyncCommand } from './command-types.ts';
import { jsonReply } from './json-reply.ts';

const subcommands = new Map(Object.entries(leaderSubcommands));
const subcommandNames = [...subcommands.keys()].join(', ').toUpperCase();

export const leaderCommand: AsyncCommand = {
  kind: 'async',
  name: 'rsl.leader',
  arity: -1,
  keys: [0, 0, 0], // No key arguments.
  flags: ['admin', 'noscript', 'loading', 'stale'],
  group: 'server',
  role: 'admin',
  summary: `Shows or moves the leadership (${subcommandNames}). Option: TIMEOUT <ms>.`,
  async run({ limits, replica }, args) {
    const [name = 'show', ...words] = readAdminArguments(args);
    const hasTimeout = words.at(-2)?.toUpperCase() === 'TIMEOUT';
    const timeoutMs = hasTimeout ? parseTimeout(words.at(-1) ?? '') : limits.timeoutMs;
    const operation = parseOperation(name, hasTimeout ? words.slice(0, -2) : words);
    return jsonReply(await operation(replica, timeoutMs));
  },
};

function parseTimeout(text: string): number {
  if (/^[1-9]\d{0,8}$/.test(text)) return Number(text);
  throw new CommandError(`ERR expected TIMEOUT <ms>, got '${text}'`);
}

function parseOperation(name: string, words: readonly string[]): LeaderOperation {
  const subcommand = subcommands.get(name.toLowerCase());
  if (subcommand === undefined)
    throw new CommandError(`ERR unknown subcommand '${name}'. Try ${subcommandNames}.`);
  const { argNames, parse } = subcommand;
  // As in a usage line, `<name>` is required and `[name]` is optional.
  const requiredCount = argNames.filter((argName) => argName.startsWith('<')).length;
  if (words.length < requiredCount || words.length > argNames.length)
    throw new CommandError(`ERR wrong number of arguments for 'rsl.leader|${name.toLowerCase()}'`);
  try {
    return parse(words);
  } catch (error) {
    throw new CommandError(`ERR ${error instanceof Error ? error.message : String(error)}`);
  }
}
