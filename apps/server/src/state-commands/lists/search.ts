/**
 * The list commands that search for an item: LPOS, LINSERT and LREM. Their cost is estimated in
 * *steps*, a unit of work that is the same on every replica.
 */
import type { Args } from '../../args.ts';
import type { ReplySink } from '../../resp/reply-sink.ts';
import type { ReadonlyList } from '../../state/entry.ts';
import { syntaxError } from '../../state/error-messages.ts';
import type { Keyspace } from '../../state/keyspace.ts';
import type { ListEnd } from '../../state/list.ts';
import { type Work, workLimits } from '../../state/work.ts';
import { CommandError } from '../command.ts';
import { checkItemLimit, listOf, requireInteger } from '../values.ts';
import { finishChange } from './ends.ts';
import { requireAtLeast } from './requests.ts';

const comparedBytesPerStep = 256;
/** The longest RESP encoding of an index. */
const indexBytesMax = 11;
const zeroRankError =
  "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... " +
  'or use negative to start from the end of the list';

interface Search {
  readonly key: string;
  readonly item: string;
  readonly from: ListEnd;
  /** The maximum number of matches. Undefined means 1, and makes LPOS reply without an array. */
  readonly matchesMax?: number | undefined;
  readonly skippedMatches?: number;
  readonly itemsMax?: number; // The maximum number of items to scan.
}

/** Returns the matching indexes in search order, and the work done. Stops after `stepsMax`. */
function findMatches(
  items: ReadonlyList,
  { item, from, matchesMax = 1, skippedMatches = 0, itemsMax = Infinity }: Search,
  stepsMax = Infinity,
): { indexes: number[]; steps: number } {
  const { length } = items;
  const comparisonSteps = 1 + Math.floor(item.length / comparedBytesPerStep);
  const indexes: number[] = [];
  let [steps, matches] = [0, 0];
  for (let i = 0; i < Math.min(length, itemsMax); i++) {
    if (indexes.length >= matchesMax || steps > stepsMax) break;
    const index = from === 'left' ? i : length - 1 - i;
    const candidate = items.at(index);
    steps += candidate.length === item.length ? comparisonSteps : 1;
    if (candidate === item && ++matches > skippedMatches) indexes.push(index);
  }
  return { indexes, steps };
}

/** Measures the cost by running the search, so an early match is cheap even in a long list. */
function estimateSearch(items: ReadonlyList, search: Search, work: Work): number[] {
  const { stepsLeft } = work;
  const { indexes, steps } = findMatches(items, search, stepsLeft);
  work.estimationSteps += steps;
  if (steps <= stepsLeft) {
    work.itemSteps += steps;
    return indexes;
  }
  // The search ran out of budget, so its real cost is unknown. Assume a full scan, but cap that
  // guess at the limit for a read. A higher guess would reject the command as too costly ever to
  // run, although the next item might be a match.
  const itemCount = Math.min(items.length, search.itemsMax ?? Infinity);
  const fullScanSteps = itemCount * (1 + Math.floor(search.item.length / comparedBytesPerStep));
  work.itemSteps += Math.max(steps, Math.min(fullScanSteps, workLimits.readStepsMax - work.steps));
  return [];
}

export function parseLpos(args: Args): Search {
  let [rank, itemsMax] = [1, Infinity];
  let matchesMax: number | undefined;
  for (let i = 2; i < args.count; i += 2) {
    if (i + 1 === args.count) throw new CommandError(syntaxError);
    const value = args.text(i + 1);
    if (args.is(i, 'RANK')) {
      rank = Number(requireInteger(value));
      if (rank === 0) throw new CommandError(zeroRankError);
    } else if (args.is(i, 'COUNT')) {
      matchesMax = requireAtLeast(0, value, "ERR COUNT can't be negative") || Infinity;
    } else if (args.is(i, 'MAXLEN')) {
      itemsMax = requireAtLeast(0, value, "ERR MAXLEN can't be negative") || Infinity;
    } else throw new CommandError(syntaxError);
  }
  const from = rank < 0 ? 'right' : 'left';
  const skippedMatches = Math.abs(rank) - 1;
  return { key: args.text(0), item: args.text(1), from, matchesMax, skippedMatches, itemsMax };
}

export function lpos(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const search = parseLpos(args);
  const items = listOf(keyspace.find(search.key));
  const indexes = items === undefined ? [] : findMatches(items, search).indexes;
  if (search.matchesMax !== undefined) reply.array(indexes.length);
  else if (indexes.length === 0) reply.null();
  for (const index of indexes) reply.integer(index);
}

export function estimateLpos(keyspace: Keyspace, search: Search, work: Work): void {
  const items = listOf(keyspace.find(search.key));
  if (items === undefined) return;
  const { length } = estimateSearch(items, search, work);
  work.itemSteps += length;
  work.replyBytes += length * indexBytesMax;
}

export function parseLinsert(args: Args): Search {
  if (!args.is(1, 'BEFORE') && !args.is(1, 'AFTER')) throw new CommandError(syntaxError);
  return { key: args.text(0), item: args.text(2), from: 'left' };
}

export function linsert(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const search = parseLinsert(args);
  const current = keyspace.find(search.key);
  const items = listOf(current);
  if (current === undefined || items === undefined) return reply.integer(0);
  const { length } = items;
  const [pivot] = findMatches(items, search).indexes;
  if (pivot === undefined) return reply.integer(-1);
  checkItemLimit(length + 1);
  const index = args.is(1, 'AFTER') ? pivot + 1 : pivot;
  const end = index < length - index ? 'left' : 'right';
  const entry = keyspace.makeWritable(current);
  entry.insertItem(end, Math.min(index, length - index), args.text(3));
  finishChange(keyspace, entry, 'linsert');
  reply.integer(length + 1);
}

export function parseLrem(args: Args): Search {
  const count = Number(requireInteger(args.text(1)));
  const from = count < 0 ? 'right' : 'left';
  return { key: args.text(0), item: args.text(2), from, matchesMax: Math.abs(count) || Infinity };
}

export function lrem(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const search = parseLrem(args);
  const current = keyspace.find(search.key);
  const items = listOf(current);
  if (current === undefined || items === undefined) return reply.integer(0);
  const { length } = items;
  const { indexes } = findMatches(items, search);
  if (indexes.length === 0) return reply.integer(0);
  const { end } = fewestPopsToReach(indexes, length);
  if (end !== search.from) indexes.reverse();
  const entry = keyspace.makeWritable(current);
  const distances = end === 'left' ? indexes : indexes.map((index) => length - 1 - index);
  entry.removeMatches(end, distances, search.item);
  finishChange(keyspace, entry, 'lrem');
  reply.integer(indexes.length);
}

/** Estimates LINSERT or LREM, which pop items to reach the matches and then push them back. */
export function estimateLinsertOrLrem(keyspace: Keyspace, search: Search, work: Work): void {
  const items = listOf(keyspace.find(search.key));
  if (items === undefined) return;
  const indexes = estimateSearch(items, search, work);
  if (indexes.length > 0) work.itemSteps += fewestPopsToReach(indexes, items.length).count;
}

/**
 * Returns the end from which the fewest pops reach all `indexes`, and the number of pops. `indexes`
 * must be sorted, in either direction.
 */
function fewestPopsToReach(indexes: number[], length: number): { end: ListEnd; count: number } {
  const outermost = [indexes[0] ?? 0, indexes.at(-1) ?? 0];
  const [left, right] = [Math.max(...outermost) + 1, length - Math.min(...outermost)];
  return left < right ? { end: 'left', count: left } : { end: 'right', count: right };
}
