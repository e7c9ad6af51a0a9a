/**
 * Tracks the highest slot and ballot among a log's votes. If the end of the log is lost, these
 * bounds show which votes may be missing.
 */
import type { Ballot, Slot, VoteBounds } from '@rsl/core/protocol';
import { higherBallot, zeroBallot } from '@rsl/core/protocol';

export class VoteTracker {
  /** Bounds on the votes that may be missing from the end of the log. See `LogInfo.lostTail`. */
  lostTail: VoteBounds | undefined;
  #through: Slot = 0;
  #ballot: Ballot = zeroBallot;

  /** Upper bounds on all votes, including lost votes. */
  get bounds(): VoteBounds {
    return { through: this.#through, ballot: this.#ballot };
  }

  addVote(slot: Slot, ballot: Ballot): void {
    if (slot > this.#through) this.#through = slot;
    this.#ballot = higherBallot(this.#ballot, ballot);
  }

  /**
   * Records that votes within `bounds` may have been lost. Must be called in log order. Bounds
   * never decrease along the log, so only the latest are kept.
   */
  addLostTail(bounds: VoteBounds): void {
    this.lostTail = bounds;
    this.addVote(bounds.through, bounds.ballot);
  }

  /**
   * Forgets all votes. Called when the replica gets a new store ID and so becomes a new acceptor.
   */
  clear(): void {
    this.lostTail = undefined;
    this.#through = 0;
    this.#ballot = zeroBallot;
  }
}
