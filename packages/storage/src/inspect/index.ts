/** The parts of the offline tools that do not depend on a log's format. */
export { type DecidedLogOptions, readDecidedLog } from './decided-log.ts';
export type * from './report.ts';
export { type LostSlots, StoreSummary } from './store-summary.ts';
export type * from './stored-types.ts';
export { abandonedStoreError, parseSuccessor, type Successor } from './successor.ts';
export { readSurvivorLog, type SurvivorLog, type SurvivorLogOptions } from './survivor-log.ts';
