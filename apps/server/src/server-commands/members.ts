import type { ChangeResult } from '@rsl/config-change';
import type { Args } from '../args.ts';
import { CommandError } from '../state-commands/command.ts';
import type { MembersAdmin } from '../members/members-admin.ts';
import { findMembersSubcommand, membersSubcommands } from '../members/members-subcommands.ts';
import { parseMemberList } from '../members/member-list.ts';
import type { AsyncCommand, ServerContext } from './command-types.ts';
import { jsonReply } from './json-reply.ts';

const names = [
  'LIST',
  'INIT',
  ...Object.keys(membersSubcommands).map((name) => name.toUpperCase()),
];
const defaultTimeoutMs = 60_000;

/** Who is in the group, and who is to be: as `rsl-server members` says it. */
export const membersCommand: AsyncCommand = {
  kind: 'async',
  name: 'rsl.members',
  arity: -2,
  keys: [0, 0, 0],
  flags: ['admin', 'noscript', 'loading', 'stale'],
  group: 'server',
  summary: `Who is in the group, and who is to be: ${names.join(', ')}; [FORCE] [TIMEOUT ms].`,
  async run(server, args) {
    const { name, options, words } = asked(args);
    if (name === 'list') return jsonReply(deskOf(server).state ?? null);
    if (name === 'init') return jsonReply(await init(server, words, options));
    return jsonReply(await change(deskOf(server), { name, words, options }));
  },
};

interface Options {
  readonly force: boolean;
  readonly timeoutMs: number;
}

interface Asked {
  readonly name: string;
  readonly words: readonly string[];
  readonly options: Options;
}

/** Names may be in capitals; what follows them is text. */
function asked(args: Args): Asked {
  const [first = '', ...rest] = args.texts(0).map((text) => Buffer.from(text, 'latin1').toString());
  const name = first.toLowerCase();
  const count =
    name === 'list' ? 0 : name === 'init' ? 1 : findMembersSubcommand(name)?.argNames.length;
  if (count === undefined) {
    throw new CommandError(`ERR unknown subcommand '${first}'. Try ${names.join(', ')}.`);
  }
  if (rest.length < count) {
    throw new CommandError(`ERR wrong number of arguments for 'rsl.members|${name}'`);
  }
  return { name, words: rest.slice(0, count), options: optionsOf(rest.slice(count)) };
}

function optionsOf(words: readonly string[]): Options {
  let [force, timeoutMs] = [false, defaultTimeoutMs];
  for (let i = 0; i < words.length; i++) {
    const word = words[i]?.toUpperCase();
    if (word === 'FORCE') force = true;
    else if (word === 'TIMEOUT' && /^\d{1,9}$/.test(words[i + 1] ?? '')) {
      timeoutMs = Number(words[++i]);
    } else
      throw new CommandError(`ERR '${words[i]}' is neither FORCE nor TIMEOUT with milliseconds`);
  }
  return { force, timeoutMs };
}

/** Forms the group, on any one of its members to be; with the same ones again it says so. */
async function init(
  { replica }: ServerContext,
  [members = '']: readonly string[],
  { timeoutMs }: Options,
): Promise<object> {
  const wanted = parsed(() => parseMemberList(members));
  const outcome = await replica.bootstrap(wanted, { timeoutMs });
  return { outcome, members: wanted.map(({ id }) => id) };
}

async function change(desk: MembersAdmin, { name, options, words }: Asked): Promise<object> {
  const edit = parsed(() => findMembersSubcommand(name)?.parse(words, desk.layer.group) ?? {});
  return shown(await desk.change(edit, options));
}

const shown = ({
  waitingFor,
  membership: { firstSlot, members, number },
}: ChangeResult): object => {
  return { number, firstSlot, members: members.map(({ id }) => id), waitingFor };
};

/** What is wrong with the words is the client's to mend. */
function parsed<T>(parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    throw new CommandError(`ERR ${error instanceof Error ? error.message : String(error)}`);
  }
}

function deskOf({ members }: ServerContext): MembersAdmin {
  if (members !== undefined) return members;
  throw new CommandError('ERR the members of this server cannot be changed');
}
