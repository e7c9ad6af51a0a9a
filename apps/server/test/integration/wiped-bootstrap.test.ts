/** Tests a server that loses its data while `--bootstrap` is still on its command line. */
import { rmSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { ServerGroup } from '../server-group.ts';

test('a wiped server that lists only itself rejoins its grown group', async () => {
  const group = await ServerGroup.create([1, 2, 3]);
  onTestFinished(() => group.destroy());
  const startFirst = async () => {
    group.start(1, '--members', group.formatMembers(1), '--bootstrap');
    const client = await group.connect(1);
    onTestFinished(() => client.close());
    return client;
  };
  const writer = await startFirst();
  // These servers join while the first one may still be waiting to create the group.
  for (const id of [2, 3]) await group.join(id, 1);
  expect(await writer.call('SET', 'a', 5)).toBe('OK');
  const added = await group.runCli(1, 'members', 'add', group.formatMembers(2, 3));
  expect(added).toMatchObject({ exitCode: 0 });
  writer.close();
  await group.stop(1);
  rmSync(group.dataDirectory(1), { recursive: true });

  const reader = await startFirst();
  expect(await reader.call('GET', 'a')).toBe('5');
});
