/** The CLIENT command and its subcommands. */
import type { Role } from '@rsl/core';
import type { Args } from '../args.ts';
import { CommandError } from '../state-commands/command.ts';
import type { ReplySink } from '../resp/reply-sink.ts';
import { parseInteger } from '../state/integers.ts';
import { notAnInteger, syntaxError, formatWrongArity } from '../state/error-messages.ts';
import { topicKinds } from '../state/pubsub/subscription-counts.ts';
import { selectClientsToKill, selectClientsToList, userOf } from './client-filters.ts';
import type { ClientContext, ConnectionCommand } from './command-types.ts';

const textBytesMax = 256;

type Subcommand = (context: ClientContext, args: Args, reply: ReplySink) => void;

interface SubcommandSpec {
  readonly role: Role;
  readonly requiredArgs: number;
  readonly optionalArgs?: number;
  readonly run: Subcommand;
}

const subcommands: Readonly<Record<string, SubcommandSpec>> = {
  ID: { role: 'read-only', requiredArgs: 0, run: ({ id }, _, reply) => reply.integer(id) },
  SETNAME: { role: 'read-only', requiredArgs: 1, run: handleSetName },
  GETNAME: {
    role: 'read-only',
    requiredArgs: 0,
    run: ({ name }, _, reply) => (name === '' ? reply.null() : reply.bulk(name)),
  },
  SETINFO: { role: 'read-only', requiredArgs: 2, run: setInfo },
  INFO: {
    role: 'read-only',
    requiredArgs: 0,
    run: (context, _, reply) => reply.verbatim(formatClientInfo(context)),
  },
  LIST: { role: 'admin', requiredArgs: 0, optionalArgs: Infinity, run: listClients },
  KILL: { role: 'admin', requiredArgs: 1, optionalArgs: Infinity, run: killClients },
  // `unblockClient` rejects extra arguments itself.
  UNBLOCK: { role: 'admin', requiredArgs: 1, optionalArgs: Infinity, run: unblockClient },
  'NO-EVICT': { role: 'read-only', requiredArgs: 1, run: acceptOnOrOff },
  'NO-TOUCH': { role: 'read-only', requiredArgs: 1, run: acceptOnOrOff },
  'RSL-READ': { role: 'read-only', requiredArgs: 1, optionalArgs: 1, run: setReadLevel },
  HELP: { role: 'read-only', requiredArgs: 0, run: help },
};

