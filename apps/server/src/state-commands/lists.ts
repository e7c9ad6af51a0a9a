/** The list commands, except for those that block. */
import type { StateCommand } from './command.ts';
import { estimatePop, move, parseMove, parsePop, pop, popFirst, push, pushIfExists } from './lists/ends.ts';
import { estimateIndex, estimateRange, estimateSet, estimateTrim, lindex, lrange, lset, ltrim, parseRange } from './lists/ranges.ts';
import { estimateWith, parseMultiPop } from './lists/requests.ts';
import { estimateEdit, estimatePosition, linsert, lpos, lrem, parseInsert, parsePosition, parseRemove } from './lists/search.ts';
import { listOf } from './values.ts';

const listSpec = { keys: [1, 1, 1], group: 'list' } as const;
const pushSpec = {
  ...listSpec,
  kind: 'write',
  flags: ['write', 'denyoom', 'fast'],
  arity: -3,
} as const;
const popSpec = { ...listSpec, kind: 'write', flags: ['write', 'fast'], arity: -2 } as const;
const readSpec = { ...listSpec, kind: 'read', flags: ['readonly'] } as const;
const growSpec = { ...listSpec, kind: 'write', flags: ['write', 'denyoom'] } as const;
const shrinkSpec = { ...listSpec, kind: 'write', flags: ['write'] } as const;

export const listCommands: readonly StateCommand[] = [
  {
    ...pushSpec,
    name: 'lpush',
    id: 50,
    version: 1,
    summary: 'Prepends one or more items to a list; creates the key if it does not exist.',
    estimate: 'arguments',
    execute: (keyspace, args, reply) => push(keyspace, args, 'left', reply),
  },
  {
    ...pushSpec,
    name: 'rpush',
    id: 51,
    version: 1,
    summary: 'Appends one or more items to a list; creates the key if it does not exist.',
    estimate: 'arguments',
    execute: (keyspace, args, reply) => push(keyspace, args, 'right', reply),
  },
  {
    ...popSpec,
    name: 'lpop',
    id: 52,
    version: 1,
    summary: 'Removes and returns the first items of a list.',
    estimate: estimateWith((args) => parsePop(args, 'left'), estimatePop),
    execute: (keyspace, args, reply) => pop(keyspace, args, 'left', reply),
  },
  {
    ...popSpec,
    name: 'rpop',
    id: 53,
    version: 1,
    summary: 'Removes and returns the last items of a list.',
    estimate: estimateWith((args) => parsePop(args, 'right'), estimatePop),
    execute: (keyspace, args, reply) => pop(keyspace, args, 'right', reply),
  },
  {
    ...listSpec,
    name: 'llen',
    id: 54,
    version: 1,
    kind: 'read',
    arity: 2,
    flags: ['readonly', 'fast'],
    summary: 'Returns the length of a list.',
    estimate: 'arguments',
    execute: (keyspace, args, reply) =>
      reply.integer(listOf(keyspace.find(args.text(0)))?.length ?? 0),
  },
  {
    ...listSpec,
    name: 'lrange',
    id: 55,
    version: 1,
    kind: 'read',
    arity: 4,
    flags: ['readonly'],
    summary: 'Returns a range of items of a list.',
    estimate: estimateWith(parseRange, estimateRange),
    execute: lrange,
  },
  {
...pushSpec, name: 'lpushx', id: 190, version: 1,  summary: 'Prepends items to a list, unless the key is missing.', estimate: 'arguments', execute: (keyspace, args, reply) => pushIfExists(keyspace, args, 'left', reply) },
  {
...pushSpec, name: 'rpushx', id: 191, version: 1,  summary: 'Appends items to a list, unless the key is missing.', estimate: 'arguments', execute: (keyspace, args, reply) => pushIfExists(keyspace, args, 'right', reply) },
  {
...readSpec, name: 'lindex', id: 192, version: 1, arity: 3, summary: 'Returns the item at an index of a list.', estimate: estimateIndex, execute: lindex },
  {
...growSpec, name: 'lset', id: 193, version: 1, arity: 4, summary: 'Replaces the item at an index of a list.', estimate: estimateSet, execute: lset },
  {
...shrinkSpec, name: 'ltrim', id: 194, version: 1, arity: 4, summary: 'Keeps only a range of items of a list.', estimate: estimateWith(parseRange, estimateTrim), execute: ltrim },
  {
...readSpec, name: 'lpos', id: 195, version: 1, arity: -3, difference: 'A RANK of -9223372036854775808 matches nothing, instead of overflowing.', summary: 'Returns the indexes at which a list has an item.', estimate: estimateWith(parsePosition, estimatePosition), execute: lpos },
  {
...growSpec, name: 'linsert', id: 196, version: 1, arity: 5, summary: 'Adds an item next to the first occurrence of another item.', estimate: estimateWith(parseInsert, estimateEdit), execute: linsert },
  {
...shrinkSpec, name: 'lrem', id: 197, version: 1, arity: 4, summary: 'Removes occurrences of an item from a list.', estimate: estimateWith(parseRemove, estimateEdit), execute: lrem },
  {
...growSpec, name: 'lmove', id: 198, version: 1, arity: 5, keys: [1, 2, 1], summary: 'Moves an item from either end of a list to either end of another list.', estimate: estimateWith(parseMove, estimatePop), execute: (keyspace, args, reply) => move(keyspace, parseMove(args), reply) },
  {
...growSpec, name: 'rpoplpush', id: 199, version: 1, arity: 3, keys: [1, 2, 1], summary: 'Moves the last item of a list to the start of another list.', estimate: estimateWith(parseMove, estimatePop), execute: (keyspace, args, reply) => move(keyspace, parseMove(args), reply) },
  {
...shrinkSpec, name: 'lmpop', id: 200, version: 1, arity: -4, keys: [0, 0, 0], flags: ['write', 'movablekeys'], summary: 'Pops items from the first of several lists that exists.', estimate: estimateWith((args) => parseMultiPop(args, 0), estimatePop), execute: (keyspace, args, reply) => popFirst(keyspace, parseMultiPop(args, 0), 'array', reply) },
];
