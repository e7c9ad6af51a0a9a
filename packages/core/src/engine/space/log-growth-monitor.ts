/**
 * Warns when the log grows large on a replica that takes no snapshots and so never truncates it.
 */
import type { LogStore } from '../../ports/log-store.ts';
import type { Logger } from '../../ports/logger.ts';

const MiB = 1024 * 1024;
const firstWarningBytes = 256 * MiB;
/** No warning is given before this slot, because a new log is mostly preallocated space. */
const slotsMin = 100;

type LogSize = Pick<ReturnType<LogStore['info']>, 'bytesFree' | 'bytesUsed' | 'lastSlot'>;

export class LogGrowthMonitor {
  readonly #logger: Logger;
  #warnedAtBytes: number | undefined;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /**
   * Warns once the log reaches 256 MiB, or earlier if it is as large as the remaining free space.
   * Warns again each time the log doubles.
   */
  check({ bytesFree, bytesUsed, lastSlot }: LogSize): void {
    const warnedAt = this.#warnedAtBytes;
    const thresholdBytes =
      warnedAt === undefined ? Math.min(firstWarningBytes, bytesFree) : 2 * warnedAt;
    if (bytesUsed < Math.max(1, thresholdBytes) || lastSlot < slotsMin) return;
    this.#warnedAtBytes = bytesUsed;
    this.#logger.warn(
      { bytesUsed, bytesFree },
      `the log has grown to ${Math.round(bytesUsed / MiB)} MiB, is never truncated, and is ` +
        'replayed at every start; give every member the snapshots option, from @rsl/snapshot',
    );
  }
}
