/**
 * Delivers pub/sub messages to the subscribers on this server. The state machine only appends
 * messages to a queue, which the broker processes a portion at a time. The `Registrar` sends each
 * subscription change through the replicated log. The change then enters the same queue, so it is
 * ordered with respect to the messages.
 *
 * A *topic* is a channel or pattern. Its ID is one letter for its kind, followed by its name. Its
 * *weight* is the number of bytes that it counts toward the server's limit on subscriptions.
 */
import type { Replica } from '@rsl/core';
import type { ClientLimits } from '../client-limits.ts';
import { globSteps, matchesGlob } from '../glob.ts';
import type { KeyValueMachine } from '../key-value-machine.ts';
import type { RespVersion } from '../resp/reply-writer.ts';
import type { PubSubListener } from '../state/pubsub/pubsub-state.ts';
import {
  kindOfTopic,
  nameOfTopic,
  subscriptionLimits,
  type TopicId,
  type TopicKind,
  topicKinds,
  topicWeightOf,
} from '../state/pubsub/subscription-counts.ts';
import { bytesPerStep, workLimits } from '../state/work.ts';
import { CommandError } from '../state-commands/command.ts';
import { Registrar } from './registrar.ts';
import { encodePush, type Subscriber, type Topic } from './subscriber.ts';

/** Describes one of the six commands that subscribe or unsubscribe. */
export interface SubscriptionChange {
  readonly name: string;
  readonly topicKind: TopicKind;
  readonly isSubscribe: boolean;
}

interface Message {
  readonly kind: TopicKind;
  readonly channel: string;
  readonly payload: string;
}

/** A resumable task. It yields the number of *steps* (units of work) done since the last yield. */
type Task = Generator<number, void, undefined>;

const stepsPerTurn = 200_000;
const stepsPerPush = 4;
const stepsPerConfirmation = 20_000;
/** The limit on pending pattern matching for queued messages: several seconds of work. */
const pendingMatchStepsMax = 50_000_000;
/** Estimates the memory of a queued message, including a fixed overhead. */
const memoryBytesOf = ({ channel, payload }: Message): number =>
  channel.length + payload.length + 128;

export class Broker implements PubSubListener {
  readonly #replica: Replica;
  readonly #limits: ClientLimits;
  readonly #timer: NodeJS.Timeout;
  #registrar: Registrar;
  readonly #topics = new Map<TopicId, Topic>();
  readonly #patterns = new Set<Topic>();
  #totalWeight = 0;
  /** The subscribers that have a subscription or a pending command. */
  readonly #subscribers = new Set<Subscriber>();
  /** Messages to deliver, and callbacks that confirm subscription changes. */
  #queue: (Message | (() => void))[] = [];
  #queuedBytes = 0;
  /** The number of queued messages that patterns could match, and their total channel length. */
  #matchableMessages = 0;
  #matchableChannelBytes = 0;
  #task: Task | undefined;
  /** The channels of the messages that did not fit in the queue. */
  readonly #overflowedChannels = new Set<Topic>();
  /** True if a message that did not fit in the queue might have matched a pattern. */
  #havePatternsOverflowed = false;

  constructor(replica: Replica, machine: KeyValueMachine, limits: ClientLimits) {
    this.#replica = replica;
    this.#limits = limits;
    this.#registrar = this.#createRegistrar();
    machine.keyspace.pubsub.listener = this;
    // Periodically renew this server's subscriber counts in the replicated state, so that they do
    // not expire. Also renew right away, to clear any counts from before a restart.
    const renew = (): void => {
      const registration = machine.keyspace.pubsub.counts.registrations.get(replica.id);
      const hasReplicatedCounts = (registration?.counts.size ?? 0) > 0;
      if (this.hasSubscribers || hasReplicatedCounts) this.#registrar.update();
    };
    this.#timer = setInterval(renew, limits.subscriptionRenewalMs).unref();
    renew();
  }

  get hasSubscribers(): boolean {
    return this.#topics.size > 0;
  }

