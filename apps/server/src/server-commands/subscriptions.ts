/** The commands that subscribe and unsubscribe, and the rules for a subscribed RESP2 client. */
import type { Args } from '../args.ts';
import type { ReplySink } from '../resp/reply-sink.ts';
import { formatWrongArity } from '../state/error-messages.ts';
import { topicKinds } from '../state/pubsub/subscription-counts.ts';
import type { RedisCommand, SubscriptionCommand } from './command-types.ts';

const families = [
  ['', topicKinds.channel, 'channels'],
  ['p', topicKinds.pattern, 'patterns'],
  ['s', topicKinds.shard, 'shard channels'],
] as const;

// Which arguments are keys, as in COMMAND INFO: [first, last, step]. -1 is the last argument.
const noKeys = [0, 0, 0] as const;
const everyArgument = [1, -1, 1] as const;

export const subscriptionCommands = families.flatMap(([prefix, topicKind, noun]) =>
  [true, false].map(
    (isSubscribe): SubscriptionCommand => ({
      kind: 'subscription',
      name: `${prefix}${isSubscribe ? '' : 'un'}subscribe`,
      topicKind,
      isSubscribe,
      arity: isSubscribe ? -2 : -1, // −n means at least n words, including the name.
      keys: topicKind === topicKinds.shard ? everyArgument : noKeys,
      flags: ['pubsub', 'noscript', 'loading', 'stale'],
      group: 'pubsub',
      role: 'read-only',
      summary: isSubscribe ? `Subscribes to ${noun}.` : `Unsubscribes from some or all ${noun}.`,
      differenceFromRedis: 'Not allowed in a transaction.',
    }),
  ),
);

const commandsWithSubcommands = [
  'acl',
  'client',
  'cluster',
  'command',
  'config',
  'object',
  'pubsub',
  'script',
];

/**
 * Whether a subscribed RESP2 client may run the command normally. Few commands qualify, because in
 * RESP2 a client cannot distinguish a published message from a reply.
 */
export const isAllowedWhileSubscribed = ({ kind, name }: RedisCommand): boolean =>
  kind === 'subscription' || name === 'quit' || name === 'reset';

/** Answers a command that `isAllowedWhileSubscribed` excludes. All except PING get an error. */
export function replyWhileSubscribed({ name }: RedisCommand, args: Args, reply: ReplySink): void {
  if (name !== 'ping') {
    const hasSubcommand = args.count > 0 && commandsWithSubcommands.includes(name);
    const fullName = hasSubcommand ? `${name}|${args.text(0).slice(0, 128).toLowerCase()}` : name;
    return reply.error(
      `ERR Can't execute '${fullName}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / ` +
        'RESET are allowed in this context',
    );
  }
  if (args.count > 1) return reply.error(formatWrongArity(name));
  reply.array(2);
  reply.bulk('pong');
  reply.bulk(args.count === 0 ? '' : args.text(0));
}
