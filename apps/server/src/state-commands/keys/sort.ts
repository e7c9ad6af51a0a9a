/** SORT and SORT_RO, which sort the items of a list, a set or a sorted set. */
import type { Args } from '../../args.ts';
import type { ReplySink } from '../../resp/reply-sink.ts';
import type { Keyspace } from '../../state/keyspace.ts';
import type { ReadonlyEntry } from '../../state/entry.ts';
import { syntaxError, wrongType } from '../../state/error-messages.ts';
import { memoryModel, withHeapOverhead } from '../../state/memory-model.ts';
import { isString, type StringValue } from '../../state/paged-string.ts';
import { bytesPerStep, type Work } from '../../state/work.ts';
import { CommandError, type StateCommand } from '../command.ts';
import { parseDouble } from '../parsing/floats.ts';
import { checkRoomForKeys, hashOf, requireInteger } from '../values.ts';
import { deleteKey } from './delete.ts';
import { ignoreCommandErrors } from './estimates.ts';
import { createEntry, stringCountOf, stringsOf, typeOf } from './items.ts';

/**
 * The parsed arguments. In a BY or GET pattern, `*` is replaced by the item to form a key, and `->`
 * selects a field of the hash at that key. The pattern `#` yields the item itself.
 */
interface SortRequest {
  source: ReadonlyEntry | undefined;
  byPattern: string;
  getPatterns: string[];
  shouldSort: boolean;
  isAlpha: boolean;
  isDescending: boolean;
  offset: number;
  count: number;
  destination: string | undefined;
}

// Work is estimated in *steps*. One step is about the cost of replying with one short list item.
const stepsPerLookup = 6;
const lookedUpBytesPerStep = 16;

const noExpiry = 0;

export function createSortHandlers(
  kind: 'read' | 'write',
): Pick<StateCommand, 'estimate' | 'execute'> {
  return {
    estimate: ignoreCommandErrors((keyspace, args, work) =>
      estimateSort(keyspace, parseRequest(keyspace, args, kind), work),
    ),
    execute: (keyspace, args, reply) => sort(keyspace, parseRequest(keyspace, args, kind), reply),
  };
}

function parseRequest(keyspace: Keyspace, args: Args, kind: 'read' | 'write'): SortRequest {
  const request: SortRequest = {
    source: keyspace.find(args.text(0)),
    byPattern: '#',
    getPatterns: [],
    shouldSort: true,
    isAlpha: false,
    isDescending: false,
    offset: 0,
    count: Infinity,
    destination: undefined,
  };
  for (let i = 1; i < args.count; i++) {
    const option = args.text(i).toUpperCase();
    if (option === 'ASC' || option === 'DESC') request.isDescending = option === 'DESC';
    else if (option === 'ALPHA') request.isAlpha = true;
    // The remaining options take an argument, so advance to it.
    else if (++i === args.count) throw new CommandError(syntaxError);
    else if (option === 'GET') request.getPatterns.push(args.text(i));
    else if (option === 'STORE' && kind === 'write') request.destination = args.text(i);
    else if (option === 'BY') {
      request.byPattern = args.text(i);
      // A pattern without `*`, such as `nosort`, turns sorting off.
      request.shouldSort &&= request.byPattern.includes('*');
    } else if (option === 'LIMIT' && ++i < args.count) {
      request.offset = Math.max(0, Number(requireInteger(args.text(i - 1))));
      request.count = Number(requireInteger(args.text(i)));
    } else throw new CommandError(syntaxError);
  }
  return completeRequest(request);
}

function completeRequest(request: SortRequest): SortRequest {
  const type = request.source && typeOf(request.source);
  if (type === 'string' || type === 'hash' || type === 'stream') throw new CommandError(wrongType);
  if (request.count < 0) request.count = Infinity;
  if (request.getPatterns.length === 0) request.getPatterns.push('#');
  if (type !== 'set' || request.shouldSort) return request;
  // No sorting was requested, but a set has no order of its own. Sort it alphabetically, as Redis
  // does for STORE and in scripts.
  return { ...request, shouldSort: true, isAlpha: true, byPattern: '#' };
}

