/** Runs the LogStore conformance suite with writes on the calling thread. */
import { failingLogStoreCases, fullDiskLogCases, logStoreCases } from '@rsl/testing';
import { describe, test } from 'vitest';
import type { FileLogOptions } from '../../src/options.ts';
import { createContext, KiB, openFileLog, smallOptions, createTempDirectory } from '../fixture.ts';
import { createFileSystem } from '../../src/format/file-system.ts';

const variants: Record<string, FileLogOptions> = {
  'inline writes': { segmentBytes: 4096 * KiB },
  'inline writes, small segments': smallOptions,
  'unsynced writes': { sync: 'none', segmentBytes: 1024 * KiB },
};

for (const [variant, options] of Object.entries(variants)) {
  describe(variant, () => {
    for (const { name, run } of logStoreCases) {
      test(name, () => {
        const directory = createTempDirectory();
        return run((owner) => openFileLog(directory, options, undefined, createContext(owner)));
      });
    }
  });
}

describe('a failing disk', () => {
  for (const { name, run } of failingLogStoreCases) {
    test(name, () =>
      run(async () => {
        const files = createFileSystem('durable');
        let failing = false;
        const log = await openFileLog(createTempDirectory(), smallOptions, {
          ...files,
          write(fd, bytes, position) {
            if (failing) throw Object.assign(new Error('EIO: i/o error'), { code: 'EIO' });
            files.write(fd, bytes, position);
          },
        });
        return { log, fail: () => void (failing = true) };
      }),
    );
  }
});

describe('a full disk', () => {
  for (const { name, run } of fullDiskLogCases) {
    test(name, () =>
      run(async () => {
        const files = createFileSystem('none');
        let isFull = false;
        const log = await openFileLog(createTempDirectory(), smallOptions, {
          ...files,
          open(file, mode) {
            const isAllocation = mode === 'create' && file.includes('draft');
            if (isAllocation && isFull)
              throw Object.assign(new Error('ENOSPC'), { code: 'ENOSPC' });
            return files.open(file, mode);
          },
        });
        return { log, fill: () => void (isFull = true), free: () => void (isFull = false) };
      }),
    );
  }
});
