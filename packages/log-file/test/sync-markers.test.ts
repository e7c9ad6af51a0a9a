/** Tests sync markers, carry-over groups and the detection of misdirected writes. */
import fs from 'node:fs';
import path from 'node:path';
import type { LogRecord } from '@rsl/core/protocol';
import { byteViewOf } from '@rsl/storage';
import { describe, expect, test } from 'vitest';
import { readIdentity } from '../src/format/directory.ts';
import { type EndMarker, newestEndMarker, readEndMarkers } from '../src/format/end-marker.ts';
import { type FileSystem, createFileSystem } from '../src/format/file-system.ts';
import { buildWriteGroup, encodeWriteGroup, sealWriteGroup } from '../src/format/record.ts';
import { checksumSeedOf, readSegmentHeader } from '../src/format/segment-header.ts';
import type { SegmentHeader } from '../src/format/segment-header.ts';
import { LogState } from '../src/read/log-state.ts';
import { recoverSegments } from '../src/read/recover.ts';
import { replayRecords } from '../src/read/replay.ts';
import {
  append,
  createContext,
  openAndRecover,
  openFileLog,
  range,
  recoverRecords,
  resetEndMarker,
  formatRecords,
  smallOptions,
  createTempDirectory,
  createManualTimers,
  vote,
} from './fixture.ts';

const firstSegment = '0000000001.log';
const blockBytes = 4096;

/** Opens a log whose timers the test fires. */
async function openWithManualTimers(directory: string) {
  const { context, ticks, fireTimers } = createManualTimers();
  const log = await openFileLog(directory, smallOptions, undefined, context);
  await recoverRecords(log);
  return { log, fireTimers, ticks };
}

const decided = (slot: number): LogRecord => ({
  kind: 'decided',
  slot,
  value: { bytes: Uint8Array.of(3), checksum: 0x4b0bbe37 },
});

/** Copies the files as they would be if the process were killed now. */
function copyAsIfKilled(directory: string): string {
  const image = createTempDirectory();
  for (const name of fs.readdirSync(directory)) {
    if (!name.startsWith('lock')) {
      fs.copyFileSync(path.join(directory, name), path.join(image, name));
    }
  }
  return image;
}

function modifySegment(
  directory: string,
  modify: (bytes: Buffer) => void,
  name = firstSegment,
): void {
  const file = path.join(directory, name);
  const bytes = fs.readFileSync(file);
  modify(bytes);
  fs.writeFileSync(file, bytes);
}

