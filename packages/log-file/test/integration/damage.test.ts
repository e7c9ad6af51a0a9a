/** Tests that recovery detects corrupt bytes and missing files, and never returns wrong data. */
import fs from 'node:fs';
import path from 'node:path';
import type { Ballot } from '@rsl/core';
import type { LogRecord } from '@rsl/core/protocol';
import { describe, expect, test } from 'vitest';
import { CrashFileSystem, type SurvivalPredicate } from '../crash-file-system.ts';
import {
  append,
  KiB,
  openAndRecover,
  openFileLog,
  range,
  seededRandom,
  formatRecords,
  smallOptions,
  createTempDirectory,
  vote,
} from '../fixture.ts';

const allLost: SurvivalPredicate = () => false;
const noneLost: SurvivalPredicate = () => true;

/** Pairs a start record with a vote, so that a partly stored append is detectable. */
const createGroup = (n: number, length: number): LogRecord[] => [
  { kind: 'start', count: n, nonce: n },
  vote(n, 1, length),
];

const slotsOf = (records: readonly LogRecord[]): number[] =>
  records.flatMap((record) => (record.kind === 'vote' ? [record.slot] : []));

describe('a damaged log', () => {
  /** Creates a cleanly closed log with three appends in one segment. */
  async function createSmallLog(): Promise<{ directory: string; records: string[] }> {
    const directory = createTempDirectory();
    const { log } = await openAndRecover(directory);
    await append(log, [{ kind: 'promise', ballot: { configuration: 1, round: 2, proposer: 3 } }]);
    await append(log, [vote(1), vote(2, 1, 300)]);
    await append(log, [{ kind: 'decided-through', slot: 1 }, vote(3, 1, 5_000)]);
    await log.close();
    const { log: reopened, records } = await openAndRecover(directory);
    await reopened.close();
    return { directory, records: formatRecords(records) };
  }

  /** Tests every byte near a header and samples the rest. RSL_LONG=1 tests every used byte. */
  function strideAt(offset: number): number {
    if (offset > 24 * KiB) return 1021;
    return process.env['RSL_LONG'] === '1' || offset % 4096 < 224 ? 1 : 29;
  }

  const flipBit = (file: string, offset: number, bit: number) => {
    const fd = fs.openSync(file, 'r+');
    const byte = Buffer.alloc(1);
    fs.readSync(fd, byte, 0, 1, offset);
    byte[0] = (byte[0] as number) ^ (1 << bit);
    fs.writeSync(fd, byte, 0, 1, offset);
    fs.closeSync(fd);
  };

  /** Returns the formatted records followed by the lost values, or the error code. */
  async function tryRecover(directory: string): Promise<string[] | string> {
    try {
      const { log, records } = await openAndRecover(directory);
      const lost = [...log.info().damaged].map(([slot, ballot]) => formatLost(slot, ballot));
      if (log.info().lostTail !== undefined) lost.push('tail lost');
      await log.close();
      return [...formatRecords(records), ...lost];
    } catch (error) {
      return String((error as { code?: unknown }).code);
    }
  }

  const formatLost = (slot: number, ballot: Ballot) => `lost ${slot} ${JSON.stringify(ballot)} `;

  /** Returns the expected outcome for `records`, given the votes that `result` reports as lost. */
  function withLost(records: readonly string[], result: readonly string[]): string[] {
    const isLost = (line: string) => result.some((r) => line.startsWith(asVote(r)));
    const asVote = (r: string) => (r.startsWith('lost') ? r.replace('lost', 'vote') : '\0');
    const lost = records.filter(isLost).map((line) => /^(vote \d+ \S+ )/.exec(line)?.[1] ?? '');
    return [
      ...records.filter((line) => !isLost(line)),
      ...lost.map((line) => line.replace('vote', 'lost')),
    ];
  }

  test('after any bit flip, recovery returns intact records or reports the damage', async () => {
    const { directory, records } = await createSmallLog();
    const names = fs.readdirSync(directory).filter((name) => /\.log$|^identity$/.test(name));
    expect(names).toEqual(['0000000001.log', 'identity']);
    const before = new Map(
      names.map((name) => [name, fs.readFileSync(path.join(directory, name))]),
    );
    const counts = { same: 0, lost: 0, corrupt: 0 };
    for (const [name, bytes] of before) {
      const file = path.join(directory, name);
      for (let offset = 0; offset < bytes.length; offset += strideAt(offset)) {
        flipBit(file, offset, offset % 8);
        const result = await tryRecover(directory);
        const label = `${name}, byte ${offset}`;
        if (typeof result === 'string') {
          counts.corrupt += 1;
          expect(result, label).toMatch(/^RSL_(LOG_CORRUPT|WRONG_STORE)$/);
        } else {
          const expected = withLost(records, result);
          if (expected.some((line) => line.startsWith('lost'))) counts.lost += 1;
          else counts.same += 1;
          expect(result, label).toEqual(expected);
        }
        for (const [otherName, original] of before)
          fs.writeFileSync(path.join(directory, otherName), original);
      }
    }
    expect(counts.corrupt).toBeGreaterThan(400);
    expect(counts.lost).toBeGreaterThan(50);
    expect(counts.same).toBeGreaterThan(100);
  }, 400_000);

  test('yields the same records, lost values or an error after a random overwrite', async () => {
    const { directory, records } = await createSmallLog();
    const random = seededRandom(5);
    const file = path.join(directory, '0000000001.log');
    const before = fs.readFileSync(file);
    // Blocks: segment header, carry-over and append 1, append 2, append 3 (two), sync marker.
    const markerOffset = 5 * 4096;
    for (let round = 0; round < 200; round++) {
      const bytes = Buffer.from(before);
      const from = random.nextInt(30 * KiB);
      const to = Math.min(bytes.length, from + 1 + random.nextInt(8 * KiB));
      for (let i = from; i < to; i++) bytes[i] = random.nextInt(256);
      fs.writeFileSync(file, bytes);
      const result = await tryRecover(directory);
      // Undo the repair of a lost tail, which adds a segment.
      fs.rmSync(path.join(directory, '0000000002.log'), { force: true });
      if (typeof result === 'string') expect(result).toBe('RSL_LOG_CORRUPT');
      else if (result.at(-1) !== 'tail lost') expect(result).toEqual(withLost(records, result));
      else {
        // The tail is lost only if the closing sync marker is destroyed too.
        expect(to).toBeGreaterThan(markerOffset);
        const votes = result.filter((line) => line.startsWith('vote'));
        expect(records).toEqual(expect.arrayContaining(votes));
      }
    }
  });

  test('rejects a segment of random bytes, of any length that could hold data', async () => {
    const { directory } = await createSmallLog();
    const random = seededRandom(6);
    const file = path.join(directory, '0000000001.log');
    for (const length of [4096, 5000, 65_536, 70_000]) {
      fs.writeFileSync(
        file,
        Uint8Array.from({ length }, () => random.nextInt(256)),
      );
      expect(await tryRecover(directory)).toBe('RSL_LOG_CORRUPT');
    }
  });

  test('drops a bad last write that is not confirmed as synced', async () => {
    // If the power fails right after group 2 is acknowledged and its block is then corrupted, the
    // result is indistinguishable from a torn write.
    const directory = createTempDirectory();
    const files = new CrashFileSystem(directory);
    const { log } = await openAndRecover(directory, smallOptions, files);
    await append(log, createGroup(1, 10));
    await append(log, createGroup(2, 10));
    const crashStep = files.steps.findLastIndex((step) => step.kind === 'write');
    await log.close();
    const image = createTempDirectory();
    files.writeCrashImage(image, crashStep, allLost, noneLost);
    const { log: reopened, records } = await openAndRecover(image);
    expect(slotsOf(records)).toEqual([1]);
    await reopened.close();
  });

  test('treats a bad group as corruption if a later group shows that it was synced', async () => {
    const directory = createTempDirectory();
    const { log } = await openAndRecover(directory);
    await append(log, createGroup(1, 10));
    await append(log, createGroup(2, 10));
    await log.close();
    // Blocks: segment header, carry-over and group 1, group 2, sync marker.
    flipBit(path.join(directory, '0000000001.log'), 2 * 4096 + 70, 3);
    await expect(openFileLog(directory)).rejects.toMatchObject({
      code: 'RSL_LOG_CORRUPT',
      file: path.join(directory, '0000000001.log'),
    });
  });

  test('rejects corruption on every open without modifying the file', async () => {
    const { directory } = await createSmallLog();
    const file = path.join(directory, '0000000001.log');
    flipBit(file, 2 * 4096 + 100, 0);
    const before = fs.readFileSync(file);
    expect(await tryRecover(directory)).toBe('RSL_LOG_CORRUPT');
    expect(await tryRecover(directory)).toBe('RSL_LOG_CORRUPT');
    expect(fs.readFileSync(file).equals(before)).toBe(true);
  });

  test('names a missing file instead of starting empty (S6)', async () => {
    const createLargeLog = async () => {
      const directory = createTempDirectory();
      const { log } = await openAndRecover(directory);
      for (const n of range(1, 12)) await append(log, createGroup(n, 20_000));
      await log.close();
      return directory;
    };
    for (const name of ['identity', '0000000001.log', '0000000002.log']) {
      const directory = await createLargeLog();
      fs.rmSync(path.join(directory, name));
      await expect(openFileLog(directory), name).rejects.toMatchObject({
        code: 'RSL_LOG_CORRUPT',
        file: path.join(directory, name),
      });
    }
    const directory = await createLargeLog();
    for (const name of fs.readdirSync(directory)) {
      if (name.endsWith('.log') || name === 'identity') fs.rmSync(path.join(directory, name));
    }
    await expect(openFileLog(directory)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
  });
});
