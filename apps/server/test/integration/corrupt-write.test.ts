/** A server whose log has an unreadable write in the middle, which no snapshot covers. */
import fs from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ServerGroup } from '../server-group.ts';

const blockBytes = 4_096;

test('a server repairs a zeroed block of its log from a peer', async () => {
  const group = await ServerGroup.create([1, 2]);
  onTestFinished(() => group.destroy());
  const call = async (id: number, ...words: [string, ...string[]]): Promise<unknown> => {
    const client = await group.connect(id);
    return client.call(...words).finally(() => client.close());
  };
  await group.createGroup(1, 2);
  for (const key of ['before', 'damaged', 'after', 'last'])
    expect(await call(2, 'SET', key, `value ${key}`)).toBe('OK');
  await group.stop(2);

  const file = join(group.dataDirectory(2), 'log', '0000000001.log');
  const offset = fs.readFileSync(file).indexOf('value damaged');
  const fd = fs.openSync(file, 'r+');
  fs.writeSync(fd, Buffer.alloc(blockBytes), 0, blockBytes, offset - (offset % blockBytes));
  fs.closeSync(fd);

  group.start(2);
  await vi.waitUntil(() => group.server(2).output.includes('"ready"'), { timeout: 60_000 });
  expect(group.server(2).output).toContain('a write in the log is corrupt');
  expect(await call(2, 'MGET', 'damaged', 'last')).toEqual(['value damaged', 'value last']);
  // Both members are needed for this write, so the repaired one still votes.
  expect(await call(1, 'SET', 'later', 'value')).toBe('OK');
});
