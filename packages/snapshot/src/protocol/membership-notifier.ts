import { type Effect, valueKindOf, type Membership } from '@rsl/core/protocol';
import type { SnapshotRequest } from '../messages.ts';

/**
 * What the half beside the state machine has to know of the protocol: pure, of the layer. Both are
 * taken from effects, in their places among the slots: the membership in a snapshot is the one of
 * the slot after it, not the newest that somebody has heard of (R8).
 */
export class MembershipNotifier {
  #membership: Membership | undefined;
  #leads = false;

  /** To be ordered right before this effect, if anything. */
  notificationBefore(effect: Effect): SnapshotRequest | undefined {
    switch (effect.kind) {
      case 'execute':
        return this.#governs(effect);
      case 'leading':
        return this.#tellLeads(true);
      case 'following':
        return this.#tellLeads(false);
      default:
        return undefined;
    }
  }

  #governs({ membership, slot, value }: Effect & { kind: 'execute' }): SnapshotRequest | undefined {
    // Whoever came later executes slots of earlier configurations, which it does not know.
    if (slot < membership.firstSlot) return undefined;
    const isKnown = membership === this.#membership;
    // Whatever governs the slot after a stop is said anew.
    this.#membership = valueKindOf(value) === 'stop' ? undefined : membership;
    return isKnown ? undefined : { kind: 'membership-changed', fromSlot: slot, membership };
  }

  #tellLeads(isLeader: boolean): SnapshotRequest | undefined {
    if (isLeader === this.#leads) return undefined;
    this.#leads = isLeader;
    return { kind: 'leadership-changed', isLeader };
  }
}
