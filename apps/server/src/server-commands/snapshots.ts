/** The snapshot commands: SAVE, BGSAVE and LASTSAVE as in Redis. */
import { CommandError } from '../state-commands/command.ts';
import { syntaxError } from '../state/error-messages.ts';
import type { AsyncCommand, ConnectionCommand } from './command-types.ts';

const commonFields = {
  keys: [0, 0, 0], // No key arguments.
  flags: ['admin', 'noscript', 'loading', 'stale'],
  group: 'server',
  role: 'admin',
} as const;

export const snapshotCommands: readonly (AsyncCommand | ConnectionCommand)[] = [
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
      server.snapshots.save().catch(() => undefined);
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
      reply.integer(Math.floor((server.snapshots.lastSaveMs || server.startedAtMs) / 1_000));
    },
  },
  {
    ...commonFields,
    kind: 'async',
    name: 'save',
    arity: 1,
    summary: 'Saves a snapshot and replies once it is durable.',
    async run(server) {
      await server.snapshots.save();
      return (reply) => reply.simple('OK');
    },
  },
];
