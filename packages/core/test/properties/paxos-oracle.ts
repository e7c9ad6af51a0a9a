/**
 * An omniscient observer of every durable record and every proposal. From those alone it computes
 * which values are decided and whether a proposal is safe (`ShowsSafeAt` in Lamport's proof).
 */
import { type Ballot, compareBallots, formatBallot, zeroBallot } from '../../src/paxos/ballot.ts';
import type { LogRecord } from '../../src/paxos/log-record.ts';
import type { ReplicaId } from '../../src/paxos/membership.ts';
import type { Slot } from '../../src/paxos/slot.ts';
import { sameValue, type Value } from '../../src/paxos/value.ts';
import type { Vote } from '../../src/paxos/vote.ts';
import { textOf } from '../paxos/fixture.ts';

/** Everything that one acceptor has ever made durable. */
interface DurableState {
  promised: Ballot;
  readonly votes: Map<Slot, Vote[]>;
  readonly decided: Map<Slot, Value>;
  decidedThrough: Slot;
}

export function check(condition: boolean, describeFailure: () => string): void {
  if (!condition) throw new Error(describeFailure());
}

const formatProposal = (ballot: Ballot, slot: Slot, value: Value): string =>
  `${formatBallot(ballot)} slot ${slot} "${textOf(value)}"`;

export class PaxosOracle {
  readonly decided = new Map<Slot, Value>();
  readonly #quorumSize: number;
  readonly #acceptors = new Map<ReplicaId, DurableState>();
  readonly #proposed = new Map<string, Value>();

  constructor(ids: readonly ReplicaId[]) {
    this.#quorumSize = Math.floor(ids.length / 2) + 1;
    for (const id of ids) {
      const empty = { promised: zeroBallot, votes: new Map(), decided: new Map() };
      this.#acceptors.set(id, { ...empty, decidedThrough: 0 });
    }
  }

  acceptor(id: ReplicaId): DurableState {
    const acceptor = this.#acceptors.get(id);
    if (acceptor === undefined) throw new Error(`there is no replica ${id}`);
    return acceptor;
  }

  isDecidedThrough(through: Slot): boolean {
    for (let slot = 1; slot <= through; slot += 1) if (!this.decided.has(slot)) return false;
    return true;
  }

  isDecided(slot: Slot, value: Value): boolean {
    const decided = this.decided.get(slot);
    return decided !== undefined && sameValue(decided, value);
  }

  wasProposed(value: Value): boolean {
    return [...this.#proposed.values()].some((proposed) => sameValue(proposed, value));
  }

  onProposed(ballot: Ballot, slot: Slot, value: Value): void {
    const key = `${formatBallot(ballot)} ${slot}`;
    const previous = this.#proposed.get(key);
    if (previous !== undefined) {
      const isSame = sameValue(previous, value);
      check(
        isSame,
        () => `P3: proposed ${formatProposal(ballot, slot, value)} after "${textOf(previous)}"`,
      );
      return;
    }
    this.#proposed.set(key, value);
    check(
      this.#isSafe(ballot, slot, value),
      () => `P4: unsafe proposal ${formatProposal(ballot, slot, value)}`,
    );
  }

  onDurable(acceptorId: ReplicaId, record: LogRecord): void {
    const state = this.acceptor(acceptorId);
    if (record.kind === 'promise') {
      const isHigher = compareBallots(record.ballot, state.promised) > 0;
      check(
        isHigher,
        () =>
          `P1: replica ${acceptorId} did not raise its promise with ${formatBallot(record.ballot)}`,
      );
      state.promised = record.ballot;
    }
    if (record.kind === 'vote') this.#onVote(acceptorId, record.slot, record.vote);
    if (record.kind === 'decided') {
      const { slot, value } = record;
      check(
        this.isDecided(slot, value),
        () => `replica ${acceptorId} wrote a false decision in slot ${slot}`,
      );
      state.decided.set(slot, value);
    }
    if (record.kind === 'decided-through') this.#onDecidedThrough(acceptorId, record.slot);
  }

  /** The value that recovery would return: the decided record if any, else the newest vote. */
  stored(acceptorId: ReplicaId, slot: Slot): Value | undefined {
    const { votes, decided } = this.acceptor(acceptorId);
    return decided.get(slot) ?? votes.get(slot)?.at(-1)?.value;
  }

  highestVote(acceptorId: ReplicaId, slot: Slot, below: Ballot): Vote | undefined {
    const votes = this.acceptor(acceptorId).votes.get(slot) ?? [];
    return votes.filter((v) => compareBallots(v.ballot, below) < 0).at(-1);
  }

  hasVoted(acceptorId: ReplicaId, slot: Slot, ballot: Ballot): boolean {
    const votes = this.acceptor(acceptorId).votes.get(slot) ?? [];
    return votes.some((v) => compareBallots(v.ballot, ballot) === 0);
  }

  #onVote(acceptorId: ReplicaId, slot: Slot, { ballot, value }: Vote): void {
    const state = this.acceptor(acceptorId);
    const vote = formatProposal(ballot, slot, value);
    check(
      compareBallots(ballot, state.promised) >= 0,
      () => `P1: replica ${acceptorId} voted below its promise: ${vote}`,
    );
    const proposed = this.#proposed.get(`${formatBallot(ballot)} ${slot}`);
    const wasProposed = proposed !== undefined && sameValue(proposed, value);
    check(
      wasProposed,
      () => `replica ${acceptorId} voted for a value that was never proposed: ${vote}`,
    );
    state.promised = ballot;
    state.votes.set(slot, [...(state.votes.get(slot) ?? []), { ballot, value }]);
    const voters = [...this.#acceptors.keys()].filter((id) => this.hasVoted(id, slot, ballot));
    if (voters.length < this.#quorumSize) return;
    const previous = this.decided.get(slot);
    const agrees = previous === undefined || sameValue(previous, value);
    check(agrees, () => `two values decided in one slot: ${vote} and ${textOf(previous as Value)}`);
    this.decided.set(slot, value);
  }

  #onDecidedThrough(acceptorId: ReplicaId, through: Slot): void {
    const state = this.acceptor(acceptorId);
    for (let slot = state.decidedThrough + 1; slot <= through; slot += 1) {
      const stored = this.stored(acceptorId, slot);
      const hasDecidedValue = stored !== undefined && this.isDecided(slot, stored);
      check(
        hasDecidedValue,
        () => `P11: replica ${acceptorId} wrote decided-through ${through} but lacks slot ${slot}`,
      );
    }
    state.decidedThrough = Math.max(state.decidedThrough, through);
  }

  /** True if a quorum has promised, and its highest earlier vote, if any, is for this value. */
  #isSafe(ballot: Ballot, slot: Slot, value: Value): boolean {
    if (this.decided.has(slot)) return this.isDecided(slot, value);
    const highestVotes = [...this.#acceptors]
      .filter(([, { promised }]) => compareBallots(promised, ballot) >= 0)
      .map(([id]) => this.highestVote(id, slot, ballot));
    const withoutVote = highestVotes.filter((v) => v === undefined).length;
    if (withoutVote >= this.#quorumSize) return true;
    return highestVotes.some((highest) => {
      if (highest === undefined || !sameValue(highest.value, value)) return false;
      const notHigher = highestVotes.filter(
        (v) => v === undefined || compareBallots(v.ballot, highest.ballot) <= 0,
      );
      return notHigher.length >= this.#quorumSize;
    });
  }
}
