/** Tests `changeStoreId`, which assigns a new ID and discards the promise and undecided votes. */
import fs from 'node:fs';
import path from 'node:path';
import type { Ballot } from '@rsl/core';
import type { LogRecord } from '@rsl/core/protocol';
import { describe, expect, test } from 'vitest';
import type { FileLogStore } from '../../src/file-log-store.ts';
import { type FileSystem, createFileSystem } from '../../src/format/file-system.ts';
import { CrashFileSystem } from '../crash-file-system.ts';
import {
  append,
  openAndRecover,
  openFileLog,
  range,
  seededRandom,
  formatRecords,
  smallOptions,
  createTempDirectory,
  vote,
} from '../fixture.ts';

const ballot = (round: number): Ballot => ({ configuration: 1, round, proposer: 2 });
const promise = (round: number): LogRecord => ({ kind: 'promise', ballot: ballot(round) });
const decidedThroughRecord = (slot: number): LogRecord => ({ kind: 'decided-through', slot });
const start: LogRecord = { kind: 'start', count: 1, nonce: 5 };

function decided(slot: number): LogRecord {
  const record = vote(slot, 77);
  if (record.kind !== 'vote') throw new Error('expected a vote');
  return { kind: 'decided', slot, value: record.vote.value };
}

/** Two decided votes, an undecided vote, a learned value after a gap, and a promise. */
const formerAppends: readonly (readonly LogRecord[])[] = [
  [start],
  [vote(1, 3), vote(2, 3)],
  [vote(3, 4), decided(9)],
  [decidedThroughRecord(2), promise(6)],
];
/** The records that survive a renewal. */
const retained = [start, vote(1, 3), vote(2, 3), decided(9), decidedThroughRecord(2)];

async function createFormerLog(directory: string, files?: FileSystem): Promise<FileLogStore> {
  const { log } = await openAndRecover(directory, smallOptions, files);
  for (const records of formerAppends) await append(log, records);
  return log;
}

const readSlots = async (log: FileLogStore, from: number, to: number) =>
  (await log.read(from, to, 1e9)).map(({ slot }) => slot);

