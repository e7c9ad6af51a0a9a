/** PUBLISH, SPUBLISH and PUBSUB, and the internal commands that update replicated pub/sub state. */
import type { Args } from '../args.ts';
import { globSteps, matchesGlob } from '../glob.ts';
import type { ReplySink } from '../resp/reply-sink.ts';
import { formatWrongArity, notAnInteger, syntaxError } from '../state/error-messages.ts';
import type { Keyspace } from '../state/keyspace.ts';
import {
  isTopicId,
  nameOfTopic,
  subscriptionLimits,
  type TopicId,
  type TopicKind,
  topicKinds,
  topicWeightOf,
} from '../state/pubsub/subscription-counts.ts';
import type { Work } from '../state/work.ts';
import { CommandError, type StateCommand } from './command.ts';

const noKeys = [0, 0, 0] as const;
const defaults = { kind: 'write', version: 1, keys: noKeys, group: 'pubsub' } as const;
const flags = ['pubsub', 'loading', 'stale', 'fast'];

export const pubsubCommands: readonly StateCommand[] = [
  {
    ...defaults,
    name: 'publish',
    id: 215,
    arity: 3,
    flags,
    summary: 'Sends a message to the subscribers on all replicas, and returns their number.',
    differenceFromRedis:
      'The returned number of subscribers can be too high. After a server fails, its subscribers ' +
      'are still counted for up to 15 s. If matching the channel against the subscribed patterns ' +
      'is too costly, every pattern subscription is counted, whether or not it matches.',
    estimate: 'argument-size-only',
    execute: publish(topicKinds.channel),
  },
  {
    ...defaults,
    name: 'spublish',
    id: 216,
    arity: 3,
    keys: [1, 1, 1],
    flags,
    summary: 'Sends a message to the subscribers of a shard channel, and returns their number.',
    estimate: 'argument-size-only',
    execute: publish(topicKinds.shard),
  },
  {
    ...defaults,
    kind: 'read',
    name: 'pubsub',
    subcommandArities: {
      channels: -2,
      numpat: 2,
      numsub: -2,
      shardchannels: -2,
      shardnumsub: -2,
      help: 2,
    },
    id: 217,
    arity: -2,
    flags: [],
    summary: 'Lists channels or counts subscribers, across all replicas.',
    estimate: estimatePubsub,
    execute: executePubsub,
  },
];

const internalDefaults = {
  ...defaults,
  flags: ['write', 'admin'],
  role: 'admin',
  estimate: 'argument-size-only',
} as const;

/**
 * Updates a member's subscriber count for each topic (channel or pattern), and replies with the
 * member's number of topics. The counts expire unless another update renews them. Repeating an
 * update has no effect. The arguments are:
 * - The member's ID.
 * - A random token, which changes when the member restarts or drops all its subscribers.
 * - The sequence number of the update.
 * - OPEN or UPDATE. If no counts are registered under the token, OPEN starts a new registration,
 *   and UPDATE fails.
 * - Pairs of a topic and its new count.
 */
export const subscriberCountsCommand: StateCommand = {
  ...internalDefaults,
  name: 'rsl.subscriptions',
  id: 218,
  arity: -5,
  summary: 'Updates and renews the subscriber counts of a member.',
  execute: register,
};

export const eventFlagsCommand: StateCommand = {
  ...internalDefaults,
  name: 'rsl.keyspace-events',
  id: 219,
  arity: 2,
  summary: 'Sets notify-keyspace-events from a bit mask of event types.',
  execute({ pubsub }, args, reply) {
    pubsub.eventFlags = requireUnsigned(args, 0);
    reply.simple('OK');
  },
};

function publish(kind: TopicKind): StateCommand['execute'] {
  return ({ pubsub }, args, reply) => {
    const channel = args.text(0);
    // Deliver without consulting `counts`, which may expire while subscribers are still connected.
    pubsub.publish(kind, channel, args.text(1));
    reply.integer(pubsub.counts.countReceivers(kind, channel));
  };
}

const usages = [
  'CHANNELS [pattern]',
  'NUMSUB [channel ...]',
  'NUMPAT',
  'SHARDCHANNELS [pattern]',
  'SHARDNUMSUB [channel ...]',
  'HELP',
];
const sortStepsPerName = 4;
const replyBytesPerItem = 32;
const replyOverheadBytesPerName = 16;
const subcommandLengthMax = 128;

