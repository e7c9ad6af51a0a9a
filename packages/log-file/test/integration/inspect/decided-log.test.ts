/** Tests `openDecidedLog`, which reads the decided values of a log without opening it. */
import fs from 'node:fs';
import type { LogRecord, Value } from '@rsl/core/protocol';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { openDecidedLog } from '../../../src/inspect/index.ts';
import { CrashFileSystem } from '../../crash-file-system.ts';
import { historyArbitrary, HistoryRunner } from '../../properties/history.ts';
import { propertyTimeoutMs, runParameters } from '../../properties/runs.ts';
import { openGroup, createSharedLog } from '../../shared/fixture.ts';
import {
  append,
  decidedRecord,
  openAndRecover,
  range,
  createTempDirectory,
  vote,
} from '../../fixture.ts';
import {
  modifyFile,
  createClosedLog,
  fingerprintDirectory,
  segmentPath,
} from '../../inspect/fixture.ts';

const decidedThroughRecord = (slot: number): LogRecord => ({ kind: 'decided-through', slot });

/** Returns the values as `slot: hex` strings, and checks that the directory is unchanged. */
async function readDecided(directory: string, from = 1, to?: number): Promise<string[]> {
  const before = fingerprintDirectory(directory);
  const log = await openDecidedLog(directory);
  const lines: string[] = [];
  await log.read(from, to ?? log.decidedThrough, async (slot, value) => {
    await Promise.resolve();
    lines.push(formatLine(slot, value));
  });
  expect(fingerprintDirectory(directory)).toEqual(before);
  return lines;
}

function valueOf(record: LogRecord): Value {
  if (record.kind === 'vote') return record.vote.value;
  if (record.kind === 'decided') return record.value;
  throw new Error(`a record of kind ${record.kind} has no value`);
}

const formatLine = (slot: number, { bytes }: Value): string =>
  `${slot}: ${Buffer.from(bytes).toString('hex')}`;

const lineOf = (record: LogRecord): string =>
  formatLine((record as { slot: number }).slot, valueOf(record));

