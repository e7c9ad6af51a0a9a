/** Warns if a node's data is on a kind of file system that can lose it. */
import fs from 'node:fs';
import type { Logger } from '@rsl/core';

const inMemory = 'is in memory, so a reboot erases it; put it on a disk';
const shared =
  'is on a network file system, where nothing keeps two machines from using it at once and ' +
  'corrupting it; put it on a local disk or a block device';

/** The problem of each file system, by the number with which Linux identifies it in `statfs`. */
const problems: ReadonlyMap<number, string> = new Map([
  [0x01021994, inMemory], // tmpfs
  [0x858458f6, inMemory], // ramfs
  [0x00006969, shared], // NFS
  [0xff534d42, shared], // CIFS
  [0xfe534d42, shared], // SMB 2
  [0x00c36400, shared], // CephFS
]);

/** These are not refused, because they suit tests, and a share that only one machine mounts. */
export function warnOfFileSystem(dataDir: string, logger: Logger): void {
  if (!fs.existsSync(dataDir)) return;
  const problem = problems.get(fs.statfsSync(dataDir).type);
  if (problem === undefined) return;
  logger.warn({ event: 'unsafe-file-system', dataDir }, `the data directory ${problem}`);
}
