import type { Slot, SnapshotKey } from '@rsl/core/protocol';
import type { Offer, SourceSelector } from './source-selector.ts';

/** What is fetched, and for what. */
export interface FetchGoal {
  /** The first slot that a snapshot has to cover. */
  readonly neededSlot: Slot;
  /** `state`: to go on from it. `store`: to have it. */
  readonly purpose: 'state' | 'store';
}

export interface FetchTargetContext {
  readonly giveUpMs: number;
  /** Handed to the state machine: what a snapshot has to go beyond. */
  readonly dispatchedThrough: () => Slot;
}

/** Which snapshot is wanted, and which one was begun: that one first, if it still serves. */
export class FetchTarget {
  readonly #parts: FetchTargetContext;
  goal: FetchGoal | undefined;
  /** A part of it may be here; `sinceMs`: when it was wanted or given last. */
  #begun: { readonly name: SnapshotKey; readonly sinceMs: number | undefined } | undefined;

  constructor(parts: FetchTargetContext) {
    this.#parts = parts;
  }

  /** The log has what was missing, from somebody who was not asked before. */
  get isObsolete(): boolean {
    return (
      this.goal?.purpose === 'state' && this.goal.neededSlot <= this.#parts.dispatchedThrough()
    );
  }

  isSatisfiedBy({ slot }: SnapshotKey): boolean {
    if (this.goal === undefined || slot < this.goal.neededSlot) return false;
    return this.goal.purpose === 'store' || slot > this.#parts.dispatchedThrough();
  }

  /** What is there of it is gone on with when it is wanted again. */
  onCopyStarted(name: SnapshotKey, nowMs: number): void {
    this.#begun = { name, sinceMs: nowMs };
  }

  /** The same, from before the start. */
  onPartialCopy(name: SnapshotKey): void {
    this.#begun ??= { name, sinceMs: undefined };
  }

  /** It is over with it, or it was lost. */
  clearPartialCopy(): void {
    this.#begun = undefined;
  }

  /** It is wanted anew: whoever has it gets the time again to say so. */
  resetTimeout(): void {
    if (this.#begun !== undefined) this.#begun = { ...this.#begun, sinceMs: undefined };
  }

  /**
   * What was begun, from whoever has it; the newest other if nobody has had it for a while, or if
   * all have said what they have: nobody is left to wait for, and a leader would halt its group.
   */
  chooseOffer(
    sources: SourceSelector,
    nowMs: number,
    { allPeersResponded = false } = {},
  ): Offer | undefined {
    const begun = this.#begun;
    if (begun !== undefined && this.isSatisfiedBy(begun.name)) {
      const { name } = begun;
      const same = sources.bestOffer(({ digest }) => digest === name.digest);
      if (same !== undefined) return same;
      const sinceMs = begun.sinceMs ?? nowMs;
      this.#begun = { name, sinceMs };
      if (!allPeersResponded && nowMs - sinceMs < this.#parts.giveUpMs) return undefined;
    }
    return sources.bestOffer((meta) => this.isSatisfiedBy(meta));
  }
}
