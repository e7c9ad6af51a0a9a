/** All injectors of faults that act on one group. */
import type { CheckerSet } from '../checkers/checker-set.ts';
import type { LocalClients } from '../local-clients.ts';
import type { SimProcess } from '../nodes/process.ts';
import { largeCommandBytesMax } from '../operator/limit-changes.ts';
import type { SimulationPlan } from '../simulation-plan.ts';
import type { Timeline } from '../timeline.ts';
import { BandwidthFaults } from './bandwidth-faults.ts';
import { CarelessDeployFaults } from './careless-deploy-faults.ts';
import { ClockFaults } from './clock-faults.ts';
import { DataLossFaults } from './data-loss-faults.ts';
import { DiskFaults } from './disk-faults.ts';
import { DivergenceFaults } from './divergence-faults.ts';
import { ElectionFaults } from './election-faults.ts';
import { FatalSlotFaults } from './fatal-slot-faults.ts';
import type { FaultContext } from './fault-context.ts';
import { ForgeryFaults } from './forgery-faults.ts';
import { LeaderChurnFaults } from './leader-churn-faults.ts';
import { LoadFaults } from './load-faults.ts';
import { NetworkFaults } from './network-faults.ts';
import { ProcessFaults } from './process-faults.ts';
import { TransferFaults } from './transfer-faults.ts';

export interface FaultSetOptions {
  readonly context: FaultContext;
  readonly plan: SimulationPlan;
  readonly timeline: Timeline;
  readonly checkers: CheckerSet;
  readonly clients: LocalClients;
  readonly isMember: (process: SimProcess) => boolean;
}

export class FaultSet {
  readonly context: FaultContext;
  readonly network: NetworkFaults;
  readonly bandwidth: BandwidthFaults;
  readonly process: ProcessFaults;
  readonly load: LoadFaults;
  readonly disk: DiskFaults;
  readonly dataLoss: DataLossFaults;
  readonly leaderChurn: LeaderChurnFaults;
  readonly forgery: ForgeryFaults;
  readonly transfer: TransferFaults;
  readonly clock: ClockFaults;
  readonly election: ElectionFaults;
  readonly carelessDeploy: CarelessDeployFaults;
  readonly fatalSlots: FatalSlotFaults;
  readonly divergence: DivergenceFaults;

  constructor({ checkers, clients, context, isMember, plan, timeline }: FaultSetOptions) {
    const { faultProfile, resources, safetyOnly, timings } = plan;
    const { random } = context;
    const largeBytes = faultProfile.limitsChange > 0 ? largeCommandBytesMax : 0;
    const commandBytesMax = resources.sizes?.commandBytesMax ?? largeBytes;
    const divergenceRandom = random.fork('diverging commands');
    this.context = context;
    this.network = new NetworkFaults(context);
    this.bandwidth = new BandwidthFaults(context, resources.finiteBandwidth, commandBytesMax);
    this.process = new ProcessFaults(context);
    this.load = new LoadFaults(context, random.fork('load'));
    this.disk = new DiskFaults(context);
    this.dataLoss = new DataLossFaults(context);
    this.leaderChurn = new LeaderChurnFaults(context, this.network);
    this.forgery = new ForgeryFaults(context, () => checkers.decisions.configurations);
    this.clock = new ClockFaults(context, checkers.time, timings);
    this.transfer = new TransferFaults(context, checkers, random.fork('moves'));
    this.election = new ElectionFaults(context, timings, random.fork('elections'), timeline.fail);
    this.carelessDeploy = new CarelessDeployFaults(context);
    this.fatalSlots = new FatalSlotFaults(context, checkers);
    this.divergence = new DivergenceFaults({
      faultContext: context,
      checkers,
      safetyOnly,
      statusIntervalMs: timings.statusIntervalMs,
      isMember,
      runWorkload: (process, workload) =>
        clients.takeExtraTurn(process, divergenceRandom, workload),
      advance: timeline.advance,
      runUntil: timeline.runUntil,
      endFaults: () => this.heal(),
    });
  }

  /** Gives each injector a chance to start a fault. */
  tick(): void {
    this.network.tick();
    this.bandwidth.tick();
    this.process.tick();
    this.load.tick();
    this.transfer.tick();
    this.clock.tick();
    this.election.tick();
    this.forgery.tick();
    // With some replicas diverged, the group may not tolerate the failure of a disk. An outvoted
    // replica also disregards its record of outcomes, and so need not notice a careless deploy.
    if (this.divergence.hasStarted) return;
    this.disk.tick();
    this.dataLoss.tick();
    this.carelessDeploy.tick();
  }

  /** Ends the fault phase and all faults, and starts the processes that are down. */
  heal(): void {
    this.context.isFaultPhase = false;
    this.leaderChurn.heal();
    this.network.heal();
    this.bandwidth.heal();
    this.process.heal();
    this.load.heal();
    this.disk.heal();
    this.clock.heal();
    this.election.heal();
    this.carelessDeploy.heal();
    for (const process of this.context.processes) if (!process.isUp) process.start();
  }
}
