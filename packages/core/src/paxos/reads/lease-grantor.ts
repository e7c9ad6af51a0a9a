/**
 * Grants leases to the leader. While a grant lasts, this replica does not campaign or send promises
 * to other proposers. It does still accept a 2a with a higher ballot. That is safe because the
 * sender must already have promises from a quorum of replicas that were not bound by a grant.
 */
import type { Timings } from '../../limits.ts';
import { type Ballot, compareBallots, sameBallot, zeroBallot } from '../ballot.ts';
import type { LogRecord } from '../log-record.ts';
import type { ReplicaId } from '../membership.ts';
import type { Heartbeat } from '../messages.ts';
import type { Outbox } from '../outbox.ts';

export interface LeaseGrantorOptions {
  /** Only leases shorter than the election timeout are granted, so they cannot delay elections. */
  readonly timings: Pick<Timings, 'electionTimeoutMsMin'>;
  /** The duration of the longest lease granted before the restart, or 0 if there was none. */
  readonly restoredLeaseMs: number;
  readonly nowMs: number;
}

export class LeaseGrantor {
  readonly #options: LeaseGrantorOptions;
  /**
   * The latest time at which a lease granted before the restart can expire. The holder of that
   * lease is unknown, so no proposer gets a promise until then.
   */
  readonly #restartWaitUntilMs: number;
  /** The highest ballot to which a lease was granted. */
  #ballot: Ballot = zeroBallot;
  #untilMs = -Infinity;
  #persistedLeaseMs: number;

  constructor(options: LeaseGrantorOptions) {
    this.#options = options;
    const { nowMs, restoredLeaseMs } = options;
    this.#persistedLeaseMs = restoredLeaseMs;
    this.#restartWaitUntilMs = restoredLeaseMs > 0 ? nowMs + restoredLeaseMs : -Infinity;
  }

  get ballot(): Ballot {
    return this.#ballot;
  }

  /** When the current grant expires, on this replica's clock. */
  get untilMs(): number {
    return this.#untilMs;
  }

  /** The longest lease duration written to the log. The write may not be durable yet. */
  get persistedLeaseMs(): number {
    return this.#persistedLeaseMs;
  }

  /**
   * Grants the lease that a heartbeat requests. The caller must have rejected ballots below the
   * promise. The lease's duration is made durable before the grant is sent, so that a restarted
   * replica knows how long to wait.
   */
  onHeartbeat({ ballot, leaseMs, round }: Heartbeat, nowMs: number, out: Outbox): void {
    if (leaseMs === 0 || leaseMs >= this.#options.timings.electionTimeoutMsMin) return;
    // Ignore a late heartbeat from an older leader. The grant must stay with the newer leader.
    if (compareBallots(ballot, this.#ballot) < 0) return;
    this.#ballot = ballot;
    this.#untilMs = Math.max(this.#untilMs, nowMs + leaseMs);
    const records: LogRecord[] = [];
    if (leaseMs > this.#persistedLeaseMs) records.push({ kind: 'lease', leaseMs });
    this.#persistedLeaseMs = Math.max(this.#persistedLeaseMs, leaseMs);
    out.persist(records, [
      { to: ballot.proposer, message: { kind: 'lease-grant', ballot, round } },
    ]);
  }

  /** Ends the current grant early, but only if the grant was made to exactly this ballot. */
  release(ballot: Ballot): void {
    if (sameBallot(ballot, this.#ballot)) this.#untilMs = -Infinity;
  }

  /** True if no grant forbids a promise to `proposer`. A grant never blocks its own holder. */
  canPromise(proposer: ReplicaId, nowMs: number): boolean {
    if (nowMs < this.#restartWaitUntilMs) return false;
    return nowMs >= this.#untilMs || this.#ballot.proposer === proposer;
  }
}
