/** Chooses which snapshot to fetch, preferring one that is already partially copied. */
import type { Slot, SnapshotKey } from '@rsl/core/protocol';
import type { Offer, SourceSelector } from './source-selector.ts';

export interface FetchGoal {
  /** The snapshot must be at or after this slot. */
  readonly neededSlot: Slot;
  /** `state`: install the snapshot. `store`: only store it. */
  readonly purpose: 'state' | 'store';
}

export interface FetchTargetContext {
  readonly giveUpMs: number;
  /** A snapshot is worth installing only if it is after this slot. */
  readonly dispatchedThrough: () => Slot;
}

export class FetchTarget {
  readonly #context: FetchTargetContext;
  goal: FetchGoal | undefined;
  /** A partial copy may exist. `sinceMs` is when the wait for a source of it started. */
  #partial: { readonly key: SnapshotKey; readonly sinceMs: number | undefined } | undefined;

  constructor(context: FetchTargetContext) {
    this.#context = context;
  }

  /** The needed slot was learned from a peer's log in the meantime. */
  get isObsolete(): boolean {
    const { goal } = this;
    return goal?.purpose === 'state' && goal.neededSlot <= this.#context.dispatchedThrough();
  }

  isSatisfiedBy({ slot }: SnapshotKey): boolean {
    if (this.goal === undefined || slot < this.goal.neededSlot) return false;
    return this.goal.purpose === 'store' || slot > this.#context.dispatchedThrough();
  }

  onCopyStarted(key: SnapshotKey, nowMs: number): void {
    this.#partial = { key, sinceMs: nowMs };
  }

  /** Records a partial copy found at startup. */
  onPartialCopy(key: SnapshotKey): void {
    this.#partial ??= { key, sinceMs: undefined };
  }

  clearPartialCopy(): void {
    this.#partial = undefined;
  }

  /** Restarts the wait for a source of the partial copy. */
  resetTimeout(): void {
    if (this.#partial !== undefined) this.#partial = { ...this.#partial, sinceMs: undefined };
  }

  /**
   * Prefers an offer of the partial copy. Falls back to the best other offer after `giveUpMs`, or
   * once all peers have responded: waiting is then pointless, and would stall a leader's group.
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
      if (!allPeersResponded && nowMs - sinceMs < this.#context.giveUpMs) return undefined;
    }
    return sources.bestOffer((meta) => this.isSatisfiedBy(meta));
  }
}
