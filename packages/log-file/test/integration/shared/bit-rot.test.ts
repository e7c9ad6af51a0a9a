/** Property test of random corruption in a shared log. */
import fs from 'node:fs';
import path from 'node:path';
import type { LogStore, StoredValue } from '@rsl/core/protocol';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { propertyTimeoutMs, runParameters } from '../../properties/runs.ts';
import {
  append,
  decidedRecord,
  KiB,
  range,
  formatRecord,
  createTempDirectory,
  vote,
} from '../../fixture.ts';
import { openGroup, recoverGroup, createSharedLog } from '../../shared/fixture.ts';

const groups = ['a', 'b', 'c'];
const slots = 12;

const formatStoredValue = ({ slot, ballot, value }: StoredValue): string =>
  formatRecord(
    ballot === undefined
      ? { kind: 'decided', slot, value }
      : { kind: 'vote', slot, vote: { ballot, value } },
  );

/** Creates a closed, compacted log. Also returns the expected record of each group and slot. */
async function createCompactedLog(): Promise<
  [directory: string, expected: ReadonlyMap<string, string>]
> {
  const directory = createTempDirectory();
  const shared = createSharedLog(directory);
  const expected = new Map<string, string>();
  const logs = await Promise.all(groups.map((group) => openGroup(shared, group)));
  for (const slot of range(1, slots)) {
    for (const [i, log] of logs.entries()) {
      const length = (slot * 701 + i * 97) % 2_000;
      const record = (slot + i) % 3 === 0 ? decidedRecord(slot, length) : vote(slot, 2, length);
      expected.set(`${groups[i]} ${slot}`, formatRecord(record));
      await append(log, [vote(slot, 1, 30), record]);
    }
  }
  const busy = await openGroup(shared, 'busy');
  for (const slot of range(1, 60)) {
    await append(busy, [vote(slot, 1, 9 * KiB)]);
    busy.truncate(slot);
  }
  for (const log of [busy, ...logs]) await log.close();
  return [directory, expected];
}

function copyDirectory(directory: string): string {
  const copy = createTempDirectory();
  for (const name of fs.readdirSync(directory)) {
    if (!name.startsWith('lock')) fs.copyFileSync(`${directory}/${name}`, `${copy}/${name}`);
  }
  return copy;
}

/** Flips a bit, or zeroes a sector if `bit` is 8 or more. Returns the location. */
function corrupt(directory: string, fileIndex: number, position: number, bit: number): string {
  const names = fs.readdirSync(directory).filter((name) => /\.log$|^identity$/.test(name));
  const name = names[fileIndex % names.length] as string;
  const file = path.join(directory, name);
  const bytes = fs.readFileSync(file);
  const usedBytes = bytes.findLastIndex((byte) => byte !== 0) + 1;
  const offset = Math.floor(position * usedBytes);
  if (bit < 8) bytes[offset] = (bytes[offset] as number) ^ (1 << bit);
  else {
    const sector = offset - (offset % 512);
    bytes.fill(0, sector, Math.min(sector + 512, bytes.length));
  }
  fs.writeFileSync(file, bytes);
  return `${name} at ${offset}`;
}

async function expectIntactOrReported(
  log: LogStore,
  group: string,
  expected: ReadonlyMap<string, string>,
) {
  const { damaged, firstSlot, lastSlot } = log.info();
  expect([firstSlot, lastSlot]).toEqual([1, slots]);
  for (const slot of range(1, slots)) {
    const reading = log.read(slot, slot, 1e9);
    if (damaged.has(slot)) {
      await expect(reading).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
    } else
      expect((await reading).map(formatStoredValue)).toEqual([expected.get(`${group} ${slot}`)]);
  }
}

test(
  'reports corruption to the affected group, or fails to open for all groups',
  async () => {
    const [directory, expected] = await createCompactedLog();
    let openedCount = 0;
    await fc.assert(
      fc.asyncProperty(
        fc.nat({ max: 9 }),
        fc.nat({ max: 99_999 }),
        fc.nat({ max: 9 }),
        async (fileIndex, position, bit) => {
          const copy = copyDirectory(directory);
          const label = corrupt(copy, fileIndex, position / 100_000, bit);
          const shared = createSharedLog(copy);
          const logs: LogStore[] = [];
          try {
            for (const group of groups) {
              const { log } = await recoverGroup(shared, group);
              logs.push(log);
              await expectIntactOrReported(log, group, expected);
            }
            openedCount += 1;
          } catch (error) {
            const { code = '' } = error as { code?: string };
            const isRejectedOnOpen =
              logs.length === 0 && /^RSL_(LOG_CORRUPT|WRONG_STORE)$/.test(code);
            if (!isRejectedOnOpen) throw new Error(`${label}: ${String(error)}`, { cause: error });
          }
          for (const log of logs) await log.close();
          fs.rmSync(copy, { recursive: true });
        },
      ),
      runParameters(503, 50),
    );
    expect(openedCount).toBeGreaterThan(10);
  },
  propertyTimeoutMs,
);
