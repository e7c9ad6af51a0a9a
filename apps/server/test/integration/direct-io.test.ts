/** The `--direct` option, with a real process. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { ServerGroup } from '../server-group.ts';

vi.setConfig({ testTimeout: 120_000 });

let group: ServerGroup;

afterEach(async () => {
  await group.destroy();
});

test('--direct can be turned on and off between restarts', async () => {
  group = await ServerGroup.create([1], '--snapshot-every-slots', '1');
  const value = 'v'.repeat(300_000);
  const optionsPerStart = [['--direct'], [], ['--direct']];
  await group.createGroup(1);
  for (const [i, options] of optionsPerStart.entries()) {
    await group.stop(1);
    group.start(1, ...options);
    const client = await group.connect(1);
    for (let key = 0; key < i; key += 1) expect(await client.call('GET', `${key}`)).toBe(value);
    const listSnapshots = () =>
      readdirSync(join(group.dataDirectory(1), 'snapshots')).filter(isSnapshot);
    const before = listSnapshots();
    expect(await client.call('SET', `${i}`, value)).toBe('OK');
    await vi.waitFor(() => expect(listSnapshots()).not.toEqual(before), { timeout: 30_000 });
    client.close();
  }
});

const isSnapshot = (name: string): boolean => name.endsWith('.snapshot');
