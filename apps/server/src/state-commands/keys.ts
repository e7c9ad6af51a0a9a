/** The commands that apply to keys of any type. The *work limit* caps the cost of one command. */
import type { Args } from '../args.ts';
import type { ReplySink } from '../resp/reply-sink.ts';
import type { Keyspace } from '../state/keyspace.ts';
import { defaultsOf, type StateCommand } from './command.ts';
import { deleteKeys, flush } from './keys/delete.ts';
import { dump, estimateDump, estimateRestore, restore } from './keys/dump.ts';
import { typeOf } from './keys/items.ts';
import { describeMemory, describeObject, estimateObjectOrMemory } from './keys/object.ts';
import { copy, estimateCopy, estimateRename, move, rename } from './keys/rename.ts';
import {
  estimateKeys,
  estimateRandomKey,
  estimateScan,
  listKeys,
  randomKey,
  scan,
} from './keys/scan.ts';
import { createSortHandlers } from './keys/sort.ts';

const { read, fastRead, write, fastWrite, growingWrite } = defaultsOf('generic');

/** Removing all keys has every replica check the blocked commands of those keys. */
const estimateFlush: StateCommand['estimate'] = ({ waiters }, _, work) => {
  work.itemSteps += Math.floor(waiters.bytes / 64);
};

const renameDifference = 'When memory is full, a key cannot get a longer name.';
const dumpDifference = 'Payloads have their own format, and cannot be exchanged with Redis.';
const sortDifference =
  'ALPHA compares bytes, as Redis does in the C locale. With a BY pattern that has no `*`, ' +
  'the members of a set are sorted by bytes. The work limit allows 30,000 to 40,000 short items.';

