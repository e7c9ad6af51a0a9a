/** Tests that a shared log reclaims segments without losing the records of idle groups. */
import fs from 'node:fs';
import path from 'node:path';
import type { Ballot } from '@rsl/core';
import type { LogRecord, LogStore } from '@rsl/core/protocol';
import { describe, expect, test } from 'vitest';
import {
  append,
  decidedRecord,
  KiB,
  range,
  formatRecords,
  smallOptions,
  createTempDirectory,
  vote,
} from '../fixture.ts';
import { openGroup, recoverGroup, createSharedLog } from './fixture.ts';

const options = { ...smallOptions, syncMarkerDelayMs: 10 };
const ballot = (round: number): Ballot => ({ configuration: 1, round, proposer: 2 });

const listSequences = (directory: string): number[] =>
  fs
    .readdirSync(directory)
    .filter((name) => name.endsWith('.log'))
    .map((name) => Number.parseInt(name))
    .toSorted((a, b) => a - b);

const appendsMax = 500;
const turnsMax = 300_000;

/** Appends and truncates in `busy` until all current segments have been reclaimed. */
async function reclaimCurrentSegments(directory: string, busy: LogStore): Promise<void> {
  const newest = listSequences(directory).at(-1) as number;
  const first = busy.info().lastSlot + 1;
  for (let slot = first; (listSequences(directory)[0] as number) <= newest; slot++) {
    if (slot > first + appendsMax) throw new Error('the old segments were never reclaimed');
    await append(busy, [vote(slot, 1, 9 * KiB)]);
    busy.truncate(slot);
    await new Promise((resolve) => setImmediate(resolve));
  }
}

describe('compaction', () => {
  test("copies all of an idle group's live records forward", async () => {
    const directory = createTempDirectory();
    const shared = createSharedLog(directory, options);
    const busy = await openGroup(shared, 'busy');
    const idle = await openGroup(shared, 'idle');
    const { store } = idle.info();
    await append(idle, [{ kind: 'start', count: 1, nonce: 5 }, vote(1, 1, 300), vote(2, 3, 0)]);
    await append(idle, [decidedRecord(3), vote(4, 4), { kind: 'decided-through', slot: 2 }]);
    const expected = await idle.read(1, 4, 1e9);
    const { position } = idle.info();
    for (const _ of range(1, 3)) await reclaimCurrentSegments(directory, busy);
    expect(listSequences(directory).length).toBeLessThanOrEqual(8);
    expect(await idle.read(1, 4, 1e9)).toEqual(expected);
    for (const log of [busy, idle]) await log.close();

    const { log, records } = await recoverGroup(createSharedLog(directory, options), 'idle');
    const values = [vote(1, 1, 300), vote(2, 3, 0), decidedRecord(3), vote(4, 4)];
    expect(formatRecords(records)).toEqual(
      formatRecords([
        { kind: 'promise', ballot: ballot(4) },
        { kind: 'start', count: 1, nonce: 5 },
        { kind: 'decided-through', slot: 2 },
        ...values,
      ]),
    );
    expect(await log.read(1, 4, 1e9)).toEqual(expected);
    expect(log.info()).toMatchObject({ store, position, firstSlot: 1, lastSlot: 4 });
    await log.close();
  });

  test('copies the records of a group that is not open', async () => {
    const directory = createTempDirectory();
    const closed = await openGroup(createSharedLog(directory, options), 'gone');
    await append(
      closed,
      range(1, 5).map((slot) => vote(slot, 2, 700)),
    );
    await closed.close();
    const shared = createSharedLog(directory, options);
    const busy = await openGroup(shared, 'busy');
    await reclaimCurrentSegments(directory, busy);
    const { log, records } = await recoverGroup(shared, 'gone');
    expect(formatRecords(records).slice(1)).toEqual(
      formatRecords(range(1, 5).map((slot) => vote(slot, 2, 700))),
    );
    for (const groupLog of [busy, log]) await groupLog.close();
  });

  test('does not bring back superseded or truncated votes', async () => {
    const directory = createTempDirectory();
    const shared = createSharedLog(directory, options);
    const [busy, idle] = [await openGroup(shared, 'busy'), await openGroup(shared, 'idle')];
    await append(idle, [vote(1, 1), vote(2, 1), vote(3, 1)]);
    await reclaimCurrentSegments(directory, busy);
    await append(idle, [vote(2, 5)]);
    idle.truncate(2);
    for (const _ of range(1, 2)) await reclaimCurrentSegments(directory, busy);
    for (const log of [busy, idle]) await log.close();
    const { log } = await recoverGroup(createSharedLog(directory, options), 'idle');
    const values = await log.read(2, 3, 1e9);
    expect(values.map((value) => [value.slot, value.ballot])).toEqual([
      [2, ballot(5)],
      [3, ballot(1)],
    ]);
    expect(log.info()).toMatchObject({ firstSlot: 2, lastSlot: 3 });
    await log.close();
  });

  test("copies a former incarnation's decided votes, but not its promise (S2)", async () => {
    const directory = createTempDirectory();
    const shared = createSharedLog(directory, options);
    const [busy, idle] = [await openGroup(shared, 'busy'), await openGroup(shared, 'idle')];
    await append(idle, [vote(1, 7), vote(2, 7), { kind: 'decided-through', slot: 1 }]);
    await append(idle, [{ kind: 'promise', ballot: ballot(9) }]);
    const store = await idle.changeStoreId();
    await reclaimCurrentSegments(directory, busy);
    for (const log of [busy, idle]) await log.close();
    const { log, records } = await recoverGroup(createSharedLog(directory, options), 'idle');
    expect(formatRecords(records)).toEqual(
      formatRecords([{ kind: 'decided-through', slot: 1 }, vote(1, 7)]),
    );
    expect(log.info()).toMatchObject({ store, lastSlot: 1 });
    await log.close();
  });
});

