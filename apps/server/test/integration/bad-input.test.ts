/** Malformed input, slow clients and resource limits must not affect other clients. */
import type { RedisClient } from '@rsl/fixtures/server/redis-client.ts';
import { encodeRequest } from '@rsl/fixtures/server/redis-client.ts';
import { respError } from '@rsl/fixtures/server/resp-reader.ts';
import { afterEach, expect, test } from 'vitest';
import { ServerUnderTest, type TestLimits } from '../server-under-test.ts';

let server: ServerUnderTest | undefined;

afterEach(() => server?.close());

async function startAndConnect(limits: TestLimits = {}): Promise<RedisClient> {
  server = await ServerUnderTest.start(limits);
  return await server.client();
}

/** Asserts that a new client is served normally and that no input remains buffered. */
async function expectServing(): Promise<void> {
  const client = await server?.client();
  expect(await client?.call('SET', 'still', 'here')).toBe('OK');
  await expect.poll(() => server?.heldBytes).toBe(0);
  client?.close();
}

test('replies to invalid RESP with one error, after earlier replies, and closes', async () => {
  const client = await startAndConnect();
  client.send(Buffer.concat([encodeRequest('SET', 'a', 1), encodeRequest('GET', 'a')]));
  client.send('*1\r\n!garbage\r\nPING\r\n');
  expect(await client.replies(4)).toEqual([
    'OK',
    '1',
    respError("ERR Protocol error: expected '$', got '!'"),
    undefined,
  ]);
  await expectServing();
});

const tooLarge = respError('ERR a command may have at most 10000 bytes');
const aborted = respError('EXECABORT Transaction discarded because of previous errors.');

test('rejects an oversized command at once, skips it, and keeps the connection', async () => {
  const client = await startAndConnect({ commandBytesMax: 10_000 });
  client.send('SET a 1\r\n*3\r\n$3\r\nSET\r\n$1\r\na\r\n$210000\r\n');
  expect(await client.replies(2)).toEqual(['OK', tooLarge]);
  client.send(`${'DEL a\r\n'.repeat(30_000)}\r\n`);
  expect(await client.call('GET', 'a')).toBe('1');
  await expectServing();
});

test('an oversized command aborts its transaction, and so does an oversized WATCH', async () => {
  const client = await startAndConnect({ commandBytesMax: 10_000 });
  const [long, write] = ['x'.repeat(20_000), ['SET', 'a', 1]];
  const replies = await client.pipeline(['MULTI'], write, ['SET', 'b', long], write, ['EXEC']);
  expect(replies).toEqual(['OK', 'QUEUED', tooLarge, 'QUEUED', aborted]);
  for (const keys of [[long], new Array<string>(1_000).fill('a')]) {
    expect((await client.pipeline(['WATCH', ...keys], ['MULTI'], write, ['EXEC'])).at(-1)).toEqual(
      respError('EXECABORT Transaction discarded because a WATCH before it failed'),
    );
  }
  expect(await client.pipeline(['MULTI'], ['DBSIZE'], ['EXEC'])).toEqual(['OK', 'QUEUED', [0]]);
});

test('limits the size of a transaction, including its watched keys', async () => {
  const client = await startAndConnect({ commandBytesMax: 10_000 });
  const value = 'x'.repeat(4_000);
  const write = ['SET', 'a', value];
  expect(await client.pipeline(['WATCH', value], ['MULTI'], write, write, ['EXEC'])).toEqual([
    'OK',
    'OK',
    'QUEUED',
    respError('ERR a transaction may have at most 10000 bytes, including its watched keys'),
    aborted,
  ]);
});

test('rejects a connection above the connection limit with an error', async () => {
  const client = await startAndConnect({ connectionsMax: 1, surplusMsMax: 10 });
  expect(await client.call('PING')).toBe('PONG');
  const second = await server?.client();
  expect(await second?.reply()).toEqual(respError('ERR max number of clients reached'));
  await second?.waitForClose();
  expect(await client.call('PING')).toBe('PONG');
  client.close();
  await expect.poll(() => server?.server.counters.connections).toBe(0);
  await expectServing();
});

test('closes a connection that stalls in the middle of a command', async () => {
  const client = await startAndConnect({ stallMs: 150 });
  const idle = await server?.client();
  client.send('*3\r\n$3\r\nSET\r\n$1\r\na\r\n$5\r\nhe');
  await client.waitForClose();
  // An idle connection stays open.
  expect(await idle?.call('PING')).toBe('PONG');
  expect(server?.server.counters.closedByServer).toBe(1);
  await expectServing();
});

