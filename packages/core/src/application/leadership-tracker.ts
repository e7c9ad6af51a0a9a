/**
 * Emits the leadership events, and aborts an AbortSignal when this replica stops leading.
 * IDs such as (P2) refer to rules in docs/internals/protocol.md.
 */
import { requires } from '@rsl/contracts';
import type { Leadership } from '../api/api.ts';
import type { LeadershipListener } from '../boundary.ts';
import type { EmitEvent } from '../api/events.ts';
import { type Ballot, compareBallots, sameBallot, zeroBallot } from '../paxos/ballot.ts';

const hex = (value: number, digits: number): string => value.toString(16).padStart(digits, '0');

/**
 * Formats a ballot as a fencing token. The fixed width makes string order match ballot order.
 * Ballots start over in a group that is restored from a backup, so the token begins with the slot
 * of the group's initial state, which is higher than that of the group that saved the backup.
 */
export const fencingTokenOf = ({ configuration, round, proposer }: Ballot, initialSlot = 0) =>
  hex(initialSlot, 14) + `${hex(configuration, 8)}${hex(round, 8)}${hex(proposer, 4)}`;

export class LeadershipTracker implements LeadershipListener {
  readonly #emit: EmitEvent;
  #current: Leadership | undefined;
  #controller: AbortController | undefined;
  /** The ballot of the latest leadership. Updated only if run-time assertions are enabled. */
  #lastBallot: Ballot = zeroBallot;

  constructor(emit: EmitEvent) {
    this.#emit = emit;
  }

  begin(ballot: Ballot, initialSlot = 0): void {
    requires(() => this.#current === undefined, 'leadership-1: leaderships do not overlap');
    requires(
      () => compareBallots(ballot, this.#lastBallot) > 0,
      'leadership-2: each leadership has a higher ballot and fencing token (P2)',
    );
    if (CONTRACTS) this.#lastBallot = ballot;
    this.#controller = new AbortController();
    this.#current = {
      ballot,
      fencingToken: fencingTokenOf(ballot, initialSlot),
      signal: this.#controller.signal,
    };
    this.#emit('leading', this.#current);
  }

  /** Emits `recovered`: this leader has executed every slot inherited from earlier leaders. */
  markRecovered(ballot: Ballot): void {
    const current = this.#current;
    requires(
      () => current !== undefined && sameBallot(current.ballot, ballot),
      'leadership-3: recovery is for the current ballot (Q1)',
    );
    if (current !== undefined) this.#emit('recovered', current);
  }

  /** Ends the leadership. The signal aborts synchronously, before any event reports the change. */
  end(): void {
    const controller = this.#controller;
    this.#current = undefined;
    this.#controller = undefined;
    controller?.abort();
  }
}
