/** A reference acceptor that retains every record and derives each response from that list. */
import { type Ballot, compareBallots, sameBallot, zeroBallot } from '../../src/paxos/ballot.ts';
import type { LogRecord } from '../../src/paxos/log-record.ts';
import type { Phase2a, SlotReport } from '../../src/paxos/messages.ts';
import type { Slot } from '../../src/paxos/slot.ts';
import { sameValue, type Value } from '../../src/paxos/value.ts';

type VoteRecord = Extract<LogRecord, { kind: 'vote' }>;

/** The response that the protocol requires for a 2a. */
export type ExpectedResponse =
  'nack' | 'nothing' | 'violation' | 'learn-reply' | '2b' | 'vote and 2b';

export class AcceptorModel {
  readonly records: LogRecord[] = [];
  readonly learned = new Map<Slot, Value>();
  /** Dispatched slots whose values are still in memory. */
  readonly cached = new Map<Slot, Value>();
  dispatched: Slot = 0;
  firstSlot: Slot = 1;
  readonly #voteAheadSlotsMax: number;

  constructor(voteAheadSlotsMax: number) {
    this.#voteAheadSlotsMax = voteAheadSlotsMax;
  }

  get promised(): Ballot {
    const ballots = this.records.flatMap((r) =>
      r.kind === 'promise' ? [r.ballot] : r.kind === 'vote' ? [r.vote.ballot] : [],
    );
    return ballots.reduce((a, b) => (compareBallots(a, b) >= 0 ? a : b), zeroBallot);
  }

  votesIn(slot: Slot): readonly VoteRecord[] {
    return this.records.filter((r): r is VoteRecord => r.kind === 'vote' && r.slot === slot);
  }

  isDecided(slot: Slot): boolean {
    return slot <= this.dispatched || this.learned.has(slot);
  }

  expectedResponseTo({ ballot, base, decidedThrough, slot, value }: Phase2a): ExpectedResponse {
    if (compareBallots(ballot, this.promised) < 0) return 'nack';
    if (this.isDecided(slot)) {
      const decided = this.learned.get(slot) ?? this.cached.get(slot);
      return decided === undefined || sameValue(decided, value) ? '2b' : 'learn-reply';
    }
    const provenThrough = Math.max(
      base - 1,
      Math.min(decidedThrough, this.watermark(ballot, base)),
    );
    if (slot > Math.max(this.dispatched, provenThrough) + this.#voteAheadSlotsMax) return 'nothing';
    const previous = this.votesIn(slot).find((r) => sameBallot(r.vote.ballot, ballot));
    if (previous === undefined) return 'vote and 2b';
    return sameValue(previous.vote.value, value) ? '2b' : 'violation';
  }

  /** The highest slot such that every slot from `base` to it is decided or voted in `ballot`. */
  watermark(ballot: Ballot, base: Slot): Slot {
    let through = base - 1;
    const isCovered = (slot: Slot): boolean =>
      this.isDecided(slot) || this.votesIn(slot).some((r) => sameBallot(r.vote.ballot, ballot));
    while (isCovered(through + 1)) through += 1;
    return through;
  }

  /** The reports that a complete 1b must contain: every undispatched vote or decision, in order. */
  expectedReports(fromSlot: Slot): readonly SlotReport[] {
    const reports: SlotReport[] = [];
    const lastRecordedSlot = Math.max(0, ...this.records.map((r) => ('slot' in r ? r.slot : 0)));
    const lastSlot = Math.max(lastRecordedSlot, ...this.learned.keys());
    for (let slot = Math.max(fromSlot, this.dispatched + 1); slot <= lastSlot; slot += 1) {
      const decided = this.learned.get(slot);
      const newest = this.votesIn(slot).at(-1)?.vote;
      if (decided !== undefined) reports.push({ slot, state: 'decided', value: decided });
      else if (newest !== undefined) reports.push({ slot, state: 'voted', ...newest });
    }
    return reports;
  }
}
