/** Runs the tests that come with examples/seat-reservation, on this repository's packages. */
import { spawnSync } from 'node:child_process';
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { hangTimeoutMs } from '../../../cluster/deadline.ts';
import { compileSeatExample, nodeFlags } from '../seat-servers.ts';

test("the seat reservation example's own tests pass", { timeout: hangTimeoutMs }, () => {
  const folder = compileSeatExample();
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const cwd = join(folder, 'dist');
  const files = readdirSync(cwd).filter((name) => name.endsWith('.test.js'));
  const args = [...nodeFlags, '--test', '--test-reporter=tap', ...files];
  // `npm run check -- examples` simulates all seeds.
  const env = { ...process.env, RSL_SEEDS: '1' };
  const options = { cwd, env, encoding: 'utf8', timeout: hangTimeoutMs } as const;
  const { status, stderr, stdout } = spawnSync(process.execPath, args, options);
  expect(status, stdout + stderr).toBe(0);
  expect(stdout).toMatch(/^# pass [1-9]/m);
});
