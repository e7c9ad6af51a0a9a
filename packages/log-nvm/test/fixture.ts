/** What the tests of this package share: files, and addons that fail. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { byteViewOf } from '@rsl/storage';
import { afterAll } from 'vitest';
import { retainedBytesMax } from '../src/retained-area.ts';
import { layout } from '../src/layout.ts';
import type { NativeLog } from '../src/native-log.ts';
import { isSlotRecord, recordBytesOf, readRecordHeader } from '../src/record.ts';

export * from './records.ts';

const folders: string[] = [];

afterAll(() => {
  for (const folder of folders) fs.rmSync(folder, { recursive: true, force: true });
});

/** In a folder of its own on a file system in memory, if there is one; gone after the tests. */
export function createTempFilePath(): string {
  const root = fs.existsSync('/dev/shm') ? '/dev/shm' : os.tmpdir();
  const folder = fs.mkdtempSync(path.join(root, 'rsl-nvm-'));
  folders.push(folder);
  return path.join(folder, 'log');
}

/** Where the ring begins in the file. */
export const ringAt = layout.retainedAt + 2 * retainedBytesMax;

/** Where the first value of a slot is in the file, if the ring has not begun anew. */
export function findValueOffset(file: string, slot: number): number {
  const memory = byteViewOf(fs.readFileSync(file));
  for (let at = ringAt; ; ) {
    const stored = readRecordHeader(memory, at);
    if (isSlotRecord(stored) && stored.slot === slot) return at + layout.lineBytes;
    at += recordBytesOf(stored.length);
  }
}

/** Rot: one bit of the byte at `at`. */
export function flipBit(file: string, at: number): void {
  const fd = fs.openSync(file, 'r+');
  const byte = Buffer.alloc(1);
  fs.readSync(fd, byte, 0, 1, at);
  fs.writeSync(fd, Uint8Array.of((byte[0] as number) ^ 4), 0, 1, at);
  fs.closeSync(fd);
}

/** The same log with another way to commit. Its other methods want the object that they are of. */
export const withCommit = (native: NativeLog, commit: NativeLog['commit']): NativeLog =>
  new Proxy(native, {
    get(target, name) {
      if (name === 'commit') return commit;
      const member: unknown = Reflect.get(target, name, target);
      return typeof member === 'function' ? member.bind(target) : member;
    },
  });
