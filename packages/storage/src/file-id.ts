/** Detects a log file that was copied or restored from a backup, and so may lack recent votes. */
import fs from 'node:fs';
import type { Logger } from '@rsl/core';
import { hasStableBirthTimes } from '@rsl/platform';

/** Identifies a physical file. A field is 0 if it is unknown. */
export interface FileId {
  readonly device: bigint;
  readonly inode: bigint;
  readonly birthNs: bigint;
}

/**
 * Whether a file seems to be a copy:
 * - `original`: there is no sign of copying.
 * - `copied`: the inode or birth time differs, so the file is a copy.
 * - `device-changed`: only the device number differs. The cause may be a copy, or just a reboot.
 */
export type CopyStatus = 'original' | 'device-changed' | 'copied';

export const unknownFileId: FileId = { device: 0n, inode: 0n, birthNs: 0n };

/**
 * Returns the ID of an open file. A birth time that equals the ctime is treated as unknown, because
 * Node substitutes the ctime on file systems without birth times.
 */
export function statFileId(fd: number): FileId {
  const { dev, ino, birthtimeNs, ctimeNs } = fs.fstatSync(fd, { bigint: true });
  const isBirthKnown = birthtimeNs !== ctimeNs && hasStableBirthTimes();
  return { device: dev, inode: ino, birthNs: isBirthKnown ? birthtimeNs : 0n };
}

/** Determines whether a file was copied. Ignores any field that is unknown in either ID. */
export function compareFileIds(recorded: FileId, actual: FileId): CopyStatus {
  if (differ(recorded.inode, actual.inode) || birthTimesDiffer(recorded.birthNs, actual.birthNs))
    return 'copied';
  return differ(recorded.device, actual.device) ? 'device-changed' : 'original';
}

const differ = (a: bigint, b: bigint): boolean => a !== 0n && b !== 0n && a !== b;

const nsPerMs = 1_000_000n;

/**
 * Returns true if two birth times differ. Compares whole milliseconds if either time looks rounded:
 * Deno rounds birth times down, and switching runtimes must not make a file look like a copy.
 */
function birthTimesDiffer(a: bigint, b: bigint): boolean {
  const isRounded = a % nsPerMs === 0n || b % nsPerMs === 0n;
  return isRounded ? differ(a / nsPerMs, b / nsPerMs) : differ(a, b);
}

/**
 * Warns that the `moved` option is set although the log's files are the originals. The option
 * allows a replica to vote with files that look like a copy.
 */
export function warnMovedOptionIgnored(logger: Logger, path: string): void {
  logger.warn(
    { event: 'ignored-option', option: 'moved', path },
    'ignoring `moved`, because the log was not moved; remove the option, since it would ' +
      'let the replica vote with a log restored from a backup',
  );
}
