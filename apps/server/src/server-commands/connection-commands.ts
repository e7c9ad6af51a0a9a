/** Defines the commands QUIT, RESET, READONLY, READWRITE, WAIT and RSL.SLOT. */
import { parseInteger } from '../state/integers.ts';
import { CommandError } from '../state-commands/command.ts';
import { requireInteger } from '../state-commands/values.ts';
import type { ConnectionCommand, SlotCommand } from './command-types.ts';

const noKeys = [0, 0, 0] as const;
const commonFields = { kind: 'connection', keys: noKeys, group: 'connection' } as const;

export const connectionCommands: readonly ConnectionCommand[] = [
  {
    ...commonFields,
    name: 'reset',
    arity: 1,
    flags: ['noscript', 'loading', 'stale', 'fast', 'no_auth'],
    role: 'anyone',
    summary: 'Returns the connection to its initial state, which also undoes AUTH.',
    run(context, _, reply) {
      context.reset();
      reply.simple('RESET');
    },
  },
  {
    ...commonFields,
    name: 'quit',
    arity: -1,
    flags: ['noscript', 'loading', 'stale', 'fast', 'no_auth'],
    role: 'anyone',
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
    role: 'read-only',
    summary: 'Serves reads on this connection from local state, which may be stale.',
    differenceFromRedis: 'Selects local reads, which may be stale, on any replica.',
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
    role: 'read-only',
    summary: 'Makes reads on this connection linearizable, which is the default.',
    differenceFromRedis: 'Selects linearizable reads, on any replica.',
    run(context, _, reply) {
      context.readLevel = 'linearizable';
      reply.simple('OK');
    },
  },
  {
    ...commonFields,
    name: 'wait',
    arity: 3,
    flags: ['noscript'],
    group: 'generic',
    role: 'read-only',
    summary: 'Returns the number of voters guaranteed to have each acknowledged write, minus one.',
    differenceFromRedis:
      'Never waits, because a majority of the voters already has every acknowledged write. ' +
      'Returns the size of that majority minus one: 1 for three voters, and 2 for five.',
    run({ server }, args, reply) {
      // Both arguments are only validated, since this command never waits.
      requireInteger(args.text(0));
      const timeoutMs = parseInteger(args.text(1));
      if (timeoutMs === undefined) {
        throw new CommandError('ERR timeout is not an integer or out of range');
      }
      if (timeoutMs < 0) throw new CommandError('ERR timeout is negative');
      const voters = server.replica.status().members.filter(({ role }) => role === 'voter');
      reply.integer(Math.floor(voters.length / 2));
    },
  },
];

/** Has no `run`, because the connection writes the reply itself. */
export const slotCommand: SlotCommand = {
  kind: 'slot',
  name: 'rsl.slot',
  arity: 1,
  keys: noKeys,
  flags: ['loading', 'stale', 'fast'],
  group: 'connection',
  role: 'read-only',
  summary: 'Returns a slot for CLIENT RSL-READ AT-LEAST. No earlier reply saw a later slot.',
};
