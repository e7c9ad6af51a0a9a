/** Tests `RslNode.backup` on real files. */
import fs from 'node:fs';
import fsPromises from 'node:fs/promises';
import { basename, join } from 'node:path';
import { defaultLimits } from '@rsl/core';
import { type BankNode, patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { inspectSnapshots } from '@rsl/snapshot/inspect';
import { expect, onTestFinished, test, vi } from 'vitest';
import { restoreBackup } from '../../src/index.ts';

async function setUp(ids = [1]) {
  const group = await TestGroup.create(ids.length);
  const node = await group.startWithAccount(ids);
  const directory = join(group.folder, 'backups', 'daily');
  const deposit = () => node.commands.deposit({ id: 'alice', amount: 1n }, patiently);
  // macOS and Windows keep an empty file to lock.
  const files = () =>
    fs
      .readdirSync(directory)
      .filter((name) => name !== 'lock.file')
      .sort();
  return { deposit, directory, files, group, node };
}

/** Runs `action` once the next backup has created its file, before it reads the snapshot. */
function duringCopy(node: BankNode, action: () => unknown): void {
  const open = node.snapshots.open.bind(node.snapshots);
  vi.spyOn(node.snapshots, 'open').mockImplementationOnce(async (meta) => {
    const reader = await open(meta);
    const read = reader.read.bind(reader);
    return Object.assign(reader, {
      read: async (offset: number, bytesMax: number) => (await action(), read(offset, bytesMax)),
    });
  });
}

test('a backup, a restored directory and a stopped member are plain files', async () => {
  const { directory, group, node } = await setUp();
  await node.backup(directory, patiently);
  await restoreBackup({ backup: directory, dataDir: group.dataDir(2) });
  await group.stop(1);
  for (const folder of [directory, group.dataDir(1), group.dataDir(2)]) {
    const entries = fs.readdirSync(folder, { recursive: true, withFileTypes: true });
    expect(entries.filter((entry) => !entry.isFile() && !entry.isDirectory())).toEqual([]);
    fs.cpSync(folder, `${folder}-copy`, { recursive: true });
  }
});

test("a follower's backup restores every command that the leader has acknowledged", async () => {
  const { directory, group } = await setUp([1, 2, 3]);
  const leader = group.node(group.node(1).status().leader ?? 1);
  const follower = group.node((leader.id % 3) + 1);
  const older = await follower.backup(directory, patiently);
  await leader.commands.deposit({ id: 'alice', amount: 2n }, patiently);
  const acknowledged = leader.status().executedThrough;
  const { bytes, digest, location, slot } = await follower.backup(directory, patiently);
  expect(slot).toBeGreaterThanOrEqual(acknowledged);
  const { snapshots } = await inspectSnapshots(directory, { verify: true });
  expect(snapshots).toMatchObject([
    { file: location, meta: { bytes, digest, slot }, verified: true },
    { file: older.location, verified: true },
  ]);

  await group.stop(1, 2, 3);
  await restoreBackup({ backup: directory, dataDir: group.dataDir(4) });
  const restored = await group.start(1, [1], { dataDir: group.dataDir(4) });
  await restored.createGroup();
  expect(await group.balanceOn(1)).toBe(7n);
  // The new group can be backed up before its first command, but not among the old backups.
  await expect(restored.backup(directory, patiently)).rejects.toMatchObject({
    code: 'RSL_WRONG_STORE',
  });
  expect((await restored.backup(`${directory}-new`, patiently)).slot).toBeGreaterThan(slot);
});

test('a node that cannot reach a quorum makes no backup', async () => {
  const { directory, group } = await setUp([1, 2]);
  await group.stop(2);
  await expect(group.node(1).backup(directory, { timeoutMs: 50 })).rejects.toMatchObject({
    code: 'RSL_NOT_LEADER',
  });
  expect(fs.existsSync(directory)).toBe(false);
});

test('concurrent calls all succeed, up to a limit', async () => {
  const { directory, node } = await setUp();
  const calls = Array.from({ length: 16 }, () => node.backup(directory, patiently));
  // Aborted calls fill the rest of the queue, because they copy nothing.
  const aborted = Array.from({ length: defaultLimits.pendingCallsMax - calls.length }, () =>
    node.backup(directory, { signal: AbortSignal.abort() }).catch(({ code }) => code),
  );
  await expect(node.backup(directory)).rejects.toMatchObject({ limit: 'pendingCallsMax' });
  expect(new Set(await Promise.all(aborted))).toEqual(new Set(['RSL_ABORTED']));
  for (const { location } of await Promise.all(calls)) expect(fs.existsSync(location)).toBe(true);
});

test('a second node cannot write to the directory at the same time', async () => {
  const { directory, group, node } = await setUp([1, 2]);
  const other = () => group.node(2).backup(directory, patiently);
  duringCopy(node, () => expect(other()).rejects.toMatchObject({ code: 'RSL_STORAGE_LOCKED' }));
  await node.backup(directory, patiently);
  await other();
});

test.each(['RSL_ABORTED', 'RSL_CLOSED', 'RSL_STORAGE_FULL'])(
  'a backup that fails with %s leaves only the earlier backup',
  async (code) => {
    const { deposit, directory, files, node } = await setUp();
    const { location } = await node.backup(directory, patiently);
    const content = fs.readFileSync(location);
    await deposit();
    const controller = new AbortController();
    if (code === 'RSL_ABORTED') duringCopy(node, () => controller.abort());
    else if (code === 'RSL_CLOSED') duringCopy(node, () => void node.close());
    else failSyncsIn(directory);
    const options = { ...patiently, signal: controller.signal };
    await expect(node.backup(directory, options)).rejects.toMatchObject({ code });
    expect(files()).toEqual([basename(location)]);
    expect(fs.readFileSync(location)).toEqual(content);
  },
);

function failSyncsIn(directory: string): void {
  const { open } = fsPromises;
  const spy = vi.spyOn(fsPromises, 'open').mockImplementation(async (path, ...rest) => {
    const handle = await open(path, ...rest);
    const fail = () => Promise.reject(Object.assign(new Error('no space'), { code: 'ENOSPC' }));
    const isInside = String(path).startsWith(`${directory}/`);
    return isInside ? Object.assign(handle, { sync: fail, datasync: fail }) : handle;
  });
  onTestFinished(() => spy.mockRestore());
}

test('a queued call ends when it is aborted, and no call starts after a close', async () => {
  const { directory, node } = await setUp();
  duringCopy(node, async () => {
    const controller = new AbortController();
    const queued = node.backup(directory, { signal: controller.signal });
    controller.abort();
    await expect(queued).rejects.toMatchObject({ code: 'RSL_ABORTED' });
  });
  await node.backup(directory, patiently);
  await node.close();
  await expect(node.backup(directory)).rejects.toMatchObject({ code: 'RSL_CLOSED' });
});

test('leaves other files alone, and deletes the partial file of a crash', async () => {
  const { directory, files, node } = await setUp();
  const others = ['0000000000000001.snapshot', 'draft-1', 'notes.txt'];
  fs.mkdirSync(directory, { recursive: true });
  for (const name of [...others, `copy-${'0'.repeat(16)}-${'a'.repeat(64)}`])
    fs.writeFileSync(join(directory, name), 'other data');
  const { location } = await node.backup(directory, patiently);
  expect(files()).toEqual([...others, basename(location)].sort());
});

test('refuses a directory within dataDir, also through a link, and other wrong ones', async () => {
  const { group, node } = await setUp();
  const [dataDir, link] = [group.dataDir(1), join(group.folder, 'link')];
  fs.symlinkSync(dataDir, link);
  for (const directory of [dataDir, `${dataDir}/snapshots`, `${dataDir}/a/b`, `${link}/a`, '', 5])
    await expect(node.backup(directory as string)).rejects.toMatchObject({ option: 'directory' });
  const wrongSignal = { signal: new AbortController() as never };
  await expect(node.backup(`${dataDir}0`, wrongSignal)).rejects.toMatchObject({ option: 'signal' });
  const { location } = await node.backup(`${dataDir}0`, patiently);
  await expect(node.backup(location, patiently)).rejects.toMatchObject({
    code: 'RSL_STORAGE_UNUSABLE',
  });
});

test('a state that no quorum confirms is not backed up', async () => {
  const { directory, node } = await setUp();
  const outvoted = new Error('outvoted');
  vi.spyOn(node.replica, 'confirm').mockRejectedValueOnce(outvoted);
  await expect(node.backup(directory, patiently)).rejects.toBe(outvoted);
  expect(fs.existsSync(directory)).toBe(false);
});
