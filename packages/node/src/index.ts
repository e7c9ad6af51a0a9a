/**
 * Runs a replicated state machine with `startNode`, and calls it from another process with
 * `connect`.
 *
 * @module @rsl/node
 */
export { createUsers, type Credentials, hashPassword, type Users } from '@rsl/client';
export type {
  AddressResolver,
  AuthorizeRequest,
  AuthorizeResult,
  TlsIdentity,
  TlsMode,
  TlsOptions,
  TlsStatus,
} from '@rsl/transport-tcp';
export type { MemberAddress, MemberAddresses } from './addresses.ts';
export type * from './api.ts';
export { type ConnectOptions, connect, type RslClient } from './connect.ts';
export {
  type BackupSource,
  createSnapshot,
  type NewNode,
  restoreBackup,
  rewriteSnapshot,
} from './initial-state.ts';
export type {
  AddOptions,
  Members,
  MembersChange,
  MembersChangeResult,
  NodeMember,
} from './members.ts';
export { type MigrateLogOptions, migrateLog } from './migrate-log.ts';
export { startNode } from './start-node.ts';
