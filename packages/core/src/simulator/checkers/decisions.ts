import { encodeMembership, readStop } from '../../codec/membership-codec.ts';
import {
  type Ballot,
  compareBallots,
  formatBallot,
  sameBallot,
  zeroBallot,
} from '../../paxos/ballot.ts';
import type { LogRecord } from '../../paxos/log-record.ts';
import { type Member, type Membership, memberOf } from '../../paxos/membership.ts';
import { Quorum } from '../../paxos/quorum.ts';
import { valueKindOf, type Value } from '../../paxos/value.ts';
import type { Vote } from '../../paxos/vote.ts';
import type { Slot } from '../../paxos/slot.ts';
import { check } from './check.ts';

/** Equal for equal ones, whoever put them together. */
const textOf = (membership: Membership): string =>
  Buffer.from(encodeMembership(membership)).toString('latin1');

/** All votes of one ballot for one slot that were ever durable, and what was proposed. */
interface Attempt {
  readonly ballot: Ballot;
  /** The value's checksum: of a proposal that was seen, or of a vote. */
  readonly checksum: number;
  readonly voters: Set<number>;
}

interface Decision {
  readonly ballot: Ballot;
  readonly checksum: number;
}

/**
 * Paxos itself, watched from outside: what is proposed on the wire and what is durable on the media
 * is enough to know what is decided, before any replica knows. A ballot has one value for a slot
 * (P3); a vote is not below a promise (P1); once a quorum has voted for a value, every higher
 * ballot proposes that value or none (P4, P5).
 */
export class DecisionChecker {
  readonly #memberships = new Map<number, Membership>();
  readonly #quorums = new Map<number, Quorum>();
  readonly #attempts = new Map<Slot, readonly Attempt[]>();
  readonly #decided = new Map<Slot, Decision>();
  readonly #promised = new Map<number, Ballot>();
  /** The slot of the stop that ended each configuration. */
  readonly #ends = new Map<number, Slot>();
  /** Stops of the newest configuration that somebody has voted for. */
  #stops: { readonly slot: Slot; readonly value: Value }[] = [];

  /** How many slots are known to be decided. */
  get decidedCount(): number {
    return this.#decided.size;
  }

  /** All that are durable anywhere, the newest last. */
  get configurations(): readonly Membership[] {
    return [...this.#memberships.values()];
  }

  /** Who may be the next members: a leader finishes a stop that it finds, however late (P4). */
  get possibleNextMembers(): readonly (readonly Member[])[] {
    return this.#stops
      .filter(({ slot, value }) => (this.checksumOf(slot) ?? value.checksum) === value.checksum)
      .map(({ value }) => readStop(value, Infinity).members);
  }

  /** The highest promise that was ever durable at this member, by word or by vote. */
  highestPromiseOf(member: number): Ballot {
    return this.#promised.get(member) ?? zeroBallot;
  }

  /** Whether such a vote of this member was ever durable. */
  hasVoted(member: number, slot: Slot, ballot: Ballot): boolean {
    const attempt = this.#attempts.get(slot)?.find((each) => sameBallot(each.ballot, ballot));
    return attempt?.voters.has(member) ?? false;
  }

  checksumOf(slot: Slot): number | undefined {
    return this.#decided.get(slot)?.checksum;
  }

  /** This value was proposed for this slot. */
  onProposed(ballot: Ballot, slot: Slot, checksum: number): void {
    this.#attempt(ballot, slot, checksum);
    const decided = this.#decided.get(slot);
    if (decided === undefined || compareBallots(ballot, decided.ballot) < 0) return;
    check(decided.checksum === checksum, () => {
      const where = `slot ${slot} was decided in ballot ${formatBallot(decided.ballot)}`;
      return `${where}, and ballot ${formatBallot(ballot)} proposes another value (P4)`;
    });
  }

  /** This record has become durable at this member. */
  onPersisted(member: number, record: LogRecord): void {
    switch (record.kind) {
      case 'promise':
        return this.#onPromise(member, record.ballot);
      case 'vote':
        this.#onPromise(member, record.vote.ballot);
        return this.#onVote(member, record.slot, record.vote);
      case 'decided':
        return this.#mustBe(record.slot, record.value.checksum, `${member} has learned`);
      case 'configuration':
        return this.#onConfiguration(member, record.membership);
      case 'decided-through':
        check(this.#decided.has(record.slot) || record.slot === 0, () => {
          return `${member} says that slot ${record.slot} is decided, and it is not (P11)`;
        });
        return;
      default:
    }
  }

