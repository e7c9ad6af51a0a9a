/**
 * Checks the attempts to run side effects. Each effect has a *label* that is unique within the run.
 * An effect leaves the backlog only through a completion, which `TopicMachine` checks. Since a
 * completion needs a successful attempt, every effect has run once the backlog is empty.
 */
import type { ReplicaId } from '@rsl/core';
import { check } from './check.ts';

export class EffectChecker {
  readonly #recorded = new Set<number>();
  readonly #succeeded = new Set<number>();
  /** For each completed effect, how many others were completed before it. */
  readonly #completionOrder = new Map<number, number>();
  #idsByLabel = new Map<number, string>();
  #labelsById = new Map<string, number>();

  /** The number of effects whose completion some replica has executed. */
  get completedCount(): number {
    return this.#completionOrder.size;
  }

  get pendingCount(): number {
    return this.#recorded.size - this.completedCount;
  }

  /** An effect keeps its ID in a group that is restored from a backup. */
  inherit(predecessor: EffectChecker): void {
    this.#idsByLabel = predecessor.#idsByLabel;
    this.#labelsById = predecessor.#labelsById;
  }

  onRecorded(label: number): void {
    this.#recorded.add(label);
  }

  /** `completedBefore` is the value of `completedCount` when the attempt's read barrier began. */
  onAttempt(replica: ReplicaId, label: number, id: string, completedBefore: number): void {
    const attempt = `replica ${replica} ran effect ${label} with the ID ${id}`;
    check(this.#recorded.has(label), () => `${attempt}, but no command has recorded it`);
    const wasCompleted = (this.#completionOrder.get(label) ?? Infinity) < completedBefore;
    check(!wasCompleted, () => `${attempt} after its completion`);
    const [firstId, owner] = [this.#idsByLabel.get(label) ?? id, this.#labelsById.get(id) ?? label];
    check(firstId === id, () => `${attempt}, but its ID was ${firstId} before`);
    check(owner === label, () => `${attempt}, which is also that of effect ${owner}`);
    this.#idsByLabel.set(label, id);
    this.#labelsById.set(id, label);
  }

  onSucceeded(label: number): void {
    this.#succeeded.add(label);
  }

  onCompleted(label: number): void {
    check(this.#succeeded.has(label), () => {
      return `effect ${label} was completed, but no attempt to run it has succeeded`;
    });
    if (!this.#completionOrder.has(label)) this.#completionOrder.set(label, this.completedCount);
  }
}
