/**
 * Converts a value of any type to and from a flat array of strings. A hash alternates fields and
 * values, and a sorted set alternates members and scores. A stream has its own records.
 */
import { MalformedError } from '../../encoding.ts';
import { HashValue, SetValue } from '../../state/collections/item-table.ts';
import { SortedSet } from '../../state/collections/sorted-set.ts';
import { Entry, type ReadonlyEntry, type Value } from '../../state/entry.ts';
import { List } from '../../state/list.ts';
import { memoryModel } from '../../state/memory-model.ts';
import { isString } from '../../state/paged-string.ts';
import { stateLimits } from '../../state/state-limits.ts';
import { Stream } from '../../state/streams/stream.ts';
import { encodeStream, recordCountOf, StreamDecoder } from '../../state/streams/stream-records.ts';
import { stepsToCompareNames } from '../collections/plan.ts';
import { CommandError } from '../command.ts';
import { parseDouble } from '../parsing/floats.ts';

export const badDataMessage = 'ERR Bad data format';

interface CollectionType {
  readonly stringsPerItem: 1 | 2;
  /** The memory that one item takes, excluding its text. */
  readonly itemBytes: number;
  /** The cost of adding one item, in steps (the server's units of work), excluding its text. */
  readonly itemSteps: number;
  create(): Value;
  add(entry: Entry, first: string, second: string): unknown;
}

const collectionTypes = new Map(
  Object.entries<CollectionType>({
    list: {
      stringsPerItem: 1,
      itemBytes: memoryModel.listItemBytes,
      itemSteps: 3,
      create: () => new List(),
      add: (entry, item) => entry.pushItem('right', item),
    },
    set: {
      stringsPerItem: 1,
      itemBytes: memoryModel.setMemberBytes,
      itemSteps: 10,
      create: () => new SetValue(),
      add: (entry, member) => entry.addMember(member),
    },
    zset: {
      stringsPerItem: 2,
      itemBytes: memoryModel.sortedSetMemberBytes,
      itemSteps: 40,
      create: () => new SortedSet(),
      add(entry, member, text) {
        const score = parseDouble(text);
        if (score === undefined) throw new CommandError(badDataMessage);
        entry.setScore(member, score);
      },
    },
    hash: {
      stringsPerItem: 2,
      itemBytes: memoryModel.hashFieldBytes,
      itemSteps: 12,
      create: () => new HashValue(),
      add: (entry, field, value) => entry.setField(field, value),
    },
  }),
);

/** The costs of a stream's records are those of the costliest kind, a pending entry. */
const streamRecord = { stringsPerItem: 1, itemBytes: memoryModel.pendingEntryBytes, itemSteps: 15 };
const costsOf = (type: string): Partial<Record<keyof typeof streamRecord, number>> =>
  type === 'stream' ? streamRecord : (collectionTypes.get(type) ?? {});

const stringValueSteps = 3;
const textBytesPerStep = 32;

export function typeOf({ value }: ReadonlyEntry): string {
  if (isString(value)) return 'string';
  // Among the collections, only a list has a `length`.
  return 'length' in value ? 'list' : value.type;
}

export function stringCountOf(entry: ReadonlyEntry): number {
  const { value } = entry;
  if (isString(value)) return 1;
  if ('length' in value) return value.length;
  if (value instanceof Stream) return recordCountOf(value);
  return typeOf(entry) === 'set' ? value.size : 2 * value.size;
}

export function stringsOf({ value }: ReadonlyEntry): string[] {
  if (isString(value)) return [value.toString()];
  if ('length' in value) return Array.from({ length: value.length }, (_, i) => value.at(i));
  if (value instanceof Stream) return [...encodeStream(value)];
  const strings: string[] = [];
  if (value.type === 'zset') {
    for (const { member, score } of value.range(0, value.size)) strings.push(member, String(score));
    return strings;
  }
  for (let i = 0; i < value.size; i++) {
    strings.push(value.nameAt(i));
    if (value.type === 'hash') strings.push(value.valueAt(i));
  }
  return strings;
}

/** Estimates the cost of `createEntry`, in steps (units of work). */
export function estimateCreationSteps(
  type: string,
  stringCount: number,
  textBytes: number,
): number {
  const { itemSteps = stringValueSteps, stringsPerItem = 1 } = costsOf(type);
  const count = stringCount / stringsPerItem;
  const orderingSteps = type === 'zset' ? stepsToCompareNames(count, textBytes) : 0;
  return Math.ceil(count * itemSteps + textBytes / textBytesPerStep) + orderingSteps;
}

/** The memory that the items take, apart from their text. */
export function overheadBytesOf(type: string, stringCount: number): number {
  const { itemBytes = 0, stringsPerItem = 1 } = costsOf(type);
  return Math.ceil(stringCount / stringsPerItem) * itemBytes;
}

const entryWithoutKey = (value: Value): Entry => new Entry('', value, 0);

/** Builds an entry for `Keyspace.adopt` with a copy of the value. A stream needs no copying. */
export const copyEntry = (source: ReadonlyEntry): Entry =>
  source.value instanceof Stream
    ? entryWithoutKey(source.value)
    : createEntry(typeOf(source), stringsOf(source));

/** Builds an entry for `Keyspace.adopt`. Throws CommandError if `strings` is invalid for `type`. */
export function createEntry(type: string, strings: readonly string[]): Entry {
  const [text = ''] = strings;
  if (type === 'string' && strings.length === 1 && text.length <= stateLimits.stringBytesMax) {
    // Copy the text into one piece, because a slice would keep a larger string alive.
    return entryWithoutKey(Buffer.from(text, 'latin1').toString('latin1'));
  }
  if (type === 'stream') return entryWithoutKey(createStream(strings));
  const collection = collectionTypes.get(type);
  if (collection === undefined) throw new CommandError(badDataMessage);
  const entry = entryWithoutKey(collection.create());
  for (let i = 0; i < strings.length; i += collection.stringsPerItem) {
    collection.add(entry, strings[i] as string, strings[i + 1] ?? '');
  }
  // The counts differ if an item is repeated or incomplete.
  if (stringCountOf(entry) !== strings.length) throw new CommandError(badDataMessage);
  return entry;
}

function createStream(records: readonly string[]): Stream {
  try {
    const decoder = new StreamDecoder(records.length);
    return records.map((record) => decoder.add(record)).at(-1) as Stream;
  } catch (error) {
    throw error instanceof MalformedError ? new CommandError(badDataMessage) : error;
  }
}
