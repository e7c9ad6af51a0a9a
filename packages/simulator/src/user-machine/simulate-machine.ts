/** Runs a machine from `defineMachine` in a `Simulation`, one seed after the other. */
import { defaultLimits, RslError } from '@rsl/core';
import type { Machine, MachineInstance } from '@rsl/machine';
import { encodeReport, updateKinds, workOf } from '@rsl/machine/internal';
import { withReadOnlyCopies } from '@rsl/releases/internal';
import { SeededRandom } from '@rsl/testing';
import type { ClientTurn, Workload } from '../client-turn.ts';
import type { InternalSimulationOptions } from '../simulation-plan.ts';
import { Simulation } from '../simulation.ts';
import type { SimulationReport } from '../simulation-report.ts';
import { CheckFailedError } from '../checkers/check.ts';
import { CheckedMachine } from './checked-machine.ts';
import { CommandSource } from './command-source.ts';
import { Finding, showError, SimulationFailedError } from './failure.ts';
import { operationNamesOf } from './generators.ts';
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
 * partitions and disk faults. The replicas save, restore and exchange snapshots throughout. With
 * the option `previous`, `machine` is deployed on top of it. See docs/guide/testing.md.
 *
 * Rejects with a `SimulationFailedError` at the first bug. Its message has the last commands and
 * the seed that replays the run. Rejects with RSL_INVALID_OPTION for an unknown or invalid option.
 * Like a node, it runs a copy of the machine's module, or else rejects with RSL_INVALID_MACHINE.
 */
export function simulateMachine<M extends Machine, P extends Machine = M>(
  machine: M,
  options: SimulateMachineOptions<NoInfer<M>, P>,
): Promise<MachineReport<M>>;
export async function simulateMachine(
  machine: AnyMachine,
  options: AnyOptions,
): Promise<MachineReport<AnyMachine>> {
  checkOptions(machine, options);
  const previous = options.previous && {
    ...options.previous,
    machine: await withReadOnlyCopies(options.previous.machine),
  };
  return runSeeds(await withReadOnlyCopies(machine), { ...options, ...(previous && { previous }) });
}

async function runSeeds(
  machine: AnyMachine,
  options: AnyOptions,
): Promise<MachineReport<AnyMachine>> {
  const seeds = seedsOf(options);
  const instance = await createFirstInstance(machine, options, seeds[0] as number);
  if (options.previous !== undefined)
    await createFirstInstance(options.previous.machine, options, seeds[0] as number);
  const counts = new Map(
    operationNamesOf(machine, 'command').map((name) => [name, { succeeded: 0, rejected: 0 }]),
  );
  const totals = { simulatedMs: 0, queries: 0, restores: 0, transfers: 0 };
  const upgradeTotals = { upgrades: 0, rollbacks: 0, refused: 0 };
  const faults: Record<string, number> = {};
  for (const seed of seeds) {
    const checker = new MachineChecker(machine, options, new SeededRandom(seed).fork('queries'));
    const source = new CommandSource(checker);
    const report = await checker.closeInstancesAfter(() =>
      runSeed(seed, checker, source, instance),
    );
    for (const [name, errorCode] of checker.outcomes(instance)) {
      // A refusal has no name.
      const count = counts.get(name);
      if (name === '') upgradeTotals.refused += 1;
      else if (count !== undefined) count[errorCode === undefined ? 'succeeded' : 'rejected'] += 1;
    }
    for (const [kind, count] of Object.entries(report.faults))
      faults[kind] = (faults[kind] ?? 0) + count;
    totals.simulatedMs += report.simulatedMs;
    totals.queries += checker.queryCount;
    totals.restores += report.snapshots.loads + report.snapshots.installs;
    totals.transfers += report.snapshots.fetches;
    upgradeTotals.upgrades += report.operator.upgrades ?? 0;
    upgradeTotals.rollbacks += report.operator.rollbacks ?? 0;
    upgradeTotals.refused += source.refusedCount;
  }
  return { seeds, ...totals, ...upgradeTotals, commands: Object.fromEntries(counts), faults };
}

/**
 * Creates and closes an instance, whose codec stays usable. Throws SimulationFailedError if the
 * initial state is invalid.
 */
async function createFirstInstance(
  machine: AnyMachine,
  options: AnyOptions,
  seed: number,
): Promise<MachineInstance> {
  const checker = new MachineChecker(machine, options, new SeededRandom(seed));
  let instance: MachineInstance;
  try {
    instance = checker.createInstance(machine);
  } catch (error) {
    throw error instanceof Finding ? new SimulationFailedError(error, seed, []) : error;
  }
  await instance.close?.();
  return instance;
}

/**
 * Simulates one seed. `instance` is used only to decode commands and results for error messages.
 */
