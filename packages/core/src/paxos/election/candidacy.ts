/**
 * Runs phase 1 for a ballot. A large promise is fetched in parts, with one 1a and 1b per part.
 * IDs such as (P2) refer to rules in docs/internals/protocol.md.
 */
import { requires } from '@rsl/contracts';
import type { Acceptor } from '../acceptor.ts';
import type { Adoption } from './adoption.ts';
import type { Ballot } from '../ballot.ts';
import type { ReplicaId } from '../membership.ts';
import type { Phase1a, Phase1b } from '../messages.ts';
import type { Outbox } from '../outbox.ts';
import { Phase1 } from './phase1.ts';
import type { Quorum } from '../quorum.ts';
import type { Slot } from '../slot.ts';

export interface CandidacyOptions {
  readonly ballot: Ballot;
  readonly fromSlot: Slot;
  readonly others: readonly ReplicaId[];
  /** Application-defined text, such as this replica's address, that is sent in every 1a. */
  readonly cookie?: string | undefined;
  /** The ballot of a leader that released its lease. Acceptors need not wait out that lease. */
  readonly releasedLeaseBallot: Ballot;
  /** The maximum total size of the values in one 1b. */
  readonly bytesMax: number;
  readonly quorum: Quorum;
  readonly acceptor: Acceptor;
}

export class Candidacy {
  readonly #options: CandidacyOptions;
  readonly #phase1: Phase1;
  #isPromiseDurable = false;
  #hasNewPartFromPeer = false;

  constructor(options: CandidacyOptions, out: Outbox) {
    const { acceptor, ballot, fromSlot, others, quorum } = options;
    this.#options = options;
    this.#phase1 = new Phase1(ballot, quorum, fromSlot);
    acceptor.promiseOwnBallot(this.#create1a(fromSlot), others, out);
  }

  /** True until the candidate's own promise is durable. No 1a is sent before then. */
  get isPersistingPromise(): boolean {
    return !this.#isPromiseDurable;
  }

  /** The peers that were sent a 1a and have not completed their promise. */
  get awaitedPromisers(): readonly ReplicaId[] {
    if (!this.#isPromiseDurable) return [];
    return this.#options.others.filter((id) => this.#phase1.nextSlotOf(id) !== undefined);
  }

  /** Returns true if this 1b completes the sender's promise. Otherwise requests the next part. */
  on1b(from: ReplicaId, message: Phase1b, out: Outbox): boolean {
    const isOwn = from === this.#options.ballot.proposer;
    if (isOwn) this.#isPromiseDurable = true;
    if (!this.#phase1.on1b(from, message)) return false;
    if (!isOwn) this.#hasNewPartFromPeer = true;
    this.#requestNextPart(from, out);
    return this.#phase1.nextSlotOf(from) === undefined;
  }

  /**
   * Requests the missing 1b parts again, which is cheaper than starting over with a new ballot.
   * Returns false and sends nothing if no peer has sent a part since the last call.
   */
  resend1a(out: Outbox): boolean {
    requires(() => !this.isPersistingPromise, 'campaign-7: the promise is durable first (P2)');
    if (!this.#hasNewPartFromPeer) return false;
    this.#hasNewPartFromPeer = false;
    for (const to of this.#options.others) this.#requestNextPart(to, out);
    return true;
  }

  /**
   * Returns the values to propose, or undefined until every slot has a quorum of promises.
   * `dispatchedThrough` is the last slot passed to the local state machine.
   */
  tryAdopt(dispatchedThrough: Slot): Adoption | undefined {
    return this.#phase1.tryAdopt(dispatchedThrough);
  }

  #requestNextPart(to: ReplicaId, out: Outbox): void {
    const nextSlot = this.#phase1.nextSlotOf(to);
    // `persist` writes nothing here. It only delays the 1a until earlier writes are durable.
    if (nextSlot !== undefined) out.persist([], [{ to, message: this.#create1a(nextSlot) }]);
  }

  #create1a(fromSlot: Slot): Phase1a {
    const { ballot, bytesMax, cookie, releasedLeaseBallot } = this.#options;
    return { kind: '1a', ballot, fromSlot, releasedLeaseBallot, bytesMax, cookie };
  }
}
