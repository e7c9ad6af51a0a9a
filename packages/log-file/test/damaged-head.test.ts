/** Tests opening a log with a corrupt header or a missing file, below and above a snapshot. */
import fs from 'node:fs';
import { crc32 } from 'node:zlib';
import { emptyMembership, type LogRecord } from '@rsl/core/protocol';
import { expect, test } from 'vitest';
import { listDirectory, segmentFile } from '../src/format/directory.ts';
import { createContext, createTempDirectory, openAndRecover, smallOptions } from './fixture.ts';

const ballot = (round: number) => ({ configuration: 1, round, proposer: 1 });
const member = { id: 1, store: '0000000000000001', role: 'voter', addresses: {} } as const;
const membership = { ...emptyMembership, group: 'ab'.repeat(16), number: 1, members: [member] };
const markOf = (slot: number): Buffer => Buffer.from(`\x01the value of slot ${slot}.`);

const open = (directory: string, snapshotSlot: number) => {
  const context = createContext({ findSnapshotSlot: async () => snapshotSlot });
  return openAndRecover(directory, smallOptions, undefined, context);
};

/** A segment holds about 12 slots. The highest promise is in the write group of slot 3. */
async function createLog(slotCount: number): Promise<string> {
  const directory = createTempDirectory();
  const { log } = await open(directory, 0);
  for (let slot = 1; slot <= slotCount; slot += 1) {
    const bytes = markOf(slot);
    const value = { bytes, checksum: crc32(bytes) };
    const records: LogRecord[] = [{ kind: 'vote', slot, vote: { ballot: ballot(1), value } }];
    if (slot === 1) records.push({ kind: 'configuration', membership });
    if (slot === 3) records.push({ kind: 'promise', ballot: ballot(7) });
    await new Promise((resolve) => log.append(records, resolve));
  }
  await log.close();
  return directory;
}

const filesOf = (directory: string): string[] =>
  listDirectory(directory).segments.map((sequence) => segmentFile(directory, sequence));

/** Flips a bit this many bytes before the value of the slot. */
const flipBefore = (slot: number, distance: number) => (directory: string) => {
  const file = filesOf(directory).find((one) => fs.readFileSync(one).includes(markOf(slot)));
  const bytes = fs.readFileSync(file as string);
  const at = bytes.indexOf(markOf(slot)) - distance;
  bytes.writeUint8(bytes.readUint8(at) ^ 1, at);
  fs.writeFileSync(file as string, bytes);
};

const damageCases: readonly [string, number, number, (directory: string) => void][] = [
  ['a record header in the only segment', 8, 3, flipBefore(3, 10)],
  ['a write group header in the only segment', 8, 3, flipBefore(3, 100)],
  ['a record header in an old segment', 40, 3, flipBefore(3, 10)],
  ['a missing first segment', 40, 20, (directory) => fs.rmSync(filesOf(directory)[0] as string)],
  ['a missing second segment', 50, 35, (directory) => fs.rmSync(filesOf(directory)[1] as string)],
  ['an empty segment', 40, 20, (directory) => fs.truncateSync(filesOf(directory)[0] as string)],
];

test.each(damageCases)('opens despite %s', async (_, slotCount, snapshotSlot, damage) => {
  const directory = await createLog(slotCount);
  damage(directory);
  // The repair is durable, so the second open needs no snapshot.
  for (const offeredSlot of [snapshotSlot, 0]) {
    const { log, records } = await open(directory, offeredSlot);
    expect(records).toContainEqual({ kind: 'promise', ballot: ballot(7) });
    expect(records).toContainEqual({ kind: 'configuration', membership });
    expect(log.info().firstSlot).toBe(snapshotSlot + 1);
    const values = await log.read(snapshotSlot + 1, slotCount, Infinity);
    expect(values).toHaveLength(slotCount - snapshotSlot);
    await log.close();
  }
});

test.each(damageCases.slice(0, 3))(
  'keeps the slots around %s above the snapshot',
  async (...args) => {
    const [, slotCount, , damage] = args;
    const directory = await createLog(slotCount);
    damage(directory);
    const { log, records } = await open(directory, 2);
    expect(records).toContainEqual({ kind: 'promise', ballot: ballot(7) });
    expect(log.info()).toMatchObject({ firstSlot: 1, damaged: new Map([[3, ballot(1)]]) });
    expect(await log.read(4, slotCount, Infinity)).toHaveLength(slotCount - 3);
    await log.close();
  },
);

test.each(damageCases.slice(3))('changes nothing after %s above the snapshot', async (...args) => {
  const [, slotCount, , damage] = args;
  const directory = await createLog(slotCount);
  damage(directory);
  const checksums = (): number[] => filesOf(directory).map((file) => crc32(fs.readFileSync(file)));
  const before = checksums();
  await expect(open(directory, 2)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
  expect(checksums()).toEqual(before);
});

test('replaces a write group at any place in a segment, including its end', async () => {
  const original = await createLog(18);
  expect(filesOf(original)).toHaveLength(2);
  for (let slot = 1; slot <= 18; slot += 1) {
    const directory = createTempDirectory();
    fs.cpSync(original, directory, { recursive: true, filter: (file) => !/lock\.\d+$/.test(file) });
    flipBefore(slot, 10)(directory);
    const { log } = await open(directory, 0);
    expect([...log.info().damaged.keys()]).toEqual([slot]);
    await log.close();
  }
});
