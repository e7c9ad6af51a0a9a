/**
 * Announces a configuration until each member confirms that it has all *earlier slots* (those of
 * past configurations) on disk. Until then, the previous members must stay up to serve those slots.
 * A replica resumes announcing after a restart, because it may be the only announcer left.
 *
 * IDs such as (R5) refer to rules in docs/internals/protocol.md.
 */
import { ensures } from '@rsl/contracts';
import { Quorum } from '@rsl/core/internal';
import type { Membership, ReplicaId, Slot } from '@rsl/core';
import { memberOf } from '@rsl/core/protocol';
import type { ReplicaPosition } from '../messages.ts';

export interface StatusReport extends ReplicaPosition {
  readonly from: ReplicaId;
}

const intervalMsMin = 150;
const intervalMsMax = 2_000;

export class ConfigAnnouncer {
  readonly #membership: Membership;
  readonly #quorum: Quorum;
  readonly #self: ReplicaId;
  readonly #unconfirmed: Set<ReplicaId>;
  #hasStartedSelfConfirmation = false;
  #announcedAtMs = -Infinity;
  #waitMs = intervalMsMin;

  constructor(membership: Membership, self: ReplicaId) {
    this.#membership = membership;
    this.#quorum = new Quorum(membership);
    this.#self = self;
    // The first configuration has no earlier slots.
    const members = membership.number === 1 ? [] : membership.members;
    this.#unconfirmed = new Set(members.map(({ id }) => id));
  }

  /** Marks the sender as confirmed if it has all earlier slots. */
  onStatus({ from, number, store, availableThrough }: StatusReport): void {
    const { firstSlot, number: ownNumber } = this.#membership;
    const isMember = memberOf(this.#membership, from, store) !== undefined;
    const hasReachedConfiguration = number > ownNumber || (number === ownNumber && isMember);
    const isCaughtUp = hasReachedConfiguration && availableThrough >= firstSlot - 1;
    if (isCaughtUp) this.#unconfirmed.delete(from);
    ensures(
      () => !this.#unconfirmed.has(from),
      'config-announcer-1: a member that has all earlier slots is not waited for (R5)',
      () => isCaughtUp,
    );
  }

  /** Marks all members as confirmed. Called when a member reports that they have all caught up. */
  markAllConfirmed(): void {
    this.#unconfirmed.clear();
  }

  /** The members that have not confirmed, and so may still need slots from previous members. */
  get waitingFor(): readonly ReplicaId[] {
    return this.#unconfirmed.size === 0 ? [] : [...this.#unconfirmed];
  }

  /**
   * Returns true, at most once, when this replica has all earlier slots but is still unconfirmed.
   * The caller must then pass this replica's own status to `onStatus`, once the slots are durable.
   */
  tryStartSelfConfirmation(availableThrough: Slot): boolean {
    const hasEarlierSlots = availableThrough >= this.#membership.firstSlot - 1;
    if (this.#hasStartedSelfConfirmation || !hasEarlierSlots || !this.#unconfirmed.has(this.#self))
      return false;
    this.#hasStartedSelfConfirmation = true;
    return true;
  }

  /** True if a quorum has all earlier slots. Only then may another change be proposed. */
  get isQuorumCaughtUp(): boolean {
    const quorum = this.#quorum;
    if (this.#unconfirmed.size === 0) return quorum.voters.length > 0;
    return quorum.isMetBy(new Set(quorum.voters.filter((id) => !this.#unconfirmed.has(id))));
  }

  /** Returns the members to announce to now. The interval between announcements keeps doubling. */
  takeDueRecipients(nowMs: number): readonly ReplicaId[] {
    const others = this.waitingFor.filter((id) => id !== this.#self);
    if (others.length === 0 || nowMs - this.#announcedAtMs < this.#waitMs) return [];
    if (this.#announcedAtMs > -Infinity) this.#waitMs = Math.min(intervalMsMax, 2 * this.#waitMs);
    this.#announcedAtMs = nowMs;
    return others;
  }
}
