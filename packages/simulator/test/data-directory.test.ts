/** Tests that the simulator excuses a log that does not open only if the log cannot be repaired. */
import { crc32 } from 'node:zlib';
import { createOpenContext, type LogStore } from '@rsl/core/protocol';
import { fileLog, sharedFileLog } from '@rsl/log-file';
import { expect, test } from 'vitest';
import { DataDirectory, groupName, logDirectory } from '../src/nodes/data-directory.ts';
import { createHosts } from './system/fixture.ts';

const options = { segmentBytes: 64 * 1024 };
const bytes = new Uint8Array(100);
const value = { bytes, checksum: crc32(bytes) };
const logger = { debug() {}, info() {}, warn() {}, error() {} };

const append = (log: LogStore, slot: number): Promise<void> =>
  new Promise((resolve, reject) => {
    log.append([{ kind: 'decided', slot, value }], (error) => (error ? reject(error) : resolve()));
  });

/** Fills a segment, truncates it away, and then loses the newest `count` writes. */
async function reopenAfterLoss(count: number, { isHost }: { readonly isHost: boolean }) {
  const { host, finish } = createHosts();
  const data = new DataDirectory(host.disk, { isHost });
  const withLog = (work: (log: LogStore) => Promise<void>): Promise<void> => {
    const clock = host.spawn();
    const context = createOpenContext({ group: groupName, self: 1, logger });
    return finish(
      clock.call(async () => {
        const factory = isHost
          ? sharedFileLog(logDirectory, options).group()
          : fileLog(logDirectory, options);
        const log = await factory.open({ ...context, clock, random: host.random });
        await work(log);
        await log.close();
      }),
    );
  };
  await withLog(async (log) => {
    for (let slot = 1; slot <= 20; slot += 1) await append(log, slot);
    log.truncate(20);
    // The write of slot 21 holds the truncation. That of slot 22 releases the first segment, and
    // two more writes follow: slot 23, and the sync marker of the close.
    for (let slot = 21; slot <= 23; slot += 1) await append(log, slot);
  });
  expect(host.disk.find(`${logDirectory}/0000000001.log`)).toBeUndefined();
  data.loseWrites(count);
  const problem = await withLog(async () => {}).catch((error: unknown) => String(error));
  return { isExcused: data.log.mayBeBeyondRepair, problem };
}

const repaired = { isExcused: false, problem: undefined };

test('a shared log must repair a lost tail that follows the release of a segment', async () => {
  expect(await reopenAfterLoss(2, { isHost: true })).toEqual(repaired);
});

test('a shared log cannot repair a lost tail that released a deleted segment', async () => {
  expect(await reopenAfterLoss(3, { isHost: true })).toEqual({
    isExcused: true,
    problem: expect.stringContaining('0000000001.log, byte 0: the segment is missing'),
  });
});

test('an unshared log must repair a lost tail that released a deleted segment', async () => {
  expect(await reopenAfterLoss(5, { isHost: false })).toEqual(repaired);
});