describe('renewing a store (S2)', () => {
  test('retains decided values, and discards the promise and the other votes', async () => {
    const directory = createTempDirectory();
    const log = await createFormerLog(directory);
    const before = log.info().store;
    const store = await log.changeStoreId();
    expect(store).toMatch(/^[0-9a-f]{16}$/);
    expect(store).not.toBe(before);
    expect(log.info()).toMatchObject({ store, lastSlot: 9 });
    expect(await readSlots(log, 1, 9)).toEqual([1, 2]);
    expect(await readSlots(log, 3, 9)).toEqual([]);
    expect(await readSlots(log, 9, 9)).toEqual([9]);
    await log.close();
    for (const _ of range(1, 2)) {
      const reopened = await openAndRecover(directory);
      expect(reopened.log.info()).toMatchObject({ store, created: false, lastSlot: 9 });
      expect(formatRecords(reopened.records)).toEqual(formatRecords(retained));
      expect(await readSlots(reopened.log, 1, 9)).toEqual([1, 2]);
      await reopened.log.close();
    }
  });

  test('allows a new vote in a slot whose vote was discarded', async () => {
    // The discarded vote must not hide the new one, even though it has a higher ballot.
    const directory = createTempDirectory();
    const log = await createFormerLog(directory);
    const store = await log.changeStoreId();
    await append(log, [vote(3, 1, 50)]);
    expect((await log.read(3, 3, 1))[0]?.ballot).toEqual(ballot(1));
    await log.close();
    const reopened = await openAndRecover(directory);
    expect(reopened.log.info().store).toBe(store);
    expect(formatRecords(reopened.records)).toEqual(formatRecords([...retained, vote(3, 1, 50)]));
    expect((await reopened.log.read(1, 3, 1e9)).map(({ value }) => value.bytes.length)).toEqual([
      20, 20, 50,
    ]);
    await reopened.log.close();
  });

  test("does not carry the former incarnation's promise over to new segments", async () => {
    const directory = createTempDirectory();
    const log = await createFormerLog(directory);
    await log.changeStoreId();
    for (const slot of range(10, 40)) await append(log, [vote(slot, 1, 9_000)]);
    log.truncate(40);
    await append(log, []);
    await log.close();
    const reopened = await openAndRecover(directory);
    expect(reopened.log.info().firstSlot).toBe(40);
    const control = reopened.records.filter((record) => record.kind !== 'vote');
    expect(control).toEqual([promise(1), start, decidedThroughRecord(2)]);
    await reopened.log.close();
  });

  test('assigns earlier appends to the old store and later ones to the new store', async () => {
    const directory = createTempDirectory();
    const { log } = await openAndRecover(directory);
    const order: string[] = [];
    await Promise.all([
      append(log, [vote(1, 5), decidedThroughRecord(1), vote(2, 5)]).then(() => order.push('old')),
      log.changeStoreId().then(() => order.push('renewed')),
      append(log, [vote(3, 1)]).then(() => order.push('new')),
      append(log, []).then(() => order.push('barrier')),
    ]);
    expect(order).toEqual(['old', 'renewed', 'new', 'barrier']);
    await log.close();
    const reopened = await openAndRecover(directory);
    expect(formatRecords(reopened.records)).toEqual(
      formatRecords([vote(1, 5), decidedThroughRecord(1), vote(3, 1)]),
    );
    await reopened.log.close();
  });

  test('can be repeated, with or without appends in between', async () => {
    const directory = createTempDirectory();
    const log = await createFormerLog(directory);
    const [, last] = await Promise.all([
      log.changeStoreId(),
      append(log, [vote(3, 8), decidedThroughRecord(3), vote(4, 8)]).then(() =>
        log.changeStoreId(),
      ),
    ]);
    await log.close();
    let reopened = await openAndRecover(directory);
    expect(reopened.log.info().store).toBe(last);
    expect(await readSlots(reopened.log, 1, 9)).toEqual([1, 2, 3]);
    const stores = new Set([last]);
    for (const _ of range(1, 3)) {
      stores.add(await reopened.log.changeStoreId());
      await reopened.log.close();
      reopened = await openAndRecover(directory);
    }
    expect(stores.size).toBe(4);
    expect(stores.has(reopened.log.info().store)).toBe(true);
    expect(await readSlots(reopened.log, 1, 9)).toEqual([1, 2, 3]);
    // A former ID is dropped from the identity once none of its segments remain.
    for (const slot of range(5, 30)) await append(reopened.log, [vote(slot, 1, 9_000)]);
    reopened.log.truncate(30);
    // Closing waits until the obsolete segments are reclaimed.
    await reopened.log.close();
    reopened = await openAndRecover(directory);
    await append(reopened.log, [vote(30, 1, 9_000)]);
    await reopened.log.changeStoreId();
    const identity = fs.readFileSync(path.join(directory, 'identity'), 'utf8');
    expect((JSON.parse(identity) as { formerly: unknown[] }).formerly).toHaveLength(1);
    await reopened.log.close();
  });

  test('retains an append made between two concurrent renewals', async () => {
    const directory = createTempDirectory();
    const log = await createFormerLog(directory);
    const [first, , second] = await Promise.all([
      log.changeStoreId(),
      append(log, [decided(4)]),
      log.changeStoreId(),
    ]);
    expect(first).not.toBe(second);
    await log.close();
    const reopened = await openAndRecover(directory);
    expect(reopened.log.info().store).toBe(second);
    expect(await readSlots(reopened.log, 4, 4)).toEqual([4]);
    await reopened.log.close();
  });

  test('still rejects a segment of an unrelated store', async () => {
    const [directory, other] = [createTempDirectory(), createTempDirectory()];
    for (const logDirectory of [directory, other]) {
      const log = await createFormerLog(logDirectory);
      await log.changeStoreId();
      await log.close();
    }
    const name = '0000000001.log';
    fs.copyFileSync(path.join(other, name), path.join(directory, name));
    await expect(openFileLog(directory)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
  });

  test('discards lost values above decided-through, and still reports the rest', async () => {
    const directory = createTempDirectory();
    const log = await createFormerLog(directory);
    await log.close();
    const file = path.join(directory, '0000000001.log');
    const stored = fs.readFileSync(file);
    for (const record of [vote(2, 3), vote(3, 4)]) {
      if (record.kind !== 'vote') continue;
      const offset = stored.indexOf(record.vote.value.bytes);
      stored[offset] = (stored[offset] as number) ^ 1;
    }
    fs.writeFileSync(file, stored);
    const reopened = await openAndRecover(directory);
    expect([...reopened.log.info().damaged.keys()]).toEqual([2, 3]);
    await reopened.log.changeStoreId();
    expect([...reopened.log.info().damaged.keys()]).toEqual([2]);
    await reopened.log.close();
    const last = await openAndRecover(directory);
    expect([...last.log.info().damaged.keys()]).toEqual([2]);
    await last.log.close();
  });

  test('leaves either the old or the new ID after a crash at any step', async () => {
    const directory = createTempDirectory();
    const files = new CrashFileSystem(directory);
    const log = await createFormerLog(directory, files);
    const oldStore = log.info().store;
    await append(log, []);
    const firstStep = files.steps.length;
    files.note(0);
    const newStore = await log.changeStoreId();
    files.note(1);
    await append(log, [vote(3, 1, 50)]);
    files.note(2);
    await log.close();
    const random = seededRandom(3);
    const randomlyLost = () => random.nextInt(2) === 0;
    const seenStores = new Set<string>();
    for (let crashStep = firstStep; crashStep <= files.steps.length; crashStep++) {
      for (const sectorSurvives of [() => false, () => true, randomlyLost, randomlyLost]) {
        for (const entrySurvives of [() => false, () => true, randomlyLost]) {
          const image = createTempDirectory();
          const note = files.writeCrashImage(image, crashStep, sectorSurvives, entrySurvives) ?? 0;
          const reopened = await openAndRecover(image);
          const { store } = reopened.log.info();
          seenStores.add(store);
          const label = `crash at step ${crashStep}, note ${note}`;
          expect([oldStore, newStore], label).toContain(store);
          if (note >= 1) expect(store, label).toBe(newStore);
          const recovered = formatRecords(reopened.records);
          if (store === oldStore)
            expect(recovered, label).toEqual(formatRecords(formerAppends.flat()));
          else if (note === 2)
            expect(recovered, label).toEqual(formatRecords([...retained, vote(3, 1, 50)]));
          else expect(recovered.slice(0, retained.length), label).toEqual(formatRecords(retained));
          await append(reopened.log, [vote(20)]);
          await reopened.log.close();
          const last = await openAndRecover(image);
          expect(last.log.info().store, label).toBe(store);
          expect(formatRecords(last.records), label).toEqual([
            ...recovered,
            ...formatRecords([vote(20)]),
          ]);
          await last.log.close();
          fs.rmSync(image, { recursive: true });
        }
      }
    }
    expect([...seenStores].toSorted()).toEqual([oldStore, newStore].toSorted());
  });

  test('changes nothing if the disk is full', async () => {
    const real = createFileSystem('none');
    let full = false;
    const directory = createTempDirectory();
    const log = await createFormerLog(directory, {
      ...real,
      write(fd, bytes, position) {
        if (full) throw Object.assign(new Error('ENOSPC'), { code: 'ENOSPC' });
        real.write(fd, bytes, position);
      },
    });
    const { store } = log.info();
    full = true;
    const [renewal, laterAppend] = await Promise.allSettled([
      log.changeStoreId(),
      append(log, [vote(4)]),
    ]);
    expect(renewal).toMatchObject({ reason: { code: 'RSL_STORAGE_FULL' } });
    // This append was meant for the new store, so it must fail too.
    expect(laterAppend).toMatchObject({ reason: { code: 'RSL_STORAGE_FULL' } });
    full = false;
    expect(log.info().store).toBe(store);
    await append(log, [vote(4)]);
    await log.close();
    const reopened = await openAndRecover(directory);
    expect(reopened.log.info().store).toBe(store);
    expect(formatRecords(reopened.records)).toEqual(
      formatRecords([...formerAppends.flat(), vote(4)]),
    );
    await reopened.log.close();
  });

  test('stops the log on an I/O error, because the stored ID is then unknown', async () => {
    for (const call of ['write', 'rename', 'syncDirectory'] as const) {
      const real = createFileSystem('none');
      let failing = false;
      const fail = () => {
        if (failing) throw Object.assign(new Error('EIO'), { code: 'EIO' });
      };
      const directory = createTempDirectory();
      const log = await createFormerLog(directory, {
        ...real,
        [call]: (...args: never[]) => {
          fail();
          (real[call] as (...args: never[]) => void)(...args);
        },
      });
      const { store } = log.info();
      failing = true;
      await expect(log.changeStoreId(), call).rejects.toMatchObject({ code: 'RSL_STORAGE_FAILED' });
      failing = false;
      await expect(append(log, [])).rejects.toMatchObject({ code: 'RSL_STORAGE_FAILED' });
      await log.close();
      const reopened = await openAndRecover(directory);
      const isOld = reopened.log.info().store === store;
      expect(isOld, call).toBe(call !== 'syncDirectory');
      expect(formatRecords(reopened.records)).toEqual(
        formatRecords(isOld ? formerAppends.flat() : retained),
      );
      await reopened.log.close();
    }
  });

  test('is rejected after close', async () => {
    const log = await createFormerLog(createTempDirectory());
    await log.close();
    await expect(log.changeStoreId()).rejects.toMatchObject({ code: 'RSL_CLOSED' });
  });
});
