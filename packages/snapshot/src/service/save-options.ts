/** Options for when snapshots are saved and how many are retained. */
import { InvalidOptionError } from '@rsl/core';
import { type Range, resolveIntegers } from '../integer-options.ts';
import type { SnapshotProgress } from './progress.ts';

const MiB = 1024 * 1024;

/** The defaults for the numeric `SaveOptions`. */
export const defaultSaveOptions = {
  /** Saves after this many executed slots. 0 disables this trigger. */
  everySlots: 1_000_000,
  /** Saves after this many bytes of log values have been executed. 0 disables this trigger. */
  everyBytes: 512 * MiB,
  /** Saves after this much time, by the timestamps of executed slots. 0 disables this trigger. */
  everyMs: 0,
  /**
   * Members save at each slot that is a multiple of this number, and compare digests (0 disables).
   * A member skips the slot if it is saving, has paused saving, or is a `followersOnly` leader.
   */
  compareEverySlots: 10_000_000,
  /** How many snapshots are retained. The oldest is deleted once a new one is durable. */
  keep: 2,
  /** The delay before retrying a save that failed, for example because the disk was full. */
  saveRetryMs: 30_000,
  /**
   * Limits the disk and CPU load of a save. 0 means unlimited. A slower save uses more memory,
   * because if data changes during the save, its old value stays in memory until it is written.
   */
  saveBytesPerSecondMax: 32 * MiB,
  /** How many snapshots can be open at once for peers to copy. */
  readersMax: 4,
} as const;

type NumericOptions = { readonly [K in keyof typeof defaultSaveOptions]: number };

/** Options for saving and retaining snapshots. See docs/reference/limits.md for ranges. */
export interface SaveOptions extends NumericOptions {
  /**
   * If true, a leader downloads snapshots from its followers instead of saving, so that saves do
   * not delay commands. It still saves when a peer needs a newer snapshot. Defaults to false.
   */
  readonly followersOnly: boolean;
  /**
   * What to do when this replica's state differs from a quorum's. `stop`, the default, sets the
   * replica's snapshots aside and stops the replica with RSL_DIVERGED. `warn` only logs, which
   * suits state machines that may serialize equal states to different bytes.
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
  keep: [1, 64],
  saveRetryMs: [1, 2 ** 31],
  saveBytesPerSecondMax: [0, Number.MAX_SAFE_INTEGER],
  readersMax: [1, 1_024],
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
