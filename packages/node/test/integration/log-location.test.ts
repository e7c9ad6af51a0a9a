/** A node notices that its `log` option no longer names the log that it last used. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { fileLog } from '@rsl/log-file';
import { expect, test } from 'vitest';

const logIn = (directory: string) => fileLog(directory, { segmentBytes: 256 * 1024 });

test('refuses an empty log in place of the default one', async () => {
  const group = await TestGroup.create(1);
  const log = logIn(join(group.folder, 'other'));
  await group.startWithAccount([1]);
  await group.stop(1);
  await expect(group.start(1, [1], { log })).rejects.toThrow(`${log.location} is empty`);
  expect(existsSync(join(group.folder, 'other'))).toBe(false);
  const unnamed = { open: log.open.bind(log) };
  await expect(group.start(1, [1], { log: unnamed })).rejects.toThrow('the given store is empty');
  await group.start(1, [1]);
  expect(await group.balanceOn(1)).toBe(5n);
});

test('refuses an empty default log in place of another one', async () => {
  const group = await TestGroup.create(1);
  const log = logIn(join(group.folder, 'other'));
  await group.startWithAccount([1], { log });
  await group.stop(1);
  await expect(group.start(1, [1])).rejects.toThrow(`this node's log is in ${log.location}`);
  await group.start(1, [1], { log });
  expect(await group.balanceOn(1)).toBe(5n);
});
