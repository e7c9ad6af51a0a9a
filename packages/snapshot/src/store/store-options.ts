import { InvalidOptionError } from '@rsl/core';
import { chunkBytesMax, chunkBytesMin, type Compression } from './file-format.ts';

/** Of `fileSnapshots`. */
export interface FileSnapshotsOptions {
  /**
   * Content with one checksum, and what is read or verified at a time: 512 bytes … 16 MiB, 1 MiB
   * unless given. Snapshots with other sizes stay readable. Up to four smaller ones, 1 MiB in all,
   * are deflated at the same time.
   */
  readonly chunkBytes?: number;
  /**
   * `deflate`: chunks are compressed on the way to the disk, and take less room there; `none`
   * unless given. Digests are those of the content in either case. Snapshots that are stored
   * otherwise stay readable.
   */
  readonly compression?: Compression;
  /**
   * True: saves go past the page cache (`O_DIRECT`) where the medium can, and are synced all the
   * same; so a large one pushes nothing out of it. Copies do not: they are most often loaded at
   * once. False unless given.
   */
  readonly direct?: boolean;
  /**
   * How fast the room of a discarded snapshot is given back: 0 … 2^53 − 1; 0, at once, unless
   * given. For large states on a file system that is mounted with `discard`. Another process that
   * still reads that snapshot finds it cut short, unless it has made a hard link to it.
   */
  readonly freeBytesPerSecondMax?: number;
}

export type ResolvedStoreOptions = Required<FileSnapshotsOptions>;

export const defaultStoreOptions: ResolvedStoreOptions = {
  chunkBytes: 1024 * 1024,
  compression: 'none',
  direct: false,
  freeBytesPerSecondMax: 0,
};

/** RSL_INVALID_OPTION for anything that cannot be meant. */
export function resolveStoreOptions(
  directory: string,
  given: FileSnapshotsOptions,
): ResolvedStoreOptions {
  if (typeof directory !== 'string' || directory === '' || directory.includes('\0')) {
    throw new InvalidOptionError('directory', `a path is needed, not ${JSON.stringify(directory)}`);
  }
  for (const name of Object.keys(given)) {
    if (!Object.hasOwn(defaultStoreOptions, name)) {
      const known = Object.keys(defaultStoreOptions).join(', ');
      throw new InvalidOptionError(name, `there is no such option; there are ${known}`);
    }
  }
  const chunkBytes = integerOf(given, 'chunkBytes', chunkBytesMin, chunkBytesMax);
  const compression = given.compression ?? defaultStoreOptions.compression;
  if (compression !== 'none' && compression !== 'deflate') {
    const wanted = "'none' or 'deflate' is needed";
    throw new InvalidOptionError('compression', `${wanted}, not ${JSON.stringify(compression)}`);
  }
  const direct = given.direct ?? defaultStoreOptions.direct;
  if (typeof direct !== 'boolean') {
    throw new InvalidOptionError('direct', `true or false, not ${JSON.stringify(direct)}`);
  }
  const freeBytesPerSecondMax = integerOf(given, 'freeBytesPerSecondMax', 0, 2 ** 53 - 1);
  return { chunkBytes, compression, direct, freeBytesPerSecondMax };
}

function integerOf(
  given: FileSnapshotsOptions,
  name: 'chunkBytes' | 'freeBytesPerSecondMax',
  min: number,
  max: number,
): number {
  const value = given[name] ?? defaultStoreOptions[name];
  if (Number.isSafeInteger(value) && value >= min && value <= max) return value;
  const wanted = `an integer from ${min} to ${max} is needed`;
  throw new InvalidOptionError(name, `${wanted}, not ${String(value)}`);
}
