/** Follows the guide's steps to undo a migration, with a node's real files. */
import fs from 'node:fs';
import { join } from 'node:path';
import { machineSource, TestApp } from '@rsl/fixtures/node/test-app.ts';
import { expect, test } from 'vitest';

test('a migration can be undone after more deploys than a node keeps copies of', async () => {
  const app = new TestApp();
  const main = join(import.meta.dirname, '../../dist/production/main.js');
  const rsl = async (...args: string[]) =>
    JSON.parse((await app.exec(main, ...args, '--data', 'data')).stdout);
  const node = await app.start(machineSource('argument'));
  await node.commands.run('before');
  const backup = await node.backup(join(app.folder, 'backups'));
  await node.commands.run('after');
  await node.close();
  const migrate = 'migrate: { 2(state) { state.values = []; } },';
  for (let n = 0; n < 17; n += 1) await app.runOnce(machineSource(String(n), '', migrate));

  const { migrationSlot, switchSlot } = await rsl('replay');
  const earlier = await rsl('replay', '--through', String(switchSlot - 1));
  expect(earlier.switchSlot).toBeLessThan(switchSlot);
  expect(earlier.switchSlot).toBeGreaterThan(migrationSlot);

  const through = String(migrationSlot - 1);
  const { digest, from } = await rsl('replay', '--through', through, '--to', 'good');
  expect(from).toBe(backup.slot);
  fs.rmSync(join(app.dataDir, 'snapshots'), { recursive: true });
  const flags = ['--through', through, '--backup', backup.location, '--to', 'again'];
  expect(await rsl('replay', ...flags)).toMatchObject({ digest, from });

  fs.rmSync(app.dataDir, { recursive: true });
  await rsl('restore', 'good');
  expect((await app.runOnce(machineSource('0'))).values).toEqual(['before', 'after', 0]);
});
