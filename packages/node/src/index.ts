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
  type StoredPosition,
  TransferError,
} from '@rsl/core';
export {
  type CommandContext,
  type Commands,
  copyOf,
  defineMachine,
  effect,
  type EffectsOf,
  type Machine,
  onDisk,
  type Queries,
  type State,
  type Store,
  testMachine,
  timer,
  type TimerId,
} from '@rsl/machine';
// The compiler names these in the declaration of a machine that an application exports.
export type { CommandCalls, QueryCalls } from '@rsl/machine';
export { enableLookupProcess, type TlsOptions } from '@rsl/transport-tcp';
export type { MemberAddresses } from './addresses.ts';
export { type AdminConnection, connectAdmin } from './administration/connect-admin.ts';
export type { NodeOptions, RslNode } from './api.ts';
export type { HostOptions, RslHost } from './host/api.ts';
export { startHost } from './host/start-host.ts';
export { withReleases } from './releases/release-copies.ts';
export { startNode } from './startup/start-node.ts';
export { createSnapshot, restoreBackup, rewriteSnapshot } from './storage/initial-state.ts';
