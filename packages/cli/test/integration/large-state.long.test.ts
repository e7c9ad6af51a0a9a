/**
 * Follows the procedures of docs/guide/production.md with 200,000 accounts and 64 callers. No call
 * may fail, and each node must end with exactly the state that the acknowledged calls produce.
 */
import fs from 'node:fs';
import { join } from 'node:path';
import { rsl } from '@rsl/fixtures/cli/run.ts';
import { expect, test } from 'vitest';
import { eventually, LedgerGroup, three } from '../ledger/ledger-group.ts';

const slow = { timeout: 600_000 };

test('a backup under load restores all that was acknowledged before it', slow, async () => {
  const group = await LedgerGroup.create();
  const backups = join(group.app.folder, 'backups');
  const acknowledged = group.payments.length;
  const backup = (await group.rsl('backup', '--to', backups, '--timeout=60')) as { bytes: number };
  expect(backup.bytes).toBeGreaterThan(32 * 2 ** 20);
  const acknowledgedAtEnd = group.payments.length;
  await group.stopLoad();

  for (const id of three) {
    await group.kill(id);
    fs.rmSync(group.dataDir(id), { recursive: true });
    await rsl('restore', backups, '--data', group.dataDir(id));
  }
  await group.startAndCreate();
  const paymentCount = (await group.rsl('query', 'paymentCount', '--timeout=60')) as number;
  expect(paymentCount).toBeGreaterThanOrEqual(acknowledged);
  expect(paymentCount).toBeLessThan(acknowledgedAtEnd); // The state changed while it was saved.
  group.payments.length = paymentCount;
  await group.startLoad();
  await group.expectPayments();
});

test('the group serves while a wiped node, and then a new one, copies the data', slow, async () => {
  const group = await LedgerGroup.create();
  const { leader: wiped } = (await group.rsl('status')) as { leader: number };
  const [gone, last] = three.filter((id) => id !== wiped) as [number, number];
  await group.kill(wiped);
  fs.rmSync(group.dataDir(wiped), { recursive: true });
  await group.expectProgressDuringDownload(() => group.start(wiped));
  await group.stopSafely(gone); // From now on, each majority includes the wiped node.

  const replace = (seconds: number) =>
    group.rsl('members', 'replace', `${gone}`, `4=${group.address(4)}`, `--timeout=${seconds}`);
  await group.expectProgressDuringDownload(async () => {
    await expect(replace(1)).rejects.toMatchObject({ code: 'RSL_CHANGE_UNFINISHED' });
    await group.start(4, [wiped, last, 4]);
    const members = [wiped, last, 4].sort((a, b) => a - b);
    expect(await replace(120)).toMatchObject({ members, waitingFor: [] });
  });
  await group.stopSafely(last); // This leaves only the two nodes that have copied the data.
  await group.expectProgress();
  await group.expectPayments();
});

test('a migration that throws after changing every account is undone', slow, async () => {
  const group = await LedgerGroup.create();
  await group.deploy(`{
    2: convertToCents,
    3(_, { pendingWork }) {
      for (const { id } of [...pendingWork.timers()]) pendingWork.cancel(id);
      throw new TypeError('no such field');
    },
  }`);
  await expect.poll(() => group.report(), eventually).toContain('3 failed: no such field');
  expect(process.exitCode).toBe(3);
  await group.expectProgress();
  await group.expectPayments();
});
