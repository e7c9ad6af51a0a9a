/** Runs one seed: builds a group, alternates faults with recovery, and checks the outcome. */
import { votersOf } from '@rsl/core/protocol';
import { SeededRandom } from '@rsl/testing';
import { publish, runDrainPhase, runKillerEffect } from './application/drain-phase.ts';
import { plainPublication } from './application/publication.ts';
import { check } from './checkers/check.ts';
import type { CheckerSet } from './checkers/checker-set.ts';
import { checkSessionExpiry } from './checkers/session-expiry.ts';
import { checkStates } from './checkers/states.ts';
import { checkTimers } from './checkers/timers.ts';
import { ExternalClients } from './external-clients.ts';
import { type FaultProfile, frameFaultKinds } from './faults/fault-profile.ts';
import { GrayFailures } from './faults/gray-failures.ts';
import { IdlePhase } from './idle-phase.ts';
import type { SimProcess } from './nodes/process.ts';
import { DisasterRecovery } from './operator/disaster-recovery.ts';
import type { ClockConfig } from './random-config.ts';
import { awaitCatchUp, runRecoveryPhase } from './recovery-phase.ts';
import { crossSlowLinks, runBurstPhase } from './resources/burst-phase.ts';
import type { ResourceOptions } from './resources/resource-plan.ts';
import { type Environment, SimGroup } from './sim-group.ts';
import { planSimulation, type InternalSimulationOptions } from './simulation-plan.ts';
import type { SimulationReport } from './simulation-report.ts';
import { SkipPhase } from './skip-phase.ts';
import { SoakPhase } from './soak-phase.ts';
import { SimNetwork } from './system/network.ts';
import { withSimulatedSystem } from './system/system-calls.ts';
import { SimWorld } from './system/world.ts';
import { Timeline } from './timeline.ts';
import { Trace } from './trace.ts';

const durationMsMin = 10_000;
const commandsMin = 200;
const faultsMin = 5;
const roundsMax = 100;

/**
 * Runs a whole group of production replicas on simulated time, network, disks and clients. The same
 * seed and options always give the same trace. Safety is checked throughout, and liveness after
 * each fault phase.
 */
export class Simulation {
  readonly #environment: Environment;
  readonly #random: SeededRandom;
  readonly world = new SimWorld();
  readonly network: SimNetwork;
  readonly faultProfile: FaultProfile;
  readonly clocks: ClockConfig;
  /** If true, a majority of the members may lose data or diverge, and liveness is not checked. */
  readonly safetyOnly: boolean;
  /** The group that clients use. */
  #group: SimGroup;
  /** Every group so far, oldest first. */
  readonly #groups: SimGroup[];
  readonly #externalClients: ExternalClients;
  #rounds = 0;
  #quiescentSamples = 0;

