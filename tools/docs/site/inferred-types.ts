/**
 * The types that the functions of `@rsl/node` take and return, but that it does not export. This is
 * not an entry point. To name such a type, derive it, as in `RslNode['members']`.
 *
 * @module @rsl/node/inferred-types
 */
export type { MemberAddress } from '@rsl/node/src/addresses.ts';
export type {
  ConnectAdminOptions,
  OperationName,
} from '@rsl/node/src/administration/connect-admin.ts';
export type {
  LocalNodeOptions,
  NodeEvents,
  NodeMachine,
  NodeSession,
  NodeSnapshotOptions,
  SharedReplicaOptions,
} from '@rsl/node/src/api.ts';
export type {
  HostEvents,
  HostedNodeOptions,
  HostedRestoreOptions,
} from '@rsl/node/src/host/api.ts';
export type {
  AddOptions,
  Members,
  MembersChange,
  MembersChangeResult,
  NodeMember,
} from '@rsl/node/src/membership/members.ts';
export type * from '@rsl/node/src/monitor/overview.ts';
export type { Backup } from '@rsl/node/src/storage/backup.ts';
export type { BackupSource, NewNode } from '@rsl/node/src/storage/initial-state.ts';
