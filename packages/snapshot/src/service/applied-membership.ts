import { requires } from '@rsl/contracts';
import { valueKindOf, type Membership, type Slot, type Value } from '@rsl/core/protocol';

/** That it governs the slots from this one on, until another does. */
interface Word {
  readonly fromSlot: Slot;
  readonly membership: Membership;
}

/**
 * Which membership governs the slot after the last one that was executed: the one that belongs into
 * a snapshot of it (R8). What is said of it names a slot, for on its way from the engine it may
 * come before slots that were released earlier, or after its own.
 */
export class AppliedMembership {
  #slot: Slot = 0;
  #loaded: Slot = 0;
  /** The last one that was executed. */
  #stop: Slot = 0;
  #membership: Membership | undefined;
  /** Of slots to come, in their order. */
  #coming: Word[] = [];

  /** Undefined: not known, or not known yet. */
  get membership(): Membership | undefined {
    return this.#membership;
  }

  onMembershipChanged(word: Word): void {
    requires(
      () => word.fromSlot >= (this.#coming.at(-1)?.fromSlot ?? 0),
      'applied-membership-1 what governs is said in the order of the slots (R8)',
    );
    // It is of slots that are in the snapshot, or of a configuration that has ended since.
    if (word.fromSlot <= Math.max(this.#loaded, this.#stop)) return;
    this.#coming.push(word);
    this.#take();
  }

  onExecuted(slot: Slot, value: Value): void {
    this.#slot = slot;
    // What governs the slot behind a stop is said of that slot.
    if (valueKindOf(value) === 'stop') {
      this.#stop = slot;
      this.#membership = undefined;
    }
    this.#take();
  }

  /** The state is that of a snapshot of `slot`, which has `membership` in it; a backup has none. */
  onLoaded(slot: Slot, membership: Membership | undefined): void {
    this.#slot = slot;
    this.#loaded = slot;
    this.#coming = this.#coming.filter(({ fromSlot }) => fromSlot > slot + 1);
    this.#membership = membership;
  }

  #take(): void {
    while (this.#coming.length > 0) {
      const { fromSlot, membership } = this.#coming[0] as Word;
      if (fromSlot > this.#slot + 1) return;
      this.#coming.shift();
      this.#membership = membership;
    }
  }
}
