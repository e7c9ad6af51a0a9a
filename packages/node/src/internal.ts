/** Helpers for the other `@rsl` packages. Applications must not import them. */
export { checkAccess, toAccessError } from '@rsl/storage/data-files';
export type {
  ConnectAdminOptions,
  OperationArgs,
  OperationName,
  OperationResult,
} from './administration/connect-admin.ts';
export type { MembersState } from './administration/members-state.ts';
export { fromTaggedJson, toTaggedJson } from './administration/tagged-json.ts';
export type { NodeMachine, NodeSnapshotOptions } from './api.ts';
export { writeBackup } from './storage/backup.ts';
export { checkNoLaterSlots } from './storage/check-backup.ts';
export { checkHostDirectory } from './storage/check-directory.ts';
export { checkLoadable } from './storage/check-loadable.ts';
export { groupDirectoryOf, markRecovered, writeGroupDirectory } from './host/group-storage.ts';
export type { HistoryReader } from './history/history-reader.ts';
export { openHistory } from './history/read-history.ts';
export { openHost } from './host/start-host.ts';
export { assembleNode } from './startup/start-node.ts';
export { readLocation } from './storage/log-location.ts';
export type {
  AddOptions,
  Members,
  MembersChange,
  MembersChangeResult,
} from './membership/members.ts';
export { type GroupMonitor, groupMonitorOf } from './monitor/group-monitor.ts';
export { replicaStates } from './monitor/member-report.ts';
export type { GroupOverview, MemberOverview, MemberReport } from './monitor/overview.ts';
