/** The stream commands. */
import { defaultsOf, type StateCommand } from './command.ts';
import { parseBlockingGroupRead, parseBlockingRead } from './streams/blocking.ts';
import { addEntry, deleteEntries, listEntries, setLastId, trimEntries } from './streams/entries.ts';
import { manageGroup, xgroupSyntax } from './streams/groups.ts';
import { describe, xinfoSyntax } from './streams/info.ts';
import { acknowledge, claimByIds, claimIdle, listPending } from './streams/pending.ts';
import { readAsGroup, readStreams } from './streams/read.ts';
import { findStream, handlersFromRun } from './streams/stream-call.ts';

const { read, fastRead, write, fastWrite, fastGrowingWrite } = defaultsOf('stream');

export const streamCommands: readonly StateCommand[] = [
  {
    ...fastGrowingWrite,
    name: 'xadd',
    id: 7,
    arity: -5,
    summary: 'Appends an entry to a stream, and optionally trims the stream.',
    estimate: 'argument-size-only',
    execute: addEntry,
  },
  {
    ...write,
    name: 'xtrim',
    id: 8,
    arity: -4,
    summary: 'Removes the oldest entries of a stream.',
    estimate: 'argument-size-only',
    execute: trimEntries,
  },
  {
    ...fastWrite,
    name: 'xdel',
    id: 9,
    arity: -3,
    summary: 'Deletes entries of a stream by their IDs.',
    ...handlersFromRun(deleteEntries),
  },
  {
    ...fastRead,
    name: 'xlen',
    id: 18,
    arity: 2,
    summary: 'Returns the number of entries of a stream.',
    estimate: 'argument-size-only',
    execute: (keyspace, args, reply) =>
      reply.integer(findStream(keyspace, args.text(0))?.entryCount ?? 0),
  },
  {
    ...read,
    name: 'xrange',
    id: 19,
    arity: -4,
    summary: 'Returns the entries in a range of IDs, oldest first.',
    ...handlersFromRun((call) => listEntries(call, 'ascending')),
  },
  {
    ...read,
    name: 'xrevrange',
    id: 24,
    arity: -4,
    summary: 'Returns the entries in a range of IDs, newest first.',
    ...handlersFromRun((call) => listEntries(call, 'descending')),
  },
  {
    ...read,
    name: 'xread',
    id: 25,
    arity: -4,
    keys: [0, 0, 0],
    flags: ['readonly', 'blocking', 'movablekeys'],
    summary: 'Returns the entries after given IDs in several streams, or waits for such entries.',
    differenceFromRedis:
      'A blocked client can miss an entry that is removed right after it was added.',
    ...handlersFromRun(readStreams),
    parseBlocking: parseBlockingRead,
  },
  {
    ...write,
    name: 'xreadgroup',
    id: 26,
    arity: -7,
    keys: [0, 0, 0],
    flags: ['write', 'blocking', 'movablekeys'],
    summary: 'Delivers new or pending entries to a consumer of a group, or waits for new ones.',
    differenceFromRedis:
      'Blocked clients of different servers are not always served in order of arrival.',
    ...handlersFromRun(readAsGroup),
    parseBlocking: parseBlockingGroupRead,
  },
  {
    ...write,
    ...xgroupSyntax,
    id: 27,
    arity: -2,
    keys: [0, 0, 0],
    summary: 'Creates, changes or removes a consumer group or a consumer.',
    ...handlersFromRun(manageGroup, 'growthBytes'),
  },
  {
    ...fastWrite,
    name: 'xack',
    id: 28,
    arity: -4,
    summary: 'Acknowledges entries, so that they are no longer pending in a group.',
    ...handlersFromRun(acknowledge),
  },
  {
    ...read,
    name: 'xpending',
    id: 29,
    arity: -3,
    summary: 'Lists the entries that a group has delivered, and that are not acknowledged.',
    ...handlersFromRun(listPending),
  },
  {
    ...fastWrite,
    name: 'xclaim',
    id: 34,
    arity: -6,
    summary: 'Transfers pending entries to another consumer, by their IDs.',
    ...handlersFromRun(claimByIds),
  },
  {
    ...fastWrite,
    name: 'xautoclaim',
    id: 35,
    arity: -6,
    summary: 'Transfers idle pending entries to another consumer, and returns a cursor.',
    ...handlersFromRun(claimIdle),
  },
  {
    ...fastGrowingWrite,
    name: 'xsetid',
    id: 36,
    arity: -3,
    summary: 'Sets the last ID and the counters of a stream.',
    estimate: 'argument-size-only',
    execute: setLastId,
  },
  {
    ...read,
    ...xinfoSyntax,
    id: 37,
    arity: -2,
    keys: [0, 0, 0],
    differenceFromRedis: '`radix-tree-keys` and `radix-tree-nodes` are approximate.',
    summary: 'Describes a stream, its consumer groups or the consumers of a group.',
    ...handlersFromRun(describe),
  },
];
