/** Shared test helpers that create temporary directories and open logs. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { withInternalOptions } from '@rsl/core/internal';
import type { LogRecord, OpenContext } from '@rsl/core/protocol';
import { createContext, recoverRecords, testClock } from '@rsl/fixtures/log-file/records.ts';
import { afterAll, vi } from 'vitest';
import { FileLogStore } from '../src/file-log-store.ts';
import { identityFile, parseIdentity } from '../src/format/directory.ts';
import { createFileSystem, type FileSystem } from '../src/format/file-system.ts';
import { createEndMarkers } from '../src/write/end-marker-writer.ts';
import { resolveOptions, type FileLogOptions, type ResolvedOptions } from '../src/options.ts';
import type { Writer } from '../src/write/writer.ts';

export * from '@rsl/fixtures/log-file/records.ts';

const directories: string[] = [];

afterAll(() => {
  for (const directory of directories) fs.rmSync(directory, { recursive: true, force: true });
});

/** Creates an empty directory, on tmpfs if available. It is deleted after the file's tests. */
export function createTempDirectory(): string {
  const root = fs.existsSync('/dev/shm') ? '/dev/shm' : os.tmpdir();
  const directory = fs.mkdtempSync(path.join(root, 'rsl-log-'));
  directories.push(directory);
  return directory;
}

export const KiB = 1024;
export const MiB = 1024 * KiB;

export const smallOptions: FileLogOptions = withInternalOptions({
  segmentBytes: 64 * KiB,
  writeBytesMax: 64 * KiB,
});

/** A thread is slow to start, so a log writes on the calling thread unless it sets `sync`. */
export const filesFor = ({ sync }: FileLogOptions): FileSystem | undefined =>
  sync === undefined ? createFileSystem('durable') : undefined;

/** The options with which `openFileLog` uses each kind of writer. */
export const writers = { inline: {}, thread: { sync: 'thread' } } as const;

export function openFileLog(
  directory: string,
  options: Partial<ResolvedOptions> = smallOptions,
  files = filesFor(options),
  context: OpenContext = createContext(),
  writer?: Writer,
): Promise<FileLogStore> {
  return FileLogStore.open(
    directory,
    resolveOptions(directory, withInternalOptions(options)),
    context,
    {
      files,
      writer,
    },
  );
}

export interface RecoveredLog {
  readonly log: FileLogStore;
  readonly records: LogRecord[];
}

export async function openAndRecover(
  ...args: Parameters<typeof openFileLog>
): Promise<RecoveredLog> {
  const log = await openFileLog(...args);
  return { log, records: await recoverRecords(log) };
}

/** Makes a closed log look as if it had crashed before its end marker was ever updated. */
export function resetEndMarker(directory: string): void {
  const identity = parseIdentity(fs.readFileSync(identityFile(directory), 'utf8'));
  if (identity === undefined) throw new Error(`${directory} has no valid identity file`);
  createEndMarkers(directory, identity.store, createFileSystem('none'));
}

/** Returns a context whose monotonic time the test controls. */
export const contextWithClock = (nowMs: () => number): OpenContext =>
  createContext({ clock: { ...testClock, nowMs } });

/** Creates a context whose timers fire only when the test calls `fireTimers`. */
export function createManualTimers() {
  const ticks = new Set<() => void>();
  const everyMs = (_: number, tick: () => void) => {
    ticks.add(tick);
    return () => void ticks.delete(tick);
  };
  const context = createContext({ clock: { ...testClock, everyMs } });
  return { context, ticks, fireTimers: () => [...ticks].forEach((tick) => tick()) };
}

/** Waits until `condition` holds. The timeout only guards against a hang. */
export const eventually = (condition: () => boolean): Promise<boolean> =>
  vi.waitUntil(condition, { interval: 1, timeout: 20_000 });
