/** Tests how a log reports and repairs records whose header is valid but whose value is corrupt. */
import fs from 'node:fs';
import path from 'node:path';
import type { Ballot } from '@rsl/core';
import type { LogRecord } from '@rsl/core/protocol';
import { describe, expect, test } from 'vitest';
import { CrashFileSystem } from './crash-file-system.ts';
import {
  append,
  decidedRecord,
  openAndRecover,
  openFileLog,
  range,
  recoverRecords,
  formatRecords,
  smallOptions,
  createTempDirectory,
  vote,
} from './fixture.ts';
import { createSharedLog, openGroup } from './shared/fixture.ts';

const ballot = (round: number): Ballot => ({ configuration: 1, round, proposer: 2 });
const zeroBallot: Ballot = { configuration: 0, round: 0, proposer: 0 };

/** Flips a bit in the `nth` stored occurrence of the record's value, counting from 0. */
function corruptValue(directory: string, record: LogRecord, nth = 0): void {
  const value = record.kind === 'vote' ? record.vote.value : undefined;
  const { bytes } = value ?? (record.kind === 'decided' ? record.value : { bytes: undefined });
  if (bytes === undefined) throw new Error('expected a vote or a decided record');
  let occurrences = 0;
  for (const name of fs.readdirSync(directory).sort()) {
    if (!name.endsWith('.log')) continue;
    const file = path.join(directory, name);
    const stored = fs.readFileSync(file);
    for (
      let offset = stored.indexOf(bytes);
      offset >= 0;
      offset = stored.indexOf(bytes, offset + 1)
    ) {
      if (occurrences++ < nth) continue;
      stored[offset + 1] = (stored[offset + 1] as number) ^ 4;
      fs.writeFileSync(file, stored);
      return;
    }
  }
  throw new Error('the value was not found in any segment');
}

/** Creates a cleanly closed log with these appends, and returns its directory. */
async function createClosedLog(...appends: readonly (readonly LogRecord[])[]): Promise<string> {
  const directory = createTempDirectory();
  const { log } = await openAndRecover(directory);
  for (const records of appends) await append(log, records);
  await log.close();
  return directory;
}

async function readDamaged(directory: string): Promise<[number, Ballot][]> {
  const { log } = await openAndRecover(directory);
  const damaged = [...log.info().damaged];
  await log.close();
  return damaged;
}

