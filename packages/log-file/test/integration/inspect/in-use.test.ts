/** Tests inspecting a log that a replica is writing to. */
import fs from 'node:fs';
import type { LogRecord } from '@rsl/core/protocol';
import { describe, expect, test } from 'vitest';
import { DamageList } from '@rsl/storage';
import { inspectLog } from '../../../src/inspect/index.ts';
import { scanSegments } from '../../../src/inspect/scan-segments.ts';
import {
  append,
  createContext,
  KiB,
  openAndRecover,
  openFileLog,
  range,
  smallOptions,
  createTempDirectory,
  vote,
} from '../../fixture.ts';
import {
  modifyFile,
  createClosedLog,
  fingerprintDirectory,
  inspectReadOnly,
  segmentPath,
} from '../../inspect/fixture.ts';

describe('inspecting a log that is in use', () => {
  test('reports the process that has it open, and its current contents', async () => {
    const directory = createTempDirectory();
    const { log } = await openAndRecover(directory, { ...smallOptions, syncMarkerDelayMs: 60_000 });
    await append(log, [vote(1)]);
    const before = fingerprintDirectory(directory);
    const report = await inspectLog(directory);
    expect(fingerprintDirectory(directory)).toEqual(before);
    expect(report).toMatchObject({ usedBy: `process ${process.pid}`, damage: [] });
    expect(report.stores).toMatchObject([{ votes: 1 }]);
    await append(log, [vote(2)]);
    await log.close();
    expect(await inspectLog(directory)).toMatchObject({
      usedBy: undefined,
      stores: [{ votes: 2 }],
    });
  });

  test('rereads data that fails its checksum, in case it was being written', async () => {
    // One group header and one value appear only after the scan has started.
    const votes = range(1, 4).map((slot) => vote(slot, 1, 50));
    const directory = await createClosedLog(...votes.map((record): LogRecord[] => [record]));
    const file = segmentPath(directory);
    const original = fs.readFileSync(file);
    const { records: inspected } = await inspectReadOnly(directory);
    modifyFile(file, (bytes) => {
      const [, second, third] = inspected.map(({ offset }) => offset);
      bytes.fill(0, (second as number) + 32, (second as number) + 40);
      bytes.fill(0, (third as number) - 64, third);
    });
    const slots: number[] = [];
    const report = await inspectLog(directory, {
      visit: ({ records }) => {
        fs.writeFileSync(file, original);
        for (const { record } of records) {
          if (record.kind === 'vote' && record.value !== undefined) slots.push(record.slot);
        }
      },
    });
    expect(report).toMatchObject({ damage: [], stores: [{ lost: [] }] });
    expect(slots).toEqual([1, 2, 3, 4]);
  });

  test('does not report segments reclaimed during the scan as damage', async () => {
    const appends = range(1, 30).map((slot): LogRecord[] => [vote(slot, 1, 9 * KiB)]);
    const directory = await createClosedLog(...appends);
    const report = await inspectLog(directory, {
      visit: ({ file }) => {
        if (file !== segmentPath(directory, 1)) return;
        for (const n of [1, 2]) fs.rmSync(segmentPath(directory, n), { force: true });
      },
    });
    expect(report.damage).toEqual([]);
    expect(report.segments.slice(0, 3).map(({ wasRemoved }) => wasRemoved)).toEqual([
      true,
      true,
      false,
    ]);
    expect(report.stores).toMatchObject([{ lastSlot: 30 }]);
  });

  test('lists the segments again if all listed ones have been reclaimed', async () => {
    const appends = range(1, 30).map((slot): LogRecord[] => [vote(slot, 1, 9 * KiB)]);
    const directory = await createClosedLog(...appends);
    const [first = 0, ...others] = (await inspectReadOnly(directory)).report.segments.map(
      (s) => s.sequence,
    );
    const listings = [[first - 1], others];
    const listSegments = () => listings.shift() ?? others;
    const identity = undefined;
    const damageList = new DamageList();
    const { segments } = await scanSegments(
      { directory, listSegments, identity, visit: undefined },
      damageList,
    );
    expect(segments.map(({ sequence }) => sequence)).toEqual(others);
  });

  test('never reports damage during concurrent appends and truncations', async () => {
    // The writer thread runs in parallel with the scan, so the scan sees partial writes.
    const directory = createTempDirectory();
    const log = await openFileLog(
      directory,
      { segmentBytes: 256 * KiB, writeBytesMax: 64 * KiB, sync: 'thread' },
      undefined,
      createContext(),
    );
    let slot = 0;
    let isDone = false;
    const writing = (async () => {
      while (!isDone) {
        const lengths = [30, 200, 40_000, 9, 3_000];
        const appends = lengths.map((length) => append(log, [vote(++slot, 1, length)]));
        log.truncate(Math.max(1, slot - 60));
        await Promise.all(appends);
      }
    })();
    const lastSlots: number[] = [];
    try {
      while (slot < 3_000) {
        const { damage, segments, stores } = await inspectLog(directory);
        expect(damage).toEqual([]);
        if (segments.at(-1)?.wasRemoved === false) lastSlots.push(stores[0]?.lastSlot ?? 0);
      }
    } finally {
      isDone = true;
      await writing;
      await log.close();
    }
    expect(lastSlots).toEqual(lastSlots.toSorted((a, b) => a - b));
    expect(lastSlots.length).toBeGreaterThan(10);
  });
});
