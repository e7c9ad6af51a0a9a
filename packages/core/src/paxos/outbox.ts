/** Collects the effects of one step, in order. */
import type { Effect, Send } from './effect.ts';
import type { LogRecord } from './log-record.ts';
import type { ReplicaId } from './membership.ts';
import type { DurableMessage, VolatileMessage } from './messages.ts';

/** The shared result of steps without effects, which avoids an allocation. */
export const noEffects: readonly Effect[] = [];

export class Outbox {
  #effects: Effect[] = [];

  add(effect: Effect): void {
    this.#effects.push(effect);
  }

  send(to: ReplicaId, message: VolatileMessage): void {
    this.#effects.push({ kind: 'send', to, message });
  }

  persist(records: readonly LogRecord[], then: readonly Send<DurableMessage>[] = []): void {
    this.#effects.push({ kind: 'persist', records, then });
  }

  /** The number of effects so far, usable as a mark for `since`. */
  get length(): number {
    return this.#effects.length;
  }

  since(mark: number): readonly Effect[] {
    return this.#effects.slice(mark);
  }

  /** Returns the collected effects and empties the outbox. */
  drain(): readonly Effect[] {
    const effects = this.#effects;
    if (effects.length === 0) return noEffects;
    this.#effects = [];
    return effects;
  }
}
