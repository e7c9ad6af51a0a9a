/** With default options, a node writes several times as much as its volume or its log holds. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger } from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { defineMachine } from '@rsl/machine';
import { sharedFileLog } from '@rsl/log-file';
import { nvmLog } from '@rsl/log-nvm';
import { type NodeOptions, startNode } from '@rsl/node';
import { expect, onTestFinished, test, vi } from 'vitest';

const MiB = 1024 * 1024;

const machine = defineMachine({
  state: () => ({ value: new Uint8Array(0) as Uint8Array }),
  commands: { set: (state, value: Uint8Array) => void (state.value = value) },
});

function createFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'rsl-small-'));
  onTestFinished(() => {
    spawnSync('umount', [folder]);
    rmSync(folder, { recursive: true });
  });
  return folder;
}

/** Starts a group of one, overwrites its 400 kB state until `bytes` are written, and stops it. */
async function overwrite(
  bytes: number,
  options: Pick<NodeOptions, 'dataDir' | 'group' | 'listen' | 'log'>,
) {
  const common = { id: 1, logger: silentLogger };
  const members = { 1: options.listen as string };
  const node = await startNode({ ...common, ...options, members, machine });
  onTestFinished(() => node.close());
  if (node.status().configuration === 0) await node.createGroup();
  const value = new Uint8Array(400_000);
  for (let written = 0; written < bytes;) {
    try {
      await node.commands.set(value, { timeoutMs: 60_000 });
      written += value.length;
    } catch (error) {
      // Commands can outrun a save. The node then refuses them until the log has been truncated.
      expect(error).toMatchObject({ code: 'RSL_STORAGE_FULL' });
      await vi.waitFor(() => node.commands.set(value), { timeout: 60_000 });
    }
  }
  expect(node.status().firstSlot).toBeGreaterThan(1);
  await node.snapshots.saveNow();
  await node.close();
}

test('a file log on a small volume, which another program then fills', async ({ skip }) => {
  const dataDir = createFolder();
  const { status } = spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=64m', 'small', dataDir]);
  skip(status !== 0, 'mounting a file system needs root on Linux');
  const options = { dataDir, listen: `127.0.0.1:${await freePort()}` };
  await overwrite(80 * MiB, options);
  expect(() => writeFileSync(join(dataDir, 'other'), new Uint8Array(64 * MiB))).toThrow(/ENOSPC/);
  await overwrite(20 * MiB, options);
});

test('two groups that share a file log on a small volume', async ({ skip }) => {
  const folder = createFolder();
  const { status } = spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=48m', 'small', folder]);
  skip(status !== 0, 'mounting a file system needs root on Linux');
  const shared = sharedFileLog(join(folder, 'log'));
  await Promise.all(
    ['a', 'b'].map(async (group) => {
      const listen = `127.0.0.1:${await freePort()}`;
      await overwrite(32 * MiB, {
        group,
        dataDir: join(folder, group),
        log: shared.group(),
        listen,
      });
    }),
  );
});

test('an NVM log', async () => {
  const dataDir = createFolder();
  const log = nvmLog(
    join(dataDir, 'log.nvm'),
    withInternalOptions({ assumePmem: true, allowMemoryStorage: true, bytes: 48 * MiB }),
  );
  await overwrite(80 * MiB, { dataDir, log, listen: `127.0.0.1:${await freePort()}` });
});
