/**
 * Reads and verifies a log directory without modifying it.
 *
 * ```ts
 * import { inspectLog } from '@rsl/log-file/inspect';
 *
 * const { damage, stores } = await inspectLog('data/1/log');
 * ```
 *
 * @module @rsl/log-file/inspect
 */
export { checkLogOwner } from './check-log-owner.ts';
export { openDecidedLog, openSurvivorLog } from './decided-log.ts';
export { inspectLog } from './inspect-log.ts';
export type {
  DecidedLogOptions,
  InspectedWriteGroup,
  InspectedRecord,
  InspectedSegment,
  InspectedStore,
  InspectLogOptions,
  LogReport,
  SurvivorLog,
  SurvivorLogOptions,
} from '@rsl/storage/inspect';
