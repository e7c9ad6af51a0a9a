/** The options of a file log, with their defaults and validation. */
import { InvalidOptionError, type Limits } from '@rsl/core';
import { checkInteger, checkOptionNames } from '@rsl/core/internal';
import { blockBytes } from './format/record.ts';
import { segmentBytesFor } from './format/segment-size.ts';

const KiB = 1024;
const MiB = 1024 * KiB;

/** Options for `fileLog` and `sharedFileLog`. */
export interface FileLogOptions {
  /**
   * How appends are written:
   * - `thread`, the default, uses a dedicated writer thread.
   * - `inline` blocks the calling thread until the data is on disk.
   * - `none` writes on the calling thread, but syncs only on close.
   *
   * With `none`, data survives a process crash, but a machine crash can lose acknowledged writes:
   * the log then fails to open with `RSL_LOG_UNSYNCED`. If a majority of the machines crash
   * together, acknowledged commands are lost.
   */
  readonly sync?: 'thread' | 'inline' | 'none';
  /**
   * Bypasses the page cache with `O_DIRECT`; appends are still synced. This avoids stalls under
   * page cache pressure, but large writes may be slower, and reads go to disk. If direct I/O is
   * unsupported, the log warns and uses the cache. Defaults to false. Invalid with `sync: 'none'`.
   */
  readonly direct?: boolean;
  /**
   * The size of each log file (segment): 64 KiB to 1 GiB, a multiple of 4,096. Defaults to 64 MiB,
   * or about a sixteenth of `storeBytesMax` if that is less. If the volume is small or nearly full,
   * new segments are smaller, down to 1 MiB.
   */
  readonly segmentBytes?: number;
  /** The size limit of a batched write: 64 KiB to 64 MiB, a multiple of 4,096. Default: 4 MiB. */
  readonly writeBytesMax?: number;
  /**
   * Limits the appended bytes that are not yet durable: 1 MiB to 4 GiB, 256 MiB by default.
   *
   * - A `sharedFileLog` fails appends beyond the limit with `RSL_STORAGE_FULL`, but stays usable.
   * - A `fileLog` cannot recover from exceeding the limit, so it opens only if the limit is high
   *   enough for everything that the replica can queue. Otherwise the error states the minimum.
   */
  readonly waitingBytesMax?: number;
  /** Limits the disk space used. Must allow at least three segments; unlimited by default. */
  readonly storeBytesMax?: number;
  /**
   * After this much idle time, the log writes a marker to prove that its last write was synced.
   * Without the marker, damage to that write would look like a write interrupted by a crash. 1 to
   * 60,000 ms. Defaults to 100.
   */
  readonly syncMarkerDelayMs?: number;
  /**
   * Declares that the files were moved rather than copied, so the replica keeps its store ID (its
   * identity as an acceptor) and can still vote. Unsafe if the files are out of date, that is, if
   * the replica has since voted using the original files or another copy. Defaults to false.
   */
  readonly moved?: boolean;
}

export type ResolvedOptions = Required<FileLogOptions>;

export const defaultOptions: ResolvedOptions = {
  sync: 'thread',
  direct: false,
  segmentBytes: 64 * MiB,
  writeBytesMax: 4 * MiB,
  waitingBytesMax: 256 * MiB,
  storeBytesMax: Number.MAX_SAFE_INTEGER,
  syncMarkerDelayMs: 100,
  moved: false,
};

/** One segment is being written, the next is being prepared, and an old one is being reclaimed. */
const segmentsMin = 3;

/** The minimum, maximum and step of each numeric option. */
const ranges = {
  segmentBytes: [64 * KiB, 1024 * MiB, blockBytes],
  writeBytesMax: [64 * KiB, 64 * MiB, blockBytes],
  waitingBytesMax: [1 * MiB, 4096 * MiB, 1],
  storeBytesMax: [192 * KiB, Number.MAX_SAFE_INTEGER, 1],
  syncMarkerDelayMs: [1, 60_000, 1],
} as const;

function checkNonNumericOptions(options: ResolvedOptions): void {
  if (!['thread', 'inline', 'none'].includes(options.sync)) {
    const expected = 'thread, inline or none';
    throw new InvalidOptionError('sync', `expected ${expected}, got ${String(options.sync)}`);
  }
  for (const name of ['direct', 'moved'] as const) {
    if (typeof options[name] === 'boolean') continue;
    throw new InvalidOptionError(name, `expected a boolean, got ${String(options[name])}`);
  }
  if (options.direct && options.sync === 'none') {
    throw new InvalidOptionError('direct', "cannot be combined with sync: 'none'");
  }
}

export function resolveOptions(directory: string, overrides: FileLogOptions): ResolvedOptions {
  if (typeof directory !== 'string' || directory === '' || directory.includes('\0')) {
    throw new InvalidOptionError('directory', `expected a path, got ${JSON.stringify(directory)}`);
  }
  checkOptionNames(overrides, defaultOptions);
  const options = { ...defaultOptions, ...omitUndefined(overrides) };
  checkNonNumericOptions(options);
  for (const [name, [min, max, step]] of Object.entries(ranges))
    checkInteger(name, options[name as keyof typeof ranges], min, max, step);
  const [bytesMin] = ranges.segmentBytes;
  if (overrides.segmentBytes === undefined)
    options.segmentBytes = segmentBytesFor(options.storeBytesMax, options.segmentBytes, bytesMin);
  checkSegmentsFit(options, segmentsMin);
  return options;
}

export function checkSegmentsFit(options: ResolvedOptions, count: number): void {
  const bytesMin = count * options.segmentBytes;
  if (options.storeBytesMax >= bytesMin) return;
  const expected = `at least ${count} segments (${bytesMin} bytes)`;
  throw new InvalidOptionError(
    'storeBytesMax',
    `expected ${expected}, got ${options.storeBytesMax}`,
  );
}

export function checkElectionReserveFits(limits: Limits, options: ResolvedOptions): void {
  const { segmentBytes, storeBytesMax } = options;
  // Require `logReserveBytes`, which is kept free for elections, plus the same amount for commands.
  // Add one segment, because the oldest segment may hold mostly truncated slots.
  const storeBytesMin = 2 * limits.logReserveBytes + segmentBytes;
  if (storeBytesMax < storeBytesMin) {
    const expected = `at least ${storeBytesMin} (a segment plus twice the reserve for elections)`;
    throw new InvalidOptionError('storeBytesMax', `expected ${expected}, got ${storeBytesMax}`);
  }
}

/**
 * Throws if the options are too small for the replica's limits. `waitingBytesMax` must allow for a
 * full log queue plus one value, which may be as large as `frameBytesMax`.
 */
export function checkOptionsAgainstLimits(limits: Limits, options: ResolvedOptions): void {
  checkElectionReserveFits(limits, options);
  const { waitingBytesMax } = options;
  const bytesMin = limits.logQueueBytesMax + limits.frameBytesMax;
  if (waitingBytesMax >= bytesMin) return;
  const needed = `${bytesMin} (the replica's log queue plus the largest value)`;
  const problem = `expected at least ${needed}, got ${waitingBytesMax}`;
  throw new InvalidOptionError('waitingBytesMax', `${problem}, so a slow disk could stop the log`);
}

const omitUndefined = (options: FileLogOptions): FileLogOptions =>
  Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined));
