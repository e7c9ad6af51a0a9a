/**
 * A replica's log on non-volatile memory: what it promised and what it voted for is durable after
 * two fences of the processor, without a call of the system.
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
export { type NvmLogArguments, nvmLog, remoteNvmLog } from './nvm-log.ts';
export {
  growNvmLog,
  type NvmLogDamage,
  type VerifyNvmLogOptions,
  verifyNvmLog,
} from './offline.ts';
export type { NvmLogOptions } from './options.ts';
