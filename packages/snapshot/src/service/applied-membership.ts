/**
 * Tracks the membership that a snapshot must store: the one for the next slot to be executed. Each
 * membership notification carries a slot, because it can arrive before or after that slot executes.
 */
import { requires } from '@rsl/contracts';
import { valueKindOf, type Membership, type Slot, type Value } from '@rsl/core/protocol';

/** `membership` applies from `fromSlot` on. */
interface Notification {
  readonly fromSlot: Slot;
  readonly membership: Membership;
}

export class AppliedMembership {
  #executedThrough: Slot = 0;
  #loadedSlot: Slot = 0;
  /** The slot of the last executed stop (the log value that ends a configuration). */
  #stopSlot: Slot = 0;
  #membership: Membership | undefined;
  /** Notifications for future slots, in slot order. */
  #pending: Notification[] = [];

  /** The membership for the next slot, or undefined until its notification has arrived. */
  get membership(): Membership | undefined {
    return this.#membership;
  }

  onMembershipChanged(notification: Notification): void {
    requires(
      () => notification.fromSlot >= (this.#pending.at(-1)?.fromSlot ?? 0),
      'applied-membership-1 notifications arrive in slot order (R8)',
    );
    // Ignore a notification that the loaded snapshot covers, or whose configuration has ended.
    if (notification.fromSlot <= Math.max(this.#loadedSlot, this.#stopSlot)) return;
    this.#pending.push(notification);
    this.#applyPending();
  }

  onExecuted(slot: Slot, value: Value): void {
    this.#executedThrough = slot;
    // The slot after a stop always gets a new notification, which sets the membership again.
    if (valueKindOf(value) === 'stop') {
      this.#stopSlot = slot;
      this.#membership = undefined;
    }
    this.#applyPending();
  }

  /** Called after a snapshot of `slot` is loaded. A restored backup has no `membership`. */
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
