/** Tests the checks that a closed node has left nothing open, and that a fault explains a stop. */
import fs from 'node:fs';
import net from 'node:net';
import { RslError } from '@rsl/core';
import { expect, test } from 'vitest';
import { dataDir } from '../src/nodes/data-directory.ts';
import type { SimProcess } from '../src/nodes/process.ts';
import { backupDirectory } from '../src/operator/backups.ts';
import { systemError } from '../src/system/errors.ts';
import { mountPoint } from '../src/system/disk.ts';
import { withSimulatedSystem } from '../src/system/system-calls.ts';
import { ScriptFixture } from './scripts/fixture.ts';

/** Closes a node after its process has called `open`. */
const closeAfter = (open: () => Promise<unknown>): Promise<void> =>
  withSimulatedSystem(async () => {
    const fixture = new ScriptFixture(1, { limits: {}, timings: {} });
    await fixture.createGroup();
    await fixture.finish('the sockets are open', fixture.process(1).call(open));
    await fixture.finish('the node has closed', fixture.process(1).close());
  });

/** Opens a server and both ends of a connection, like two contenders for a directory's lock. */
const connectIn = (directory: string) => () =>
  new Promise((resolve) => {
    const path = `${directory}/test-socket`;
    fs.mkdirSync(directory, { recursive: true });
    net.createServer(resolve).listen(path, () => net.connect(path));
  });

test('a backup may still hold the lock on its directory', async () => {
  await expect(closeAfter(connectIn(backupDirectory))).resolves.toBeUndefined();
});

test('reports sockets in the data directory', async () => {
  await expect(closeAfter(connectIn(dataDir))).rejects.toThrow(/close left open: a socket/);
});

test('reports TCP sockets', async () => {
  const listen = () =>
    new Promise<void>((resolve) =>
      net.createServer(() => {}).listen({ host: '0.0.0.0', port: 0 }, resolve),
    );
  await expect(closeAfter(listen)).rejects.toThrow(/close left open: a socket/);
});

test('a write error explains a failed load only if a write of the stored state failed', () => {
  const process = new ScriptFixture(1, { limits: {}, timings: {} }).process(1);
  const loadError = (cause: Error) => new RslError('RSL_LOAD_FAILED', 'failed', { cause });
  const storageError = (cause: Error) => new RslError('RSL_STORAGE_FAILED', 'failed', { cause });
  const writeError = systemError('EIO', 'write', `${mountPoint}/store/state`);
  expect(process.isExpected(loadError(storageError(writeError)))).toBe(false);

  process.expectedErrorCodes.add('RSL_STORAGE_FAILED');
  expect(process.isExpected(loadError(storageError(writeError)))).toBe(true);
  for (const cause of [
    writeError,
    new TypeError('a bug in load'),
    storageError(new TypeError('a bug in commit')),
    storageError(systemError('EIO', 'read', `${dataDir}/snapshots/1`)),
  ])
    expect(process.isExpected(loadError(cause))).toBe(false);
});

/** Saves a snapshot, lets `remove` delete it, and waits until the node has had time to notice. */
const loseSnapshot = (remove: (process: SimProcess) => unknown): Promise<number[]> =>
  withSimulatedSystem(async () => {
    const fixture = new ScriptFixture(1, { limits: {}, timings: {} });
    await fixture.createGroup();
    const process = fixture.process(1);
    fixture.propose(1, 'a');
    await fixture.until('the command has run', () => fixture.texts(1).length > 0);
    const saving = process.call(({ snapshots }) => snapshots.saveNow());
    await fixture.finish('the snapshot is saved', saving);
    await remove(process);
    await fixture.wait(11_000);
    return process.data.snapshotSlots;
  });

test('a node may report a snapshot that a fault has deleted, and saves another', async () => {
  expect(await loseSnapshot(({ data }) => data.deleteSnapshots())).toHaveLength(1);
});

test('reports a missing snapshot that no fault has deleted', async () => {
  const remove = ({ data }: SimProcess) => {
    data.deleteSnapshots();
    // Pretend that the fault has deleted only older snapshots.
    data.deletedSnapshotSlot -= 1;
  };
  await expect(loseSnapshot(remove)).rejects.toThrow(/snapshot is missing/);
});
