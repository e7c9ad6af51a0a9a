import type { LogStore, StoreVersion } from '@rsl/core/protocol';
import { expect, test } from 'vitest';
import { type FileSystem, createFileSystem } from '../../src/format/file-system.ts';
import {
  append,
  KiB,
  range,
  formatRecords,
  smallOptions,
  createTempDirectory,
  vote,
} from '../fixture.ts';
import { openGroup, recoverGroup, createSharedLog } from './fixture.ts';

const options = { ...smallOptions, segmentBytes: 512 * KiB, syncMarkerDelayMs: 60_000 };

/** Fails what is written to the second segment once that has its name: a crash there. */
function endingAtNextSegment(): FileSystem {
  const real = createFileSystem('none');
  let next: number | undefined;
  return {
    ...real,
    open(file, how) {
      const fd = real.open(file, how);
      if (file.endsWith('0000000002.log')) next = fd;
      return fd;
    },
    write(fd, bytes, position) {
      if (fd === next) throw Object.assign(new Error('EIO: i/o error'), { code: 'EIO' });
      real.write(fd, bytes, position);
    },
  };
}

const standings = (count: number): StoreVersion[] =>
  range(1, count).map((n) => ({
    store: n.toString(16).padStart(16, '0'),
    count: n,
    nonce: n,
    position: n,
  }));

test('what groups carry on is written at an opening, too, however much it is', async () => {
  const directory = createTempDirectory();
  const shared = createSharedLog(directory, options, endingAtNextSegment());
  const logs: LogStore[] = [];
  for (const n of range(1, 20)) logs.push(await openGroup(shared, `group ${n}`));
  const [first] = logs as [LogStore];
  // Together more than `writeBytesMax`.
  for (const log of logs)
    await append(log, [{ kind: 'store-versions', storeVersions: standings(200) }]);
  const filled = (async () => {
    for (const slot of range(1, 20)) await append(first, [vote(slot, 1, 30 * KiB)]);
  })();
  await expect(filled).rejects.toMatchObject({ code: 'RSL_STORAGE_FAILED' });
  const stored = first.info().lastSlot;
  expect(stored).toBeGreaterThan(5);
  for (const log of logs) await log.close();

  const { log, records } = await recoverGroup(createSharedLog(directory, options), 'group 1');
  const votes = records.filter(({ kind }) => kind === 'vote');
  expect(formatRecords(votes)).toEqual(
    formatRecords(range(1, stored).map((slot) => vote(slot, 1, 30 * KiB))),
  );
  await append(log, [vote(stored + 1)]);
  await log.close();
});
