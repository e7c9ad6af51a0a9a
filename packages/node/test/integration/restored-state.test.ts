/** Tests that a restore, or a file deleted while a node runs, leaves the state as it was. */
import fs from 'node:fs';
import { join } from 'node:path';
import { machineSource, TestApp } from '@rsl/fixtures/node/test-app.ts';
import { createSnapshot, restoreBackup } from '@rsl/node';
import { expect, test } from 'vitest';

const source = (fields: string, module = 'module: import.meta.url,'): string => `
import { defineMachine } from '@rsl/node';
export const machine = defineMachine({
  ${module}
  state: () => ({ setupCode: 'first-run', ${fields} }),
  commands: { run: (state) => delete state.setupCode },
  queries: { read: (state) => state },
});`;

async function backUpAfterDeletion(code: string) {
  const app = new TestApp();
  const { machine } = await app.deploy(code);
  const node = await app.startMachine(machine);
  await node.commands.run();
  const { location } = await node.backup(join(app.folder, 'backup'));
  await node.close();
  return { app, backup: location, machine };
}

test.each([
  ['with', undefined],
  ['without', ''],
])('a deleted field stays deleted in a restored machine %s a module', async (_, module) => {
  const { app, backup, machine } = await backUpAfterDeletion(source('admins: []', module));
  // The second member of a new group may be restored from the first one's snapshot.
  const first = await restoreBackup({ backup, dataDir: join(app.folder, 'first') });
  const dataDir = join(app.folder, 'second');
  const second = await restoreBackup({ backup: first.location, dataDir });
  expect(second.initialState).toEqual(first.initialState);
  for (let starts = 0; starts < 2; starts += 1) {
    const node = await app.startMachine(machine, { dataDir });
    expect(await node.queries.read()).toEqual({ admins: [] });
    await node.close();
  }
});

test('`createSnapshot` refuses to delete a field that would come back', async () => {
  const app = new TestApp();
  const { machine } = await app.deploy(source('admins: []'));
  const create = (edit: (state: object) => unknown) =>
    createSnapshot({ dataDir: app.dataDir, machine, edit: (state) => edit(state as object) });
  const deletion = create((state) => Reflect.deleteProperty(state, 'setupCode'));
  await expect(deletion).rejects.toThrow(/setupCode.*set it to undefined/);
  await create((state) => Reflect.set(state, 'setupCode', undefined));
  expect(await (await app.startMachine(machine)).queries.read()).toEqual({ admins: [] });
});

test('a restore for new code adds the new fields, but no deleted one', async () => {
  const { app, backup } = await backUpAfterDeletion(source('admins: []'));
  const dataDir = join(app.folder, 'restored');
  await restoreBackup({ backup, dataDir });
  const { machine } = await app.deploy(source('admins: [], limit: 3'));
  const node = await app.startMachine(machine, { dataDir });
  expect(await node.queries.read()).toEqual({ admins: [], limit: 3 });

  // The backup of a restored group knows of the deletion too.
  const { location } = await node.backup(join(app.folder, 'again'));
  await node.close();
  const lastDir = join(app.folder, 'last');
  await restoreBackup({ backup: location, dataDir: lastDir });
  const last = await app.deploy(source('admins: [], limit: 4, tags: []'));
  const lastNode = await app.startMachine(last.machine, { dataDir: lastDir });
  expect(await lastNode.queries.read()).toEqual({ admins: [], limit: 3, tags: [] });
});

test.each([
  ['retains', {}],
  ['truncates', { retainBytes: 0, retainSlots: 0 }],
])('a sole member that %s its log survives deleted log files', async (_, snapshots) => {
  const app = new TestApp();
  const code = machineSource('argument?.length');
  const node = await app.startMachine((await app.deploy(code)).machine, { snapshots });
  for (let i = 0; i < 8; i += 1) await node.commands.run('x'.repeat(100_000));
  const folder = join(app.dataDir, 'log');
  const segments = fs.readdirSync(folder).filter((name) => name.endsWith('.log'));
  expect(segments.length).toBeGreaterThan(2);
  for (const name of segments.sort().slice(0, -1)) fs.rmSync(join(folder, name));
  await expect.poll(() => node.snapshots.list.length, { timeout: 60_000 }).toBe(1);
  await node.commands.run('x'.repeat(100_000));
  await node.close();
  expect(await (await app.start(code)).queries.read()).toEqual(Array(9).fill(100_000));
});

test('a deploy works after the releases and snapshots of a running node were deleted', async () => {
  const app = new TestApp();
  const node = await app.start(machineSource('1'));
  await node.commands.run();
  await node.snapshots.saveNow();
  for (const name of ['releases', 'snapshots'])
    fs.rmSync(join(app.dataDir, name), { recursive: true });
  await node.backup(join(app.folder, 'backup'));
  fs.rmSync(join(app.dataDir, 'releases'), { recursive: true });
  await node.close();
  expect((await app.runOnce(machineSource('2'))).values).toEqual([1, 2]);
});
