/**
 * The number of subscribers of each channel and pattern in the whole group, as replicated state.
 * PUBLISH and PUBSUB must give the same reply on all replicas, so they cannot count local
 * connections. Instead, each server proposes its subscriber counts, which are stored here as that
 * server's *registration*.
 */
import { globSteps, matchesGlob } from '../../glob.ts';

/** A *topic* is a channel (SUBSCRIBE), a pattern (PSUBSCRIBE) or a shard channel (SSUBSCRIBE). */
export const topicKinds = { channel: 'c', pattern: 'p', shard: 's' } as const;
export type TopicKind = (typeof topicKinds)[keyof typeof topicKinds];
/** The kind of a topic, followed by its name. */
export type TopicId = `${TopicKind}${string}`;

export const kindOfTopic = (id: TopicId): TopicKind => id[0] as TopicKind;
export const nameOfTopic = (id: TopicId): string => id.slice(1);
export const isTopicId = (text: string): text is TopicId => /^[cps]/.test(text);

export const subscriptionLimits = {
  nameBytesMax: 8 * 1024,
  registrationsMax: 256,
  /** Matching a message against the patterns is free if it takes at most this many *steps*. */
  freeMatchStepsMax: 16,
  /** A registration is dropped after this much replicated time without an update. */
  lifetimeMs: 15_000,
} as const;

/**
 * Returns how much a topic counts toward the memory limit. A channel weighs its size in memory: 256
 * plus the length of its name. A pattern weighs 4,096 plus 256 per byte, because every message must
 * be matched against it.
 */
export const topicWeightOf = (id: TopicId): number => {
  const nameBytes = id.length - 1;
  return kindOfTopic(id) === topicKinds.pattern ? 4_096 + 256 * nameBytes : 256 + nameBytes;
};

export interface Registration {
  /** A random string that the server replaces when it restarts or drops all its subscribers. */
  readonly token: string;
  /** The number of the last update that was applied. */
  sequence: number;
  expireAtMs: number;
  weight: number;
  readonly counts: Map<TopicId, number>;
}

export class SubscriptionCounts {
  /** The registrations by member ID. Only this class may change the map and the counts. */
  readonly registrations = new Map<number, Registration>();
  /** The total weight (see `topicWeightOf`) of all registrations. */
  weight = 0;
  /** The total length of the topics' names, by kind. */
  readonly nameBytes: Record<TopicKind, number> = { c: 0, p: 0, s: 0 };
  /** Keyed by ID, because names that look like integers can collide in a Map. */
  readonly #totals: Record<TopicKind, Map<TopicId, number>> = {
    c: new Map(),
    p: new Map(),
    s: new Map(),
  };
  /** Matching a channel against all patterns costs `fixed + per16Bytes * length / 16` steps. */
  readonly #matchSteps = { fixed: 0, per16Bytes: 0 };
  /** The remaining budget for matching. Each slot resets it, so snapshots need not store it. */
  #matchStepsLeft = 0;
  #patternSubscriptions = 0;

  /**
   * Returns the subscriber counts by topic ID. The map's order differs between replicas, so it
   * must not affect a reply.
   */
  totals(kind: TopicKind): ReadonlyMap<TopicId, number> {
    return this.#totals[kind];
  }

  /** When the next registration expires, or Infinity if there are no registrations. */
  get nextExpiryMs(): number {
    let first = Infinity;
    if (this.registrations.size === 0) return first;
    for (const { expireAtMs } of this.registrations.values()) first = Math.min(first, expireAtMs);
    return first;
  }

  /**
   * Counts the subscriptions that match `channel`. If the slot's remaining budget for matching is
   * too small, assumes that all patterns match. Only write commands may call this method: they run
   * on every replica, and all replicas must spend the budget identically.
   */
  countReceivers(kind: TopicKind, channel: string): number {
    let receivers = this.#totals[kind].get(`${kind}${channel}`) ?? 0;
    if (kind === topicKinds.shard) return receivers;
    const { fixed, per16Bytes } = this.#matchSteps;
    const steps = fixed + Math.ceil((per16Bytes * channel.length) / 16);
    if (steps > subscriptionLimits.freeMatchStepsMax) {
      if (steps > this.#matchStepsLeft) return receivers + this.#patternSubscriptions;
      this.#matchStepsLeft -= steps;
    }
    for (const [id, count] of this.#totals[topicKinds.pattern]) {
      if (matchesGlob(nameOfTopic(id), channel)) receivers += count;
    }
    return receivers;
  }

  /** Replaces the member's registration with an empty one. */
  open(member: number, token: string): Registration {
    this.#drop(member);
    const registration = { token, sequence: 0, expireAtMs: 0, weight: 0, counts: new Map() };
    this.registrations.set(member, registration);
    return registration;
  }

  setCount(registration: Registration, id: TopicId, count: number): void {
    const [kind, name] = [kindOfTopic(id), nameOfTopic(id)];
    const totals = this.#totals[kind];
    const previous = registration.counts.get(id) ?? 0;
    const addedWeight = putCount(registration.counts, id, count) * topicWeightOf(id);
    registration.weight += addedWeight;
    this.weight += addedWeight;
    const topicsAdded = putCount(totals, id, (totals.get(id) ?? 0) + count - previous);
    this.nameBytes[kind] += topicsAdded * name.length;
    if (kind !== topicKinds.pattern) return;
    this.#patternSubscriptions += count - previous;
    this.#matchSteps.fixed += topicsAdded * fixedSteps(name);
    this.#matchSteps.per16Bytes += topicsAdded * stepsPer16Bytes(name);
  }

  /**
   * Drops the registrations that have expired. `matchSteps`, the slot's budget for matching, is
   * separate from that for commands, so that costly patterns cannot cause a command to be refused.
   */
  beginSlot(timeMs: number, matchSteps: number): void {
    this.#matchStepsLeft = matchSteps;
    if (this.registrations.size === 0) return;
    for (const [member, { expireAtMs }] of this.registrations) {
      if (expireAtMs <= timeMs) this.#drop(member);
    }
  }

  #drop(member: number): void {
    const registration = this.registrations.get(member);
    if (registration === undefined) return;
    for (const id of registration.counts.keys()) this.setCount(registration, id, 0);
    this.registrations.delete(member);
  }
}

/** Sets the key's count, or deletes the key if `count` is 0. Returns the change in map size. */
function putCount<Key>(counts: Map<Key, number>, key: Key, count: number): number {
  const { size } = counts;
  if (count === 0) counts.delete(key);
  else counts.set(key, count);
  return counts.size - size;
}

/** The part of the cost of matching `pattern` that does not depend on the channel name. */
const fixedSteps = (pattern: string): number =>
  globSteps(pattern, /* textCount */ 1, /* textBytes */ 0);

/** The extra cost of matching `pattern` for every 16 bytes in the channel name. */
const stepsPer16Bytes = (pattern: string): number =>
  globSteps(pattern, /* textCount */ 0, /* textBytes */ 16);
