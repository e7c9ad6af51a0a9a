/**
 * Checks the attempts to run side effects. Each effect has a *label* that is unique within the run.
 * An effect is removed only by a report of its success or by an operator, which `TopicMachine`
 * checks. So no effect has been lost once none is pending.
 */
import type { ReplicaId } from '@rsl/core';
import type { EffectContext } from '@rsl/machine';
import { check } from './check.ts';

/** The times are values of `EffectChecker.time`. */
interface History {
  readonly attempts: { readonly attempt: number; readonly time: number }[];
  /** Identifies the periods of leadership that began to run the effect alone, and saw no end. */
  readonly soloLeaderships: Set<object>;
  /** The last attempt that a leader gave up because it was deposed, which clears the effect. */
  abandonedAttempt?: number;
  hasSucceeded?: boolean;
  wasSetAside?: boolean;
  removalTime?: number;
}

export class EffectChecker {
  readonly #histories = new Map<number, History>();
  #inherited: ReadonlyMap<number, History> = new Map();
  #idsByLabel = new Map<number, string>();
  #labelsById = new Map<string, number>();
  /** Advances with each attempt and removal. */
  time = 0;
  pendingCount = 0;
  /** The number of effects whose success some replica has executed. */
  completedCount = 0;
  setAsideCount = 0;

  /** An effect keeps its ID in a group that is restored from a backup. */
  inherit(predecessor: EffectChecker): void {
    this.#inherited = predecessor.#histories;
    this.#idsByLabel = predecessor.#idsByLabel;
    this.#labelsById = predecessor.#labelsById;
  }

  /** A timer in a backup runs again after a restore, and then records an effect with a new ID. */
  onRecorded(label: number): void {
    if (!this.isRecorded(label)) this.#idsByLabel.delete(label);
    this.onLoaded(label);
  }

  onLoaded(label: number): void {
    if (this.isRecorded(label)) return;
    this.#histories.set(label, { attempts: [], soloLeaderships: new Set() });
    this.pendingCount += 1;
  }

  isRecorded(label: number): boolean {
    return this.#histories.has(label);
  }

  historyOf(label: number): History {
    const history = this.#histories.get(label);
    check(history !== undefined, () => `no command has recorded effect ${label}`);
    return history as History;
  }

  /** `since` is the time at which the attempt's read barrier, or the report of its start, began. */
  onAttempt(
    replica: ReplicaId,
    label: number,
    { attempt, id }: EffectContext,
    since: number,
  ): void {
    const event = `replica ${replica} began attempt ${attempt} at effect ${label} (ID ${id})`;
    const { attempts, removalTime = Infinity } = this.historyOf(label);
    check(removalTime >= since, () => `${event} after its removal`);
    // Only a first attempt may go uncounted.
    const later = attempts.find((e) => e.time < since && e.attempt >= Math.max(2, attempt));
    check(later === undefined, () => `${event}, after attempt ${later?.attempt}`);
    attempts.push({ attempt, time: this.time++ });
    const [firstId, owner] = [this.#idsByLabel.get(label) ?? id, this.#labelsById.get(id) ?? label];
    check(firstId === id, () => `${event}, but its ID was ${firstId} before`);
    check(owner === label, () => `${event}, which is also that of effect ${owner}`);
    this.#idsByLabel.set(label, id);
    this.#labelsById.set(id, label);
  }

  onSetAside(label: number): void {
    const history = this.historyOf(label);
    if (history.wasSetAside) return;
    history.wasSetAside = true;
    this.setAsideCount += 1;
    const { size } = history.soloLeaderships;
    check(size >= 2 || this.#inherited.has(label), () => {
      return `effect ${label} was set aside, but only ${size} leaders were lost while it ran alone`;
    });
  }

  onRemoved(label: number, { isDropped }: { readonly isDropped: boolean }): void {
    const history = this.historyOf(label);
    check(isDropped || history.hasSucceeded === true, () => {
      return `effect ${label} was completed, but no attempt to run it has succeeded`;
    });
    if (history.removalTime !== undefined) return;
    history.removalTime = this.time++;
    this.pendingCount -= 1;
    if (!isDropped) this.completedCount += 1;
  }
}
