/** Tests what a running node needs from the stored copies. */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger } from '@rsl/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { CopyFiles, type SharedCopyFiles } from './copy-files.ts';
import type { Copy } from './copy.ts';

const copy: Copy = {
  id: '0123456789abcdef',
  index: 0,
  code: 'code',
  checks: 'checks',
  map: 'map',
  needs: [],
  nodeMajor: 26,
  requests: {},
};

test('the groups of a host read a listed copy, although no descriptor is left', () => {
  const root = fs.mkdtempSync(join(tmpdir(), 'rsl-copies-'));
  onTestFinished(() => fs.rmSync(root, { recursive: true }));
  const start = (): CopyFiles[] => {
    const shared: SharedCopyFiles = new Map();
    return ['a', 'b'].map((group) => new CopyFiles(join(root, group), shared));
  };
  for (const files of start()) files.save(copy);
  const groups = start();
  for (const files of groups) expect([...files.list(silentLogger).keys()]).toEqual([copy.id]);
  groups[0]?.save(copy);

  vi.spyOn(fs, 'readFileSync').mockImplementation(() => {
    throw Object.assign(new Error('too many open files'), { code: 'EMFILE' });
  });
  expect(groups.map((files) => files.read(copy.id))).toEqual([copy, copy]);
});
