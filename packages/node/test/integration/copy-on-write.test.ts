/** Tests a node on a full copy-on-write volume, where even an overwrite of the log needs space. */
import fs from 'node:fs';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { expect, test, vi } from 'vitest';

test('a node reports the full disk, resumes by itself, and can close meanwhile', async () => {
  const group = await TestGroup.create(1);
  // This log writes on the test's thread.
  const node = await group.startWithAccount([1], { log: { sync: 'none' } });
  const deposit = () => node.commands.deposit({ id: 'alice', amount: 1n }, patiently);
  const before = await group.balanceOn(1);
  const { writeSync } = fs;
  let isFull = true;
  vi.spyOn(fs, 'writeSync').mockImplementation((fd, bytes, ...rest) => {
    const isLogWrite = (bytes as unknown as Uint8Array).buffer instanceof SharedArrayBuffer;
    if (isFull && isLogWrite) throw Object.assign(new Error('no space'), { code: 'ENOSPC' });
    return writeSync(fd, bytes, ...rest);
  });
  const hasAlarm = () => node.status().alarms.some(({ kind }) => kind === 'log-full');
  const waiting = deposit().catch((error) => error.code);
  await vi.waitUntil(hasAlarm, { timeout: 30_000 });
  await expect(deposit()).rejects.toMatchObject({ code: 'RSL_STORAGE_FULL' });
  isFull = false;
  await waiting;
  await vi.waitUntil(
    () =>
      deposit().then(
        () => true,
        () => false,
      ),
    { timeout: 30_000 },
  );
  expect(await group.balanceOn(1)).toBeGreaterThan(before as bigint);

  isFull = true;
  const last = deposit().catch((error) => error);
  await vi.waitUntil(() => node.status().log.bytesFree === 0, { timeout: 30_000 });
  await group.stop(1);
  expect(await last).toBeInstanceOf(Error);
});
