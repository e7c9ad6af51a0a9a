/** The commands that apply to keys of any type. */
import { syntaxError } from '../state/error-messages.ts';
import { CommandError, type StateCommand } from './command.ts';

export const keyCommands: readonly StateCommand[] = [
  {
    name: 'del',
    id: 30,
    version: 1,
    kind: 'write',
    arity: -2,
    keys: [1, -1, 1],
    flags: ['write'],
    group: 'generic',
    summary: 'Deletes one or more keys.',
    estimate: 'arguments',
    execute(keyspace, args, reply) {
      let deleted = 0;
      for (let i = 0; i < args.count; i++) {
        const entry = keyspace.find(args.text(i));
        if (entry === undefined) continue;
        keyspace.remove(entry);
        deleted++;
      }
      reply.integer(deleted);
    },
  },
  {
    name: 'exists',
    id: 31,
    version: 1,
    kind: 'read',
    arity: -2,
    keys: [1, -1, 1],
    flags: ['readonly', 'fast'],
    group: 'generic',
    summary: 'Counts how many of the keys exist. A repeated key counts each time.',
    estimate: 'arguments',
    execute(keyspace, args, reply) {
      let count = 0;
      for (let i = 0; i < args.count; i++) {
        if (keyspace.find(args.text(i)) !== undefined) count++;
      }
      reply.integer(count);
    },
  },
  {
    name: 'dbsize',
    id: 32,
    version: 1,
    kind: 'read',
    arity: 1,
    keys: [0, 0, 0],
    flags: ['readonly', 'fast'],
    group: 'server',
    summary: 'Returns the number of keys.',
    estimate: 'arguments',
    execute: (keyspace, _, reply) => reply.integer(keyspace.size),
  },
  {
    name: 'flushall',
    id: 33,
    version: 1,
    kind: 'write',
    arity: -1,
    keys: [0, 0, 0],
    flags: ['write'],
    group: 'server',
    role: 'admin',
    summary: 'Removes all keys.',
    estimate: 'arguments',
    execute(keyspace, args, reply) {
      const isValid = args.count === 0 || args.is(0, 'ASYNC') || args.is(0, 'SYNC');
      if (args.count > 1 || !isValid) throw new CommandError(syntaxError);
      keyspace.clear();
      reply.simple('OK');
    },
  },
];
