/**
 * Keeps the outcomes of watched queries until the replica may reveal them; see `Replica.confirm`.
 * All that were evaluated at one slot share a *hold*, which counts as one pending read.
 */
import type { Replica, Slot } from '@rsl/core';

export interface Hold<T> {
  readonly slot: Slot;
  readonly outcomes: T[];
  /** A `failed` hold becomes `void` once it is worth evaluating its queries again. */
  state: 'waiting' | 'confirmed' | 'failed' | 'void';
}

type HoldingReplica = Pick<Replica, 'confirm' | 'executedThrough'>;

const confirmOptions = { timeoutMs: 10_000 };

export class HeldResults<T> {
  readonly #replica: HoldingReplica;
  readonly #onConfirmed: () => void;
  readonly #holds = new Set<Hold<T>>();
  #last: Hold<T> | undefined;

  constructor(replica: HoldingReplica, onConfirmed: () => void) {
    this.#replica = replica;
    this.#onConfirmed = onConfirmed;
  }

  /** Returns the hold for what has just been read from the state, or undefined if it needs none. */
  holdNow(): Hold<T> | undefined {
    const slot = this.#replica.executedThrough;
    if (this.#last?.slot === slot && this.#last.state === 'waiting') return this.#last;
    let confirmation: Promise<void> | undefined;
    try {
      confirmation = this.#replica.confirm(confirmOptions);
    } catch (error) {
      confirmation = Promise.reject(error);
    }
    if (confirmation === undefined) return undefined;
    const hold: Hold<T> = (this.#last = { slot, outcomes: [], state: 'waiting' });
    this.#holds.add(hold);
    const onConfirmed = (): void => {
      hold.state = 'confirmed';
      this.#onConfirmed();
    };
    confirmation.then(onConfirmed, () => (hold.state = 'failed'));
    return hold;
  }

  /** Call this when the replica confirms again. Before that, a new hold would fail at once. */
  voidFailed(): void {
    for (const hold of this.#holds) if (hold.state === 'failed') hold.state = 'void';
  }

  /** Removes a hold that is confirmed or void. */
  takeEnded(): Hold<T> | undefined {
    if (this.#holds.size === 0) return undefined;
    for (const hold of this.#holds) {
      if (hold.state === 'waiting' || hold.state === 'failed') continue;
      this.#holds.delete(hold);
      if (this.#last === hold) this.#last = undefined;
      return hold;
    }
    return undefined;
  }

  clear(): void {
    this.#holds.clear();
    this.#last = undefined;
  }
}
