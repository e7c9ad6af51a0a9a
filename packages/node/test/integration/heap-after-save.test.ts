/** A save leaves no memory behind on a real heap. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { expect, onTestFinished, test } from 'vitest';

const program = fileURLToPath(new URL('../saving-process.ts', import.meta.url));

test('a state below the limit accepts commands after a save', async () => {
  const { dataDir, members } = (await TestGroup.create()).options(1, [1]);
  const options = JSON.stringify({ id: 1, members, dataDir });
  const flags = [...process.execArgv, '--expose-gc', '--max-old-space-size=128'];
  const running = promisify(execFile)(process.execPath, [...flags, program, options]);
  onTestFinished(() => void running.child.kill('SIGKILL'));
  const { growth, saveBytes } = JSON.parse((await running).stdout);
  expect(growth).toBeLessThan(0.02);
  expect(saveBytes).toBe(0);
});
