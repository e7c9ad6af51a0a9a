/**
 * Defines a replicated state machine as plain functions over JavaScript values.
 *
 * @module @rsl/machine
 */
export {
  type Commands,
  type CreateMachineOptions,
  defineMachine,
  type Machine,
  type MachineInstance,
  type Queries,
  type State,
} from './define-machine.ts';
export type {
  Call,
  CommandCalls,
  CommandContext,
  CommandHandlers,
  MachineContext,
  MachineDefinition,
  MachineWarning,
  QueryCallOptions,
  QueryCalls,
  QueryHandlers,
  Schema,
} from './definition.ts';
export type { Invocation } from './machine-codec.ts';
export type { Classes } from './values/class-table.ts';
export { type FrozenMap, SnapshotMap } from './values/snapshot-map.ts';
export { machineCodec } from './machine-codec.ts';