  constructor(options: InternalSimulationOptions) {
    this.#random = new SeededRandom(options.seed);
    const plan = planSimulation(options, this.#random);
    this.faultProfile = plan.faultProfile;
    this.clocks = plan.clocks;
    this.safetyOnly = plan.safetyOnly;
    this.network = new SimNetwork(this.world, this.#random.fork('network'));
    let lastCommandId = 0;
    this.#environment = {
      plan,
      network: this.network,
      timeline: new Timeline(this.world),
      trace: new Trace(options.onTrace),
      nextCommandId: () => (lastCommandId += 1),
    };
    this.#group = new SimGroup(this.#environment, this.#random);
    this.#groups = [this.#group];
    this.#externalClients = new ExternalClients({
      workload: options.remoteWorkload,
      network: this.network,
      allProcesses: () => this.#group.allProcesses,
      checkers: () => this.#group.checkers,
      faultContext: () => this.#group.faults.context,
      loadFactor: () => this.#group.faults.load.loadFactor,
      quiesceAfterMs: plan.timings.quiesceAfterMs,
      isSoak: plan.isSoak,
      hasWatches: plan.hasWatches,
      hasMulticalls: plan.hasMulticalls,
      nextCommandId: this.#environment.nextCommandId,
      random: this.#random.fork('outsiders'),
      onFailure: (error) => this.fail(error),
    });
  }

  /** The replica processes, except for unused spares. The list changes with the membership. */
  get processes(): readonly SimProcess[] {
    return this.#group.processes;
  }

  /** The checkers of the group that clients use. */
  get checkers(): CheckerSet {
    return this.#group.checkers;
  }

  /** The values of the `boundaryLimits` and `finiteBandwidth` options in this run. */
  get resources(): Required<Omit<ResourceOptions, 'limits'>> {
    const { boundaryLimits, finiteBandwidth } = this.#environment.plan.resources;
    return { boundaryLimits, finiteBandwidth };
  }

  /** The values of the `mode` and `stateOnDisk` options in this run. */
  get modes(): Required<Pick<InternalSimulationOptions, 'mode' | 'stateOnDisk'>> {
    const { mode, stateOnDisk } = this.#environment.plan;
    return { mode, stateOnDisk };
  }

  /** Runs the simulation to its end. Rejects with a `CheckFailedError` if a check fails. */
  run(): Promise<SimulationReport> {
    return withSimulatedSystem(() => this.#run());
  }

  /** Ends the run after the current event. `run` rejects with the first error that was passed. */
  fail(error: unknown): void {
    this.#environment.timeline.fail(error);
  }

  async #run(): Promise<SimulationReport> {
    await this.#group.create();
    const { hasBuiltInMachine, options } = this.#environment.plan;
    const externalCount = hasBuiltInMachine ? 2 : Number(options.remoteWorkload !== undefined);
    for (let client = 0; client < externalCount; client += 1) this.#externalClients.start(client);
    await this.#runRound();
    if (!this.safetyOnly) await this.#runDisaster();
    if (options.releases !== undefined) await this.#runDeploys();
    while (this.#needsAnotherRound()) await this.#runRound();
    await checkStates(this.processes);
    await this.#group.faults.divergence.run();
    return this.#report();
  }

  async #runRound(defaultPhaseMs = 4_000 + this.#random.nextInt(8_000)): Promise<void> {
    const { plan, timeline } = this.#environment;
    const { faultPhaseMs = defaultPhaseMs, soakMsMax = 0 } = plan.options;
    const { faults } = this.#group;
    const random = this.#random.fork(`round ${this.#rounds}`);
    const recover = (): Promise<void> =>
      runRecoveryPhase(this.#group, this.#externalClients, random);
    this.#rounds += 1;
    faults.context.isFaultPhase = true;
    await timeline.advance(faultPhaseMs);
    await recover();
    if (this.safetyOnly) return;
    if (this.#rounds === 1) await this.#runBurstPhase();
    const clients = [this.#group.clients, this.#externalClients];
    const grayFailures = new GrayFailures(this.#group, random.fork('gray failures'));
    if (this.#rounds === 1 && (await grayFailures.run(clients))) await recover();
    for (let i = 0; this.#rounds === 1 && i < this.faultProfile.fatalSlot; i += 1) {
      await new SkipPhase(this.#group, random.fork(`skips ${i}`)).run(clients);
      await recover();
    }
    const phase = { faultContext: faults.context, clients, advance: timeline.advance, random };
    const { quiesceAfterMs } = plan.timings;
    const isFaultFree = plan.options.faults === 'none';
    const idlePhase = new IdlePhase({ ...phase, quiesceAfterMs, isFaultFree });
    if (await idlePhase.run()) await recover();
    this.#quiescentSamples += idlePhase.quiescentSamples;
    const soakPhase = new SoakPhase({ ...phase, soakMsMax, heal: () => faults.heal() });
    if (await soakPhase.run()) await recover();
    if (plan.hasBuiltInMachine) {
      await runDrainPhase(this.#group, this.#externalClients);
      if (this.#rounds === 1 && this.faultProfile.killerEffect > 0) {
        await runKillerEffect(this.#group, random);
        await recover();
        faults.process.killerLabel = undefined;
        await runDrainPhase(this.#group, this.#externalClients);
      }
      if (this.#rounds === 1 && this.faultProfile.leadershipTransfer > 0)
        await checkSessionExpiry(this.#group, clients);
      await this.#setTimer(random);
    }
    await checkTimers({ processes: this.processes, clients, timeline, world: this.world });
  }

  /** Replaces the group in the middle of a fault phase, and runs a round on the new group. */
  async #runDisaster(): Promise<void> {
    if (this.faultProfile.restore + this.faultProfile.majorityLoss === 0) return;
    const random = this.#random.fork('disaster');
    const recover = (): Promise<void> =>
      runRecoveryPhase(this.#group, this.#externalClients, random);
    const disaster = new DisasterRecovery(this.#group, random);
    await disaster.prepare();
    this.#group.faults.context.isFaultPhase = true;
    await this.#environment.timeline.advance(random.nextInt(2_000));
    const successor = await disaster.replace();
    if (successor === undefined) return recover();
    this.#group = successor;
    this.#groups.push(successor);
    await successor.create();
    await this.#runRound(1_000 + random.nextInt(4_000));
    await disaster.bringBackOldNodes(successor, recover);
  }

  async #runDeploys(): Promise<void> {
    const random = this.#random.fork('upgrade');
    const recover = (): Promise<void> =>
      runRecoveryPhase(this.#group, this.#externalClients, random);
    await this.#group.operator.deploys.run(this.#group.faults, recover);
    await this.#runRound();
  }

  /** Sets a timer that may become due only after the group has suspended its heartbeats. */
  async #setTimer(random: SeededRandom): Promise<void> {
    const delayMs = 300 + random.pick([0, 2]) * this.#environment.plan.timings.quiesceAfterMs;
    const timer = { key: 0, delayMs, isRelative: true, publication: plainPublication };
    await publish(this.#group, { ...plainPublication, timer }, random);
  }

  /** Checks that bursts of maximum-size commands complete without needless resends. */
  async #runBurstPhase(): Promise<void> {
    const { plan, timeline } = this.#environment;
    const { checkers, clients, faults } = this.#group;
    const options = {
      faultContext: faults.context,
      bandwidth: faults.bandwidth,
      wastedBytes: checkers.wastedBytes,
      clients,
      externalClients: this.#externalClients,
      random: this.#random.fork('bursts'),
      runUntil: timeline.runUntil,
      lastExecutedSlot: () => checkers.agreement.lastSlot,
      awaitCatchUp: () => awaitCatchUp(this.#group),
    };
    if (plan.resources.hasBoundaryLimitsOrFiniteBandwidth) await runBurstPhase(options);
    if (plan.hasBuiltInMachine) await crossSlowLinks(options);
  }

  #needsAnotherRound(): boolean {
    const { canStop = () => true, durationMs, faults } = this.#environment.plan.options;
    if (this.world.nowMs < (durationMs ?? durationMsMin)) return true;
    const report = this.#report();
    const hasMinimums = report.executed >= commandsMin && eventCountOf(report) >= faultsMin;
    const isEnough = (hasMinimums || durationMs !== undefined) && canStop(report);
    return !isEnough && this.#rounds < roundsMax && !this.safetyOnly && faults !== 'none';
  }

  #report(): SimulationReport {
    const { plan, trace } = this.#environment;
    const groups = this.#groups;
    const sum = (countOf: (group: SimGroup) => number): number =>
      groups.reduce((total, group) => total + countOf(group), 0);
    const executed = sum(({ checkers }) => checkers.outcomes.executed);
    const acknowledged = sum(({ checkers }) => checkers.outcomes.acknowledged);
    check(acknowledged <= executed, () => 'more commands were acknowledged than executed');
    const configurations = groups.flatMap(({ checkers }) => checkers.decisions.configurations);
    return {
      seed: plan.options.seed,
      simulatedMs: Math.round(this.world.nowMs),
      steps: this.world.steps,
      rounds: this.#rounds,
      safetyOnly: this.safetyOnly,
      slots: sum(({ checkers }) => checkers.agreement.slotCount),
      executed,
      acknowledged,
      unknown: sum(({ checkers }) => checkers.outcomes.unknownCount),
      notExecuted: sum(({ checkers }) => checkers.outcomes.notExecuted),
      reads: sum(({ checkers }) => checkers.reads.readCount),
      watchResults: sum(({ checkers }) => checkers.watches.resultCount),
      effects: sum(({ checkers }) => checkers.effects.completedCount),
      effectsSetAside: sum(({ checkers }) => checkers.effects.setAsideCount),
      retried: sum(({ clients }) => clients.retriedCount),
      multicalls: addCounts(groups.map(({ checkers }) => checkers.multicalls.counts)),
      quiescentSamples: this.#quiescentSamples,
      membershipChanges: sum(({ operator }) => operator.membership.completedChanges),
      transfers: sum(({ faults }) => faults.transfer.completedCount),
      exclusiveCommands: sum(({ checkers }) => checkers.exclusiveCommands.executedCount),
      voterCounts: configurations.map((membership) => votersOf(membership).length),
      version: this.checkers.versions.version,
      incompatibleStops: sum(({ operator }) => operator.versions.incompatibleStops),
      replayMismatches: sum(({ faults }) => faults.carelessDeploy.refusedCount),
      timeResets: sum(({ faults }) => faults.clock.timeResets),
      divergence: this.#group.faults.divergence.counts,
      neighborSlots: sum(({ neighbor }) => neighbor.slotCount),
      frames: trace.frameCount,
      burst: addCounts(groups.map(({ checkers }) => checkers.wastedBytes.totals)),
      faults: addCounts(groups.map(({ faults }) => faults.context.counts)),
      operator: addCounts(groups.map(({ operator }) => operator.context.counts)),
      skips: addCounts(
        groups.map(({ checkers: { outcomes, skips } }) => ({
          ...skips.counts,
          callsSkipped: outcomes.skippedCallCount,
        })),
      ),
      snapshots: addCounts(groups.map(({ checkers }) => checkers.snapshots.counts)),
      traceHash: trace.hash,
    };
  }
}

function addCounts<T extends Readonly<Record<string, number>>>(terms: readonly T[]): T {
  const sums: Record<string, number> = {};
  for (const [name, count] of terms.flatMap((term) => Object.entries(term)))
    sums[name] = (sums[name] ?? 0) + count;
  return sums as T;
}

/** The number of faults so far, not counting those that affect single frames or commands. */
const eventCountOf = ({ faults }: SimulationReport): number =>
  Object.entries(faults)
    .filter(([kind]) => !frameFaultKinds.some((frameKind) => frameKind === kind))
    .filter(([kind]) => kind !== 'throwingCommand' && kind !== 'forgery')
    .reduce((sum, [, count]) => sum + count, 0);
