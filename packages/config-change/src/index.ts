/**
 * Changes of the members of a group that runs: any set to any other, without losing a command.
 *
 * @module @rsl/config-change
 */
export {
  type ConfigChange,
  configChange,
  type ConfigChangeOptions,
  remoteConfigChange,
} from './config-change.ts';
export type { ChangeCallOptions, ChangeResult, GroupMember, GroupStatus } from './api.ts';
export {
  type ChangeRule,
  changeRules,
  type MembersEdit,
  type NewMember,
} from './protocol/change-rules.ts';
export type { LaggingMember } from './messages.ts';