test('does not treat a client that is waiting for the replica as stalled', async () => {
  const client = await startAndConnect({ stallMs: 60 });
  server?.replica.pause();
  client.send('set a 1\r\n');
  const stalled = await server?.client();
  stalled?.send('half');
  await stalled?.waitForClose();
  server?.replica.resume();
  expect(await client.reply()).toBe('OK');
});

test('pauses and eventually closes a client that never reads its replies', async () => {
  const client = await startAndConnect({ stallMs: 300, outputPauseBytes: 64 * 1024 });
  await client.call('SET', 'a', 'x'.repeat(100_000));
  client.socket.pause();
  const request = encodeRequest('GET', 'a');
  client.send(Buffer.concat(new Array<Buffer>(5_000).fill(request)));
  await expect.poll(() => server?.server.counters.commands).toBeGreaterThan(10);
  await expect.poll(() => server?.server.counters.closedByServer).toBe(1);
  client.close();
  await expectServing();
});

test('delivers every reply to a client that reads slowly', async () => {
  const client = await startAndConnect({ outputPauseBytes: 64 * 1024 });
  const value = 'x'.repeat(100_000);
  await client.call('SET', 'a', value);
  client.send(Buffer.concat(new Array<Buffer>(200).fill(encodeRequest('GET', 'a'))));
  client.send('incr n\r\n'.repeat(100));
  const replies = await client.replies(300);
  expect(replies.slice(0, 200).every((reply) => reply === value)).toBe(true);
  expect(replies.at(-1)).toBe(100);
});

test('stops reading from a client that has too many pending commands', async () => {
  const client = await startAndConnect({ pendingCommandsMax: 100 });
  server?.replica.pause();
  client.send('incr a\r\n'.repeat(10_000));
  await expect.poll(() => server?.server.counters.commands).toBe(100);
  server?.replica.resume();
  expect((await client.replies(10_000)).at(-1)).toBe(10_000);
});

test('a reply that is too large becomes an error, but not after a write', async () => {
  const client = await startAndConnect({ outputBytesMax: 100_000 });
  for (let i = 0; i < 30; i++) await client.call('RPUSH', 'l', 'x'.repeat(10_000));
  const error = respError(expect.stringMatching(/at most 100000 bytes \(--max-output-bytes\)/));
  const lengths = [6, 9, 11, 30].map((count) => ['LRANGE', 'l', -count, -1]);
  expect(await client.pipeline(...lengths, ['ECHO', 'x'.repeat(200_000)], ['PING'])).toEqual([
    expect.objectContaining({ length: 6 }),
    expect.objectContaining({ length: 9 }),
    error,
    error,
    error,
    'PONG',
  ]);
  const other = await server?.client();
  await other?.pipeline(['MULTI'], ['LRANGE', 'l', 0, -1], ['SET', 'after', 1]);
  expect(await other?.call('EXEC')).toEqual([Array(30).fill('x'.repeat(10_000)), 'OK']);
});

test('closes the oldest stalled client if all connections together hold too much', async () => {
  const first = await startAndConnect({ clientBytesMax: 500_000 });
  const partialCommand = `*2\r\n$4\r\nECHO\r\n$200000\r\n${'x'.repeat(180_000)}`;
  first.send(partialCommand);
  await expect.poll(() => server?.heldBytes).toBeGreaterThan(180_000);
  const second = await server?.client();
  second?.send(partialCommand);
  expect(await first.reply()).toMatchObject({
    text: expect.stringMatching(/^RSL_OVERLOADED .*clientBytesMax = 500000/),
  });
  await first.waitForClose();
  second?.send(`${'x'.repeat(20_000)}\r\n`);
  expect(await second?.reply()).toHaveLength(200_000);
  await expectServing();
});

test('executes nothing from an HTTP request, such as a browser would send', async () => {
  const client = await startAndConnect();
  client.send('POST / HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\nSET a 1\r\n');
  await client.waitForClose();
  expect(server?.machine.keyspace.size).toBe(0);
  await expectServing();
});

test('releases everything when a connection is reset with commands in flight', async () => {
  const client = await startAndConnect();
  server?.replica.pause();
  client.send('watch a\r\nmulti\r\nset a 1\r\nexec\r\nset b 2\r\nget b\r\n*3\r\n$3\r\nSE');
  await expect.poll(() => server?.server.counters.commands).toBe(6);
  client.socket.resetAndDestroy();
  await expect.poll(() => server?.server.counters.connections).toBe(0);
  server?.replica.resume();
  await expectServing();
});
