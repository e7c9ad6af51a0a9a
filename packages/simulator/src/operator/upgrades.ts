/**
 * Restarts one replica, or all replicas in turn, with a different application version or with
 * other limits. Also upgrades a replica that has stopped with RSL_INCOMPATIBLE.
 */
import { type Limits, OverloadedError } from '@rsl/core';
import { frameOverheadBytes } from '../resources/frame-overhead.ts';
import type { ResourcePlan } from '../resources/resource-plan.ts';
import { Quorum } from '@rsl/core/internal';
import type { SeededRandom } from '@rsl/testing';
import type { CheckerSet } from '../checkers/checker-set.ts';
import type { SimProcess } from '../nodes/process.ts';
import type { FaultContext, RunUntil } from '../faults/fault-context.ts';
import type { OperatorContext } from './operator-context.ts';

const KiB = 1024;
export const largeCommandBytesMax = 128 * KiB;
const commandBytesMaxChoices = [4 * KiB, 24 * KiB, largeCommandBytesMax, largeCommandBytesMax];
/** The lowest two hold 64 and 80 sessions, so that a burst of sessions reaches the limit. */
const memoryBytesMaxChoices = [256 * KiB, 320 * KiB, 2 ** 26, 2 ** 30, 2 ** 32];
const sessionsPerBurst = 64;
/** As in production, the frame size limit is the same on all replicas. */
const frameBytesMax = 2 * largeCommandBytesMax + frameOverheadBytes;

function withCommandLimit(limits: Limits, commandBytesMax: number): Limits {
  const batchBytesMax = Math.min(limits.batchBytesMax, commandBytesMax);
  const sendQueueBytesMax = Math.max(limits.sendQueueBytesMax, frameBytesMax);
  const forwardedBytesMax = Math.max(limits.forwardedBytesMax, 2 * commandBytesMax);
  // As in production, the reserve holds several values. The size of a small log depends on it.
  const logReserveBytes = Math.max(limits.logReserveBytes, 4 * commandBytesMax);
  const derived = { sendQueueBytesMax, forwardedBytesMax, logReserveBytes };
  return { ...limits, ...derived, batchBytesMax, commandBytesMax, frameBytesMax };
}

export class Upgrades {
  readonly #context: FaultContext;
  readonly #checkers: CheckerSet;
  readonly #resources: ResourcePlan;
  readonly #random: SeededRandom;
  readonly #onSessionRefused: () => void;
  /** The number of times that a replica stopped with RSL_INCOMPATIBLE for a valid reason. */
  incompatibleStops = 0;

  constructor(operator: OperatorContext) {
    const { checkers, faults: context, plan } = operator;
    this.#onSessionRefused = () => operator.count('sessionsRefused');
    this.#resources = plan.resources;
    this.#context = context;
    this.#checkers = checkers;
    this.#random = context.random.fork('upgrades');
    if (context.faultProfile.limitsChange === 0) return;
    const startsWithLargeLimit = this.#random.chance(70);
    for (const process of context.allProcesses)
      this.#setLimits(process, startsWithLargeLimit ? largeCommandBytesMax : 'random');
  }

  tick(): void {
    const context = this.#context;
    const random = this.#random;
    // The replica must then read a log that it wrote under different extreme limits.
    if (this.#resources.boundaryLimits && random.chance(1)) {
      const process = random.pick(context.processes);
      process.nextLimits = { ...process.nextLimits, ...this.#resources.pickLimits(random) };
    }
    if (context.shouldInject('versionChange', random)) {
      // Pick a version relative to the group's: -1 is an incompatible downgrade, 0 undoes an
      // upgrade that the group has not adopted yet, and 1 is an upgrade.
      const version = Math.max(1, this.#checkers.versions.version + random.pick([-1, 0, 1, 1]));
      this.#restartSome('versionChange', (process) => (process.nextVersion = version));
    }
    if (context.shouldInject('limitsChange', random)) {
      const commandBytesMax = random.pick(commandBytesMaxChoices);
      this.#restartSome('limitsChange', (process) => this.#setLimits(process, commandBytesMax));
      context.world.schedule(random.nextInt(2_000), () => this.#openManySessions());
    }
  }

  /**
   * Lets one user open sessions until the group refuses more. The replicas' digests cover the end
   * of each session, so they differ if the replicas refuse different ones.
   */
  #openManySessions(): void {
    if (!this.#context.isFaultPhase) return;
    const ttlMs = this.#random.pick([1_000, 3_000]);
    const onError = (error: unknown): void => {
      if (error instanceof OverloadedError && error.limit === 'memoryBytesMax')
        this.#onSessionRefused();
    };
    void this.#random.pick(this.#context.processes).call(({ replica }) => {
      for (let i = 0; i < sessionsPerBurst; i += 1)
        replica.relay.open(ttlMs, { owner: 'greedy' }).catch(onError);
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

  #setLimits(process: SimProcess, limit: number | 'random'): void {
    const bytesMax = limit === 'random' ? this.#random.pick(commandBytesMaxChoices) : limit;
    process.nextLimits = withCommandLimit(process.nextLimits, bytesMax);
    process.nextMemoryBytesMax = this.#random.pick(memoryBytesMaxChoices);
  }

  #restartSome(
    kind: 'versionChange' | 'limitsChange',
    change: (process: SimProcess) => unknown,
  ): void {
    const context = this.#context;
    const victims = this.#random.chance(50) ? [context.pickVictim()] : [...context.processes];
    // Sometimes abandon a rolling change halfway.
    if (this.#random.chance(20)) victims.splice(1 + this.#random.nextInt(victims.length));
    const gapMs = this.#random.pick([0, 200, 800]);
    for (const [i, victim] of victims.entries()) {
      context.world.schedule(i * gapMs, () => {
        if (!context.isFaultPhase) return;
        context.recordFault(kind, victim.id);
        change(victim);
        if (this.#random.chance(30)) void victim.close();
        else context.crash(victim, this.#pickDowntimeMs());
      });
    }
  }

  #pickDowntimeMs(): number {
    return 20 + this.#random.nextInt(this.#random.pick([300, 3_000]));
  }
}
