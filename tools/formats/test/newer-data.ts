/** Turns copies of the fixtures into what a later RSL version might have left behind. */
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { inspectLog } from '@rsl/log-file/inspect';
import { expect } from 'vitest';
import { listPaths } from '../archive.ts';
import { releasedCommits } from '../versions.ts';
import { copyFixture } from './open-fixtures.ts';

export const newestVersion = releasedCommits.at(-1) as string;

export function editFile(file: string, edit: (bytes: Buffer) => void): void {
  const bytes = fs.readFileSync(file);
  edit(bytes);
  fs.writeFileSync(file, bytes);
}

/** Returns the paths of the files in `directory` with this extension, oldest first. */
export const filesIn = (directory: string, extension: string): string[] =>
  listPaths(directory)
    .filter((name) => name.endsWith(extension))
    .map((name) => join(directory, name));

/** Sets `version` or `layout` in the header of a snapshot file to 2, and repairs its checksums. */
export const raiseInSnapshot = (file: string, key: 'layout' | 'version'): void =>
  editFile(file, (bytes) => {
    const json = bytes.subarray(16, 16 + bytes.readUInt32LE(8));
    json.write(json.toString('latin1').replace(`"${key}":1,`, `"${key}":2,`), 'latin1');
    bytes.writeUInt32LE(crc32(json), 12);
    bytes.writeUInt32LE(crc32(bytes.subarray(0, 4_096)), bytes.length - 8);
    bytes.writeUInt32LE(crc32(bytes.subarray(-56, -4)), bytes.length - 4);
  });

/** Copies a fixture, and adds the files that a start deletes, repairs or quarantines. */
export async function copyAfterCrash(name: string): Promise<{ folder: string; dataDir: string }> {
  const folder = copyFixture(newestVersion, name);
  const dataDir = join(folder, 'data');
  const snapshots = ['draft-1', `${'2'.padStart(16, '0')}.snapshot`].map((f) => `snapshots/${f}`);
  const nvmDraft = `log.nvm.${'0'.repeat(36)}.new`;
  for (const path of [...snapshots, 'log/draft-3', 'log/spare-9', nvmDraft]) {
    const file = join(dataDir, path);
    if (fs.existsSync(join(file, '..'))) fs.writeFileSync(file, 'left over');
  }
  const directory = join(dataDir, 'log');
  const tail = fs.existsSync(directory) ? (await inspectLog(directory)).tail : undefined;
  if (tail !== undefined) editFile(tail.file, (bytes) => bytes.write('a torn write', tail.offset));
  return { folder, dataDir };
}

/** Lists every name in `folder`, with a hash of its bytes. */
export const fingerprintOf = (folder: string): string[] =>
  listPaths(folder).map((path) => {
    const file = join(folder, path);
    const bytes = fs.statSync(file).isFile() ? fs.readFileSync(file) : '';
    return `${path} ${createHash('sha1').update(bytes).digest('hex')}`;
  });

export const refusalText = (format: string, supported = 1): RegExp =>
  new RegExp(
    `has ${format} version ${supported + 1}, but this version of RSL supports only up to ` +
      `version ${supported}; use the`,
  );

/** Expects each operation to refuse a newer `format`, and to change nothing in `folder`. */
export async function expectRefusals(
  folder: string,
  format: string,
  operations: Readonly<Record<string, () => unknown>>,
  supported = 1,
): Promise<void> {
  const before = fingerprintOf(folder);
  for (const [name, operation] of Object.entries(operations)) {
    await expect((async () => operation())(), name).rejects.toMatchObject({
      code: 'RSL_INCOMPATIBLE',
      message: expect.stringMatching(refusalText(format, supported)),
    });
  }
  expect(fingerprintOf(folder)).toEqual(before);
}
