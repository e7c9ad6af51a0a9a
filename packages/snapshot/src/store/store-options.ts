/** Options for the file snapshot store. */
import { InvalidOptionError } from '@rsl/core';
import { checkInteger } from '../integer-options.ts';
import { chunkBytesMax, chunkBytesMin, type Compression } from './file-format.ts';

/** Options for `fileSnapshots`. */
export interface FileSnapshotsOptions {
  /**
   * The unit of checksumming and reading: 512 bytes to 16 MiB, defaults to 1 MiB. Snapshots with
   * other sizes stay readable. Up to four chunks are compressed in parallel if they fit in 1 MiB.
   */
  readonly chunkBytes?: number;
  /**
   * `deflate` compresses chunks on disk. Defaults to `none`. Digests always cover the uncompressed
   * content, and snapshots written with the other setting stay readable.
   */
  readonly compression?: Compression;
  /**
   * Saves with `O_DIRECT` where supported, so a large save does not evict the page cache. The file
   * is still fsynced. Snapshots downloaded from peers stay buffered, as they are usually loaded
   * next. Defaults to false.
   */
  readonly direct?: boolean;
  /**
   * Limits how fast a deleted snapshot's disk space is freed, for large states on a file system
   * mounted with `discard`. Defaults to 0, which is unlimited. Another process still reading
   * the file sees it truncated, unless that process has made a hard link to it.
   */
  readonly freeBytesPerSecondMax?: number;
}

export const defaultStoreOptions: Required<FileSnapshotsOptions> = {
  chunkBytes: 1024 * 1024,
  compression: 'none',
  direct: false,
  freeBytesPerSecondMax: 0,
};

/** Applies the defaults. Throws RSL_INVALID_OPTION for an invalid directory or option. */
export function resolveStoreOptions(
  directory: string,
  options: FileSnapshotsOptions,
): Required<FileSnapshotsOptions> {
  if (typeof directory !== 'string' || directory === '' || directory.includes('\0')) {
    throw new InvalidOptionError('directory', `expected a path, got ${JSON.stringify(directory)}`);
  }
  for (const name of Object.keys(options)) {
    if (!Object.hasOwn(defaultStoreOptions, name)) {
      const known = Object.keys(defaultStoreOptions).join(', ');
      throw new InvalidOptionError(name, `unknown option; expected one of ${known}`);
    }
  }
  const integer = (name: 'chunkBytes' | 'freeBytesPerSecondMax', min: number, max: number) =>
    checkInteger(name, options[name] ?? defaultStoreOptions[name], [min, max]);
  const chunkBytes = integer('chunkBytes', chunkBytesMin, chunkBytesMax);
  const compression = options.compression ?? defaultStoreOptions.compression;
  if (compression !== 'none' && compression !== 'deflate') {
    const reason = `expected 'none' or 'deflate', got ${JSON.stringify(compression)}`;
    throw new InvalidOptionError('compression', reason);
  }
  const direct = options.direct ?? defaultStoreOptions.direct;
  if (typeof direct !== 'boolean') {
    throw new InvalidOptionError('direct', `expected true or false, got ${JSON.stringify(direct)}`);
  }
  const freeBytesPerSecondMax = integer('freeBytesPerSecondMax', 0, 2 ** 53 - 1);
  return { chunkBytes, compression, direct, freeBytesPerSecondMax };
}
