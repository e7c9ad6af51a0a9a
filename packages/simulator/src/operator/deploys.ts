/**
 * Takes a group from `previousStateMachine` to `stateMachine` under faults, as the guide to
 * upgrades describes. A *deploy* restarts the members with other code, in turn or all at once.
 */
import type { ReplicaId, StateMachine } from '@rsl/core';
import { Quorum } from '@rsl/core/internal';
import type { SeededRandom } from '@rsl/testing';
import type { SimProcess } from '../nodes/process.ts';
import type { OperatorContext } from './operator-context.ts';

/** What a process runs. `held` is the next release, with `groupVersionMax` at the previous one. */
type Stage = 'previous' | 'held' | 'next';

/** How long the operator waits for a restarted member before it goes on regardless. */
const restartMsMax = 2_000;
/** The longest pause between two restarts. */
const pauseMsMax = 400;

export class Deploys {
  readonly #context: OperatorContext;
  readonly #random: SeededRandom;
  /** What each process runs from its next start on. The default is `previous`. */
  readonly #planned = new Map<ReplicaId, Stage>();
  readonly #started = new Map<ReplicaId, Stage>();
  /** The processes that have at some time allowed the group to adopt the next release. */
  readonly #consenting = new Set<ReplicaId>();
  /** The `groupVersionMax` of the stage `held`. Undefined if the version does not rise. */
  #heldVersion: number | undefined;

  constructor(context: OperatorContext) {
    this.#context = context;
    this.#random = context.faults.random.fork('deploys');
  }

  /** Called when a process starts. Returns undefined if the run uses the default state machine. */
  createMachine(process: SimProcess): StateMachine | undefined {
    const { previousStateMachine, stateMachine } = this.#context.plan.options;
    const { id } = process;
    if (previousStateMachine === undefined) return stateMachine?.(id);
    const stage = this.#planned.get(id) ?? 'previous';
    const wasPrevious = (this.#started.get(id) ?? stage) === 'previous';
    if (this.#started.has(id) && wasPrevious !== (stage === 'previous'))
      this.#context.count(wasPrevious ? 'upgrades' : 'rollbacks');
    this.#started.set(id, stage);
    process.groupVersionMax = stage === 'held' ? this.#heldVersion : undefined;
    if (stage === 'previous') return previousStateMachine(id);
    if (process.groupVersionMax === undefined) this.#consenting.add(id);
    return stateMachine?.(id);
  }

  /**
   * Upgrades a process whose previous code has stopped with RSL_INCOMPATIBLE. That is justified
   * only if all voters of some configuration have let the group go ahead. Returns false otherwise.
   */
  handleIncompatible({ id }: SimProcess): boolean {
    const mayHaveAdopted = this.#context.checkers.decisions.configurations.some((membership) =>
      new Quorum(membership).voters.every((voter) => this.#consenting.has(voter)),
    );
    if (this.#started.get(id) !== 'previous' || !mayHaveAdopted) return false;
    this.#planned.set(id, 'next');
    return true;
  }

  /**
   * Resolves when every member runs the next release at its version. `recover` ends the faults, and
   * waits until the group has done some work. The seed's number selects the procedure, so that even
   * the seeds 1 to 3 include each.
   */
  async run(recover: () => Promise<void>): Promise<void> {
    const context = this.#context;
    const { previousStateMachine, seed, stateMachine } = context.plan.options;
    const versionOf = (create: typeof stateMachine): number => create?.(1).version ?? 1;
    const [from, to] = [versionOf(previousStateMachine), versionOf(stateMachine)];
    if (to > from) this.#heldVersion = from;
    const rollsBack = seed % 2 === 1;
    const stages: Stage[] = rollsBack ? ['held', 'previous'] : [];
    if (!rollsBack && to > from && this.#random.chance(50)) stages.push('held');
    for (const stage of [...stages, 'next'] as const) {
      await this.#deploy(stage, { isAllAtOnce: seed % 3 === 0, recover });
      await recover();
    }
    await context.timeline.runUntil(`every member to run version ${to}`, () =>
      context.runningMembers.every(({ recorder }) => recorder?.groupVersion === to),
    );
  }

  async #deploy(
    stage: Stage,
    { isAllAtOnce, recover }: { isAllAtOnce: boolean; recover: () => Promise<void> },
  ): Promise<void> {
    const { faults, processes, timeline } = this.#context;
    const random = this.#random;
    const isFirstDeploy = this.#planned.size === 0;
    const pending = faults.allProcesses.filter(
      ({ id }) => (this.#planned.get(id) ?? 'previous') !== stage,
    );
    const active = pending.filter((process) => processes.includes(process));
    const spares = pending.filter((process) => !active.includes(process));
    const takeRandom = (): SimProcess[] => active.splice(random.nextInt(active.length), 1);
    // `groupVersionMax` can hold back only a higher version. Otherwise a member must stay behind.
    if (stage === 'held' && this.#heldVersion === undefined) takeRandom();
    faults.isFaultPhase = true;
    await this.#restart(isAllAtOnce ? [...spares, ...active.splice(0)] : spares, stage);
    // Faults may prevent all work between two restarts, so the first mixed group recovers once.
    const recoverAtCount = 1 + random.nextInt(Math.max(1, active.length - 1));
    while (active.length > 0) {
      await this.#restart(takeRandom(), stage);
      await timeline.advance(random.nextInt(pauseMsMax));
      if (!isFirstDeploy || active.length !== recoverAtCount) continue;
      await recover();
      faults.isFaultPhase = true;
    }
  }

  async #restart(victims: readonly SimProcess[], stage: Stage): Promise<void> {
    const { faults, processes, timeline } = this.#context;
    const crash = (victim: SimProcess): void =>
      faults.crash(victim, 20 + this.#random.nextInt(300));
    for (const victim of victims) {
      this.#planned.set(victim.id, stage);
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