function estimatePubsub({ pubsub: { counts } }: Keyspace, args: Args, work: Work): void {
  const isShard = args.is(0, 'SHARDCHANNELS');
  if (!isShard && !args.is(0, 'CHANNELS')) {
    const itemCount = args.is(0, 'HELP') ? usages.length : args.count;
    work.itemSteps += itemCount;
    work.replyBytes += replyBytesPerItem * itemCount;
    return;
  }
  const kind = isShard ? topicKinds.shard : topicKinds.channel;
  const [{ size }, bytes] = [counts.totals(kind), counts.nameBytes[kind]];
  work.itemSteps += sortStepsPerName * size;
  if (args.count > 1) work.itemSteps += globSteps(args.text(1), size, bytes);
  work.replyBytes += bytes + replyOverheadBytesPerName * size;
}

function executePubsub({ pubsub: { counts } }: Keyspace, args: Args, reply: ReplySink): void {
  const given = args.text(0).slice(0, subcommandLengthMax);
  const subcommand = given.toLowerCase();
  const rest = args.texts(1);
  const kind = subcommand.startsWith('shard') ? topicKinds.shard : topicKinds.channel;
  const totals = counts.totals(kind);
  switch (subcommand) {
    case 'channels':
    case 'shardchannels': {
      if (rest.length > 1) {
        throw new CommandError(
          `ERR unknown subcommand or wrong number of arguments for '${given}'. Try PUBSUB HELP.`,
        );
      }
      const [glob] = rest;
      const names = [...totals.keys()]
        .map(nameOfTopic)
        .filter((name) => glob === undefined || matchesGlob(glob, name));
      reply.array(names.length);
      for (const name of names.sort()) reply.bulk(name);
      return;
    }
    case 'numsub':
    case 'shardnumsub':
      reply.array(2 * rest.length);
      for (const name of rest) {
        reply.bulk(name);
        reply.integer(totals.get(`${kind}${name}`) ?? 0);
      }
      return;
    case 'numpat':
    case 'help':
      if (rest.length > 0) throw new CommandError(formatWrongArity(`pubsub|${subcommand}`));
      if (subcommand === 'numpat') return reply.integer(counts.totals(topicKinds.pattern).size);
      reply.array(usages.length);
      for (const usage of usages) reply.simple(`PUBSUB ${usage}`);
      return;
    default:
      throw new CommandError(`ERR unknown subcommand '${given}'. Try PUBSUB HELP.`);
  }
}

function register({ memoryLimits, pubsub, timeMs }: Keyspace, args: Args, reply: ReplySink): void {
  const { counts } = pubsub;
  const { lifetimeMs, registrationsMax } = subscriptionLimits;
  const member = requireUnsigned(args, 0);
  const token = args.text(1);
  const sequence = requireUnsigned(args, 2);
  const changes = parseChanges(args);
  const stored = counts.registrations.get(member);
  const current = stored?.token === token ? stored : undefined;
  if (current === undefined && !args.is(3, 'OPEN')) {
    throw new CommandError('ERR the subscriptions of this server have expired');
  }
  if (current && sequence <= current.sequence) return reply.integer(current.counts.size);
  let addedWeight = current === undefined ? -(stored?.weight ?? 0) : 0;
  for (const [id, count] of changes) {
    const oldCount = current?.counts.get(id) ?? 0;
    if (oldCount === 0 && count > 0) addedWeight += topicWeightOf(id);
    if (oldCount > 0 && count === 0) addedWeight -= topicWeightOf(id);
  }
  // Each server refuses subscriptions beyond its part of the limit. The factor leaves room for the
  // counts of a member that has just been removed.
  const isFull = addedWeight > 0 && counts.weight + addedWeight > 2 * memoryLimits.clientBytesMax;
  if (isFull || (stored === undefined && counts.registrations.size >= registrationsMax))
    throw new CommandError('ERR too many subscriptions');
  const registration = current ?? counts.open(member, token);
  registration.sequence = sequence;
  registration.expireAtMs = timeMs + lifetimeMs;
  for (const [id, count] of changes) counts.setCount(registration, id, count);
  pubsub.listener?.onCountsUpdated(token, sequence);
  reply.integer(registration.counts.size);
}

function parseChanges(args: Args): Map<TopicId, number> {
  const changes = new Map<TopicId, number>();
  for (let i = 4; i < args.count; i += 2) {
    const id = args.text(i);
    if (!isTopicId(id) || i + 1 === args.count) throw new CommandError(syntaxError);
    changes.set(id, requireUnsigned(args, i + 1));
  }
  return changes;
}

/**
 * Parses a non-negative integer of up to 13 digits, so that sums over all members stay below 2^53.
 */
function requireUnsigned(args: Args, index: number): number {
  const text = args.text(index);
  if (!/^\d{1,13}$/.test(text)) throw new CommandError(notAnInteger);
  return Number(text);
}
