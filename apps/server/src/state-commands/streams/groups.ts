/** XGROUP, which manages the consumer groups of a stream, and helpers for the users of groups. */
import type { Args } from '../../args.ts';
import type { ReplySink } from '../../resp/reply-sink.ts';
import {
  type Consumer,
  type ConsumerGroup,
  createGroup,
  seeConsumer,
  withConsumer,
  withoutConsumer,
} from '../../state/streams/consumer-group.ts';
import { Stream } from '../../state/streams/stream.ts';
import { findItem, sizeOf, withoutItems } from '../../state/streams/tree.ts';
import { CommandError, findSubcommandError } from '../command.ts';
import { requireInteger } from '../values.ts';
import {
  createSubcommandError,
  isOptionWithValue,
  quote,
  requireId,
  requireIdOrExtreme,
} from './arguments.ts';
import { type StreamCall, streamStepsTo } from './stream-call.ts';

export const xgroupSyntax = {
  name: 'xgroup',
  subcommandArities: {
    create: -5,
    createconsumer: 5,
    delconsumer: 5,
    destroy: 4,
    setid: -5,
    help: 2,
  },
} as const;

const helpLines = [
  'XGROUP CREATE <key> <group> <id | $> [MKSTREAM] [ENTRIESREAD <count>]: adds a group.',
  'XGROUP CREATECONSUMER <key> <group> <consumer>: adds a consumer to a group.',
  'XGROUP DELCONSUMER <key> <group> <consumer>: removes a consumer and its pending entries.',
  'XGROUP DESTROY <key> <group>: removes a group.',
  'XGROUP SETID <key> <group> <id | $> [ENTRIESREAD <count>]: sets the last delivered ID.',
];

/** A consumer group, with the key and the stream that hold it. */
export interface Target {
  readonly key: string;
  readonly stream: Stream;
  readonly group: ConsumerGroup;
}

/** Returns undefined if the key or the group does not exist. */
export function findTarget(call: StreamCall, key: string, name: string): Target | undefined {
  const stream = call.find(key);
  const group = findItem(stream?.groups, name);
  return stream && group && { key, stream, group };
}

/** Like `findTarget`, but throws an error that ends with `suffix`. */
export function requireTarget(call: StreamCall, key: string, name: string, suffix = ''): Target {
  const target = findTarget(call, key, name);
  if (target !== undefined) return target;
  throw new CommandError(
    `NOGROUP No such key ${quote(key)} or consumer group ${quote(name)}${suffix}`,
  );
}

export function requireGroup(stream: Stream, key: string, name: string): ConsumerGroup {
  const group = findItem(stream.groups, name);
  if (group !== undefined) return group;
  throw new CommandError(
    `NOGROUP No such consumer group ${quote(name)} for key name ${quote(key)}`,
  );
}

/** Stores `group` in place of the target's group, and emits an event if it has a new consumer. */
export function storeGroup(call: StreamCall, target: Target, group: ConsumerGroup): void {
  call.store(target.key, target.stream.withGroup(group));
  if (sizeOf(group.consumers) > sizeOf(target.group.consumers))
    call.notify('xgroup-createconsumer', target.key);
}

export function writeHelp(reply: ReplySink, lines: readonly string[]): void {
  reply.array(lines.length);
  for (const line of lines) reply.simple(line);
}

/** XGROUP. */
export function manageGroup(call: StreamCall): void {
  const { args, reply } = call;
  const error = findSubcommandError(xgroupSyntax, args);
  if (error !== undefined) throw new CommandError(error);
  if (args.is(0, 'HELP')) return writeHelp(reply, helpLines);
  const { createsStream, entriesRead } = parseOptions(args);
  const [key, name] = [args.text(1), args.text(2)];
  const stream = call.find(key) ?? (createsStream ? Stream.empty : undefined);
  if (stream === undefined) {
    throw new CommandError(
      'ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to ' +
        'use the MKSTREAM option to create an empty stream automatically.',
    );
  }
  call.charge(2 * streamStepsTo.replace);
  if (args.is(0, 'CREATE')) return addGroup(call, stream, entriesRead);
  if (args.is(0, 'DESTROY')) return destroyGroup(call, key, stream, findItem(stream.groups, name));
  const target = { key, stream, group: requireGroup(stream, key, name) };
  if (args.is(0, 'SETID')) return setLastDeliveredId(call, target, entriesRead);
  const consumer = findItem(target.group.consumers, args.text(3));
  if (args.is(0, 'DELCONSUMER')) return deleteConsumer(call, target, consumer);
  if (consumer === undefined) {
    const created = seeConsumer(target.group, args.text(3), call.clock.timeMs);
    storeGroup(call, target, withConsumer(target.group, created, []));
  }
  reply.integer(consumer === undefined ? 1 : 0);
}

function parseOptions(args: Args): { createsStream: boolean; entriesRead: bigint | undefined } {
  let createsStream = false;
  let entriesRead = -1n;
  for (let i = 4; i < args.count; i++) {
    if (args.is(0, 'CREATE') && args.is(i, 'MKSTREAM')) createsStream = true;
    else if (isOptionWithValue(args, i, 'ENTRIESREAD')) {
      entriesRead = BigInt(requireInteger(args.text(++i)));
      if (entriesRead < -1)
        throw new CommandError('ERR value for ENTRIESREAD must be positive or -1');
    } else throw createSubcommandError('XGROUP', args);
  }
  return { createsStream, entriesRead: entriesRead < 0 ? undefined : entriesRead };
}

function addGroup(call: StreamCall, stream: Stream, entriesRead: bigint | undefined): void {
  const { args, reply } = call;
  if (args.count > 7) throw createSubcommandError('XGROUP', args);
  const [key, name] = [args.text(1), args.text(2)];
  const lastDeliveredId = args.is(3, '$') ? stream.lastId : requireId(args.text(3));
  if (findItem(stream.groups, name) !== undefined)
    throw new CommandError('BUSYGROUP Consumer Group name already exists');
  const fields = { key: name, lastDeliveredId, entriesRead };
  call.store(
    key,
    stream.withGroup(createGroup({ ...fields, consumers: undefined, pending: undefined })),
  );
  call.notify('xgroup-create', key);
  reply.simple('OK');
}

function destroyGroup(
  call: StreamCall,
  key: string,
  stream: Stream,
  group: ConsumerGroup | undefined,
): void {
  if (group === undefined) return call.reply.integer(0);
  call.store(key, stream.with({ groups: withoutItems(stream.groups, [group]) }));
  call.wakeConsumers(key);
  call.notify('xgroup-destroy', key);
  call.reply.integer(1);
}

function setLastDeliveredId(
  call: StreamCall,
  target: Target,
  entriesRead: bigint | undefined,
): void {
  const { args, reply } = call;
  if (args.count > 6) throw createSubcommandError('XGROUP', args);
  const lastDeliveredId = args.is(3, '$') ? target.stream.lastId : requireIdOrExtreme(args.text(3));
  storeGroup(call, target, createGroup({ ...target.group, lastDeliveredId, entriesRead }));
  call.wakeConsumers(target.key);
  call.notify('xgroup-setid', target.key);
  reply.simple('OK');
}

function deleteConsumer(call: StreamCall, target: Target, consumer: Consumer | undefined): void {
  if (consumer === undefined) return call.reply.integer(0);
  call.charge(sizeOf(consumer.pending) * streamStepsTo.changePending);
  storeGroup(call, target, withoutConsumer(target.group, consumer));
  call.notify('xgroup-delconsumer', target.key);
  call.reply.integer(sizeOf(consumer.pending));
}
