/**
 * The main entry point: start a replica, propose commands and read the replicated state.
 *
 * @module @rsl/core
 */
export type { ElectionControls, ElectionOptions, LeaderCandidate } from './api/election-api.ts';
export type { ElectionStatus } from './paxos/election/policy.ts';
export type { Alarm } from './ports/alarm.ts';
export type { RecentOutcome, RecentOutcomes } from './ports/recent-outcomes.ts';
export type { SlotWatchdog, UnfinishedSlot } from './ports/slot-watchdog.ts';
export type { SkipObjection, SkipProgress, SkipSlotOptions } from './api/skips.ts';
export * from './api/api.ts';
export type { TypedEmitter } from './api/typed-emitter.ts';
export type * from './api/replica-metrics.ts';
export type * from './api/replica-options.ts';
export type * from './api/replica-status.ts';
export type {
  RelayLoad,
  RelayOptions,
  SessionCommandRange,
  SessionLookup,
} from './api/relay-types.ts';
export type {
  GroupHealth,
  MemberHealth,
  PendingMigration,
  ReleaseStatus,
  StopVerdict,
  TimeoutStatus,
} from './api/health.ts';
export type {
  GroupMigration,
  GroupRelease,
  GroupSettings,
  ReleaseId,
} from './codec/group-settings.ts';
export type {
  AlarmMessage,
  CommandMessage,
  DiagnosticSource,
  LeadershipMessage,
  MembershipMessage,
  ReadMessage,
  SlotMessage,
  StopMessage,
} from './api/diagnostics.ts';
export type { CommandRun, Span, SpanMessage } from './api/spans.ts';
export {
  ApplicationError,
  type ArgumentIssue,
  CommandExceptionError,
  ConnectError,
  type ConnectFailureReason,
  CorruptionError,
  DivergedError,
  errorCodes,
  IllegalChangeError,
  InvalidArgumentError,
  InvalidOptionError,
  isRslError,
  LogTruncatedError,
  type Outcome,
  OverloadedError,
  QueryFailedError,
  RetiredError,
  RslError,
  type RslErrorCode,
  SnapshotCorruptError,
  StateMachineFailedError,
  StreamBehindError,
  TransferError,
} from './errors/errors.ts';
export { ReplayMismatchError } from './errors/replay-mismatch.ts';
export { lanes, type LanesOptions, type LanesTransport } from './lanes/lanes.ts';
export {
  defaultLimits,
  type PrimaryLimits,
  type PrimaryTimings,
  defaultSlowThresholds,
  defaultTimings,
  type Limits,
  type SlowThresholds,
  type Timings,
} from './limits.ts';
export { resolveLimits } from './options/options.ts';
export type { Ballot } from './paxos/ballot.ts';
export type {
  Addresses,
  GroupId,
  Member,
  Membership,
  ReplicaId,
  StoreId,
} from './paxos/membership.ts';
export type { Slot } from './paxos/slot.ts';
export type { Role } from './ports/client-transport.ts';
export type { Clock } from './ports/clock.ts';
export type { Heap, HeapUsage } from './ports/heap.ts';
export { processHeap, type ProcessLimits, readProcessLimits } from './system/process-heap.ts';
export type { Logger } from './ports/logger.ts';
export { silentLogger } from './system/silent-logger.ts';
export { stderrLogger } from './system/stderr-logger.ts';
export type { Factory } from './ports/factory.ts';
export type { Random } from './ports/random.ts';
export type {
  Backlogs,
  Batch,
  BatchResults,
  CallGate,
  CommandCodec,
  DueWorkMeter,
  DueWorkQuotas,
  EffectBacklog,
  ExecutedHook,
  Releases,
  SlotContext,
  SlotNotes,
  StateMachine,
  StateOwner,
  StoredPosition,
  TimerBacklog,
} from './ports/state-machine.ts';
export type { PeerAddress } from './ports/transport.ts';
export {
  type SharedTransportReplicaOptions,
  openSharedTransport,
  type SharedTransport,
  type SharedTransportOptions,
} from './assembly/shared-transport.ts';
export { sessionLimits } from './sessions/session-limits.ts';
export type { SessionId } from './sessions/session-key.ts';
export { startReplica } from './assembly/start-replica.ts';
