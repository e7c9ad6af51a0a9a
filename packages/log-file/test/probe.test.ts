/** Tests the writes with which an idle log checks its disk. */
import fs from 'node:fs';
import path from 'node:path';
import type { RslError } from '@rsl/core';
import type { LogStore } from '@rsl/core/protocol';
import { expect, test } from 'vitest';
import { createFileSystem, type FileSystem } from '../src/format/file-system.ts';
import { createSharedFileLog, resolveSharedOptions } from '../src/shared/shared-file-log.ts';
import {
  append,
  createManualTimers,
  createTempDirectory,
  eventually,
  formatRecords,
  openAndRecover,
  range,
  smallOptions,
  vote,
} from './fixture.ts';
import { recoverGroup } from './shared/fixture.ts';

const blockBytes = 4096;

const probe = (log: LogStore, mayReuseWrite = false) =>
  new Promise<RslError | undefined>((resolve) => log.probe?.(resolve, mayReuseWrite));

/** A file system that counts its writes. With `code` set, a write leaves garbage and fails. */
function createDisk() {
  const real = createFileSystem('durable');
  const disk = { writeCount: 0, code: undefined as string | undefined };
  const write: FileSystem['write'] = (fd, bytes, position) => {
    disk.writeCount += 1;
    if (disk.code === undefined) return real.write(fd, bytes, position);
    real.write(fd, new Uint8Array(512).fill(0xa5), position);
    throw Object.assign(new Error(disk.code), { code: disk.code });
  };
  return Object.assign(disk, { files: { ...real, write } });
}

async function openLog() {
  const directory = createTempDirectory();
  const disk = createDisk();
  const { log } = await openAndRecover(
    directory,
    smallOptions,
    disk.files,
    createManualTimers().context,
  );
  await eventually(() => fs.readdirSync(directory).some((name) => name.startsWith('spare')));
  return { directory, disk, log };
}

const readSegments = (directory: string): string[] =>
  fs
    .readdirSync(directory)
    .filter((name) => name.endsWith('.log'))
    .map((name) => fs.readFileSync(path.join(directory, name), 'base64'));

// One block holds the header, and each append takes one more, so the segment is exactly full once.
test('a probe writes once and changes no segment, however full the segment is', async () => {
  const { directory, disk, log } = await openLog();
  const votes = range(1, 20).map((slot) => vote(slot));
  let wasFull = false;
  for (const record of votes) {
    await append(log, [record]);
    const segments = readSegments(directory);
    const lastBlock = Buffer.from(segments.at(-1) ?? '', 'base64').subarray(-blockBytes);
    wasFull ||= lastBlock.some((byte) => byte !== 0);
    const { writeCount } = disk;
    expect(await probe(log)).toBeUndefined();
    expect(disk.writeCount).toBe(writeCount + 1);
    expect(readSegments(directory)).toEqual(segments);
  }
  expect(wasFull).toBe(true);
  await log.close();
  const reopened = await openAndRecover(directory);
  expect(formatRecords(reopened.records)).toEqual(formatRecords(votes));
  await reopened.log.close();
});

test.each([1, 15])('a torn probe after %i appends stops the log and loses nothing', async (n) => {
  const { directory, disk, log } = await openLog();
  const votes = range(1, n).map((slot) => vote(slot));
  for (const record of votes) await append(log, [record]);
  disk.code = 'EIO';
  const error = await probe(log);
  expect(error).toMatchObject({ code: 'RSL_STORAGE_FAILED' });
  await expect(append(log, [vote(n + 1)])).rejects.toBe(error);
  await log.close();
  const reopened = await openAndRecover(directory);
  expect(formatRecords(reopened.records)).toEqual(formatRecords(votes));
  expect(reopened.log.info().lostTail).toBeUndefined();
  await reopened.log.close();
});

test.each([1, 15])('the log survives a lack of space for a probe after %i appends', async (n) => {
  const { disk, log } = await openLog();
  for (const slot of range(1, n)) await append(log, [vote(slot)]);
  disk.code = 'ENOSPC';
  expect(await probe(log)).toMatchObject({ code: 'RSL_STORAGE_FULL' });
  disk.code = undefined;
  expect(await probe(log)).toBeUndefined();
  await append(log, [vote(n + 1)]);
  await log.close();
});

test('the groups of a shared log share one write for their probes', async () => {
  const directory = createTempDirectory();
  const disk = createDisk();
  let nowMs = 0;
  const clock = { ...createManualTimers().context.clock, nowMs: () => nowMs };
  const options = resolveSharedOptions(directory, smallOptions);
  const shared = createSharedFileLog(directory, options, { files: disk.files });
  const logs: LogStore[] = [];
  for (const i of range(1, 10)) logs.push((await recoverGroup(shared, `g${i}`, { clock })).log);
  await eventually(() => fs.readdirSync(directory).some((name) => name.startsWith('spare')));
  nowMs += 2_000;
  const { writeCount } = disk;
  for (const log of logs) {
    expect(await probe(log, /* mayReuseWrite */ true)).toBeUndefined();
    nowMs += 100;
  }
  expect(disk.writeCount).toBe(writeCount + 1);
  // A probe that needs new evidence writes, and its outcome also answers a probe made meanwhile.
  const [first, second] = logs as [LogStore, LogStore];
  disk.code = 'ENOSPC';
  const fresh = probe(first);
  await Promise.resolve();
  const outcomes = await Promise.all([fresh, probe(second, /* mayReuseWrite */ true)]);
  expect(outcomes.map((error) => error?.code)).toEqual(['RSL_STORAGE_FULL', 'RSL_STORAGE_FULL']);
  disk.code = undefined;
  await Promise.all(logs.map((log) => log.close()));
});

test('each retry of a rotation that lacks a file descriptor counts as progress', async () => {
  const real = createFileSystem('durable');
  let failuresLeft = 0;
  const steps: (number | undefined)[] = [];
  const open: FileSystem['open'] = (file, ...rest) => {
    if (failuresLeft === 0 || !file.endsWith('.log')) return real.open(file, ...rest);
    failuresLeft -= 1;
    steps.push(log.ioProgress?.().steps);
    throw Object.assign(new Error('EMFILE'), { code: 'EMFILE' });
  };
  const { log } = await openAndRecover(createTempDirectory(), smallOptions, { ...real, open });
  failuresLeft = 4;
  for (const slot of range(1, 20)) await append(log, [vote(slot)]);
  expect(new Set(steps).size).toBe(4);
  await log.close();
});
