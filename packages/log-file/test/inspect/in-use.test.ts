import fs from 'node:fs';
import type { LogRecord } from '@rsl/core/protocol';
import { describe, expect, test } from 'vitest';
import { DamageList } from '../../src/inspect/damage-list.ts';
import { inspectLog } from '../../src/inspect/index.ts';
import { scanSegments } from '../../src/inspect/scan-segments.ts';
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
} from '../fixture.ts';
import {
  modifyFile,
  createClosedLog,
  fingerprintDirectory,
  inspectReadOnly,
  segmentPath,
} from './fixture.ts';

describe('a log that is in use', () => {
  test('says by whom, and is as it is at that moment', async () => {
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

  test('may have been met half way: what does not verify is read once more', async () => {
    // One header and one value are written only when the beginning was read already.
    const all = range(1, 4).map((slot) => vote(slot, 1, 50));
    const directory = await createClosedLog(...all.map((record): LogRecord[] => [record]));
    const file = segmentPath(directory);
    const whole = fs.readFileSync(file);
    const { records: found } = await inspectReadOnly(directory);
    modifyFile(file, (bytes) => {
      const [, second, third] = found.map(({ offset }) => offset);
      bytes.fill(0, (second as number) + 32, (second as number) + 40);
      bytes.fill(0, (third as number) - 64, third);
    });
    const slots: number[] = [];
    const report = await inspectLog(directory, {
      visit: ({ records }) => {
        fs.writeFileSync(file, whole);
        for (const { record } of records) {
          if (record.kind === 'vote' && record.value !== undefined) slots.push(record.slot);
        }
      },
    });
    expect(report).toMatchObject({ damage: [], stores: [{ lost: [] }] });
    expect(slots).toEqual([1, 2, 3, 4]);
  });

  test('may give up segments meanwhile, which is no damage', async () => {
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

  test('may have given up all that was listed: then the others are looked at', async () => {
    const appends = range(1, 30).map((slot): LogRecord[] => [vote(slot, 1, 9 * KiB)]);
    const directory = await createClosedLog(...appends);
    const [first = 0, ...others] = (await inspectReadOnly(directory)).report.segments.map(
      (s) => s.sequence,
    );
    const lists = [[first - 1], others];
    const listSegments = () => lists.shift() ?? others;
    const identity = undefined;
    const damages = new DamageList();
    const { segments } = await scanSegments(
      { directory, listSegments, identity, visit: undefined },
      damages,
    );
    expect(segments.map(({ sequence }) => sequence)).toEqual(others);
  });

  test('is never called damaged while it is written to and cut', async () => {
    // A thread of its own writes while this one reads: halves of writes are met.
    const directory = createTempDirectory();
    const log = await openFileLog(
      directory,
      { segmentBytes: 256 * KiB, writeBytesMax: 64 * KiB, sync: 'thread' },
      undefined,
      createContext(),
    );
    let slot = 0;
    let isOver = false;
    const writing = (async () => {
      while (!isOver) {
        const lengths = [30, 200, 40_000, 9, 3_000];
        const all = lengths.map((length) => append(log, [vote(++slot, 1, length)]));
        log.truncate(Math.max(1, slot - 60));
        await Promise.all(all);
      }
    })();
    const seen: number[] = [];
    try {
      while (slot < 3_000) {
        const { damage, segments, stores } = await inspectLog(directory);
        expect(damage).toEqual([]);
        if (segments.at(-1)?.wasRemoved === false) seen.push(stores[0]?.lastSlot ?? 0);
      }
    } finally {
      isOver = true;
      await writing;
      await log.close();
    }
    expect(seen).toEqual(seen.toSorted((a, b) => a - b));
    expect(seen.length).toBeGreaterThan(10);
  });
});
