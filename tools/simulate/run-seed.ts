import {
  CheckFailedError,
  type FaultKind,
  Simulation,
  type SimulationReport,
} from '@rsl/core/simulator';
import { withSnapshotCoverage, missingCoverage } from './snapshot-coverage.ts';
import { createRandomLayers } from './random-layers.ts';
import { KeyValueClients, createKeyValueMachine } from './key-value-clients.ts';

/** A seed, and what is not left to it. Survives JSON: it is what a replay line says. */
export interface SeedCase {
  readonly seed: number;
  readonly machine?: 'digest' | 'key-value';
  readonly replicas?: number;
  readonly clients?: number;
  readonly durationMs?: number;
  readonly faultPhaseMs?: number;
  readonly soakMsMax?: number;
  readonly safetyOnly?: boolean;
  /** See crossing.ts. */
  readonly coverSnapshots?: boolean;
  readonly useWorker?: boolean;
  readonly faults?: Partial<Record<FaultKind, 0 | 1 | 2 | 3>>;
}

export interface SeedFailure {
  readonly kind: 'safety' | 'liveness' | 'contract';
  readonly message: string;
  readonly step: number;
  readonly atMs: number;
}

export interface SeedResult {
  readonly case: SeedCase;
  /** As they were drawn or given. */
  readonly resolved: Required<Pick<SeedCase, 'replicas' | 'faults' | 'machine' | 'safetyOnly'>>;
  readonly report?: SimulationReport;
  readonly operations: number;
  readonly inconclusive: number;
  readonly failure?: SeedFailure;
}

/**
 * Every third seed runs the server's state machine, with histories that are checked. No key lives
 * long there: within hours there are so many that saving them takes most of the time.
 */
const machineOf = ({ seed, machine, soakMsMax = 0 }: SeedCase): 'digest' | 'key-value' =>
  machine ?? (seed % 3 === 0 && soakMsMax === 0 ? 'key-value' : 'digest');

export async function runSeed(
  given: SeedCase,
  onTrace?: (line: string) => void,
): Promise<SeedResult> {
  const machine = machineOf(given);
  const { coverSnapshots = false, machine: _, ...options } = given;
  const clients = new KeyValueClients();
  const simulation = new Simulation({
    layers: createRandomLayers(given),
    spares: 4,
    ...(coverSnapshots ? withSnapshotCoverage(options) : options),
    ...(machine === 'key-value'
      ? { stateMachine: createKeyValueMachine, workload: clients.workload }
      : {}),
    ...(onTrace === undefined ? {} : { onTrace }),
  });
  const { faultProfile: faults, safetyOnly, processes, world } = simulation;
  const resolved = { replicas: processes.length, faults, machine, safetyOnly: safetyOnly };
  const told = (): Omit<SeedResult, 'report'> => {
    const { operations, inconclusive } = clients;
    return { case: given, resolved, operations, inconclusive };
  };
  try {
    const report = await simulation.run();
    clients.check();
    const lacking = coverSnapshots ? missingCoverage(report) : [];
    if (lacking.length > 0)
      throw new CheckFailedError('liveness', `none of: ${lacking.join(', ')}`);
    return { ...told(), report };
  } catch (error) {
    const kind = error instanceof CheckFailedError ? error.kind : 'contract';
    const message = error instanceof Error ? (error.stack ?? error.message) : String(error);
    return { ...told(), failure: { kind, message, step: world.steps, atMs: world.nowMs } };
  }
}

/** Two failures are the same if they say the same, numbers aside. */
export const failureSignature = ({ kind, message }: SeedFailure): string =>
  `${kind}: ${(message.split('\n')[0] ?? '').replace(/\d+(\.\d+)*/g, '#').replace(/".*"/g, '…')}`;

/** The line that replays it. */
export function formatReplayCommand({ seed, ...rest }: SeedCase): string {
  const given = Object.keys(rest).length === 0 ? '' : ` --with '${JSON.stringify(rest)}'`;
  return `npm run simulate -- --seed ${seed}${given}`;
}
