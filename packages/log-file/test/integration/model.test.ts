/** Compares the log with an in-memory model, and tests large and concurrent reads. */
import fs from 'node:fs';
import path from 'node:path';
import type { LogRecord, LogStore, StoredValue } from '@rsl/core/protocol';
import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import {
  append,
  KiB,
  openAndRecover,
  range,
  formatRecord,
  formatRecords,
  smallOptions,
  createTempDirectory,
  vote,
} from '../fixture.ts';

/** A minimal in-memory log that serves as the reference. */
class Model {
  records: LogRecord[] = [];
  firstSlot = 1;

  value(slot: number): string | undefined {
    const slotRecords = this.records.filter((r) => 'slot' in r && r.slot === slot);
    const decided = slotRecords.filter((r) => r.kind === 'decided').at(-1);
    const newest = decided ?? slotRecords.filter((r) => r.kind === 'vote').at(-1);
    return newest && formatRecord(newest);
  }

  values(from: number, to: number): string[] {
    const values: string[] = [];
    for (let slot = from; slot <= to; slot++) {
      const value = this.value(slot);
      if (value === undefined) break;
      values.push(value);
    }
    return values;
  }

  votes(): string[] {
    return formatRecords(
      this.records.filter(
        (r) => (r.kind === 'vote' || r.kind === 'decided') && r.slot >= this.firstSlot,
      ),
    );
  }
}

const formatStoredValue = ({ slot, ballot, value }: StoredValue): string =>
  formatRecord(
    ballot === undefined
      ? { kind: 'decided', slot, value }
      : { kind: 'vote', slot, vote: { ballot, value } },
  );

type Step =
  | { readonly kind: 'append'; readonly votes: readonly (readonly [number, number, number])[] }
  | { readonly kind: 'decide'; readonly slot: number }
  | { readonly kind: 'read'; readonly from: number; readonly length: number }
  | { readonly kind: 'truncate'; readonly by: number }
  | { readonly kind: 'restart' };

const stepsArbitrary = fc.array(
  fc.oneof(
    {
      weight: 6,
      arbitrary: fc.record({
        kind: fc.constant('append' as const),
        votes: fc.array(
          fc.tuple(
            fc.integer({ min: 1, max: 60 }),
            fc.integer({ min: 1, max: 3 }),
            fc.integer({ min: 1, max: 12_000 }),
          ),
          { minLength: 1, maxLength: 6 },
        ),
      }),
    },
    {
      weight: 1,
      arbitrary: fc.record({
        kind: fc.constant('decide' as const),
        slot: fc.integer({ min: 1, max: 60 }),
      }),
    },
    {
      weight: 3,
      arbitrary: fc.record({
        kind: fc.constant('read' as const),
        from: fc.integer({ min: 1, max: 60 }),
        length: fc.integer({ min: 0, max: 30 }),
      }),
    },
    {
      weight: 1,
      arbitrary: fc.record({
        kind: fc.constant('truncate' as const),
        by: fc.integer({ min: 1, max: 9 }),
      }),
    },
    { weight: 1, arbitrary: fc.constant({ kind: 'restart' as const }) },
  ),
  { maxLength: 60 },
);

async function checkAgainstModel(steps: readonly Step[]): Promise<void> {
  const directory = createTempDirectory();
  const model = new Model();
  let log: LogStore = (await openAndRecover(directory)).log;
  for (const step of steps) {
    if (step.kind === 'append') {
      const records = step.votes.map(([slot, round, length]) => vote(slot, round, length));
      model.records.push(...records);
      await append(log, records);
    } else if (step.kind === 'decide') {
      const { slot } = step;
      const record: LogRecord = {
        kind: 'decided',
        slot,
        value: { bytes: Uint8Array.of(3), checksum: 0x4b0bbe37 },
      };
      model.records.push(record);
      await append(log, [record]);
    } else if (step.kind === 'read') {
      const to = step.from + step.length;
      if (step.from < model.firstSlot) {
        await expect(log.read(step.from, to, 1e9)).rejects.toMatchObject({
          code: 'RSL_LOG_TRUNCATED',
        });
      } else {
        const values = await log.read(step.from, to, 1e9);
        expect(values.map(formatStoredValue)).toEqual(model.values(step.from, to));
      }
    } else if (step.kind === 'truncate') {
      model.firstSlot += step.by;
      log.truncate(model.firstSlot);
    } else {
      await log.close();
      const reopened = await openAndRecover(directory);
      log = reopened.log;
      const votes = reopened.records.filter((r) => r.kind === 'vote' || r.kind === 'decided');
      expect(formatRecords(votes)).toEqual(model.votes());
    }
    expect(log.info().firstSlot).toBe(model.firstSlot);
  }
  await log.close();
}

test('matches an in-memory model for any sequence of operations', async () => {
  await fc.assert(fc.asyncProperty(stepsArbitrary, checkAgainstModel), { numRuns: 60 });
});

test('reads a long log in chunks without rereading it for each chunk', async () => {
  const slots = 200_000;
  const directory = createTempDirectory();
  const options = { ...smallOptions, segmentBytes: 1024 * KiB, writeBytesMax: 256 * KiB };
  const { log } = await openAndRecover(directory, options);
  for (let slot = 1; slot <= slots; slot += 1000) {
    await append(
      log,
      range(slot, slot + 999).map((n) => vote(n, 1, 100)),
    );
  }
  const logBytes = fs
    .readdirSync(directory)
    .reduce((sum, name) => sum + fs.statSync(path.join(directory, name)).size, 0);
  const anyFile = await fs.promises.open(import.meta.filename);
  const read = vi.spyOn(Object.getPrototypeOf(anyFile) as typeof anyFile, 'read');
  await anyFile.close();
  let next = 1;
  while (next <= slots) {
    const values = await log.read(next, slots, 1024 * KiB);
    expect(values[0]?.slot).toBe(next);
    next += values.length;
    expect(values.at(-1)?.slot).toBe(next - 1);
  }
  const reads = read.mock.settledResults.map(({ value }) => value as { bytesRead: number });
  const readBytes = reads.reduce((sum, { bytesRead }) => sum + bytesRead, 0);
  read.mockRestore();
  expect(readBytes).toBeGreaterThan(slots * 100);
  expect(readBytes).toBeLessThan(2 * logBytes);
  await log.close();

  const reopened = await openAndRecover(directory, options);
  expect(reopened.records).toHaveLength(slots);
  expect(await reopened.log.read(slots - 1, slots, 1)).toHaveLength(1);
  await reopened.log.close();
});

test('retains the segments of a read in progress despite truncation', async () => {
  const { log } = await openAndRecover(createTempDirectory());
  for (const slot of range(1, 40)) await append(log, [vote(slot, 1, 12_000)]);
  const reading = log.read(1, 40, 1e9);
  for (const slot of range(41, 80)) {
    log.truncate(slot);
    await append(log, [vote(slot, 1, 12_000)]);
  }
  const values = await reading;
  expect(values.map(formatStoredValue)).toEqual(
    range(1, 40).map((n) => formatRecord(vote(n, 1, 12_000))),
  );
  await log.close();
});
