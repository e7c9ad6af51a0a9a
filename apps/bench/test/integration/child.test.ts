/** Tests calls to a child process, including when the child fails or dies. */
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ChildRpc } from '../../src/child.ts';
import type { FixtureFunctions } from './child-fixture.ts';

const program = fileURLToPath(new URL('child-fixture.ts', import.meta.url));
let child: ChildRpc<FixtureFunctions>;

beforeEach(() => {
  child = new ChildRpc('fixture', { program });
});
afterEach(() => child.kill());

test('pending and later calls reject when the child is killed', async () => {
  const pending = child.rpc.hang();
  expect(await child.rpc.add(1, 2)).toBe(3);
  process.kill(child.pid as number, 'SIGKILL');
  await expect(pending).rejects.toThrow(/the fixture process \(pid \d+\) exited with SIGKILL/);
  await expect(child.rpc.add(1, 2)).rejects.toThrow(/exited with SIGKILL/);
});

test('a call rejects when the child exits during it', async () => {
  await expect(child.rpc.exit(7)).rejects.toThrow(/exited with code 7/);
});

test('an RSL error keeps its code, and any other error shows its stack', async () => {
  const code = 'RSL_DEVICE_UNAVAILABLE';
  await expect(child.rpc.fail(code)).rejects.toMatchObject({ code, message: 'no device' });
  await expect(child.rpc.fail('ENOENT')).rejects.toThrow(/fixture: Error: no device\n\s+at /);
});
