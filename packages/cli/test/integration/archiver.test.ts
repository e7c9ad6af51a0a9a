/** `rsl backup --follow` on one node. archiver.long.test.ts has the faults. */
import { rsl } from '@rsl/fixtures/cli/run.ts';
import { TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { connectAdmin } from '@rsl/node';
import { expect, onTestFinished, test } from 'vitest';
import { replayArchive, startArchiver } from '../archiving.ts';

test('archives every slot with its outcomes, also those from before a restart', async () => {
  const group = await TestGroup.create(1);
  await group.startWithAccount([1]);
  await group.stop(1);
  const node = await group.start(1, [1]);
  await node.commands.deposit({ id: 'alice', amount: 2n });
  const archiver = startArchiver(group, [1]);
  const log = await archiver.catchUp(node);
  await archiver.stop();
  const result = await replayArchive(log, { startThrough: 0 });
  expect(result.verifiedSlots).toBe(log.decidedThrough);
  expect(archiver.output()).toMatch(/may be down for 10 min/);

  const admin = await connectAdmin({ address: group.address(1) });
  onTestFinished(() => admin.close());
  const from = node.status().executedThrough + 100;
  await expect(admin.call('log.read', { from, offset: 0 })).rejects.toThrow('log.status first');
  await expect(admin.call('release.read', { id: '../log', offset: 0 })).rejects.toThrow('hex');
});

test.each([
  ['--keep=7d', 'only with --follow'],
  ['--keep=7', 'such as 36h or 7d'],
  ['--keep=0d', 'such as 36h or 7d'],
])('backup %s is refused', async (flag, message) => {
  await expect(rsl('backup', '--to=x', '--address=127.0.0.1:1', flag)).rejects.toThrow(message);
});
