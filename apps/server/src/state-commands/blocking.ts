/**
 * The blocking commands, such as BLPOP. As defined here they never block, but reply with null if
 * there is nothing to pop. `bundle/waiter-executor.ts` makes them wait.
 */
import type { Args } from '../args.ts';
import type { ReplySink } from '../resp/reply-sink.ts';
import { SortedSet } from '../state/collections/sorted-set.ts';
import type { Keyspace } from '../state/keyspace.ts';
import { List, type ListEnd } from '../state/list.ts';
import { planSortedPop } from './collections/sorted-pops.ts';
import { CommandError, type StateCommand } from './command.ts';
import { estimatePop, move, parseMove, popFromFirstExisting } from './lists/ends.ts';
import { createEstimator, type PopRequest, parseMultiPop } from './lists/requests.ts';
import {
  longDoubleLengthMax,
  longDoubleSteps,
  parseDouble,
  parseLongDouble,
} from './parsing/floats.ts';

// The parts of a blocking command that depend on the type of collection.
const lists = {
  group: 'list',
  estimate: estimatePop,
  countItems: (value: unknown) => (value instanceof List ? value.length : 0),
};

const sortedSets: typeof lists = {
  group: 'sorted-set',
  estimate: (keyspace, request, work) =>
    planSortedPop(keyspace, request, 'key-and-pairs').estimate(work),
  countItems: (value) => (value instanceof SortedSet ? value.size : 0),
};

/** Builds a blocking command from a pop operation. */
function blockingPop<Request extends PopRequest>(
  { countItems, estimate, group }: typeof lists,
  syntax: 'timeout-first' | 'timeout-last',
  parsePop: (args: Args) => Request,
  pop: (keyspace: Keyspace, request: Request, reply: ReplySink) => void,
): Pick<StateCommand, 'kind' | 'group' | 'parseBlocking' | 'estimate' | 'execute'> {
  const timeoutOf = (args: Args): string =>
    args.text(syntax === 'timeout-first' ? 0 : args.count - 1);
  const estimateItems = createEstimator(parsePop, estimate);
  const parse = (args: Args) => ({ ...parsePop(args), timeoutMs: parseTimeoutMs(timeoutOf(args)) });
  return {
    kind: 'write',
    group,
    parseBlocking(args) {
      const { count, keys, timeoutMs } = parse(args);
      // The keys come first, or after the timeout and the number of keys.
      const before = syntax === 'timeout-first' ? [timeoutOf(args), '1'] : [];
      const after = args.texts(before.length + keys.length);
      const argumentsFor = (key: string): string[] => [...before, key, ...after];
      return { keys, source: group, count, timeoutMs, countItems, argumentsFor };
    },
    estimate(keyspace, args, work) {
      work.itemSteps += longDoubleSteps(timeoutOf(args)); // The cost of parsing the timeout.
      estimateItems(keyspace, args, work);
    },
    execute: (keyspace, args, reply) => pop(keyspace, parse(args), reply),
  };
}

function parseTimeoutMs(text: string): number {
  const seconds = text.length > longDoubleLengthMax ? undefined : parseSeconds(text);
  if (seconds === undefined) throw new CommandError('ERR timeout is not a float or out of range');
  const ms = Math.ceil(seconds * 1_000);
  // As in Redis, a timeout that overflows 64 bits gets the same error as a negative one.
  if (ms < 0 || ms >= 2 ** 63) throw new CommandError('ERR timeout is negative');
  return ms;
}

/** Parses any C `long double`, as Redis does, and clamps it to the range of a double. */
function parseSeconds(text: string): number | undefined {
  const seconds = parseDouble(text);
  if (seconds !== undefined || parseLongDouble(text) === undefined) return seconds;
  // The value underflows or overflows a double. `p-` is a negative exponent in a hex float.
  const isTiny = Number(text) === 0 || /p-/i.test(text);
  return (text.startsWith('-') ? -1 : 1) * (isTiny ? Number.MIN_VALUE : Number.MAX_VALUE);
}

