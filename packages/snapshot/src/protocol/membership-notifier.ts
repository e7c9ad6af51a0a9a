/**
 * Turns the protocol's effects into membership and leadership notifications.
 *
 * A snapshot must store the membership of the next slot to execute, even if the protocol already
 * knows a newer one. A membership is therefore reported only when one of its slots is about to
 * execute.
 */
import type { Membership } from '@rsl/core';
import { type Effect, valueKindOf } from '@rsl/core/protocol';
import type { SnapshotRequest } from '../messages.ts';

export class MembershipNotifier {
  #notifiedMembership: Membership | undefined;
  #isLeader = false;

  /** The notification to send to `SnapshotService` just before this effect, if any. */
  notificationToSendBefore(effect: Effect): SnapshotRequest | undefined {
    switch (effect.kind) {
      case 'execute':
        return this.#onExecute(effect);
      case 'leading':
        return this.#setLeader(true);
      case 'following':
        return this.#setLeader(false);
      default:
        return undefined;
    }
  }

  #onExecute(effect: Effect & { kind: 'execute' }): SnapshotRequest | undefined {
    const { membership, slot, value } = effect;
    // Report nothing if `membership` does not apply to this slot. A replica that joined late also
    // executes slots that precede the first membership it knows.
    if (slot < membership.firstSlot) return undefined;
    const wasSent = membership === this.#notifiedMembership;
    // A `stop` value ends its membership. `SnapshotService` then waits to be told the next one.
    this.#notifiedMembership = valueKindOf(value) === 'stop' ? undefined : membership;
    return wasSent ? undefined : { kind: 'membership-changed', fromSlot: slot, membership };
  }

  #setLeader(isLeader: boolean): SnapshotRequest | undefined {
    if (isLeader === this.#isLeader) return undefined;
    this.#isLeader = isLeader;
    return { kind: 'leadership-changed', isLeader };
  }
}
