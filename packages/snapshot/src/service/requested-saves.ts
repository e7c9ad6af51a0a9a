/**
 * Holds the states that the state machine has asked to save (`requestSnapshot`) until the saver can
 * write them. Each state is captured right after its slot, so waiting does not change its content.
 */
import type { Membership, ReplicatedState, Slot } from '@rsl/core/protocol';

/** The serialized state, which is read in chunks. */
export type Image = ReturnType<ReplicatedState['save']>;

export interface RequestedSave {
  readonly slot: Slot;
  readonly image: Image;
  /** The slot of the last stop (the log value that ends a configuration) before `slot`, or 0. */
  readonly stopSlot: Slot;
  /** The membership for the slot after `slot`. It may become known only after the capture. */
  membership: Membership | undefined;
}

/** Each waiting state may hold a copy of the whole state in memory. */
const waitingMax = 4;

export class RequestedSaves {
  readonly #capacity: number;
  /** In slot order. */
  #waiting: RequestedSave[] = [];

  /** Of more than `keep` waiting states, the oldest would be deleted as soon as all are saved. */
  constructor(keep: number) {
    this.#capacity = Math.min(keep, waitingMax);
  }

  /** If too many are waiting, discards the oldest one and returns its slot. */
  add(save: RequestedSave): Slot | undefined {
    this.#waiting.push(save);
    if (this.#waiting.length <= this.#capacity) return undefined;
    const oldest = this.#waiting.shift() as RequestedSave;
    void release(oldest);
    return oldest.slot;
  }

  /** Offers a membership to the states that lack one. */
  onMembership(membership: Membership): void {
    for (const save of this.#waiting) {
      if (appliesAfter(membership, save)) save.membership ??= membership;
    }
  }

  /**
   * Removes the oldest state that can be saved. Older ones are discarded: memberships become known
   * in slot order, so theirs never will.
   */
  take(): (RequestedSave & { readonly membership: Membership }) | undefined {
    const index = this.#waiting.findIndex(({ membership }) => membership !== undefined);
    if (index < 0) return undefined;
    for (const older of this.#waiting.splice(0, index)) void release(older);
    return this.#waiting.shift() as RequestedSave & { readonly membership: Membership };
  }

  async clear(): Promise<void> {
    await Promise.all(this.#waiting.splice(0).map(release));
  }
}

/** True if the configuration began at or before `slot`, and no stop has ended it since. */
export function appliesAfter(
  { firstSlot }: Membership,
  { slot, stopSlot }: Pick<RequestedSave, 'slot' | 'stopSlot'>,
): boolean {
  return stopSlot < firstSlot && firstSlot <= slot;
}

/** An error in a state that is never saved has no consequence. */
export async function release({ image }: Pick<RequestedSave, 'image'>): Promise<void> {
  await image.return?.().catch(() => {});
}
