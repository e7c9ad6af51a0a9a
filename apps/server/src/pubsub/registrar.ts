/**
 * Replicates how many subscribers this server has for each pub/sub topic (channel or pattern). The
 * replicated counts expire unless they are updated regularly. The registrar proposes one numbered
 * update at a time, and retries it until it gets a reply or times out.
 *
 * An update holds absolute counts, so it is safe to resend one whose outcome is unknown.
 */
import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import type { Replica } from '@rsl/core';
import { encodeServerBundle } from '../bundle/server-bundle.ts';
import { type TopicId, topicWeightOf } from '../state/pubsub/subscription-counts.ts';
import { subscriberCountsCommand } from '../state-commands/pubsub.ts';
import type { Confirmation } from './subscriber.ts';

/** The target size of an update. An update may exceed it by one topic. */
const updateBytesTarget = 32 * 1024;
const retryDelayMs = 50;

export class Registrar {
  /** The sum of `topicWeightOf` over the topics in `#pendingCounts`. The broker limits this sum. */
  pendingWeight = 0;
  /** Distinguishes this registrar's updates from those of earlier registrars on this replica. */
  readonly #token = randomUUID();
  readonly #replica: Replica;
  readonly #timeoutMs: number;
  readonly #onFailure: (reason: string) => void;
  /** The counts that have not been proposed yet, and the callbacks that wait for them. */
  readonly #pendingCounts = new Map<TopicId, number>();
  readonly #pendingCallbacks = new Set<Confirmation>();
  /** The callbacks that wait for the update with the number `#sequence`. */
  #proposedCallbacks: Confirmation[] = [];
  #sequence = 0;
  #hasRegisteredTopics = false;
  #isUpdateRequested = false;
  #isRunning = false;
  #isClosed = false;

  /** `onFailure` is called if an update is refused, or does not succeed within `timeoutMs`. */
  constructor(replica: Replica, timeoutMs: number, onFailure: (reason: string) => void) {
    this.#replica = replica;
    this.#timeoutMs = timeoutMs;
    this.#onFailure = onFailure;
  }

  setCount(id: TopicId, count: number): void {
    if (!this.#pendingCounts.has(id)) this.pendingWeight += topicWeightOf(id);
    this.#pendingCounts.set(id, count);
  }

  /** Proposes the pending changes. Even an empty update keeps the counts from expiring. */
  update(callback?: Confirmation): void {
    if (callback !== undefined) this.#pendingCallbacks.add(callback);
    this.#isUpdateRequested = true;
    if (this.#isRunning) return;
    this.#isRunning = true;
    this.#run().catch((error: unknown) => {
      if (!this.#isClosed) this.#onFailure(error instanceof Error ? error.message : String(error));
    });
  }

  cancel(callback: Confirmation): void {
    this.#pendingCallbacks.delete(callback);
  }

  /** Removes and returns the callbacks that are waiting for the given update to be applied. */
  takeCallbacks(token: string, sequence: number): Confirmation[] {
    const isAwaited = token === this.#token && sequence === this.#sequence;
    return isAwaited ? this.#proposedCallbacks.splice(0) : [];
  }

  close(): void {
    this.#isClosed = true;
  }

  async #run(): Promise<void> {
    while (this.#isUpdateRequested) {
      const [updates, callbacks] = [splitChanges(this.#pendingCounts), [...this.#pendingCallbacks]];
      this.#isUpdateRequested = false;
      this.#pendingCounts.clear();
      this.pendingWeight = 0;
      this.#pendingCallbacks.clear();
      for (const topicCounts of updates) {
        if (topicCounts === updates.at(-1)) this.#proposedCallbacks = callbacks;
        // Once topics are registered, use UPDATE, which fails if the registration has expired. OPEN
        // would start a new registration, and the earlier topics would be lost unnoticed.
        const mode = this.#hasRegisteredTopics ? 'UPDATE' : 'OPEN';
        const args = [this.#replica.id, this.#token, ++this.#sequence, mode, ...topicCounts];
        const reply = await this.#propose(encodeServerBundle(subscriberCountsCommand, args));
        // The RESP reply is the number of registered topics, such as `:3`, or an error.
        if (!reply.startsWith(':')) throw new Error(reply.slice(1));
        this.#hasRegisteredTopics = reply !== ':0';
      }
    }
    this.#isRunning = false;
  }

  async #propose(bundle: Buffer): Promise<string> {
    const deadlineMs = performance.now() + this.#timeoutMs;
    while (!this.#isClosed) {
      try {
        const timeoutMs = Math.max(1, Math.ceil(deadlineMs - performance.now()));
        const reply = await this.#replica.propose(bundle, { timeoutMs });
        return Buffer.from(reply).toString('latin1').trimEnd();
      } catch (error) {
        if (performance.now() + retryDelayMs >= deadlineMs) throw error;
        await delay(retryDelayMs, undefined, { ref: false });
      }
    }
    throw new Error('the registrar is closed');
  }
}

/**
 * Splits the changes into updates of about `updateBytesTarget`. Removals (a count of 0) come first,
 * so that the server does not temporarily exceed its limit on topics between two updates.
 */
function splitChanges(changes: ReadonlyMap<TopicId, number>): (number | string)[][] {
  let topicCounts: (number | string)[] = [];
  const updates = [topicCounts];
  let bytes = 0;
  for (const [id, count] of [...changes].sort(([, a], [, b]) => a - b)) {
    if (bytes >= updateBytesTarget) {
      updates.push((topicCounts = []));
      bytes = 0;
    }
    topicCounts.push(id, count);
    bytes += id.length + 8; // 8 is a rough allowance for the count and the framing.
  }
  return updates;
}
