/**
 * Delivers pub/sub messages to the subscribers on this server. The state machine only appends
 * messages to a queue, which the broker processes a portion at a time. The `Registrar` sends each
 * subscription change through the replicated log. The change then enters the same queue, so it is
 * ordered with respect to the messages.
 *
 * A *topic* is a channel or pattern. Its ID is one letter for its kind, followed by its name. Its
 * *weight* is the number of bytes that it counts toward the group's memory limit.
 */
import type { MemoryAccount, MemoryBudget } from '@rsl/client/internal';
import { isRslError, type Replica } from '@rsl/core';
import type { WorkLane } from '@rsl/core/internal';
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
import { workLimits } from '../state/work.ts';
import { CommandError } from '../state-commands/command.ts';
import { Registrar } from './registrar.ts';
import {
  bytesOfSubscription,
  type Confirmation,
  encodePush,
  type Subscriber,
  type Task,
  type Topic,
} from './subscriber.ts';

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

/** The limit on pending pattern matching for queued messages, in *steps*: seconds of work. */
const pendingMatchStepsMax = 50_000_000;
/** That limit is checked each time that matching has taken this many steps. */
const matchStepsPerCheck = 200_000;
/** Estimates the memory of a queued message, including a fixed overhead. */
const memoryBytesOf = ({ channel, payload }: Message): number =>
  channel.length + payload.length + 192;

export class Broker implements PubSubListener {
  readonly #replica: Replica;
  readonly #machine: KeyValueMachine;
  readonly #limits: ClientLimits;
  /** Pays for the queued messages. */
  readonly #account: MemoryAccount;
  readonly #lane: WorkLane;
  readonly #timer: NodeJS.Timeout;
  #registrar: Registrar;
  readonly #topics = new Map<TopicId, Topic>();
  readonly #patterns = new Set<Topic>();
  #totalWeight = 0;
  readonly #weightByOwner = new Map<Topic['owner'], number>();
  /** The subscribers that have a subscription or a pending command. */
  readonly #subscribers = new Set<Subscriber>();
  /** Messages to deliver, and callbacks that confirm subscription changes. */
  #queue: (Message | Confirmation)[] = [];
  /** The number of queued messages that patterns could match, and their total channel length. */
  #matchableMessages = 0;
  #matchableChannelBytes = 0;
  #uncheckedMatchSteps = 0;
  #isProcessing = false;
  /** The channels of the messages that did not fit in the queue. */
  readonly #overflowedChannels = new Set<Topic>();
  /** True if a message that did not fit in the queue might have matched a pattern. */
  #havePatternsOverflowed = false;

