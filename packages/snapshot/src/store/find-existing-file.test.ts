/** Tests what counts as an unused directory. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { findExistingFile } from './find-existing-file.ts';

test('the roots of new volumes are unused until they hold a file', async () => {
  const root = mkdtempSync(join(tmpdir(), 'rsl-volume-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  expect(await findExistingFile(join(root, 'missing'))).toBeUndefined();
  for (const volume of ['.', 'log', 'snapshots'])
    mkdirSync(join(root, volume, 'lost+found'), { recursive: true });
  writeFileSync(join(root, 'lost+found', '#12'), '');
  expect(await findExistingFile(root)).toBeUndefined();
  writeFileSync(join(root, 'log', 'identity'), '');
  expect(await findExistingFile(root)).toBe(join(root, 'log', 'identity'));
});
