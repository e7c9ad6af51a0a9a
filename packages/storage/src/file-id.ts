/** Detects a log file that was copied or restored from a backup, and so may lack recent votes. */
import fs from 'node:fs';
import type { Logger } from '@rsl/core';

/** Identifies a physical file. A field is 0 if it is unknown. */
export interface FileId {
  readonly device: bigint;
  readonly inode: bigint;
  readonly birthNs: bigint;
}

/**
 * Whether a file was copied. `no`: it was not. `files`: it was, as the inode or birth time differs.
 * `device`: unknown, as only the device number differs, which a reboot can also cause.
 */
export type CopyStatus = 'no' | 'device' | 'files';

export const unknownFileId: FileId = { device: 0n, inode: 0n, birthNs: 0n };

/** If the file system has no birth times, Node substitutes ctime, which we treat as unknown. */
export function statFileId(fd: number): FileId {
  const { dev, ino, birthtimeNs, ctimeNs } = fs.fstatSync(fd, { bigint: true });
  return { device: dev, inode: ino, birthNs: birthtimeNs === ctimeNs ? 0n : birthtimeNs };
}

/** Ignores any field that is unknown in either ID. */
export function compareFileIds(recorded: FileId, actual: FileId): CopyStatus {
  if (differ(recorded.inode, actual.inode) || birthsDiffer(recorded.birthNs, actual.birthNs))
    return 'files';
  return differ(recorded.device, actual.device) ? 'device' : 'no';
}

const differ = (a: bigint, b: bigint): boolean => a !== 0n && b !== 0n && a !== b;

const nsPerMs = 1_000_000n;

/** Deno rounds birth times down to milliseconds. A change of runtime must not look like a copy. */
function birthsDiffer(a: bigint, b: bigint): boolean {
  const isRounded = a % nsPerMs === 0n || b % nsPerMs === 0n;
  return isRounded ? differ(a / nsPerMs, b / nsPerMs) : differ(a, b);
}

/** For a log that is opened with the `moved` option, but whose files are the original ones. */
export function warnNotMoved(logger: Logger, path: string): void {
  logger.warn(
    { event: 'ignored-option', option: 'moved', path },
    'ignoring `moved`, because the log was not moved; remove the option, or a copy could vote',
  );
}
