/** What the library's own tests and tools need of a simulation. Applications must not import it. */
export { frameFaultKinds } from './faults/fault-profile.ts';
export type { ClockConfig } from './random-config.ts';
export type { InternalSimulationOptions } from './simulation-plan.ts';
export { Simulation } from './simulation.ts';
export {
  type RuntimeReport,
  RuntimeSimulation,
  type RuntimeSimulationOptions,
} from './runtimes/runtime-simulation.ts';
