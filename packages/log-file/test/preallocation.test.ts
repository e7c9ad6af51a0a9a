// The next segment is on the medium before the log has it: that is no room lost, and none won (S5).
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

/** It has room for 3.5 segments, and says what the files in `directory` leave of that. */
function mediumOf(directory: string): void {
  const real = fs.statfsSync(directory);
  const sizeOf = (name: string): number => fs.statSync(path.join(directory, name)).size;
  const answer = (): fs.StatsFs => {
    const usedBytes = fs.readdirSync(directory).reduce((sum, name) => sum + sizeOf(name), 0);
    return Object.assign(real, { bsize: 1, bavail: 3.5 * segmentBytes - usedBytes });
  };
  vi.spyOn(fs, 'statfsSync').mockImplementation(answer);
  vi.spyOn(fs.promises, 'statfs').mockImplementation(async () => answer());
  onTestFinished(() => void vi.restoreAllMocks());
}

/** A log whose next segment has so many bytes, and gets no more. */
async function preparing(writtenBytes: number) {
  const directory = createTempDirectory();
  mediumOf(directory);
  const files = createFileSystem('none');
  const writer = new InlineWriter(files, (run) => void setImmediate(run));
  const run = writer.run.bind(writer);
  let draft: string | undefined;
  writer.run = (task, finished) => {
    if (task.kind === 'prepare') draft = task.draft;
    else run(task, finished);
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
  /** By the next answer of the medium, after others have taken so much of it. */
  const lostBytes = async (takenBytes: number): Promise<number> => {
    fs.writeFileSync(draft as string, Buffer.alloc(writtenBytes, 1));
    fs.writeFileSync(path.join(directory, 'other'), new Uint8Array(takenBytes));
    const asked = vi.mocked(fs.promises.statfs).mockClear();
    // One question at a time, and the first may be older than these files.
    await eventually(() => {
      nowMs += 1_000;
      log.info();
      return asked.mock.calls.length >= 3;
    });
    return before - log.info().bytesFree;
  };
  return lostBytes;
}

test.each([0, 48 * KiB, segmentBytes])(
  'with %i bytes of the next segment written, only what others take is lost',
  async (writtenBytes) => {
    const lostBytes = await preparing(writtenBytes);
    expect(await lostBytes(0)).toBe(0);
    expect(await lostBytes(segmentBytes)).toBe(segmentBytes);
  },
);