  /**
   * Queues a message for its local subscribers. If the queue is full, drops the message and marks
   * those subscribers for disconnection.
   */
  onMessage(kind: TopicKind, channel: string, payload: string): void {
    if (this.#topics.size === 0) return;
    const topic = this.#topics.get(`${kind}${channel}`);
    const mayMatchPattern = kind === topicKinds.channel && this.#patterns.size > 0;
    if (topic === undefined && !mayMatchPattern) return;
    if (this.#queuedBytes < this.#limits.messageQueueBytesMax) {
      const message = { kind, channel, payload };
      this.#updateQueueTotals(message, 1);
      return this.#enqueue(message);
    }
    if (topic !== undefined) this.#overflowedChannels.add(topic);
    this.#havePatternsOverflowed ||= mayMatchPattern;
  }

  /** Queues the confirmations for an update from the `Registrar` that has just been applied. */
  onCountsUpdated(registrarToken: string, sequence: number): void {
    for (const confirm of this.#registrar.takeCallbacks(registrarToken, sequence))
      this.#enqueue(confirm);
  }

  onSnapshotLoaded(): void {
    this.#disconnectAll('the server loaded a snapshot and may have missed messages');
  }

  /**
   * Subscribes to or unsubscribes from `names`. Resolves once the confirmations have been sent.
   * Never settles if the subscriber is removed first. Each subscriber may have only one call
   * pending. Rejects with CommandError if a limit is exceeded.
   */
  async change(subscriber: Subscriber, change: SubscriptionChange, names: string[]): Promise<void> {
    const { isSubscribe, name: command, topicKind: kind } = change;
    const ids =
      names.length > 0
        ? names.map((name): TopicId => `${kind}${name}`)
        : [...subscriber.topics].map(({ id }) => id).filter((id) => kindOfTopic(id) === kind);
    if (ids.length === 0) return subscriber.pushConfirmation(command, kind, null);
    if (isSubscribe) this.#checkLimits(ids);
    this.#subscribers.add(subscriber);
    for (const id of ids) {
      const topic = this.#topics.get(id) ?? (isSubscribe ? this.#addTopic(id) : undefined);
      if (topic !== undefined) this.#setRequested(subscriber, topic, isSubscribe);
    }
    await new Promise<void>((resolve) => {
      const confirm = (): void => {
        for (const id of ids) {
          if (subscriber.confirmPendingChange !== confirm) return; // The subscriber was removed.
          const topic = this.#topics.get(id);
          if (topic !== undefined) this.#applySubscription(subscriber, topic);
          subscriber.pushConfirmation(command, kind, nameOfTopic(id));
        }
        subscriber.confirmPendingChange = undefined;
        if (!subscriber.isSubscribed) this.#subscribers.delete(subscriber);
        resolve();
      };
      subscriber.confirmPendingChange = confirm;
      this.#registrar.update(confirm);
    });
  }

  /**
   * Ends all subscriptions of `subscriber` without sending confirmations. The replicated subscriber
   * counts are updated later.
   */
  remove(subscriber: Subscriber): void {
    if (!this.#subscribers.delete(subscriber)) return;
    if (subscriber.confirmPendingChange !== undefined)
      this.#registrar.cancel(subscriber.confirmPendingChange);
    subscriber.confirmPendingChange = undefined;
    for (const topic of subscriber.topics) {
      this.#setRequested(subscriber, topic, false);
      this.#applySubscription(subscriber, topic);
    }
    this.#registrar.update();
  }

  close(): void {
    clearInterval(this.#timer);
    this.#registrar.close();
  }

  #createRegistrar(): Registrar {
    return new Registrar(this.#replica, this.#limits.timeoutMs, (reason) =>
      this.#disconnectAll(reason),
    );
  }

  #checkLimits(ids: readonly TopicId[]): void {
    const { nameBytesMax, weightMax } = subscriptionLimits;
    if (ids.some((id) => id.length - 1 > nameBytesMax)) {
      throw new CommandError(`ERR a channel or pattern may have at most ${nameBytesMax} bytes`);
    }
    // Allow for replacing every topic: `weightMax` to unsubscribe, plus `weightMax` to subscribe.
    const pendingWeightMax = 2 * weightMax;
    if (this.#registrar.pendingWeight > pendingWeightMax) {
      throw new CommandError('RSL_OVERLOADED too many pending subscriptions; retry with backoff');
    }
    let weight = this.#totalWeight;
    for (const id of new Set(ids)) if (!this.#topics.has(id)) weight += topicWeightOf(id);
    if (weight <= weightMax) return;
    throw new CommandError(
      `ERR too many channels and patterns on this server (${weight} of ${weightMax} bytes); ` +
        'unsubscribe from some, or use another server',
    );
  }

  #addTopic(id: TopicId): Topic {
    const topic: Topic = { id, requested: new Set(), confirmed: new Set() };
    this.#topics.set(id, topic);
    if (kindOfTopic(id) === topicKinds.pattern) this.#patterns.add(topic);
    this.#totalWeight += topicWeightOf(id);
    return topic;
  }

  #setRequested(subscriber: Subscriber, topic: Topic, isRequested: boolean): void {
    if (isRequested) {
      topic.requested.add(subscriber);
      subscriber.topics.add(topic);
    } else topic.requested.delete(subscriber);
    this.#registrar.setCount(topic.id, topic.requested.size);
  }

  /** Starts or stops delivery, as the subscriber has requested. */
  #applySubscription(subscriber: Subscriber, topic: Topic): void {
    const { confirmed, id, requested } = topic;
    const sizeBefore = confirmed.size;
    if (requested.has(subscriber)) confirmed.add(subscriber);
    else {
      confirmed.delete(subscriber);
      subscriber.topics.delete(topic);
    }
    subscriber.counts[kindOfTopic(id)] += confirmed.size - sizeBefore;
    if (confirmed.size + requested.size > 0) return;
    this.#topics.delete(id);
    this.#patterns.delete(topic);
    this.#totalWeight -= topicWeightOf(id);
  }

