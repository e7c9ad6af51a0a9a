/**
 * Checks that the group's application version never falls, and rises only to a version that every
 * voter has supported. Also checks that no replica executes a slot at an unsupported version.
 * For a machine with releases, only the first holds, because a node can run other code than its
 * own.
 */
import type { ReplicaId } from '@rsl/core';
import type { Quorum } from '@rsl/core/internal';
import type { ExecutedBatch } from './agreement.ts';
import { check } from './check.ts';

export class VersionChecker {
  /** The version that each replica supports now, and the highest that it has ever supported. */
  readonly #supported = new Map<ReplicaId, { current: number; highest: number }>();
  /** The group's version in the last slot that any replica has executed. */
  version = 1;
  /** The highest version that the state may have had when the group was restored or recovered. */
  inheritedVersionMax = 1;

  /** The highest version that any replica has ever supported. */
  get highestSupported(): number {
    return Math.max(1, ...[...this.#supported.values()].map(({ highest }) => highest));
  }

  onStart(id: ReplicaId, current: number): void {
    const highest = Math.max(current, this.#supported.get(id)?.highest ?? 1);
    this.#supported.set(id, { current, highest });
  }

  /**
   * Returns the highest version that every voter has supported at some time. Past support counts,
   * because a voter may be downgraded after it has reported its version.
   */
  highestCommonVersion({ voters }: Quorum): number {
    return Math.min(...voters.map((id) => this.#supported.get(id)?.highest ?? 1));
  }

  checkVersionSupported(id: ReplicaId, { release, slot, version }: ExecutedBatch): void {
    const current = this.#supported.get(id)?.current ?? 1;
    check(version <= current || release !== undefined, () => {
      return `replica ${id} supports version ${current}, but executed slot ${slot} at ${version}`;
    });
  }

  /** Called once per slot, in order, with the quorum of that slot's configuration. */
  onExecuted({ release, slot, version }: ExecutedBatch, quorum: Quorum): void {
    check(version >= this.version, () => `the group's version fell to ${version} in slot ${slot}`);
    const isSupported = release !== undefined || version <= this.highestCommonVersion(quorum);
    check(version === this.version || isSupported, () => {
      return `slot ${slot} moved the group to version ${version}, which a voter never supported`;
    });
    this.version = version;
  }
}
