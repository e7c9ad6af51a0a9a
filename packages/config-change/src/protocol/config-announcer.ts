import { ensures } from '@rsl/contracts';
import {
  type Membership,
  memberOf,
  Quorum,
  type ReplicaId,
  type Slot,
  type StoreId,
} from '@rsl/core/protocol';

/** What a replica says of itself; see `Word`. */
export interface StatusReport {
  readonly from: ReplicaId;
  readonly number: number;
  readonly store: StoreId;
  readonly through: Slot;
}

const announceMsMin = 150;
const announceMsMax = 2_000;

/**
 * A configuration is announced to its members until each has said that it holds everything from
 * before it, durably: until then those of the one before are needed (R4, R5). Also after a restart,
 * for nobody knows who else is left to do it.
 */
export class ConfigAnnouncer {
  readonly #membership: Membership;
  readonly #quorum: Quorum;
  readonly #self: ReplicaId;
  readonly #open: Set<ReplicaId>;
  #hasSaid = false;
  #announcedMs = -Infinity;
  #waitMs = announceMsMin;

  constructor(membership: Membership, self: ReplicaId) {
    this.#membership = membership;
    this.#quorum = new Quorum(membership);
    this.#self = self;
    // Before the first one there is nothing.
    this.#open = new Set(membership.number === 1 ? [] : membership.members.map(({ id }) => id));
  }

  /**
   * It is in this configuration, or a later one, with everything up to `through`. Not with another
   * store than the one that is named: that is somebody else, who may have it as well (S2).
   */
  onStatus({ from, number, store, through }: StatusReport): void {
    const { firstSlot, number: current } = this.#membership;
    const isMember = memberOf(this.#membership, from, store) !== undefined || number > current;
    const isHolding = isMember && number >= current && through >= firstSlot - 1;
    if (isHolding) this.#open.delete(from);
    ensures(
      () => !this.#open.has(from),
      'config-announcer-1 whoever holds everything is not waited for (R5)',
      () => isHolding,
    );
  }

  /** Members that may still need those of the configuration before. */
  get waitingFor(): readonly ReplicaId[] {
    return this.#open.size === 0 ? [] : [...this.#open];
  }

  /** Once: this replica has it all, and is to say so to itself as well, when it is durable. */
  shouldAckSelf(through: Slot): boolean {
    const hasAll = through >= this.#membership.firstSlot - 1;
    if (this.#hasSaid || !hasAll || !this.#open.has(this.#self)) return false;
    this.#hasSaid = true;
    return true;
  }

  /** A quorum holds it: the next configuration may come. */
  get isQuorumCaughtUp(): boolean {
    const quorum = this.#quorum;
    if (this.#open.size === 0) return quorum.voters.length > 0;
    return quorum.isMetBy(new Set(quorum.voters.filter((id) => !this.#open.has(id))));
  }

  /** Whom to announce it to now. */
  takeDueRecipients(nowMs: number): readonly ReplicaId[] {
    const others = this.waitingFor.filter((id) => id !== this.#self);
    if (others.length === 0 || nowMs - this.#announcedMs < this.#waitMs) return [];
    if (this.#announcedMs > -Infinity) this.#waitMs = Math.min(announceMsMax, 2 * this.#waitMs);
    this.#announcedMs = nowMs;
    return others;
  }
}
