/**
 * A deterministic simulator that runs a whole group under injected faults, and a linearizability
 * checker.
 *
 * @module @rsl/simulator
 */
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
  frameFaultKinds,
  type FaultProfile,
} from './faults/fault-profile.ts';
export type { ClockConfig } from './random-config.ts';
export type { ReleasePair } from './releases.ts';
export type { ResourceOptions } from './resources/resource-plan.ts';
export { Simulation, type SimulationOptions } from './simulation.ts';
export type { OperatorStep, SimulationReport } from './simulation-report.ts';
export { type MachineFailureKind, SimulationFailedError } from './user-machine/failure.ts';
export type {
  GeneratedCall,
  MachineReport,
  PreviousRelease,
  SimulateMachineOptions,
} from './user-machine/options.ts';
export { simulateMachine } from './user-machine/simulate-machine.ts';
