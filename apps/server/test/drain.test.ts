import { expect, test } from 'vitest';
import { RedisClient } from './redis-client.ts';
import { ServerUnderTest } from './server-under-test.ts';

test('a server that leaves answers whom it has, and takes nobody new', async () => {
  const under = await ServerUnderTest.start();
  const [first, second] = [await under.client(), await under.client()];
  expect(await second.call('SET', 'a', '1')).toBe('OK');
  under.replica.pause();
  first.send('incr n\r\n');
  while (!under.replica.calls.includes('propose') || under.replica.calls.length < 2) {
    await new Promise((resolve) => setImmediate(resolve));
  }
  under.server.drain(50);
  await expect(RedisClient.connect(under.port)).rejects.toThrow('ECONNREFUSED');
  under.replica.resume();
  // What was in flight is answered before its connection ends.
  expect(await first.reply()).toBe(1);
  await Promise.all([first.waitForClose(), second.waitForClose()]);
  await under.close();
});
