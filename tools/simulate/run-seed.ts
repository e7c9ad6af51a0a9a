/** Runs one seed, and captures its report or failure. */
import { CheckFailedError, type FaultProfile, type SimulationReport } from '@rsl/simulator';
import {
  type InternalSimulationOptions,
  type RuntimeReport,
  Simulation,
} from '@rsl/simulator/internal';
import { catchFailure, type SeedFailure } from './failure.ts';
import { runRuntimeSeed } from './run-runtime-seed.ts';
import { withSnapshotCoverage, missingCoverage } from './snapshot-coverage.ts';
import { KeyValueClients, createKeyValueMachine } from './key-value-clients.ts';

/** A seed and its overrides. Serializable as JSON, for workers and replay commands. */
export interface SeedCase
  extends Pick<InternalSimulationOptions, 'mode' | 'renamesRuntimes' | 'stateOnDisk'> {
  readonly seed: number;
  /** Runs the scenario in which runtimes change, to which no other override applies. */
  readonly runtimes?: boolean;
  readonly machine?: 'digest' | 'key-value';
  readonly replicas?: number;
  readonly clients?: number;
  readonly durationMs?: number;
  readonly faultPhaseMs?: number;
  readonly soakMsMax?: number;
  readonly safetyOnly?: boolean;
  /** See snapshot-coverage.ts. */
  readonly coverSnapshots?: boolean;
  readonly boundaryLimits?: boolean;
  readonly finiteBandwidth?: boolean;
  readonly watches?: boolean;
  readonly multicalls?: boolean;
  readonly faults?: Partial<FaultProfile>;
}

export interface SeedResult {
  readonly case: SeedCase;
  /** The settings in effect, whether overridden or chosen by the seed. Not with `runtimes`. */
  readonly resolved?: Required<Pick<SeedCase, 'replicas' | 'faults' | 'machine' | 'safetyOnly'>> &
    Pick<SeedCase, 'boundaryLimits' | 'finiteBandwidth' | 'mode' | 'stateOnDisk'>;
  readonly report?: SimulationReport;
  readonly runtimeReport?: RuntimeReport;
  readonly operations: number;
  readonly inconclusive: number;
  readonly failure?: SeedFailure;
}

/**
 * Every third seed runs the server's state machine. Long runs do not: keys are rotated, so after
 * hours there would be so many that saving them would dominate the run time. Neither do runs
 * that ask for scarce resources, whose bursts are not Redis commands, or for watches, multicalls or
 * a store.
 */
function machineOf(seedCase: SeedCase): 'digest' | 'key-value' {
  const { seed, machine, soakMsMax = 0 } = seedCase;
  const features = [
    'boundaryLimits',
    'finiteBandwidth',
    'watches',
    'multicalls',
    'stateOnDisk',
  ] as const;
  const needsDigest = soakMsMax > 0 || features.some((name) => seedCase[name]);
  return machine ?? (seed % 3 === 0 && !needsDigest ? 'key-value' : 'digest');
}

export async function runSeed(
  seedCase: SeedCase,
  onTrace?: (line: string) => void,
): Promise<SeedResult> {
  if (seedCase.runtimes === true) {
    const outcome = await runRuntimeSeed(seedCase.seed, onTrace);
    return { case: seedCase, operations: 0, inconclusive: 0, ...outcome };
  }
  const machine = machineOf(seedCase);
  const { coverSnapshots = false, machine: _, runtimes: __, ...options } = seedCase;
  const clients = new KeyValueClients();
  const simulation = new Simulation({
    ...(coverSnapshots ? withSnapshotCoverage(options) : options),
    ...(machine === 'key-value'
      ? { stateMachine: createKeyValueMachine, workload: clients.workload }
      : {}),
    ...(onTrace === undefined ? {} : { onTrace }),
  });
  const { faultProfile: faults, safetyOnly, processes } = simulation;
  const resolved = {
    replicas: processes.length,
    faults,
    machine,
    safetyOnly,
    ...simulation.resources,
    ...simulation.modes,
  };
  const outcome = await catchFailure(simulation, async () => {
    const report = await simulation.run();
    clients.check();
    const missing = coverSnapshots ? missingCoverage(report) : [];
    if (missing.length > 0)
      throw new CheckFailedError('liveness', `missing snapshot coverage: ${missing.join(', ')}`);
    return { report };
  });
  const { operations, inconclusive } = clients;
  return { case: seedCase, resolved, operations, inconclusive, ...outcome };
}

/** Reduces a failure to its first line without numbers or quoted values, for comparison. */
export const failureSignature = ({ kind, message }: SeedFailure): string =>
  `${kind}: ${(message.split('\n')[0] ?? '').replace(/\d+(\.\d+)*/g, '#').replace(/".*"/g, '…')}`;

export function formatReplayCommand({ seed, ...rest }: SeedCase): string {
  const overrides = Object.keys(rest).length === 0 ? '' : ` --with '${JSON.stringify(rest)}'`;
  return `npm run simulate -- --seed ${seed}${overrides}`;
}
