/**
 * The timeouts of reconfiguration. Each has a minimum, and grows with the round trips and write
 * times that the replica measures. Those change, so read a timeout each time that it is needed.
 */
import { electionTimeoutOf, type WrapperContext, voteTimeoutOf } from '@rsl/core/protocol';

type Sources = Pick<WrapperContext, 'links' | 'timings'>;

export class ChangeTimeouts {
  readonly #sources: Sources;
  readonly #lingerMsMin: number;

  constructor(sources: Sources, lingerMsMin: number) {
    this.#sources = sources;
    this.#lingerMsMin = lingerMsMin;
  }

  /** How long a follower may go without a heartbeat. */
  get electionMs(): number {
    const { links, timings } = this.#sources;
    return electionTimeoutOf({ timings, links: links() });
  }

  /** How long a quorum may take to vote, and so how long a transfer of leadership may take. */
  get voteMs(): number {
    return this.#allowForVote(this.#sources.timings.electionTimeoutMsMin);
  }

  /** How long a peer may be silent before it is considered down. */
  get peerMs(): number {
    return Math.max(1_500, this.electionMs);
  }

  /** A requester keeps repeating its request. The leader abandons a change after this silence. */
  get requestMs(): number {
    return this.peerMs + 500;
  }

  /**
   * How long the next configuration must lack a quorum before a change is refused. Evidence of
   * voting is missing for a moment after a restart or an idle period, and takes a write to renew.
   */
  get refusalMs(): number {
    return Math.max(this.peerMs, this.voteMs) + 500;
  }

  /** A replica is caught up if it reports everything that was decided this long ago. */
  get lagMs(): number {
    return this.#allowForVote(500);
  }

  /** How long a removed member waits after the hand-over before it retires. */
  get graceMs(): number {
    return this.lingerMs / 2;
  }

  /** How long a removed member keeps running once it has retired, to complete its commands. */
  get lingerMs(): number {
    return this.#allowForVote(this.#lingerMsMin);
  }

  /** How long new replicas may keep catching up while the group elects a leader. */
  get leaderlessMs(): number {
    return Math.max(10_000, 2 * this.voteMs);
  }

  #allowForVote(msMin: number): number {
    const timings = { electionTimeoutMsMin: msMin };
    return voteTimeoutOf({ timings, links: this.#sources.links() });
  }
}