export const clientCommand: ConnectionCommand = {
  kind: 'connection',
  name: 'client',
  arity: -2,
  subcommandArities: Object.fromEntries(
    Object.entries(subcommands).map(([name, { optionalArgs, requiredArgs }]) => [
      name.toLowerCase(),
      (optionalArgs === undefined ? 1 : -1) * (2 + requiredArgs),
    ]),
  ),
  keys: [0, 0, 0],
  flags: ['noscript', 'loading', 'stale'],
  group: 'connection',
  role: (args) => subcommands[args.text(0).toUpperCase()]?.role ?? 'read-only',
  summary: `Manages this connection: ${Object.keys(subcommands).join(', ')}.`,
  differenceFromRedis:
    `Supports only ${Object.keys(subcommands)
      .map((name) => `\`${name}\``)
      .join(', ')}. ` +
    '`LIST` and `KILL` see only the clients of this server. `KILL USER` accepts an unknown ' +
    'user. `LIST` and `INFO` have fewer fields. A name has at most 256 characters.',
  run(context, args, reply) {
    const name = args.text(0).toUpperCase();
    const subcommand = subcommands[name];
    if (subcommand === undefined) {
      throw new CommandError(`ERR unknown subcommand '${args.text(0)}'. Try CLIENT HELP.`);
    }
    const { requiredArgs, optionalArgs = 0, run } = subcommand;
    const argCount = args.count - 1;
    if (argCount < requiredArgs || argCount > requiredArgs + optionalArgs) {
      throw new CommandError(formatWrongArity(`client|${name.toLowerCase()}`));
    }
    run(context, args, reply);
  },
};

export const validateName = (name: string): string => validateText(name, 'Client names');

function handleSetName(context: ClientContext, args: Args, reply: ReplySink): void {
  context.name = validateName(args.text(1));
  reply.simple('OK');
}

function setInfo(context: ClientContext, args: Args, reply: ReplySink): void {
  const value = validateText(args.text(2), args.text(1).toLowerCase());
  if (args.is(1, 'LIB-NAME')) context.libraryName = value;
  else if (args.is(1, 'LIB-VER')) context.libraryVersion = value;
  else throw new CommandError(`ERR Unrecognized option '${args.text(1)}'`);
  reply.simple('OK');
}

function validateText(text: string, label: string): string {
  if (!/^[!-~]*$/.test(text)) {
    throw new CommandError(`ERR ${label} cannot contain spaces, newlines or special characters.`);
  }
  if (text.length > textBytesMax) {
    throw new CommandError(`ERR ${label} cannot have more than ${textBytesMax} characters.`);
  }
  return text;
}

function listClients(context: ClientContext, args: Args, reply: ReplySink): void {
  reply.verbatim(selectClientsToList(context, args).map(formatClientInfo).join(''));
}

function killClients(context: ClientContext, args: Args, reply: ReplySink): void {
  const matches = selectClientsToKill(context, args);
  if (args.count > 2) reply.integer(matches.length);
  else if (matches.length > 0) reply.simple('OK');
  else throw new CommandError('ERR No such client');
  for (const client of matches) client.closeAfterReplies();
}

/** Handles CLIENT UNBLOCK id [TIMEOUT | ERROR]. */
function unblockClient({ server }: ClientContext, args: Args, reply: ReplySink): void {
  if (args.count > 3) {
    const problem = `unknown subcommand or wrong number of arguments for '${args.text(0)}'`;
    throw new CommandError(`ERR ${problem}. Try CLIENT HELP.`);
  }
  const isError = args.is(2, 'ERROR');
  if (args.count === 3 && !isError && !args.is(2, 'TIMEOUT')) {
    throw new CommandError('ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR');
  }
  const id = parseInteger(args.text(1));
  if (id === undefined) throw new CommandError(notAnInteger);
  const blocked = [...server.clients].find((client) => client.id === id)?.blocked;
  reply.integer(Number(blocked !== undefined));
  blocked?.unblock(
    isError ? new CommandError('UNBLOCKED client unblocked via CLIENT UNBLOCK') : undefined,
  );
}

function formatClientInfo(client: ClientContext): string {
  const ageSeconds = Math.floor((Date.now() - client.connectedAtMs) / 1_000);
  const { counts, isSubscribed } = client.subscriber;
  // The flags are P (subscribed), b (blocked), r (reads may be stale), or N for none of these.
  const flags = `${isSubscribed ? 'P' : ''}${client.blocked ? 'b' : ''}`;
  const fields = {
    id: client.id,
    addr: client.address,
    laddr: client.localAddress,
    name: client.name,
    age: ageSeconds,
    flags: `${flags}${client.readLevel === 'linearizable' ? '' : 'r'}` || 'N',
    db: 0,
    sub: counts[topicKinds.channel],
    psub: counts[topicKinds.pattern],
    ssub: counts[topicKinds.shard],
    user: userOf(client),
    resp: client.respVersion,
    'lib-name': client.libraryName,
    'lib-ver': client.libraryVersion,
  };
  const pairs = Object.entries(fields).map(([name, value]) => `${name}=${value}`);
  return `${pairs.join(' ')}\n`;
}

/**
 * Handles CLIENT RSL-READ LINEARIZABLE | LOCAL | AT-LEAST [slot]. A client can get the slot number
 * from RSL.SLOT.
 */
function setReadLevel(context: ClientContext, args: Args, reply: ReplySink): void {
  if (args.is(1, 'AT-LEAST')) {
    const slot = args.count > 2 ? parseInteger(args.text(2)) : 0;
    if (slot === undefined || slot < 0 || slot > Number.MAX_SAFE_INTEGER) {
      throw new CommandError(notAnInteger);
    }
    context.readLevel = { atLeast: Number(slot) };
  } else if (args.count > 2) throw new CommandError(syntaxError);
  else if (args.is(1, 'LOCAL')) context.readLevel = 'local';
  else if (args.is(1, 'LINEARIZABLE')) context.readLevel = 'linearizable';
  else throw new CommandError(syntaxError);
  reply.simple('OK');
}

/** Accepts ON or OFF for compatibility with Redis. Neither value has any effect. */
function acceptOnOrOff(_: ClientContext, args: Args, reply: ReplySink): void {
  if (!args.is(1, 'ON') && !args.is(1, 'OFF')) throw new CommandError(syntaxError);
  reply.simple('OK');
}

function help(_: ClientContext, _args: Args, reply: ReplySink): void {
  const names = Object.keys(subcommands);
  reply.array(names.length);
  for (const name of names) reply.simple(`CLIENT ${name}`);
}
