/** Tests the deletion of groups from a shared log: its durability, and the space that it frees. */
import fs from 'node:fs';
import path from 'node:path';
import type { LogStore } from '@rsl/core/protocol';
import { expect, test } from 'vitest';
import { inspectLog, openDecidedLog, openSurvivorLog } from '../../../src/inspect/index.ts';
import { CrashFileSystem, type SurvivalPredicate } from '../../crash-file-system.ts';
import {
  append,
  createContext,
  createTempDirectory,
  decidedRecord,
  eventually,
  formatRecords,
  KiB,
  range,
  seededRandom,
  smallOptions,
  vote,
} from '../../fixture.ts';
import { createSharedLog, openGroup, recoverGroup } from '../../shared/fixture.ts';

const options = { ...smallOptions, syncMarkerDelayMs: 1 };

const listFiles = (directory: string, pattern: RegExp): string[] =>
  fs.readdirSync(directory).filter((name) => pattern.test(name));

async function appendVotes(log: LogStore, first: number, last: number): Promise<void> {
  for (const slot of range(first, last)) await append(log, [vote(slot, 1, 9 * KiB)]);
}

async function openShared(directory = createTempDirectory(), files?: CrashFileSystem) {
  const shared = createSharedLog(directory, options, files);
  return { directory, shared, open: await shared.open(createContext()) };
}

test('a later log of the same name is empty, and recognizes the deleted store ID', async () => {
  const { directory, shared, open } = await openShared();
  const old = await openGroup(shared, 'a');
  const { store } = old.info();
  await append(old, [{ kind: 'start', count: 1, nonce: 1 }, vote(1)]);
  await expect(open.deleteGroup('a')).rejects.toMatchObject({ code: 'RSL_STORAGE_LOCKED' });
  await old.close();
  expect([await open.deleteGroup('a'), await open.deleteGroup('a')]).toEqual([true, false]);
  await open.close();

  const { log, records } = await recoverGroup(createSharedLog(directory), 'a');
  expect(records).toEqual([]);
  expect(log.hasDiscardedStore?.(store)).toBe(true);
  expect(log.hasDiscardedStore?.(log.info().store)).toBe(false);
  await log.close();
  const elsewhere = createSharedLog(createTempDirectory());
  const onNewDisk = await openGroup(elsewhere, 'a', { random: seededRandom(99) });
  expect(onNewDisk.hasDiscardedStore?.(store)).toBe(false);
  await onNewDisk.close();
});

test('an idle log frees the space of a deleted group, around a stopped one', async () => {
  const { directory, shared, open } = await openShared();
  const [kept, deleted] = [await openGroup(shared, 'kept'), await openGroup(shared, 'deleted')];
  // The group that stays fills most of the first segment, and has one record in a later one.
  await appendVotes(kept, 1, 4);
  await appendVotes(deleted, 1, 30);
  await appendVotes(kept, 5, 5);
  await appendVotes(deleted, 31, 100);
  for (const log of [kept, deleted]) await log.close();
  expect(listFiles(directory, /\.log$/).length).toBeGreaterThan(20);

  await open.deleteGroup('deleted');
  // Compaction tolerates four segments of dead bytes.
  await eventually(() => listFiles(directory, /\.log$|^spare/).length <= 8);
  const { log, records } = await recoverGroup(shared, 'kept');
  const expected = range(1, 5).map((slot) => vote(slot, 1, 9 * KiB));
  expect(formatRecords(records.filter(({ kind }) => kind === 'vote'))).toEqual(
    formatRecords(expected),
  );
  await log.close();
  await open.close();
});

test('a crash during deletions and compaction keeps each group whole or not at all', async () => {
  const directory = createTempDirectory();
  const files = new CrashFileSystem(directory);
  const { shared, open } = await openShared(directory, files);
  const groups = ['a', 'b', 'c', 'd', 'e', 'f'];
  const busy = await openGroup(shared, 'busy');
  for (const group of groups) {
    const log = await openGroup(shared, group);
    await append(log, [vote(1), vote(2), { kind: 'outcomes', slot: 2, bytes: Uint8Array.of(1) }]);
    await log.close();
  }
  const firstStep = files.steps.length;
  files.note(0);
  // The busy group makes compaction copy the others' records while they are being deleted.
  for (const [i, group] of groups.entries()) {
    const slot = busy.info().lastSlot;
    await appendVotes(busy, slot + 1, slot + 7);
    busy.truncate(slot + 7);
    await Promise.all([append(busy, [vote(slot + 8)]), open.deleteGroup(group)]);
    files.note(i + 1);
  }
  await busy.close();
  await open.close();

  const random = seededRandom(1);
  const randomlyLost: SurvivalPredicate = () => random.nextInt(2) === 0;
  for (const step of range(firstStep + 1, files.steps.length - 1)) {
    const image = createTempDirectory();
    const deletedCount = files.writeCrashImage(image, step, randomlyLost, randomlyLost) ?? 0;
    const recovered = await openShared(image);
    const kept = groups.filter((group) => recovered.open.listGroups().has(group));
    expect([groups.slice(deletedCount), groups.slice(deletedCount + 1)]).toContainEqual(kept);
    for (const group of kept) {
      const log = await openGroup(recovered.shared, group);
      expect(await log.read(1, 2, 1e9), `step ${step}`).toHaveLength(2);
      await log.close();
    }
    await recovered.open.close();
    fs.rmSync(image, { recursive: true });
  }
});

test('a deletion survives the loss of the tail that recorded it', async () => {
  const { directory, shared, open } = await openShared();
  for (const group of ['kept', 'deleted']) {
    const log = await openGroup(shared, group);
    await append(log, [vote(1)]);
    await log.close();
  }
  const file = path.join(directory, '0000000001.log');
  const withoutDeletion = fs.readFileSync(file);
  await open.deleteGroup('deleted');
  await open.close();
  fs.writeFileSync(file, withoutDeletion, { flag: 'r+' });

  const repaired = await openShared(directory);
  expect([...repaired.open.listGroups().keys()]).toEqual(['kept']);
  // Free the first segment, so that the repair's deletion is the deleted group's only record.
  const kept = await openGroup(repaired.shared, 'kept');
  kept.truncate(2);
  await eventually(() => !fs.existsSync(file));
  await kept.close();
  await repaired.open.close();
  expect(await inspectLog(directory)).toMatchObject({ damage: [], stores: [{ group: 'kept' }] });
  const reopened = await openShared(directory);
  expect([...reopened.open.listGroups().keys()]).toEqual(['kept']);
  await reopened.open.close();
});

test('offline readers ignore the values of deleted groups', async () => {
  const { directory, shared, open } = await openShared();
  for (const group of ['a', 'b']) {
    const old = await openGroup(shared, group);
    await append(old, [decidedRecord(1, 10), decidedRecord(2, 10), vote(3)]);
    await old.close();
    await open.deleteGroup(group);
  }
  const log = await openGroup(shared, 'a');
  await append(log, [vote(1, 1, 20), { kind: 'decided-through', slot: 1 }]);
  await log.close();
  await open.close();

  for (const selection of [{ group: 'a' }, {}]) {
    const decided = await openDecidedLog(directory, selection);
    const lengths: number[] = [];
    await decided.read(
      1,
      decided.decidedThrough,
      (_, { bytes }) => void lengths.push(bytes.length),
    );
    expect(lengths).toEqual([20]);
    const survivor = await openSurvivorLog(directory, selection);
    expect(survivor).toMatchObject({ decidedThrough: 1, omittedSlots: 0 });
  }
});