/** Flips a bit in the record's stored value. */
function corruptValue(directory: string, record: LogRecord): void {
  const value = record.kind === 'vote' ? record.vote.value : undefined;
  const { bytes } = value ?? (record.kind === 'decided' ? record.value : { bytes: undefined });
  if (bytes === undefined) throw new Error('expected a vote or a decided record');
  for (const name of fs.readdirSync(directory)) {
    const file = path.join(directory, name);
    if (!name.endsWith('.log')) continue;
    const stored = fs.readFileSync(file);
    const offset = stored.indexOf(bytes);
    if (offset < 0) continue;
    stored[offset + 1] = (stored[offset + 1] as number) ^ 4;
    fs.writeFileSync(file, stored);
    return;
  }
  throw new Error('the value was not found in any segment');
}

describe('a lost value (S3)', () => {
  test('affects only its own group', async () => {
    const directory = createTempDirectory();
    const shared = createSharedLog(directory, options);
    const [a, b] = [await openGroup(shared, 'a'), await openGroup(shared, 'b')];
    await append(a, [vote(1, 1, 90), vote(2, 3, 91)]);
    await append(b, [vote(1, 2, 92), vote(2, 2, 93)]);
    for (const log of [a, b]) await log.close();
    corruptValue(directory, vote(2, 3, 91));
    const reopened = createSharedLog(directory, options);
    const affected = await recoverGroup(reopened, 'a');
    expect(formatRecords(affected.records)).toEqual(
      formatRecords([vote(1, 1, 90), { kind: 'promise', ballot: ballot(3) }]),
    );
    expect(affected.log.info()).toMatchObject({ damaged: new Map([[2, ballot(3)]]), lastSlot: 2 });
    await expect(affected.log.read(2, 2, 1)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
    const other = await recoverGroup(reopened, 'b');
    expect(other.log.info().damaged).toEqual(new Map());
    expect(await other.log.read(1, 2, 1e9)).toHaveLength(2);
    for (const { log } of [affected, other]) await log.close();
  });

  test('is still reported after its segment is reclaimed, until it is repaired', async () => {
    const directory = createTempDirectory();
    const shared = createSharedLog(directory, options);
    const first = await openGroup(shared, 'a');
    await append(first, [vote(1, 1, 90), vote(2, 3, 91), decidedRecord(3, 92)]);
    await first.close();
    corruptValue(directory, vote(2, 3, 91));
    corruptValue(directory, decidedRecord(3, 92));
    const zeroBallot: Ballot = { configuration: 0, round: 0, proposer: 0 };
    const lost = new Map([
      [2, ballot(3)],
      [3, zeroBallot],
    ]);
    for (const _ of range(1, 3)) {
      const reopened = createSharedLog(directory, options);
      const [busy, { log }] = [
        await openGroup(reopened, 'busy'),
        await recoverGroup(reopened, 'a'),
      ];
      expect(log.info()).toMatchObject({ damaged: lost, lastSlot: 3 });
      await reclaimCurrentSegments(directory, busy);
      expect(log.info().damaged).toEqual(lost);
      for (const groupLog of [busy, log]) await groupLog.close();
    }
    const repairing = createSharedLog(directory, options);
    const [busy, { log }] = [
      await openGroup(repairing, 'busy'),
      await recoverGroup(repairing, 'a'),
    ];
    await append(log, [vote(2, 3, 91), decidedRecord(3, 92)]);
    await reclaimCurrentSegments(directory, busy);
    for (const groupLog of [busy, log]) await groupLog.close();
    const { log: repaired } = await recoverGroup(createSharedLog(directory, options), 'a');
    expect(repaired.info().damaged).toEqual(new Map());
    expect(await repaired.read(1, 3, 1e9)).toHaveLength(3);
    await repaired.close();
  });

  test('fails the open for all groups if its owner is unknown', async () => {
    const directory = createTempDirectory();
    const shared = createSharedLog(directory, options);
    const [a, b] = [await openGroup(shared, 'a'), await openGroup(shared, 'b')];
    await append(a, [vote(1, 1, 90)]);
    await append(b, [vote(1, 2, 92)]);
    for (const log of [a, b]) await log.close();
    const file = path.join(directory, '0000000001.log');
    const stored = fs.readFileSync(file);
    const value = vote(1, 1, 90);
    if (value.kind !== 'vote') throw new Error('expected a vote');
    // The owner field of the record header, which directly precedes the value.
    const offset = stored.indexOf(value.vote.value.bytes) - 12;
    stored[offset] = (stored[offset] as number) ^ 1;
    fs.writeFileSync(file, stored);
    for (const group of ['a', 'b']) {
      await expect(openGroup(createSharedLog(directory, options), group)).rejects.toMatchObject({
        code: 'RSL_LOG_CORRUPT',
      });
    }
  });
});

describe('a shared log at storeBytesMax', () => {
  // Each append nearly fills three blocks, so dead bytes come from truncation, not from padding.
  const fillBytes = 12_100;
  const bounded = { ...options, storeBytesMax: 6 * 64 * KiB };

  /** Appends until the log is full, and returns the rejected slot. */
  async function fill(log: LogStore): Promise<number> {
    for (let slot = log.info().lastSlot + 1; ; slot++) {
      try {
        await append(log, [vote(slot, 1, fillBytes)]);
      } catch (error) {
        expect(error).toMatchObject({ code: 'RSL_STORAGE_FULL' });
        return slot;
      }
    }
  }

  test('frees space after a truncation even if an idle group pins the oldest segment', async () => {
    const directory = createTempDirectory();
    const shared = createSharedLog(directory, bounded);
    const [busy, idle] = [await openGroup(shared, 'busy'), await openGroup(shared, 'idle')];
    // Too large to be copied into the remainder of a full segment.
    await append(idle, [vote(1, 1, 30_000)]);
    for (const _ of range(1, 4)) {
      const rejectedSlot = await fill(busy);
      expect(busy.info().bytesFree).toBeLessThan(fillBytes + 64);
      await expect(append(idle, [vote(2, 1, fillBytes)])).rejects.toMatchObject({
        code: 'RSL_STORAGE_FULL',
      });
      busy.truncate(rejectedSlot);
      for (let turns = 0; busy.info().bytesFree <= 64 * KiB; turns++) {
        if (turns > turnsMax) throw new Error('no space was freed');
        await new Promise((resolve) => setImmediate(resolve));
      }
      await append(busy, [vote(rejectedSlot, 1, fillBytes)]);
    }
    expect(await idle.read(1, 1, 1e9)).toHaveLength(1);
    for (const log of [busy, idle]) await log.close();
  });
});
