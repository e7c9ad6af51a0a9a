/**
 * Changes the membership of a running group to any other set of replicas, without losing commands.
 *
 * @module @rsl/config-change
 */
export {
  type ConfigChange,
  configChange,
  type ConfigChangeOptions,
} from './config-change.ts';
export type * from './api.ts';
export { changeRules } from './protocol/change-rules.ts';