  /** A replica executes this batch: it must have been decided, durably (P5). */
  onExecuted(replica: number, slot: Slot, checksum: number): void {
    this.#mustBe(slot, checksum, `replica ${replica} executes`);
  }

  /** Each follows the one before, behind its stop, and is the same everywhere. */
  #onConfiguration(member: number, membership: Membership): void {
    const { firstSlot, number } = membership;
    const known = this.#memberships.get(number);
    const isSame = known === undefined || textOf(known) === textOf(membership);
    check(isSame, () => `replica ${member} knows another configuration ${number} (R2)`);
    if (known !== undefined) return;
    check(this.#memberships.size === number - 1, () => `configuration ${number} follows none`);
    check(number === 1 || this.#decided.has(firstSlot - 1), () => {
      return `configuration ${number} begins behind slot ${firstSlot - 1}, which is not decided`;
    });
    this.#memberships.set(number, membership);
    this.#quorums.set(number, new Quorum(membership));
    this.#stops = [];
  }

  /** A snapshot has the configuration that governs the slot behind it (R8). */
  checkSnapshotMembership(replica: number, slot: Slot, { number }: Membership): void {
    const wanted = 1 + [...this.#ends.values()].filter((end) => end <= slot).length;
    check(number === wanted, () => {
      return `replica ${replica} saves slot ${slot} in configuration ${number}, not ${wanted} (R8)`;
    });
  }

  /** Only a store that the ballot's configuration names promises and votes (S2). */
  checkVoter(member: number, store: string | undefined, { configuration }: Ballot): void {
    const membership = this.#memberships.get(configuration);
    const of = membership && memberOf(membership, member, store ?? '');
    check(of?.role === 'voter', () => {
      return `replica ${member} promises or votes in configuration ${configuration}: no voter (S2)`;
    });
  }

  #onPromise(member: number, ballot: Ballot): void {
    const promised = this.highestPromiseOf(member);
    check(compareBallots(ballot, promised) >= 0, () => {
      const [now, before] = [formatBallot(ballot), formatBallot(promised)];
      return `member ${member} promises or votes in ballot ${now} after ${before} (P1)`;
    });
    this.#promised.set(member, ballot);
  }

  #onVote(member: number, slot: Slot, { ballot, value }: Vote): void {
    const { checksum } = value;
    const attempt = this.#attempt(ballot, slot, checksum);
    attempt.voters.add(member);
    const isOpen = ballot.configuration === this.#memberships.size;
    if (isOpen && valueKindOf(value) === 'stop') this.#stops.push({ slot, value });
    if (this.#quorums.get(ballot.configuration)?.isMetBy(attempt.voters) !== true) return;
    if (slot > (this.#ends.get(ballot.configuration) ?? Infinity)) return;
    const decided = this.#decided.get(slot);
    check(decided === undefined || decided.checksum === checksum, () => {
      return `two values are decided for slot ${slot}, one in ballot ${formatBallot(ballot)}`;
    });
    if (decided !== undefined) return;
    this.#decided.set(slot, { ballot, checksum });
    if (valueKindOf(value) === 'stop') this.#onStop(slot, ballot.configuration);
    for (const other of this.#attempts.get(slot) ?? []) {
      if (compareBallots(other.ballot, ballot) > 0)
        this.onProposed(other.ballot, slot, other.checksum);
    }
  }

  /**
   * What came behind it in its configuration is void, though a quorum may have voted for it: an
   * earlier slot was missing there, and nobody counts past a gap (P6, R9).
   */
  #onStop(slot: Slot, configuration: number): void {
    this.#ends.set(configuration, slot);
    for (const [later, { ballot }] of this.#decided) {
      if (later > slot && ballot.configuration === configuration) this.#decided.delete(later);
    }
  }

  #attempt(ballot: Ballot, slot: Slot, checksum: number): Attempt {
    const attempts = this.#attempts.get(slot) ?? [];
    const known = attempts.find((each) => sameBallot(each.ballot, ballot));
    const attempt = known ?? { ballot, checksum, voters: new Set() };
    if (known === undefined) this.#attempts.set(slot, attempts.concat(attempt));
    check(
      attempt.checksum === checksum,
      () => `two values for slot ${slot} in ballot ${formatBallot(ballot)} (P3)`,
    );
    return attempt;
  }

  #mustBe(slot: Slot, checksum: number, who: string): void {
    const decided = this.#decided.get(slot);
    check(decided !== undefined, () => `${who} slot ${slot}, which no quorum has voted for (P5)`);
    check(decided?.checksum === checksum, () => `${who} another value than was decided in ${slot}`);
  }
}
