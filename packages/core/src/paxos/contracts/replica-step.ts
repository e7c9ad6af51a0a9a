/**
 * Postconditions of `MultiPaxos.step`. "Dispatched" means passed to the state machine, and a "stop"
 * ends a configuration. A leader's "base" is the first slot it proposes in; its "barrier" is the
 * last slot that earlier leaders may have decided. IDs such as (P7) name rules in
 * docs/internals/protocol.md.
 */
import { type Clauses, ensuresAll, invariantAll } from '@rsl/contracts';
import { compareBallots, sameBallot } from '../ballot.ts';
import type { Effect } from '../effect.ts';
import {
  type PaxosState,
  capturePaxosState,
  type PaxosComponents,
  stateInvariants,
  stepInvariants,
} from './invariants.ts';
import type { LogRecord } from '../log-record.ts';
import type { Message } from '../messages.ts';
import { persistEffectsIn, durableSendsIn, immediateSendsIn } from './acceptor-state.ts';

/** One step as seen from outside: the state before and after, and the effects. */
export interface PaxosStep {
  readonly before: PaxosState;
  readonly after: PaxosComponents;
  readonly effects: readonly Effect[];
  readonly nowMs: number;
}

const recordsOf = ({ effects }: PaxosStep): readonly LogRecord[] =>
  persistEffectsIn(effects).flatMap(({ records }) => records);

const messagesOf = ({ effects }: PaxosStep): readonly Message[] => [
  ...immediateSendsIn(effects),
  ...durableSendsIn(effects).map(({ message }) => message),
];

const emitted = <K extends Effect['kind']>(
  { effects }: PaxosStep,
  kind: K,
): readonly Extract<Effect, { kind: K }>[] =>
  effects.filter((effect): effect is Extract<Effect, { kind: K }> => effect.kind === kind);

const sent = <K extends Message['kind']>(
  step: PaxosStep,
  kind: K,
): readonly Extract<Message, { kind: K }>[] =>
  messagesOf(step).filter((m): m is Extract<Message, { kind: K }> => m.kind === kind);

const recorded = <K extends LogRecord['kind']>(
  step: PaxosStep,
  kind: K,
): readonly Extract<LogRecord, { kind: K }>[] =>
  recordsOf(step).filter((r): r is Extract<LogRecord, { kind: K }> => r.kind === kind);

/** The last slot dispatched before this step, or the slot of a snapshot that the step installed. */
const dispatchedBefore = (step: PaxosStep): number =>
  Math.max(step.before.dispatchedThrough, ...emitted(step, 'installed').map(({ slot }) => slot));

export function checkStep(
  after: PaxosComponents,
  before: PaxosState,
  effects: readonly Effect[],
  nowMs: number,
): void {
  ensuresAll(stepClauses, () => ({ before, after, effects, nowMs }));
  invariantAll(stateInvariants, () => after);
  invariantAll(stepInvariants, () => ({ before, after: capturePaxosState(after) }));
}

/** The messages that only a voter may send. */
const voterMessages = new Set([
  '1a',
  '1b',
  '2a',
  '2b',
  'nack',
  'heartbeat',
  'heartbeat-reply',
  'lease-grant',
  'pre-vote-granted',
]);

