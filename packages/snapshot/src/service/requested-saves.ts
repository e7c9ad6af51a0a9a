/**
 * Holds the states that the state machine has asked to save (`requestSnapshot`) until the saver can
 * write them. Each state is captured right after its slot, so waiting does not change its content.
 */
import type { Membership, Slot } from '@rsl/core';
import type { ReplicatedState } from '@rsl/core/protocol';

/** The serialized state, which is read in chunks. */
export type StateImage = ReturnType<ReplicatedState['save']>;

export interface RequestedSave {
  readonly slot: Slot;
  readonly image: StateImage;
  /** The slot of the last stop (the log value that ends a configuration) before `slot`, or 0. */
  readonly stopSlot: Slot;
  /** The membership in effect once `slot` has executed. Undefined until it is known. */
  membership: Membership | undefined;
}

/** Limits the waiting saves, because each may hold a copy of the whole state in memory. */
const waitingMax = 4;

export class RequestedSaves {
  readonly #capacity: number;
  /** The saves that have not started yet, in slot order. */
  #waiting: RequestedSave[] = [];

  /**
   * `keep` is the number of snapshots that the store retains. It also limits the queue, because any
   * additional snapshots would be deleted as soon as the newer ones were saved.
   */
  constructor(keep: number) {
    this.#capacity = Math.min(keep, waitingMax);
  }

  /** Queues a save. If the queue overflows, discards the oldest save and returns its slot. */
  add(save: RequestedSave): Slot | undefined {
    this.#waiting.push(save);
    if (this.#waiting.length <= this.#capacity) return undefined;
    const oldest = this.#waiting.shift() as RequestedSave;
    void discardImage(oldest);
    return oldest.slot;
  }

  /** Assigns `membership` to each waiting save that has none yet, if it applies to that save. */
  onMembership(membership: Membership): void {
    for (const save of this.#waiting) {
      if (membershipAppliesToSave(membership, save)) save.membership ??= membership;
    }
  }

  /**
   * Removes and returns the oldest save whose membership is known. Discards any older saves:
   * memberships arrive in slot order, so the ones that those saves need can no longer arrive.
   */
  take(): (RequestedSave & { readonly membership: Membership }) | undefined {
    const index = this.#waiting.findIndex(({ membership }) => membership !== undefined);
    if (index < 0) return undefined;
    for (const older of this.#waiting.splice(0, index)) void discardImage(older);
    return this.#waiting.shift() as RequestedSave & { readonly membership: Membership };
  }

  async clear(): Promise<void> {
    await Promise.all(this.#waiting.splice(0).map(discardImage));
  }
}

/** True if the membership began after the last stop, and no later than the saved slot. */
export function membershipAppliesToSave(
  { firstSlot }: Membership,
  { slot, stopSlot }: Pick<RequestedSave, 'slot' | 'stopSlot'>,
): boolean {
  return stopSlot < firstSlot && firstSlot <= slot;
}

/** Frees a captured state that will not be saved, ignoring any error. */
export async function discardImage({ image }: Pick<RequestedSave, 'image'>): Promise<void> {
  await image.return?.().catch(() => {});
}