async function runSeed(
  seed: number,
  checker: MachineChecker,
  source: CommandSource,
  instance: MachineInstance,
): Promise<SimulationReport> {
  const { previous } = checker.options;
  const onFinding = (finding: unknown): void => simulation.fail(finding);
  const simulation: Simulation = new Simulation({
    ...groupOptionsOf(checker.options),
    seed,
    stateMachine: (replica, machine) =>
      new CheckedMachine(checker, { replica, machine }, onFinding),
    ...(previous && { releases: { previous: previous.machine, next: checker.machine } }),
    workload: createWorkload(source),
    remoteWorkload: {
      command: (random, machine) => source.next(random, machine as CheckedMachine)?.unchecked,
    },
  });
  try {
    return await simulation.run();
  } catch (error) {
    const { executed } = simulation.checkers.outcomes;
    const finding = refusalOf(error, checker) ?? toFinding(error, executed, source);
    throw new SimulationFailedError(finding, seed, checker.lastCommands(instance, finding.slot));
  }
}

/** The errors with which a replica refuses to run a release. */
const refusalCodes: readonly string[] = ['RSL_INCOMPATIBLE', 'RSL_INVALID_OPTION'];

/** Returns a `Finding` if the run failed because a replica refused the user's code. */
function refusalOf(error: unknown, checker: MachineChecker): Finding | undefined {
  const cause = error instanceof CheckFailedError ? error.cause : undefined;
  if (!(cause instanceof RslError) || !refusalCodes.includes(cause.code)) return undefined;
  const message = `A replica refused to run the code, with ${cause.code}: ${cause.message}.`;
  const kind = checker.options.previous === undefined ? 'exception' : 'upgrade';
  return new Finding(kind, message, { cause });
}

/** Converts the error of a failed run to a `Finding`. */
function toFinding(cause: unknown, executedCount: number, source: CommandSource): Finding {
  if (cause instanceof Finding) return cause;
  if (executedCount === 0 && source.refusedCount > 0) {
    const message = 'The previous release has none of the generated commands';
    return new Finding('vacuous', `${message}; generate some in \`previous.command\`.`, { cause });
  }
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
  // Moves time by years, so a timer that repeats at fixed times would stall the run.
  wrongClock: 0,
} as const;

function groupOptionsOf(options: AnyOptions): Omit<InternalSimulationOptions, 'seed'> {
  const { durationMs = 3_000, faults = {}, replicas = 3 } = options;
  const { batchCommandsMax, commandBytesMax, forwardedBytesMax, frameBytesMax, sendQueueBytesMax } =
    defaultLimits;
  return {
    durationMs,
    replicas,
    clients: 3,
    // The other modes cost more, and make no difference to the machine.
    mode: 'inline',
    // Deploys add phases of its own.
    faultPhaseMs: options.previous === undefined ? 3_000 : 1_000,
    safetyOnly: false,
    faults:
      faults === 'none'
        ? faults
        : { ...defaultFaults, ...(options.previous && { wipe: 1 }), ...faults },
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
      retainMigrationMs: 2_000,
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

function createWorkload(source: CommandSource): Workload {
  return async (turn) => {
    const machine = turn.stateMachine as CheckedMachine;
    await source.prepare(machine);
    await Promise.all([completeEffects(turn, machine), proposeCommands(turn, source, machine)]);
  };
}

async function proposeCommands(
  turn: ClientTurn,
  source: CommandSource,
  machine: CheckedMachine,
): Promise<void> {
  const { random } = turn;
  const roll = random.nextInt(100);
  const length = roll < 60 ? 1 : 2 + random.nextInt(6);
  const commands = Array.from({ length }, () => source.next(random, machine) ?? []).flat();
  const [first] = commands;
  if (first === undefined) return;
  // Use short TTLs, so that some sessions expire.
  if (roll < 30) await turn.proposeInSession(first.unchecked, random.pick([1_000, 1_000, 5_000]));
  else if (roll < 60) await turn.propose(first.checked);
  else await turn.proposeMany(commands.map(({ checked }) => checked));
}

/** The chance that an effect stays pending for another turn, as if its function had failed. */
const effectFailurePercent = 25;
/** Keeps a report within the limits of a command. */
const completedEffectsMax = 256;

/** Completes pending side effects as a leader would, but without running any function. */
async function completeEffects(turn: ClientTurn, { instance }: CheckedMachine): Promise<void> {
  const updates = [...workOf(instance).items.values()]
    .filter(({ kind }) => kind === 'effect' && !turn.random.chance(effectFailurePercent))
    .slice(0, completedEffectsMax)
    .map(({ id }) => [updateKinds.succeeded, id, /* attempt */ 1] as const);
  if (updates.length > 0) await turn.proposeMany([encodeReport(updates)]);
}
