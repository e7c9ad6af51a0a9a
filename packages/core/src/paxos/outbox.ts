/** Collects, in order, the effects (sends, log writes and so on) of one `Protocol.step` call. */
import type { Effect, Send } from './effect.ts';
import type { LogRecord } from './log-record.ts';
import type { ReplicaId } from './membership.ts';
import type { DurableMessage, VolatileMessage } from './messages.ts';

/** Steps without effects all return this array, to avoid an allocation. */
export const noEffects: readonly Effect[] = [];

export class Outbox {
  #effects: Effect[] = [];

  add(effect: Effect): void {
    this.#effects.push(effect);
  }

  /** Sends a message that does not have to wait for a log write. */
  send(to: ReplicaId, message: VolatileMessage): void {
    this.#effects.push({ kind: 'send', to, message });
  }

  /** Writes `records` to the log, and sends the messages in `then` once the records are durable. */
  persist(records: readonly LogRecord[], then: readonly Send<DurableMessage>[] = []): void {
    this.#effects.push({ kind: 'persist', records, then });
  }

  /** The number of effects so far, for a later call to `effectsSince`. */
  get length(): number {
    return this.#effects.length;
  }

  effectsSince(earlierLength: number): readonly Effect[] {
    return this.#effects.slice(earlierLength);
  }

  drain(): readonly Effect[] {
    const effects = this.#effects;
    if (effects.length === 0) return noEffects;
    this.#effects = [];
    return effects;
  }
}
