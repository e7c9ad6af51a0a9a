/** Postconditions of the 2a handler. IDs such as (P1) name rules in docs/internals/protocol.md. */
import type { Clauses } from '@rsl/contracts';
import { type Ballot, compareBallots, sameBallot } from '../ballot.ts';
import type { Phase2a } from '../messages.ts';
import type { Slot } from '../slot.ts';
import { sameValue, type Value } from '../value.ts';
import {
  type AcceptorState,
  type AcceptorStep,
  acknowledgementsIn,
  isDecidedIn,
  persistEffectsIn,
  durableSendsIn,
  sameVotes,
  immediateSendsIn,
} from './acceptor-state.ts';

export interface Step2a extends AcceptorStep<Phase2a> {
  /** The decided value of the message's slot, if it was in memory. */
  readonly decided: Value | undefined;
  /** The highest slot that the acceptor was willing to vote in. */
  readonly slotMax: Slot;
}

const isBelowPromise = ({ message, before }: Step2a): boolean =>
  compareBallots(message.ballot, before.promised) < 0;

const isForDecidedSlot = (step: Step2a): boolean =>
  !isBelowPromise(step) && isDecidedIn(step.before, step.message.slot);

const conflictsWithDecision = ({ decided, message }: Step2a): boolean =>
  decided !== undefined && !sameValue(decided, message.value);

const isTooFarAhead = (step: Step2a): boolean =>
  !isBelowPromise(step) && !isForDecidedSlot(step) && step.message.slot > step.slotMax;

const isVotable = (step: Step2a): boolean =>
  !isBelowPromise(step) && !isForDecidedSlot(step) && !isTooFarAhead(step);

const hadVotedInBallot = (step: Step2a): boolean => {
  const vote = step.before.votes.get(step.message.slot);
  return isVotable(step) && vote !== undefined && sameBallot(vote.ballot, step.message.ballot);
};

const repeatsVotedValue = (step: Step2a): boolean =>
  hadVotedInBallot(step) && matchesVotedValue(step);

const conflictsWithVote = (step: Step2a): boolean =>
  hadVotedInBallot(step) && !matchesVotedValue(step);

const isNewVote = (step: Step2a): boolean => isVotable(step) && !hadVotedInBallot(step);

function matchesVotedValue({ before, message }: Step2a): boolean {
  const vote = before.votes.get(message.slot);
  return vote !== undefined && sameValue(vote.value, message.value);
}

const writesNothing = ({ effects }: Step2a): boolean =>
  persistEffectsIn(effects).every(({ records }) => records.length === 0);

const isAcknowledged = ({ effects }: Step2a): boolean => acknowledgementsIn(effects).length === 1;

const isUnchanged = ({ before, after }: Step2a): boolean =>
  sameBallot(before.promised, after.promised) && sameVotes(before, after);

/** True if each slot from `first` to `last` is decided or has a vote in `ballot`. */
function canAcknowledge(state: AcceptorState, ballot: Ballot, first: Slot, last: Slot): boolean {
  for (let slot = Math.max(first, state.dispatchedThrough + 1); slot <= last; slot += 1) {
    const vote = state.votes.get(slot);
    const voted = vote !== undefined && sameBallot(vote.ballot, ballot);
    if (!voted && !isDecidedIn(state, slot)) return false;
    // Every slot in `backlog` is decided, so skip consecutive ones in a single step.
    slot = state.backlog?.endOfRangeAt(slot) ?? slot;
  }
  return true;
}

