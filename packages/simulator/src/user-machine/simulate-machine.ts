/** Runs a machine from `defineMachine` in a `Simulation`, one seed after the other. */
import { defaultLimits, InvalidOptionError } from '@rsl/core';
import type { Machine, MachineInstance } from '@rsl/machine';
import { SeededRandom } from '@rsl/testing';
import type { Workload } from '../client-turn.ts';
import type { RemoteWorkload } from '../external-clients.ts';
import { Simulation, type SimulationOptions } from '../simulation.ts';
import type { SimulationReport } from '../simulation-report.ts';
import { StuckTimerError } from '../checkers/timers.ts';
import { CheckedMachine } from './checked-machine.ts';
import { Finding, showError, SimulationFailedError } from './failure.ts';
import { generateCommand, operationNamesOf } from './generators.ts';
import { MachineChecker } from './machine-checker.ts';
import {
  type AnyMachine,
  type AnyOptions,
  checkOptions,
  type MachineReport,
  seedsOf,
  type SimulateMachineOptions,
} from './options.ts';

/**
 * Runs a group of replicas of `machine` on random commands, in simulated time, under crashes,
 * partitions and disk faults. The replicas save, restore and exchange snapshots throughout. See
 * docs/guide/testing.md.
 *
 * Rejects with a `SimulationFailedError` at the first bug. Its message has the last commands and
 * the seed that replays the run. Rejects with RSL_INVALID_OPTION for an unknown or invalid option.
 */
export function simulateMachine<M extends Machine>(
  machine: M,
  options: SimulateMachineOptions<NoInfer<M>>,
): Promise<MachineReport<M>>;
export async function simulateMachine(
  machine: AnyMachine,
  options: AnyOptions,
): Promise<MachineReport<AnyMachine>> {
  checkOptions(machine, options);
  const seeds = seedsOf(options);
  const instance = createFirstInstance(machine, options, seeds[0] as number);
  if (instance.open !== undefined) {
    const reason =
      'has `open`, but the simulator cannot crash real storage; simulate a definition without ' +
      '`open`, whose `state` creates an empty store in memory';
    throw new InvalidOptionError('machine', reason);
  }
  const counts = new Map(
    operationNamesOf(instance, 'command').map((name) => [name, { succeeded: 0, rejected: 0 }]),
  );
  const totals = { simulatedMs: 0, queries: 0, restores: 0, transfers: 0 };
  const faults: Record<string, number> = {};
  const warnings = new Set<string>();
  for (const seed of seeds) {
    const checker = new MachineChecker(machine, options, new SeededRandom(seed).fork('queries'));
    const report = await runSeed(seed, checker, instance, machine);
    for (const [name, isRejected] of checker.outcomes(instance)) {
      const count = counts.get(name);
      if (count !== undefined) count[isRejected ? 'rejected' : 'succeeded'] += 1;
    }
    for (const [kind, count] of Object.entries(report.faults))
      faults[kind] = (faults[kind] ?? 0) + count;
    for (const warning of checker.warnings) warnings.add(warning);
    totals.simulatedMs += report.simulatedMs;
    totals.queries += checker.queryCount;
    totals.restores += report.snapshots.loads + report.snapshots.installs;
    totals.transfers += report.snapshots.fetches;
  }
  return {
    seeds,
    ...totals,
    commands: Object.fromEntries(counts),
    faults,
    warnings: [...warnings],
  };
}

/** Creates an instance. Throws SimulationFailedError if the machine's initial state is invalid. */
function createFirstInstance(
  machine: AnyMachine,
  options: AnyOptions,
  seed: number,
): MachineInstance {
  try {
    return new MachineChecker(machine, options, new SeededRandom(seed)).createInstance();
  } catch (finding) {
    throw new SimulationFailedError(finding as Finding, seed, []);
  }
}

/**
 * Simulates one seed. `instance` is used only to decode commands and results for error messages.
 */
async function runSeed(
  seed: number,
  checker: MachineChecker,
  instance: MachineInstance,
  { classes }: AnyMachine,
): Promise<SimulationReport> {
  const command = commandSourceOf(checker.options.command);
  const onFinding = (finding: unknown): void => simulation.fail(finding);
  const simulation: Simulation = new Simulation({
    ...groupOptionsOf(checker.options),
    seed,
    stateMachine: (replica) => new CheckedMachine(checker, replica, onFinding),
    workload: createWorkload(command),
    remoteWorkload: { command, classes },
  });
  try {
    return await simulation.run();
  } catch (error) {
    const finding = toFinding(error, simulation.checkers.outcomes.executed);
    throw new SimulationFailedError(finding, seed, checker.lastCommands(instance, finding.slot));
  }
}

