/**
 * Stores a replica's promises and votes in a sequence of files (segments). Each record is synced to
 * disk before it is acknowledged.
 *
 * ```ts
 * import { startReplica } from '@rsl/core';
 * import { fileLog } from '@rsl/log-file';
 *
 * const replica = await startReplica({ …, log: fileLog('data/1/log') });
 * ```
 *
 * @module @rsl/log-file
 */
export { fileLog } from './file-log.ts';
export { type LockedLog, lockLog } from './write/lock-log.ts';
export type { FileLogOptions } from './options.ts';
export { type OpenSharedLog, sharedFileLog, type SharedFileLog } from './shared/shared-file-log.ts';
