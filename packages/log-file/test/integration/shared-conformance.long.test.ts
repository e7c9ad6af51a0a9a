/** Runs the LogStore conformance suite against one replica group of a shared log. */
import { failingLogStoreCases, fullDiskLogCases, logStoreCases } from '@rsl/testing';
import { describe, test } from 'vitest';
import { type FileSystem, createFileSystem } from '../../src/format/file-system.ts';
import { type FileLogOptions } from '../../src/options.ts';
import { KiB, MiB, smallOptions, createTempDirectory } from '../fixture.ts';
import {
  withBackgroundGroups,
  BackgroundGroup,
  openGroup,
  recoverGroup,
  createSharedLog,
} from '../shared/fixture.ts';

const variants: Record<string, FileLogOptions> = {
  'writer thread': { sync: 'thread', segmentBytes: 4 * MiB },
  'inline writes': { segmentBytes: MiB },
  'inline writes, small segments': { ...smallOptions, segmentBytes: 256 * KiB },
};

describe('the only group of a shared log', () => {
  const options = variants['inline writes, small segments'];
  for (const { name, run } of logStoreCases) {
    test(name, () => {
      const shared = createSharedLog(createTempDirectory(), options);
      return run((owner) => openGroup(shared, 'test', owner));
    });
  }
});

for (const [variant, options] of Object.entries(variants)) {
  describe(`interleaved with other groups' appends, ${variant}`, () => {
    for (const { name, run } of logStoreCases) {
      test(name, async () => {
        const shared = createSharedLog(createTempDirectory(), options);
        const others = [
          await BackgroundGroup.start(shared, 'a'),
          await BackgroundGroup.start(shared, 'b'),
        ];
        try {
          await run(async (owner) =>
            withBackgroundGroups(await openGroup(shared, 'test', owner), others),
          );
        } finally {
          for (const other of others) await other.close();
        }
      });
    }
  });
}

describe('a shared log that closes completely on each restart', () => {
  // Each restart then has to recover the whole log from disk.
  for (const { name, run } of logStoreCases) {
    test(name, () => {
      const shared = createSharedLog(createTempDirectory(), {
        ...smallOptions,
        segmentBytes: 256 * KiB,
      });
      return run(async (owner) => {
        const log = await openGroup(shared, 'test', owner);
        const background = await BackgroundGroup.start(shared);
        const close = () => Promise.all([log.close(), background.close()]).then(() => undefined);
        return { ...withBackgroundGroups(log, [background]), close };
      });
    });
  }
});

describe('a failing disk', () => {
  for (const { name, run } of failingLogStoreCases) {
    test(name, () =>
      run(async () => {
        const files = createFileSystem('durable');
        let failing = false;
        const shared = createSharedLog(createTempDirectory(), smallOptions, {
          ...files,
          write(fd, bytes, position) {
            if (failing) throw Object.assign(new Error('EIO: i/o error'), { code: 'EIO' });
            files.write(fd, bytes, position);
          },
        });
        await recoverGroup(shared, 'other');
        return { log: await openGroup(shared, 'test'), fail: () => void (failing = true) };
      }),
    );
  }
});

describe('a full disk', () => {
  for (const { name, run } of fullDiskLogCases) {
    test(name, () =>
      run(async () => {
        const disk = createFillableDisk();
        const shared = createSharedLog(createTempDirectory(), smallOptions, disk.files);
        await recoverGroup(shared, 'other');
        const log = await openGroup(shared, 'test');
        return { log, fill: disk.fill, free: disk.free };
      }),
    );
  }
});

/** Simulates a disk on which no segment can be allocated between `fill` and `free`. */
function createFillableDisk() {
  const real = createFileSystem('none');
  let isFull = false;
  const files: FileSystem = {
    ...real,
    open(file, mode) {
      const isAllocation = mode === 'create' && file.includes('draft');
      if (isAllocation && isFull) throw Object.assign(new Error('ENOSPC'), { code: 'ENOSPC' });
      return real.open(file, mode);
    },
  };
  return { files, fill: () => void (isFull = true), free: () => void (isFull = false) };
}
