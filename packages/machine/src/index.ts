/**
 * Defines a replicated state machine as plain functions over JavaScript values.
 *
 * @module @rsl/machine
 */
export {
  type Commands,
  type CreateMachineOptions,
  defineMachine,
  type EffectsOf,
  type Machine,
  type MachineInstance,
  type Queries,
  type State,
  type Watches,
} from './define-machine.ts';
export type {
  Call,
  CommandCalls,
  CommandContext,
  MachineContext,
  MachineDefinition,
  MigrationContext,
  QueryCallOptions,
  QueryCalls,
  Schema,
  SliceDefinition,
  Watch,
  WatchCalls,
} from './definition/definition.ts';
export { defineSlice } from './define-slice.ts';
export type { Given, Slice, WithSlices } from './definition/inference.ts';
export type { ExecutedCall, Invocation } from './codec/machine-codec.ts';
export type {
  TestEffect,
  TestMachine,
  TestMachineOptions,
  TestSession,
  TestTimer,
} from './testing/api.ts';
export { testMachine } from './testing/test-machine.ts';
export type { ResentQuery } from './execution/query-runner.ts';
export type { ChangeFeed, ReadSet } from './state/read-sets.ts';
export { cache } from './guards/cache.ts';
export { copyOf } from './state/view.ts';
export { machineCodec } from './codec/machine-codec.ts';
export type { EffectReplica, EffectRunner, RunEffectsOptions } from './effects/effect-runner.ts';
export {
  type Effect,
  effect,
  type EffectContext,
  type EffectHandlers,
  type EffectOptions,
  type EffectRecorders,
  type Effects,
} from './definition/effect.ts';
export type { PendingItem, PendingWorkEditor } from './definition/pending-work-editor.ts';
export type { WorkStore } from './definition/store.ts';
export type {
  DropWorkOptions,
  FailedWorkReplica,
  FailingEffect,
  FailingEffects,
  LiftedBlock,
  ListWorkOptions,
  SetAside,
  SetAsideWork,
  WorkSelection,
} from './execution/failed-work.ts';
export {
  type Schedulers,
  type Timer,
  timer,
  type TimerId,
  type Timers,
} from './definition/timer.ts';
export { type OnDisk, onDisk, type Store } from './definition/store.ts';

// With `declaration: true`, the compiler names these in the inferred types of a user's exports.
export type { CallOptions, CommandCodec, ProposeOptions } from '@rsl/core';
