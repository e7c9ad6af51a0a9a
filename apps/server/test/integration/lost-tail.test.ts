/** A server whose log loses acknowledged writes while the only other copy of them is offline. */
import fs from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ServerGroup } from '../server-group.ts';

const ids = [1, 2, 3];

test('keeps an acknowledged write that is zeroed in one of its two logs', async () => {
  const group = await ServerGroup.create(ids);
  onTestFinished(() => group.destroy());
  const call = async (id: number, ...words: [string, ...string[]]): Promise<unknown> => {
    const client = await group.connect(id);
    return client.call(...words).finally(() => client.close());
  };
  const statusOf = (id: number) => group.server(id).call('node.status');
  const until = <T>(check: () => Promise<T>) => vi.waitUntil(check, { timeout: 60_000 });
  await group.createGroup(...ids);
  const a = await until(async () => (await statusOf(1)).leader);
  const [b, c] = ids.filter((id) => id !== a) as [number, number];
  await call(c, 'SET', 'key', 'first');
  await group.stop(c);
  await call(a, 'SET', 'filler', 'from-here-on');
  expect(await call(a, 'SET', 'key', 'acknowledged')).toBe('OK');
  const { round } = (await statusOf(a)).ballot;
  await Promise.all([group.stop(a), group.stop(b)]);

  const file = join(group.dataDirectory(b), 'log', '0000000001.log');
  const offset = fs.readFileSync(file).indexOf('from-here-on');
  const fd = fs.openSync(file, 'r+');
  fs.writeSync(fd, Buffer.alloc(1 << 20), 0, 1 << 20, offset - (offset % 4096));
  fs.closeSync(fd);

  // B and C are a quorum, but their campaigns must fail: only A knows the values that B lost.
  for (const id of [b, c]) group.start(id);
  await until(async () => {
    const { ballot, leader } = await statusOf(c);
    return leader !== undefined || ballot.round >= round + 2;
  });
  expect((await statusOf(c)).leader).toBeUndefined();
  expect(group.server(b).output).toContain('the log has lost its tail');

  group.start(a);
  for (const id of ids) {
    await until(async () => (await statusOf(id)).leader);
    expect(await call(id, 'GET', 'key')).toBe('acknowledged');
  }

  // B is still a voter, and has been repaired.
  await group.stop(a);
  await until(async () => [b, c].includes((await statusOf(b)).leader ?? a));
  expect(await call(b, 'GET', 'key')).toBe('acknowledged');
});
