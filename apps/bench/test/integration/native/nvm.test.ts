import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, test } from 'vitest';
import type { WorkloadSummary } from '../../../src/summary.ts';
import { runBenchForJson, quickRunFlags } from '../program.ts';

/** Three logs of half a GiB each. */
const directory = existsSync('/dev/shm') ? '/dev/shm' : tmpdir();

test('a log on persistent memory, in a directory that is taken for it', async () => {
  const given = ['--log', `nvm:${directory}`, '--assume-pmem', '--in-flight', '64'];
  const summary = (await runBenchForJson(
    ...quickRunFlags,
    '--runs',
    '1',
    ...given,
  )) as WorkloadSummary;
  expect(summary.workload.store).toBe('nvm');
  expect(summary.errors).toBe(0);
  expect(summary.commandsPerSecond).toBeGreaterThan(0);
}, 120_000);
