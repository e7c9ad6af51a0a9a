/**
 * Postconditions of phase 1, in which a new leader chooses (*adopts*) a value for each slot,
 * starting at a slot called the *base*. The conditions restate that choice in a simple, unoptimized
 * form. A vote is *lost* if its value is corrupt. The IDs in parentheses refer to rules in
 * docs/internals/protocol.md.
 */
import type { Clauses } from '@rsl/contracts';
import { type Ballot, compareBallots, sameBallot } from '../ballot.ts';
import type { ReplicaId } from '../membership.ts';
import type { SlotReport } from '../messages.ts';
import type { Adoption } from '../election/adoption.ts';
import type { Slot } from '../slot.ts';
import { valueKindOf, sameValue, type Value } from '../value.ts';

/** The inputs and the result of phase 1. `promises` holds each complete promise, by acceptor. */
export interface AdoptionStep {
  readonly adoption: Adoption;
  readonly promises: ReadonlyMap<ReplicaId, readonly SlotReport[]>;
  readonly quorumSize: number;
  /** The highest slot that any acceptor has truncated from its log or dispatched. */
  readonly knownDecidedThrough: Slot;
  /** The last slot that the candidate has dispatched (passed to its state machine). */
  readonly dispatchedThrough: Slot;
}

type ReportInState<S extends SlotReport['state']> = Extract<SlotReport, { state: S }>;

/**
 * True if the adoption leaves out some reported slots, because an acceptor reported decided slots
 * without their values. Only a partial adoption sets `reportedThrough`.
 */
const isPartial = (adoption: Adoption): boolean => adoption.reportedThrough !== undefined;

/**
 * Returns the first slot that a partial adoption leaves out, or Infinity for any other adoption.
 */
const endOf = (adoption: Adoption): Slot =>
  isPartial(adoption) ? adoption.base + adoption.values.length : Infinity;

const reportsOf = ({ promises, adoption }: AdoptionStep): readonly SlotReport[] =>
  [...promises.values()]
    .flat()
    .filter(({ slot }) => slot >= adoption.base && slot < endOf(adoption));

const reportsInState = <S extends SlotReport['state']>(
  step: AdoptionStep,
  state: S,
): readonly ReportInState<S>[] =>
  reportsOf(step).filter((report): report is ReportInState<S> => report.state === state);

const adoptedSlotsOf = ({ adoption }: AdoptionStep): readonly Slot[] =>
  adoption.values.map((_, i) => adoption.base + i);

const adoptedAt = ({ adoption }: AdoptionStep, slot: Slot): Value | undefined =>
  adoption.values[slot - adoption.base];

const isDecided = (step: AdoptionStep, slot: Slot): boolean =>
  reportsInState(step, 'decided').some((report) => report.slot === slot);

/**
 * True if some promise reports, for `slot`, a decided value or an intact vote in `ballot` or
 * higher. The leader then does not need the value of a lost vote in `ballot`.
 */
const isCovered = (step: AdoptionStep, slot: Slot, ballot: Ballot): boolean =>
  isDecided(step, slot) ||
  reportsInState(step, 'voted').some(
    (report) => report.slot === slot && compareBallots(report.ballot, ballot) >= 0,
  );

/**
 * Counts the promises that are valid for `slot`. A promise with a lost vote in `slot` is valid only
 * if `isCovered` is true for that vote.
 */
const countPromisesFor = (step: AdoptionStep, slot: Slot): number =>
  [...step.promises.values()].filter((reports) =>
    reports.every((r) => r.slot !== slot || r.state !== 'lost' || isCovered(step, slot, r.ballot)),
  ).length;

export const adoptionClauses = {
  'adopt-1: a quorum has sent complete promises (P4)': ({ promises, quorumSize }) =>
    promises.size >= quorumSize,
  'adopt-2: the base is above every slot reported as truncated or dispatched (R7)': (step) =>
    step.adoption.base > step.knownDecidedThrough,
  'adopt-3: the base is above the locally dispatched slots (P8)': (step) =>
    step.adoption.base > step.dispatchedThrough,
  'adopt-4: every reported slot gets a value (P4)': (step) =>
    reportsOf(step).every(({ slot }) => adoptedAt(step, slot) !== undefined),
  'adopt-5: nothing is adopted above the highest reported slot (P4)': (step) =>
    step.adoption.values.length === 0 ||
    isPartial(step.adoption) ||
    reportsOf(step).some(
      ({ slot }) => slot === step.adoption.base + step.adoption.values.length - 1,
    ),
  'adopt-6: a decided value outranks any vote (P4)': {
    when: (step) => reportsInState(step, 'decided').length > 0,
    holds: (step) =>
      reportsInState(step, 'decided').every(({ slot, value }) => {
        const proposal = adoptedAt(step, slot);
        return (
          proposal !== undefined && sameValue(proposal, value) && step.adoption.decided.has(slot)
        );
      }),
  },
  'adopt-7: the vote with the highest ballot is adopted (P4)': {
    when: (step) => reportsInState(step, 'voted').length > 0,
    holds: (step) =>
      reportsInState(step, 'voted').every((report) => {
        if (isDecided(step, report.slot)) return true;
        const slotVotes = reportsInState(step, 'voted').filter(({ slot }) => slot === report.slot);
        if (slotVotes.some(({ ballot }) => compareBallots(ballot, report.ballot) > 0)) return true;
        const proposal = adoptedAt(step, report.slot);
        return proposal !== undefined && sameValue(proposal, report.value);
      }),
  },
  'adopt-8: all votes for a slot in one ballot agree (P3)': {
    when: (step) => reportsInState(step, 'voted').length > 1,
    holds: (step) =>
      reportsInState(step, 'voted').every((a) =>
        reportsInState(step, 'voted').every(
          (b) =>
            a.slot !== b.slot || !sameBallot(a.ballot, b.ballot) || sameValue(a.value, b.value),
        ),
      ),
  },
  'adopt-9: a gap is filled with a no-op (P4)': {
    when: (step) =>
      adoptedSlotsOf(step).some((slot) => !reportsOf(step).some((report) => report.slot === slot)),
    holds: (step) =>
      adoptedSlotsOf(step).every((slot) => {
        const proposal = adoptedAt(step, slot);
        const hasValue = reportsOf(step).some(
          (report) => report.slot === slot && report.state !== 'lost',
        );
        return hasValue || (proposal !== undefined && valueKindOf(proposal) === 'no-op');
      }),
  },
  'adopt-10: a promise with a lost vote counts only if that vote is covered (S3)': {
    when: (step) => reportsInState(step, 'lost').length > 0,
    holds: (step) =>
      adoptedSlotsOf(step).every((slot) => countPromisesFor(step, slot) >= step.quorumSize),
  },
  'adopt-11: only slots reported as decided are marked as decided': (step) =>
    [...step.adoption.decided.keys()].every((slot) => isDecided(step, slot)),
} satisfies Clauses<AdoptionStep>;
