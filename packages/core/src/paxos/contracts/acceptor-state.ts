/** Helpers that let run-time assertions inspect an acceptor's state and the effects of a step. */
import type { Ballot } from '../ballot.ts';
import type { Effect, Send } from '../effect.ts';
import type { Learner } from '../learner.ts';
import { SlotRanges } from '../learning/slot-ranges.ts';
import type { DurableMessage, Phase1b, Phase2b, VolatileMessage } from '../messages.ts';
import type { Slot } from '../slot.ts';
import type { Value } from '../value.ts';
import type { Vote } from '../vote.ts';

/** A copy of an acceptor's state, taken before or after a handler runs. */
export interface AcceptorState {
  readonly promised: Ballot;
  readonly firstSlot: Slot;
  readonly votes: ReadonlyMap<Slot, Vote>;
  /** The ballot of each vote whose value was lost to log corruption. */
  readonly lost: ReadonlyMap<Slot, Ballot>;
  /** The last slot passed to the state machine. */
  readonly dispatchedThrough: Slot;
  /** The decided values above `dispatchedThrough`. */
  readonly decided: ReadonlyMap<Slot, Value>;
  /** The other decided slots above `dispatchedThrough`, whose values are only in the log. */
  readonly backlog?: SlotRanges;
}

export function captureAcceptorState(
  acceptor: Pick<AcceptorState, 'promised' | 'firstSlot' | 'votes'> & {
    readonly lostVotes: AcceptorState['lost'];
  },
  learner: Learner,
): AcceptorState {
  const { promised, firstSlot, votes, lostVotes } = acceptor;
  return {
    promised,
    firstSlot,
    votes: new Map(votes),
    lost: new Map(lostVotes),
    dispatchedThrough: learner.dispatchedThrough,
    decided: new Map(learner.undispatched),
    backlog: new SlotRanges(learner.backlog.ranges),
  };
}

/** One call of an acceptor's message handler. */
export interface AcceptorStep<M> {
  readonly message: M;
  readonly before: AcceptorState;
  readonly after: AcceptorState;
  readonly effects: readonly Effect[];
}

type Persist = Extract<Effect, { kind: 'persist' }>;

export const persistEffectsIn = (effects: readonly Effect[]): readonly Persist[] =>
  effects.filter((effect) => effect.kind === 'persist');

/** Returns the messages that are sent only once a log write is durable. */
export const durableSendsIn = (effects: readonly Effect[]): readonly Send<DurableMessage>[] =>
  persistEffectsIn(effects).flatMap(({ then }) => then);

export const immediateSendsIn = (effects: readonly Effect[]): readonly VolatileMessage[] =>
  effects.flatMap((effect) => (effect.kind === 'send' ? [effect.message] : []));

export const promisesIn = (effects: readonly Effect[]): readonly Phase1b[] =>
  durableSendsIn(effects).flatMap(({ message }) => (message.kind === '1b' ? [message] : []));

export const acknowledgementsIn = (effects: readonly Effect[]): readonly Phase2b[] =>
  durableSendsIn(effects).flatMap(({ message }) => (message.kind === '2b' ? [message] : []));

export const isDecidedIn = (state: AcceptorState, slot: Slot): boolean =>
  slot <= state.dispatchedThrough || state.decided.has(slot) || state.backlog?.has(slot) === true;

export const sameVotes = (a: AcceptorState, b: AcceptorState): boolean =>
  a.votes.size === b.votes.size && [...a.votes].every(([slot, vote]) => b.votes.get(slot) === vote);