/**
 * Returns a parser for the arguments `key... timeout`. In a sorted set, the `left` end has the
 * lowest score.
 */
const parseKeys =
  (end: ListEnd) =>
  (args: Args): PopRequest => ({ keys: args.texts(0).slice(0, -1), end, count: 1 });

const popItem = (keyspace: Keyspace, request: PopRequest, reply: ReplySink): void =>
  popFromFirstExisting(keyspace, request, 'item', reply);

const popMember = (keyspace: Keyspace, request: PopRequest, reply: ReplySink): void =>
  planSortedPop(keyspace, request, 'key-member-score').execute(reply);

const differenceFromRedis =
  'Clients of different servers are not always served in order of arrival.';
const flags = ['write', 'noscript', 'blocking'];
const popSpec = { arity: -3, keys: [1, -2, 1], flags, differenceFromRedis } as const;
const indexAfterTimeout = 1;
const multiPopSpec = {
  arity: -5,
  keys: [0, 0, 0],
  flags: ['write', 'blocking', 'movablekeys'],
  differenceFromRedis,
} as const;
const moveSpec = {
  ...blockingPop(lists, 'timeout-last', parseMove, move),
  keys: [1, 2, 1],
  flags: ['write', 'denyoom', 'noscript', 'blocking'],
  differenceFromRedis,
} as const;

export const blockingCommands: readonly StateCommand[] = [
  {
    ...popSpec,
    name: 'blpop',
    id: 201,
    version: 1,
    summary: 'Waits until one of the lists has items, and pops its first item.',
    ...blockingPop(lists, 'timeout-last', parseKeys('left'), popItem),
  },
  {
    ...popSpec,
    name: 'brpop',
    id: 202,
    version: 1,
    summary: 'Waits until one of the lists has items, and pops its last item.',
    ...blockingPop(lists, 'timeout-last', parseKeys('right'), popItem),
  },
  {
    ...moveSpec,
    name: 'blmove',
    id: 203,
    version: 1,
    arity: 6,
    summary: 'Waits until a list has items, and moves one from either end to another list.',
  },
  {
    ...moveSpec,
    name: 'brpoplpush',
    id: 204,
    version: 1,
    arity: 4,
    summary: 'Waits until a list has items, and moves its last item to the start of another list.',
  },
  {
    ...multiPopSpec,
    name: 'blmpop',
    id: 205,
    version: 1,
    summary: 'Waits until one of the lists has items, and pops up to a given number of them.',
    ...blockingPop(
      lists,
      'timeout-first',
      (args) => parseMultiPop(args, indexAfterTimeout),
      (keyspace, request, reply) => popFromFirstExisting(keyspace, request, 'array', reply),
    ),
  },
  {
    ...popSpec,
    name: 'bzpopmin',
    id: 206,
    version: 1,
    flags: [...flags, 'fast'],
    summary: 'Waits until one of the sorted sets has members, and pops the lowest one.',
    ...blockingPop(sortedSets, 'timeout-last', parseKeys('left'), popMember),
  },
  {
    ...popSpec,
    name: 'bzpopmax',
    id: 207,
    version: 1,
    flags: [...flags, 'fast'],
    summary: 'Waits until one of the sorted sets has members, and pops the highest one.',
    ...blockingPop(sortedSets, 'timeout-last', parseKeys('right'), popMember),
  },
  {
    ...multiPopSpec,
    name: 'bzmpop',
    id: 208,
    version: 1,
    summary: 'Waits until one of the sorted sets has members, and pops up to a given number.',
    ...blockingPop(
      sortedSets,
      'timeout-first',
      (args) => parseMultiPop(args, indexAfterTimeout, ['MIN', 'MAX']),
      (keyspace, request, reply) =>
        planSortedPop(keyspace, request, 'key-and-pairs').execute(reply),
    ),
  },
];
