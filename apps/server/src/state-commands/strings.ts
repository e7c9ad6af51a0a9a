/** The string commands. SET has its own file, set-string.ts. */
import type { Args } from '../args.ts';
import type { Keyspace } from '../state/keyspace.ts';
import { formatWrongArity } from '../state/error-messages.ts';
import { isString } from '../state/paged-string.ts';
import type { Work } from '../state/work.ts';
import { CommandError, defaultsOf, type StateCommand } from './command.ts';
import { expiryLimitNote } from './parsing/expiry-time.ts';
import { createSetExHandler, getEx, setString, setStringCommand } from './set-string.ts';
import { estimateLcs, lcs } from './strings/lcs.ts';
import {
  append,
  estimateAppend,
  estimateGetRange,
  estimateSetRange,
  getRange,
  setRange,
} from './strings/ranges.ts';
import { checkRoomForKeys, estimateStringReply, stringOf } from './values.ts';

const { read, fastRead, fastWrite, growingWrite, fastGrowingWrite } = defaultsOf('string');

export const stringCommands: readonly StateCommand[] = [
  {
    ...fastRead,
    name: 'get',
    id: 10,
    arity: 2,
    summary: 'Returns the string value of a key.',
    estimate: estimateStringReply,
    execute(keyspace, args, reply) {
      const value = stringOf(keyspace.find(args.text(0)));
      if (value === undefined) reply.null();
      else reply.bulk(value);
    },
  },
  setStringCommand,
  {
    ...fastGrowingWrite,
    name: 'setnx',
    id: 12,
    arity: 3,
    summary: 'Sets the string value of a key only if the key does not exist.',
    estimate: 'argument-size-only',
    execute(keyspace, args, reply) {
      const key = args.text(0);
      if (keyspace.find(key) !== undefined) return reply.integer(0);
      checkRoomForKeys(keyspace, 1);
      setString(keyspace, key, args.text(1));
      reply.integer(1);
    },
  },
  {
    ...fastGrowingWrite,
    name: 'getset',
    id: 13,
    arity: 3,
    summary: 'Returns the previous string value of a key after setting it to a new value.',
    estimate: estimateStringReply,
    execute(keyspace, args, reply) {
      const key = args.text(0);
      const oldValue = stringOf(keyspace.find(key));
      if (oldValue === undefined) checkRoomForKeys(keyspace, 1);
      setString(keyspace, key, args.text(1));
      if (oldValue === undefined) reply.null();
      else reply.bulk(oldValue);
    },
  },
  {
    ...fastGrowingWrite,
    name: 'append',
    id: 14,
    arity: 3,
    summary: 'Appends a string to the value of a key; creates the key if it does not exist.',
    estimate: estimateAppend,
    execute: append,
  },
  {
    ...fastRead,
    name: 'strlen',
    id: 15,
    arity: 2,
    summary: 'Returns the length of a string value.',
    estimate: 'argument-size-only',
    execute(keyspace, args, reply) {
      reply.integer(stringOf(keyspace.find(args.text(0)))?.length ?? 0);
    },
  },
  {
    ...fastRead,
    name: 'mget',
    id: 16,
    arity: -2,
    keys: [1, -1, 1],
    summary: 'Returns the string values of one or more keys.',
    estimate: estimateStrings,
    execute(keyspace, args, reply) {
      reply.array(args.count);
      for (let i = 0; i < args.count; i++) {
        const value = keyspace.find(args.text(i))?.value;
        if (isString(value)) reply.bulk(value);
        else reply.null();
      }
    },
  },
  {
    ...growingWrite,
    name: 'mset',
    id: 17,
    arity: -3,
    keys: [1, -1, 2],
    summary: 'Sets the string values of one or more keys.',
    estimate: 'argument-size-only',
    execute(keyspace, args, reply) {
      if (args.count % 2 !== 0) throw new CommandError(formatWrongArity('mset'));
      setPairs(keyspace, args);
      reply.simple('OK');
    },
  },
  {
    ...growingWrite,
    name: 'msetnx',
    id: 80,
    arity: -3,
    keys: [1, -1, 2],
    summary: 'Sets the string values of one or more keys only if none of them exists.',
    estimate: 'argument-size-only',
    execute(keyspace, args, reply) {
      if (args.count % 2 !== 0) throw new CommandError(formatWrongArity('msetnx'));
      for (let i = 0; i < args.count; i += 2) {
        if (keyspace.find(args.text(i)) !== undefined) return reply.integer(0);
      }
      setPairs(keyspace, args);
      reply.integer(1);
    },
  },
  {
    ...growingWrite,
    name: 'setex',
    id: 81,
    arity: 4,
    differenceFromRedis: expiryLimitNote,
    summary: 'Sets the string value of a key, and its time to live in seconds.',
    estimate: 'argument-size-only',
    execute: createSetExHandler('setex', 'EX'),
  },
  {
    ...growingWrite,
    name: 'psetex',
    id: 82,
    arity: 4,
    differenceFromRedis: expiryLimitNote,
    summary: 'Sets the string value of a key, and its time to live in milliseconds.',
    estimate: 'argument-size-only',
    execute: createSetExHandler('psetex', 'PX'),
  },
  {
    ...fastWrite,
    name: 'getex',
    id: 83,
    arity: -2,
    differenceFromRedis: expiryLimitNote,
    summary: 'Returns the string value of a key, and sets or removes its expiry.',
    estimate: estimateStringReply,
    execute: getEx,
  },
  {
    ...fastWrite,
    name: 'getdel',
    id: 84,
    arity: 2,
    summary: 'Returns the string value of a key, and deletes the key.',
    estimate: estimateStringReply,
    execute(keyspace, args, reply) {
      const entry = keyspace.find(args.text(0));
      const value = stringOf(entry);
      if (entry === undefined || value === undefined) return reply.null();
      keyspace.remove(entry);
      keyspace.notify('generic', 'del', entry.key);
      reply.bulk(value);
    },
  },
  {
    ...read,
    name: 'getrange',
    id: 85,
    arity: 4,
    summary: 'Returns the bytes of a string between two indexes, inclusive.',
    estimate: estimateGetRange,
    execute: getRange,
  },
  {
    ...read,
    name: 'substr',
    id: 86,
    arity: 4,
    summary: 'The old name of GETRANGE.',
    estimate: estimateGetRange,
    execute: getRange,
  },
  {
    ...growingWrite,
    name: 'setrange',
    id: 87,
    arity: 4,
    differenceFromRedis: 'Strings are limited to 32 MiB.',
    summary: 'Writes into a string at an offset, and fills any gap with zero bytes.',
    estimate: estimateSetRange,
    execute: setRange,
  },
  {
    ...read,
    name: 'lcs',
    id: 88,
    arity: -3,
    keys: [1, 2, 1],
    differenceFromRedis: 'The work limit allows two strings of up to about 3,400 bytes each.',
    summary: 'Returns the longest common subsequence of two strings.',
    estimate: estimateLcs,
    execute: lcs,
  },
];

function setPairs(keyspace: Keyspace, args: Args): void {
  checkRoomForKeys(keyspace, args.count / 2);
  for (let i = 0; i < args.count; i += 2) setString(keyspace, args.text(i), args.text(i + 1));
}

function estimateStrings(keyspace: Keyspace, args: Args, work: Work): void {
  for (let i = 0; i < args.count; i++) work.addString(keyspace.find(args.text(i))?.value);
}
