/** The options of `snapshots()`, and the settings of the snapshot service that follow from them. */
import { type Factory, InvalidOptionError } from '@rsl/core';
import type { SnapshotStore } from '@rsl/core/protocol';
import {
  checkNumericOptions,
  defaultSnapshotsOptions,
  type NumericOptions,
  withDefaults,
} from '../options.ts';
import type { SnapshotProgress } from './progress.ts';

/** Options for `snapshots()`. See docs/reference/limits.md for the ranges. */
export interface SnapshotsOptions extends Partial<NumericOptions> {
  /** A factory for the snapshot storage, usually `fileSnapshots(directory)`. */
  readonly store: Factory<SnapshotStore>;
  /**
   * If true, a leader downloads snapshots from its followers instead of saving, so that saves do
   * not delay commands. It still saves when a peer needs a newer snapshot, or when its log is
   * running out of space. Defaults to false.
   */
  readonly followersOnly?: boolean;
  /**
   * What to do when state digests differ.
   * - `stop` (the default): a replica that differs from a quorum marks its snapshots as bad and
   *   stops with RSL_DIVERGED. If no quorum agrees, the replica rejects reads and new commands.
   * - `warn`: only log the difference. Use it if equal states may serialize to different bytes.
   *
   * Replicas also compare their command results. This option does not affect that check.
   */
  readonly onDiverged?: 'stop' | 'warn';
  /** Receives events about saves, copies and loads. Exceptions that it throws are logged. */
  readonly onProgress?: ((progress: SnapshotProgress) => void) | undefined;
}

/** Throws RSL_INVALID_OPTION if an option has an invalid value. */
export function checkOptionValues(options: SnapshotsOptions): void {
  const { store, followersOnly = false, onDiverged = 'stop', onProgress } = options;
  if (typeof store !== 'object' || store === null) throw new InvalidOptionError('store', 'missing');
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
  checkNumericOptions(options);
}

export interface SaveOptions extends Required<Omit<SnapshotsOptions, 'store'>> {
  /** The delay before retrying a save that failed, for example because the disk was full. */
  readonly saveRetryMs: number;
  /** How many snapshots can be open at once for peers to copy. */
  readonly readersMax: number;
}

export const defaultSaveOptions: SaveOptions = {
  ...defaultSnapshotsOptions,
  followersOnly: false,
  onDiverged: 'stop',
  onProgress: undefined,
  saveRetryMs: 30_000,
  readersMax: 4,
};

export const resolveSaveOptions = (options: Partial<SaveOptions> = {}): SaveOptions =>
  withDefaults(defaultSaveOptions, options);