/** Converts the error of a failed run to a `Finding`. */
function toFinding(cause: unknown, executedCount: number): Finding {
  if (cause instanceof Finding) return cause;
  if (cause instanceof StuckTimerError)
    return new Finding('timer', `A timer is stuck: ${cause.message}.`, { cause });
  if (executedCount === 0) {
    const message = `No command executed, so nothing was tested: ${showError(cause)}`;
    return new Finding('vacuous', message, { cause });
  }
  const advice = 'Please report this as a bug in RSL.';
  const message = `A replication check failed: ${showError(cause)}\n${advice}`;
  return new Finding('replication', message, { cause });
}

/** A run injects rounds of faults until `hasEnoughCoverage` is true or it reaches this limit. */
const roundsMax = 10;

const hasEnoughCoverage = ({ executed, snapshots }: SimulationReport): boolean =>
  executed >= 150 && snapshots.fetches > 0 && snapshots.installs + snapshots.loads > 0;

/** The numbers are intensities, from 0 (off) to 3. */
const defaultFaults = {
  crash: 2,
  isolate: 2,
  // Makes a replica fetch a peer's snapshot.
  snapshotLoss: 3,
  // Once a replica is lost for good, no other one may lose its snapshots.
  replicaLoss: 0,
  // These take long, and do not exercise the machine.
  addressChange: 0,
  repeatedCreation: 0,
  // Moves time by years, so a periodic timer would stall the run.
  wrongClock: 0,
} as const;

function groupOptionsOf(options: AnyOptions): Omit<SimulationOptions, 'seed'> {
  const { durationMs = 3_000, faults = {}, replicas = 3 } = options;
  const { batchCommandsMax, commandBytesMax, forwardedBytesMax, frameBytesMax, sendQueueBytesMax } =
    defaultLimits;
  return {
    durationMs,
    replicas,
    clients: 3,
    faultPhaseMs: 3_000,
    safetyOnly: false,
    faults: faults === 'none' ? faults : { ...defaultFaults, ...faults },
    limits: {
      batchCommandsMax,
      commandBytesMax,
      forwardedBytesMax,
      frameBytesMax,
      sendQueueBytesMax,
      // A cache would let a replica catch up on truncated slots without a snapshot.
      cacheBytesMax: 1,
    },
    // Ticks, heartbeats and idle periods cost real time and do not exercise the machine.
    timings: {
      tickMs: 50,
      heartbeatMs: 100,
      electionTimeoutMsMin: 400,
      candidateTimeoutMsMin: 200,
      quiesceAfterMs: 0,
    },
    // Save often and truncate as far as possible, so that even a short outage needs a peer's
    // snapshot. Each replica saves at different slots. If the machine's snapshots omit some state,
    // the restored replicas then differ, which exposes the bug.
    snapshots: (replica) => ({
      everySlots: 10 + 3 * replica,
      keep: 2,
      retainSlots: 0,
      retainBytes: 0,
      followersOnly: false,
      bytesPerSecondMax: 0,
      // The simulator compares the states itself, and can say where they differ.
      compareEverySlots: 0,
      compareEveryMs: 0,
    }),
    canStop: (report) => report.rounds >= roundsMax || hasEnoughCoverage(report),
  };
}

/** Generates no command while the state still has the shape of an older machine version. */
const commandSourceOf =
  (generator: AnyOptions['command']): RemoteWorkload['command'] =>
  (random, stateMachine) => {
    const { instance, isMigrated } = stateMachine as CheckedMachine;
    return isMigrated ? generateCommand(generator, random, instance) : undefined;
  };

function createWorkload(command: RemoteWorkload['command']): Workload {
  return async (turn) => {
    const { random, stateMachine } = turn;
    if (!(stateMachine as CheckedMachine).isMigrated) return;
    const next = (): Uint8Array => command(random, stateMachine) as Uint8Array;
    const roll = random.nextInt(100);
    // Use short TTLs, so that some sessions expire.
    if (roll < 30) await turn.proposeInSession(next(), random.pick([1_000, 1_000, 5_000]));
    else if (roll < 60) await turn.propose(next());
    else await turn.proposeMany(Array.from({ length: 2 + random.nextInt(6) }, next));
  };
}
