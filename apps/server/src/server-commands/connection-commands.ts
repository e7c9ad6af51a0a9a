/** Defines the commands HELLO, QUIT, READONLY, READWRITE and RSL.SLOT. */
import type { Args } from '../args.ts';
import { CommandError } from '../state-commands/command.ts';
import type { ReplySink } from '../resp/reply-sink.ts';
import type { ReplyWriter } from '../resp/reply-writer.ts';
import { parseInteger } from '../state/integers.ts';
import { syntaxError } from '../state/error-messages.ts';
import { serverVersion } from '../version.ts';
import { setName } from './client.ts';
import type { ClientContext, ConnectionCommand, SlotCommand } from './command-types.ts';

const commonFields = { kind: 'connection', keys: [0, 0, 0], group: 'connection' } as const;

export const connectionCommands: readonly ConnectionCommand[] = [
  {
    ...commonFields,
    name: 'hello',
    arity: -1,
    flags: ['noscript', 'loading', 'stale', 'fast'],
    summary: 'Selects the protocol version and returns server properties.',
    run: hello,
  },
  {
    ...commonFields,
    name: 'quit',
    arity: -1,
    flags: ['noscript', 'loading', 'stale', 'fast'],
    summary: 'Closes the connection.',
    run(context, _, reply) {
      reply.simple('OK');
      context.closeAfterReplies();
    },
  },
  {
    ...commonFields,
    name: 'readonly',
    arity: 1,
    flags: ['loading', 'stale', 'fast'],
    group: 'cluster',
    summary: 'Serves reads on this connection from local state, which may be stale.',
    run(context, _, reply) {
      context.readLevel = 'local';
      reply.simple('OK');
    },
  },
  {
    ...commonFields,
    name: 'readwrite',
    arity: 1,
    flags: ['loading', 'stale', 'fast'],
    group: 'cluster',
    summary: 'Makes reads on this connection linearizable, which is the default.',
    run(context, _, reply) {
      context.readLevel = 'linearizable';
      reply.simple('OK');
    },
  },
];

export const slotCommand: SlotCommand = {
  kind: 'slot',
  name: 'rsl.slot',
  arity: 1,
  keys: [0, 0, 0],
  flags: ['loading', 'stale', 'fast'],
  group: 'connection',
  summary: 'Returns a slot that reflects all earlier replies. Pass it to CLIENT RSL-READ AT-LEAST.',
};

function hello(context: ClientContext, args: Args, reply: ReplyWriter): void {
  let version: number = context.respVersion;
  if (args.count > 0) {
    const requested = parseInteger(args.text(0));
    if (requested === undefined) {
      throw new CommandError('ERR Protocol version is not an integer or out of range');
    }
    if (requested !== 2 && requested !== 3) {
      throw new CommandError('NOPROTO unsupported protocol version');
    }
    version = requested;
  }
  for (let i = 1; i < args.count; i++) {
    if (args.is(i, 'AUTH') && i + 2 < args.count) throw new CommandError(noPasswordMessage);
    if (!args.is(i, 'SETNAME') || i + 1 >= args.count) {
      throw new CommandError(`${syntaxError} in HELLO option '${args.text(i)}'`);
    }
    setName(context, args.text(++i));
  }
  context.respVersion = reply.version = version === 3 ? 3 : 2;
  writeServerProperties(context, reply);
}

const noPasswordMessage =
  'WRONGPASS passwords are not supported; connect without one on a trusted network';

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
