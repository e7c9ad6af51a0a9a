/** Tests the log on systems that need an explicit flush. */
import fs from 'node:fs';
import os from 'node:os';
import { basename, join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createFileSystem, runTask } from '../src/format/file-system.ts';
import { append, createTempDirectory, MiB, openAndRecover, smallOptions, vote } from './fixture.ts';

const runOn = (name: NodeJS.Platform) => vi.spyOn(os, 'platform').mockReturnValue(name);

test('fails an append whose flush fails', async () => {
  runOn('darwin');
  const { log } = await openAndRecover(createTempDirectory());
  vi.spyOn(fs, 'fdatasyncSync').mockImplementation(() => {
    throw Object.assign(new Error('flush failed'), { code: 'EIO' });
  });
  await expect(append(log, [vote(1)])).rejects.toMatchObject({ code: 'RSL_STORAGE_FAILED' });
  await log.close();
});

test('flushes its files at a start, in case a process died before its flush', async () => {
  runOn('darwin');
  const directory = createTempDirectory();
  await (await openAndRecover(directory)).log.close();
  fs.writeFileSync(join(directory, '.DS_Store'), '', { mode: 0 });
  const { open } = fs.promises;
  const flushed: string[] = [];
  vi.spyOn(fs.promises, 'open').mockImplementation(async (file, flags) => {
    const handle = await open(file, flags);
    return Object.assign(handle, { sync: async () => void flushed.push(basename(String(file))) });
  });
  await (await openAndRecover(directory)).log.close();
  expect(flushed).toEqual(expect.arrayContaining(['0000000001.log', 'end.0', 'end.1', 'identity']));
  expect(flushed).not.toContain('.DS_Store');
});

test('flushes a preallocated file every few megabytes, and at its end', () => {
  runOn('darwin');
  const directory = createTempDirectory();
  const sizes: number[] = [];
  vi.spyOn(fs, 'fdatasyncSync').mockImplementation((fd) => void sizes.push(fs.fstatSync(fd).size));
  const [temp, file] = [join(directory, 'temp'), join(directory, 'file')];
  runTask(createFileSystem('durable'), { kind: 'preallocate', temp, file, bytes: 9 * MiB });
  expect(sizes).toEqual([4 * MiB, 8 * MiB, 9 * MiB]);
});

test('refuses to open on Bun for macOS, unless it is declared unsynced', async () => {
  runOn('darwin');
  Object.defineProperty(process.versions, 'bun', { value: '1.5.0', configurable: true });
  onTestFinished(() => void Reflect.deleteProperty(process.versions, 'bun'));
  const directory = createTempDirectory();
  await expect(openAndRecover(directory)).rejects.toThrow(
    /not be durable; run the replica on Node/,
  );
  await (await openAndRecover(directory, { ...smallOptions, sync: 'none' })).log.close();
});

test('keeps running on Windows while other programs briefly open its files', async () => {
  runOn('win32');
  const { log } = await openAndRecover(createTempDirectory());
  const { openSync } = fs;
  const refused = new Set<string>();
  vi.spyOn(fs, 'openSync').mockImplementation((file, flags, mode) => {
    const name = basename(String(file));
    if (!/^(end\.|spare-|\d+\.log)/.test(name) || refused.has(name))
      return openSync(file, flags, mode);
    refused.add(name);
    throw Object.assign(new Error('the file is in use'), { code: 'EBUSY' });
  });
  for (let slot = 1; slot <= 40; slot++) await append(log, [vote(slot)]);
  await log.close();
  expect([...refused].join()).toMatch(/spare-.*\.log.*end\./);
});
