/** Helpers for the `rsl` command and `rsl-server`. Applications must not import them. */
export type {
  OperationArgs,
  OperationName,
  OperationResult,
} from './administration/connect-admin.ts';
export type { MembersState } from './administration/members-state.ts';
export { fromTaggedJson, toTaggedJson } from './administration/tagged-json.ts';
export { writeBackup } from './storage/backup.ts';
export { groupDirectoryOf, markRecovered, writeGroupDirectory } from './host/group-storage.ts';
export { readLocation } from './storage/log-location.ts';
export { loadStoredMachine } from './releases/release-copies.ts';
export { type GroupMonitor, groupMonitorOf } from './monitor/group-monitor.ts';
export { replicaStates } from './monitor/member-report.ts';
