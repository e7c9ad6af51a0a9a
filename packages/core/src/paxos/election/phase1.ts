/**
 * Collects the promises for one ballot and determines the values that the leader must propose.
 * IDs such as (P4) refer to rules in docs/internals/protocol.md.
 */
import { ensures, ensuresAll, requires } from '@rsl/contracts';
import type { Adoption } from './adoption.ts';
import { type Ballot, compareBallots, sameBallot } from '../ballot.ts';
import { adoptionClauses, type AdoptionStep } from '../contracts/adoption.ts';
import type { ReplicaId } from '../membership.ts';
import { SlotRanges } from '../learning/slot-ranges.ts';
import { lastSlotOf, type Phase1b, type SlotReport } from '../messages.ts';
import type { Quorum } from '../quorum.ts';
import type { Slot } from '../slot.ts';
import { noOp, type Value } from '../value.ts';

/** The part of an acceptor's promise received so far. A promise may span several 1b messages. */
interface PartialPromise {
  readonly reports: SlotReport[];
  /** The first slot of the next part, or undefined if the promise is complete. */
  nextSlot: Slot | undefined;
}

type SingleSlotReport = Exclude<SlotReport, { readonly state: 'logged' }>;

export class Phase1 {
  readonly ballot: Ballot;
  readonly #quorum: Quorum;
  readonly #fromSlot: Slot;
  readonly #promises = new Map<ReplicaId, PartialPromise>();
  /** The acceptors whose promises are complete. */
  readonly #promisers = new Set<ReplicaId>();
  /** The first slot to propose in. All earlier slots are known to be decided. */
  #base: Slot;
  /** The highest slot that any acceptor has reported as decided, or has truncated from its log. */
  #knownDecidedThrough: Slot = 0;

  /** `fromSlot` is the first slot that the candidate does not know to be decided. */
  constructor(ballot: Ballot, quorum: Quorum, fromSlot: Slot) {
    this.ballot = ballot;
    this.#quorum = quorum;
    this.#fromSlot = fromSlot;
    this.#base = fromSlot;
  }

  /** The first slot that acceptor `from` has yet to report; undefined if it has reported all. */
  nextSlotOf(from: ReplicaId): Slot | undefined {
    const promise = this.#promises.get(from);
    return promise === undefined ? this.#fromSlot : promise.nextSlot;
  }

  /**
   * Records `message` and returns true if it is the next expected part of the sender's promise.
   *
   * It is safe to combine parts that the acceptor sent at different times. After the first part, it
   * casts no more votes in lower ballots. If it omits slots that were decided in the meantime, the
   * message's `decidedThrough` includes them.
   */
  on1b(from: ReplicaId, message: Phase1b): boolean {
    requires(() => sameBallot(message.ballot, this.ballot), 'promise-1: the ballot matches (P4)');
    // Ignore a duplicate part, or one that follows a gap.
    if (message.fromSlot !== this.nextSlotOf(from)) return false;
    const promise = this.#promises.get(from) ?? { reports: [], nextSlot: undefined };
    this.#promises.set(from, promise);
    // Use a loop, because `push(...reports)` would overflow the stack on a very long list.
    for (const report of message.reports) promise.reports.push(report);
    promise.nextSlot = message.nextSlot;
    // Slots below an acceptor's `firstSlot` or up to its `decidedThrough` are decided, and its 1b
    // omits their votes. The leader must fetch those values, as proposing could overwrite them.
    const decidedThrough = Math.max(message.firstSlot - 1, message.decidedThrough);
    this.#knownDecidedThrough = Math.max(this.#knownDecidedThrough, decidedThrough);
    if (promise.nextSlot === undefined) this.#promisers.add(from);
    ensures(
      () => this.#promisers.has(from) === (message.nextSlot === undefined),
      'promise-2: a promise counts only when it is complete (P4)',
    );
    ensures(
      () => promise.reports.every(({ slot }, i, all) => i === 0 || slot > (all[i - 1]?.slot ?? 0)),
      'promise-3: each slot is reported once, in order (P4)',
    );
    return true;
  }

