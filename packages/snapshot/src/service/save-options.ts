/** The settings of the snapshot service: the options of `snapshots()`, and some internal ones. */
import { defaultSnapshotsOptions, type SnapshotsOptions, withDefaults } from '../options.ts';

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
