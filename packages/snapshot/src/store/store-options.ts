/** Options for the file snapshot store. */
import { InvalidOptionError } from '@rsl/core';
import { checkInteger, checkOptionNames, checkPath, jsRuntime } from '@rsl/core/protocol';
import { withDefaults } from '../options.ts';
import type { Compression } from './file-format.ts';

/** Options for `fileSnapshots`. */
export interface FileSnapshotsOptions {
  /**
   * `deflate` compresses chunks on disk. Defaults to `none`. Digests always cover the uncompressed
   * content, and snapshots written with the other setting stay readable.
   */
  readonly compression?: Compression;
  /**
   * Limits how fast a deleted snapshot's disk space is freed. Defaults to 0 (unlimited). On a file
   * system mounted with `discard`, freeing a large file at once can stall the log. With a limit,
   * the file is truncated in steps, even if another process has it open. A file that has another
   * hard link is never truncated.
   */
  readonly deleteBytesPerSecondMax?: number;
}

export interface StoreOptions extends Required<FileSnapshotsOptions> {
  /** The size of a chunk, the unit in which a file is checksummed and read. An internal option. */
  readonly chunkBytes: number;
  /**
   * False if the caller holds a lock that covers the directory. This saves two file descriptors for
   * each group of a host. An internal option.
   */
  readonly locksDirectory: boolean;
}

const internalOptions = { chunkBytes: 1024 * 1024, locksDirectory: true };

const defaultStoreOptions: Required<FileSnapshotsOptions> = {
  compression: 'none',
  deleteBytesPerSecondMax: 0,
};

/** Applies the defaults. Throws RSL_INVALID_OPTION for an invalid directory or option. */
export function resolveStoreOptions(
  directory: string,
  options: Partial<StoreOptions>,
): StoreOptions {
  jsRuntime.checkCanSyncFiles();
  checkPath('directory', directory);
  checkOptionNames(options, defaultStoreOptions, '', internalOptions);
  const resolved = withDefaults({ ...defaultStoreOptions, ...internalOptions }, options);
  const { compression, deleteBytesPerSecondMax } = resolved;
  if (compression !== 'none' && compression !== 'deflate') {
    const reason = `expected 'none' or 'deflate', got ${JSON.stringify(compression)}`;
    throw new InvalidOptionError('compression', reason);
  }
  checkInteger('deleteBytesPerSecondMax', deleteBytesPerSecondMax, 0, 2 ** 53 - 1);
  return resolved;
}
