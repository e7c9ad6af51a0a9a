/**
 * The leader's lease, which allows linearizable reads without a heartbeat round.
 * IDs such as (Q2) refer to rules in docs/internals/protocol.md.
 */
import { ensures, old } from '@rsl/contracts';
import type { Timings } from '../../limits.ts';
import type { ReplicaId } from '../membership.ts';
import type { Quorum } from '../quorum.ts';

/** The lease that a leader requests, and the clock assumption under which it is safe. */
export interface LeaseTerms {
  /** How long a follower refuses to support another leader, in milliseconds on its own clock. */
  readonly durationMs: number;
  /** The maximum rate error of any clock in the group, as a fraction of real time. */
  readonly drift: number;
}

/**
 * A safety margin that the leader subtracts from its lease. The leader's timer stops while the
 * system is suspended, and a suspend of up to this length may go undetected.
 */
export const suspendMarginMs = 10;

export const leaseMsMax = 4_000;

/** The shortest useful lease: one that stays valid until the next heartbeat is sent. */
export function leaseMsMin(
  drift: number,
  timings: Pick<Timings, 'heartbeatMs' | 'tickMs'>,
): number {
  const usableMs = timings.heartbeatMs + timings.tickMs;
  return Math.ceil(((usableMs + suspendMarginMs) * (1 + drift)) / (1 - drift));
}

/** How long the leader may rely on a lease, measured from when it sent the request. */
export const leaseUsableMs = ({ durationMs, drift }: LeaseTerms): number =>
  (durationMs * (1 - drift)) / (1 + drift) - suspendMarginMs;

/**
 * Tracks the followers' grants. While the lease is held, no quorum can have made a promise to
 * another leader, so nothing is decided without this leader. Each heartbeat requests the lease. The
 * leader's timer starts when it sends the heartbeat, before any follower's timer starts. The
 * leader's timer is also shorter, in case a follower's clock runs fast.
 */
export class Lease {
  readonly #self: ReplicaId;
  readonly #quorum: Quorum;
  readonly #terms: LeaseTerms | undefined;
  /** For each member, the send time of the newest heartbeat that it answered with a grant. */
  readonly #grantStartMs = new Map<ReplicaId, number>();
  #isRelinquished = false;

  /** Without `terms` the lease is never held, and every read needs a heartbeat round. */
  constructor(self: ReplicaId, quorum: Quorum, terms: LeaseTerms | undefined) {
    this.#self = self;
    this.#quorum = quorum;
    this.#terms = terms;
  }

  /** The duration to request in the next heartbeat; 0 for no lease. */
  get requestedMs(): number {
    return this.#isRelinquished ? 0 : (this.#terms?.durationMs ?? 0);
  }

  onGrant(from: ReplicaId, sentAtMs: number): void {
    const before = old(() => this.#grantStartMs.get(from) ?? -Infinity);
    this.#grantStartMs.set(from, Math.max(this.#grantStartMs.get(from) ?? -Infinity, sentAtMs));
    ensures(
      () => (this.#grantStartMs.get(from) ?? -Infinity) >= before,
      'lease-2: a late grant does not override a newer one (Q2)',
    );
  }

  /** Ends the lease for this ballot, on reconfiguration, leadership transfer or system suspend. */
  relinquish(): void {
    this.#isRelinquished = true;
  }

  /** True if no other replica can be leader at `nowMs` on the leader's clock. */
  isHeld(nowMs: number): boolean {
    return nowMs < this.#untilMs;
  }

  /** When the lease expires: a fixed time after the newest lease request that a quorum granted. */
  get #untilMs(): number {
    if (this.#terms === undefined || this.#isRelinquished) return -Infinity;
    const grantStartOf = (member: ReplicaId): number =>
      member === this.#self ? Infinity : (this.#grantStartMs.get(member) ?? -Infinity);
    return this.#quorum.highestReached(grantStartOf) + leaseUsableMs(this.#terms);
  }
}
