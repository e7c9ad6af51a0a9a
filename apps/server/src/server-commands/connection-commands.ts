/** Defines the commands QUIT, RESET, READONLY, READWRITE and RSL.SLOT. */
import type { ConnectionCommand, SlotCommand } from './command-types.ts';

const commonFields = { kind: 'connection', keys: [0, 0, 0], group: 'connection' } as const;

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
  role: 'read-only',
  summary: 'Returns a slot that reflects all earlier replies. Pass it to CLIENT RSL-READ AT-LEAST.',
};
