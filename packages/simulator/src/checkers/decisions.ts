/**
 * Checks the Paxos safety rules from outside the replicas: a ballot has one value per slot, no
 * member votes below its promise, and once a quorum has voted for a value, no higher ballot
 * proposes a different one. The checker observes proposals and durable votes, so it detects a
 * decision before any replica learns of it. A "stop" is the value that ends a configuration and
 * lists the members of the next one.
 */
import type { Ballot, Member, Membership, Slot } from '@rsl/core';
import { decodeStopValue, Quorum } from '@rsl/core/internal';
import {
  compareBallots,
  emptyMembership,
  encodeMembership,
  formatBallot,
  type LogRecord,
  memberOf,
  sameBallot,
  type Value,
  valueKindOf,
  type Vote,
  zeroBallot,
} from '@rsl/core/protocol';
import { check } from './check.ts';

const canonicalFormOf = (membership: Membership): string =>
  Buffer.from(encodeMembership(membership)).toString('latin1');

/** One ballot's proposal for one slot, and every member whose vote for it was ever durable. */
interface Attempt {
  readonly ballot: Ballot;
  readonly checksum: number;
  readonly voters: Set<number>;
}

interface Decision {
  readonly ballot: Ballot;
  readonly checksum: number;
}

export class DecisionChecker {
  readonly #memberships = new Map<number, Membership>();
  readonly #quorums = new Map<number, Quorum>();
  readonly #attempts = new Map<Slot, readonly Attempt[]>();
  readonly #decisions = new Map<Slot, Decision>();
  readonly #promised = new Map<number, Ballot>();
  /** The slot of the stop that ended each configuration. */
  readonly #stopSlots = new Map<number, Slot>();
  /** Stops in the latest configuration that have at least one vote. */
  #votedStops: { readonly slot: Slot; readonly value: Value }[] = [];

  /** True if the group starts from the state of another group. */
  isRestored = false;
  /** The initial members that have ever stored a configuration. */
  readonly foundersWithGroup = new Set<number>();

