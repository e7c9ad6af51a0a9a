import {
  type Ballot,
  fingerprintOf,
  valueKindOf,
  type Member,
  type Membership,
  memberOf,
  type ReplicaId,
  readStop,
  sameValue,
  type Slot,
  type Value,
} from '@rsl/core/protocol';

export function check(holds: boolean, why: () => string): void {
  if (!holds) throw new Error(why());
}

const namesOf = (members: readonly Member[]): string =>
  members.map(({ id, role, store }) => `${id} ${store} ${role}`).join();

/** Sees whatever any replica does, and knows what none of them may ever do. */
export class SafetyChecker {
  /** What was executed in each slot, by whoever came first. */
  readonly values = new Map<Slot, Value>();
  /** Every configuration that anybody was ever in, by its number. */
  readonly configurations = new Map<number, Membership>();
  /** The slot of the stop that each ballot has proposed. */
  readonly #stops = new Map<string, Slot>();

  get highestSlot(): Slot {
    return Math.max(0, ...this.values.keys());
  }

  get newestConfiguration(): Membership {
    const last = this.configurations.get(Math.max(...this.configurations.keys()));
    if (last === undefined) throw new Error('there is no configuration');
    return last;
  }

  /** One value in a slot (P7); the configuration is the one that governs it (R8), if it is said. */
  onExecuted(id: ReplicaId, slot: Slot, value: Value, membership?: Membership): void {
    const known = this.values.get(slot);
    check(known === undefined || sameValue(known, value), () => `P7: ${id} differs in ${slot}`);
    this.values.set(slot, value);
    if (membership === undefined || slot < membership.firstSlot) return;
    const next = this.configurations.get(membership.number + 1);
    const governs = next === undefined || slot < next.firstSlot;
    check(governs, () => `R8: ${id} executes ${slot} in configuration ${membership.number}`);
  }

  /** It is the same everywhere, and what the stop before it has decided. */
  onConfiguration(id: ReplicaId, membership: Membership): void {
    const { firstSlot, members, number, previous } = membership;
    const known = this.configurations.get(number);
    const isSame = known === undefined || fingerprintOf(known) === fingerprintOf(membership);
    check(isSame, () => `${id} is in another configuration ${number}`);
    this.configurations.set(number, membership);
    const before = this.configurations.get(number - 1);
    if (before === undefined) return;
    const stop = this.values.get(firstSlot - 1);
    if (stop === undefined) return;
    const isStop = valueKindOf(stop) === 'stop';
    check(isStop, () => `configuration ${number} begins at ${firstSlot}, behind no stop`);
    const decided = namesOf(readStop(stop, 255).members);
    check(decided === namesOf(members), () => `${number} is not what its stop says`);
    const isKnown = namesOf(before.members) === namesOf(previous);
    check(isKnown, () => `R5: ${number} does not know who has what came before`);
  }

  /** Whoever votes leaves by the stop, released here or reflected by a state (R2). */
  onConfigurationLeft(
    id: ReplicaId,
    store: string,
    from: Membership,
    to: Membership,
    through: Slot,
  ): void {
    if (memberOf(from, id, store)?.role !== 'voter') return;
    const next = this.configurations.get(from.number + 1) ?? to;
    const hasLeft = through >= next.firstSlot - 1;
    check(hasLeft, () => `R2: ${id} leaves ${from.number} at ${through}, before its stop`);
  }

  /** A leader proposes nothing beyond a stop (R9). */
  onProposed(ballot: Ballot, slot: Slot, value: Value): void {
    const name = `${ballot.configuration}.${ballot.round}.${ballot.proposer}`;
    const stop = this.#stops.get(name);
    check(stop === undefined || slot <= stop, () => `R9: ${name} proposes ${slot} past ${stop}`);
    const begins = this.configurations.get(ballot.configuration)?.firstSlot ?? 1;
    if (valueKindOf(value) === 'stop' && slot >= begins) this.#stops.set(name, slot);
  }
}