function estimateSort(keyspace: Keyspace, request: SortRequest, work: Work): void {
  const { source, byPattern, getPatterns } = request;
  if (source === undefined) return;
  const size = stringCountOf(source); // For a sorted set, this includes the scores.
  const comparisonsPerItem = request.shouldSort ? 32 - Math.clz32(size) : 0; // About log2(size).
  let lookupSteps = 0;
  for (const { length } of [byPattern, ...getPatterns]) {
    const bytes = size * length + source.itemTextBytes;
    lookupSteps += size * stepsPerLookup + Math.floor(bytes / lookedUpBytesPerStep);
  }
  work.itemSteps += lookupSteps + size * comparisonsPerItem;
  if (work.stepsLeft < 0) return;
  // The estimate does these lookups itself, so they are charged even if SORT is then refused.
  work.estimationSteps += lookupSteps;
  const items = itemsOf(source);
  // An upper bound on the size of the values that `pattern` yields for any `itemCount` items.
  const bytesMaxOf = (pattern: string, itemCount: number): number => {
    const lengths = items.map((item) => lookUp(keyspace, pattern, item)?.length ?? 0);
    const longest = lengths.reduce((a, b) => Math.max(a, b));
    return Math.min(
      itemCount * longest,
      lengths.reduce((a, b) => a + b),
    );
  };
  work.itemSteps += Math.floor((bytesMaxOf(byPattern, size) * comparisonsPerItem) / bytesPerStep);
  const count = Math.min(request.count, items.length);
  for (const pattern of getPatterns) {
    // Add 1 so that `growthBytes` is never 0, which would skip the out-of-memory check.
    const bytes =
      withHeapOverhead(bytesMaxOf(pattern, count)) + count * memoryModel.listItemBytes + 1;
    if (request.destination === undefined) work.replyBytes += bytes;
    else work.growthBytes += bytes;
  }
}

function sort(keyspace: Keyspace, request: SortRequest, reply: ReplySink): void {
  const { source, destination, getPatterns, offset, count } = request;
  let items = source === undefined ? [] : itemsOf(source);
  if (request.shouldSort) items = sortItems(keyspace, items, request);
  else if (request.isDescending) items.reverse();
  const values = items
    .slice(offset, offset + count)
    .flatMap((item) => getPatterns.map((pattern) => lookUp(keyspace, pattern, item)?.toString()));
  if (destination !== undefined) {
    store(keyspace, destination, values);
    return reply.integer(values.length);
  }
  reply.array(values.length);
  for (const value of values) {
    if (value === undefined) reply.null();
    else reply.bulk(value);
  }
}

function store(keyspace: Keyspace, key: string, values: readonly (string | undefined)[]): void {
  if (values.length === 0) {
    deleteKey(keyspace, key);
    return;
  }
  if (keyspace.find(key) === undefined) checkRoomForKeys(keyspace, 1);
  const items = values.map((value) => value ?? '');
  keyspace.adopt(key, createEntry('list', items), noExpiry);
  keyspace.notify('list', 'sortstore', key);
}

function sortItems(keyspace: Keyspace, items: readonly string[], request: SortRequest): string[] {
  const rows = items.map((item) => {
    const weight = lookUp(keyspace, request.byPattern, item)?.toString();
    // An item's weight is the value that it is sorted by. ALPHA puts missing weights first, and
    // compares the others as text. A numeric sort breaks ties by comparing the items themselves.
    return request.isAlpha
      ? { item, rank: weight === undefined ? 0 : 1, text: weight ?? '' }
      : { item, rank: parseWeight(weight ?? ''), text: item };
  });
  const direction = request.isDescending ? -1 : 1;
  rows.sort((a, b) => direction * (compare(a.rank, b.rank) || compare(a.text, b.text)));
  return rows.map(({ item }) => item);
}

const compare = <T>(a: T, b: T): number => (a < b ? -1 : a > b ? 1 : 0);

/** Parses a numeric weight. Ignores leading whitespace and anything after a NUL. '' is 0. */
function parseWeight(weight: string): number {
  const [text = ''] = weight.split('\0', 1);
  const value = text === '' ? 0 : parseDouble(text.replace(/^[ \t-\r]+/, ''));
  if (value !== undefined) return value;
  throw new CommandError("ERR One or more scores can't be converted into double");
}

function itemsOf(source: ReadonlyEntry): string[] {
  const strings = stringsOf(source);
  // The strings of a sorted set alternate between members and scores.
  return typeOf(source) === 'zset' ? strings.filter((_, i) => i % 2 === 0) : strings;
}

function lookUp(keyspace: Keyspace, pattern: string, item: string): StringValue | undefined {
  if (pattern === '#') return item;
  const star = pattern.indexOf('*');
  if (star < 0) return undefined;
  const arrow = pattern.indexOf('->', star);
  const hasField = arrow >= 0 && arrow + 2 < pattern.length;
  const suffix = pattern.slice(star + 1, hasField ? arrow : undefined);
  const entry = keyspace.find(pattern.slice(0, star) + item + suffix);
  if (entry === undefined) return undefined;
  if (!hasField) return isString(entry.value) ? entry.value : undefined;
  return typeOf(entry) === 'hash' ? hashOf(entry)?.get(pattern.slice(arrow + 2)) : undefined;
}
