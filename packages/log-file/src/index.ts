/**
 * Stores a replica's promises and votes in segment files, and syncs them before they are
 * acknowledged.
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
export { type FileLogArguments, fileLog, remoteFileLog } from './file-log.ts';
export { type LockedLog, lockLog } from './write/lock-log.ts';
export type { FileLogOptions } from './options.ts';
export type { Successor } from './format/successor.ts';
export { sharedFileLog, type SharedFileLog } from './shared/shared-file-log.ts';
