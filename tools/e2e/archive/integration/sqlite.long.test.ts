/** A restarted SQLite node executes no slot again, so it must serve the outcomes from its log. */
import { join } from 'node:path';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { silentLogger as logger, startNode } from '@rsl/node';
import { withReleases } from '@rsl/releases';
import { openArchive } from '@rsl/snapshot/archive';
import { replay } from '@rsl/snapshot/offline';
import { SqliteStore } from '@rsl/state-sqlite';
import { expect, onTestFinished, test } from 'vitest';
import { notes } from '../notes.ts';
import { rsl, Site } from '../site.ts';

test('the archive of a SQLite machine verifies every slot, across a restart', async () => {
  const site = new Site();
  onTestFinished(() => site.close());
  const listen = (await TestGroup.create(1)).address(1);
  const [dataDir, archive] = [site.path('data'), site.path('archive')];
  const store = () => new SqliteStore(join(dataDir, 'notes.sqlite'));
  const startAndAdd = async () => {
    const node = await startNode({ machine: notes, dataDir, listen, logger, store });
    onTestFinished(() => node.close());
    for (const text of ['a', 'b']) await node.commands.add(text, patiently);
    return node;
  };
  await (await startAndAdd()).close();
  const { executedThrough } = (await startAndAdd()).status();
  site.start('archiver', [...rsl, 'backup', '--follow', `--to=${archive}`, `--address=${listen}`]);
  await expect
    .poll(async () => (await openArchive(archive)).decidedThrough, { timeout: patiently.timeoutMs })
    .toBeGreaterThanOrEqual(executedThrough);
  await site.kill('archiver');

  const log = await openArchive(archive);
  const machine = await withReleases(notes, archive);
  const stateMachine = machine.create({
    store: () => new SqliteStore(site.path('replayed.sqlite')),
  });
  const { verifiedSlots } = await replay({ stateMachine, log, startThrough: 0 });
  expect(verifiedSlots).toBe(log.decidedThrough);
});
