/** The commands AUTH, HELLO and ACL. Their errors never quote an argument that may be a secret. */
import type { Args } from '../args.ts';
import type { ReplySink } from '../resp/reply-sink.ts';
import { isGuest } from '../security/access-level.ts';
import { syntaxError } from '../state/error-messages.ts';
import { parseInteger } from '../state/integers.ts';
import { CommandError } from '../state-commands/command.ts';
import { serverVersion } from '../version.ts';
import { validateName } from './client.ts';
import type {
  ClientContext,
  ConnectionCommand,
  Credentials,
  Login,
  LoginCommand,
} from './command-types.ts';

const noKeys = [0, 0, 0] as const;
const commonFields = {
  keys: noKeys,
  flags: ['noscript', 'loading', 'stale', 'fast', 'no_auth'],
  group: 'connection',
  role: 'anyone',
} as const;

export const loginCommands: readonly LoginCommand[] = [
  {
    ...commonFields,
    kind: 'login',
    name: 'auth',
    arity: -2,
    summary: 'Authenticates the connection. Without a user name, the user is `default`.',
    differenceFromRedis:
      'Without `--users-file`, every password is refused, even for the user `default`.',
    parse: parseAuth,
  },
  {
    ...commonFields,
    kind: 'login',
    name: 'hello',
    arity: -1,
    summary: 'Selects the protocol version, authenticates, and returns server properties.',
    differenceFromRedis:
      'Reports the role `master` on every replica. A syntax error does not name the bad option.',
    parse: parseHello,
  },
];

export const aclCommand: ConnectionCommand = {
  kind: 'connection',
  name: 'acl',
  arity: -2,
  keys: noKeys,
  flags: ['noscript', 'loading', 'stale'],
  group: 'server',
  role: 'read-only',
  summary: 'Returns the name of the current user. Only WHOAMI is supported.',
  differenceFromRedis: 'Supports only `WHOAMI`. Manage users with `rsl-server users`.',
  run({ principal }, args, reply) {
    if (args.count === 1 && args.is(0, 'WHOAMI')) return reply.bulk(toLatin1(principal.name));
    throw new CommandError('ERR only ACL WHOAMI is supported; use `rsl-server users` instead');
  },
};

/** These messages are copied from Redis, because client libraries match on their text. */
const noUsersMessage =
  'ERR AUTH <password> called without any password configured for the default user. ' +
  'Are you sure your configuration is correct?';
const helloWithoutAuthMessage =
  'NOAUTH HELLO must be called with the client already authenticated, otherwise the ' +
  'HELLO <proto> AUTH <user> <pass> option can be used to authenticate the client and ' +
  'select the RESP protocol version at the same time';

function parseAuth({ server }: ClientContext, args: Args): Login {
  if (args.count > 2) throw new CommandError(syntaxError);
  if (args.count === 1 && server.users === undefined) throw new CommandError(noUsersMessage);
  const username = args.count === 1 ? 'default' : utf8At(args, 0);
  const credentials = { username, password: utf8At(args, args.count - 1) };
  return { credentials, complete: (reply) => reply.simple('OK') };
}

function parseHello(context: ClientContext, args: Args): Login {
  const version = args.count === 0 ? context.respVersion : parseInteger(args.text(0));
  if (version === undefined) {
    throw new CommandError('ERR Protocol version is not an integer or out of range');
  }
  if (version !== 2 && version !== 3) {
    throw new CommandError('NOPROTO unsupported protocol version');
  }
  let credentials: Credentials | undefined;
  let { name } = context;
  for (let i = 1; i < args.count; i++) {
    if (args.is(i, 'AUTH') && i + 2 < args.count) {
      credentials = { username: utf8At(args, ++i), password: utf8At(args, ++i) };
    } else if (args.is(i, 'SETNAME') && i + 1 < args.count) name = validateName(args.text(++i));
    else {
      const options = 'AUTH <user> <password> or SETNAME <name>';
      throw new CommandError(`${syntaxError} in HELLO option; expected ${options}`);
    }
  }
  if (credentials === undefined && isGuest(context.principal)) {
    throw new CommandError(helloWithoutAuthMessage);
  }
  return {
    credentials,
    complete(reply) {
      context.name = name;
      context.respVersion = reply.version = version;
      writeServerProperties(context, reply);
    },
  };
}

const utf8At = (args: Args, i: number): string =>
  args.bytes.toString('utf8', args.start(i), args.end(i));

/** Returns the UTF-8 bytes of `text` as a latin1 string, which is the form that replies use. */
const toLatin1 = (text: string): string => Buffer.from(text).toString('latin1');

function writeServerProperties(context: ClientContext, reply: ReplySink): void {
  reply.map(7);
  reply.bulk('server');
  reply.bulk('redis');
  reply.bulk('version');
  reply.bulk(serverVersion.redis);
  reply.bulk('proto');
  reply.integer(context.respVersion);
  reply.bulk('id');
  reply.integer(context.id);
  reply.bulk('mode');
  reply.bulk('standalone');
  reply.bulk('role');
  // Every replica accepts writes, so each is a master from the client's point of view.
  reply.bulk('master');
  reply.bulk('modules');
  reply.array(0);
}