describe('a sync marker (S1)', () => {
  test('is written once when the log becomes idle', async () => {
    // Until then, corruption in the last group looks like a torn write.
    const directory = createTempDirectory();
    const { log, fireTimers, ticks } = await openWithManualTimers(directory);
    await append(log, [vote(1)]);
    const before = copyAsIfKilled(directory);
    fireTimers();
    await append(log, []);
    const after = copyAsIfKilled(directory);
    // Only the end marker's second copy is still due.
    await new Promise(setImmediate);
    fireTimers();
    await new Promise(setImmediate);
    expect(ticks.size).toBe(0);
    for (const image of [before, after]) {
      modifySegment(image, (bytes) => bytes.fill(9, blockBytes + 64, 2 * blockBytes));
    }
    expect((await openAndRecover(before)).records).toEqual([]);
    await expect(openFileLog(after)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
    await log.close();
  });

  test('cannot be forged by a value, without the salt of the segment', async () => {
    const directory = createTempDirectory();
    const { log } = await openWithManualTimers(directory);
    await append(log, [vote(1, 1, 3 * blockBytes)]);
    /** Tears the vote's write, and leaves a marker in what remains of the value. */
    const tearAndForge = (saltOf: (header: SegmentHeader) => number): string => {
      const image = copyAsIfKilled(directory);
      modifySegment(image, (bytes) => {
        const header = readSegmentHeader(bytes) as SegmentHeader;
        const [memory, offset] = [byteViewOf(bytes), 3 * blockBytes];
        const fields = { number: 9, syncedSegment: 1, syncedOffset: offset, offset };
        const rest = { firstSlot: 1, oldestNeededSegment: 1, isCarryOver: false };
        bytes.fill(0, blockBytes, offset);
        encodeWriteGroup(memory, offset, buildWriteGroup([]), { ...fields, ...rest });
        sealWriteGroup(memory, offset, 64, checksumSeedOf({ ...header, salt: saltOf(header) }));
      });
      return image;
    };
    const [forged, genuine] = [tearAndForge(() => 0), tearAndForge(({ salt }) => salt)];
    expect((await openAndRecover(forged)).records).toEqual([]);
    await expect(openFileLog(genuine)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
    await log.close();
  });

  test('can be written during a replay', async () => {
    // After a crash, a marker is written soon after opening, when a long replay is still running.
    const directory = createTempDirectory();
    const { log } = await openAndRecover(directory);
    await append(log, [vote(1), vote(2)]);
    await log.close();
    const identity = readIdentity(directory, createContext());
    const state = new LogState(identity.store);
    const marker = newestEndMarker(readEndMarkers(directory)) as EndMarker;
    await recoverSegments(directory, [1], identity, createFileSystem('none'), state, marker);
    const { current } = state;
    const visited: LogRecord[] = [];
    await replayRecords(state, (record) => {
      visited.push(record);
      // Simulate a marker that becomes durable after the replay has read its block.
      current.end += blockBytes;
    });
    expect(visited).toHaveLength(2);
  });

  test('is not written after a failed write, nor is anything else', async () => {
    const real = createFileSystem('none');
    let failing = false;
    let writes = 0;
    const files: FileSystem = {
      ...real,
      write(fd, bytes, position) {
        if (failing) {
          writes += 1;
          throw Object.assign(new Error('EIO'), { code: 'EIO' });
        }
        real.write(fd, bytes, position);
      },
    };
    const { log } = await openAndRecover(createTempDirectory(), smallOptions, files);
    await append(log, [vote(1)]);
    // Let preallocation finish, so that the write that fails is an append.
    await append(log, []);
    failing = true;
    const appends = range(2, 9).map((slot) => append(log, [vote(slot)]));
    for (const result of await Promise.allSettled(appends)) expect(result.status).toBe('rejected');
    const before = writes;
    failing = false;
    log.truncate(2);
    for (const _ of range(1, 3)) await append(log, [vote(10)]).catch(() => {});
    await log.close();
    expect(before).toBeLessThanOrEqual(2);
    expect(writes).toBe(before);
  });
});

describe('a carry-over group whose source segments are reclaimed', () => {
  /** The closing sync marker starts the second segment, and the first is reclaimed. */
  async function createCarriedOverLog(record: (slot: number) => LogRecord): Promise<string> {
    const directory = createTempDirectory();
    const { log } = await openAndRecover(directory);
    for (const slot of range(1, 15)) await append(log, [record(slot)]);
    log.truncate(16);
    await log.close();
    expect(fs.readdirSync(directory)).not.toContain(firstSegment);
    return directory;
  }
  const secondSegment = '0000000002.log';

  test('is confirmed as synced on close', async () => {
    // With only decided records there is no promise, so the group carries only the truncation.
    for (const record of [(slot: number) => vote(slot, 1, 100), decided]) {
      const directory = await createCarriedOverLog(record);
      modifySegment(
        directory,
        (bytes) => bytes.fill(9, blockBytes + 8, blockBytes + 16),
        secondSegment,
      );
      await expect(openFileLog(directory)).rejects.toMatchObject({
        code: 'RSL_LOG_CORRUPT',
        file: path.join(directory, secondSegment),
      });
    }
  });

  test('fails the open if it is unreadable, before anything is erased (S6)', async () => {
    const directory = await createCarriedOverLog((slot) => vote(slot, 1, 100));
    modifySegment(directory, (bytes) => bytes.fill(9, blockBytes, 4 * blockBytes), secondSegment);
    resetEndMarker(directory);
    const before = fs.readFileSync(path.join(directory, secondSegment));
    await expect(openFileLog(directory)).rejects.toMatchObject({
      code: 'RSL_LOG_CORRUPT',
      file: path.join(directory, firstSegment),
    });
    expect(fs.readFileSync(path.join(directory, secondSegment)).equals(before)).toBe(true);
  });
});

test("retains a vote's ballot as the promise after its slot is truncated (P1)", async () => {
  const directory = createTempDirectory();
  const { log } = await openAndRecover(directory);
  await append(log, [vote(1, 7), vote(2, 3)]);
  log.truncate(2);
  await append(log, [vote(3, 3)]);
  await log.close();
  const { log: reopened, records } = await openAndRecover(directory);
  const promise = { kind: 'promise', ballot: { configuration: 1, round: 7, proposer: 2 } };
  expect(records).toEqual([vote(2, 3), vote(3, 3), promise]);
  await reopened.close();
});

describe('a misdirected write (S1)', () => {
  async function createClosedLog(): Promise<string> {
    const directory = createTempDirectory();
    const { log } = await openAndRecover(directory);
    for (const slot of range(1, 3)) await append(log, [vote(slot)]);
    await log.close();
    return directory;
  }

  test('past the end of the log is ignored', async () => {
    const directory = await createClosedLog();
    const end = 5 * blockBytes;
    for (const from of range(1, 4)) {
      modifySegment(directory, (bytes) =>
        bytes.copy(bytes, end, from * blockBytes, (from + 1) * blockBytes),
      );
      const { log, records } = await openAndRecover(directory);
      expect(formatRecords(records)).toEqual(formatRecords(range(1, 3).map((slot) => vote(slot))));
      await log.close();
    }
  });

  test('over synced data is reported as corruption', async () => {
    for (const to of [1, 2]) {
      const directory = await createClosedLog();
      modifySegment(directory, (bytes) =>
        bytes.copy(bytes, to * blockBytes, 3 * blockBytes, 4 * blockBytes),
      );
      await expect(openFileLog(directory)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
    }
  });

  test('from another log is not accepted as a group', async () => {
    const [directory, other] = [await createClosedLog(), await createClosedLog()];
    const foreign = fs.readFileSync(path.join(other, firstSegment));
    resetEndMarker(directory);
    // The foreign group has the expected number and offset; only its checksum seed differs.
    modifySegment(directory, (bytes) => bytes.fill(0, 3 * blockBytes));
    modifySegment(directory, (bytes) =>
      foreign.copy(bytes, 3 * blockBytes, 3 * blockBytes, 4 * blockBytes),
    );
    const { log, records } = await openAndRecover(directory);
    expect(formatRecords(records)).toEqual(formatRecords([vote(1), vote(2)]));
    await log.close();
  });
});
