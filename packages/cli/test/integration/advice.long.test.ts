/** Follows the advice of errors on a group's only member, whose files are the last copy. */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { rsl } from '@rsl/fixtures/cli/run.ts';
import { defineMachine, silentLogger as logger, startNode } from '@rsl/node';
import { beforeEach, expect, test } from 'vitest';
import { box as machine } from '../machine.ts';

let folder: string;
const at = (path: string): string => join(folder, path);

beforeEach(() => {
  folder = fs.mkdtempSync(join(tmpdir(), 'rsl-advice-'));
  return () => fs.rmSync(folder, { recursive: true });
});

async function writeValues({ snapshotAfter = '' } = {}): Promise<void> {
  const node = await startNode({ machine, dataDir: at('data'), logger });
  for (const value of ['first value', 'second value', 'third value']) {
    await node.commands.put(value);
    if (value === snapshotAfter) await node.snapshots.saveNow();
  }
  await node.close();
}

async function readValue(directory: string): Promise<unknown> {
  const node = await startNode({ machine, dataDir: at(directory), logger });
  const value = await node.queries.get();
  await node.close();
  return value;
}

function corrupt(file: string, text: string): void {
  const bytes = fs.readFileSync(file);
  const offset = bytes.indexOf(text);
  bytes.writeUInt8(bytes.readUInt8(offset) ^ 1, offset);
  fs.writeFileSync(file, bytes);
}

const recover = () => rsl('recover', '--data', at('data'), '--to', at('new'), '--yes');

test('the slots before a corrupt value can be replayed and restored', async () => {
  await writeValues();
  corrupt(at('data/log/0000000001.log'), 'second value');
  const message = String(await readValue('data').catch(String));
  await expect(recover()).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
  const through = /--through (\d+)/.exec(message)?.[1] ?? message;
  await rsl('replay', '--data', at('data'), '--through', through, '--to', at('backup'));
  await rsl('restore', at('backup'), '--data', at('new'));
  expect(await readValue('new')).toBe('first value');
});

test('a corrupt value that a snapshot covers does not prevent a recovery', async () => {
  await writeValues({ snapshotAfter: 'second value' });
  corrupt(at('data/log/0000000001.log'), 'first value');
  await recover();
  expect(await readValue('new')).toBe('third value');
});

test('a log that was not synced before a reboot can be recovered', async () => {
  await writeValues();
  fs.writeFileSync(at('data/log/unsynced'), 'another boot\n');
  await expect(readValue('data')).rejects.toThrow('Otherwise use `rsl recover`');
  await recover();
  expect(await readValue('new')).toBe('third value');
});

test('a node whose log is missing does not start empty, even without its snapshots', async () => {
  await writeValues({ snapshotAfter: 'first value' });
  fs.renameSync(at('data/log'), at('log'));
  await expect(readValue('data')).rejects.toThrow('keep the snapshots');
  fs.renameSync(at('data/snapshots'), at('snapshots'));
  await expect(readValue('data')).rejects.toThrow('put the log back');
  for (const name of ['log', 'snapshots']) {
    fs.rmSync(at(`data/${name}`), { recursive: true });
    fs.renameSync(at(name), at(`data/${name}`));
  }
  expect(await readValue('data')).toBe('third value');
});

test('a restored backup that has become corrupt can be restored again', async () => {
  await writeValues({ snapshotAfter: 'third value' });
  const restore = (to: string) => rsl('restore', at('data/snapshots'), '--data', at(to));
  const { location } = JSON.parse(await restore('damaged')) as { location: string };
  fs.truncateSync(location, 10);
  await expect(readValue('damaged')).rejects.toThrow('restore again, into a new data directory');
  await restore('new');
  expect(await readValue('new')).toBe('third value');
});

test('a backup takes the data of a machine without `module` to new code', async () => {
  const old = defineMachine({
    state: () => ({ value: 0 }),
    commands: { add: (state) => ++state.value },
  });
  const startOld = () => startNode({ machine: old, dataDir: at('data'), logger });
  let node = await startOld();
  await node.commands.add();
  await node.close();
  await expect(readValue('data')).rejects.toThrow('take a backup, and restore that');
  node = await startOld();
  await node.backup(at('backup'));
  await node.close();
  await rsl('restore', at('backup'), '--data', at('new'));
  expect(await readValue('new')).toBe(1);
});
