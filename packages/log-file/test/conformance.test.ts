import { failingLogStoreCases, fullLogStoreCases, logStoreCases } from '@rsl/core/conformance';
import { describe, test } from 'vitest';
import { fileLog } from '../src/index.ts';
import type { FileLogOptions } from '../src/options.ts';
import { createContext, KiB, openFileLog, smallOptions, createTempDirectory } from './fixture.ts';
import { createFileSystem } from '../src/format/file-system.ts';

const kinds: Record<string, FileLogOptions> = {
  'written inline': { sync: 'inline', segmentBytes: 4096 * KiB },
  'written inline, small segments': smallOptions,
  'not synced': { sync: 'none', segmentBytes: 1024 * KiB },
};

for (const [kind, options] of Object.entries(kinds)) {
  describe(kind, () => {
    for (const { name, run } of logStoreCases) {
      test(name, () => {
        const directory = createTempDirectory();
        return run(() => fileLog(directory, options).open(createContext()));
      });
    }
  });
}

describe('a medium that fails', () => {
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

describe('a medium that gets full', () => {
  for (const { name, run } of fullLogStoreCases) {
    test(name, () =>
      run(async () => {
        const files = createFileSystem('none');
        let isFull = false;
        const log = await openFileLog(createTempDirectory(), smallOptions, {
          ...files,
          open(file, how) {
            const grows = how === 'create' && file.includes('draft');
            if (grows && isFull) throw Object.assign(new Error('ENOSPC'), { code: 'ENOSPC' });
            return files.open(file, how);
          },
        });
        return { log, fill: () => void (isFull = true), free: () => void (isFull = false) };
      }),
    );
  }
});