export const stepClauses = {
  'step-1: slots are dispatched in order, each once (P7)': {
    when: (step) => emitted(step, 'execute').length > 0,
    holds: (step) => {
      const from = dispatchedBefore(step);
      return emitted(step, 'execute').every(({ slot }, i) => slot === from + 1 + i);
    },
  },
  'step-2: every dispatched slot has an execute effect (P7)': {
    when: ({ before, after }) => after.executor.dispatchedThrough > before.dispatchedThrough,
    holds: (step) => {
      const dispatched = step.after.executor.dispatchedThrough - dispatchedBefore(step);
      return emitted(step, 'execute').length === dispatched;
    },
  },
  'step-3: a vote is written only in a ballot at or above the promise (P1)': {
    when: (step) => recorded(step, 'vote').length > 0,
    holds: (step) =>
      recorded(step, 'vote').every(
        ({ vote }) => compareBallots(vote.ballot, step.before.promised) >= 0,
      ),
  },
  'step-4: a promise is written only above the previous one (P1)': {
    when: (step) => recorded(step, 'promise').length > 0,
    holds: (step) =>
      recorded(step, 'promise').every(
        ({ ballot }) => compareBallots(ballot, step.before.promised) > 0,
      ),
  },
  'step-5: a raised promise is written in the same step (P2)': {
    when: ({ before, after }) => !sameBallot(before.promised, after.acceptor.promised),
    holds: (step) => {
      const ballots = [
        ...recorded(step, 'promise').map(({ ballot }) => ballot),
        ...recorded(step, 'vote').map(({ vote }) => vote.ballot),
      ];
      return ballots.some((ballot) => sameBallot(ballot, step.after.acceptor.promised));
    },
  },
  'step-6: decided-through never exceeds the dispatched prefix (P11)': {
    when: (step) => recorded(step, 'decided-through').length > 0,
    holds: (step) =>
      recorded(step, 'decided-through').every(
        ({ slot }) => slot <= step.after.executor.dispatchedThrough,
      ),
  },
  'step-7: a decided record is written only for a decided slot (P11)': {
    when: (step) => recorded(step, 'decided').length > 0,
    holds: (step) =>
      recorded(step, 'decided').every(({ slot }) => step.after.learner.isDecided(slot)),
  },
  'step-8: no message announces a decision beyond the dispatched prefix (P8)': (step) =>
    messagesOf(step).every(
      (message) =>
        !('decidedThrough' in message) ||
        message.decidedThrough <= step.after.executor.dispatchedThrough,
    ),
  'step-9: values are proposed only by a leader, in its ballot, from its base on (P4)': {
    when: (step) => sent(step, '2a').length > 0,
    holds: (step) => {
      const { executor, proposer } = step.after;
      // The `base` in a 2a is the first slot in which the leader needs the receiver's vote. It may
      // exceed the leader's own base only if the leader has dispatched the slots in between.
      const baseMax = Math.max(proposer.base, executor.dispatchedThrough + 1);
      return sent(step, '2a').every(
        ({ ballot, base, slot }) =>
          sameBallot(ballot, proposer.ballot) &&
          base >= proposer.base &&
          base <= Math.min(baseMax, slot),
      );
    },
  },
  'step-10: a non-voter sends no message reserved for voters (S2)': {
    when: ({ after }) => !after.view.isVoter,
    holds: (step) => messagesOf(step).every(({ kind }) => !voterMessages.has(kind)),
  },
  'step-11: a non-voter writes no promise or vote (S2)': {
    when: ({ after }) => !after.view.isVoter,
    holds: (step) => recordsOf(step).every(({ kind }) => kind !== 'promise' && kind !== 'vote'),
  },
  'step-12: only decided, untruncated slots are served (R1)': {
    when: (step) => emitted(step, 'serve').length > 0,
    // `backlog` holds ranges of slots that are decided but not yet dispatched.
    holds: (step) =>
      emitted(step, 'serve').every(({ fromSlot, through }) => {
        const { acceptor, executor, learner } = step.after;
        const lastDecided = learner.backlog.endOfRangeAt(fromSlot) ?? executor.dispatchedThrough;
        return fromSlot >= acceptor.firstSlot && through <= lastDecided;
      }),
  },
  'step-13: only executed slots are truncated': {
    when: (step) => emitted(step, 'truncate-log').length > 0,
    holds: (step) =>
      emitted(step, 'truncate-log').every(
        ({ before }) => before <= step.after.executor.executedThrough + 1,
      ),
  },
  'step-14: a `leading` effect carries the proposer’s ballot': {
    when: (step) => emitted(step, 'leading').length > 0,
    holds: (step) =>
      emitted(step, 'leading').every(({ ballot }) =>
        sameBallot(ballot, step.after.proposer.ballot),
      ),
  },
  'step-15: `recovered` is emitted only after the barrier is executed (Q1)': {
    when: (step) => emitted(step, 'recovered').length > 0,
    holds: ({ after }) => after.executor.executedThrough >= after.proposer.barrier,
  },
  'step-16: nothing is proposed or voted for after a stop is dispatched (R9)': {
    when: ({ before }) => before.stoppedAt !== undefined,
    holds: (step) => sent(step, '2a').length === 0 && recorded(step, 'vote').length === 0,
  },
  'step-17: a heartbeat is answered only if no higher ballot is promised (Q1)': {
    when: (step) => sent(step, 'heartbeat-reply').length > 0,
    holds: (step) =>
      sent(step, 'heartbeat-reply').every(
        ({ ballot }) => compareBallots(ballot, step.after.acceptor.promised) >= 0,
      ),
  },
  'step-18: a nack carries a promise above the rejected ballot (P1)': {
    when: (step) => sent(step, 'nack').length > 0,
    holds: (step) =>
      sent(step, 'nack').every(({ ballot, promised }) => compareBallots(promised, ballot) > 0),
  },
  'step-19: only a leader grants a read, at or after its barrier (Q1)': {
    when: (step) => sent(step, 'read-reply').some(({ slot }) => slot !== undefined),
    holds: (step) =>
      sent(step, 'read-reply').every(
        ({ slot }) =>
          slot === undefined ||
          (step.after.proposer.isLeading && slot >= step.after.proposer.barrier),
      ),
  },
  'step-20: a step sends each slot to each follower at most once (P3)': {
    when: (step) => sent(step, '2a').length > 0,
    holds: (step) => {
      const deliveries = step.effects.flatMap((effect) =>
        effect.kind === 'send' && effect.message.kind === '2a'
          ? [`${effect.to} ${effect.message.slot}`]
          : [],
      );
      return new Set(deliveries).size === deliveries.length;
    },
  },
  'step-21: `recovered` is emitted once, by the ballot’s leader (Q1)': {
    when: (step) => emitted(step, 'recovered').length > 0,
    holds: (step) =>
      emitted(step, 'recovered').length === 1 &&
      step.after.proposer.isLeading &&
      emitted(step, 'recovered').every(({ ballot }) =>
        sameBallot(ballot, step.after.proposer.ballot),
      ),
  },
  'step-22: while a lease is granted, only its holder gets promises (Q2)': {
    when: ({ before, nowMs }) => nowMs < before.lease.untilMs,
    holds: (step) => {
      const { ballot: granted } = step.before.lease;
      const isReleased = step.after.leaseGrantor.untilMs === -Infinity;
      const promises = [...sent(step, '1b'), ...recorded(step, 'promise')];
      return isReleased || promises.every(({ ballot }) => ballot.proposer === granted.proposer);
    },
  },
  'step-23: a lease is granted only if no higher ballot is promised (Q2)': {
    when: (step) => sent(step, 'lease-grant').length > 0,
    holds: (step) =>
      sent(step, 'lease-grant').every(
        ({ ballot }) => compareBallots(ballot, step.after.acceptor.promised) >= 0,
      ),
  },
  'step-24: a new maximum lease duration is written before it is granted (Q2, P2)': {
    when: ({ before, after }) =>
      after.leaseGrantor.persistedLeaseMs !== before.lease.persistedLeaseMs,
    holds: (step) =>
      recorded(step, 'lease').some(
        ({ leaseMs }) => leaseMs === step.after.leaseGrantor.persistedLeaseMs,
      ),
  },
} satisfies Clauses<PaxosStep>;
