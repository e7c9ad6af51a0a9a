/**
 * Restarts replicas with a different application version, and upgrades a replica that has stopped
 * with RSL_INCOMPATIBLE.
 */
import { Quorum } from '@rsl/core/internal';
import type { SeededRandom } from '@rsl/testing';
import type { CheckerSet } from '../checkers/checker-set.ts';
import type { FaultContext, RunUntil } from '../faults/fault-context.ts';
import type { SimProcess } from '../nodes/process.ts';
import type { OperatorContext } from './operator-context.ts';
import { scheduleRollingChange } from './rolling-change.ts';

export class VersionChanges {
  readonly #context: FaultContext;
  readonly #checkers: CheckerSet;
  readonly #random: SeededRandom;
  /** The number of times that a replica stopped with RSL_INCOMPATIBLE for a valid reason. */
  incompatibleStops = 0;

  constructor({ checkers, faults }: OperatorContext, random: SeededRandom) {
    this.#context = faults;
    this.#checkers = checkers;
    this.#random = random;
  }

  tick(): void {
    const context = this.#context;
    const random = this.#random;
    if (!context.shouldInject('versionChange', random)) return;
    // Pick a version relative to the group's: -1 is an incompatible downgrade, 0 undoes an
    // upgrade that the group has not adopted yet, and 1 is an upgrade.
    const version = Math.max(1, this.#checkers.versions.version + random.pick([-1, 0, 1, 1]));
    scheduleRollingChange(context, random, 'versionChange', (process) => {
      process.nextVersion = version;
    });
  }

  /**
   * Upgrades a replica that stopped with RSL_INCOMPATIBLE. Returns false if it had no reason to
   * stop.
   */
  handleIncompatible(process: SimProcess, { message }: Error): boolean {
    const { decisions, versions } = this.#checkers;
    if (!message.includes('application version')) return false;
    // The stop was justified only if the group could have moved past this replica's version. Check
    // what the voters support, because the upgrade may be decided but not yet executed anywhere.
    const possibleVersions = decisions.configurations.map((m) =>
      versions.highestCommonVersion(new Quorum(m)),
    );
    const version = process.stateMachine?.version ?? 1;
    if (version >= Math.max(versions.inheritedVersionMax, ...possibleVersions)) return false;
    process.nextVersion = Math.max(process.nextVersion, version + 1, versions.version);
    this.incompatibleStops += 1;
    return true;
  }

  /** Waits until the group runs the highest version that all of its voters support. */
  async recover(runUntil: RunUntil): Promise<void> {
    const { processes } = this.#context;
    const { decisions, versions } = this.#checkers;
    const supportsNoNewerVersion = (voter: SimProcess | undefined): boolean =>
      (voter?.stateMachine?.version ?? 1) <= versions.version;
    await runUntil("the group's version to rise", () =>
      decisions
        .quorumAt(Infinity) // The latest configuration.
        .voters.map((id) => processes.find((process) => process.id === id))
        .some(supportsNoNewerVersion),
    );
  }
}
