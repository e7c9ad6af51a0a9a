/** Records the ballot to whose leader each command was sent. */
import { type Ballot, compareBallots, sameBallot } from '../paxos/ballot.ts';

/** The commands with the sequence numbers [from, to), which were sent to the leader of `ballot`. */
interface SentRange {
  readonly ballot: Ballot;
  readonly from: number;
  to: number;
}

export class SentBallots {
  #ranges: SentRange[] = [];

  get isEmpty(): boolean {
    return this.#ranges.length === 0;
  }

  add(ballot: Ballot, from: number, to: number): void {
    const last = this.#ranges.at(-1);
    if (last?.to === from && sameBallot(last.ballot, ballot)) last.to = to;
    else this.#ranges.push({ ballot, from, to });
  }

  /** Drops the oldest ranges, as long as they have no sequence number above `sequence`. */
  forgetThrough(sequence: number): void {
    while (this.#ranges.length > 0 && (this.#ranges[0] as SentRange).to - 1 <= sequence)
      this.#ranges.shift();
  }

  /** Removes and returns the ranges that were sent in lower ballots, if there are any. */
  takeOlderThan(ballot: Ballot): readonly SentRange[] | undefined {
    const isOlder = (sent: SentRange): boolean => compareBallots(sent.ballot, ballot) < 0;
    if (!this.#ranges.some(isOlder)) return undefined;
    const older = this.#ranges.filter(isOlder);
    this.#ranges = this.#ranges.filter((sent) => !isOlder(sent));
    return older;
  }
}
