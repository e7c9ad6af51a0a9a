/** What Redis clients keep is charged to the memory budget, and is returned when they leave. */
import type { RedisClient } from '@rsl/fixtures/server/redis-client.ts';
import { textOf } from '@rsl/fixtures/server/resp-reader.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ServerUnderTest } from '../../server-under-test.ts';

const poll = <T>(read: () => T) => expect.poll(read, { interval: 2, timeout: 15_000 });
const names = (count: number): string[] => Array.from({ length: count }, (_, i) => `${i}`);
const refusal = /^RSL_OVERLOADED .*clientBytesMax = 2000000/;

async function start(clientBytesMax = 2_000_000): Promise<ServerUnderTest> {
  const server = await ServerUnderTest.start({ clientBytesMax });
  onTestFinished(() => server.close());
  return server;
}

type Keep = (client: RedisClient) => Promise<unknown>;

/** Each case has commands that keep memory, and one more that would keep too much. */
const cases: readonly [string, Keep, string[]][] = [
  [
    'a transaction',
    (client) => client.pipeline(['MULTI'], ['SET', 'a', 'x'.repeat(100_000)]),
    ['SET', 'b', 'x'.repeat(800_000)],
  ],
  ['watched keys', (client) => client.call('WATCH', ...names(500)), ['WATCH', ...names(5_000)]],
  [
    'subscriptions',
    (client) => client.pipeline(...names(150).map((name) => ['SUBSCRIBE', name])),
    ['SUBSCRIBE', ...names(1_000)],
  ],
  [
    'sent scripts',
    (client) => client.call('EVAL', `--${'x'.repeat(100_000)}`, 0),
    ['XREAD', 'BLOCK', '0', 'STREAMS', ...names(2_000), ...names(2_000)],
  ],
];

test.each(cases)('the memory of %s is limited, and is returned', async (_, keep, excess) => {
  const server = await start();
  const client = await server.client();
  await keep(client);
  await poll(() => server.heldBytes).toBeGreaterThan(100_000);
  expect(textOf(await client.call(...excess))).toMatch(refusal);
  expect(await (await server.client()).call('SET', 'k', 1)).toBe('OK');
  client.close();
  await poll(() => [server.server.counters.connections, server.heldBytes]).toEqual([1, 0]);
});

test('a transaction for which there is no memory has no effect', async () => {
  const client = await (await start()).client();
  const large = ['SET', 'b', 'x'.repeat(800_000)];
  const replies = await client.pipeline(['MULTI'], ['SET', 'a', 1], large, ['EXEC'], ['DBSIZE']);
  expect(replies.slice(3).map(textOf)).toEqual([expect.stringMatching(/^EXECABORT/), '0']);
});

test('many connections cannot reserve all memory', async () => {
  const server = await start();
  const replies = [];
  for (let i = 0; i < 15; i++)
    replies.push(textOf(await (await server.client()).call('WATCH', ...names(500))));
  expect([replies[0], replies.at(-1)]).toEqual(['OK', expect.stringMatching(refusal)]);
  expect(await (await server.client()).call('SET', 'k', 1)).toBe('OK');
});

test('a connection for which there is no memory is refused, but an operator gets in', async () => {
  const server = await ServerUnderTest.start({ clientBytesMax: 100_000, surplusMsMax: 60_000 });
  onTestFinished(() => server.close());
  let reply = 'PONG';
  for (let i = 0; i < 12 && reply === 'PONG'; i++)
    reply = textOf(await (await server.client()).call('PING'));
  expect(reply).toMatch(/^ERR max number of clients reached: .*clientBytesMax = 100000/);
  expect(await (await server.client()).call('CLIENT', 'LIST')).toContain('id=1 ');
});

test('a closed connection is charged until its write ends, and its reads end at once', async () => {
  const server = await start();
  const barrier = vi.spyOn(server.replica, 'barrier');
  server.replica.pause();
  for (const [i, line] of ['GET a', 'XREAD BLOCK 0 STREAMS a 0', 'SET a 1'].entries()) {
    const client = await server.client();
    client.send(`${line}\r\n`);
    await poll(() => server.replica.calls.length).toBe(i + 1);
    client.socket.resetAndDestroy();
  }
  const heldBytes = /* the connection */ 8_192 + /* the write */ 512;
  await poll(() => [server.server.counters.connections, server.heldBytes]).toEqual([0, heldBytes]);
  expect(barrier.mock.calls.map(([, options]) => options?.signal?.aborted)).toEqual([true, true]);
  server.replica.resume();
  await poll(() => server.heldBytes).toBe(0);
});

