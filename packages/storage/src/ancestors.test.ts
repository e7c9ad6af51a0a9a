/** Tests which directories must be synced to make a directory durable. */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ancestorsOf } from './ancestors.ts';

test('the ancestors of a symbolic link and of its target are each listed once', () => {
  const root = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'rsl-ancestors-')));
  onTestFinished(() => fs.rmSync(root, { recursive: true }));
  const [links, volume] = [join(root, 'links'), join(root, 'volume')];
  for (const dir of [links, join(volume, 'data')]) fs.mkdirSync(dir, { recursive: true });
  fs.symlinkSync(join(volume, 'data'), join(links, 'data'), 'junction');
  const expected = [links, volume, root, ...ancestorsOf(root)];
  expect(ancestorsOf(join(links, 'data')).toSorted()).toEqual(expected.toSorted());
});
