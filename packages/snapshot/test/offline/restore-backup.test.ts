/** Tests `restoreBackup`, which turns a snapshot into the initial state of a new group. */
import fs from 'node:fs';
import path from 'node:path';
import { emptyMembership } from '@rsl/core/protocol';
import { StandaloneMachine } from '@rsl/fixtures/core/standalone-machine.ts';
import { expect, test } from 'vitest';
import { imageLayout } from '../../src/image-layout.ts';
import { inspectSnapshots } from '../../src/inspect/index.ts';
import { restoreBackup } from '../../src/offline/index.ts';
import { openSnapshotFile } from '../../src/store/open-snapshot-file.ts';
import { writeSnapshot } from '../../src/offline/write-snapshot.ts';
import { streamContent } from '../../src/stream-content.ts';
import { KeyValueMachine } from '../key-value-machine.ts';
import { createTempDirectory } from '../store-fixture.ts';
import { membershipOf } from './decided-log.ts';

/** Executes a few commands in a session, and saves the state as a backup. */
async function createBackup() {
  const machine = new KeyValueMachine();
  const standalone = new StandaloneMachine(machine);
  await standalone.start();
  const session = standalone.openSession(60_000);
  for (const [i, command] of ['a=1', 'b=2', 'a=3'].entries()) {
    standalone.executeInSession({ ...session, firstSequence: i + 1, acknowledged: 0 }, command);
  }
  const directory = createTempDirectory();
  const slot = standalone.state.executedThrough;
  const descriptor = { slot, membership: membershipOf('feedfacefeedface'), layout: imageLayout };
  const image = () => standalone.state.save();
  const saved = await writeSnapshot({ directory, group: 'old', descriptor, image });
  // A restore skips the slots that the old group may have used after the backup.
  return { directory, file: saved.location, standalone, machine, session, slot: slot + 10 ** 12 };
}

/** Adds a snapshot of a later slot to a backup directory, as a manual copy would. */
async function addLaterSnapshot(backup: Awaited<ReturnType<typeof createBackup>>, groupId: string) {
  const { state } = backup.standalone;
  backup.standalone.execute('c=4');
  const slot = state.executedThrough;
  const descriptor = { slot, membership: membershipOf(groupId), layout: imageLayout };
  const directory = createTempDirectory();
  const saved = await writeSnapshot({
    directory,
    group: 'old',
    descriptor,
    image: () => state.save(),
  });
  const file = path.join(backup.directory, path.basename(saved.location));
  fs.copyFileSync(saved.location, file);
  return file;
}

const restore = (backup: string, to = createTempDirectory()) =>
  restoreBackup({ backup, to, group: 'new' });

test('a restored backup preserves the state, sessions and replicated time', async () => {
  const { directory, file, standalone, machine, session, slot } = await createBackup();
  const restored = await restore(directory);
  expect(await restore(file)).toMatchObject({ initialState: restored.initialState });
  const { group, reader } = await openSnapshotFile(restored.location);
  const from = 'feedfacefeedface';
  const membership = { ...emptyMembership, group: from };
  expect(reader.meta).toMatchObject({ slot, membership, layout: imageLayout });
  expect([group, restored.initialState]).toEqual([
    'new',
    { slot, digest: reader.meta.digest, from },
  ]);
  const newMachine = new KeyValueMachine();
  const newStandalone = new StandaloneMachine(newMachine);
  await newStandalone.start();
  await newStandalone.state.load(slot, streamContent(reader));
  await reader.close();
  expect(newMachine.entries).toEqual(machine.entries);
  expect(newStandalone.state).toMatchObject({
    executedThrough: slot,
    timeMs: standalone.state.timeMs,
  });
  expect(newStandalone.resultOf(session, 3)).toEqual(standalone.resultOf(session, 3));
  expect(newStandalone.resultOf(session, 3)).toBeDefined();
});

test('restoring a restored backup yields the same initial state', async () => {
  const { directory } = await createBackup();
  const first = await restore(directory);
  expect(await restore(first.location)).toMatchObject({ initialState: first.initialState });
});

test('ballots start over, so batches from the new group’s first ballot are executed', async () => {
  const { directory, slot } = await createBackup();
  const { location } = await restore(directory);
  const { reader } = await openSnapshotFile(location);
  const newMachine = new KeyValueMachine();
  const newStandalone = new StandaloneMachine(newMachine);
  await newStandalone.start();
  await newStandalone.state.load(slot, streamContent(reader));
  await reader.close();
  newStandalone.log.truncate(slot + 1);
  newStandalone.execute('c=9');
  expect(newMachine.entries).toContain('c=9');
});

test('rejects a corrupt backup, and writes nothing', async () => {
  const { directory, file } = await createBackup();
  const bytes = fs.readFileSync(file);
  bytes[bytes.length - 80] = (bytes[bytes.length - 80] as number) ^ 1;
  fs.writeFileSync(file, bytes);
  const to = createTempDirectory();
  await expect(restore(directory, to)).rejects.toMatchObject({ code: 'RSL_SNAPSHOT_CORRUPT' });
  expect(fs.readdirSync(to)).toEqual([]);
});

test('rejects a target directory that is not empty, and a missing backup', async () => {
  const { directory } = await createBackup();
  const invalidOption = { code: 'RSL_INVALID_OPTION' };
  await expect(restore(directory, directory)).rejects.toMatchObject(invalidOption);
  await expect(restore(path.join(directory, 'none'))).rejects.toMatchObject(invalidOption);
  await expect(restore(createTempDirectory())).rejects.toMatchObject(invalidOption);
  expect((await inspectSnapshots(directory, { verify: true })).damage).toEqual([]);
});

test('does not fall back to an older snapshot if the newest one is damaged', async () => {
  const backup = await createBackup();
  const newest = await addLaterSnapshot(backup, 'feedfacefeedface');
  expect((await restore(backup.directory)).initialState.slot).toBe(backup.slot + 1);
  fs.truncateSync(newest, fs.statSync(newest).size - 1);
  await expect(restore(backup.directory)).rejects.toMatchObject({
    code: 'RSL_SNAPSHOT_CORRUPT',
    message: expect.stringContaining(`pass ${backup.file}`),
  });
  expect((await restore(backup.file)).initialState.slot).toBe(backup.slot);
});

test('does not choose between the snapshots of two groups', async () => {
  const backup = await createBackup();
  await addLaterSnapshot(backup, 'deadbeefdeadbeef');
  await expect(restore(backup.directory)).rejects.toThrow('snapshots of several groups');
});
