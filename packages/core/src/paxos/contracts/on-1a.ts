/** Postconditions of the 1a handler. IDs such as (P1) name rules in docs/internals/protocol.md. */
import type { Clauses } from '@rsl/contracts';
import { compareBallots, sameBallot } from '../ballot.ts';
import type { Phase1a, SlotReport } from '../messages.ts';
import type { Slot } from '../slot.ts';
import {
  type AcceptorState,
  type AcceptorStep,
  persistEffectsIn,
  promisesIn,
  durableSendsIn,
  sameVotes,
  immediateSendsIn,
} from './acceptor-state.ts';

export type Step1a = AcceptorStep<Phase1a>;

const isBelowPromise = ({ message, before }: Step1a): boolean =>
  compareBallots(message.ballot, before.promised) < 0;
const isAbovePromise = ({ message, before }: Step1a): boolean =>
  compareBallots(message.ballot, before.promised) > 0;
const isRepeated = ({ message, before }: Step1a): boolean =>
  sameBallot(message.ballot, before.promised);
const isAtOrAbovePromise = (step: Step1a): boolean => !isBelowPromise(step);

const reportsIn = (step: Step1a): readonly SlotReport[] =>
  promisesIn(step.effects).flatMap(({ reports }) => reports);

/**
 * Returns the slots that a promise must report: those from `fromSlot` on that have a vote or a
 * decision, but are not yet dispatched (passed to the state machine).
 */
function slotsToReport({ before, message }: Step1a): readonly number[] {
  const knownSlots = new Set([
    ...before.votes.keys(),
    ...before.lost.keys(),
    ...before.decided.keys(),
  ]);
  const first = Math.max(message.fromSlot, before.dispatchedThrough + 1);
  const individualSlots = [...knownSlots].filter(
    (slot) => slot >= first && !before.backlog?.has(slot),
  );
  // The backlog holds ranges of decided slots whose values are in the log but not in memory. Each
  // range gets one report: slots 10 to 20 are reported once, under slot 10.
  const ranges = before.backlog?.ranges.filter(({ through }) => through >= first) ?? [];
  return [...individualSlots, ...ranges.map(({ from }) => Math.max(from, first))].sort(
    (a, b) => a - b,
  );
}

const nextSlotOf = ({ effects }: Step1a): Slot | undefined => promisesIn(effects)[0]?.nextSlot;

/** True if `slot` is before the end of this 1b's range. A promise may span several 1bs. */
const isCoveredBy1b = (step: Step1a, slot: Slot): boolean => slot < (nextSlotOf(step) ?? Infinity);

/** True if the report matches the acceptor's state. A vote is *lost* if its value is unreadable. */
function isAccurate(report: SlotReport, { backlog, decided, lost, votes }: AcceptorState): boolean {
  const isBacklogRange = report.state === 'logged';
  if (isBacklogRange) return backlog?.endOfRangeAt(report.slot) === report.through;
  const vote = votes.get(report.slot);
  const lostBallot = lost.get(report.slot);
  if (decided.has(report.slot)) {
    return report.state === 'decided' && report.value === decided.get(report.slot);
  }
  if (
    lostBallot !== undefined &&
    (vote === undefined || compareBallots(vote.ballot, lostBallot) < 0)
  ) {
    return report.state === 'lost' && sameBallot(report.ballot, lostBallot);
  }
  return (
    report.state === 'voted' &&
    report.value === vote?.value &&
    sameBallot(report.ballot, vote.ballot)
  );
}

