/** Tests that no tool approves a backup whose checksums match, but which cannot be loaded. */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createSnapshot, defineMachine, restoreBackup, rewriteSnapshot } from '@rsl/node';
import { checkLoadable } from '@rsl/node/internal';
import { expect, onTestFinished, test } from 'vitest';
import { printSnapshots } from '../../src/inspect/inspect-snapshots.ts';
import { addOperatorCommands, createBaseProgram } from '../../src/program.ts';

const machine = defineMachine({ state: () => ({ items: ['a'] }), commands: { add() {} } });
const part = (...bytes: number[]) => Buffer.from([bytes.length, 0, 0, 0, ...bytes]);
/** A part with one record of pending work. */
const workPart = (...record: number[]) => part(0x92, 3, 0xc4, record.length, ...record);

async function backupWith(change: (bytes: Buffer) => Buffer) {
  const folder = fs.mkdtempSync(join(tmpdir(), 'rsl-unloadable-'));
  onTestFinished(() => fs.rmSync(folder, { recursive: true }));
  const source = { dataDir: join(folder, 'source'), machine, edit() {} };
  const good = await createSnapshot(source);
  async function* transform(chunks: AsyncIterable<Uint8Array>) {
    const parts = [];
    for await (const chunk of chunks) parts.push(chunk);
    yield change(Buffer.concat(parts));
  }
  const dataDir = join(folder, 'changed');
  const { location: backup } = await rewriteSnapshot({ backup: good.location, dataDir, transform });
  const inspect = () =>
    printSnapshots({ directory: dataDir, json: true, verify: true }, {
      async writeLine() {},
    } as never);
  return { backup, inspect, target: join(folder, 'target') };
}

const restoreWithCli = (backup: string, target: string, options = {}) =>
  addOperatorCommands(createBaseProgram('rsl'), options).parseAsync(
    ['restore', backup, '--data', target],
    { from: 'user' },
  );

test.each([
  [
    'a malformed record',
    (bytes: Buffer) => Buffer.concat([workPart(0x91, 0xc0), bytes]),
    /is malformed/,
  ],
  ['only pending work', () => workPart(0x93, 2, 1, 0), /incomplete/],
  ['bytes after its state', (bytes: Buffer) => Buffer.concat([bytes, part(0x90)]), /incomplete/],
])('a backup with %s is neither restored nor verified', async (_, change, cause) => {
  const { backup, inspect, target } = await backupWith(change);
  const error = { code: 'RSL_LOAD_FAILED', message: expect.stringMatching(cause) };
  await expect(restoreBackup({ backup, dataDir: target })).rejects.toMatchObject(error);
  await expect(restoreWithCli(backup, target)).rejects.toMatchObject(error);
  expect(fs.existsSync(target)).toBe(false);
  expect(await inspect()).toMatchObject({
    damageCount: 1,
    damage: [{ problem: error.message }],
    snapshots: [{ verified: false }],
  });
});

test('a backup from before the first released version is refused by name', async () => {
  const older = (bytes: Buffer) => Buffer.concat([workPart(0x92, 2, 1), bytes]);
  const { backup, inspect, target } = await backupWith(older);
  const error = { code: 'RSL_INCOMPATIBLE' };
  await expect(restoreBackup({ backup, dataDir: target })).rejects.toMatchObject(error);
  await expect(inspect()).rejects.toMatchObject(error);
});

test.each([
  ['a typed machine', (bytes: Buffer) => bytes],
  ['a machine that saves JSON', () => Buffer.from('{"count":1}')],
  ['a machine that saves MessagePack', () => part(0x93, 1, 2, 3)],
  ['a machine that saves nothing', () => Buffer.alloc(0)],
])('the backup of %s is approved', async (_, change) => {
  const { backup, inspect, target } = await backupWith(change);
  expect(await inspect()).toMatchObject({ damageCount: 0, snapshots: [{ verified: true }] });
  const { location } = await restoreBackup({ backup, dataDir: target });
  expect(fs.existsSync(location)).toBe(true);
});

test('a program with a machine of its own loads the backup into it', async () => {
  const { backup, target } = await backupWith((bytes: Buffer) => bytes);
  const checker = { load: () => Promise.reject(new Error('not mine')) };
  const options = { machine: () => ({ checker }) };
  await expect(restoreWithCli(backup, target, options)).rejects.toThrow('not mine');
  expect(fs.existsSync(target)).toBe(false);
  const instance = machine.create();
  await checkLoadable({ backup }, instance);
  expect(instance.state).toEqual({ items: ['a'] });
});
