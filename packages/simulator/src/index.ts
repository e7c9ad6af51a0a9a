/**
 * A deterministic simulator that runs a whole group under injected faults, and a linearizability
 * checker.
 *
 * @module @rsl/simulator
 */
import type { SimulationOptions } from './simulation-plan.ts';
import type { SimulationReport } from './simulation-report.ts';
import { Simulation as InternalSimulation } from './simulation.ts';

export type { SeededRandom } from '@rsl/testing';
export { CheckFailedError, type FailureKind } from './checkers/check.ts';
export {
  type Operation,
  type SequentialModel,
  type RemainingOperations,
  type LinearizabilityOptions,
  type LinearizabilityViolation,
  type LinearizabilityResult,
  checkLinearizability,
  explainViolation,
} from './checkers/linearizability.ts';
export {
  type Workload,
  ReplicaDownError,
  ClientTurn,
} from './client-turn.ts';
export type { RemoteWorkload } from './external-clients.ts';
export {
  type FaultKind,
  faultKinds,
  type FaultLevel,
  type FaultProfile,
} from './faults/fault-profile.ts';
export type { ReleasePair } from './releases.ts';
export type { SimulationOptions } from './simulation-plan.ts';
export type { OperatorStep, SimulationReport } from './simulation-report.ts';
export { type MachineFailureKind, SimulationFailedError } from './user-machine/failure.ts';
export type {
  GeneratedCall,
  MachineReport,
  PreviousRelease,
  SimulateMachineOptions,
} from './user-machine/options.ts';
export { simulateMachine } from './user-machine/simulate-machine.ts';

/**
 * Runs a whole group of production replicas on simulated time, network, disks and clients. The same
 * seed and options always give the same trace.
 */
export interface Simulation {
  /** Runs the simulation to its end. Rejects with a `CheckFailedError` if a check fails. */
  run(): Promise<SimulationReport>;
}

/** Creates a simulation, as in `new Simulation({ seed })`. Throws RSL_INVALID_OPTION. */
export const Simulation: new (options: SimulationOptions) => Simulation = InternalSimulation;
