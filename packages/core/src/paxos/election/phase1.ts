/** Collects the promises for one ballot and determines the values to adopt. */
import { ensures, ensuresAll, requires } from '@rsl/contracts';
import type { Adoption } from './adoption.ts';
import { type Ballot, compareBallots, sameBallot } from '../ballot.ts';
import { adoptionClauses, type AdoptionStep } from '../contracts/adoption.ts';
import type { ReplicaId } from '../membership.ts';
import type { Phase1b, SlotReport } from '../messages.ts';
import type { Quorum } from '../quorum.ts';
import type { Slot } from '../slot.ts';
import { noOp, type Value } from '../value.ts';

/** The parts of one member's promise that have arrived so far. */
interface PartialPromise {
  readonly reports: SlotReport[];
  /** The first slot of the next part, or undefined if the promise is complete. */
  nextSlot: Slot | undefined;
}

export class Phase1 {
  readonly ballot: Ballot;
  readonly #quorum: Quorum;
  readonly #fromSlot: Slot;
  readonly #promises = new Map<ReplicaId, PartialPromise>();
  readonly #complete = new Set<ReplicaId>();
  #floor: Slot;
  /** The highest slot that any acceptor has truncated or reported as `decidedThrough`. */
  #knownDecidedThrough: Slot = 0;

  /** `fromSlot` is the first slot that the candidate does not know to be decided. */
  constructor(ballot: Ballot, quorum: Quorum, fromSlot: Slot) {
    this.ballot = ballot;
    this.#quorum = quorum;
    this.#fromSlot = fromSlot;
    this.#floor = fromSlot;
  }

  /** The first slot that `from` has yet to report, or undefined if its promise is complete. */
  nextSlotOf(from: ReplicaId): Slot | undefined {
    const promise = this.#promises.get(from);
    return promise === undefined ? this.#fromSlot : promise.nextSlot;
  }

  /**
   * Returns true if this is the next expected part. Parts may be built at different times: the
   * acceptor casts no more votes in lower ballots, so earlier parts stay valid, and each part
   * reports what the acceptor has dispatched since.
   */
  on1b(from: ReplicaId, message: Phase1b): boolean {
    requires(() => sameBallot(message.ballot, this.ballot), 'promise-1 the ballot matches (P4)');
    // Ignore a duplicate part, or one that follows a gap.
    if (message.fromSlot !== this.nextSlotOf(from)) return false;
    const promise = this.#promises.get(from) ?? { reports: [], nextSlot: undefined };
    this.#promises.set(from, promise);
    // Not a spread call: the candidate's own promise is unsplit and can exceed the argument limit.
    for (const report of message.reports) promise.reports.push(report);
    promise.nextSlot = message.nextSlot;
    // Slots that an acceptor has truncated or dispatched are decided and must be learned. Proposing
    // there could overwrite a decision that no member of our quorum still reports.
    const decidedThrough = Math.max(message.firstSlot - 1, message.decidedThrough);
    this.#knownDecidedThrough = Math.max(this.#knownDecidedThrough, decidedThrough);
    if (promise.nextSlot === undefined) this.#complete.add(from);
    ensures(
      () => this.#complete.has(from) === (message.nextSlot === undefined),
      'promise-2 a promise counts only when it is complete (P4)',
    );
    ensures(
      () => promise.reports.every(({ slot }, i, all) => i === 0 || slot > (all[i - 1]?.slot ?? 0)),
      'promise-3 each slot is reported once, in order (P4)',
    );
    return true;
  }

  /**
   * Returns the values to propose, or undefined until every slot is covered by a quorum of
   * promises. Slots that this replica has dispatched in the meantime also fall below the base.
   */
  tryAdopt(dispatchedThrough: Slot): Adoption | undefined {
    this.#floor = Math.max(this.#floor, this.#knownDecidedThrough + 1, dispatchedThrough + 1);
    if (!this.#quorum.isMetBy(this.#complete)) return undefined;
    const best = new Map<Slot, SlotReport>();
    for (const report of this.#relevantReports())
      if (outranks(report, best)) best.set(report.slot, report);
    for (const voters of this.#votersForLostSlots(best)) {
      if (!this.#quorum.isMetBy(voters)) return undefined;
    }
    const adoption = this.#adopt(best);
    ensuresAll(adoptionClauses, () => this.#captureStep(adoption, dispatchedThrough));
    return adoption;
  }

  #captureStep(adoption: Adoption, dispatchedThrough: Slot): AdoptionStep {
    const promises = new Map([...this.#complete].map((from) => [from, this.#reportsFrom(from)]));
    const { size: quorumSize } = this.#quorum;
    const knownDecidedThrough = this.#knownDecidedThrough;
    return { adoption, promises, quorumSize, knownDecidedThrough, dispatchedThrough };
  }

  #reportsFrom(from: ReplicaId): readonly SlotReport[] {
    return this.#promises.get(from)?.reports ?? [];
  }

  #adopt(best: ReadonlyMap<Slot, SlotReport>): Adoption {
    const values: Value[] = [];
    const decided = new Map<Slot, Value>();
    let last = this.#floor - 1;
    for (const slot of best.keys()) last = Math.max(last, slot);
    for (let slot = this.#floor; slot <= last; slot += 1) {
      const report = best.get(slot);
      const value = report === undefined || report.state === 'lost' ? noOp : report.value;
      if (report?.state === 'decided') decided.set(slot, value);
      values.push(value);
    }
    return { base: this.#floor, values, decided };
  }

  /** The reports at or above the floor, from complete promises only. */
  *#relevantReports(): Iterable<SlotReport> {
    for (const from of this.#complete) {
      for (const report of this.#reportsFrom(from)) if (report.slot >= this.#floor) yield report;
    }
  }

  /**
   * For each slot with an uncovered lost vote, the members whose promises still count. A lost vote
   * is covered if another member reports the slot as decided, or voted in at least its ballot.
   */
  #votersForLostSlots(best: ReadonlyMap<Slot, SlotReport>): Iterable<ReadonlySet<ReplicaId>> {
    const voters = new Map<Slot, Set<ReplicaId>>();
    for (const from of this.#complete) {
      for (const report of this.#reportsFrom(from)) {
        const top = best.get(report.slot);
        if (report.state !== 'lost' || top === undefined || covers(top, report.ballot)) continue;
        const others = voters.get(report.slot) ?? new Set(this.#complete);
        others.delete(from);
        voters.set(report.slot, others);
      }
    }
    return voters.values();
  }
}

/** A decision outranks any vote, and votes rank by ballot. A lost vote ranks lowest. */
function outranks(candidate: SlotReport, best: ReadonlyMap<Slot, SlotReport>): boolean {
  const current = best.get(candidate.slot);
  if (current === undefined || current.state === 'lost') return true;
  if (current.state === 'decided' || candidate.state === 'lost') return false;
  if (candidate.state === 'decided') return true;
  return compareBallots(candidate.ballot, current.ballot) > 0;
}

function covers(best: SlotReport, lost: Ballot): boolean {
  if (best.state === 'decided') return true;
  return best.state === 'voted' && compareBallots(best.ballot, lost) >= 0;
}
