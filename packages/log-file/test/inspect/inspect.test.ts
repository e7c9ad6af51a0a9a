/** Tests `inspectLog` on intact, damaged and torn logs. */
import fs from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import type { LogRecord } from '@rsl/core/protocol';
import { describe, expect, test } from 'vitest';
import { inspectLog } from '../../src/inspect/index.ts';
import { mountSkipReason, mountReadOnly } from '../mounts.ts';
import {
  append,
  decidedRecord,
  KiB,
  openAndRecover,
  range,
  createTempDirectory,
  vote,
  resetEndMarker,
} from '../fixture.ts';
import { modifyFile, createClosedLog, inspectReadOnly, segmentPath } from './fixture.ts';

const fixtures = fileURLToPath(new URL('../fixtures/', import.meta.url));
/** Flips a bit in the stored value of a vote, and returns its offset. */
function corruptValue(directory: string, record: LogRecord, sequence = 1): number {
  if (record.kind !== 'vote') throw new Error('expected a vote');
  let offset = -1;
  modifyFile(segmentPath(directory, sequence), (bytes) => {
    offset = bytes.indexOf(record.vote.value.bytes);
    bytes[offset] = (bytes[offset] as number) ^ 1;
  });
  return offset;
}

/** Creates a directory from the golden files of format version 1. */
function createGoldenLog(): string {
  const directory = createTempDirectory();
  const bytes = Buffer.alloc(64 * KiB);
  fs.readFileSync(path.join(fixtures, 'segment-1.bin')).copy(bytes);
  fs.writeFileSync(segmentPath(directory), bytes);
  fs.copyFileSync(path.join(fixtures, 'identity'), path.join(directory, 'identity'));
  resetEndMarker(directory);
  return directory;
}

describe('an intact log', () => {
  test('reports every record of the golden files', async () => {
    const { report, records } = await inspectReadOnly(createGoldenLog());
    expect(records.map(({ record }) => record.kind)).toEqual([
      'start',
      'creation',
      'configuration',
      'promise',
      'vote',
      'vote',
      'decided',
      'decided-through',
      'vote',
    ]);
    expect(report).toMatchObject({
      usedBy: undefined,
      mayHaveLostWrites: false,
      identity: { format: 1, group: 'test', replica: 1, formerly: [] },
      isShared: false,
      segments: [{ sequence: 1, bytes: 64 * KiB, copyStatus: 'original' }],
      spares: { files: 0, bytes: 0 },
      tail: { torn: false },
      damage: [],
      damageCount: 0,
    });
    expect(report.stores).toMatchObject([
      {
        group: 'test',
        firstSlot: 2,
        lastSlot: 2 ** 40,
        decidedThrough: 3,
        promise: { configuration: 1, round: 2 ** 31, proposer: 2 },
        start: { count: 1, nonce: 2 ** 47 + 3 },
        configuration: { number: 1, members: [{ id: 1 }] },
        votes: 3,
        decided: 1,
        lost: [],
      },
    ]);
  });

  test('reports the ballot, length, checksum, bytes and location of each value', async () => {
    const directory = await createClosedLog([vote(4, 9, 100)], [decidedRecord(5, 0)]);
    const { records, locations } = await inspectReadOnly(directory);
    const { bytes, checksum } = valueOf(vote(4, 9, 100));
    expect(records[0]?.record).toEqual({
      kind: 'vote',
      slot: 4,
      ballot: { configuration: 1, round: 9, proposer: 2 },
      bytes: 100,
      checksum,
      value: bytes,
    });
    expect(records[1]?.record).toMatchObject({ kind: 'decided', slot: 5, bytes: 0 });
    expect(locations[0]).toMatch(/^0000000001\.log \d+$/);
    const offset = records[0]?.offset as number;
    expect(fs.readFileSync(segmentPath(directory))[offset], 'the record kind').toBe(2);
  });

  test('omits the records that carry-over groups repeat', async () => {
    const appends = range(1, 30).map((slot): LogRecord[] => [vote(slot, 1, 9 * KiB)]);
    const directory = await createClosedLog([{ kind: 'start', count: 1, nonce: 2 }], ...appends);
    const { report, records } = await inspectReadOnly(directory);
    expect(report.segments.length).toBeGreaterThan(3);
    expect(records.filter(({ record }) => record.kind === 'start')).toHaveLength(1);
    expect(report.stores).toMatchObject([{ votes: 30, lastSlot: 30 }]);
    const isPlausible = report.segments.map(
      ({ bytes, usedBytes }) => usedBytes <= bytes && usedBytes > 0,
    );
    expect(isPlausible).not.toContain(false);
  });

  test('reports the decided votes of a renewed store, but not its former promise', async () => {
    const directory = createTempDirectory();
    const { log } = await openAndRecover(directory);
    await append(log, [vote(1, 3), vote(2, 3), { kind: 'decided-through', slot: 1 }]);
    const store = await log.changeStoreId();
    await log.close();
    const { report } = await inspectReadOnly(directory);
    expect(report.identity?.formerly).toHaveLength(1);
    expect(report.stores).toMatchObject([{ store, promise: undefined, lastSlot: 1 }]);
  });

  test('reports copied files', async () => {
    const directory = await createClosedLog([vote(1)]);
    const copy = createTempDirectory();
    for (const name of ['identity', 'end.0', 'end.1', '0000000001.log']) {
      fs.copyFileSync(path.join(directory, name), path.join(copy, name));
    }
    expect((await inspectReadOnly(copy)).report).toMatchObject({
      segments: [{ copyStatus: 'copied' }],
      damage: [],
    });
  });

  test('produces the same report for a read-only directory', async (context) => {
    const directory = await createClosedLog([vote(1)], [vote(2)]);
    const { report: expected } = await inspectReadOnly(directory);
    for (const entry of fs.readdirSync(directory, { withFileTypes: true })) {
      if (entry.isFile()) fs.chmodSync(path.join(directory, entry.name), 0o400);
    }
    fs.chmodSync(directory, 0o500);
    context.onTestFinished(() => fs.chmodSync(directory, 0o700));
    expect((await inspectReadOnly(directory)).report).toEqual(expected);
    const mountPoint = mountReadOnly(directory);
    if (mountPoint === undefined) return context.skip(mountSkipReason);
    const { report } = await inspectReadOnly(mountPoint);
    expect(report.stores).toEqual(expected.stores);
    expect(report.damage).toEqual([]);
  });
});

