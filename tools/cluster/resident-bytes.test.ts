import { spawnSync } from 'node:child_process';
import { expect, test, vi } from 'vitest';
import { readResidentBytes } from './resident-bytes.ts';

test('measures a process on a system without /proc', ({ skip }) => {
  skip(spawnSync('ps', ['-p', `${process.pid}`]).status !== 0, 'needs ps');
  vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin');
  const ratio = readResidentBytes(process.pid) / process.memoryUsage.rss();
  expect(ratio).toBeGreaterThan(0.1);
  expect(ratio).toBeLessThan(10);
});
