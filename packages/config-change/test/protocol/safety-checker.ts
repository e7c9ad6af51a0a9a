/** Checks the safety rules of reconfiguration across all replicas of a `TestCluster`. */
import { fingerprintOf, decodeStopValue } from '@rsl/core/internal';
import type { Ballot, Member, Membership, ReplicaId, Slot } from '@rsl/core';
import { memberOf, sameValue, type Value, valueKindOf } from '@rsl/core/protocol';

export function check(condition: boolean, message: () => string): void {
  if (!condition) throw new Error(message());
}

const formatMembers = (members: readonly Member[]): string =>
  members.map(({ id, role, store }) => `${id} ${store} ${role}`).join();

export class SafetyChecker {
  /** The value executed in each slot. */
  readonly values = new Map<Slot, Value>();
  /** Every configuration that any replica has started, by number. */
  readonly configurations = new Map<number, Membership>();
  /** The slot of the stop that each ballot has proposed. */
  readonly #stops = new Map<string, Slot>();

  get highestSlot(): Slot {
    return Math.max(0, ...this.values.keys());
  }

  get newestConfiguration(): Membership {
    const last = this.configurations.get(Math.max(...this.configurations.keys()));
    if (last === undefined) throw new Error('no configuration has been recorded');
    return last;
  }

  /** Each slot has one value (P7), and `membership`, if given, must still apply to it (R8). */
  onExecuted(id: ReplicaId, slot: Slot, value: Value, membership?: Membership): void {
    const existing = this.values.get(slot);
    check(
      existing === undefined || sameValue(existing, value),
      () => `P7: ${id} executed a different value in slot ${slot}`,
    );
    this.values.set(slot, value);
    if (membership === undefined || slot < membership.firstSlot) return;
    const next = this.configurations.get(membership.number + 1);
    const stillApplies = next === undefined || slot < next.firstSlot;
    check(
      stillApplies,
      () => `R8: ${id} executed slot ${slot} in configuration ${membership.number}`,
    );
  }

  /** A configuration is the same on all replicas, and matches the stop that precedes it. */
  onConfiguration(id: ReplicaId, membership: Membership): void {
    const { firstSlot, members, number, previous } = membership;
    const existing = this.configurations.get(number);
    const isSame = existing === undefined || fingerprintOf(existing) === fingerprintOf(membership);
    check(isSame, () => `${id} has a different configuration ${number}`);
    this.configurations.set(number, membership);
    const before = this.configurations.get(number - 1);
    if (before === undefined) return;
    const stop = this.values.get(firstSlot - 1);
    if (stop === undefined) return;
    const isStop = valueKindOf(stop) === 'stop';
    check(isStop, () => `configuration ${number} starts at slot ${firstSlot}, not after a stop`);
    const decided = formatMembers(decodeStopValue(stop).members);
    check(
      decided === formatMembers(members),
      () => `configuration ${number} does not match its stop`,
    );
    const hasRightPrevious = formatMembers(before.members) === formatMembers(previous);
    check(hasRightPrevious, () => `R5: configuration ${number} has the wrong previous members`);
  }

  /** A voter advances only by executing the stop or installing a snapshot that includes it (R2). */
  onConfigurationLeft(
    id: ReplicaId,
    store: string,
    from: Membership,
    to: Membership,
    through: Slot,
  ): void {
    if (memberOf(from, id, store)?.role !== 'voter') return;
    const next = this.configurations.get(from.number + 1) ?? to;
    const hasReachedStop = through >= next.firstSlot - 1;
    check(
      hasReachedStop,
      () => `R2: ${id} left configuration ${from.number} at slot ${through}, before its stop`,
    );
  }

  /** A leader proposes nothing beyond a stop (R9). */
  onProposed(ballot: Ballot, slot: Slot, value: Value): void {
    const name = `${ballot.configuration}.${ballot.round}.${ballot.proposer}`;
    const stop = this.#stops.get(name);
    check(
      stop === undefined || slot <= stop,
      () => `R9: ballot ${name} proposed slot ${slot} past the stop in slot ${stop}`,
    );
    const firstSlot = this.configurations.get(ballot.configuration)?.firstSlot ?? 1;
    if (valueKindOf(value) === 'stop' && slot >= firstSlot) this.#stops.set(name, slot);
  }
}