  /** Every configuration that is durable on some replica, oldest first. */
  get configurations(): readonly Membership[] {
    return [...this.#memberships.values()];
  }

  /** Allows a different group after all disks were emptied, provided that nothing was decided. */
  forgetUnusedGroup(): void {
    check(this.#decisions.size === 0, () => 'no node has the group, although it decided slots');
    for (const map of [this.#memberships, this.#quorums, this.#attempts, this.#promised])
      map.clear();
    this.foundersWithGroup.clear();
  }

  /** The slot of the state from which the group starts. */
  get #initialSlot(): Slot {
    return (this.#memberships.get(1)?.firstSlot ?? 1) - 1;
  }

  /** The quorum of the configuration that decides `slot`, as far as it is known. */
  quorumAt(slot: Slot): Quorum {
    let number = this.#memberships.size;
    while ((this.#memberships.get(number)?.firstSlot ?? 0) > slot) number -= 1;
    return this.#quorums.get(number) ?? new Quorum(emptyMembership);
  }

  /**
   * The member list of each stop that could still take effect: the stop has a vote, and no other
   * value has been decided in its slot.
   */
  get possibleNextMembers(): readonly (readonly Member[])[] {
    return this.#votedStops
      .filter(
        ({ slot, value }) => (this.decidedChecksumOf(slot) ?? value.checksum) === value.checksum,
      )
      .map(({ value }) => decodeStopValue(value).members);
  }

  /** The highest ballot that the member has ever durably promised or voted in. */
  highestPromiseOf(member: number): Ballot {
    return this.#promised.get(member) ?? zeroBallot;
  }

  /** Returns true if this vote was ever durable. */
  hasVoted(member: number, slot: Slot, ballot: Ballot): boolean {
    const attempt = this.#attempts.get(slot)?.find((a) => sameBallot(a.ballot, ballot));
    return attempt?.voters.has(member) ?? false;
  }

  decidedChecksumOf(slot: Slot): number | undefined {
    return this.#decisions.get(slot)?.checksum;
  }

  onProposed(ballot: Ballot, slot: Slot, checksum: number): void {
    this.#recordAttempt(ballot, slot, checksum);
    const decided = this.#decisions.get(slot);
    if (decided === undefined || compareBallots(ballot, decided.ballot) < 0) return;
    check(decided.checksum === checksum, () => {
      const decision = `slot ${slot} was decided in ballot ${formatBallot(decided.ballot)}`;
      return `${decision}, but ballot ${formatBallot(ballot)} proposed a different value`;
    });
  }

  onPersisted(member: number, record: LogRecord): void {
    switch (record.kind) {
      case 'promise':
        return this.#onPromise(member, record.ballot);
      case 'vote':
        this.#onPromise(member, record.vote.ballot);
        return this.#onVote(member, record.slot, record.vote);
      case 'decided':
        return this.#checkDecided(record.slot, record.value.checksum, `replica ${member} learned`);
      case 'configuration':
        return this.#onConfiguration(member, record.membership);
      case 'decided-through':
        check(this.#decisions.has(record.slot) || record.slot === this.#initialSlot, () => {
          return `replica ${member} marked undecided slot ${record.slot} as decided`;
        });
        return;
      default:
    }
  }

  onExecuted(replica: number, slot: Slot, checksum: number): void {
    this.#checkDecided(slot, checksum, `replica ${replica} executed`);
  }

  /** Configurations must be numbered in order, follow a decided slot, and match on all replicas. */
  #onConfiguration(member: number, membership: Membership): void {
    const { firstSlot, number } = membership;
    const { group } = this.#memberships.get(1) ?? membership;
    check(membership.group === group, () => {
      return `replica ${member} is in a second group, ${membership.group}, besides ${group}`;
    });
    const existing = this.#memberships.get(number);
    const isSame =
      existing === undefined || canonicalFormOf(existing) === canonicalFormOf(membership);
    check(isSame, () => `replica ${member} has a different configuration ${number}`);
    if (existing !== undefined) return;
    check(this.#memberships.size === number - 1, () => `configuration ${number} is out of order`);
    check(number === 1 || this.#decisions.has(firstSlot - 1), () => {
      return `configuration ${number} starts after slot ${firstSlot - 1}, which is not decided`;
    });
    check(this.isRestored === (membership.initialState !== undefined), () => {
      return `configuration ${number} ${this.isRestored ? 'lacks' : 'has'} an initial state`;
    });
    this.#memberships.set(number, membership);
    this.#quorums.set(number, new Quorum(membership));
    this.#votedStops = [];
  }

  /** Call after a replica has stored a configuration. `store` is the ID of its log. */
  onGroupStored(id: number, store: string | undefined): void {
    const initial = this.#memberships.get(1);
    if (initial && memberOf(initial, id, store ?? '')) this.foundersWithGroup.add(id);
  }

  /** A snapshot of `slot` must contain the configuration that is in effect at `slot + 1`. */
  checkSnapshotMembership(replica: number, slot: Slot, { number }: Membership): void {
    if (this.isRestored && number === emptyMembership.number) return; // The initial state.
    const expected = 1 + [...this.#stopSlots.values()].filter((end) => end <= slot).length;
    check(number === expected, () => {
      return `snapshot ${slot} of replica ${replica} has configuration ${number}, not ${expected}`;
    });
  }

  /**
   * Checks that a replica that promised or voted is a voter in the ballot's configuration. Both its
   * replica ID and `store`, the ID of its log, must match the member's entry.
   */
  checkIsVoter(member: number, store: string | undefined, { configuration }: Ballot): void {
    const membership = this.#memberships.get(configuration);
    const entry = membership && memberOf(membership, member, store ?? '');
    check(entry?.role === 'voter', () => {
      return `non-voter ${member} promised or voted in configuration ${configuration}`;
    });
  }

  #onPromise(member: number, ballot: Ballot): void {
    const promised = this.highestPromiseOf(member);
    check(compareBallots(ballot, promised) >= 0, () => {
      const [current, previous] = [formatBallot(ballot), formatBallot(promised)];
      return `member ${member} promised or voted in ballot ${current} after ${previous}`;
    });
    this.#promised.set(member, ballot);
  }

  #onVote(member: number, slot: Slot, { ballot, value }: Vote): void {
    const { checksum } = value;
    const attempt = this.#recordAttempt(ballot, slot, checksum);
    attempt.voters.add(member);
    const isLatest = ballot.configuration === this.#memberships.size;
    if (isLatest && valueKindOf(value) === 'stop') this.#votedStops.push({ slot, value });
    if (this.#quorums.get(ballot.configuration)?.isMetBy(attempt.voters) !== true) return;
    if (slot > (this.#stopSlots.get(ballot.configuration) ?? Infinity)) return;
    const decided = this.#decisions.get(slot);
    check(decided === undefined || decided.checksum === checksum, () => {
      return `a second value was decided for slot ${slot}, in ballot ${formatBallot(ballot)}`;
    });
    if (decided !== undefined) return;
    this.#decisions.set(slot, { ballot, checksum });
    if (valueKindOf(value) === 'stop') this.#onStop(slot, ballot.configuration);
    // Check the proposals that higher ballots made before this decision became known.
    for (const other of this.#attempts.get(slot) ?? []) {
      if (compareBallots(other.ballot, ballot) > 0)
        this.onProposed(other.ballot, slot, other.checksum);
    }
  }

  /**
   * Records a decided stop. If the stop is in slot 10, slot 11 belongs to the next configuration. A
   * value that the old configuration accepted in slot 11 does not count as decided.
   */
  #onStop(slot: Slot, configuration: number): void {
    this.#stopSlots.set(configuration, slot);
    for (const [laterSlot, { ballot }] of this.#decisions) {
      if (laterSlot > slot && ballot.configuration === configuration)
        this.#decisions.delete(laterSlot);
    }
  }

  #recordAttempt(ballot: Ballot, slot: Slot, checksum: number): Attempt {
    const attempts = this.#attempts.get(slot) ?? [];
    const existing = attempts.find((a) => sameBallot(a.ballot, ballot));
    const attempt = existing ?? { ballot, checksum, voters: new Set() };
    if (existing === undefined) this.#attempts.set(slot, attempts.concat(attempt));
    check(attempt.checksum === checksum, () => {
      return `ballot ${formatBallot(ballot)} has two values for slot ${slot}`;
    });
    return attempt;
  }

  #checkDecided(slot: Slot, checksum: number, action: string): void {
    const decided = this.#decisions.get(slot);
    check(decided !== undefined, () => `${action} slot ${slot} without a quorum of votes`);
    check(decided?.checksum === checksum, () => `${action} the wrong value in slot ${slot}`);
  }
}
