import fs from 'node:fs';
import path from 'node:path';
import type { CrashFileSystem, SurvivalPredicate } from '../crash-file-system.ts';
import { createTempDirectory } from '../fixture.ts';

/** What is on a medium, by name. */
export type DiskImage = Map<string, Buffer>;

const all: SurvivalPredicate = () => true;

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

/** What a crash during step `at` leaves, and how many groups had been said to be durable. */
export function crashImageAt(
  files: CrashFileSystem,
  at: number,
  survives: SurvivalPredicate,
  names: SurvivalPredicate,
): { contents: DiskImage; durable: number } {
  const directory = createTempDirectory();
  const durable = files.writeCrashImage(directory, at, survives, names) ?? 0;
  const contents = readDiskImage(directory);
  fs.rmSync(directory, { recursive: true });
  return { contents, durable };
}

/** The bytes that differ between an image and the next. */
export interface WriteDiff {
  readonly before: DiskImage;
  readonly after: DiskImage;
  readonly name: string;
  readonly offsets: readonly number[];
}

/** What the write of step `at` changes, if it changes anything. */
export function writeDiffAt(files: CrashFileSystem, at: number): WriteDiff | undefined {
  const before = crashImageAt(files, at, () => false, all).contents;
  const after = crashImageAt(files, at, all, all).contents;
  for (const [name, bytes] of after) {
    const old = before.get(name) ?? Buffer.alloc(0);
    if (old.equals(bytes)) continue;
    const offsets: number[] = [];
    for (let i = 0; i < bytes.length; i += 1) if (old[i] !== bytes[i]) offsets.push(i);
    return { before, after, name, offsets };
  }
  return undefined;
}

/** The write is there up to a byte in its middle, and nothing behind that. */
export function tearWrite({ before, after, name, offsets }: WriteDiff, part: number): DiskImage {
  const bytes = Buffer.from(after.get(name) ?? Buffer.alloc(0));
  const old = before.get(name) ?? Buffer.alloc(bytes.length);
  for (const offset of offsets.slice(Math.floor(offsets.length * part))) {
    bytes[offset] = old[offset] ?? 0;
  }
  return new Map(before).set(name, bytes);
}
