/** Temporary directories and helpers for opening file stores in tests. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { defaultLimits, silentLogger } from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import type { OpenContext } from '@rsl/core/protocol';
import { SeededRandom } from '@rsl/testing';
import { afterAll } from 'vitest';
import { FileSnapshotStore } from '../src/store/file-snapshot-store.ts';
import type { FileSystem } from '../src/store/file-system.ts';
import { resolveStoreOptions, type StoreOptions } from '../src/store/store-options.ts';

const directories: string[] = [];

afterAll(() => {
  for (const directory of directories) fs.rmSync(directory, { recursive: true, force: true });
});

/** Uses tmpfs where available. The directory is deleted when the test file ends. */
export function createTempDirectory(): string {
  const root = fs.existsSync('/dev/shm') ? '/dev/shm' : os.tmpdir();
  const directory = fs.mkdtempSync(path.join(root, 'rsl-snapshot-'));
  directories.push(directory);
  return directory;
}

const failOnClockUse = (): never => {
  throw new Error('a snapshot store must not use the clock');
};

export const createPortContext = (group = 'kit'): OpenContext => ({
  group,
  self: 1,
  limits: defaultLimits,
  clock: {
    nowMs: failOnClockUse,
    wallMs: failOnClockUse,
    everyMs: failOnClockUse,
    defer: failOnClockUse,
  },
  random: new SeededRandom(1),
  logger: silentLogger,
});

export const openStore = (
  files: FileSystem,
  directory: string,
  options: Partial<StoreOptions> = {},
  group?: string,
): Promise<FileSnapshotStore> =>
  FileSnapshotStore.open(
    directory,
    resolveStoreOptions(directory, withInternalOptions(options)),
    createPortContext(group),
    files,
  );
