/** Chooses which snapshot to fetch from peers, preferring one that is partially downloaded. */
import type { Slot } from '@rsl/core';
import type { SnapshotKey } from '@rsl/core/protocol';
import type { Offer, SourceSelector } from './source-selector.ts';

export interface FetchGoal {
  /** The snapshot must be at or after this slot. */
  readonly neededSlot: Slot;
  /** `install`: load the snapshot into the state machine. `store`: only save it to disk. */
  readonly purpose: 'install' | 'store';
}

export interface FetchTargetContext {
  readonly noSourceMs: number; // How long to wait for a peer to offer the partial snapshot.
  /** The last slot handed to the state machine. Only a later snapshot is worth installing. */
  readonly dispatchedThrough: () => Slot;
}

export class FetchTarget {
  readonly #context: FetchTargetContext;
  goal: FetchGoal | undefined;
  /** The partial download, if any. `sinceMs` is when we began waiting for a peer to offer it. */
  #partial: { readonly key: SnapshotKey; readonly sinceMs: number | undefined } | undefined;

  constructor(context: FetchTargetContext) {
    this.#context = context;
  }

  /** True if no snapshot is needed any more, because the replica caught up from a peer's log. */
  get isObsolete(): boolean {
    const { goal } = this;
    return goal?.purpose === 'install' && goal.neededSlot <= this.#context.dispatchedThrough();
  }

  isSatisfiedBy({ slot }: SnapshotKey): boolean {
    if (this.goal === undefined || slot < this.goal.neededSlot) return false;
    return this.goal.purpose === 'store' || slot > this.#context.dispatchedThrough();
  }

  rememberPartialCopy(key: SnapshotKey, nowMs: number): void {
    this.#partial = { key, sinceMs: nowMs };
  }

  /** Records a partial copy found at startup. */
  rememberPartialCopyFromDisk(key: SnapshotKey): void {
    this.#partial ??= { key, sinceMs: undefined };
  }

  clearPartialCopy(): void {
    this.#partial = undefined;
  }

  /** Restarts the wait for a peer to offer the partially downloaded snapshot. */
  resetTimeout(): void {
    if (this.#partial !== undefined) this.#partial = { ...this.#partial, sinceMs: undefined };
  }

  /**
   * Returns the offer to download, preferring the partially downloaded snapshot. If no peer offers
   * that snapshot, returns undefined until all peers have responded or `noSourceMs` has passed.
   * After that, returns the best other offer.
   */
  chooseOffer(
    sources: SourceSelector,
    nowMs: number,
    { allPeersResponded = false } = {},
  ): Offer | undefined {
    const partial = this.#partial;
    if (partial !== undefined && this.isSatisfiedBy(partial.key)) {
      const { key } = partial;
      const offer = sources.bestOffer(({ digest }) => digest === key.digest);
      if (offer !== undefined) return offer;
      const sinceMs = partial.sinceMs ?? nowMs;
      this.#partial = { key, sinceMs };
      if (!allPeersResponded && nowMs - sinceMs < this.#context.noSourceMs) return undefined;
    }
    return sources.bestOffer((meta) => this.isSatisfiedBy(meta));
  }
}
