/**
 * Runs a replicated state machine with `startNode`, or many with `startHost`, and calls it from
 * another process with `connect`. It also re-exports the few names that an application needs from
 * the packages that it combines.
 *
 * @module @rsl/node
 */
export { connect, type ConnectOptions, hashPassword, type RslClient } from '@rsl/client';
export {
  ApplicationError,
  InvalidArgumentError,
  isRslError,
  RslError,
  type SessionId,
  silentLogger,
  type StateOwner,
  type StoredPosition,
  TransferError,
} from '@rsl/core';
export {
  cache,
  type CommandContext,
  type Commands,
  copyOf,
  defineMachine,
  defineSlice,
  effect,
  type EffectsOf,
  type Machine,
  onDisk,
  type Queries,
  type State,
  type Store,
  timer,
  type TimerId,
} from '@rsl/machine';
export { enableLookupProcess, type TlsOptions } from '@rsl/transport-tcp';
export type { MemberAddresses } from './addresses.ts';
export { type AdminConnection, connectAdmin } from './administration/connect-admin.ts';
export type { NodeOptions, RslNode } from './api.ts';
export type {
  History,
  HistoryCall,
  HistoryCaller,
  HistoryEntry,
  HistoryOptions,
  StatePath,
} from './history/api.ts';
export { readHistory } from './history/read-history.ts';
export type { HostOptions, RslHost } from './host/api.ts';
export { startHost } from './host/start-host.ts';
export { withReleases } from '@rsl/releases';
export { startNode } from './startup/start-node.ts';
export { createSnapshot, restoreBackup, rewriteSnapshot } from './storage/initial-state.ts';
export { testMachine, type TestMachineOptions } from './storage/test-machine.ts';

// With `declaration: true`, the compiler names these in the inferred types of an application's
// exports. Under pnpm, the application cannot import them from the packages that declare them.
export type { Client, ClientServer, Users } from '@rsl/client';
export type { LaggingMember } from '@rsl/config-change';
export type {
  Alarm,
  CallOptions,
  ExecutedSlot,
  GroupSettings,
  Logger,
  Member,
  PeerAddress,
  ProposeOptions,
  Replica,
  ReplicaId,
  ReplicaMetrics,
  ReplicaStatus,
  Role,
  SkipProgress,
  Slot,
  StopVerdict,
} from '@rsl/core';
export type { SnapshotMeta } from '@rsl/core/protocol';
export type {
  CommandCalls,
  Effect,
  Effects,
  ExecutedCall,
  FailingEffect,
  FailingEffects,
  LiftedBlock,
  Given,
  Invocation,
  MachineInstance,
  OnDisk,
  QueryCallOptions,
  QueryCalls,
  SetAside,
  SetAsideWork,
  Slice,
  TestEffect,
  TestMachine,
  TestSession,
  TestTimer,
  Timer,
  Watch,
  WatchCalls,
  WithSlices,
  WorkStore,
} from '@rsl/machine';
export type { SavedSnapshot, SnapshotOperation, Snapshots } from '@rsl/snapshot';
export type { RestoredBackup } from '@rsl/snapshot/offline';
export type { TlsStatus } from '@rsl/transport-tcp';
export type { NodeMachine, NodeSession } from './api.ts';
export type { Members } from './membership/members.ts';
export type { GroupOverview } from './monitor/overview.ts';
export type { Backup } from './storage/backup.ts';
