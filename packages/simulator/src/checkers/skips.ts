/**
 * Checks that no slot is finished on one replica and skipped on another. There is no exception for
 * overrides, because the simulated operator gives up only members that never finish the slot.
 */
import type { ReplicaId, Slot } from '@rsl/core';
import { check } from './check.ts';
import type { OutcomeChecker } from './outcomes.ts';

/** What the `fatalSlot` fault aims to reach. A *fatal* slot ends the processes that attempt it. */
export const skipSituations = {
  fatalForAll: 'a slot is fatal for all members',
  fatalForSome: 'a slot is fatal for some members, and another finishes it',
  fatalInReplay: 'a slot is fatal for a member that has finished it before',
  deathsWithoutMarker: 'a process ends in a slot before the watchdog has marked it',
  markersLost: 'a power failure has undone the marker of a slot',
  stuckMembers: 'a member waits before a slot',
  stuckMembersResumed: 'a member that waited finishes the slot without a restart',
  refusedAsFinished: 'the skip of a slot that is not fatal is refused, because it has finished',
  refusedAsFinishedByOne: 'the skip of a fatal slot is refused, because a member has finished it',
  refusedAsInNoLog: 'the skip of a slot that is in no log is refused',
  refusedAsUnproven: 'a skip ends with the advice to use an override',
  agreedInFlight: 'a slot that is in flight in a healthy group is skipped',
  askedDuringChange: 'a skip is requested for a slot that a membership change has overtaken',
  abandoned: 'the operator abandons a skip',
  crashesAfterRequest: 'a member crashes between the request and its record',
  crashesAfterRecord: 'a member crashes between its record and the agreement',
  crashesAfterAgreement: 'a member crashes just after it has stored the agreement',
  partitions: 'a member is cut off at a step of a skip',
  recordsWithdrawn: 'a member withdraws its record',
  agreedByCommand: '`rsl skip` succeeds without an override',
  agreedByOption: 'the `skip` option succeeds without an override',
  agreedByOverride: 'a skip succeeds with an override',
  agreedWithObserver: 'a skip succeeds in a group that has an observer',
  learnedByEmptyDisk: 'a replica skips a slot that was agreed before its log was created',
  callsSkipped: 'a call fails with RSL_SLOT_SKIPPED',
} as const;

export type SkipSituation = keyof typeof skipSituations;

export class SkipChecker {
  readonly #outcomes: OutcomeChecker;
  readonly #finishers = new Map<Slot, Set<ReplicaId>>();
  /** The first replica that has skipped each slot, or stored that it will. */
  readonly #skippers = new Map<Slot, ReplicaId>();
  readonly counts: Partial<Record<SkipSituation, number>> = {};

  constructor(outcomes: OutcomeChecker) {
    this.#outcomes = outcomes;
  }

  count(situation: SkipSituation): void {
    this.counts[situation] = (this.counts[situation] ?? 0) + 1;
  }

  /** Empty for a slot without a batch, whose skip changes nothing. */
  finishersOf(slot: Slot): ReplicaId[] {
    return [...(this.#finishers.get(slot) ?? [])];
  }

  isSkipped(slot: Slot): boolean {
    return this.#skippers.has(slot);
  }

  onFinished(id: ReplicaId, slot: Slot): void {
    check(!this.isSkipped(slot), () => {
      return `replica ${id} finished slot ${slot}, which replica ${this.#skippers.get(slot)} skips`;
    });
    this.#finishers.set(slot, (this.#finishers.get(slot) ?? new Set<ReplicaId>()).add(id));
  }

  onSkipped(id: ReplicaId, slot: Slot, commandIds: readonly number[] = []): void {
    const [finisher] = this.finishersOf(slot);
    check(finisher === undefined, () => {
      return `replica ${id} skips slot ${slot}, which replica ${finisher} has finished`;
    });
    if (!this.isSkipped(slot)) this.#skippers.set(slot, id);
    for (const commandId of commandIds) this.#outcomes.onSkipped(commandId);
  }
}
