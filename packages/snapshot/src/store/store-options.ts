/** Options for the file snapshot store. */
import { InvalidOptionError } from '@rsl/core';
import { checkInteger } from '../integer-options.ts';
import { chunkBytesMax, chunkBytesMin, type Compression } from './file-format.ts';

/** Options for `fileSnapshots`. */
export interface FileSnapshotsOptions {
  /**
   * The unit of checksumming and reading, from 512 bytes to 16 MiB. Defaults to 1 MiB. Existing
   * snapshots stay readable if it changes. Up to four chunks, totaling at most 1 MiB, are
   * compressed in parallel.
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
   * Limits how fast a deleted snapshot's disk space is freed. On a file system mounted with
   * `discard`, freeing a large file at once can stall the log. Defaults to 0 (unlimited). With a
   * limit, another process that is reading the file sees it shrink, unless the file is hard-linked.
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
