import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { ServerGroup } from '../server-group.ts';

vi.setConfig({ testTimeout: 120_000 });

let group: ServerGroup;

afterEach(async () => {
  await group.destroy();
});

test('--direct can be given and left out from one start to the next', async () => {
  group = await ServerGroup.create([1], '--snapshot-every-slots', '1');
  const value = 'v'.repeat(300_000);
  const ways = [['--direct'], [], ['--direct']];
  await group.bootstrap(1);
  for (const [i, way] of ways.entries()) {
    await group.stop(1);
    group.start(1, ...way);
    const client = await group.connect(1);
    for (let key = 0; key < i; key += 1) expect(await client.call('GET', `${key}`)).toBe(value);
    const saved = () => readdirSync(join(group.dataDirectory(1), 'snapshots')).filter(isSnapshot);
    const before = saved();
    expect(await client.call('SET', `${i}`, value)).toBe('OK');
    await vi.waitFor(() => expect(saved()).not.toEqual(before), { timeout: 30_000 });
    client.close();
  }
});

const isSnapshot = (name: string): boolean => name.endsWith('.snapshot');
