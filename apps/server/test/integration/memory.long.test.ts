/** Compares the counted memory with the real heap, and fills the heaps of real servers. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { respError } from '@rsl/fixtures/server/resp-reader.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ServerGroup } from '../server-group.ts';

const text = (i: number, length: number): string => String(i).padStart(length, '0');

test('the counted memory covers the heap of every shape of data', async () => {
  const program = fileURLToPath(new URL('../heap-process.ts', import.meta.url));
  // Otherwise V8 would add and drop compiled code between two measurements.
  const flags = ['--expose-gc', '--single-threaded', '--no-flush-bytecode'];
  const args = [...process.execArgv, ...flags, program];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  const results = JSON.parse(stdout) as { shape: string; usedBytes: number; realBytes: number }[];
  expect(results).toHaveLength(18);
  for (const { shape, usedBytes, realBytes } of results) {
    expect.soft(usedBytes, shape).toBeGreaterThanOrEqual(realBytes);
    expect.soft(usedBytes, shape).toBeLessThan(4 * realBytes);
  }
});

test('a group refuses writes before the smallest heap is full, until a delete', async () => {
  const group = await ServerGroup.create([1, 2]);
  onTestFinished(() => group.destroy());
  const members = ['--members', group.formatMembers(1, 2)];
  group.start(1, ...members, '--max-memory', '100mb');
  vi.stubEnv('NODE_OPTIONS', '--max-old-space-size=96');
  const small = group.start(2, ...members);
  vi.unstubAllEnvs();
  await group.server(1).createGroup();
  const client = await group.connect(1);
  const maxMemory = (): Promise<unknown> => client.call('CONFIG', 'GET', 'maxmemory');
  await expect.poll(maxMemory, { timeout: 30_000 }).toEqual(['maxmemory', String(17 * 2 ** 20)]);
  let reply: unknown = 'OK';
  for (let i = 0; i < 300 && reply === 'OK'; i++) {
    reply = await client.call('SET', i, text(i, 400_000));
  }
  expect(reply).toEqual(respError("OOM command not allowed when used memory > 'maxmemory'."));
  expect(await small.waitForEvent('out-of-memory')).toMatchObject({ limitedBy: [2] });
  const other = await group.connect(2);
  expect(await other.pipeline(['DEL', 0, 1], ['SET', 'a', 1])).toEqual([2, 'OK']);
});
