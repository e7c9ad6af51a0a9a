/** Runs one seed, and captures its report or failure. */
import { CheckFailedError, type FaultProfile, type SimulationReport } from '@rsl/simulator';
import { type InternalSimulationOptions, Simulation } from '@rsl/simulator/internal';
import { withSnapshotCoverage, missingCoverage } from './snapshot-coverage.ts';
import { KeyValueClients, createKeyValueMachine } from './key-value-clients.ts';

/** A seed and its overrides. Serializable as JSON, for workers and replay commands. */
export interface SeedCase extends Pick<InternalSimulationOptions, 'mode' | 'stateOnDisk'> {
  readonly seed: number;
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

export interface SeedFailure {
  readonly kind: 'safety' | 'liveness' | 'contract';
  readonly message: string;
  readonly step: number;
  readonly atMs: number;
}

export interface SeedResult {
  readonly case: SeedCase;
  /** The settings in effect, whether overridden or chosen by the seed. */
  readonly resolved: Required<Pick<SeedCase, 'replicas' | 'faults' | 'machine' | 'safetyOnly'>> &
    Pick<SeedCase, 'boundaryLimits' | 'finiteBandwidth' | 'mode' | 'stateOnDisk'>;
  readonly report?: SimulationReport;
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
  const machine = machineOf(seedCase);
  const { coverSnapshots = false, machine: _, ...options } = seedCase;
  const clients = new KeyValueClients();
  const simulation = new Simulation({
    ...(coverSnapshots ? withSnapshotCoverage(options) : options),
    ...(machine === 'key-value'
      ? { stateMachine: createKeyValueMachine, workload: clients.workload }
      : {}),
    ...(onTrace === undefined ? {} : { onTrace }),
  });
  const { faultProfile: faults, safetyOnly, processes, world } = simulation;
  const resolved = {
    replicas: processes.length,
    faults,
    machine,
    safetyOnly,
    ...simulation.resources,
    ...simulation.modes,
  };
  const baseResult = (): Omit<SeedResult, 'report'> => {
    const { operations, inconclusive } = clients;
    return { case: seedCase, resolved, operations, inconclusive };
  };
  // An exception in a node's promise or `nextTick` callback would end a real process too.
  const onUncaught = (error: unknown): void => simulation.fail(error);
  process.on('uncaughtException', onUncaught);
  try {
    const report = await simulation.run();
    clients.check();
    const missing = coverSnapshots ? missingCoverage(report) : [];
    if (missing.length > 0)
      throw new CheckFailedError('liveness', `missing snapshot coverage: ${missing.join(', ')}`);
    return { ...baseResult(), report };
  } catch (error) {
    const kind = error instanceof CheckFailedError ? error.kind : 'contract';
    const message = error instanceof Error ? (error.stack ?? error.message) : String(error);
    return { ...baseResult(), failure: { kind, message, step: world.steps, atMs: world.nowMs } };
  } finally {
    process.off('uncaughtException', onUncaught);
  }
}

/** Reduces a failure to its first line without numbers or quoted values, for comparison. */
export const failureSignature = ({ kind, message }: SeedFailure): string =>
  `${kind}: ${(message.split('\n')[0] ?? '').replace(/\d+(\.\d+)*/g, '#').replace(/".*"/g, '…')}`;

export function formatReplayCommand({ seed, ...rest }: SeedCase): string {
  const overrides = Object.keys(rest).length === 0 ? '' : ` --with '${JSON.stringify(rest)}'`;
  return `npm run simulate -- --seed ${seed}${overrides}`;
}
