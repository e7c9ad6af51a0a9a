/** Options for when snapshots are saved and how many are retained. */
import { InvalidOptionError } from '@rsl/core';
import { type Range, resolveIntegers } from '../integer-options.ts';
import type { SnapshotProgress } from './progress.ts';

const MiB = 1024 * 1024;

/** The defaults for the numeric `SaveOptions`. */
export const defaultSaveOptions = {
  /** Saves after this many executed slots. 0 disables this trigger. */
  everySlots: 1_000_000,
  /** Saves after executing slots that total this many bytes. 0 disables this trigger. */
  everyBytes: 512 * MiB,
  /**
   * Saves after this much leader time: the time for which the group has had a leader, as recorded
   * in executed slots. Wall clocks do not affect it. 0 disables this trigger.
   */
  everyMs: 0,
  /**
   * Members compare digests of their states at each slot that is a multiple of this number. It must
   * be the same on all members. 0 disables these comparisons.
   */
  compareEverySlots: 10_000_000,
  /**
   * Members also compare digests each time this much leader time (see `everyMs`) has passed. It
   * must be the same on all members. 0 disables these comparisons.
   */
  compareEveryMs: 3_600_000,
  /** How many snapshots are retained. The oldest is deleted once a new one is durable. */
  keep: 2,
  /** The delay before retrying a save that failed, for example because the disk was full. */
  saveRetryMs: 30_000,
  /**
   * The rate limit for a save and, separately, for computing a digest. It bounds their disk and CPU
   * load. 0 means unlimited. A slower save uses more memory, because the old version of any data
   * that changes stays in memory until it has been saved.
   */
  saveBytesPerSecondMax: 32 * MiB,
  /** How many snapshots can be open at once for peers to copy. */
  readersMax: 4,
  /**
   * Raises the `snapshot-large` alarm while the newest snapshot exceeds this size. 0 disables the
   * alarm.
   */
  alarmBytes: 0,
  /**
   * Raises the `snapshot-space` alarm while the store's free space is less than this many times the
   * size of the newest snapshot. 0 disables the alarm.
   */
  alarmHeadroomSnapshots: 2,
} as const;

type NumericOptions = { readonly [K in keyof typeof defaultSaveOptions]: number };

/** Options for saving and retaining snapshots. See docs/reference/limits.md for ranges. */
export interface SaveOptions extends NumericOptions {
  /**
   * If true, a leader downloads snapshots from its followers instead of saving, so that saves do
   * not delay commands. It still saves when a peer needs a newer snapshot, or when its log is
   * running out of space. Defaults to false.
   */
  readonly followersOnly: boolean;
  /**
   * What to do when state digests differ.
   * - `stop` (the default): a replica that differs from a quorum marks its snapshots as bad and
   *   stops with RSL_DIVERGED. If no quorum agrees, the replica rejects reads and new commands.
   * - `warn`: only log the difference. Use it if equal states may serialize to different bytes.
   *
   * Replicas also compare their command results. This option does not affect that check.
   */
  readonly onDiverged: 'stop' | 'warn';
  /** Receives events about saves, copies and loads. Exceptions that it throws are logged. */
  readonly onProgress: ((progress: SnapshotProgress) => void) | undefined;
}

const ranges: Readonly<Record<keyof NumericOptions, Range>> = {
  everySlots: [0, Number.MAX_SAFE_INTEGER],
  everyBytes: [0, Number.MAX_SAFE_INTEGER],
  everyMs: [0, 2 ** 40],
  compareEverySlots: [0, Number.MAX_SAFE_INTEGER],
  compareEveryMs: [0, 2 ** 40],
  keep: [1, 64],
  saveRetryMs: [1, 2 ** 31],
  saveBytesPerSecondMax: [0, Number.MAX_SAFE_INTEGER],
  readersMax: [1, 1_024],
  alarmBytes: [0, Number.MAX_SAFE_INTEGER],
  alarmHeadroomSnapshots: [0, 1_024],
};

/** Applies the defaults. Throws RSL_INVALID_OPTION for an invalid option. */
export function resolveSaveOptions(options: Partial<SaveOptions> = {}): SaveOptions {
  const { followersOnly = false, onDiverged = 'stop', onProgress, ...numbers } = options;
  if (typeof followersOnly !== 'boolean') {
    const reason = `expected true or false, got ${String(followersOnly)}`;
    throw new InvalidOptionError('followersOnly', reason);
  }
  if (onDiverged !== 'stop' && onDiverged !== 'warn') {
    throw new InvalidOptionError('onDiverged', `expected stop or warn, got ${String(onDiverged)}`);
  }
  if (onProgress !== undefined && typeof onProgress !== 'function') {
    throw new InvalidOptionError('onProgress', 'expected a function');
  }
  const integers = resolveIntegers(numbers, defaultSaveOptions, ranges);
  return { ...integers, followersOnly, onDiverged, onProgress };
}
