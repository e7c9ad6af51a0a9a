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
export { type CrashPoint, SimProcess, type SimProcessEvents } from './process.ts';
export {
  memoryAddress,
  type SimLayerFactory,
  type SimLayersContext,
  type SimProcessOptions,
} from './process.ts';
export type { SnapshotCounts } from './checkers/snapshots.ts';
export type { SimulationReport } from './report.ts';
export * from './world.ts';
export type { SimulationOptions } from './options.ts';
export type { ClockConfig } from './random-config.ts';
export { Simulation } from './simulation.ts';
