/**
 * Which file it is that something was stored in (S2a): device, inode and birth time. A file that
 * was copied, or put back from a backup, is another one.
 */
import fs from 'node:fs';

/** 0 where it is not known. */
export interface FileOrigin {
  readonly device: bigint;
  readonly inode: bigint;
  readonly birthNs: bigint;
}

/**
 * `files`: another inode or birth time. `device`: only another number of the device, which the
 * same disk may have after a restart of the machine.
 */
export type CopyStatus = 'no' | 'device' | 'files';

export const unknownOrigin: FileOrigin = { device: 0n, inode: 0n, birthNs: 0n };

/** A file system without birth times shows the time of the last change instead. */
export function statOrigin(fd: number): FileOrigin {
  const { dev, ino, birthtimeNs, ctimeNs } = fs.fstatSync(fd, { bigint: true });
  return { device: dev, inode: ino, birthNs: birthtimeNs === ctimeNs ? 0n : birthtimeNs };
}

export function compareOrigins(recorded: FileOrigin, now: FileOrigin): CopyStatus {
  if (differ(recorded.inode, now.inode) || differ(recorded.birthNs, now.birthNs)) return 'files';
  return differ(recorded.device, now.device) ? 'device' : 'no';
}

const differ = (a: bigint, b: bigint): boolean => a !== 0n && b !== 0n && a !== b;