test('a reply that is larger than the budget is delivered', async () => {
  const client = await (await start()).client();
  await client.call('SETRANGE', 'a', 11_999_999, 'x');
  const replies = await client.pipeline(['GET', 'a'], ['GETDEL', 'a']);
  expect(replies.map((reply) => textOf(reply).length)).toEqual([12_000_000, 12_000_000]);
});

test('one subscriber cannot take all that the memory limit leaves for channels', async () => {
  const server = await start(2 ** 29);
  server.replica.memoryBytesMax = 2 ** 20;
  const [greedy, other] = [await server.client(), await server.client()];
  await other.call('SET', 'k', 1);
  const replies = await greedy.pipeline(...names(300).map((name) => ['SUBSCRIBE', name]));
  expect(textOf(replies.at(-1))).toMatch(/^ERR too many channels .* --max-memory/);
  const { keyspace } = server.machine;
  expect(keyspace.totalBytes).toBeGreaterThan(60_000);
  expect(await other.call('SUBSCRIBE', 'other')).toEqual(['subscribe', 'other', 1]);
  for (const client of [greedy, other]) client.close();
  await poll(() => keyspace.totalBytes).toBe(keyspace.usedBytes);
});

test('the connections of a user share the source of a script', async () => {
  const server = await start();
  const clients = await Promise.all(names(4).map(() => server.client()));
  for (const client of clients) await client.call('EVAL', `--${'x'.repeat(100_000)}`, 0);
  await poll(() => server.heldBytes).toBeLessThan(200_000);
  clients[0]?.close();
  await poll(() => server.server.counters.connections).toBe(3);
  expect(server.heldBytes).toBeGreaterThan(100_000);
});

test('the server commands of a transaction are charged, and stop at a close', async () => {
  const server = await start(8_000_000);
  const clients = await Promise.all(names(20).map(() => server.client()));
  server.replica.pause();
  // A write gives each transaction its result at once, and they then take turns in lockstep.
  const transaction = `MULTI\r\nSET a 1\r\n${'COMMAND\r\n'.repeat(32)}EXEC\r\n`;
  for (const [i, client] of clients.entries()) {
    client.send(transaction);
    await poll(() => server.replica.calls.length).toBe(i + 1);
  }
  expect(server.heldBytes).toBeGreaterThan(20 * 32 * 1_024);
  const { requests } = server.workShare;
  vi.spyOn(requests, 'mustWait', 'get').mockReturnValue(true);
  const turn = vi.spyOn(requests, 'turn').mockResolvedValue();
  server.replica.resume();
  await poll(() => server.server.counters.connections).toBeLessThan(20);
  expect(turn.mock.calls.length).toBeLessThan(20 * 32);
  for (const client of clients) client.close();
  await poll(() => [server.server.counters.connections, server.heldBytes]).toEqual([0, 0]);
});

test('a transaction with a server command may have a reply that exceeds the budget', async () => {
  const client = await (await start()).client();
  await client.call('SETRANGE', 'a', 3_999_999, 'x');
  const replies = await client.pipeline(['MULTI'], ['GETDEL', 'a'], ['CLIENT', 'ID'], ['EXEC']);
  expect(textOf((replies[3] as string[])[0])).toHaveLength(4_000_000);
});

test("the writes of a user's closed connections stop those of its open ones", async () => {
  const server = await start();
  const [open, ...others] = await Promise.all(names(4).map(() => server.client()));
  await Promise.all([open, ...others].map(async (client) => client?.call('PING')));
  server.replica.pause();
  for (const [i, client] of others.entries()) {
    client.call('SET', 'a', 'x'.repeat(400_000)).catch(() => {});
    await poll(() => server.replica.calls.length).toBe(i + 1);
    client.socket.resetAndDestroy();
    await poll(() => server.server.counters.connections).toBe(3 - i);
  }
  expect(textOf(await open?.call('SET', 'b', 1))).toMatch(refusal);
  server.replica.resume();
  await poll(() => server.heldBytes).toBe(0);
  expect(await open?.call('SET', 'b', 1)).toBe('OK');
});

test('reports a maxmemory of 0 until the group has a limit', async () => {
  const server = await start();
  server.replica.memoryBytesMax = Number.MAX_SAFE_INTEGER;
  const client = await server.client();
  expect(await client.call('CONFIG', 'GET', 'maxmemory')).toEqual(['maxmemory', '0']);
  expect(await client.call('INFO', 'memory')).toContain('maxmemory:0\r');
});
