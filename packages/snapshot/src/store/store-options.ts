/** Options for the file snapshot store. */
import { InvalidOptionError } from '@rsl/core';
import { checkInteger, checkOptionNames } from '@rsl/core/internal';
import { chunkBytesMax, chunkBytesMin, type Compression } from './file-format.ts';

/** Options for `fileSnapshots`. */
export interface FileSnapshotsOptions {
  /**
   * The size of a chunk, the unit in which a file is checksummed and read: 512 bytes to 16 MiB.
   * Defaults to 1 MiB. Existing snapshots stay readable if the size changes.
   */
  readonly chunkBytes?: number;
  /**
   * `deflate` compresses chunks on disk. Defaults to `none`. Digests always cover the uncompressed
   * content, and snapshots written with the other setting stay readable.
   */
  readonly compression?: Compression;
  /**
   * Saves with `O_DIRECT` where supported, so a large save does not evict the page cache. The file
   * is still fsynced. Snapshots downloaded from peers always go through the page cache, as they are
   * usually loaded right away. Defaults to false.
   */
  readonly direct?: boolean;
  /**
   * Limits how fast a deleted snapshot's disk space is freed. Defaults to 0 (unlimited). On a file
   * system mounted with `discard`, freeing a large file at once can stall the log. With a limit,
   * the file is truncated in steps, even if another process has it open. A file that has another
   * hard link is never truncated.
   */
  readonly deleteBytesPerSecondMax?: number;
}

export const defaultStoreOptions: Required<FileSnapshotsOptions> = {
  chunkBytes: 1024 * 1024,
  compression: 'none',
  direct: false,
  deleteBytesPerSecondMax: 0,
};

/** Applies the defaults. Throws RSL_INVALID_OPTION for an invalid directory or option. */
export function resolveStoreOptions(
  directory: string,
  options: FileSnapshotsOptions,
): Required<FileSnapshotsOptions> {
  if (typeof directory !== 'string' || directory === '' || directory.includes('\0')) {
    throw new InvalidOptionError('directory', `expected a path, got ${JSON.stringify(directory)}`);
  }
  checkOptionNames(options, defaultStoreOptions);
  const readInteger = (name: 'chunkBytes' | 'deleteBytesPerSecondMax', min: number, max: number) =>
    checkInteger(name, options[name] ?? defaultStoreOptions[name], min, max);
  const chunkBytes = readInteger('chunkBytes', chunkBytesMin, chunkBytesMax);
  const compression = options.compression ?? defaultStoreOptions.compression;
  if (compression !== 'none' && compression !== 'deflate') {
    const reason = `expected 'none' or 'deflate', got ${JSON.stringify(compression)}`;
    throw new InvalidOptionError('compression', reason);
  }
  const direct = options.direct ?? defaultStoreOptions.direct;
  if (typeof direct !== 'boolean') {
    throw new InvalidOptionError('direct', `expected true or false, got ${JSON.stringify(direct)}`);
  }
  const deleteBytesPerSecondMax = readInteger('deleteBytesPerSecondMax', 0, 2 ** 53 - 1);
  return { chunkBytes, compression, direct, deleteBytesPerSecondMax };
}
