/** Checks that creating and deleting groups returns memory and disk use to their starting level. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { expect, onTestFinished } from 'vitest';
import type { ChurnOptions, ChurnResult } from './churning-process.ts';

const program = fileURLToPath(new URL('churning-process.ts', import.meta.url));
/** Covers V8's type feedback, and tables that have a fixed limit. One node takes about 170 KB. */
const heapGrowthBytesMax = 8 * 1024 * 1024;

export async function runChurnScenario(groupCount: number, segmentBytes: number): Promise<void> {
  const places = await TestGroup.create(3);
  const members = places.members(1, 2, 3);
  const hosts = [1, 2, 3].map((id) => ({ id, members, dataDir: places.dataDir(id) }));
  const options = JSON.stringify({ hosts, groupCount, segmentBytes } satisfies ChurnOptions);
  const flags = [...process.execArgv, '--expose-gc'];
  const running = promisify(execFile)(process.execPath, [...flags, program, options]);
  onTestFinished(() => void running.child.kill('SIGKILL'));
  // The program itself waits until the disk, descriptors and timers are back at their level.
  const { after, before, during } = JSON.parse((await running).stdout) as ChurnResult;
  expect(during.liveObjects).toBe(6 * groupCount);
  expect(during.diskBytes).toBeGreaterThan(before.diskBytes);
  expect(after.liveObjects).toBe(0);
  expect(after.diskBytes).toBeLessThanOrEqual(before.diskBytes);
  expect(after.heapBytes - before.heapBytes).toBeLessThan(heapGrowthBytesMax);
}