  #disconnectAll(reason: string): void {
    this.#registrar.close();
    disconnect(this.#subscribers, reason);
    this.#registrar = this.#createRegistrar();
  }

  #updateQueueTotals(message: Message, sign: 1 | -1): void {
    this.#queuedBytes += sign * memoryBytesOf(message);
    if (message.kind === topicKinds.shard) return;
    this.#matchableMessages += sign;
    this.#matchableChannelBytes += sign * message.channel.length;
  }

  /**
   * If too much pattern matching is pending, disconnects the subscriber with the costliest
   * patterns. All subscribers share the queue, so that subscriber would delay everyone's messages.
   */
  #disconnectCostliestIfBehind(): void {
    const stepsOf = ({ id }: Topic): number =>
      globSteps(nameOfTopic(id), this.#matchableMessages, this.#matchableChannelBytes);
    let pendingMatchSteps = 0;
    for (const pattern of this.#patterns) pendingMatchSteps += stepsOf(pattern);
    if (pendingMatchSteps <= pendingMatchStepsMax) return;
    const costs = new Map<Subscriber, number>();
    for (const pattern of this.#patterns) {
      const steps = stepsOf(pattern);
      for (const subscriber of new Set([...pattern.requested, ...pattern.confirmed])) {
        costs.set(subscriber, (costs.get(subscriber) ?? 0) + steps);
      }
    }
    const [costliest] = [...costs].reduce((a, b) => (b[1] > a[1] ? b : a));
    disconnect([costliest], 'its patterns are too costly to match at this rate of messages');
  }

  #enqueue(item: Message | (() => void)): void {
    this.#queue.push(item);
    if (this.#task !== undefined) return;
    this.#task = this.#processQueue();
    setImmediate(this.#runTurn, this.#task);
  }

  readonly #runTurn = (task: Task): void => {
    const patterns = this.#havePatternsOverflowed ? this.#patterns : [];
    for (const topic of [...this.#overflowedChannels, ...patterns]) {
      disconnect(
        [...topic.requested, ...topic.confirmed],
        'messages arrive faster than the server can deliver them',
      );
    }
    this.#overflowedChannels.clear();
    this.#havePatternsOverflowed = false;
    this.#disconnectCostliestIfBehind();
    for (let steps = 0; steps < stepsPerTurn; ) {
      const next = task.next();
      if (next.done === true) return;
      steps += next.value;
    }
    setImmediate(this.#runTurn, task);
  };

  *#processQueue(): Task {
    while (this.#queue.length > 0) {
      const items = this.#queue.reverse();
      this.#queue = [];
      for (let item = items.pop(); item !== undefined; item = items.pop()) {
        if (typeof item === 'function') {
          item();
          yield stepsPerConfirmation;
        } else {
          yield* this.#deliver(item);
          this.#updateQueueTotals(item, -1);
        }
      }
    }
    this.#task = undefined;
  }

  *#deliver({ kind, channel, payload }: Message): Task {
    const isShard = kind === topicKinds.shard;
    const topic = this.#topics.get(`${kind}${channel}`);
    if (topic) yield* fanOut(topic, [isShard ? 'smessage' : 'message', channel, payload]);
    if (isShard) return;
    for (const pattern of this.#patterns) {
      const glob = nameOfTopic(pattern.id);
      const steps = globSteps(glob, 1, channel.length);
      if (steps > workLimits.stepsMax)
        disconnect(pattern.confirmed, 'a pattern is too costly to match');
      else if (matchesGlob(glob, channel)) {
        yield* fanOut(pattern, ['pmessage', glob, channel, payload]);
      }
      yield 1 + steps;
    }
  }
}

function* fanOut({ confirmed }: Topic, items: readonly string[]): Task {
  const encoded: Partial<Record<RespVersion, Buffer>> = {};
  for (const { connection } of confirmed) {
    const bytes = (encoded[connection.respVersion] ??= encodePush(connection.respVersion, items));
    connection.push(bytes);
    yield stepsPerPush + bytes.length / bytesPerStep;
  }
}

function disconnect(subscribers: Iterable<Subscriber>, reason: string): void {
  for (const { connection } of subscribers) connection.dropSubscriber(reason);
}
