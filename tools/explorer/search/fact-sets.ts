/** Sets of proposals and durable votes. Equal sets are one object, which is checked once. */
import type { Membership } from '@rsl/core';
import type { Claim, Fact } from '../model/events.ts';
import { DecidedLog, Violation } from '../model/invariants.ts';
import type { Outputs } from './local-graph.ts';

export interface FactSet {
  readonly number: number;
  readonly facts: readonly number[];
  readonly log: DecidedLog;
  /** Remembered results, by output number. */
  readonly withFact: (FactSet | undefined)[];
  readonly supportsClaim: (boolean | undefined)[];
}

export class FactSets {
  /** The length of the longest decided log so far. */
  decidedSlotsMax = 0;
  readonly #membership: Membership;
  readonly #outputs: Outputs;
  readonly #byKey = new Map<string, FactSet>();

  constructor(membership: Membership, outputs: Outputs) {
    this.#membership = membership;
    this.#outputs = outputs;
  }

  of(numbers: readonly number[]): FactSet {
    const facts = [...new Set(numbers)].sort((a, b) => a - b);
    let set = this.#byKey.get(facts.join());
    if (set !== undefined) return set;
    const items = facts.map((fact) => this.#outputs.at(fact) as Fact);
    const log = new DecidedLog(this.#membership, items);
    this.decidedSlotsMax = Math.max(this.decidedSlotsMax, log.length);
    set = { number: this.#byKey.size, facts, log, withFact: [], supportsClaim: [] };
    this.#byKey.set(facts.join(), set);
    return set;
  }

  add(set: FactSet, fact: number): FactSet {
    return (set.withFact[fact] ??= this.of([...set.facts, fact]));
  }

  /** `claim` may also be the number of a violation, which no facts support. */
  supports(set: FactSet, claim: number): boolean {
    const item = this.#outputs.at(claim);
    return (set.supportsClaim[claim] ??=
      !(item instanceof Violation) && set.log.check(item as Claim) === undefined);
  }
}
