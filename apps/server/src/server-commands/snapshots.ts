import type { Args } from '../args.ts';
import { CommandError } from '../state-commands/command.ts';
import type { SnapshotAdmin } from '../snapshots/snapshot-admin.ts';
import { parseInteger } from '../state/integers.ts';
import { notAnInteger, syntaxError } from '../state/error-messages.ts';
import type {
  ConnectionCommand,
  AsyncCommand,
  ServerContext,
  DeferredReply,
} from './command-types.ts';
import { jsonReply } from './json-reply.ts';

const plain = {
  keys: [0, 0, 0],
  flags: ['admin', 'noscript', 'loading', 'stale'],
  group: 'server',
} as const;

/** Given at a time to who copies a snapshot; a reply has to hold it. */
const readBytesMax = 256 * 1024;

/** As operators of Redis know them. */
export const persistenceCommands: readonly ConnectionCommand[] = [
  {
    ...plain,
    kind: 'connection',
    name: 'bgsave',
    arity: -1,
    summary: 'Begins to save a snapshot, and does not wait for it.',
    run({ server }, args, reply) {
      const isKnown = args.count === 0 || (args.count === 1 && args.is(0, 'SCHEDULE'));
      if (!isKnown) throw new CommandError(syntaxError);
      // What becomes of it is in the log and in INFO.
      deskOf(server)
        .save()
        .catch(() => undefined);
      reply.simple('Background saving started');
    },
  },
  {
    ...plain,
    kind: 'connection',
    name: 'lastsave',
    arity: 1,
    summary: 'When a snapshot was last saved since the start, in seconds since 1970; or the start.',
    run({ server }, _, reply) {
      reply.integer(Math.floor((deskOf(server).lastSaveMs || server.startedAtMs) / 1_000));
    },
  },
];

/** Those whose answer takes its time; only their own connection waits for it. */
export const snapshotCommands: readonly AsyncCommand[] = [
  {
    ...plain,
    kind: 'async',
    name: 'save',
    arity: 1,
    summary: 'Saves a snapshot, and answers once it is durable.',
    async run(server) {
      await deskOf(server).save();
      return ok;
    },
  },
  {
    ...plain,
    kind: 'async',
    name: 'rsl.snapshot',
    arity: -2,
    summary: 'SAVE (says where), LIST, PAUSE and RESUME saving, READ digest offset bytes.',
    async run(server, args) {
      const name = args.text(0).toUpperCase();
      const [count, run] = subcommands[name] ?? [];
      if (count === undefined || run === undefined) {
        const known = Object.keys(subcommands).join(', ');
        throw new CommandError(`ERR unknown subcommand '${args.text(0)}'. Try ${known}.`);
      }
      if (args.count - 1 !== count) {
        throw new CommandError(
          `ERR wrong number of arguments for 'rsl.snapshot|${name.toLowerCase()}'`,
        );
      }
      return run(deskOf(server), args, server);
    },
  },
];

type Subcommand = (
  desk: SnapshotAdmin,
  args: Args,
  server: ServerContext,
) => DeferredReply | Promise<DeferredReply>;

const subcommands: Readonly<Record<string, readonly [args: number, run: Subcommand]>> = {
  SAVE: [0, async (desk) => jsonReply(await desk.save())],
  LIST: [0, (desk) => jsonReply(desk.list)],
  PAUSE: [
    0,
    (desk) => {
      desk.pause();
      return ok;
    },
  ],
  RESUME: [
    0,
    (desk) => {
      desk.resume();
      return ok;
    },
  ],
  READ: [3, read],
};

async function read(
  desk: SnapshotAdmin,
  args: Args,
  { limits }: ServerContext,
): Promise<DeferredReply> {
  const [offset, bytes] = [parseInteger(args.text(2)), parseInteger(args.text(3))];
  const isNumber = (value: unknown): value is number => typeof value === 'number' && value >= 0;
  if (!isNumber(offset) || !isNumber(bytes)) throw new CommandError(notAnInteger);
  const most = Math.min(bytes, readBytesMax, Math.floor(limits.outputBytesMax / 2));
  const piece = await desk.read(args.text(1), offset, most);
  return (reply) => reply.bulk(Buffer.from(piece).toString('latin1'));
}

const ok: DeferredReply = (reply) => reply.simple('OK');

function deskOf({ snapshots }: ServerContext): SnapshotAdmin {
  if (snapshots !== undefined) return snapshots;
  throw new CommandError('ERR this server keeps no snapshots');
}
