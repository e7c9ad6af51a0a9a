/** Checks how a connection shields its client from stopped and throttled scripts. */
import { RslError } from '@rsl/core';
import type { FakeReplica } from '@rsl/fixtures/server/fake-replica.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { sha1Of } from '../../../src/lua/lua-engine.ts';
import { overloaded } from '../../../src/state/error-messages.ts';
import { ServerUnderTest } from '../../server-under-test.ts';

const source = "redis.call('incr', 'n') for i = 1, ARGV[1] do end return redis.call('get', 'n')";
const sha = sha1Of(Buffer.from(source));
const errorWith = (text: string) => ({ text: expect.stringContaining(text) });

const waitForRefusals = (replica: FakeReplica, count: number) =>
  vi.waitUntil(() => replica.recordedErrors.length > count, { timeout: 60_000 });

/** Returns a client whose script has just been stopped, so that scripts are throttled. */
async function startAndStop() {
  const server = await ServerUnderTest.start();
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
  await waitForRefusals(replica, 1);
  replica.advanceTime(1_000);
  expect((await replies).flat().at(-1)).toBe('1');
});

test('a pipeline beyond the budget is slowed down, and runs once and in order', async () => {
  const server = await ServerUnderTest.start();
  onTestFinished(() => server.close());
  const { replica } = server;
  const client = await server.client();
  const proposeMany = replica.proposeMany.bind(replica);
  vi.spyOn(replica, 'proposeMany').mockImplementation((commands, results) => {
    replica.timeMs += 1;
    proposeMany(commands, results);
  });
  const run = ['EVAL', source, 0, 2e5];
  const round = [run, ['INCR', 'n'], run, ['MULTI'], run, ['EXEC']];
  const replies = await client.pipeline(...Array.from({ length: 12 }, () => round).flat());
  const counts = replies.flat().map(Number).filter(Number.isInteger);
  expect(counts).toEqual(Array.from({ length: 48 }, (_, i) => i + 1));
  expect(server.machine.refusals.busy).toBeGreaterThan(0);
});

test('throttling times out neither a script nor the commands behind it', async () => {
  const { client, replica } = await startAndStop();
  const replies = client.pipeline(['EVAL', source, 0, 1e6], ['GET', 'n'], ['INCR', 'n']);
  await waitForRefusals(replica, 1);
  const now = performance.now.bind(performance);
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now() + 3_600_000);
  onTestFinished(() => clock.mockRestore());
  replica.advanceTime(1_000);
  expect(await replies).toEqual(['1', '1', 2]);
});

test('a failed retry fails only the commands that have no reply yet', async () => {
  const { client, replica } = await startAndStop();
  const replies = client.pipeline(['INCR', 'a'], ['EVAL', source, 0, 1e6], ['INCR', 'a']);
  await waitForRefusals(replica, 3);
  replica.failNext(new RslError('RSL_OUTCOME_UNKNOWN', 'the leader changed'));
  const unknown = errorWith('RSL_OUTCOME_UNKNOWN');
  expect(await replies).toEqual([1, unknown, unknown]);
  expect(await client.call('GET', 'a')).toBe('1');
});

test.each([2, 3])('a RESP%d value that looks like a refusal is not retried', async (version) => {
  const { client, replica } = await startAndStop();
  await client.call('HELLO', version);
  const lookalike = `x\r\n-${overloaded}`;
  await client.call('RPUSH', 'list', lookalike, lookalike, lookalike, 'last');
  expect(await client.call('LPOP', 'list')).toBe(lookalike);
  const nested = "return {{map = {a = {set = {b = 1}}}}, false, redis.call('lpop', 'list')}";
  const replies = client.pipeline(['EVAL', nested, 0], ['LPOP', 'list'], ['EVAL', source, 0, 1e6]);
  await waitForRefusals(replica, 2);
  replica.advanceTime(1_000);
  expect((await replies).slice(1)).toEqual([lookalike, '1']);
  expect(await client.call('LRANGE', 'list', 0, -1)).toEqual(['last']);
});