describe('openDecidedLog', () => {
  test('ends at the last slot known to be decided', async () => {
    const votes = range(1, 6).map((slot) => vote(slot));
    const directory = await createClosedLog(votes, [decidedThroughRecord(4)]);
    expect(await readDecided(directory)).toEqual(votes.slice(0, 4).map(lineOf));
    const log = await openDecidedLog(directory);
    expect(log).toMatchObject({ name: 'test', replica: 1, firstSlot: 1, decidedThrough: 4 });
    await expect(log.read(1, 5, () => {})).rejects.toMatchObject({ code: 'RSL_INVALID_OPTION' });
  });

  test('returns the newest vote of each slot, in slot order', async () => {
    const late = vote(1, 9);
    const directory = await createClosedLog(
      [vote(2), vote(1)],
      [vote(3)],
      [late, decidedThroughRecord(3)],
    );
    expect(await readDecided(directory)).toEqual([lineOf(late), lineOf(vote(2)), lineOf(vote(3))]);
  });

  test('does not take an abandoned proposal for the first membership of its group', async () => {
    const members = [{ id: 1, store: 'ab'.repeat(8), role: 'voter', addresses: {} } as const];
    const first = { group: 'cd'.repeat(8), number: 1, firstSlot: 1, members, previous: [] };
    const openInGroup = async (group: string) =>
      openDecidedLog(
        await createClosedLog([
          { kind: 'creation', membership: first },
          { kind: 'configuration', membership: { ...first, group, number: 2, firstSlot: 5 } },
        ]),
      );
    expect((await openInGroup(first.group)).firstMembership).toEqual(first);
    expect((await openInGroup('ef'.repeat(8))).firstMembership).toBeUndefined();
  });

  test('extends over contiguous learned values', async () => {
    const learned = [decidedRecord(2), decidedRecord(3), decidedRecord(5)];
    const directory = await createClosedLog([vote(1), decidedThroughRecord(1)], learned);
    expect(await readDecided(directory)).toEqual(
      [vote(1), decidedRecord(2), decidedRecord(3)].map(lineOf),
    );
  });

  test('starts at the truncation point', async () => {
    const directory = await createClosedLog([
      ...range(1, 5).map((slot) => vote(slot)),
      decidedThroughRecord(5),
    ]);
    const { log } = await openAndRecover(directory);
    log.truncate(3);
    await append(log, [vote(6), decidedThroughRecord(6)]);
    await log.close();
    expect(await readDecided(directory, 3)).toEqual([3, 4, 5, 6].map((slot) => lineOf(vote(slot))));
    await expect(readDecided(directory, 2)).rejects.toMatchObject({ code: 'RSL_LOG_TRUNCATED' });
  });

  test('rejects only the reads that include a corrupt value', async () => {
    const corrupted = vote(2);
    const directory = await createClosedLog([vote(1), corrupted, vote(3), decidedThroughRecord(3)]);
    modifyFile(segmentPath(directory), (bytes) => {
      const offset = bytes.indexOf(valueOf(corrupted).bytes);
      bytes[offset] = (bytes[offset] as number) ^ 1;
    });
    await expect(readDecided(directory, 1)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
    expect(await readDecided(directory, 3)).toEqual([lineOf(vote(3))]);
  });

  test('rejects a log with a corrupt record header', async () => {
    const directory = await createClosedLog([vote(1)], [vote(2)], [decidedThroughRecord(2)]);
    modifyFile(segmentPath(directory), (bytes) => {
      const offset = bytes.indexOf(valueOf(vote(1)).bytes) - 1;
      bytes[offset] = (bytes[offset] as number) ^ 1;
    });
    await expect(openDecidedLog(directory)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
  });

  test('rejects a read of slots that disappeared after the scan', async () => {
    const directory = await createClosedLog([vote(1), vote(2), decidedThroughRecord(2)]);
    const log = await openDecidedLog(directory);
    const other = await createClosedLog([vote(3), decidedThroughRecord(2)]);
    fs.copyFileSync(segmentPath(other), segmentPath(directory));
    fs.copyFileSync(`${other}/identity`, `${directory}/identity`);
    await expect(log.read(1, 2, () => {})).rejects.toMatchObject({ code: 'RSL_LOG_TRUNCATED' });
  });

  test('requires a group name for a shared log', async () => {
    const directory = createTempDirectory();
    const shared = createSharedLog(directory);
    for (const group of ['a', 'b']) {
      const log = await openGroup(shared, group);
      await log.recover(() => {});
      await append(log, [vote(1), vote(2), decidedThroughRecord(2)]);
      await log.close();
    }
    await expect(openDecidedLog(directory)).rejects.toMatchObject({ code: 'RSL_INVALID_OPTION' });
    const log = await openDecidedLog(directory, { group: 'b' });
    const slots: number[] = [];
    await log.read(1, log.decidedThrough, (slot) => void slots.push(slot));
    expect(slots).toEqual([1, 2]);
  });
});

test(
  'returns the same values as recovery after any history',
  async () => {
    let slots = 0;
    await fc.assert(
      fc.asyncProperty(historyArbitrary(30), async (actions) => {
        const directory = createTempDirectory();
        const runner = new HistoryRunner(directory, new CrashFileSystem(directory));
        await runner.open();
        for (const action of actions) await runner.run(action);
        await runner.close();
        const inspected = await openDecidedLog(directory).catch(() => undefined);
        if (inspected === undefined) return;
        const lines: string[] = [];
        const { firstSlot, decidedThrough } = inspected;
        const reading = inspected.read(firstSlot, decidedThrough, (slot, value) => {
          lines.push(formatLine(slot, value));
        });
        const isComplete = await reading.then(
          () => true,
          () => false,
        );
        const { log, records } = await openAndRecover(directory);
        const decidedSlots = records.map((r) => (r.kind === 'decided-through' ? r.slot : 0));
        expect(decidedThrough).toBeGreaterThanOrEqual(Math.max(firstSlot - 1, ...decidedSlots));
        const stored = await log.read(firstSlot, decidedThrough, 2 ** 30).catch(() => []);
        const recoveredLines = stored.map(({ slot, value }) => formatLine(slot, value));
        expect(lines).toEqual(recoveredLines);
        expect(isComplete).toBe(recoveredLines.length === decidedThrough - firstSlot + 1);
        slots += lines.length;
        await log.close();
        fs.rmSync(directory, { recursive: true });
      }),
      runParameters(703, 100),
    );
    expect(slots).toBeGreaterThan(20);
  },
  propertyTimeoutMs,
);
