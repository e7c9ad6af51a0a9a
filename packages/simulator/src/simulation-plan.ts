/** The options of a simulation, and the settings that its seed derives from them. */
import { defaultTimings, InvalidOptionError, type StateMachine, type Timings } from '@rsl/core';
import type { Machine } from '@rsl/machine';
import type { SnapshotsOptions } from '@rsl/snapshot';
import type { SeededRandom } from '@rsl/testing';
import type { Workload } from './client-turn.ts';
import type { RemoteWorkload } from './external-clients.ts';
import {
  chooseFaultProfile,
  type FaultProfile,
  hasDataLossFaults,
} from './faults/fault-profile.ts';
import { type NodeMode, nodeModes } from './nodes/modes.ts';
import {
  type ClockConfig,
  randomClockConfig,
  randomMode,
  randomQuiescenceDelayMs,
  randomTimings,
} from './random-config.ts';
import type { ReleasePair } from './releases.ts';
import { type ResourceOptions, ResourcePlan } from './resources/resource-plan.ts';
import type { SimulationReport } from './simulation-report.ts';

/** Options for a `Simulation`. Those without a stated default are derived from the seed. */
export interface SimulationOptions {
  readonly seed: number;
  /**
   * Creates the state machine each time a replica starts. The default hashes its commands. With
   * `releases`, return `deployed.create()`, or a wrapper that forwards its `releases` and `codec`.
   */
  readonly stateMachine?: (replica: number, deployed?: Machine) => StateMachine;
  /**
   * If set, the group starts on the previous release. After the first round, the operator deploys
   * the next one under faults. Most seeds first deploy a release that fails, or is rolled back.
   */
  readonly releases?: ReleasePair;
  /** Makes a client's next few calls. Defaults to a mix of reads and random proposals. */
  readonly workload?: Workload;
  /** Without this, a custom `stateMachine` or `workload` gets no clients that use `connect`. */
  readonly remoteWorkload?: RemoteWorkload;
  /**
   * Overrides the intensity (0 to 3) of individual kinds of fault. `'none'` disables them all. The
   * constructor throws RSL_INVALID_OPTION for an unknown kind, or one that this run cannot inject.
   */
  readonly faults?: Partial<FaultProfile> | 'none';
  /**
   * The simulated time after which the run ends, once the current round of faults and recovery is
   * complete. By default, a run lasts for at least 200 commands, 5 fault events and 10 s.
   */
  readonly durationMs?: number;
}

/** The further options that the library's own tests and tools set. */
export interface InternalSimulationOptions extends SimulationOptions, ResourceOptions {
  /** Whether nodes and remote clients watch queries. Needs the default machine and workload. */
  readonly watches?: boolean;
  /** Whether nodes and remote clients send multicalls. Needs the default machine and workload. */
  readonly multicalls?: boolean;
  /** How each process runs its node. `thread` cannot be combined with `timings.quiesceAfterMs`. */
  readonly mode?: NodeMode;
  /** Whether the state is in a store on disk. Needs the default machine and workload. */
  readonly stateOnDisk?: boolean;
  /** If true, a node sometimes starts on a runtime of another name, with the same results. */
  readonly renamesRuntimes?: boolean;
  /** Overrides some of the snapshot options that the seed chooses for a replica. */
  readonly snapshots?: (replica: number) => Omit<SnapshotsOptions, 'store'>;
  /** The number of in-process clients. Defaults to 4. */
  readonly clients?: number;
  /** The initial number of members: 3 or 5 by default. */
  readonly replicas?: number;
  /** Additional replicas that membership changes can bring in. Defaults to 4. */
  readonly spares?: number;
  /** If true, a majority of the members may lose data or diverge, and liveness is not checked. */
  readonly safetyOnly?: boolean;
  /**
   * Called when the run is about to end. Returning false adds a round, up to 100 rounds in total.
   * Has no effect with `safetyOnly` or `faults: 'none'`.
   */
  readonly canStop?: (report: SimulationReport) => boolean;
  /** The length of each round's fault phase: 4 to 12 s by default. */
  readonly faultPhaseMs?: number;
  /**
   * Ends each round with a soak: light load, with bursts of faults up to 10 minutes apart. The soak
   * runs for a random 25% to 100% of this time, and then until the next burst ends. Default: 0, for
   * no soak.
   */
  readonly soakMsMax?: number;
  readonly timings?: Partial<Timings>;
  /** Lease settings and clock drift. */
  readonly clocks?: ClockConfig;
  /** Called with each line of the trace. */
  readonly onTrace?: (line: string) => void;
}