export const on1aClauses = {
  '1a-1: the promise never decreases (P1)': ({ before, after }) =>
    compareBallots(after.promised, before.promised) >= 0,
  '1a-2: a ballot below the promise gets a nack and changes nothing (P1)': {
    when: isBelowPromise,
    holds: ({ after, before, effects }) => {
      const [nack] = immediateSendsIn(effects);
      if (effects.length !== 1 || nack?.kind !== 'nack') return false;
      return (
        sameBallot(nack.promised, before.promised) && sameBallot(after.promised, nack.promised)
      );
    },
  },
  '1a-3: a higher ballot becomes the promise (P1)': {
    when: isAbovePromise,
    holds: ({ after, message }) => sameBallot(after.promised, message.ballot),
  },
  '1a-4: a new promise writes one log record, and the 1b waits for that write (P2)': {
    when: isAbovePromise,
    holds: ({ effects, message }) => {
      const [persist] = persistEffectsIn(effects);
      const [record] = persist?.records ?? [];
      if (effects.length !== 1 || persist?.records.length !== 1) return false;
      return record?.kind === 'promise' && sameBallot(record.ballot, message.ballot);
    },
  },
  '1a-5: a repeated 1a writes nothing, and its 1b waits for earlier writes (P1)': {
    when: isRepeated,
    holds: ({ effects }) =>
      effects.length === 1 && persistEffectsIn(effects)[0]?.records.length === 0,
  },
  '1a-6: a promise changes neither the votes nor firstSlot': ({ before, after }) =>
    sameVotes(before, after) && before.firstSlot === after.firstSlot,
  '1a-7: only a nack is sent without waiting for the log (P2)': ({ effects }) =>
    immediateSendsIn(effects).every(({ kind }) => kind === 'nack'),
  '1a-8: a 1b carries the 1a’s ballot and goes to its proposer': {
    when: isAtOrAbovePromise,
    holds: ({ effects, message }) =>
      durableSendsIn(effects).every(
        (send) =>
          send.to === message.ballot.proposer && sameBallot(send.message.ballot, message.ballot),
      ),
  },
  '1a-9: a 1b reports each undispatched vote or decision in its range once (P4)': {
    when: isAtOrAbovePromise,
    holds: (step) => {
      const expected = slotsToReport(step).filter((slot) => isCoveredBy1b(step, slot));
      const slots = reportsIn(step).map(({ slot }) => slot);
      return slots.join() === expected.join();
    },
  },
  '1a-10: a report gives the decision, or else the highest vote, even if lost (P4, S3)': {
    when: (step) => reportsIn(step).length > 0,
    holds: (step) => reportsIn(step).every((report) => isAccurate(report, step.before)),
  },
  '1a-11: a lost vote is never omitted (S3)': {
    when: (step) => step.before.lost.size > 0 && isAtOrAbovePromise(step),
    holds: (step) =>
      [...step.before.lost.keys()].every(
        (slot) =>
          slot < step.message.fromSlot ||
          slot <= step.before.dispatchedThrough ||
          step.before.backlog?.has(slot) === true ||
          !isCoveredBy1b(step, slot) ||
          reportsIn(step).some((report) => report.slot === slot),
      ),
  },
  '1a-12: each 1b carries the current firstSlot and decidedThrough (R7)': {
    when: isAtOrAbovePromise,
    holds: ({ before, effects }) =>
      promisesIn(effects).every(
        ({ decidedThrough, firstSlot }) =>
          firstSlot === before.firstSlot && decidedThrough === before.dispatchedThrough,
      ),
  },
  '1a-13: exactly one 1b is sent; it starts at fromSlot, and has a report if any is due (P4)': {
    when: isAtOrAbovePromise,
    holds: (step) => {
      const [promise, ...more] = promisesIn(step.effects);
      if (promise === undefined || more.length > 0) return false;
      if (promise.fromSlot !== step.message.fromSlot) return false;
      return promise.reports.length > 0 || slotsToReport(step).length === 0;
    },
  },
  '1a-14: nextSlot is the first known slot that the 1b omits, if any (P4)': {
    when: isAtOrAbovePromise,
    holds: (step) => nextSlotOf(step) === slotsToReport(step)[reportsIn(step).length],
  },
} satisfies Clauses<Step1a>;
