/** Shared test helpers for temporary files, corruption and failure injection. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { byteViewOf } from '@rsl/storage';
import { afterAll } from 'vitest';
import { type LockedNvmLog, lockNvmLog } from '../src/inspect.ts';
import { metadataBytesMax } from '../src/metadata-area.ts';
import { layout } from '../src/layout.ts';
import type { NativeLog } from '../src/native-log.ts';
import { isSlotRecord, recordBytesOf, readRecordHeader } from '../src/record.ts';

export * from './records.ts';

const directories: string[] = [];

afterAll(() => {
  for (const directory of directories) fs.rmSync(directory, { recursive: true, force: true });
});

const memoryFolder = fs.existsSync('/dev/shm') ? '/dev/shm' : os.tmpdir();

/** Returns a path in a new directory, by default on tmpfs. It is deleted after the tests. */
export function createTempFilePath(root = memoryFolder): string {
  const directory = fs.mkdtempSync(path.join(root, 'rsl-nvm-'));
  directories.push(directory);
  return path.join(directory, 'log');
}

/** The file offset of the ring. */
export const ringAt = layout.retainedAt + 2 * metadataBytesMax;

/** Returns the file offset of a slot's first value. The ring must not have wrapped around. */
export function findValueOffset(file: string, slot: number): number {
  const memory = byteViewOf(fs.readFileSync(file));
  for (let offset = ringAt; ;) {
    const stored = readRecordHeader(memory, offset);
    if (isSlotRecord(stored) && stored.slot === slot) return offset + layout.lineBytes;
    offset += recordBytesOf(stored.length);
  }
}

export function flipBit(file: string, offset: number): void {
  const fd = fs.openSync(file, 'r+');
  const byte = Buffer.alloc(1);
  fs.readSync(fd, byte, 0, 1, offset);
  fs.writeSync(fd, Uint8Array.of((byte[0] as number) ^ 4), 0, 1, offset);
  fs.closeSync(fd);
}

/** Replaces a native log's `commit`. Its other methods are bound, because they check `this`. */
export const withCommit = (native: NativeLog, commit: NativeLog['commit']): NativeLog =>
  new Proxy(native, {
    get(target, name) {
      if (name === 'commit') return commit;
      const member: unknown = Reflect.get(target, name, target);
      return typeof member === 'function' ? member.bind(target) : member;
    },
  });

export async function inspectLog(
  file: string,
  options?: Parameters<LockedNvmLog['inspectLog']>[0],
): ReturnType<LockedNvmLog['inspectLog']> {
  const locked = await lockNvmLog(file);
  try {
    return await locked.inspectLog(options);
  } finally {
    await locked.release();
  }
}
