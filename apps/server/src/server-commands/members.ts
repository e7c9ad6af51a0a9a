/** RSL.MEMBERS, the server side of `rsl-server init` and `rsl-server members`. */
import { IllegalChangeError, RslError } from '@rsl/core';
import type { Args } from '../args.ts';
import { parseMemberList } from '../members/member-list.ts';
import type { MembersAdmin, MembersReport } from '../members/members-admin.ts';
import { findMembersSubcommand, membersSubcommands } from '../members/members-subcommands.ts';
import { CommandError } from '../state-commands/command.ts';
import { readAdminArguments } from './admin-arguments.ts';
import type { AsyncCommand, ServerContext } from './command-types.ts';
import { jsonReply } from './json-reply.ts';

const subcommandNames = ['list', 'init', ...Object.keys(membersSubcommands)]
  .join(', ')
  .toUpperCase();
const defaultTimeoutMs = 60_000;

export const membersCommand: AsyncCommand = {
  kind: 'async',
  name: 'rsl.members',
  arity: -2,
  keys: [0, 0, 0],
  flags: ['admin', 'noscript', 'loading', 'stale'],
  group: 'server',
  role: 'admin',
  summary: `Lists or changes the members (${subcommandNames}). Options: FORCE, TIMEOUT <ms>.`,
  async run(server, args) {
    const request = parseRequest(args);
    if (request.name === 'list') return jsonReply(list(server));
    if (request.name === 'init') return jsonReply(await init(server, request));
    return jsonReply(await change(requireMembersAdmin(server), request));
  },
};

interface ChangeOptions {
  readonly force: boolean;
  readonly timeoutMs: number;
}

interface MembersRequest {
  readonly name: string;
  readonly words: readonly string[];
  readonly options: ChangeOptions;
}

/** Parses the subcommand name (case-insensitive), its arguments (UTF-8) and the options. */
function parseRequest(args: Args): MembersRequest {
  // The arguments are decoded as latin1, so decode them again as UTF-8.
  const [first = '', ...rest] = readAdminArguments(args).map((text) =>
    Buffer.from(text, 'latin1').toString(),
  );
  const name = first.toLowerCase();
  const argCount =
    name === 'list' ? 0 : name === 'init' ? 1 : findMembersSubcommand(name)?.argNames.length;
  if (argCount === undefined) {
    throw new CommandError(`ERR unknown subcommand '${first}'. Try ${subcommandNames}.`);
  }
  if (rest.length < argCount) {
    throw new CommandError(`ERR wrong number of arguments for 'rsl.members|${name}'`);
  }
  return { name, words: rest.slice(0, argCount), options: parseOptions(rest.slice(argCount)) };
}

function parseOptions(words: readonly string[]): ChangeOptions {
  let [force, timeoutMs] = [false, defaultTimeoutMs];
  for (let i = 0; i < words.length; i++) {
    const word = words[i]?.toUpperCase();
    if (word === 'FORCE') force = true;
    else if (word === 'TIMEOUT' && /^\d{1,9}$/.test(words[i + 1] ?? '')) {
      timeoutMs = Number(words[++i]);
    } else throw new CommandError(`ERR expected FORCE or TIMEOUT <ms>, got '${words[i]}'`);
  }
  return { force, timeoutMs };
}

function list(server: ServerContext): MembersReport | null {
  const { state } = requireMembersAdmin(server);
  if (state === undefined) return null;
  const { alarms, members: statuses, settings } = server.replica.status();
  const members = state.members.map((member) => ({
    ...member,
    applicationVersion: statuses.find(({ id }) => id === member.id)?.applicationVersion,
  }));
  return { ...state, members, settings, alarms };
}

/** Creates the group. Any listed member may run INIT, and repeating it changes nothing. */
async function init(
  { replica }: ServerContext,
  { words, options }: MembersRequest,
): Promise<object> {
  const members = withCommandError(() => parseMemberList(words[0] ?? ''));
  const listed = idsOf(members);
  const status = replica.status();
  if (status.configuration === 0) {
    const outcome = await replica.bootstrap(members, { timeoutMs: options.timeoutMs });
    return { outcome, members: listed };
  }
  // Answer here, because `bootstrap` rejects every call once the server has restarted.
  const actual = idsOf(status.members);
  if (status.configuration > 1 || actual.join() === listed.join())
    return { outcome: 'already-bootstrapped', members: actual };
  const problem = `the group exists with members ${actual.join(', ')}, not ${listed.join(', ')}`;
  throw new RslError('RSL_ALREADY_BOOTSTRAPPED', `${problem}; nothing was changed`);
}

const idsOf = (members: readonly { readonly id: number }[]): number[] =>
  members.map(({ id }) => id).sort((a, b) => a - b);

async function change(
  admin: MembersAdmin,
  { name, options, words }: MembersRequest,
): Promise<object> {
  const subcommand = findMembersSubcommand(name);
  const edit = withCommandError(() => subcommand?.parse(words, admin.layer.group) ?? {});
  const { waitingFor, membership } = await admin.change(edit, options).catch((error: unknown) => {
    const { group } = admin.layer;
    // Setting a member's address (`move`) to its current value is not an error. This case is
    // common, because a member registers its new address itself when it restarts.
    const violatedRule = error instanceof IllegalChangeError ? error.rule : undefined;
    const isUnchanged = violatedRule === 'is-change';
    if (!isUnchanged || edit.move === undefined || group === undefined) throw error;
    return { waitingFor: group.waitingFor, membership: group };
  });
  const { firstSlot, members, number } = membership; // `number` identifies the configuration.
  return { number, firstSlot, members: members.map(({ id }) => id), waitingFor };
}

/** Runs `parse`, and converts any error into an ERR reply instead of an "internal error". */
function withCommandError<T>(parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    throw new CommandError(`ERR ${error instanceof Error ? error.message : String(error)}`);
  }
}

function requireMembersAdmin({ members }: ServerContext): MembersAdmin {
  if (members !== undefined) return members;
  throw new CommandError('ERR membership changes are disabled on this server');
}