/** The settings that hold for a whole run. */
export interface SimulationPlan {
  readonly options: InternalSimulationOptions;
  readonly hasBuiltInMachine: boolean;
  readonly hasWatches: boolean;
  readonly hasMulticalls: boolean;
  readonly mode: NodeMode;
  readonly stateOnDisk: boolean;
  readonly resources: ResourcePlan;
  readonly faultProfile: FaultProfile;
  readonly replicas: number;
  readonly safetyOnly: boolean;
  readonly isSoak: boolean;
  readonly timings: Timings;
  readonly clocks: ClockConfig;
  /** True if addresses have host names, and false if they have IP addresses. */
  readonly usesNames: boolean;
  readonly renewsLostStores: boolean;
}

const sizeLimitNames = ['commandBytesMax', 'frameBytesMax'];

export function planSimulation(
  options: InternalSimulationOptions,
  seed: SeededRandom,
): SimulationPlan {
  const { faults = {}, limits = {}, soakMsMax = 0, stateMachine, workload } = options;
  const hasDeploys = options.releases !== undefined;
  if (hasDeploys && (stateMachine === undefined || options.safetyOnly === true))
    throw new InvalidOptionError('releases', 'needs `stateMachine` and no `safetyOnly`');
  // The labels passed to `fork` are arbitrary. They only seed independent random streams.
  const random = seed.fork('group');
  const hasBuiltInMachine = stateMachine === undefined && workload === undefined;
  for (const name of ['watches', 'multicalls', 'stateOnDisk'] as const)
    if (options[name] === true && !hasBuiltInMachine)
      throw new InvalidOptionError(name, 'needs the default state machine and workload');
  const resources = new ResourcePlan(options, hasBuiltInMachine, seed);
  const faultProfile = chooseFaultProfile(seed.fork('mix'), faults, {
    builtInMachine: hasBuiltInMachine,
    limitsChange: !resources.boundaryLimits && sizeLimitNames.every((name) => !(name in limits)),
  });
  const replicas = options.replicas ?? random.pick([3, 3, 5]);
  const canLoseMajority = hasDataLossFaults(faultProfile) || faultProfile.divergence > 0;
  const safetyOnly = options.safetyOnly ?? (canLoseMajority && !hasDeploys && random.chance(15));
  const isSoak = soakMsMax > 0;
  const chosen = { ...randomTimings(random, isSoak), ...options.timings };
  const mode = options.mode ?? randomMode(seed.fork('mode'), chosen);
  if (!nodeModes.includes(mode))
    throw new InvalidOptionError('mode', `expected one of ${nodeModes.join(', ')}, got ${mode}`);
  // Two threads tick, and the engine publishes its whole status, so short ticks would be slow.
  if (mode === 'thread') chosen.tickMs = options.timings?.tickMs ?? (isSoak ? 100 : 25);
  chosen.quiesceAfterMs ??= randomQuiescenceDelayMs(seed.fork('sleep'), chosen, mode);
  const timings = { ...defaultTimings, ...chosen };
  // A watch makes a follower execute each slot at once, so some runs must have none.
  const hasWatches = hasBuiltInMachine && (options.watches ?? seed.fork('watches').chance(50));
  return {
    options,
    hasBuiltInMachine,
    hasWatches,
    hasMulticalls: hasBuiltInMachine && (options.multicalls ?? seed.fork('multicalls').chance(50)),
    mode,
    stateOnDisk: hasBuiltInMachine && (options.stateOnDisk ?? seed.fork('store').chance(33)),
    resources,
    faultProfile,
    replicas,
    safetyOnly,
    isSoak,
    timings,
    clocks: options.clocks ?? randomClockConfig(seed.fork('clocks'), timings),
    usesNames: random.chance(50),
    renewsLostStores: random.chance(50),
  };
}
