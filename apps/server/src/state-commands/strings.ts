/** The string commands. SET is in set-string.ts. */
import type { Args } from '../args.ts';
import type { Keyspace } from '../state/keyspace.ts';
import { stateLimits } from '../state/state-limits.ts';
import { stringTooLong, formatWrongArity } from '../state/error-messages.ts';
import type { Work } from '../state/work.ts';
import { CommandError, type StateCommand } from './command.ts';
import { setStringCommand } from './set-string.ts';
import { checkKeyLimit, estimateString, stringOf } from './values.ts';

export const stringCommands: readonly StateCommand[] = [
  {
    name: 'get',
    id: 10,
    version: 1,
    kind: 'read',
    arity: 2,
    keys: [1, 1, 1],
    flags: ['readonly', 'fast'],
    group: 'string',
    summary: 'Returns the string value of a key.',
    estimate: estimateString,
    execute(keyspace, args, reply) {
      const value = stringOf(keyspace.find(args.text(0)));
      if (value === undefined) reply.null();
      else reply.bulk(value);
    },
  },
  setStringCommand,
  {
    name: 'setnx',
    id: 12,
    version: 1,
    kind: 'write',
    arity: 3,
    keys: [1, 1, 1],
    flags: ['write', 'denyoom', 'fast'],
    group: 'string',
    summary: 'Sets the string value of a key only if the key does not exist.',
    estimate: 'arguments',
    execute(keyspace, args, reply) {
      const key = args.text(0);
      if (keyspace.find(key) !== undefined) return reply.integer(0);
      checkKeyLimit(keyspace, 1);
      keyspace.put(key, args.text(1));
      reply.integer(1);
    },
  },
  {
    name: 'getset',
    id: 13,
    version: 1,
    kind: 'write',
    arity: 3,
    keys: [1, 1, 1],
    flags: ['write', 'denyoom', 'fast'],
    group: 'string',
    summary: 'Returns the previous string value of a key after setting it to a new value.',
    estimate: estimateString,
    execute(keyspace, args, reply) {
      const key = args.text(0);
      const oldValue = stringOf(keyspace.find(key));
      if (oldValue === undefined) checkKeyLimit(keyspace, 1);
      keyspace.expiries.setExpiry(keyspace.put(key, args.text(1)), 0);
      if (oldValue === undefined) reply.null();
      else reply.bulk(oldValue);
    },
  },
  {
    name: 'append',
    id: 14,
    version: 1,
    kind: 'write',
    arity: 3,
    keys: [1, 1, 1],
    flags: ['write', 'denyoom', 'fast'],
    group: 'string',
    summary: 'Appends a string to the value of a key; creates the key if it does not exist.',
    estimate: 'arguments',
    execute(keyspace, args, reply) {
      const key = args.text(0);
      const current = keyspace.find(key);
      const oldValue = stringOf(current);
      const length = (oldValue?.length ?? 0) + args.length(1);
      if (length > stateLimits.stringBytesMax) throw new CommandError(stringTooLong);
      if (current === undefined || oldValue === undefined) {
        checkKeyLimit(keyspace, 1);
        keyspace.put(key, args.text(1));
      } else {
        const entry = keyspace.makeWritable(current);
        entry.append(args.text(1));
        keyspace.markChanged(entry);
      }
      reply.integer(length);
    },
  },
  {
    name: 'strlen',
    id: 15,
    version: 1,
    kind: 'read',
    arity: 2,
    keys: [1, 1, 1],
    flags: ['readonly', 'fast'],
    group: 'string',
    summary: 'Returns the length of a string value.',
    estimate: 'arguments',
    execute(keyspace, args, reply) {
      reply.integer(stringOf(keyspace.find(args.text(0)))?.length ?? 0);
    },
  },
  {
    name: 'mget',
    id: 16,
    version: 1,
    kind: 'read',
    arity: -2,
    keys: [1, -1, 1],
    flags: ['readonly', 'fast'],
    group: 'string',
    summary: 'Returns the string values of one or more keys.',
    estimate: estimateStrings,
    execute(keyspace, args, reply) {
      reply.array(args.count);
      for (let i = 0; i < args.count; i++) {
        const value = keyspace.find(args.text(i))?.value;
        if (typeof value === 'string') reply.bulk(value);
        else reply.null();
      }
    },
  },
  {
    name: 'mset',
    id: 17,
    version: 1,
    kind: 'write',
    arity: -3,
    keys: [1, -1, 2],
    flags: ['write', 'denyoom'],
    group: 'string',
    summary: 'Sets the string values of one or more keys.',
    estimate: 'arguments',
    execute(keyspace, args, reply) {
      if (args.count % 2 !== 0) throw new CommandError(formatWrongArity('mset'));
      checkKeyLimit(keyspace, args.count / 2);
      for (let i = 0; i < args.count; i += 2) {
        keyspace.expiries.setExpiry(keyspace.put(args.text(i), args.text(i + 1)), 0);
      }
      reply.simple('OK');
    },
  },
];

function estimateStrings(keyspace: Keyspace, args: Args, work: Work): void {
  for (let i = 0; i < args.count; i++) work.addString(keyspace.find(args.text(i))?.value);
}
