/** Draining, which a server does after it is removed from the group. */
import { RedisClient } from '@rsl/fixtures/server/redis-client.ts';
import { expect, test } from 'vitest';
import { ServerUnderTest } from './server-under-test.ts';

test('a draining server answers pending commands and refuses new connections', async () => {
  const server = await ServerUnderTest.start();
  const [first, second] = [await server.client(), await server.client()];
  expect(await second.call('SET', 'a', '1')).toBe('OK');
  server.replica.pause();
  first.send('incr n\r\n');
  while (!server.replica.calls.includes('propose') || server.replica.calls.length < 2) {
    await new Promise((resolve) => setImmediate(resolve));
  }
  server.server.drain(50);
  await expect(RedisClient.connect(server.port)).rejects.toThrow('ECONNREFUSED');
  server.replica.resume();
  // The command in flight is answered before its connection closes.
  expect(await first.reply()).toBe(1);
  await Promise.all([first.waitForClose(), second.waitForClose()]);
  await server.close();
});