const valueOf = (record: LogRecord) => {
  if (record.kind !== 'vote') throw new Error('expected a vote');
  return record.vote.value;
};

describe('a damaged log', () => {
  test('lists each corrupt value with its file and offset, and continues after it', async () => {
    const votes = range(1, 6).map((slot) => vote(slot, 1, 50));
    const directory = await createClosedLog(...votes.map((record): LogRecord[] => [record]));
    const offsets = [2, 4].map((slot) => corruptValue(directory, votes[slot - 1] as LogRecord));
    const { report, records } = await inspectReadOnly(directory);
    expect(report.damage).toEqual(
      offsets.map((offset, i) => ({
        file: segmentPath(directory),
        offset,
        problem: `the value of slot ${2 * i + 2} fails its checksum`,
        slot: 2 * i + 2,
      })),
    );
    expect(records.map(({ record }) => 'value' in record && record.value !== undefined)).toEqual([
      true,
      false,
      true,
      false,
      true,
      true,
    ]);
    expect(report.stores[0]?.lost.map(({ slot }) => slot)).toEqual([2, 4]);
  });

  test('skips only the groups whose headers are corrupt', async () => {
    const appends = range(1, 30).map((slot): LogRecord[] => [vote(slot, 1, 9 * KiB)]);
    const directory = await createClosedLog(...appends);
    const { records, locations: allLocations } = await inspectReadOnly(directory);
    const groups = allLocations.map(
      (location) => [location.split(' ')[0] as string, location] as const,
    );
    const corrupted = [2, 9, 10, 17];
    for (const i of corrupted) {
      const file = path.join(directory, groups[i]?.[0] as string);
      const groupOffset = (records[i]?.offset as number) - 64;
      modifyFile(file, (bytes) => void bytes.fill(0, groupOffset, groupOffset + 64));
    }
    const { report, locations: remaining } = await inspectReadOnly(directory);
    expect(remaining).toEqual(allLocations.filter((_, i) => !corrupted.includes(i)));
    // Adjacent corrupt groups count as one finding.
    const offsets = [2, 9, 17].map((i) => (records[i]?.offset as number) - 64);
    expect(report.damage.map(({ offset }) => offset)).toEqual(offsets);
  });

  test('does not report corruption in synced data as a torn tail', async () => {
    const directory = await createClosedLog([vote(1)], [vote(2)], [vote(3)]);
    const offset = ((await inspectReadOnly(directory)).records[1]?.offset as number) - 64;
    modifyFile(segmentPath(directory), (bytes) => void bytes.fill(0, offset, offset + 64));
    const { report } = await inspectReadOnly(directory);
    expect(report.damage).toEqual([
      {
        file: segmentPath(directory),
        offset,
        problem: expect.stringMatching(
          /^no valid write group, but the write group at byte \d+ shows/,
        ),
      },
    ]);
    expect(report).toMatchObject({ tail: { torn: false }, stores: [{ votes: 2, lastSlot: 3 }] });
  });

  test('lists the first 1,000 findings and counts the rest', async () => {
    const values = range(1, 1_100).map((slot) => vote(slot, 1, 9));
    const directory = await createClosedLog(values, [vote(2_000)]);
    modifyFile(segmentPath(directory), (bytes) => {
      for (const record of values) bytes.fill(0, ...findRange(bytes, valueOf(record).bytes));
    });
    const { report } = await inspectReadOnly(directory);
    expect(report.damage).toHaveLength(1_000);
    expect(report.damageCount).toBe(1_100);
  });

  const findRange = (bytes: Buffer, value: Uint8Array): [number, number] => {
    const offset = bytes.indexOf(value);
    return [offset, offset + value.length];
  };

  test('reports a corrupt value, but no lost slot, if another record replaces it', async () => {
    // The earlier decided value supersedes the corrupt vote.
    const directory = await createClosedLog([decidedRecord(1)], [vote(1, 200)], [vote(2)]);
    corruptValue(directory, vote(1, 200));
    const { report } = await inspectReadOnly(directory);
    expect(report.damage).toHaveLength(1);
    expect(report.stores[0]?.lost).toEqual([]);
  });

  test('still reports the records if the identity file is corrupt', async () => {
    const directory = await createClosedLog([vote(1)]);
    const identity = path.join(directory, 'identity');
    modifyFile(identity, (bytes) => void bytes.write('x', 3));
    const { report } = await inspectReadOnly(directory);
    expect(report.damage).toEqual([
      { file: identity, offset: 0, problem: 'invalid identity file' },
    ]);
    expect(report).toMatchObject({ identity: undefined, stores: [{ group: '', votes: 1 }] });
    fs.rmSync(identity);
    expect((await inspectReadOnly(directory)).report.damage).toMatchObject([
      { offset: 0, problem: 'the identity file is missing' },
    ]);
  });

  test('reports missing, truncated, foreign and misnamed segments', async () => {
    const appends = range(1, 40).map((slot): LogRecord[] => [vote(slot, 1, 9 * KiB)]);
    const directory = await createClosedLog(...appends);
    const other = await createClosedLog([vote(1)]);
    fs.rmSync(segmentPath(directory, 1));
    fs.rmSync(segmentPath(directory, 3));
    fs.truncateSync(segmentPath(directory, 4), 30 * KiB);
    fs.copyFileSync(segmentPath(other), segmentPath(directory, 5));
    fs.copyFileSync(segmentPath(directory, 2), segmentPath(directory, 6));
    const { report } = await inspectReadOnly(directory);
    const findings = report.damage.map(({ file, problem }) => `${path.basename(file)} ${problem}`);
    expect(findings).toEqual([
      '0000000003.log the segment is missing',
      '0000000004.log expected a file of 65536 bytes, got 30720',
      expect.stringMatching(/^0000000005\.log the segment belongs to store \S+, not \S+$/),
      '0000000006.log the file name does not match its sequence number, 2',
      '0000000001.log the segment is missing',
    ]);
  });
});

