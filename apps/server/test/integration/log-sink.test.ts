/** A `LogSink` shares stderr with other code and other processes, and must not disturb them. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';

const program = fileURLToPath(new URL('../log-sink-process.ts', import.meta.url));
const command = [process.execPath, ...process.execArgv, program];
const run = (script: string) =>
  spawnSync('sh', ['-c', script, 'sh', ...command], { encoding: 'utf8' });

test('a stderr that the application has made blocking stays so', ({ skip }) => {
  if (process.platform !== 'linux') skip('needs Linux');
  const { stderr, stdout } = run('exec "$@" blocking');
  expect([stdout, stderr]).toEqual(['unchanged\n', expect.stringMatching(/first\n$/)]);
});

test('a helper that lacked descriptors starts later', async ({ onTestFinished, skip }) => {
  if (!existsSync(`/proc/self/task/${process.pid}/children`)) skip('needs /proc with children');
  const directory = mkdtempSync(join(tmpdir(), 'rsl-stderr-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'stderr');
  expect(run(`ulimit -n 256 && exec "$@" no-descriptors 2>"${file}"`).stdout).toBe('helper\n');
  await expect.poll(() => readFileSync(file, 'utf8')).toMatch(/first\n.*second\n$/);
});
