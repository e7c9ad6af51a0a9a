import { failingLogStoreCases, fullLogStoreCases, logStoreCases } from '@rsl/core/conformance';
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

const kinds: Record<string, FileLogOptions> = {
  'written by a thread': { sync: 'thread', segmentBytes: 4 * MiB },
  'written inline': { sync: 'inline', segmentBytes: MiB },
  'written inline, small segments': { ...smallOptions, segmentBytes: 256 * KiB },
};

for (const [kind, options] of Object.entries(kinds)) {
  describe(`one group of a shared log, ${kind}`, () => {
    for (const { name, run } of logStoreCases) {
      test(name, () => {
        const shared = createSharedLog(createTempDirectory(), options);
        return run(() => openGroup(shared, 'test'));
      });
    }
  });

  describe(`beside groups that write as often, ${kind}`, () => {
    for (const { name, run } of logStoreCases) {
      test(name, async () => {
        const shared = createSharedLog(createTempDirectory(), options);
        const others = [
          await BackgroundGroup.start(shared, 'a'),
          await BackgroundGroup.start(shared, 'b'),
        ];
        try {
          await run(async () => withBackgroundGroups(await openGroup(shared, 'test'), others));
        } finally {
          for (const other of others) await other.close();
        }
      });
    }
  });
}

describe('a shared log that is closed whenever one of its groups is', () => {
  // So that each restart reads the whole log from the medium.
  for (const { name, run } of logStoreCases) {
    test(name, () => {
      const shared = createSharedLog(createTempDirectory(), {
        ...smallOptions,
        segmentBytes: 256 * KiB,
      });
      return run(async () => {
        const log = await openGroup(shared, 'test');
        const noise = await BackgroundGroup.start(shared);
        const closing = () => Promise.all([log.close(), noise.close()]).then(() => undefined);
        return { ...withBackgroundGroups(log, [noise]), close: closing };
      });
    });
  }
});

describe('a medium that fails', () => {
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

describe('a medium that gets full', () => {
  for (const { name, run } of fullLogStoreCases) {
    test(name, () =>
      run(async () => {
        const medium = fillable();
        const shared = createSharedLog(createTempDirectory(), smallOptions, medium.files);
        await recoverGroup(shared, 'other');
        const log = await openGroup(shared, 'test');
        return { log, fill: medium.fill, free: medium.free };
      }),
    );
  }
});

/** A file that is made when it is full is refused. */
function fillable() {
  const real = createFileSystem('none');
  let isFull = false;
  const files: FileSystem = {
    ...real,
    open(file, how) {
      const grows = how === 'create' && file.includes('draft');
      if (grows && isFull) throw Object.assign(new Error('ENOSPC'), { code: 'ENOSPC' });
      return real.open(file, how);
    },
  };
  return { files, fill: () => void (isFull = true), free: () => void (isFull = false) };
}
