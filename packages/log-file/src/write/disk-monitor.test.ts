/** Tests that the log notices when its active segment file disappears. */
import fs from 'node:fs';
import path from 'node:path';
import { testClock } from '@rsl/fixtures/log-file/records.ts';
import { expect, test } from 'vitest';
import {
  append,
  contextWithClock,
  eventually,
  openFileLog,
  smallOptions,
  createTempDirectory,
  vote,
} from '../../test/fixture.ts';
import { DiskMonitor } from './disk-monitor.ts';

test('ignores a missing file that is no longer the active segment', async () => {
  // The log rotates and deletes the old segment while the check for that segment is in flight.
  const directory = createTempDirectory();
  const current = path.join(directory, 'current');
  fs.writeFileSync(current, '');
  const files = [{ file: path.join(directory, 'gone'), inode: 1 }];
  let polls = 0;
  const problems: Error[] = [];
  const monitor = new DiskMonitor({
    directory,
    clock: testClock,
    activeFile: () => files.shift() ?? { file: current, inode: fs.statSync(current).ino },
    tempFiles: () => [],
    onPolled: () => (polls += 1),
    onFileMissing: (cause) => problems.push(cause),
  });
  monitor.poll();
  await eventually(() => polls === 1);
  expect(files).toEqual([]);
  expect(problems).toEqual([]);
});

for (const [change, act] of [
  ['removed', (directory: string) => fs.rmSync(directory, { recursive: true })],
  ['moved', (directory: string) => fs.renameSync(directory, `${createTempDirectory()}/elsewhere`)],
  [
    'replaced',
    (directory: string) => {
      const file = path.join(directory, '0000000001.log');
      fs.copyFileSync(file, `${file}.new`);
      fs.renameSync(`${file}.new`, file);
    },
  ],
] as const) {
  test(`stops the log if its files are ${change} while it is open`, async () => {
    // Further appends would go to a file that the next start cannot find.
    const directory = createTempDirectory();
    let nowMs = 0;
    const log = await openFileLog(
      directory,
      smallOptions,
      undefined,
      contextWithClock(() => nowMs),
    );
    await log.recover(() => {});
    await append(log, [vote(1)]);
    act(directory);
    nowMs += 1_000;
    let failure: unknown;
    await eventually(() => {
      log.info();
      log.append([], (error) => (failure ??= error));
      return failure !== undefined;
    });
    expect(failure).toMatchObject({
      code: 'RSL_STORAGE_FAILED',
      message: expect.stringMatching(/was deleted or moved/),
    });
    await expect(append(log, [])).rejects.toBe(failure);
    await log.close();
  });
}
