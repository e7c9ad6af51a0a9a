/** Tracks upper bounds on a log's votes, by which the log can describe a tail that it has lost. */
import type { Ballot, Slot, VoteBounds } from '@rsl/core/protocol';
import { higherBallot, zeroBallot } from '@rsl/core/protocol';

export class VoteTracker {
  /** See `LogInfo.lostTail`. */
  lostTail: VoteBounds | undefined;
  #through: Slot = 0;
  #ballot: Ballot = zeroBallot;

  /** Covers every vote, including those of an earlier lost tail. */
  get bounds(): VoteBounds {
    return { through: this.#through, ballot: this.#ballot };
  }

  addVote(slot: Slot, ballot: Ballot): void {
    if (slot > this.#through) this.#through = slot;
    this.#ballot = higherBallot(this.#ballot, ballot);
  }

  /** Must be called in log order. The bounds of a later loss include those of an earlier one. */
  addLostTail(bounds: VoteBounds): void {
    this.lostTail = bounds;
    this.addVote(bounds.through, bounds.ballot);
  }

  /** Called when the log gets a new store ID, which makes the replica a new acceptor. */
  clear(): void {
    this.lostTail = undefined;
    this.#through = 0;
    this.#ballot = zeroBallot;
  }
}