export const on2aClauses = {
  '2a-1: the promise never decreases (P1)': ({ before, after }) =>
    compareBallots(after.promised, before.promised) >= 0,
  '2a-2: a ballot below the promise changes nothing (P1)': {
    when: isBelowPromise,
    holds: isUnchanged,
  },
  '2a-3: a ballot below the promise gets only a nack (P1)': {
    when: isBelowPromise,
    holds: ({ before, effects, message }) => {
      const [nack] = immediateSendsIn(effects);
      if (effects.length !== 1 || nack?.kind !== 'nack') return false;
      return sameBallot(nack.ballot, message.ballot) && sameBallot(nack.promised, before.promised);
    },
  },
  '2a-4: a vote raises the promise to its ballot (P1)': {
    when: isNewVote,
    holds: ({ after, message }) => sameBallot(after.promised, message.ballot),
  },
  '2a-5: a vote is for the proposed value in the proposed ballot': {
    when: isNewVote,
    holds: ({ after, message }) => {
      const vote = after.votes.get(message.slot);
      return vote?.value === message.value && sameBallot(vote.ballot, message.ballot);
    },
  },
  '2a-6: a vote is one record, which is durable before the 2b is sent (P2)': {
    when: isNewVote,
    holds: ({ after, effects, message }) => {
      const [persist] = persistEffectsIn(effects);
      const [record] = persist?.records ?? [];
      if (effects.length !== 1 || persist?.records.length !== 1) return false;
      if (record?.kind !== 'vote' || record.slot !== message.slot) return false;
      const same = record.vote === after.votes.get(message.slot);
      return same && persist.then.every((send) => send.message.kind === '2b');
    },
  },
  '2a-7: a vote is acknowledged once': { when: isNewVote, holds: isAcknowledged },
  '2a-8: a repeated 2a writes nothing (P3)': {
    when: repeatsVotedValue,
    holds: (step) => isUnchanged(step) && writesNothing(step),
  },
  '2a-9: a repeated 2a is acknowledged again, once earlier writes are durable (P2, P3)': {
    when: repeatsVotedValue,
    holds: (step) => isAcknowledged(step) && persistEffectsIn(step.effects).length === 1,
  },
  '2a-10: a second value in the same ballot changes nothing and is not acknowledged (P3)': {
    when: conflictsWithVote,
    holds: (step) => isUnchanged(step) && durableSendsIn(step.effects).length === 0,
  },
  '2a-11: a second value in the same ballot reports a violation (P3)': {
    when: conflictsWithVote,
    holds: ({ effects }) => effects.some(({ kind }) => kind === 'violation'),
  },
  '2a-12: no vote is recorded in a decided slot (P1)': {
    when: isForDecidedSlot,
    holds: (step) => sameVotes(step.before, step.after) && writesNothing(step),
  },
  '2a-13: a 2a with the decided value is acknowledged once earlier writes are durable (P1, P6)': {
    when: (step) => isForDecidedSlot(step) && !conflictsWithDecision(step),
    holds: isAcknowledged,
  },
  '2a-14: the only reply to a 2a that conflicts with a decision is the decided value (P1)': {
    when: (step) => isForDecidedSlot(step) && conflictsWithDecision(step),
    holds: ({ decided, effects, message }) => {
      const [reply] = immediateSendsIn(effects);
      if (effects.length !== 1 || reply?.kind !== 'learn-reply') return false;
      return reply.fromSlot === message.slot && reply.values[0] === decided;
    },
  },
  '2a-15: a 2a too far ahead is ignored': {
    when: isTooFarAhead,
    holds: (step) => isUnchanged(step) && step.effects.length === 0,
  },
  '2a-16: votes in other slots are unchanged': ({ after, before, message }) =>
    [...before.votes].every(([s, vote]) => s === message.slot || after.votes.get(s) === vote) &&
    [...after.votes.keys()].every((s) => s === message.slot || before.votes.has(s)),
  '2a-17: no message reveals a vote before it is durable (P2)': ({ effects }) =>
    immediateSendsIn(effects).every(({ kind }) => kind === 'nack' || kind === 'learn-reply'),
  '2a-18: a 2b carries the 2a’s ballot and goes to its proposer (P6)': {
    when: ({ effects }) => durableSendsIn(effects).length > 0,
    holds: ({ effects, message }) =>
      durableSendsIn(effects).every(({ to, message: reply }) => {
        return to === message.ballot.proposer && sameBallot(reply.ballot, message.ballot);
      }),
  },
  '2a-19: every slot that a 2b covers is decided or has a vote in its ballot (P6)': {
    when: ({ effects }) => acknowledgementsIn(effects).length > 0,
    holds: ({ after, effects, message }) =>
      acknowledgementsIn(effects).every(({ ballot, through }) =>
        canAcknowledge(after, ballot, message.base, through),
      ),
  },
  '2a-20: a 2b covers as many slots as possible (P6)': {
    when: ({ effects }) => acknowledgementsIn(effects).length > 0,
    holds: ({ after, effects, message }) =>
      acknowledgementsIn(effects).every(({ ballot, through }) => {
        const next = Math.max(message.base, through + 1);
        return through >= message.base - 1 && !canAcknowledge(after, ballot, next, next);
      }),
  },
  // A "lost" vote is one whose value is corrupt in the log, so that only its ballot is known.
  '2a-21: a new vote replaces a lost vote in its slot (S3)': {
    when: (step) => isNewVote(step) && step.before.lost.has(step.message.slot),
    holds: ({ after, message }) => !after.lost.has(message.slot),
  },
  '2a-22: a new vote is never below a lost vote in its slot (S3)': {
    when: (step) => isNewVote(step) && step.before.lost.has(step.message.slot),
    holds: ({ before, message }) =>
      compareBallots(message.ballot, before.lost.get(message.slot) ?? message.ballot) >= 0,
  },
  '2a-23: a vote neither decides nor truncates any slot': ({ after, before }) =>
    after.dispatchedThrough === before.dispatchedThrough &&
    after.decided.size === before.decided.size &&
    after.firstSlot === before.firstSlot,
} satisfies Clauses<Step2a>;
