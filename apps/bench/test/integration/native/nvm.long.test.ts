/** Tests the built program with the NVM log, which needs the native addon. */
import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, test } from 'vitest';
import type { WorkloadSummary } from '../../../src/summary.ts';
import { quickRunFlags, runBenchForJson } from '../program.ts';

/** Must have space for three logs of 512 MiB. */
const directory = existsSync('/dev/shm') ? '/dev/shm' : tmpdir();

test('measures NVM logs in a directory that is treated as persistent memory', async () => {
  const flags = ['--log', `nvm:${directory}`, '--assume-pmem', '--in-flight', '64', '--runs', '1'];
  const summary = (await runBenchForJson(...quickRunFlags, ...flags)) as WorkloadSummary;
  expect(summary.workload.store).toBe('nvm');
  expect(summary.errors).toBe(0);
  expect(summary.commandsPerSecond).toBeGreaterThan(0);
  expect(summary.breakdown.completeCount).toBeGreaterThan(0);
}, 120_000);
