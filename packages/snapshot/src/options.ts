/** The numeric options of `snapshots()`, with their defaults and validation. */
import { checkInteger } from '@rsl/core/protocol';

const MiB = 1024 * 1024;
const GiB = 1024 * MiB;

/** The defaults of the numeric options of `snapshots()`. */
export const defaultSnapshotsOptions = {
  /** Saves after this many executed slots. 0 disables this trigger. */
  everySlots: 1_000_000,
  /** Saves after executing slots that total this many bytes. 0 disables this trigger. */
  everyBytes: 512 * MiB,
  /**
   * Saves after the state machine has spent this long executing slots, which bounds the time that a
   * restart spends replaying them. If a save takes more than a quarter of this time, the interval
   * grows to four times the duration of a save. 0 disables this trigger.
   */
  everyExecutionMs: 5_000,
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
  /**
   * For this much leader time (see `everyMs`) after the latest migration, the last snapshot before
   * it and the log from there on are retained too, so that the migration can be undone. They are
   * given up if disk space is short, or at `retainSlotsMax` or `retainBytesMax`. 0 disables this.
   */
  retainMigrationMs: 72 * 3_600_000,
  /**
   * The rate limit for a save and, separately, for computing a digest. It bounds their disk and CPU
   * load. 0 means unlimited. A slower save uses more memory, because the old version of any data
   * that changes stays in memory until it has been saved.
   */
  saveBytesPerSecondMax: 32 * MiB,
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
  /** Slots retained below the newest snapshot, so that a follower can catch up from the log. */
  retainSlots: 10_000,
  /** Like `retainSlots`, but limits the slots' total size. The limit reached first applies. */
  retainBytes: 64 * MiB,
  /**
   * The most slots retained below the newest snapshot, even if an older snapshot or a download
   * needs more. A peer that falls further behind during its download must fetch another snapshot.
   */
  retainSlotsMax: 10_000_000,
  /** Like `retainSlotsMax`, but limits the slots' total size. */
  retainBytesMax: 4 * GiB,
  /** The limit on the total rate of sending snapshots to all peers. 0 means unlimited. */
  bytesPerSecondMax: 0,
} as const;

export type NumericOptions = { readonly [K in keyof typeof defaultSnapshotsOptions]: number };

const ranges: Readonly<Record<keyof NumericOptions, readonly [min: number, max: number]>> = {
  everySlots: [0, Number.MAX_SAFE_INTEGER],
  everyBytes: [0, Number.MAX_SAFE_INTEGER],
  everyExecutionMs: [0, 2 ** 40],
  everyMs: [0, 2 ** 40],
  compareEverySlots: [0, Number.MAX_SAFE_INTEGER],
  compareEveryMs: [0, 2 ** 40],
  keep: [1, 64],
  retainMigrationMs: [0, 2 ** 40],
  saveBytesPerSecondMax: [0, Number.MAX_SAFE_INTEGER],
  alarmBytes: [0, Number.MAX_SAFE_INTEGER],
  alarmHeadroomSnapshots: [0, 1_024],
  retainSlots: [0, Number.MAX_SAFE_INTEGER],
  retainBytes: [0, Number.MAX_SAFE_INTEGER],
  retainSlotsMax: [0, Number.MAX_SAFE_INTEGER],
  retainBytesMax: [0, Number.MAX_SAFE_INTEGER],
  bytesPerSecondMax: [0, Number.MAX_SAFE_INTEGER],
};

/** Throws RSL_INVALID_OPTION if an option is out of range. */
export function checkNumericOptions(options: Partial<NumericOptions>): void {
  for (const [name, range] of Object.entries(ranges)) {
    const value = options[name as keyof NumericOptions];
    if (value !== undefined) checkInteger(name, value, ...range);
  }
}

/** Returns a copy of `defaults`, in which each value that `options` defines is replaced. */
export function withDefaults<T extends object>(defaults: T, options: Partial<T>): T {
  const names = Object.keys(defaults) as (keyof T)[];
  return Object.fromEntries(names.map((name) => [name, options[name] ?? defaults[name]])) as T;
}
