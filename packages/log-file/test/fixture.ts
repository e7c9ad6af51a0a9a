/** What the tests of this package share: directories and openings. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import type { LogRecord, PortContext } from '@rsl/core/protocol';
import { afterAll, vi } from 'vitest';
import { FileLogStore } from '../src/file-log-store.ts';
import type { FileSystem } from '../src/format/file-system.ts';
import { resolveOptions, type FileLogOptions } from '../src/options.ts';
import type { Writer } from '../src/write/writer.ts';
import { createContext, recoverRecords, testClock } from './records.ts';

export * from './records.ts';

const directories: string[] = [];

afterAll(() => {
  for (const directory of directories) fs.rmSync(directory, { recursive: true, force: true });
});

/** Empty, on a file system in memory where there is one, and gone when the tests are over. */
export const createTempDirectory = (): string =>
  directoryIn(fs.existsSync('/dev/shm') ? '/dev/shm' : os.tmpdir());

/** The same where there is most likely a disk: memory does not care for alignment. */
export const createDirectoryOnDisk = (): string => directoryIn(os.tmpdir());

function directoryIn(root: string): string {
  const directory = fs.mkdtempSync(path.join(root, 'rsl-log-'));
  directories.push(directory);
  return directory;
}

export const KiB = 1024;
export const MiB = 1024 * KiB;

export const smallOptions: FileLogOptions = {
  sync: 'inline',
  segmentBytes: 64 * KiB,
  writeBytesMax: 64 * KiB,
};

export function openFileLog(
  directory: string,
  options: FileLogOptions = smallOptions,
  files?: FileSystem,
  context: PortContext = createContext(),
  writer?: Writer,
): Promise<FileLogStore> {
  return FileLogStore.open(directory, resolveOptions(directory, options), context, {
    files,
    writer,
  });
}

export interface RecoveredLog {
  readonly log: FileLogStore;
  readonly records: LogRecord[];
}

export async function openAndRecover(
  ...given: Parameters<typeof openFileLog>
): Promise<RecoveredLog> {
  const log = await openFileLog(...given);
  return { log, records: await recoverRecords(log) };
}

/** A context whose monotonic time a test sets. */
export const contextWithClock = (nowMs: () => number): PortContext =>
  createContext({ clock: { ...testClock, nowMs } });

/** A context whose timers a test lets go off. */
export function createManualTimers() {
  const ticks = new Set<() => void>();
  const everyMs = (_: number, tick: () => void) => {
    ticks.add(tick);
    return () => void ticks.delete(tick);
  };
  const context = createContext({ clock: { ...testClock, everyMs } });
  return { context, ticks, fireTimers: () => [...ticks].forEach((tick) => tick()) };
}

/** The deadline only detects a hang. */
export const eventually = (isSo: () => boolean): Promise<boolean> =>
  vi.waitUntil(isSo, { interval: 1, timeout: 20_000 });
