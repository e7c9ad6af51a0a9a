/** The subscriptions of one connection, and the encoding of what is pushed to it. */
import type { RespVersion } from '../resp/reply-writer.ts';
import { type TopicId, type TopicKind, topicKinds } from '../state/pubsub/subscription-counts.ts';

export interface SubscriberConnection {
  readonly id: number;
  /** '' if there is no authentication. */
  readonly user: string;
  readonly respVersion: RespVersion;
  /** Sends the bytes at once, even if commands are pending. */
  push(bytes: Buffer): void;
  /** Closes the connection, because it would otherwise miss messages. */
  dropSubscriber(reason: string): void;
}

/** Work that can pause wherever it yields. */
export type Task = Generator<undefined, void, undefined>;

/** Applies a subscription change that the group has executed, and sends its confirmations. */
export type Confirmation = () => Task;

/** A channel or pattern that has subscribers on this server. */
export interface Topic {
  readonly id: TopicId;
  /** The user that subscribed first or, without authentication, the ID of that connection. */
  readonly owner: string | number;
  /** The subscribers that the topic will have once pending subscribes and unsubscribes complete. */
  readonly requested: Set<Subscriber>;
  /** The subscribers that receive messages. */
  readonly confirmed: Set<Subscriber>;
}

/** Assumes that the subscriber is the only one, and so needs a `Topic` of its own. */
export const bytesOfSubscription = (id: TopicId): number => 768 + id.length;

export class Subscriber {
  readonly connection: SubscriberConnection;
  /** The topics whose `requested` or `confirmed` set contains this subscriber. */
  readonly topics = new Set<Topic>();
  /** The sum of `bytesOfSubscription` over `topics`. */
  memoryBytes = 0;
  /** The number of confirmed subscriptions to channels (c), patterns (p) and shard channels (s). */
  readonly counts: Record<TopicKind, number> = { c: 0, p: 0, s: 0 };
  /** The subscribe or unsubscribe command that is being replicated, if any. */
  pendingChange: { readonly confirm: Confirmation; readonly resolve: () => void } | undefined;

  constructor(connection: SubscriberConnection) {
    this.connection = connection;
  }

  get isSubscribed(): boolean {
    return this.topics.size > 0;
  }

  endPendingChange(): void {
    this.pendingChange?.resolve();
    this.pendingChange = undefined;
  }

  setHasTopic(topic: Topic, hasTopic: boolean): void {
    const { size } = this.topics;
    if (hasTopic) this.topics.add(topic);
    else this.topics.delete(topic);
    this.memoryBytes += (this.topics.size - size) * bytesOfSubscription(topic.id);
  }

  /**
   * Sends the confirmation of a subscribe or unsubscribe, with the number of subscriptions. As in
   * Redis, channels and patterns are counted together, and shard channels separately.
   */
  pushConfirmation(command: string, kind: TopicKind, name: string | null): void {
    const { connection, counts } = this;
    const { channel, pattern, shard } = topicKinds;
    const count = kind === shard ? counts[shard] : counts[channel] + counts[pattern];
    connection.push(encodePush(connection.respVersion, [command, name, count]));
  }
}

export function encodePush(
  version: RespVersion,
  items: readonly (string | number | null)[],
): Buffer {
  let text = `${version === 2 ? '*' : '>'}${items.length}\r\n`;
  for (const item of items) {
    if (item === null) text += version === 2 ? '$-1\r\n' : '_\r\n';
    else text += typeof item === 'number' ? `:${item}\r\n` : `$${item.length}\r\n${item}\r\n`;
  }
  return Buffer.from(text, 'latin1');
}
