/** Tests that `bytesFree` is unaffected by a segment that is still being preallocated. */
import fs from 'node:fs';
import path from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createFileSystem } from '../src/format/file-system.ts';
import { InlineWriter } from '../src/write/writer.ts';
import {
  contextWithClock,
  eventually,
  KiB,
  openFileLog,
  smallOptions,
  createTempDirectory,
} from './fixture.ts';

const segmentBytes = 64 * KiB;

/** Mocks statfs as a disk of 3.5 segments that holds only the log files in `directory`. */
function mockSmallDisk(directory: string): void {
  const real = fs.statfsSync(directory);
  const sizeOf = (name: string): number => fs.statSync(path.join(directory, name)).size;
  const currentStats = (): fs.StatsFs => {
    const names = fs.readdirSync(directory).filter((name) => !name.startsWith('end.'));
    const usedBytes = names.reduce((sum, name) => sum + sizeOf(name), 0);
    return Object.assign(real, { bsize: 1, frsize: 1, bavail: 3.5 * segmentBytes - usedBytes });
  };
  vi.spyOn(fs, 'statfsSync').mockImplementation(currentStats);
  vi.spyOn(fs.promises, 'statfs').mockImplementation(async () => currentStats());
  onTestFinished(() => void vi.restoreAllMocks());
}

/** Opens a log whose preallocation of the next segment stalls after `writtenBytes`. */
async function openWithStalledPreallocation(writtenBytes: number) {
  const directory = createTempDirectory();
  mockSmallDisk(directory);
  const files = createFileSystem('none');
  const writer = new InlineWriter(files, (run) => void setImmediate(run));
  const run = writer.run.bind(writer);
  let draft: string | undefined;
  writer.run = (task, done) => {
    if (task.kind === 'preallocate') draft = task.temp;
    else run(task, done);
  };
  let nowMs = 0;
  const context = contextWithClock(() => nowMs);
  const log = await openFileLog(
    directory,
    { ...smallOptions, segmentBytes },
    files,
    context,
    writer,
  );
  onTestFinished(() => log.close());
  await log.recover(() => {});
  await eventually(() => draft !== undefined);
  const before = log.info().bytesFree;
  expect(before).toBeGreaterThan(2 * segmentBytes);
  /** Returns how far `bytesFree` drops once another file has taken `takenBytes`. */
  const measureDrop = async (takenBytes: number): Promise<number> => {
    fs.writeFileSync(draft as string, Buffer.alloc(writtenBytes, 1));
    fs.writeFileSync(path.join(directory, 'other'), new Uint8Array(takenBytes));
    const statfs = vi.mocked(fs.promises.statfs).mockClear();
    // Polls run one at a time, and the first may have started before these files were written.
    await eventually(() => {
      nowMs += 1_000;
      log.info();
      return statfs.mock.calls.length >= 3;
    });
    return before - log.info().bytesFree;
  };
  return measureDrop;
}

test.each([0, 48 * KiB, segmentBytes])(
  'subtracts only the space of other files while %i bytes are preallocated (S5)',
  async (writtenBytes) => {
    const measureDrop = await openWithStalledPreallocation(writtenBytes);
    expect(await measureDrop(0)).toBe(0);
    expect(await measureDrop(segmentBytes)).toBe(segmentBytes);
  },
);
