/**
 * Stores a replica's promises and votes on non-volatile memory. An append is made durable by CPU
 * instructions (cache line flushes and fences), without a write or sync system call.
 *
 * ```ts
 * import { startReplica } from '@rsl/core';
 * import { nvmLog } from '@rsl/log-nvm';
 *
 * const replica = await startReplica({ …, log: nvmLog('/mnt/pmem/1.log') });
 * ```
 *
 * @module @rsl/log-nvm
 */
export { type LockedNvmLog, lockNvmLog } from './inspect.ts';
export { nvmLog } from './nvm-log.ts';
export { growNvmLog } from './offline.ts';
export type { NvmLogOptions } from './options.ts';
