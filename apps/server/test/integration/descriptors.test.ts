/** A server with a low limit on open files, and more idle clients than that limit. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { RedisClient } from '@rsl/fixtures/server/redis-client.ts';
import { respError } from '@rsl/fixtures/server/resp-reader.ts';
import { ServerProcess } from '@rsl/fixtures/server/server-process.ts';
import { expect, onTestFinished, test } from 'vitest';

test('turns surplus clients away, and keeps writing, saving and serving an operator', async () => {
  const data = mkdtempSync(join(tmpdir(), 'rsl-server-'));
  const limited = ['sh', '-c', 'ulimit -n 256 && exec "$@"', 'sh'];
  const args = ['--members', `1=127.0.0.1:${await freePort()}`, '--client', '127.0.0.1:0'];
  const server = new ServerProcess(limited, 'start', '--id', '1', '--data', data, ...args);
  onTestFinished(async () => {
    server.signal('SIGKILL');
    await server.exitCode;
    rmSync(data, { recursive: true });
  });
  await server.createGroup();
  const port = await server.clientPort();
  const writer = await RedisClient.connect(port);
  expect(await writer.call('SET', 'a', 1)).toBe('OK');
  const idle: RedisClient[] = [];
  while (idle.length < 300) idle.push(await RedisClient.connect(port));
  expect(await idle.at(-1)?.reply()).toEqual(respError('ERR max number of clients reached'));
  await server.waitForEvent('too-many-open-files');

  expect(await writer.call('SET', 'a', 2)).toBe('OK');
  expect(await writer.call('SAVE')).toBe('OK');
  expect(await (await RedisClient.connect(port)).call('CLIENT', 'LIST')).toContain('id=');

  for (const client of idle) client.close();
  await expect.poll(() => writer.call('INFO', 'clients')).toMatch(/connected_clients:[12]\r/);
  expect(await (await RedisClient.connect(port)).call('GET', 'a')).toBe('2');
});
