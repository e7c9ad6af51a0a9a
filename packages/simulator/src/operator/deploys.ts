/**
 * Takes a group from one release (a version of a machine's code) to the next, under faults. A
 * *deploy* restarts the members with another release, in turn or all at once.
 */
import type { ReplicaId } from '@rsl/core';
import { Quorum } from '@rsl/core/internal';
import type { Machine } from '@rsl/machine';
import type { SeededRandom } from '@rsl/testing';
import type { FaultSet } from '../faults/fault-set.ts';
import type { SimProcess } from '../nodes/process.ts';
import { hasNewMigration, type ReleaseName, withReleases } from '../releases.ts';
import type { OperatorContext } from './operator-context.ts';

/** How long the operator waits for a restarted member before it goes on regardless. */
const restartMsMax = 2_000;
/** The longest pause between two restarts. */
const pauseMsMax = 400;

export class Deploys {
  readonly #context: OperatorContext;
  readonly #random: SeededRandom;
  /** What each process runs from its next start on. The default is `previous`. */
  readonly #planned = new Map<ReplicaId, ReleaseName>();
  readonly #started = new Map<ReplicaId, ReleaseName>();

  constructor(context: OperatorContext) {
    this.#context = context;
    this.#random = context.faults.random.fork('deploys');
  }

  /** Called when a process starts. Returns undefined if the run has no deploys. */
  machineOf({ data, id }: SimProcess): Machine | undefined {
    const { releases } = this.#context.plan.options;
    if (releases === undefined) return undefined;
    const own = this.#planned.get(id) ?? 'previous';
    if (own !== (this.#started.get(id) ?? own) && own !== 'failing')
      this.#context.count(own === 'next' ? 'upgrades' : 'rollbacks');
    this.#started.set(id, own);
    return withReleases(releases, own, data.releaseCopies);
  }

  /**
   * Resolves when every member runs the next release. `recover` ends the faults, and waits until
   * the group has done some work. The seed's number selects the procedure, so that even the seeds 1
   * to 3 include each.
   */
  async run(faults: FaultSet, recover: () => Promise<void>): Promise<void> {
    const context = this.#context;
    const { releases, seed } = context.plan.options;
    if (releases === undefined) return;
    // A release cannot be rolled back once its migration has run.
    const first = seed % 2 === 0 || hasNewMigration(releases) ? 'failing' : 'next';
    const sequence: ReleaseName[] = seed % 2 === 1 ? [first, 'previous'] : [first];
    for (const [i, release] of [...(seed % 4 === 0 ? [] : sequence), 'next' as const].entries()) {
      await this.#deploy(release, faults, (seed + i) % 2 === 0 ? 'dead member' : 'lost disk');
      // A new disk lacks the group's release until the next deploy, and so cannot recover.
      if (release === 'failing') continue;
      await recover();
      await context.timeline.runUntil(`every member to run the ${release} release`, () =>
        context.runningMembers.every(({ node }) => node?.status().release?.active === release),
      );
    }
  }

  async #deploy(
    release: ReleaseName,
    faultSet: FaultSet,
    mishap: 'dead member' | 'lost disk',
  ): Promise<void> {
    const context = this.#context;
    const { faults, plan, processes, timeline } = context;
    const random = this.#random;
    const hasDeadMember = mishap === 'dead member' && faults.faultProfile.crash > 0;
    const dead = hasDeadMember ? this.#findExpendableMember() : undefined;
    const allowLosses = dead && faults.lossBudget.forbidLosses();
    if (dead !== undefined) await context.stop(dead, { isGraceful: false });
    const members = processes.filter((process) => process !== dead);
    const spares = faults.allProcesses.filter((process) => !processes.includes(process));
    faults.isFaultPhase = true;
    const isAllAtOnce = plan.options.seed % 3 === 0;
    await this.#restart(isAllAtOnce ? [...spares, ...members.splice(0)] : spares, release);
    while (members.length > 0) {
      await this.#restart(members.splice(random.nextInt(members.length), 1), release);
      const losesDisk =
        mishap === 'lost disk' && faults.faultProfile.wipe > 0 && members.length === 1;
      const victim = losesDisk ? this.#findExpendableMember() : undefined;
      if (victim !== undefined) {
        faultSet.dataLoss.wipe(victim);
        context.count('disksLostInDeploys');
      }
      await timeline.advance(random.nextInt(pauseMsMax));
    }
    faultSet.heal();
    allowLosses?.();
    if (dead !== undefined) await this.#awaitSwitchWithout(dead, release);
    await timeline.runUntil(`the switch to the ${release} release`, () => this.#hasTried(release));
    if (release !== 'failing') return;
    const { outcomes } = context.checkers;
    const target = outcomes.acknowledged + 5;
    await timeline.runUntil('commands after a failed switch', () => outcomes.acknowledged > target);
    context.count('failedSwitches');
  }

  #findExpendableMember(): SimProcess | undefined {
    const { faults, runningMembers } = this.#context;
    const expendable = runningMembers.filter(({ id }) => faults.lossBudget.mayLoseData(id));
    return expendable.length === 0 ? undefined : this.#random.pick(expendable);
  }

  /** True if the latest switch that any member has executed was to `release`. */
  #hasTried(release: ReleaseName): boolean {
    const [latest] = this.#context.runningMembers
      .flatMap(({ node }) => node?.status().settings.release ?? [])
      .sort((a, b) => b.number - a.number);
    return (latest?.failedId ?? latest?.id) === release;
  }

  /** A dead member must not block a deploy. It then returns with the code that it last ran. */
  async #awaitSwitchWithout(dead: SimProcess, release: ReleaseName): Promise<void> {
    const context = this.#context;
    await context.timeline.runUntil(
      `the switch to the ${release} release without replica ${dead.id}`,
      () => this.#hasTried(release) || !this.#hasQuorumWithout(dead),
    );
    if (this.#hasTried(release)) context.count('switchesWithDeadMembers');
    context.start(dead);
    await context.timeline.advance(this.#random.nextInt(restartMsMax));
    await this.#restart([dead], release);
  }

  /** False if other faults may have left the group in need of `dead`. */
  #hasQuorumWithout(dead: SimProcess): boolean {
    const { faults, membership, runningMembers } = this.#context;
    if (membership === undefined) return false;
    const { size, voters } = new Quorum(membership);
    const others = runningMembers.filter((p) => p !== dead && this.#context.isMember(p));
    const intact = others.filter(({ id }) => voters.includes(id) && faults.lossBudget.isIntact(id));
    return intact.length >= size;
  }

  async #restart(victims: readonly SimProcess[], release: ReleaseName): Promise<void> {
    const { faults, processes, timeline } = this.#context;
    const crash = (victim: SimProcess): void =>
      faults.crash(victim, 20 + this.#random.nextInt(300));
    for (const victim of victims) {
      this.#planned.set(victim.id, release);
      if (victim.node === undefined || this.#random.chance(50)) crash(victim);
      else void victim.close({ transfer: this.#random.chance(50) });
    }
    const isOutdated = ({ id }: SimProcess): boolean =>
      this.#started.get(id) !== this.#planned.get(id);
    const isBack = (victim: SimProcess): boolean =>
      !processes.includes(victim) || (!isOutdated(victim) && victim.node !== undefined);
    await timeline.runUntil('members to restart', () => victims.every(isBack), restartMsMax);
    // A fault can delay a close for long.
    for (const victim of victims.filter(isOutdated)) crash(victim);
  }
}
