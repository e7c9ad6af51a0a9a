/** Tests what a process without a logger or listeners prints, and how it exits. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';

const program = fileURLToPath(new URL('../default-behavior-process.ts', import.meta.url));

async function run(scenario: string) {
  const child = spawn(process.execPath, [...process.execArgv, program, scenario]);
  const output = { stdout: '', stderr: '' };
  child.stdout.on('data', (text) => (output.stdout += text));
  child.stderr.on('data', (text) => (output.stderr += text));
  if (scenario === 'closed-stderr') child.stderr.destroy();
  await once(child, 'close');
  return { code: child.exitCode, ...output };
}

test('a healthy replica prints nothing', async () => {
  expect(await run('healthy')).toEqual({ code: 0, stdout: '', stderr: '' });
});

test('an unhandled failure is printed and ends the process with code 1', async () => {
  const { code, stderr } = await run('unhandled');
  expect(stderr).toMatch(/rsl error \[group single, replica 1\]: replica failed.*injected failure/);
  expect(stderr).toContain('[cause]: Error: injected failure');
  expect(code).toBe(1);
});

test('a handled failure does not end the process', async () => {
  expect(await run('handled')).toMatchObject({ code: 0, stdout: 'RSL_STATE_MACHINE_FAILED\n' });
});

test('logging to a closed stderr does not end the process', async () => {
  expect((await run('closed-stderr')).code).toBe(0);
});
