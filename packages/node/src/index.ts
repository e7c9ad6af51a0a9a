/**
 * Runs a replicated state machine with `startNode`, or many with `startHost`, and calls it from
 * another process with `connect`. It re-exports what an application needs from the packages that it
 * combines.
 *
 * @module @rsl/node
 */
export {
  type Client,
  type ClientServer,
  createUsers,
  type Credentials,
  hashPassword,
  type Users,
} from '@rsl/client';
export {
  type Alarm,
  type AlarmMessage,
  ApplicationError,
  type ArgumentIssue,
  type CallOptions,
  type CommandMessage,
  CommandExceptionError,
  ConnectError,
  CorruptionError,
  type DiagnosticSource,
  DivergedError,
  type EffectBacklog,
  type ExecutedSlot,
  IllegalChangeError,
  InvalidArgumentError,
  InvalidOptionError,
  isRslError,
  type Leadership,
  type LeadershipMessage,
  type Logger,
  type MembershipMessage,
  OverloadedError,
  type ProposeOptions,
  type ReadMessage,
  type Replica,
  type ReplicaMetrics,
  type ReplicaStatus,
  QueryFailedError,
  type ReleaseStatus,
  ReplayMismatchError,
  RetiredError,
  RslError,
  type RslErrorCode,
  type SessionId,
  silentLogger,
  type SlotMessage,
  SnapshotCorruptError,
  type StateMachine,
  StateMachineFailedError,
  type StopMessage,
  type StoredPosition,
  StreamBehindError,
  type TimerBacklog,
  TransferError,
} from '@rsl/core';
// Every type is needed, because the declarations of an application's machine may refer to it.
export {
  type Call,
  type CommandCalls,
  type CommandContext,
  type CommandHandlers,
  type Commands,
  copyOf,
  type CreateMachineOptions,
  defineMachine,
  type Effect,
  effect,
  type EffectContext,
  type EffectHandlers,
  type EffectOptions,
  type EffectRecorders,
  type Effects,
  type EffectsOf,
  type FrozenMap,
  type Invocation,
  type ListSetAsideOptions,
  type Machine,
  type MachineContext,
  type MachineDefinition,
  type MachineInstance,
  type MigrationContext,
  type OnDisk,
  onDisk,
  type PendingItem,
  type PendingWorkEditor,
  type Queries,
  type QueryCallOptions,
  type QueryCalls,
  type QueryHandlers,
  type Schedulers,
  type Schema,
  type SetAside,
  type SetAsideWork,
  SnapshotMap,
  type State,
  type Store,
  type TestEffect,
  type TestMachine,
  testMachine,
  type TestMachineOptions,
  type TestSession,
  type TestTimer,
  type Timer,
  timer,
  type TimerId,
  type Timers,
  type Watch,
  type WatchCalls,
  type Watches,
  type WorkStore,
} from '@rsl/machine';
export type { Snapshots } from '@rsl/snapshot';
export type { RestoredBackup } from '@rsl/snapshot/offline';
export {
  type AddressResolver,
  type AuthorizeRequest,
  type AuthorizeResult,
  enableLookupProcess,
  type TlsIdentity,
  type TlsMode,
  type TlsOptions,
  type TlsStatus,
} from '@rsl/transport-tcp';
export type { MemberAddress, MemberAddresses } from './addresses.ts';
export {
  type AdminConnection,
  type ConnectAdminOptions,
  connectAdmin,
} from './administration/connect-admin.ts';
export type * from './api.ts';
export type { Backup } from './storage/backup.ts';
export { type ConnectOptions, connect, type RslClient } from './connect.ts';
export type * from './host/api.ts';
export { startHost } from './host/start-host.ts';
export {
  type BackupSource,
  createSnapshot,
  type NewNode,
  restoreBackup,
  rewriteSnapshot,
} from './storage/initial-state.ts';
export type {
  AddOptions,
  Members,
  MembersChange,
  MembersChangeResult,
  NodeMember,
} from './membership/members.ts';
export type * from './monitor/overview.ts';
export { withReleases } from './releases/release-copies.ts';
export { startNode } from './startup/start-node.ts';
