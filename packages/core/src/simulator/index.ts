/**
 * A deterministic simulator that runs a whole group under injected faults, and a linearizability
 * checker.
 *
 * @module @rsl/core/simulator
 */
export { CheckFailedError, type FailureKind } from './checkers/check.ts';
export {
  type Workload,
  ReplicaDownError,
  ClientTurn,
  type ClientTurnOptions,
} from './client-turn.ts';
export * from './checkers/linearizability.ts';
export {
  type FaultKind,
  faultKinds,
  type FaultLevel,
  frameFaultKinds,
  type FaultProfile,
} from './faults/fault-profile.ts';
export {
  type CrashPoint,
  memoryAddress,
  type SimLayerFactory,
  type SimLayersContext,
  SimProcess,
  type SimProcessEvents,
  type SimProcessOptions,
} from './process.ts';
export type { SnapshotCounts } from './checkers/snapshots.ts';
export type { DivergenceCounts } from './faults/divergence-faults.ts';
export * from './world.ts';
export type { ClockConfig } from './random-config.ts';
export type { LogBounds } from './checkers/bounds.ts';
export type { ResourceOptions } from './resources/resource-plan.ts';
export { Simulation, type SimulationOptions, type SimulationReport } from './simulation.ts';
export { type MachineFailureKind, SimulationFailedError } from './user-machine/failure.ts';
export type {
  CommandCounts,
  GeneratedCall,
  MachineReport,
  SimulateMachineOptions,
} from './user-machine/options.ts';
export { simulateMachineWithLayers } from './user-machine/simulate-machine.ts';