describe('a lost value (S3)', () => {
  test('is reported with its ballot, while the other records are recovered', async () => {
    const records = [vote(1), vote(2, 3), vote(3)];
    const directory = await createClosedLog(records, [vote(4)]);
    corruptValue(directory, vote(2, 3));
    for (const _ of range(1, 2)) {
      const { log, records: recovered } = await openAndRecover(directory);
      // The vote still raises the promise, even though its value is lost.
      const promise: LogRecord = { kind: 'promise', ballot: ballot(3) };
      expect(formatRecords(recovered)).toEqual(formatRecords([vote(1), vote(3), vote(4), promise]));
      expect(log.info()).toMatchObject({ damaged: new Map([[2, ballot(3)]]), lastSlot: 4 });
      await expect(log.read(2, 2, 1)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
      expect(await log.read(3, 4, 1e6)).toHaveLength(2);
      await log.close();
    }
  });

  test('still counts toward lastSlot and the promise', async () => {
    // The promise must be carried over to later segments when the slot is truncated.
    const directory = await createClosedLog([vote(1), vote(9, 8)]);
    corruptValue(directory, vote(9, 8));
    const { log } = await openAndRecover(directory);
    expect(log.info().lastSlot).toBe(9);
    for (const slot of range(10, 30)) await append(log, [vote(slot, 1, 9_000)]);
    log.truncate(30);
    await append(log, []);
    await log.close();
    const { log: reopened, records } = await openAndRecover(directory);
    expect(records[0]).toEqual({ kind: 'promise', ballot: ballot(8) });
    expect(reopened.info().damaged).toEqual(new Map());
    await reopened.close();
  });

  test('is never replaced by an older vote', async () => {
    // The lost vote may hold the decided value, which may differ from the older vote's.
    const directory = await createClosedLog([vote(2, 1)], [vote(2, 5)]);
    corruptValue(directory, vote(2, 5));
    const { log } = await openAndRecover(directory);
    expect(log.info().damaged).toEqual(new Map([[2, ballot(5)]]));
    await expect(log.read(2, 2, 1)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
    await log.close();
  });

  test('is replaced by an intact vote in the same or a higher ballot', async () => {
    const higher = await createClosedLog([vote(2, 1)], [vote(2, 5)]);
    corruptValue(higher, vote(2, 1));
    expect(await readDamaged(higher)).toEqual([]);
    for (const nth of [0, 1]) {
      const same = await createClosedLog([vote(2, 5)], [vote(2, 5)]);
      corruptValue(same, vote(2, 5), nth);
      expect(await readDamaged(same)).toEqual([]);
    }
  });

  test('is replaced by a decided value', async () => {
    for (const records of [
      [vote(2, 9), decidedRecord(2)],
      [decidedRecord(2), vote(2, 9)],
    ]) {
      const directory = await createClosedLog(records);
      corruptValue(directory, vote(2, 9));
      const { log } = await openAndRecover(directory);
      expect(log.info().damaged.size).toBe(0);
      expect((await log.read(2, 2, 1))[0]?.ballot).toBeUndefined();
      await log.close();
    }
  });

  test('is not replaced by any vote if it was a decided value', async () => {
    // Decided-through marks the newest value of slot 2 as decided. The vote in round 4 has a
    // different value, and the log cannot tell whether the vote in round 9 has the right one.
    const through: LogRecord = { kind: 'decided-through', slot: 2 };
    const directory = await createClosedLog(
      [vote(1), vote(2, 4)],
      [decidedRecord(2), through],
      [vote(3)],
    );
    corruptValue(directory, decidedRecord(2));
    const { log } = await openAndRecover(directory);
    expect(log.info().damaged).toEqual(new Map([[2, ballot(4)]]));
    await append(log, [vote(2, 9)]);
    expect(log.info().damaged).toEqual(new Map([[2, ballot(9)]]));
    await expect(log.read(2, 2, 1)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
    await append(log, [decidedRecord(2)]);
    expect(log.info().damaged.size).toBe(0);
    await log.close();
    expect(await readDamaged(directory)).toEqual([]);
  });

  test('is not replaced by a vote if it was decided and the earlier vote is lost too', async () => {
    const directory = await createClosedLog([vote(2, 4), decidedRecord(2)], [vote(3)]);
    for (const record of [vote(2, 4), decidedRecord(2)]) corruptValue(directory, record);
    const { log } = await openAndRecover(directory);
    await append(log, [vote(2, 9)]);
    expect(log.info().damaged).toEqual(new Map([[2, ballot(9)]]));
    await log.close();
  });

  test('has the zero ballot if it was decided without a local vote', async () => {
    const directory = await createClosedLog([decidedRecord(7)], [vote(8)]);
    corruptValue(directory, decidedRecord(7));
    expect(await readDamaged(directory)).toEqual([[7, zeroBallot]]);
  });

  for (const [description, replacement] of [
    ['the same vote', vote(2, 5)],
    ['a vote in a higher ballot', vote(2, 6)],
    ['the decided value', decidedRecord(2)],
  ] as const) {
    test(`is repaired by appending ${description}`, async () => {
      const directory = await createClosedLog([vote(1), vote(2, 5), vote(3)]);
      corruptValue(directory, vote(2, 5));
      const { log } = await openAndRecover(directory);
      await append(log, [vote(2, 4)]);
      expect(log.info().damaged.size).toBe(1);
      await append(log, [replacement]);
      expect(log.info().damaged.size).toBe(0);
      expect(await log.read(1, 3, 1e6)).toHaveLength(3);
      await log.close();
      const reopened = await openAndRecover(directory);
      expect(reopened.log.info().damaged.size).toBe(0);
      const value = await reopened.log.read(2, 2, 1);
      expect(value[0]?.ballot?.round).toBe(
        replacement.kind === 'vote' ? replacement.vote.ballot.round : undefined,
      );
      await reopened.log.close();
    });
  }

  test('is reported in any segment, even one whose slot table is not cached', async () => {
    const directory = await createClosedLog(...range(1, 60).map((slot) => [vote(slot, 1, 9_000)]));
    for (const slot of [1, 20, 59]) corruptValue(directory, vote(slot, 1, 9_000));
    const { log, records } = await openAndRecover(directory);
    const isLost = (slot: number) => [1, 20, 59].includes(slot);
    const intactSlots = range(1, 60).filter((slot) => !isLost(slot));
    expect(formatRecords(records)).toEqual(
      formatRecords(intactSlots.map((slot) => vote(slot, 1, 9_000))),
    );
    for (const slot of range(1, 60)) {
      if (isLost(slot)) await expect(log.read(slot, slot, 1)).rejects.toThrow('lost');
      else expect((await log.read(slot, slot, 1))[0]?.slot).toBe(slot);
    }
    await append(log, [vote(20, 1, 9_000)]);
    log.truncate(2);
    expect([...log.info().damaged.keys()]).toEqual([59]);
    await log.close();
    expect((await readDamaged(directory)).map(([slot]) => slot)).toEqual([59]);
  });

  test('is reported when a torn write follows, which is dropped as usual', async () => {
    const directory = createTempDirectory();
    const files = new CrashFileSystem(directory);
    const { log } = await openAndRecover(directory, smallOptions, files);
    for (const slot of range(1, 3)) await append(log, [vote(slot, 1, 5_000)]);
    await Promise.all([append(log, [vote(4, 1, 5_000)]), append(log, [vote(5, 1, 5_000)])]);
    const crashStep = files.steps.findLastIndex((step) => step.kind === 'write');
    await log.close();
    const image = createTempDirectory();
    files.writeCrashImage(
      image,
      crashStep,
      (sector) => sector > 0,
      () => true,
    );
    corruptValue(image, vote(2, 1, 5_000));
    const reopened = await openAndRecover(image);
    expect(formatRecords(reopened.records)).toEqual(
      formatRecords([vote(1, 1, 5_000), vote(3, 1, 5_000)]),
    );
    expect([...reopened.log.info().damaged.keys()]).toEqual([2]);
    await reopened.log.close();
  });

  test('counts as a torn write in a last group that is not confirmed as synced', async () => {
    const directory = createTempDirectory();
    const files = new CrashFileSystem(directory);
    const { log } = await openAndRecover(directory, smallOptions, files);
    await append(log, [vote(1)]);
    await append(log, [vote(2), vote(3, 1, 5_000)]);
    const image = createTempDirectory();
    const always = () => true;
    files.writeCrashImage(image, files.steps.length, always, always);
    await log.close();
    corruptValue(image, vote(3, 1, 5_000));
    const reopened = await openAndRecover(image);
    expect(formatRecords(reopened.records)).toEqual(formatRecords([vote(1)]));
    expect(reopened.log.info().damaged.size).toBe(0);
    await reopened.log.close();
  });

  test('is reported if the corruption happens between open and recover', async () => {
    const directory = await createClosedLog([vote(1), vote(2, 3)], [vote(3)]);
    const log = await openFileLog(directory);
    corruptValue(directory, vote(2, 3));
    const promise: LogRecord = { kind: 'promise', ballot: ballot(3) };
    expect(formatRecords(await recoverRecords(log))).toEqual(
      formatRecords([vote(1), vote(3), promise]),
    );
    expect(log.info().damaged).toEqual(new Map([[2, ballot(3)]]));
    await log.close();

    // It is not reported if another record replaces it.
    const superseded = await createClosedLog([vote(2, 3)], [vote(2, 5)]);
    const reopened = await openFileLog(superseded);
    corruptValue(superseded, vote(2, 3));
    expect(formatRecords(await recoverRecords(reopened))).toEqual(formatRecords([vote(2, 5)]));
    expect(reopened.info().damaged.size).toBe(0);
    await reopened.close();
  });

  test('is restored from the end marker if it is a membership', async () => {
    const membership = {
      group: 'feedfacefeedface',
      number: 1,
      firstSlot: 1,
      members: [],
      previous: [],
    };
    const directory = await createClosedLog([{ kind: 'configuration', membership }], [vote(1)]);
    const file = path.join(directory, '0000000001.log');
    const stored = fs.readFileSync(file);
    // The value still parses as a membership, but of another group.
    stored[stored.indexOf('feedface')] = 'a'.charCodeAt(0);
    fs.writeFileSync(file, stored);
    const { log, records } = await openAndRecover(directory);
    const configurations = records.filter(({ kind }) => kind === 'configuration');
    expect(configurations).toEqual([{ kind: 'configuration', membership }]);
    await log.close();
  });
});

describe.each([
  ['file', (directory: string) => openFileLog(directory)],
  ['shared', (directory: string) => openGroup(createSharedLog(directory), 'a')],
])('a %s log with two copies of a vote, of which one is corrupt', (_, open) => {
  test.each([0, 1])('reports the slot if copy %i becomes corrupt after open (S3)', async (nth) => {
    const directory = createTempDirectory();
    const record = vote(1, 3, 300);
    const first = await open(directory);
    await append(first, [record]);
    await append(first, [record]);
    await first.close();
    corruptValue(directory, record, 1 - nth);
    const log = await open(directory);
    expect(log.info().damaged.size).toBe(0);
    corruptValue(directory, record);
    expect((await log.recover(() => {})).damaged).toEqual(new Map([[1, ballot(3)]]));
    await log.close();
  });
});
