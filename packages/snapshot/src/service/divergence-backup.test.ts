/** Tests the retries and the retention of the backups that a diverged replica saves. */
import { RslError, silentLogger } from '@rsl/core';
import { emptyMembership, type OpenContext } from '@rsl/core/protocol';
import { MemorySnapshotDisk, memorySnapshots } from '@rsl/testing';
import { expect, test, vi } from 'vitest';
import { DivergenceBackup, type DivergenceBackupContext } from './divergence-backup.ts';

test('retries a failed save, and keeps the two newest backups', async () => {
  const factory = memorySnapshots(new MemorySnapshotDisk());
  const timers = new Set<() => void>();
  const everyMs = (_: number, run: () => void) => (timers.add(run), () => timers.delete(run));
  const clock = { nowMs: () => 0, defer: setImmediate, everyMs };
  const open = () => factory.open({ group: 'g', clock } as unknown as OpenContext);
  const openDivergedStore = vi.fn<typeof open>(open).mockRejectedValueOnce(new Error('full'));
  const state = {
    canBackUp: true,
    executedThrough: 1,
    async *save() {
      yield Uint8Array.of(1);
    },
  };
  const backup = new DivergenceBackup({
    replica: { state, divergence: () => new RslError('RSL_DIVERGED', 'injected') },
    store: { openDivergedStore },
    membership: () => emptyMembership,
    saveRetryMs: 1,
    clock,
    logger: silentLogger,
  } as unknown as DivergenceBackupContext);

  backup.onDiverged();
  await new Promise(setImmediate);
  for (const run of timers) run();
  expect(openDivergedStore).toHaveBeenCalledTimes(2);
  await backup.finish();
  for (const slot of [2, 3]) {
    state.executedThrough = slot;
    backup.onDiverged();
    await backup.finish();
  }
  expect(await (await open()).list()).toMatchObject([{ slot: 3 }, { slot: 2 }]);
  expect(timers.size).toBe(0);
});
