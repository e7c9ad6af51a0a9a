/** Warns if a node's data is on a kind of file system that can lose it. */
import fs from 'node:fs';
import type { Logger } from '@rsl/core';
import { findNonlocalStorage } from '@rsl/platform';

const problems = {
  memory: 'is in memory, so a reboot erases it; put it on a disk',
  network:
    'is on a network file system, where nothing keeps two machines from using it at once and ' +
    'corrupting it; put it on a local disk or a block device',
};

/** Memory suits tests on loopback, and a share is safe if only one machine mounts it. */
export function warnOfFileSystem(dataDir: string, logger: Logger): void {
  if (!fs.existsSync(dataDir)) return;
  const storage = findNonlocalStorage(dataDir);
  if (storage === undefined) return;
  logger.warn({ event: 'unsafe-file-system', dataDir }, `the data directory ${problems[storage]}`);
}
