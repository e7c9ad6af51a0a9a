/** Checks how a connection shields its client from stopped and throttled scripts. */
import { expect, onTestFinished, test, vi } from 'vitest';
import type { ClientLimits } from '../../src/client-limits.ts';
import { sha1Of } from '../../src/lua/lua-engine.ts';
import { ServerUnderTest } from '../server-under-test.ts';

const source = "redis.call('incr', 'n') for i = 1, ARGV[1] do end return redis.call('get', 'n')";
const sha = sha1Of(Buffer.from(source));
const errorWith = (text: string) => ({ text: expect.stringContaining(text) });

/** Returns a client whose script has just been stopped, so that scripts are throttled. */
async function startAndStop(limits: Partial<ClientLimits> = {}) {
  const server = await ServerUnderTest.start(limits);
  onTestFinished(() => server.close());
  const client = await server.client();
  expect(await client.call('EVAL', source, 0, 1e12)).toEqual(errorWith('script stopped'));
  return { client, replica: server.replica };
}

test('a transaction can use EVALSHA for a script whose EVAL was undone', async () => {
  const { client } = await startAndStop();
  expect(await client.call('SCRIPT', 'EXISTS', sha)).toEqual([0]);
  expect(await client.call('EVALSHA', sha, 0, 1)).toEqual(errorWith('NOSCRIPT'));
  const run = ['EVALSHA', sha, 0, 1];
  expect((await client.pipeline(['MULTI'], run, run, ['EXEC'])).at(-1)).toEqual(['1', '2']);
});

test('a transaction can use EVALSHA for a script that another client has evicted', async () => {
  const server = await ServerUnderTest.start();
  onTestFinished(() => server.close());
  const [client, other] = [await server.client(), await server.client()];
  const run = ['EVALSHA', sha, 0, 1];
  await client.call('EVAL', source, 0, 1);
  await client.pipeline(['MULTI'], run);
  for (let i = 0; i < 11; i++) {
    server.replica.advanceTime(1_000);
    await other.call('EVAL', `return ${i} --${'x'.repeat(400_000)}`, 0);
  }
  expect(await other.call('SCRIPT', 'EXISTS', sha)).toEqual([0]);
  expect(await client.call('EXEC')).toEqual(['2']);
  const afterFlush = await client.pipeline(['SCRIPT', 'FLUSH'], ['MULTI'], run, ['EXEC']);
  expect(afterFlush.at(-1)).toEqual([errorWith('NOSCRIPT')]);
});

test('a transaction is discarded if the cache and the connection lack its script', async () => {
  const server = await ServerUnderTest.start();
  onTestFinished(() => server.close());
  const client = await server.client();
  await client.call('EVAL', source, 0, 1);
  for (let i = 0; i < 11; i++) {
    server.replica.advanceTime(1_000);
    await client.call('EVAL', `return ${i} --${'x'.repeat(400_000)}`, 0);
  }
  const transaction = [['MULTI'], ['INCR', 'n'], ['EVALSHA', sha, 0, 1], ['EXEC']];
  expect((await client.pipeline(...transaction)).at(-1)).toEqual(errorWith('EXECABORT'));
  expect(await client.call('GET', 'n')).toBe('1');
  await client.call('SCRIPT', 'FLUSH');
  expect((await client.pipeline(...transaction)).at(-1)).toEqual([2, errorWith('NOSCRIPT')]);
});

test.each(['script', 'transaction'])('a throttled %s is retried, and runs once', async (kind) => {
  const { client, replica } = await startAndStop();
  const run = ['EVAL', source, 0, 1e6];
  const replies = client.pipeline(...(kind === 'script' ? [run] : [['MULTI'], run, ['EXEC']]));
  await vi.waitUntil(() => replica.recordedErrors.length > 1, { timeout: 60_000 });
  replica.advanceTime(1_000);
  expect((await replies).flat().at(-1)).toBe('1');
});

test('a script that stays throttled fails with a retryable error', async () => {
  const { client } = await startAndStop({ timeoutMs: 2_000 });
  expect(await client.call('EVAL', source, 0, 1e6)).toEqual(errorWith('RSL_OVERLOADED'));
  expect(await client.call('GET', 'n')).toBeNull();
});
