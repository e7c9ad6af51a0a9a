/** XINFO, which describes a stream, its consumer groups and their consumers. */
import type { Args } from '../../args.ts';
import type { ReplySink } from '../../resp/reply-sink.ts';
import type { Integer } from '../../state/integers.ts';
import type { ConsumerGroup, PendingEntry } from '../../state/streams/consumer-group.ts';
import type { Stream } from '../../state/streams/stream.ts';
import type { StreamEntry } from '../../state/streams/stream-entry.ts';
import { formatId } from '../../state/streams/stream-id.ts';
import { itemsOf, sizeOf, type Tree, type TreeItem } from '../../state/streams/tree.ts';
import { checkTimeIsCurrent, CommandError, findSubcommandError } from '../command.ts';
import { requireInteger } from '../values.ts';
import { createSubcommandError, noSuchKey } from './arguments.ts';
import { requireGroup, writeHelp } from './groups.ts';
import { lagOf } from './progress.ts';
import { type StreamCall, streamStepsTo } from './stream-call.ts';

export const xinfoSyntax = {
  name: 'xinfo',
  subcommandArities: { consumers: 4, groups: 3, stream: -3, help: 2 },
} as const;

const helpLines = [
  'XINFO CONSUMERS <key> <group>: the consumers of a group.',
  'XINFO GROUPS <key>: the consumer groups of a stream.',
  'XINFO STREAM <key> [FULL [COUNT <count>]]: a summary of a stream, or all its details.',
];

/** How many entries, and pending entries of each group and consumer, FULL lists by default. */
const defaultFullCount = 10;

/** A value in a reply. Undefined stands for null, and a function writes the value itself. */
type Field = string | Integer | undefined | (() => void);

function writeField(reply: ReplySink, value: Field): void {
  if (value === undefined) reply.null();
  else if (typeof value === 'function') value();
  else if (typeof value === 'string') reply.bulk(value);
  else reply.integerString(String(value));
}

function writeMap(reply: ReplySink, fields: Readonly<Record<string, Field>>): void {
  const pairs = Object.entries(fields);
  reply.map(pairs.length);
  for (const [name, value] of pairs) {
    reply.bulk(name);
    writeField(reply, value);
  }
}

/** Replies with an array of the first `countMax` items of `tree`. */
function writeItems<Item extends TreeItem>(
  call: StreamCall,
  tree: Tree<Item>,
  describe: (item: Item) => Field[] | Record<string, Field>,
  countMax = Infinity,
): void {
  const { reply } = call;
  let left = Math.min(countMax, sizeOf(tree));
  call.charge(left * (streamStepsTo.visit + streamStepsTo.lookUp));
  reply.array(left);
  for (const item of itemsOf(tree)) {
    if (left-- === 0) return;
    const fields = describe(item);
    if (!Array.isArray(fields)) writeMap(reply, fields);
    else {
      reply.array(fields.length);
      for (const field of fields) writeField(reply, field);
    }
  }
}

/** XINFO. */
export function describe(call: StreamCall): void {
  const { args, clock, reply } = call;
  const error = findSubcommandError(xinfoSyntax, args);
  if (error !== undefined) throw new CommandError(error);
  if (args.is(0, 'HELP')) return writeHelp(reply, helpLines);
  const stream = call.find(args.text(1));
  if (stream === undefined) throw new CommandError(noSuchKey);
  if (args.is(0, 'STREAM')) return describeStream(call, stream);
  if (args.is(0, 'GROUPS')) {
    return writeItems(call, stream.groups, (group) => ({
      name: group.key,
      consumers: sizeOf(group.consumers),
      pending: sizeOf(group.pending),
      ...progressOf(stream, group),
    }));
  }
  const { consumers } = requireGroup(stream, args.text(1), args.text(2));
  checkTimeIsCurrent({ kind: 'timed-read', name: 'xinfo' }, clock);
  writeItems(call, consumers, ({ key, pending, seenAtMs }) => ({
    name: key,
    pending: sizeOf(pending),
    idle: Math.max(0, clock.timeMs - seenAtMs),
  }));
}

const progressOf = (stream: Stream, group: ConsumerGroup): Record<string, Field> => ({
  'last-delivered-id': formatId(group.lastDeliveredId),
  'entries-read': group.entriesRead,
  lag: lagOf(stream, group),
});

function describeStream(call: StreamCall, stream: Stream): void {
  const header = {
    length: stream.entryCount,
    'radix-tree-keys': sizeOf(stream.blocks),
    'radix-tree-nodes': sizeOf(stream.blocks) + 1,
    'last-generated-id': formatId(stream.lastId),
    'max-deleted-entry-id': formatId(stream.maxDeletedId),
    'entries-added': stream.addedCount,
    'recorded-first-entry-id': formatId(stream.firstId),
  };
  if (call.args.count === 2) {
    const toField = (entry: StreamEntry | undefined): Field =>
      entry && ((): void => call.writeEntry(entry));
    return writeMap(call.reply, {
      ...header,
      groups: sizeOf(stream.groups),
      'first-entry': toField(stream.firstEntry),
      'last-entry': toField(stream.lastEntry),
    });
  }
  const countMax = parseFullCount(call.args);
  const count = Math.min(countMax, stream.entryCount);
  call.charge(count * streamStepsTo.visit);
  writeMap(call.reply, {
    ...header,
    entries: () => call.writeEntries(stream.slice(0, count)),
    groups: () =>
      writeItems(call, stream.groups, (group) => detailsOf(call, stream, group, countMax)),
  });
}

/** Parses `FULL [COUNT count]`. A count of 0 means no limit. */
function parseFullCount(args: Args): number {
  const hasCount = args.count === 5 && args.is(3, 'COUNT');
  if (!args.is(2, 'FULL') || (args.count > 3 && !hasCount))
    throw createSubcommandError('XINFO', args);
  const count = hasCount ? Number(requireInteger(args.text(4))) : defaultFullCount;
  return count < 0 ? defaultFullCount : count || Infinity;
}

function detailsOf(
  call: StreamCall,
  stream: Stream,
  group: ConsumerGroup,
  countMax: number,
): Record<string, Field> {
  const { timeOffsetMs } = call.clock;
  const pendingOf = (tree: Tree<PendingEntry>, listsOwner: boolean): Record<string, Field> => {
    const toFields = ({ consumer, deliveredAtMs, deliveryCount, key }: PendingEntry): Field[] => [
      formatId(key),
      ...(listsOwner ? [consumer] : []),
      deliveredAtMs - timeOffsetMs,
      deliveryCount,
    ];
    return { 'pel-count': sizeOf(tree), pending: () => writeItems(call, tree, toFields, countMax) };
  };
  return {
    name: group.key,
    ...progressOf(stream, group),
    ...pendingOf(group.pending, /* listsOwner */ true),
    consumers: () =>
      writeItems(call, group.consumers, ({ key, pending, seenAtMs }) => ({
        name: key,
        'seen-time': seenAtMs - timeOffsetMs,
        ...pendingOf(pending, /* listsOwner */ false),
      })),
  };
}
