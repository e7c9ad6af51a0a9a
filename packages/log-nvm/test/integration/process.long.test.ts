/** Tests recovery after killing a process that is appending. */
import { fork } from 'node:child_process';
import { expect, test, vi } from 'vitest';
import { openLog, recoverRecords, createTempFilePath, vote } from '../fixture.ts';

vi.setConfig({ testTimeout: 120_000 });

const rounds = process.env['RSL_LONG'] === '1' ? 6 : 2;

test.each([true, false])(
  'recovers every acknowledged append after kill -9 (assumePmem: %s)',
  async (assumePmem) => {
    const file = createTempFilePath();
    let acknowledged = 0;
    for (let round = 1; round <= rounds; round += 1) {
      const script = new URL('../child.ts', import.meta.url);
      const child = fork(script, [file, String(assumePmem)], { execArgv: process.execArgv });
      const exited = new Promise((resolve) => child.once('exit', resolve));
      const goal = acknowledged + 200;
      child.on('message', (slot: number) => {
        acknowledged = Math.max(acknowledged, slot);
        if (slot >= goal + round) child.kill('SIGKILL');
      });
      await exited;
      expect(acknowledged).toBeGreaterThanOrEqual(goal);

      const log = await openLog(file, { bytes: 1024 * 1024, assumePmem });
      const votes = (await recoverRecords(log)).filter(({ kind }) => kind === 'vote');
      const { firstSlot, lastSlot } = log.info();
      expect(lastSlot).toBeGreaterThanOrEqual(acknowledged);
      const slots = Array.from({ length: lastSlot - firstSlot + 1 }, (_, i) => firstSlot + i);
      expect(votes).toEqual(slots.map((n) => vote(n, 1, (n * 97) % 9_000)));
      await log.close();
    }
  },
);
