/** The snapshot commands: SAVE, BGSAVE and LASTSAVE as in Redis, and RSL.SNAPSHOT. */
import type { Args } from '../args.ts';
import { CommandError } from '../state-commands/command.ts';
import type { SnapshotAdmin } from '../snapshots/snapshot-admin.ts';
import { parseInteger } from '../state/integers.ts';
import { notAnInteger, syntaxError } from '../state/error-messages.ts';
import { readAdminArguments } from './admin-arguments.ts';
import type {
  ConnectionCommand,
  AsyncCommand,
  ServerContext,
  DeferredReply,
} from './command-types.ts';
import { jsonReply } from './json-reply.ts';

const commonFields = {
  keys: [0, 0, 0], // No key arguments.
  flags: ['admin', 'noscript', 'loading', 'stale'],
  group: 'server',
  role: 'admin',
} as const;

/** The maximum size of a reply to RSL.SNAPSHOT READ. */
const readBytesMax = 256 * 1024;

export const immediateSnapshotCommands: readonly ConnectionCommand[] = [
  {
    ...commonFields,
    kind: 'connection',
    name: 'bgsave',
    arity: -1,
    summary: 'Saves a snapshot in the background.',
    run({ server }, args, reply) {
      const isValid = args.count === 0 || (args.count === 1 && args.is(0, 'SCHEDULE'));
      if (!isValid) throw new CommandError(syntaxError);
      // Ignore a rejection here, because the server log and INFO report the outcome.
      const saving = requireSnapshots(server).save();
      saving.catch(() => undefined);
      reply.simple('Background saving started');
    },
  },
  {
    ...commonFields,
    kind: 'connection',
    name: 'lastsave',
    flags: ['loading', 'stale', 'fast'],
    arity: 1,
    summary: 'Returns the Unix time of the last save, or of server startup if there was none.',
    run({ server }, _, reply) {
      reply.integer(
        Math.floor((requireSnapshots(server).lastSaveMs || server.startedAtMs) / 1_000),
      );
    },
  },
];

/** The slow commands. Each blocks only the connection that sent it. */
export const asyncSnapshotCommands: readonly AsyncCommand[] = [
  {
    ...commonFields,
    kind: 'async',
    name: 'save',
    arity: 1,
    summary: 'Saves a snapshot and replies once it is durable.',
    async run(server) {
      await requireSnapshots(server).save();
      return okReply;
    },
  },
  {
    ...commonFields,
    kind: 'async',
    name: 'rsl.snapshot',
    arity: -2,
    summary:
      'Manages snapshots: SAVE, FETCH, LIST, PAUSE, RESUME or READ <digest> <offset> <bytes>.',
    async run(server, args) {
      const [first = ''] = readAdminArguments(args);
      const name = first.toUpperCase();
      const [argCount, run] = subcommands[name] ?? [];
      if (argCount === undefined || run === undefined) {
        const names = Object.keys(subcommands).join(', ');
        throw new CommandError(`ERR unknown subcommand '${first}'. Try ${names}.`);
      }
      if (args.count - 1 !== argCount) {
        throw new CommandError(
          `ERR wrong number of arguments for 'rsl.snapshot|${name.toLowerCase()}'`,
        );
      }
      return run(requireSnapshots(server), args, server);
    },
  },
];

type Subcommand = (
  admin: SnapshotAdmin,
  args: Args,
  server: ServerContext,
) => DeferredReply | Promise<DeferredReply>;

const subcommands: Readonly<Record<string, readonly [args: number, run: Subcommand]>> = {
  SAVE: [0, async (admin) => jsonReply(await admin.save())],
  FETCH: [0, async (admin) => jsonReply((await admin.fetch()) ?? { meta: null })],
  LIST: [0, (admin) => jsonReply(admin.list)],
  PAUSE: [
    0,
    (admin) => {
      admin.pause();
      return okReply;
    },
  ],
  RESUME: [
    0,
    (admin) => {
      admin.resume();
      return okReply;
    },
  ],
  READ: [3, readChunk],
};

async function readChunk(
  admin: SnapshotAdmin,
  args: Args,
  { limits }: ServerContext,
): Promise<DeferredReply> {
  const [offset, bytes] = [parseInteger(args.text(2)), parseInteger(args.text(3))];
  const isValid = (value: unknown): value is number => typeof value === 'number' && value >= 0;
  if (!isValid(offset) || !isValid(bytes)) throw new CommandError(notAnInteger);
  // Stay well below `outputBytesMax`, because a reply that exceeds it becomes an error.
  const bytesMax = Math.min(bytes, readBytesMax, Math.floor(limits.outputBytesMax / 2));
  const chunk = await admin.read(args.text(1), offset, bytesMax);
  return (reply) => reply.bulk(Buffer.from(chunk).toString('latin1'));
}

const okReply: DeferredReply = (reply) => reply.simple('OK');

function requireSnapshots({ snapshots }: ServerContext): SnapshotAdmin {
  if (snapshots !== undefined) return snapshots;
  throw new CommandError('ERR snapshots are disabled on this server');
}
