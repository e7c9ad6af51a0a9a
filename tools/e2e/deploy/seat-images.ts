/** Copies examples/seat-reservation out of the repository, and builds two releases of it. */
import assert from 'node:assert/strict';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { copyExample, packTarballs, smallPackages } from '../../repo/packages/tarballs.ts';
import type { Images } from './image.ts';
import { run } from './programs.ts';

export const seatProjectIn = (directory: string): string => join(directory, 'seats');

/** Builds `seats:1`, and then `seats:2`, whose `book` turns email addresses into lower case. */
export async function buildSeatImages(images: Images, directory: string): Promise<void> {
  const cwd = seatProjectIn(directory);
  copyExample('seat-reservation', cwd);
  for (const tarball of packTarballs(directory, [], smallPackages).values()) {
    renameSync(tarball, join(cwd, basename(tarball)));
  }
  await run(['sh', '-c', 'npm install --no-audit --no-fund ./*.tgz'], { cwd });
  // As with Docker, the second build reuses the layer with the dependencies.
  await images.build('seats:1', '--layers', cwd);
  editFile(join(cwd, 'booking.ts'), /^ {4}book\(.*\n/m, '$&email = email.toLowerCase();\n');
  await images.build('seats:2', '--layers', cwd);
}

export function editFile(path: string, pattern: RegExp, replacement: string): void {
  const text = readFileSync(path, 'utf8');
  assert.match(text, pattern);
  writeFileSync(path, text.replace(pattern, replacement));
}
