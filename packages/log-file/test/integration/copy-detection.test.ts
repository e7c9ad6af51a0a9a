/** Tests that a log detects when its files were copied or restored from a backup. */
import fs from 'node:fs';
import path from 'node:path';
import { describe, expect, test } from 'vitest';
import { compareFileIds, statFileId } from '@rsl/storage';
import { headerWithFileId } from '../../src/format/header-file-id.ts';
import { blockBytes } from '../../src/format/record.ts';
import { CrashFileSystem } from '../crash-file-system.ts';
import {
  append,
  openAndRecover,
  range,
  formatRecords,
  smallOptions,
  createTempDirectory,
  vote,
} from '../fixture.ts';

/** Creates a closed log with several segments and returns its directory. */
async function createClosedLog(): Promise<string> {
  const directory = createTempDirectory();
  const { log } = await openAndRecover(directory);
  for (const slot of range(1, 20)) await append(log, [vote(slot, 1, 9_000)]);
  await log.close();
  return directory;
}

const listSegments = (directory: string) =>
  fs.readdirSync(directory).filter((name) => name.endsWith('.log'));

async function readCopyStatus(directory: string, moved = false): Promise<string> {
  const { log, records } = await openAndRecover(directory, { ...smallOptions, moved });
  expect(formatRecords(records)).toEqual(
    formatRecords(range(1, 20).map((slot) => vote(slot, 1, 9_000))),
  );
  const { copyStatus } = log.info();
  await log.close();
  return copyStatus;
}

function copyDirectory(directory: string): string {
  const copy = createTempDirectory();
  for (const name of fs.readdirSync(directory)) {
    if (name.startsWith('lock')) continue;
    fs.copyFileSync(path.join(directory, name), path.join(copy, name));
  }
  return copy;
}

/** Overwrites the origin in a segment's header, as if it had been written to a different file. */
function changeOrigin(file: string, overrides: Partial<ReturnType<typeof statFileId>>): void {
  const fd = fs.openSync(file, 'r+');
  const block = new Uint8Array(blockBytes);
  fs.readSync(fd, block, 0, blockBytes, 0);
  fs.writeSync(fd, headerWithFileId(block, { ...statFileId(fd), ...overrides }), 0, blockBytes, 0);
  fs.closeSync(fd);
}

describe('copy detection (S2a)', () => {
  test('does not report recycled segments or a renamed directory as a copy', async () => {
    const directory = createTempDirectory();
    for (const round of range(0, 3)) {
      const { log } = await openAndRecover(directory);
      expect(log.info().copyStatus).toBe('original');
      for (const slot of range(1, 40)) {
        await append(log, [vote(round * 40 + slot, 1, 9_000)]);
        log.truncate(round * 40 + slot);
      }
      await log.close();
    }
    const newPath = path.join(createTempDirectory(), 'renamed');
    fs.renameSync(directory, newPath);
    const { log } = await openAndRecover(newPath);
    expect(log.info().copyStatus).toBe('original');
    await log.close();
  });

  test('reports a copy on every open', async () => {
    const directory = await createClosedLog();
    const copy = copyDirectory(directory);
    expect(await readCopyStatus(copy)).toBe('copied');
    expect(await readCopyStatus(copy)).toBe('copied');
    expect(await readCopyStatus(directory)).toBe('original');
  });

  test('reports a single segment that was restored from a backup', async () => {
    for (const i of [0, 1]) {
      const directory = await createClosedLog();
      const file = path.join(directory, listSegments(directory)[i] as string);
      const backup = path.join(createTempDirectory(), 'backup');
      fs.copyFileSync(file, backup);
      fs.copyFileSync(backup, `${file}.new`);
      fs.renameSync(`${file}.new`, file);
      expect(await readCopyStatus(directory)).toBe('copied');
    }
  });

  test('distinguishes a changed device number from copied files', async () => {
    const directory = await createClosedLog();
    for (const name of listSegments(directory)) {
      changeOrigin(path.join(directory, name), { device: 987_654n });
    }
    expect(await readCopyStatus(directory)).toBe('device-changed');
    changeOrigin(path.join(directory, '0000000001.log'), { inode: 987_654n });
    expect(await readCopyStatus(directory)).toBe('copied');
  });

  test('detects a reused inode by its birth time', () => {
    const origin = { device: 1n, inode: 2n, birthNs: 3n };
    expect(compareFileIds(origin, origin)).toBe('original');
    expect(compareFileIds(origin, { ...origin, birthNs: 4n })).toBe('copied');
    // Zero means that the file system does not report the field, which is not evidence of a copy.
    expect(compareFileIds(origin, { ...origin, birthNs: 0n })).toBe('original');
    expect(compareFileIds({ ...origin, birthNs: 0n }, origin)).toBe('original');
    expect(compareFileIds({ device: 0n, inode: 0n, birthNs: 0n }, origin)).toBe('original');
  });

  test('accepts a copy for good after one open with moved: true', async () => {
    const copy = copyDirectory(await createClosedLog());
    expect(await readCopyStatus(copy, true)).toBe('original');
    expect(await readCopyStatus(copy)).toBe('original');
    expect(await readCopyStatus(copyDirectory(copy))).toBe('copied');
  });

  test('opens after a crash at any step of recording a move', async () => {
    const copy = copyDirectory(await createClosedLog());
    const files = new CrashFileSystem(copy);
    const { log } = await openAndRecover(copy, { ...smallOptions, moved: true }, files);
    await log.close();
    for (let step = 0; step <= files.steps.length; step++) {
      for (const survives of [(i: number) => i === 0, (i: number) => i > 0, () => true]) {
        const image = createTempDirectory();
        files.writeCrashImage(image, step, survives, () => true);
        expect(await readCopyStatus(image, true)).toBe('original');
        fs.rmSync(image, { recursive: true });
      }
    }
  });

  test('stops reporting a copy once the store is renewed', async () => {
    const copy = copyDirectory(await createClosedLog());
    const { log } = await openAndRecover(copy);
    expect(log.info().copyStatus).toBe('copied');
    await log.changeStoreId();
    expect(log.info().copyStatus).toBe('original');
    await append(log, [vote(50)]);
    await log.close();
    const reopened = await openAndRecover(copy);
    expect(reopened.log.info().copyStatus).toBe('original');
    await reopened.log.close();
    // A copy of the renewed store is detected.
    const { log: secondCopy } = await openAndRecover(copyDirectory(copy));
    expect(secondCopy.info().copyStatus).toBe('copied');
    await secondCopy.close();
  });
});
