/**
 * The safety properties, and the decided log as an observer of all disks would compute it. This
 * file has its own ballot order and quorum size, so that a bug in the real ones cannot hide.
 */
import type { Ballot, Membership, Slot } from '@rsl/core';
import { decodeStopValue } from '@rsl/core/internal';
import { type Value, valueKindOf } from '@rsl/core/protocol';
import { type Claim, describe, type Fact } from './events.ts';

export const invariants = {
  agreement: 'a slot has one decided value, and every replica uses that value',
  stability: 'no later ballot proposes another value in a decided slot',
  quorum: 'a replica treats a slot as decided only once its value is durable on a quorum',
  validity: 'a decided value was proposed, and a command is decided in at most one slot',
  uniqueness: 'a ballot has one value per slot',
  durability: 'a promise or a configuration is durable before a message reveals it',
  promise: 'a replica never votes below a promise that it has made',
  order: 'a replica executes each slot once, in order, and can do so again after a restart',
  configuration: 'a replica uses only configurations that follow from the decided log',
  read: 'a read sees every slot that any replica had executed when the read began',
  violation: 'the protocol reports no violation',
  contract: 'the contracts in the code hold',
  exception: 'the code does not throw',
} as const;

export type Invariant = keyof typeof invariants;

export class Violation extends Error {
  override readonly name = 'Violation';
  readonly invariant: Invariant;

  constructor(invariant: Invariant, detail: string, options?: ErrorOptions) {
    super(`${invariant}: ${detail}`, options);
    this.invariant = invariant;
  }

  /** Classifies anything that a replica has thrown. */
  static from(cause: unknown): Violation {
    if (cause instanceof Violation) return cause;
    const isContract = (cause as { code?: unknown }).code === 'RSL_CONTRACT_VIOLATION';
    const detail = cause instanceof Error ? cause.message : String(cause);
    return new Violation(isContract ? 'contract' : 'exception', detail, { cause });
  }
}

export const isBelow = (a: Ballot, b: Ballot): boolean =>
  (a.configuration - b.configuration || a.round - b.round || a.proposer - b.proposer) < 0;

export const isSameBallot = (a: Ballot, b: Ballot): boolean => !isBelow(a, b) && !isBelow(b, a);

type Configuration = Pick<Membership, 'number' | 'firstSlot' | 'members'>;

const summarize = ({ number, firstSlot, members }: Configuration): string =>
  `configuration ${number} from slot ${firstSlot} with ${describe(members.map(({ id }) => id))}`;

/** The values that a quorum has durably voted for in one ballot, up to the first gap. */
export class DecidedLog {
  /** Set if the facts alone violate an invariant. */
  readonly violation: Violation | undefined;
  readonly #values: Value[] = [];
  readonly #configurations: Configuration[];

  constructor(first: Membership, facts: readonly Fact[]) {
    this.#configurations = [first];
    const sorted = facts.toSorted((a, b) => (a.text < b.text ? -1 : 1));
    this.violation = findSecondValue(sorted) ?? this.#decideSlots(sorted);
  }

  get length(): number {
    return this.#values.length;
  }

  /** Returns the invariant that `claim` violates, if any. */
  check(claim: Claim): Violation | undefined {
    if (claim.kind === 'configuration') {
      const known = this.#configurations[claim.membership.number - 1];
      const expected = known === undefined ? 'no such configuration' : summarize(known);
      const actual = summarize(claim.membership);
      if (actual === expected) return undefined;
      return new Violation('configuration', `${claim.text} ${actual}, but the log has ${expected}`);
    }
    const decided = this.#values[claim.slot - 1];
    if (decided === undefined)
      return new Violation('quorum', `${claim.text}, but no value is durable on a quorum`);
    if (claim.value === undefined || claim.value.checksum === decided.checksum) return undefined;
    return new Violation('agreement', `${claim.text}, but ${describe(decided)} is decided`);
  }

  #decideSlots(facts: readonly Fact[]): Violation | undefined {
    for (let slot: Slot = 1; ; slot += 1) {
      const { members, number } = this.#configurations.at(-1) as Configuration;
      const inSlot = facts.filter((f) => f.slot === slot && f.ballot.configuration === number);
      const voters = members.filter(({ role }) => role === 'voter');
      const countVotes = ({ ballot }: Fact): number =>
        voters.filter(({ id }) =>
          inSlot.some((vote) => vote.voter === id && isSameBallot(vote.ballot, ballot)),
        ).length;
      const chosen = inSlot.filter((fact) => 2 * countVotes(fact) > voters.length);
      const first = chosen.find((a) => chosen.every((b) => !isBelow(b.ballot, a.ballot)));
      if (first === undefined) return undefined;
      const violation = this.#checkDecision(first, chosen, inSlot);
      if (violation !== undefined) return violation;
      this.#values.push(first.value);
      if (valueKindOf(first.value) !== 'stop') continue;
      const next = decodeStopValue(first.value).members;
      this.#configurations.push({ number: number + 1, firstSlot: slot + 1, members: next });
    }
  }

  #checkDecision(first: Fact, chosen: Fact[], inSlot: Fact[]): Violation | undefined {
    const { ballot, slot, value } = first;
    const decision = `${describe(value)} is decided in slot ${slot} in ballot ${describe(ballot)}`;
    const differs = (fact: Fact): boolean => fact.value.checksum !== value.checksum;
    const second = chosen.find(differs);
    if (second !== undefined)
      return new Violation('agreement', `${decision}, and so is ${describe(second.value)}`);
    const later = inSlot.find((fact) => differs(fact) && isBelow(ballot, fact.ballot));
    if (later !== undefined) return new Violation('stability', `${decision}, but ${later.text}`);
    if (valueKindOf(value) !== 'batch') return undefined;
    if (!inSlot.some((fact) => fact.voter === undefined && !differs(fact)))
      return new Violation('validity', `${decision}, but no leader proposed it there`);
    if (this.#values.some(({ checksum }) => checksum === value.checksum))
      return new Violation('validity', `${decision}, and also in an earlier slot`);
    return undefined;
  }
}

function findSecondValue(facts: readonly Fact[]): Violation | undefined {
  for (const a of facts) {
    const b = facts.find(
      ({ ballot, slot, value }) =>
        slot === a.slot && isSameBallot(ballot, a.ballot) && value.checksum !== a.value.checksum,
    );
    if (b !== undefined) return new Violation('uniqueness', `${a.text}, and ${b.text}`);
  }
  return undefined;
}