  /**
   * Returns the values to propose, or undefined until every slot has a quorum of promises. Skips
   * the slots up to `dispatchedThrough`, which are decided and were passed to the state machine.
   */
  tryAdopt(dispatchedThrough: Slot): Adoption | undefined {
    this.#base = Math.max(this.#base, this.#knownDecidedThrough + 1, dispatchedThrough + 1);
    if (!this.#quorum.isMetBy(this.#promisers)) return undefined;
    // A `logged` report gives a range of decided slots without their values, so the leader must not
    // propose in that range. For example, if `#base` is 5 and slots 4-7 and 12-15 are logged, the
    // leader adopts values only for slots 8-11. It must campaign again to get past slot 15.
    const logged = new SlotRanges();
    let reportedThrough = 0;
    for (const report of this.#allReports()) {
      if (report.state === 'logged') logged.add(report.slot, report.through);
      reportedThrough = Math.max(reportedThrough, lastSlotOf(report));
    }
    const loggedThrough = logged.endOfRangeAt(this.#base);
    if (loggedThrough !== undefined) this.#base = loggedThrough + 1;
    const end = logged.ranges.find(({ from }) => from > this.#base)?.from ?? Infinity;
    const best = new Map<Slot, SingleSlotReport>();
    for (const report of this.#relevantReports(end))
      if (outranks(report, best)) best.set(report.slot, report);
    for (const promisers of this.#promisersPerLostSlot(best)) {
      if (!this.#quorum.isMetBy(promisers)) return undefined;
    }
    const endsAtLoggedRange = end !== Infinity;
    const adoption = endsAtLoggedRange
      ? { ...this.#adopt(best, end - 1), reportedThrough }
      : this.#adopt(best);
    ensuresAll(adoptionClauses, () => this.#describeForContracts(adoption, dispatchedThrough));
    return adoption;
  }

  #describeForContracts(adoption: Adoption, dispatchedThrough: Slot): AdoptionStep {
    const promises = new Map([...this.#promisers].map((from) => [from, this.#reportsFrom(from)]));
    const { size: quorumSize } = this.#quorum;
    const knownDecidedThrough = this.#knownDecidedThrough;
    return { adoption, promises, quorumSize, knownDecidedThrough, dispatchedThrough };
  }

  #reportsFrom(from: ReplicaId): readonly SlotReport[] {
    return this.#promises.get(from)?.reports ?? [];
  }

  /** Lists the values from `#base` through at least `lastSlotMin`, and fills gaps with no-ops. */
  #adopt(best: ReadonlyMap<Slot, SingleSlotReport>, lastSlotMin: Slot = 0): Adoption {
    const values: Value[] = [];
    const decided = new Map<Slot, Value>();
    let lastSlot = lastSlotMin;
    for (const slot of best.keys()) lastSlot = Math.max(lastSlot, slot);
    for (let slot = this.#base; slot <= lastSlot; slot += 1) {
      const report = best.get(slot);
      const value = report === undefined || report.state === 'lost' ? noOp : report.value;
      if (report?.state === 'decided') decided.set(slot, value);
      values.push(value);
    }
    return { base: this.#base, values, decided };
  }

  /** Yields the slot reports of all complete promises. */
  *#allReports(): Iterable<SlotReport> {
    for (const from of this.#promisers) yield* this.#reportsFrom(from);
  }

  /** The reports for the slots from `#base` up to but excluding `end`. */
  *#relevantReports(end: Slot): Iterable<SingleSlotReport> {
    for (const report of this.#allReports()) {
      if (report.state !== 'logged' && report.slot >= this.#base && report.slot < end) yield report;
    }
  }

  /**
   * For each slot affected by a lost vote, returns the acceptors that count toward the slot's
   * quorum. A vote is `lost` if its value is corrupt on disk. The acceptor that lost it counts only
   * if another acceptor reported a decision, or a vote in the same or a higher ballot.
   */
  #promisersPerLostSlot(best: ReadonlyMap<Slot, SlotReport>): Iterable<ReadonlySet<ReplicaId>> {
    const promisers = new Map<Slot, Set<ReplicaId>>();
    for (const from of this.#promisers) {
      for (const report of this.#reportsFrom(from)) {
        const winner = best.get(report.slot);
        if (
          report.state !== 'lost' ||
          winner === undefined ||
          supersedesLostVote(winner, report.ballot)
        )
          continue;
        const remaining = promisers.get(report.slot) ?? new Set(this.#promisers);
        remaining.delete(from);
        promisers.set(report.slot, remaining);
      }
    }
    return promisers.values();
  }
}

/**
 * True if `candidate` should replace the best report for its slot. A decision outranks any vote,
 * and votes rank by ballot. A lost vote ranks lowest.
 */
function outranks(candidate: SingleSlotReport, best: ReadonlyMap<Slot, SingleSlotReport>): boolean {
  const current = best.get(candidate.slot);
  if (current === undefined || current.state === 'lost') return true;
  if (current.state === 'decided' || candidate.state === 'lost') return false;
  if (candidate.state === 'decided') return true;
  return compareBallots(candidate.ballot, current.ballot) > 0;
}

/** True if `best` is a decision, or a vote in the lost vote's ballot or a higher one. */
function supersedesLostVote(best: SlotReport, lostBallot: Ballot): boolean {
  if (best.state === 'decided') return true;
  return best.state === 'voted' && compareBallots(best.ballot, lostBallot) >= 0;
}