describe('a log after a crash', () => {
  test('reports an incomplete last write as a torn tail, not as damage', async () => {
    const directory = await createClosedLog([vote(1)], [vote(2)]);
    const { report: before, records } = await inspectReadOnly(directory);
    resetEndMarker(directory);
    // Erase the closing sync marker and the value of the group before it.
    const offset = records.at(-1)?.offset as number;
    modifyFile(segmentPath(directory), (bytes) => void bytes.fill(0, offset + 32));
    const { report } = await inspectReadOnly(directory);
    expect(before.tail?.torn).toBe(false);
    expect(report.tail).toEqual({ file: segmentPath(directory), offset: offset - 64, torn: true });
    expect(report).toMatchObject({ damage: [], stores: [{ lastSlot: 1 }] });
  });

  test('does not report an unfinished store creation as damage', async () => {
    const directory = await createClosedLog();
    fs.rmSync(path.join(directory, 'identity'));
    modifyFile(segmentPath(directory), (bytes) => void bytes.fill(0, 4096));
    expect((await inspectReadOnly(directory)).report).toMatchObject({
      identity: undefined,
      damage: [],
    });
  });
});

describe('an unsupported path', () => {
  test.each(['', 'nowhere', 'a file'])('rejects a path without a log: %s', async (name) => {
    const directory = createTempDirectory();
    fs.writeFileSync(path.join(directory, 'a file'), '');
    await expect(inspectReadOnly(path.join(directory, name))).rejects.toMatchObject({
      code: name === '' ? 'RSL_INVALID_OPTION' : expect.any(String),
    });
    await expect(inspectLog(path.join(directory, name))).rejects.toMatchObject({
      code: 'RSL_INVALID_OPTION',
    });
  });
});
