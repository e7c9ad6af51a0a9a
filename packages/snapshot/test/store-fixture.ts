/** What the tests of this package share. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { defaultLimits, silentLogger } from '@rsl/core';
import type { PortContext } from '@rsl/core/protocol';
import { SeededRandom } from '@rsl/core/testing';
import { afterAll } from 'vitest';
import { FileSnapshotStore } from '../src/store/file-snapshot-store.ts';
import type { FileSystem } from '../src/store/file-system.ts';
import { resolveStoreOptions, type FileSnapshotsOptions } from '../src/store/store-options.ts';

const directories: string[] = [];

afterAll(() => {
  for (const directory of directories) fs.rmSync(directory, { recursive: true, force: true });
});

/** Empty, on a file system in memory where there is one, and gone when the tests are over. */
export const createTempDirectory = (): string =>
  directoryIn(fs.existsSync('/dev/shm') ? '/dev/shm' : os.tmpdir());

/** The same where there is most likely a disk: memory does not care for alignment. */
export const createTempDirectoryOnDisk = (): string => directoryIn(os.tmpdir());

function directoryIn(root: string): string {
  const directory = fs.mkdtempSync(path.join(root, 'rsl-snapshot-'));
  directories.push(directory);
  return directory;
}

const never = (): never => {
  throw new Error('a snapshot store looks at no clock');
};

export const createPortContext = (group = 'kit'): PortContext => ({
  group,
  self: 1,
  limits: defaultLimits,
  clock: { nowMs: never, wallMs: never, everyMs: never, defer: never },
  random: new SeededRandom(1),
  logger: silentLogger,
});

export const openStore = (
  files: FileSystem,
  directory: string,
  options: FileSnapshotsOptions = {},
  group?: string,
): Promise<FileSnapshotStore> =>
  FileSnapshotStore.open(
    directory,
    resolveStoreOptions(directory, options),
    createPortContext(group),
    files,
  );
