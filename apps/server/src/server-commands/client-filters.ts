/** Parses the arguments with which CLIENT LIST and CLIENT KILL select connections. */
import type { Args } from '../args.ts';
import { syntaxError } from '../state/error-messages.ts';
import { parseInteger } from '../state/integers.ts';
import { CommandError } from '../state-commands/command.ts';
import type { ClientContext } from './command-types.ts';

type Filter = (client: ClientContext) => boolean;

/** Returns the user name, escaped because a name from a certificate may contain any character. */
export const userOf = ({ principal }: ClientContext): string =>
  principal.name.replace(/[^!-~]+/g, (text) => encodeURIComponent(toWellFormed(text)));

/** Replaces unpaired surrogates, on which `encodeURIComponent` would throw. */
const toWellFormed = (text: string): string => Buffer.from(text).toString();

/** No client has the type `master` or `replica`, because members use a protocol of their own. */
function parseType(text: string): Filter {
  const type = text.toLowerCase();
  if (!['normal', 'pubsub', 'master', 'replica', 'slave'].includes(type))
    throw new CommandError(`ERR Unknown client type '${text}'`);
  return ({ subscriber }) => type === (subscriber.isSubscribed ? 'pubsub' : 'normal');
}

/** Handles `LIST [TYPE type | ID id...]`. */
export function selectClientsToList({ server }: ClientContext, args: Args): ClientContext[] {
  const clients = [...server.clients];
  if (args.count === 1) return clients;
  if (args.count === 3 && args.is(1, 'TYPE')) return clients.filter(parseType(args.text(2)));
  if (args.count === 2 || !args.is(1, 'ID')) throw new CommandError(syntaxError);
  const byId = new Map(clients.map((client) => [client.id, client]));
  return args.texts(2).flatMap((text) => {
    const id = parseInteger(text);
    if (id === undefined) throw new CommandError('ERR Invalid client ID');
    return byId.get(Number(id)) ?? [];
  });
}

/** Handles `KILL address` and `KILL (filter value)...`. Only the first form includes the caller. */
export function selectClientsToKill(caller: ClientContext, args: Args): ClientContext[] {
  const clients = [...caller.server.clients];
  if (args.count === 2) return clients.filter(({ address }) => address === args.text(1));
  // If a filter is repeated, its last value applies.
  const filters = new Map<string, Filter>([['SKIPME', (client) => client !== caller]]);
  for (let i = 1; i < args.count; i += 2) {
    if (i + 1 === args.count) throw new CommandError(syntaxError);
    const name = args.text(i).toUpperCase();
    filters.set(name, parseKillFilter(caller, name, args.text(i + 1)));
  }
  const all = [...filters.values()];
  return clients.filter((client) => all.every((matches) => matches(client)));
}

function parseKillFilter(caller: ClientContext, name: string, value: string): Filter {
  switch (name) {
    case 'ID': {
      const id = parseInteger(value) ?? 0;
      if (id < 1) throw new CommandError('ERR client-id should be greater than 0');
      return (client) => client.id === id;
    }
    case 'TYPE':
      return parseType(value);
    case 'ADDR':
      return ({ address }) => address === value;
    case 'LADDR':
      return ({ localAddress }) => localAddress === value;
    case 'USER':
      return (client) => userOf(client) === value;
    case 'SKIPME': {
      const answer = value.toLowerCase();
      if (answer !== 'yes' && answer !== 'no') throw new CommandError(syntaxError);
      return (client) => answer === 'no' || client !== caller;
    }
    default:
      throw new CommandError(syntaxError);
  }
}
