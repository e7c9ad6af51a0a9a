/** Builds the list of effects (I/O requests) for a wrapper of the protocol. */
import type { Effect } from '../paxos/effect.ts';
import { noEffects } from '../paxos/outbox.ts';

/** Collects, in order, the effects that a wrapper produces while it handles one input. */
export class EffectBuffer {
  #effects: Effect[] = [];
  /** The array that was passed to `addAll`. It is copied only if more effects follow. */
  #borrowed: readonly Effect[] | undefined;

  /** Adds one of the wrapper's own effects. */
  add(effect: Effect): void {
    this.#copyBorrowed();
    this.#effects.push(effect);
  }

  /** Adds the effects of one step of the wrapped protocol. */
  addAll(effects: readonly Effect[]): void {
    if (this.#effects.length === 0 && this.#borrowed === undefined) {
      this.#borrowed = effects;
      return;
    }
    this.#copyBorrowed();
    for (const effect of effects) this.#effects.push(effect);
  }

  /** Returns the collected effects and empties the buffer. */
  drain(): readonly Effect[] {
    if (this.#borrowed === undefined && this.#effects.length === 0) return noEffects;
    const effects = this.#borrowed ?? this.#effects;
    if (this.#borrowed === undefined) this.#effects = [];
    this.#borrowed = undefined;
    return effects;
  }

  #copyBorrowed(): void {
    if (this.#borrowed === undefined) return;
    this.#effects = [...this.#borrowed];
    this.#borrowed = undefined;
  }
}
