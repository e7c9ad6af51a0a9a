/** Tests the alarms about failed saves, the size of snapshots, and the space for them. */
import { RslError, silentLogger } from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import { MemorySnapshotDisk, memorySnapshots } from '@rsl/testing';
import { afterEach, expect, test, vi } from 'vitest';
import { snapshots } from '../../src/index.ts';
import { Group } from '../group.ts';
import { KeyValueMachine } from '../key-value-machine.ts';

let group: Group;
afterEach(() => group.close());

const kindsOf = (id: number): string[] =>
  group
    .replica(id)
    .status()
    .alarms.map(({ kind }) => kind);

test('a snapshot above alarmBytes raises an alarm until a smaller one replaces it', async () => {
  const warn = vi.fn();
  group = new Group({ machine: () => new KeyValueMachine(), snapshots: { alarmBytes: 1_000 } });
  group.overrides.set(1, { logger: { ...silentLogger, warn } });
  await group.createGroup();
  const save = async (value: string): Promise<void> => {
    await group.replica(1).propose(Buffer.from(`a=${value}`));
    await group.snapshotsOf(1).saveNow();
  };
  await save('x'.repeat(1_000));
  await save('y'.repeat(1_000));
  expect(group.ids.map(kindsOf)).toEqual([['snapshot-large'], [], []]);
  expect(warn).toHaveBeenCalledOnce();
  await group.stop(1);
  await group.start(1);
  expect(kindsOf(1)).toEqual(['snapshot-large']);
  await save('small');
  expect(kindsOf(1)).toEqual([]);
});

test('an alarm lasts while the store has no room for two more snapshots', async () => {
  let bytesFree = Infinity;
  const inner = memorySnapshots(new MemorySnapshotDisk());
  const open: typeof inner.open = async (context) =>
    Object.assign(await inner.open(context), { bytesFree: async () => bytesFree });
  const part = snapshots({ store: { open } });
  group = new Group();
  group.overrides.set(1, { snapshots: part, timings: { tickMs: 50 } });
  await group.createGroup();
  await group.proposeCommands(1);
  const { meta } = await part.saveNow();
  for (const id of [2, 3]) await group.stop(id);
  expect(kindsOf(1)).toEqual([]);
  bytesFree = 2 * meta.bytes - 1;
  await group.until('the alarm', () => kindsOf(1).includes('snapshot-space'));
  bytesFree += 1;
  await group.until('the end of the alarm', () => kindsOf(1).length === 0);
});

test('an alarm lasts while saves fail, and a retry ends it even in an idle group', async () => {
  let isBroken = true;
  const inner = memorySnapshots(new MemorySnapshotDisk());
  const open: typeof inner.open = async (context) => {
    const store = await inner.open(context);
    const create = store.create.bind(store);
    const failure = new RslError('RSL_STORAGE_FAILED', 'a secret');
    store.create = (descriptor) => (isBroken ? Promise.reject(failure) : create(descriptor));
    return store;
  };
  const part = snapshots(withInternalOptions({ store: { open }, saveRetryMs: 500 }));
  group = new Group();
  group.overrides.set(1, { snapshots: part });
  await group.createGroup();
  await group.proposeCommands(1);
  await expect(part.saveNow()).rejects.toThrow('a secret');
  expect(group.ids.map(kindsOf)).toEqual([['snapshot-failed'], [], []]);
  // Failure reports include the alarms, and must not quote the application's data.
  const [alarm] = group.replica(1).status().alarms;
  expect(alarm?.message).toContain('RSL_STORAGE_FAILED');
  expect(alarm?.message).not.toContain('a secret');
  for (const id of [2, 3]) await group.stop(id);
  isBroken = false;
  await group.until('the end of the alarm', () => kindsOf(1).length === 0);
  expect(part.list).toHaveLength(1);
});
