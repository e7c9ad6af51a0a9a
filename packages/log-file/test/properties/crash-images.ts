/** Builds and modifies in-memory images of a log directory. */
import fs from 'node:fs';
import path from 'node:path';
import type { CrashFileSystem, SurvivalPredicate } from '../crash-file-system.ts';
import { createTempDirectory } from '../fixture.ts';

/** The contents of each file, by name. */
export type DiskImage = Map<string, Buffer>;

const always: SurvivalPredicate = () => true;

export function readDiskImage(directory: string): DiskImage {
  const names = fs.readdirSync(directory, { withFileTypes: true }).filter((e) => e.isFile());
  return new Map(
    names.map(({ name }) => [name, fs.readFileSync(path.join(directory, name))] as const),
  );
}

export function writeDiskImage(contents: DiskImage): string {
  const directory = createTempDirectory();
  for (const [name, bytes] of contents) fs.writeFileSync(path.join(directory, name), bytes);
  return directory;
}

/** Returns the image of a crash during `step`, and the number of groups acknowledged by then. */
export function crashImageAt(
  files: CrashFileSystem,
  step: number,
  sectorSurvives: SurvivalPredicate,
  entrySurvives: SurvivalPredicate,
): { contents: DiskImage; durable: number } {
  const directory = createTempDirectory();
  const durable = files.writeCrashImage(directory, step, sectorSurvives, entrySurvives) ?? 0;
  const contents = readDiskImage(directory);
  fs.rmSync(directory, { recursive: true });
  return { contents, durable };
}

/** The bytes of one file that a write changes. */
export interface WriteDiff {
  readonly before: DiskImage;
  readonly after: DiskImage;
  readonly name: string;
  readonly offsets: readonly number[];
}

/** Returns the changes made by the write at `step`, or undefined if there are none. */
export function writeDiffAt(files: CrashFileSystem, step: number): WriteDiff | undefined {
  const before = crashImageAt(files, step, () => false, always).contents;
  const after = crashImageAt(files, step, always, always).contents;
  for (const [name, bytes] of after) {
    const old = before.get(name) ?? Buffer.alloc(0);
    if (old.equals(bytes)) continue;
    const offsets: number[] = [];
    for (let i = 0; i < bytes.length; i += 1) if (old[i] !== bytes[i]) offsets.push(i);
    return { before, after, name, offsets };
  }
  return undefined;
}

/** Returns an image in which only the first `fraction` of the changed bytes was written. */
export function tearWrite(
  { before, after, name, offsets }: WriteDiff,
  fraction: number,
): DiskImage {
  const bytes = Buffer.from(after.get(name) ?? Buffer.alloc(0));
  const old = before.get(name) ?? Buffer.alloc(bytes.length);
  for (const offset of offsets.slice(Math.floor(offsets.length * fraction))) {
    bytes[offset] = old[offset] ?? 0;
  }
  return new Map(before).set(name, bytes);
}
