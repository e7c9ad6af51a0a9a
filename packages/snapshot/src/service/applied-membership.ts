/**
 * Tracks the membership that a snapshot must store: the membership of the next slot to execute. A
 * notification of a new membership may arrive before or after execution reaches the change, so each
 * notification includes the first slot to which it applies. See "Who is a member" in
 * ARCHITECTURE.md.
 *
 * IDs such as (R8) refer to rules in docs/internals/protocol.md.
 */
import { requires } from '@rsl/contracts';
import type { Membership, Slot } from '@rsl/core';
import { type Value, valueKindOf } from '@rsl/core/protocol';

interface Notification {
  readonly fromSlot: Slot;
  readonly membership: Membership;
}

export class AppliedMembership {
  #executedThrough: Slot = 0;
  #loadedSlot: Slot = 0;
  #stopSlot: Slot = 0;
  #membership: Membership | undefined;
  /** Notifications for future slots, in slot order. */
  #pending: Notification[] = [];

  /** The membership for the next slot, or undefined until its notification has arrived. */
  get membership(): Membership | undefined {
    return this.#membership;
  }

  /**
   * The slot of the last executed *stop*, the log value that ends a configuration. It is 0 if no
   * stop has executed since startup.
   */
  get stopSlot(): Slot {
    return this.#stopSlot;
  }

  onMembershipChanged(notification: Notification): void {
    requires(
      () => notification.fromSlot >= (this.#pending.at(-1)?.fromSlot ?? 0),
      'applied-membership-1: notifications arrive in slot order (R8)',
    );
    // Ignore a notification that is older than the loaded snapshot or the last executed stop.
    if (notification.fromSlot <= Math.max(this.#loadedSlot, this.#stopSlot)) return;
    this.#pending.push(notification);
    this.#applyPending();
  }

  onExecuted(slot: Slot, value: Value): void {
    this.#executedThrough = slot;
    // The membership is unknown after a stop, until the next configuration's notification arrives.
    if (valueKindOf(value) === 'stop') {
      this.#stopSlot = slot;
      this.#membership = undefined;
    }
    this.#applyPending();
  }

  /**
   * Called after a snapshot of `slot` is loaded. `membership` is undefined if the snapshot is a
   * backup that was restored to start a new group.
   */
  onLoaded(slot: Slot, membership: Membership | undefined): void {
    this.#executedThrough = slot;
    this.#loadedSlot = slot;
    this.#pending = this.#pending.filter(({ fromSlot }) => fromSlot > slot + 1);
    this.#membership = membership;
  }

  #applyPending(): void {
    while (this.#pending.length > 0) {
      const { fromSlot, membership } = this.#pending[0] as Notification;
      if (fromSlot > this.#executedThrough + 1) return;
      this.#pending.shift();
      this.#membership = membership;
    }
  }
}
