/** The options of a file log, with their defaults and validation. */
import { InvalidOptionError, type Limits } from '@rsl/core';
import { checkPath, checkInteger, checkOptionNames, jsRuntime } from '@rsl/core/protocol';
import { blockBytes } from './format/record.ts';
import { segmentBytesFor } from './format/segment-size.ts';

const KiB = 1024;
const MiB = 1024 * KiB;

/** Options for `fileLog` and `sharedFileLog`. */
export interface FileLogOptions {
  /**
   * How appends are written:
   * - `thread`, the default, uses a dedicated writer thread.
   * - `none` writes on the calling thread, but syncs only on close.
   *
   * With `none`, data survives a process crash, but a machine crash can lose acknowledged writes:
   * the log then fails to open with `RSL_LOG_UNSYNCED`. If a majority of the machines crash
   * together, acknowledged commands are lost.
   */
  readonly sync?: 'thread' | 'none';
  /**
   * The size of each log file (segment): 64 KiB to 1 GiB, a multiple of 4,096. Defaults to 64 MiB,
   * or about a sixteenth of `storeBytesMax` if that is less. If the volume is small or nearly full,
   * new segments are smaller, down to 1 MiB.
   */
  readonly segmentBytes?: number;
  /** Limits the disk space used. Must allow at least three segments; unlimited by default. */
  readonly storeBytesMax?: number;
  /**
   * Declares that the files were moved rather than copied, so the replica keeps its store ID (its
   * identity as an acceptor) and can still vote. Unsafe if the files are out of date, that is, if
   * the replica has since voted using the original files or another copy. Defaults to false.
   */
  readonly moved?: boolean;
}

const internalOptions = {
  /** The size limit of a batched write, a multiple of 4,096. */
  writeBytesMax: 4 * MiB,
  /**
   * Limits the appended bytes that are not yet durable. A `sharedFileLog` fails appends beyond the
   * limit with `RSL_STORAGE_FULL`, but stays usable. A `fileLog` cannot recover from exceeding it,
   * so the limit is above what a replica can queue: `logQueueBytesMax` plus `frameBytesMax`.
   */
  waitingBytesMax: 256 * MiB,
  /**
   * After this much idle time, the log writes a marker to prove that its last write was synced.
   * Without the marker, damage to that write would look like a write interrupted by a crash.
   */
  syncMarkerDelayMs: 100,
};

export type ResolvedOptions = Required<FileLogOptions> & typeof internalOptions;

const publicOptions: Required<FileLogOptions> = {
  sync: 'thread',
  segmentBytes: 64 * MiB,
  storeBytesMax: Number.MAX_SAFE_INTEGER,
  moved: false,
};

export const defaultOptions: ResolvedOptions = { ...publicOptions, ...internalOptions };

/** One segment is being written, the next is being prepared, and an old one is being reclaimed. */
const segmentsMin = 3;

/** The minimum, maximum and step of each numeric option. */
const ranges = {
  segmentBytes: [64 * KiB, 1024 * MiB, blockBytes],
  storeBytesMax: [192 * KiB, Number.MAX_SAFE_INTEGER, 1],
} as const;

function checkNonNumericOptions(options: ResolvedOptions): void {
  if (!['thread', 'none'].includes(options.sync))
    throw new InvalidOptionError('sync', `expected thread or none, got ${String(options.sync)}`);
  if (typeof options.moved !== 'boolean')
    throw new InvalidOptionError('moved', `expected a boolean, got ${String(options.moved)}`);
}

export function resolveOptions(directory: string, overrides: FileLogOptions): ResolvedOptions {
  jsRuntime.checkCanSyncFiles();
  checkPath('directory', directory);
  checkOptionNames(overrides, publicOptions, '', internalOptions);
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

const omitUndefined = (options: FileLogOptions): FileLogOptions =>
  Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined));
