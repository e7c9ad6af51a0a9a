/** The string commands. SET is in set-string.ts. */
import { stateLimits } from '../state/state-limits.ts';
import { stringTooLong, formatWrongArity } from '../state/error-messages.ts';
import { CommandError, type StateCommand } from './command.ts';
import { setStringCommand } from './set-string.ts';
import { checkKeyLimit, stringOf } from './values.ts';

// V8 stores a concatenated string as a tree of fragments, each of which costs this much memory.
// APPEND copies the string into one piece once the overhead exceeds the string's length.
const fragmentOverheadBytes = 32;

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
        entry.value = oldValue + args.text(1);
        entry.fragmentCount++;
        if (entry.fragmentCount * fragmentOverheadBytes > length) {
          entry.value = Buffer.from(entry.value, 'latin1').toString('latin1');
          entry.fragmentCount = 0;
        }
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
