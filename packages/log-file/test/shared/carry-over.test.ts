/** Tests recovery when a crash interrupts a shared log's large carry-over group. */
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

/** Simulates a crash by failing all writes to the second segment after its rename. */
function failAtSecondSegment(): FileSystem {
  const real = createFileSystem('none');
  let secondSegmentFd: number | undefined;
  return {
    ...real,
    open(file, mode) {
      const fd = real.open(file, mode);
      if (file.endsWith('0000000002.log')) secondSegmentFd = fd;
      return fd;
    },
    write(fd, bytes, position) {
      if (fd === secondSegmentFd) throw Object.assign(new Error('EIO: i/o error'), { code: 'EIO' });
      real.write(fd, bytes, position);
    },
  };
}

const createStoreVersions = (count: number): StoreVersion[] =>
  range(1, count).map((n) => ({
    store: n.toString(16).padStart(16, '0'),
    count: n,
    nonce: n,
    position: n,
  }));

test('writes a carry-over group larger than writeBytesMax after reopening', async () => {
  const directory = createTempDirectory();
  const shared = createSharedLog(directory, options, failAtSecondSegment());
  const logs: LogStore[] = [];
  for (const n of range(1, 20)) logs.push(await openGroup(shared, `group ${n}`));
  const [first] = logs as [LogStore];
  // Together these records exceed `writeBytesMax`.
  for (const log of logs)
    await append(log, [{ kind: 'store-versions', storeVersions: createStoreVersions(200) }]);
  const filling = (async () => {
    for (const slot of range(1, 20)) await append(first, [vote(slot, 1, 30 * KiB)]);
  })();
  await expect(filling).rejects.toMatchObject({ code: 'RSL_STORAGE_FAILED' });
  const lastSlot = first.info().lastSlot;
  expect(lastSlot).toBeGreaterThan(5);
  for (const log of logs) await log.close();

  const { log, records } = await recoverGroup(createSharedLog(directory, options), 'group 1');
  const votes = records.filter(({ kind }) => kind === 'vote');
  expect(formatRecords(votes)).toEqual(
    formatRecords(range(1, lastSlot).map((slot) => vote(slot, 1, 30 * KiB))),
  );
  await append(log, [vote(lastSlot + 1)]);
  await log.close();
});