export const keyCommands: readonly StateCommand[] = [
  {
    ...write,
    name: 'del',
    id: 30,
    arity: -2,
    keys: [1, -1, 1],
    summary: 'Deletes one or more keys.',
    estimate: 'argument-size-only',
    execute: deleteKeys,
  },
  {
    ...fastWrite,
    name: 'unlink',
    id: 94,
    arity: -2,
    keys: [1, -1, 1],
    summary: 'Deletes one or more keys, like DEL.',
    estimate: 'argument-size-only',
    execute: deleteKeys,
  },
  {
    ...fastRead,
    name: 'exists',
    id: 31,
    arity: -2,
    keys: [1, -1, 1],
    summary: 'Counts how many of the keys exist. A repeated key counts each time.',
    estimate: 'argument-size-only',
    execute: countExisting,
  },
  {
    ...fastRead,
    name: 'touch',
    id: 95,
    arity: -2,
    keys: [1, -1, 1],
    summary: 'Counts how many of the keys exist, like EXISTS.',
    estimate: 'argument-size-only',
    execute: countExisting,
  },
  {
    ...fastRead,
    name: 'type',
    id: 96,
    arity: 2,
    summary: 'Returns the type of the value of a key, or none.',
    estimate: 'argument-size-only',
    execute(keyspace, args, reply) {
      const entry = keyspace.find(args.text(0));
      reply.simple(entry === undefined ? 'none' : typeOf(entry));
    },
  },
  {
    ...fastRead,
    name: 'dbsize',
    id: 32,
    arity: 1,
    keys: [0, 0, 0],
    group: 'server',
    summary: 'Returns the number of keys.',
    estimate: 'argument-size-only',
    execute: (keyspace, _, reply) => reply.integer(keyspace.size),
  },
  {
    ...write,
    name: 'flushall',
    id: 33,
    arity: -1,
    keys: [0, 0, 0],
    group: 'server',
    role: 'admin',
    summary: 'Removes all keys.',
    estimate: estimateFlush,
    execute: flush,
  },
  {
    ...write,
    name: 'flushdb',
    id: 97,
    arity: -1,
    keys: [0, 0, 0],
    group: 'server',
    role: 'admin',
    summary: 'Removes all keys, like FLUSHALL.',
    estimate: estimateFlush,
    execute: flush,
  },
  {
    ...write,
    name: 'rename',
    id: 98,
    arity: 3,
    keys: [1, 2, 1],
    differenceFromRedis: renameDifference,
    summary: 'Renames a key, and replaces any key that has the new name.',
    estimate: estimateRename,
    execute(keyspace, args, reply) {
      rename(keyspace, args, 'replace');
      reply.simple('OK');
    },
  },
  {
    ...fastWrite,
    name: 'renamenx',
    id: 99,
    arity: 3,
    keys: [1, 2, 1],
    differenceFromRedis: renameDifference,
    summary: 'Renames a key only if no key has the new name.',
    estimate: estimateRename,
    execute: (keyspace, args, reply) => reply.integer(rename(keyspace, args, 'skip') ? 1 : 0),
  },
  {
    ...growingWrite,
    name: 'copy',
    id: 100,
    arity: -3,
    keys: [1, 2, 1],
    differenceFromRedis: 'Only database 0 exists.',
    summary: 'Copies the value and the expiry of a key to another key.',
    estimate: estimateCopy,
    execute: copy,
  },
  {
    ...fastWrite,
    name: 'move',
    id: 101,
    arity: 3,
    differenceFromRedis: 'Always fails, because only database 0 exists.',
    summary: 'Moves a key to another database.',
    estimate: 'argument-size-only',
    execute: move,
  },
  {
    ...read,
    name: 'keys',
    id: 102,
    arity: 2,
    keys: [0, 0, 0],
    differenceFromRedis: 'Exceeds the work limit at a few hundred thousand keys. Use SCAN.',
    summary: 'Returns all keys that match a pattern.',
    estimate: estimateKeys,
    execute: listKeys,
  },
  {
    ...read,
    name: 'scan',
    id: 103,
    arity: -2,
    keys: [0, 0, 0],
    differenceFromRedis:
      'If a transaction or script deletes and recreates a key during a scan, the scan can miss ' +
      'that key. In READONLY mode, a scan can also miss keys if you pass its cursor to a replica ' +
      'that lags behind the one that returned the cursor.',
    summary: 'Returns some keys, and a cursor from which any replica can continue.',
    estimate: estimateScan,
    execute: scan,
  },
  {
    ...read,
    name: 'randomkey',
    id: 104,
    arity: 1,
    keys: [0, 0, 0],
    summary: 'Returns a random key.',
    estimate: estimateRandomKey,
    execute: randomKey,
  },
  {
    ...write,
    ...createSortHandlers('write'),
    name: 'sort',
    id: 105,
    arity: -2,
    flags: ['write', 'denyoom', 'movablekeys'],
    summary: 'Sorts the items of a list, set or sorted set, and returns or stores them.',
    differenceFromRedis: sortDifference,
  },
  {
    ...read,
    ...createSortHandlers('read'),
    name: 'sort_ro',
    id: 106,
    arity: -2,
    flags: ['readonly', 'movablekeys'],
    summary: 'Returns the sorted items of a list, set or sorted set.',
    differenceFromRedis: sortDifference,
  },
  {
    ...read,
    name: 'dump',
    id: 107,
    arity: 2,
    differenceFromRedis: dumpDifference,
    summary: 'Returns the value of a key as a payload for RESTORE.',
    estimate: estimateDump,
    execute: dump,
  },
  {
    ...growingWrite,
    name: 'restore',
    id: 108,
    arity: -4,
    differenceFromRedis: `${dumpDifference} IDLETIME and FREQ have no effect.`,
    summary: 'Creates a key from a payload that DUMP returned.',
    estimate: estimateRestore,
    execute: restore,
  },
  {
    ...read,
    name: 'object',
    subcommandArities: { encoding: 3, freq: 3, idletime: 3, refcount: 3, help: 2 },
    id: 109,
    arity: -2,
    keys: [0, 0, 0],
    flags: [],
    differenceFromRedis:
      'ENCODING depends only on the current value, and is never listpack or intset. IDLETIME is ' +
      'always 0, and REFCOUNT is always 1.',
    summary: 'Describes how the value of a key is stored.',
    estimate: estimateObjectOrMemory,
    execute: describeObject,
  },
  {
    ...read,
    name: 'memory',
    subcommandArities: { usage: -3, help: 2 },
    id: 110,
    arity: -2,
    keys: [0, 0, 0],
    flags: [],
    group: 'server',
    differenceFromRedis:
      'Supports only USAGE and HELP. USAGE returns the bytes counted towards `--max-memory`.',
    summary: 'Returns the memory that a key takes.',
    estimate: estimateObjectOrMemory,
    execute: describeMemory,
  },
];

function countExisting(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  let count = 0;
  for (let i = 0; i < args.count; i++) if (keyspace.find(args.text(i)) !== undefined) count++;
  reply.integer(count);
}