  constructor(
    replica: Replica,
    machine: KeyValueMachine,
    limits: ClientLimits,
    { budget, lane }: { readonly budget: MemoryBudget; readonly lane: WorkLane },
  ) {
    this.#replica = replica;
    this.#machine = machine;
    this.#account = budget.open();
    this.#account.logIn(Symbol('messages'), /* connectionBytes */ 0);
    this.#lane = lane;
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
    // One command can cause over 200,000 calls, so avoid lookups and refusals where possible.
    const needsPatterns =
      kind === topicKinds.channel && this.#patterns.size > 0 && !this.#havePatternsOverflowed;
    if (!needsPatterns) {
      if (this.#topics.size === this.#patterns.size) return;
      const topic = this.#topics.get(`${kind}${channel}`);
      if (topic === undefined || this.#overflowedChannels.has(topic)) return;
    }
    const message = { kind, channel, payload };
    try {
      this.#account.reserveMore(memoryBytesOf(message));
      this.#countMatchable(message, 1);
      this.#queue.push(message);
    } catch (error) {
      if (!isRslError(error, 'RSL_OVERLOADED')) throw error;
      const topic = this.#topics.get(`${kind}${channel}`);
      if (topic !== undefined) this.#overflowedChannels.add(topic);
      this.#havePatternsOverflowed ||= needsPatterns;
    }
    this.#startProcessing();
  }

  /** Queues the confirmations for an update from the `Registrar` that has just been applied. */
  onCountsUpdated(registrarToken: string, sequence: number): void {
    for (const confirm of this.#registrar.takeCallbacks(registrarToken, sequence))
      this.#queue.push(confirm);
    if (this.#queue.length > 0) this.#startProcessing();
  }

  onSnapshotLoaded(): void {
    this.#disconnectAll('the server loaded a snapshot and may have missed messages');
  }

  /**
   * Subscribes to or unsubscribes from `names`. Resolves once the confirmations have been sent, or
   * once the subscriber has been removed. Each subscriber may have only one call pending. Rejects
   * with CommandError if a limit is exceeded, or with the error of `reserve`, which is called with
   * the memory of the new subscriptions.
   */
  async change(
    subscriber: Subscriber,
    change: SubscriptionChange,
    names: string[],
    reserve: (bytes: number) => void,
  ): Promise<void> {
    const { isSubscribe, name: command, topicKind: kind } = change;
    const ids =
      names.length > 0
        ? names.map((name): TopicId => `${kind}${name}`)
        : [...subscriber.topics].map(({ id }) => id).filter((id) => kindOfTopic(id) === kind);
    if (ids.length === 0) return subscriber.pushConfirmation(command, kind, null);
    const owner = subscriber.connection.user || subscriber.connection.id;
    if (isSubscribe) reserve(this.#checkLimits(subscriber, owner, ids));
    this.#subscribers.add(subscriber);
    for (const id of ids) {
      const topic = this.#topics.get(id) ?? (isSubscribe ? this.#addTopic(id, owner) : undefined);
      if (topic !== undefined) this.#setRequested(subscriber, topic, isSubscribe);
    }
    await new Promise<void>((resolve) => {
      const confirm = (): Task => this.#confirm(subscriber, change, ids);
      subscriber.pendingChange = { confirm, resolve };
      this.#registrar.update(confirm);
    });
  }

  /**
   * Ends all subscriptions of `subscriber` without sending confirmations. The replicated subscriber
   * counts are updated later.
   */
  remove(subscriber: Subscriber): void {
    if (this.#withdraw(subscriber)) Array.from(this.#unsubscribeAll(subscriber));
  }

  /** Like `remove`, a portion at a time. Requires that the subscriber's connection has closed. */
  async removeGradually(subscriber: Subscriber): Promise<void> {
    if (!this.#withdraw(subscriber)) return;
    const { user } = subscriber.connection;
    await Promise.resolve(); // The caller may be in the middle of other work, or of a slot.
    await this.#lane.run(user, this.#unsubscribeAll(subscriber));
  }

  close(): void {
    clearInterval(this.#timer);
    this.#registrar.close();
    this.#account.close();
  }

  *#confirm(
    subscriber: Subscriber,
    { name: command, topicKind: kind }: SubscriptionChange,
    ids: readonly TopicId[],
  ): Task {
    for (const id of ids) {
      yield;
      if (subscriber.pendingChange === undefined) return; // The connection has closed.
      const topic = this.#topics.get(id);
      if (topic !== undefined) this.#applySubscription(subscriber, topic);
      subscriber.pushConfirmation(command, kind, nameOfTopic(id));
    }
    if (!subscriber.isSubscribed) this.#subscribers.delete(subscriber);
    subscriber.endPendingChange();
  }

  /** Cancels the subscriber's pending command. Returns false if it has no subscription to end. */
  #withdraw(subscriber: Subscriber): boolean {
    if (subscriber.pendingChange) this.#registrar.cancel(subscriber.pendingChange.confirm);
    subscriber.endPendingChange();
    return this.#subscribers.delete(subscriber);
  }

  *#unsubscribeAll(subscriber: Subscriber): Task {
    for (const topic of subscriber.topics) {
      yield;
      if (this.#topics.get(topic.id) !== topic) return; // All topics have been dropped meanwhile.
      this.#setRequested(subscriber, topic, false);
      this.#applySubscription(subscriber, topic);
    }
    this.#registrar.update();
  }

  #createRegistrar(): Registrar {
    return new Registrar(this.#replica, this.#limits.timeoutMs, (reason) =>
      this.#disconnectAll(reason),
    );
  }

  /** Throws CommandError, or returns the memory that the new subscriptions take on this server. */
  #checkLimits(subscriber: Subscriber, owner: Topic['owner'], ids: readonly TopicId[]): number {
    const { nameBytesMax } = subscriptionLimits;
    if (ids.some((id) => id.length - 1 > nameBytesMax)) {
      throw new CommandError(`ERR a channel or pattern may have at most ${nameBytesMax} bytes`);
    }
    const { memoryLimits, pubsub, totalBytes } = this.#machine.keyspace;
    // Allow for replacing every topic: once the limit to unsubscribe, and once to subscribe.
    if (this.#registrar.pendingWeight > 2 * memoryLimits.clientBytesMax) {
      throw new CommandError('RSL_OVERLOADED too many pending subscriptions; retry with backoff');
    }
    let [addedBytes, addedWeight] = [0, 0];
    for (const id of new Set(ids)) {
      const topic = this.#topics.get(id);
      if (topic === undefined) addedWeight += topicWeightOf(id);
      if (!topic || !subscriber.topics.has(topic)) addedBytes += bytesOfSubscription(id);
    }
    if (addedWeight === 0) return addedBytes;
    // The members get equal parts, so that they can all admit subscribers at the same time. Within
    // a part, an owner may have as much as then remains free.
    const groupWeightMax = memoryLimits.clientBytesMaxBeside(totalBytes - pubsub.counts.weight);
    const weightMax = groupWeightMax / Math.max(1, this.#replica.status().members.length);
    const ownedWeight = this.#weightByOwner.get(owner) ?? 0;
    const ownedMax = Math.max(0, Math.floor((weightMax - this.#totalWeight + ownedWeight) / 2));
    if (ownedWeight + addedWeight <= ownedMax) return addedBytes;
    throw new CommandError(
      `ERR too many channels and patterns: those of this client count as ` +
        `${ownedWeight + addedWeight} bytes, more than the ${ownedMax} that --max-memory leaves ` +
        'it; unsubscribe from some, or use another server',
    );
  }

  #addTopic(id: TopicId, owner: Topic['owner']): Topic {
    const topic: Topic = { id, owner, requested: new Set(), confirmed: new Set() };
    this.#topics.set(id, topic);
    if (kindOfTopic(id) === topicKinds.pattern) this.#patterns.add(topic);
    this.#addWeight(owner, topicWeightOf(id));
    return topic;
  }

  #addWeight(owner: Topic['owner'], weight: number): void {
    const ownedWeight = (this.#weightByOwner.get(owner) ?? 0) + weight;
    if (ownedWeight === 0) this.#weightByOwner.delete(owner);
    else this.#weightByOwner.set(owner, ownedWeight);
    this.#totalWeight += weight;
  }

  #setRequested(subscriber: Subscriber, topic: Topic, isRequested: boolean): void {
    if (isRequested) {
      topic.requested.add(subscriber);
      subscriber.setHasTopic(topic, true);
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
      subscriber.setHasTopic(topic, false);
    }
    subscriber.counts[kindOfTopic(id)] += confirmed.size - sizeBefore;
    if (confirmed.size + requested.size > 0) return;
    this.#topics.delete(id);
    this.#patterns.delete(topic);
    this.#addWeight(topic.owner, -topicWeightOf(id));
  }

  #disconnectAll(reason: string): void {
    this.#registrar.close();
    disconnect(this.#subscribers, reason);
    for (const all of [this.#topics, this.#patterns, this.#weightByOwner]) all.clear();
    this.#totalWeight = 0;
    this.#registrar = this.#createRegistrar();
  }

  #countMatchable(message: Message, sign: 1 | -1): void {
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

  #disconnectOverflowed(): void {
    if (this.#overflowedChannels.size === 0 && !this.#havePatternsOverflowed) return;
    const patterns = this.#havePatternsOverflowed ? this.#patterns : [];
    for (const topic of [...this.#overflowedChannels, ...patterns]) {
      disconnect(
        [...topic.requested, ...topic.confirmed],
        'messages arrive faster than the server can deliver them',
      );
    }
    this.#overflowedChannels.clear();
    this.#havePatternsOverflowed = false;
  }

  #startProcessing(): void {
    if (this.#isProcessing) return;
    this.#isProcessing = true;
    setImmediate(() => void this.#lane.run(this, this.#processQueue()));
  }

  /** Disconnects the subscribers that have missed a message before it delivers a later one. */
  *#processQueue(): Task {
    this.#disconnectOverflowed();
    while (this.#queue.length > 0) {
      const items = this.#queue.reverse();
      this.#queue = [];
      for (let item = items.pop(); item !== undefined; item = items.pop()) {
        if (typeof item === 'function') yield* item();
        else {
          yield* this.#deliver(item);
          this.#countMatchable(item, -1);
          this.#account.release(memoryBytesOf(item));
        }
        yield;
        this.#disconnectOverflowed();
      }
    }
    this.#isProcessing = false;
  }

  *#deliver({ kind, channel, payload }: Message): Task {
    const isShard = kind === topicKinds.shard;
    const topic = this.#topics.get(`${kind}${channel}`);
    if (topic) yield* fanOut(topic, [isShard ? 'smessage' : 'message', channel, payload]);
    if (isShard) return;
    for (const pattern of this.#patterns) {
      const glob = nameOfTopic(pattern.id);
      const steps = globSteps(glob, 1, channel.length);
      if (steps > workLimits.readStepsMax)
        disconnect(pattern.confirmed, 'a pattern is too costly to match');
      else if (matchesGlob(glob, channel)) {
        yield* fanOut(pattern, ['pmessage', glob, channel, payload]);
      }
      yield;
      this.#uncheckedMatchSteps += 1 + steps;
      if (this.#uncheckedMatchSteps < matchStepsPerCheck) continue;
      this.#uncheckedMatchSteps = 0;
      this.#disconnectCostliestIfBehind();
    }
  }
}

function* fanOut({ confirmed }: Topic, items: readonly string[]): Task {
  const encoded: Partial<Record<RespVersion, Buffer>> = {};
  for (const { connection } of confirmed) {
    const bytes = (encoded[connection.respVersion] ??= encodePush(connection.respVersion, items));
    connection.push(bytes);
    yield;
  }
}

function disconnect(subscribers: Iterable<Subscriber>, reason: string): void {
  for (const { connection } of subscribers) connection.dropSubscriber(reason);
}
