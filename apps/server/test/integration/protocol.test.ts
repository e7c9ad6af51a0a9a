/** Connection behaviour over a real socket: pipelining, read levels, transactions and closing. */
import { OverloadedError, RslError } from '@rsl/core';
import type { RedisClient } from '@rsl/fixtures/server/redis-client.ts';
import { respError } from '@rsl/fixtures/server/resp-reader.ts';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ServerUnderTest } from '../server-under-test.ts';

let server: ServerUnderTest;
let client: RedisClient;

beforeEach(async () => {
  server = await ServerUnderTest.start();
  client = await server.client();
});

afterEach(() => server.close());

test('answers a pipeline in order, and each read sees only the writes before it', async () => {
  expect(
    await client.pipeline(
      ['SET', 'a', 1],
      ['GET', 'a'],
      ['PING'],
      ['INCR', 'a'],
      ['INCR', 'a'],
      ['NOSUCH'],
      ['GET', 'a'],
      ['GET', 'a'],
      ['SET', 'a', 'x'],
      ['ECHO', 'hi'],
    ),
  ).toEqual([
    'OK',
    '1',
    'PONG',
    2,
    3,
    respError("ERR unknown command 'NOSUCH', with args beginning with: "),
    '3',
    '3',
    'OK',
    'hi',
  ]);
  // Consecutive writes share a proposal, and consecutive reads share a barrier.
  expect(server.replica.calls).toEqual([
    'propose',
    'linearizable',
    'propose',
    'linearizable',
    'propose',
  ]);
});

test('batches the commands that arrive while a proposal is in flight', async () => {
  server.replica.pause();
  client.send('set a 1\r\n');
  await expect.poll(() => server.replica.calls.length).toBe(1);
  for (let i = 0; i < 20; i++) client.send('incr a\r\n');
  await expect.poll(() => server.server.counters.commands).toBe(21);
  server.replica.resume();
  expect(await client.replies(21)).toEqual(['OK', ...Array.from({ length: 20 }, (_, i) => i + 2)]);
  expect(server.replica.calls).toEqual(['propose', 'propose']);
});

test('READONLY selects local reads, and READWRITE restores linearizable reads', async () => {
  expect(await client.pipeline(['READONLY'], ['GET', 'a'], ['READWRITE'], ['GET', 'a'])).toEqual([
    'OK',
    null,
    'OK',
    null,
  ]);
  expect(server.replica.calls).toEqual(['local', 'linearizable']);
});

test('CLIENT RSL-READ sets the consistency level of reads', async () => {
  const { calls } = server.replica;
  expect(
    await client.pipeline(
      ['CLIENT', 'RSL-READ', 'LOCAL'],
      ['GET', 'a'],
      ['CLIENT', 'RSL-READ', 'at-least', 7],
      ['GET', 'a'],
      ['GET', 'b'],
      ['TTL', 'a'],
      ['CLIENT', 'rsl-read', 'Linearizable'],
      ['GET', 'a'],
      ['CLIENT', 'RSL-READ', 'AT-LEAST'],
      ['GET', 'a'],
      ['READWRITE'],
      ['GET', 'a'],
    ),
  ).toEqual(['OK', null, 'OK', null, null, -2, 'OK', null, 'OK', null, 'OK', null]);
  // Consecutive reads at the same level share one barrier.
  const levels = ['local', { atLeast: 7 }, 'linearizable', { atLeast: 0 }, 'linearizable'];
  expect(calls).toEqual(levels);
});

test('CLIENT RSL-READ rejects an invalid level and retains the current one', async () => {
  const { calls } = server.replica;
  const syntaxError = respError('ERR syntax error');
  const rangeError = respError('ERR value is not an integer or out of range');
  expect(
    await client.pipeline(
      ['CLIENT', 'RSL-READ', 'EVENTUAL'],
      ['CLIENT', 'RSL-READ', 'LOCAL', 7],
      ['CLIENT', 'RSL-READ', 'AT-LEAST', -1],
      ['CLIENT', 'RSL-READ', 'AT-LEAST', '9007199254740992'],
      ['CLIENT', 'RSL-READ', 'AT-LEAST', 'x'],
      ['CLIENT', 'RSL-READ'],
      ['CLIENT', 'RSL-READ', 'AT-LEAST', 1, 2],
      ['GET', 'a'],
    ),
  ).toEqual([
    syntaxError,
    syntaxError,
    rangeError,
    rangeError,
    rangeError,
    respError("ERR wrong number of arguments for 'client|rsl-read' command"),
    respError("ERR wrong number of arguments for 'client|rsl-read' command"),
    null,
  ]);
  expect(calls).toEqual(['linearizable']);
});

test('RSL.SLOT is answered in order, and reflects the commands before it', async () => {
  server.replica.pause();
  client.send('SET a 1\r\nRSL.SLOT\r\nPING\r\n');
  await expect.poll(() => server.replica.calls.length).toBe(1);
  server.replica.resume();
  expect(await client.replies(3)).toEqual(['OK', 1, 'PONG']);
  expect(await client.pipeline(['SET', 'a', 2], ['RSL.SLOT'])).toEqual(['OK', 2]);
  expect(await client.pipeline(['MULTI'], ['RSL.SLOT'], ['DISCARD'])).toEqual([
    'OK',
    respError('ERR Command not allowed inside a transaction'),
    'OK',
  ]);
});

test('TTL goes through the log, because it depends on replicated time', async () => {
  await client.call('SET', 'a', 1, 'EX', 100);
  server.replica.timeMs += 30_000;
  expect(await client.call('TTL', 'a')).toBe(70);
});

test('MULTI and EXEC', async () => {
  expect(
    await client.pipeline(
      ['MULTI'],
      ['SET', 'a', 1],
      ['INCR', 'a'],
      ['LPUSH', 'a', 1],
      ['PING'],
      ['EXEC'],
      ['GET', 'a'],
    ),
  ).toEqual([
    'OK',
    'QUEUED',
    'QUEUED',
    'QUEUED',
    'QUEUED',
    [
      'OK',
      2,
      respError('WRONGTYPE Operation against a key holding the wrong kind of value'),
      'PONG',
    ],
    '2',
  ]);
  expect(server.replica.calls).toEqual(['propose', 'linearizable']);
});

test('a transaction with a command that cannot be queued is not executed', async () => {
  expect(
    await client.pipeline(
      ['MULTI'],
      ['SET', 'a', 1],
      ['NOSUCH'],
      ['EXEC'],
      ['MULTI'],
      ['GET'],
      ['EXEC'],
      ['MULTI'],
      ['CONFIG', 'SET', 'notify-keyspace-events', ''],
      ['EXEC'],
      ['GET', 'a'],
      ['EXEC'],
      ['DISCARD'],
      ['MULTI'],
      ['MULTI'],
      ['WATCH', 'a'],
      ['EXEC'],
    ),
  ).toEqual([
    'OK',
    'QUEUED',
    respError("ERR unknown command 'NOSUCH', with args beginning with: "),
    respError('EXECABORT Transaction discarded because of previous errors.'),
    'OK',
    respError("ERR wrong number of arguments for 'get' command"),
    respError('EXECABORT Transaction discarded because of previous errors.'),
    'OK',
    respError('ERR Command not allowed inside a transaction'),
    respError('EXECABORT Transaction discarded because of previous errors.'),
    null,
    respError('ERR EXEC without MULTI'),
    respError('ERR DISCARD without MULTI'),
    'OK',
    respError('ERR MULTI calls can not be nested'),
    respError('ERR WATCH inside MULTI is not allowed'),
    [],
  ]);
});

test('EXEC aborts if another client changed a watched key', async () => {
  const other = await server.client();
  const watchAndQueue = [
    ['WATCH', 'a', 'b'],
    ['GET', 'a'],
    ['MULTI'],
    ['SET', 'a', 'mine'],
  ] as const;

  await client.pipeline(...watchAndQueue);
  await other.call('SET', 'b', 'theirs');
  expect(await client.call('EXEC')).toBeNull();
  expect(await client.call('GET', 'a')).toBeNull();

  await client.pipeline(...watchAndQueue);
  expect(await client.call('EXEC')).toEqual(['OK']);

  // UNWATCH clears the watched keys, as EXEC and DISCARD do.
  await client.call('WATCH', 'a');
  await client.call('UNWATCH');
  await other.call('SET', 'a', 'theirs');
  expect(await client.pipeline(['MULTI'], ['GET', 'a'], ['EXEC'])).toEqual([
    'OK',
    'QUEUED',
    ['theirs'],
  ]);
});

test('the expiry of a watched key counts as a change', async () => {
  await client.call('SET', 'a', 1, 'PX', 100);
  await client.pipeline(['WATCH', 'a'], ['MULTI'], ['SET', 'a', 2]);
  server.replica.advanceTime(100);
  expect(await client.call('EXEC')).toBeNull();
});

test('EXEC fails after a failed WATCH, because changes cannot be detected', async () => {
  server.replica.failNext(new RslError('RSL_NOT_LEADER', 'no leader'));
  expect(await client.pipeline(['WATCH', 'a'], ['MULTI'], ['SET', 'a', 1], ['EXEC'])).toEqual([
    respError('RSL_NOT_LEADER no leader'),
    'OK',
    'QUEUED',
    respError('EXECABORT Transaction discarded because a WATCH before it failed'),
  ]);
});

test('a replica error becomes the reply to every affected command', async () => {
  server.replica.failNext(new RslError('RSL_OUTCOME_UNKNOWN', 'leadership was lost'));
  expect(await client.pipeline(['SET', 'a', 1], ['SET', 'b', 1], ['GET', 'a'])).toEqual([
    respError('RSL_OUTCOME_UNKNOWN leadership was lost'),
    respError('RSL_OUTCOME_UNKNOWN leadership was lost'),
    null,
  ]);
  server.replica.failNext(new OverloadedError('pendingBytesMax', 'the queue is full'));
  expect(await client.call('SET', 'a', 1)).toEqual(respError('RSL_OVERLOADED the queue is full'));
  expect(await client.call('SET', 'a', 1)).toBe('OK');
});

test('HELLO 3 switches later replies to RESP3', async () => {
  const [, before, hello, after, missing, info] = await client.pipeline(
    ['HSET', 'h', 'a', 1],
    ['HGETALL', 'h'],
    ['HELLO', 3, 'SETNAME', 'me'],
    ['HGETALL', 'h'],
    ['GET', 'none'],
    ['CLIENT', 'INFO'],
  );
  expect(before).toEqual(['a', '1']);
  expect(hello).toBeInstanceOf(Map);
  expect(hello).toEqual(expect.objectContaining({ size: 7 }));
  expect(after).toEqual(new Map([['a', '1']]));
  expect(missing).toBeNull();
  expect(info).toMatch(/ name=me .* resp=3 /);
  expect(await client.call('HELLO', 4)).toEqual(respError('NOPROTO unsupported protocol version'));
});

test('answers the introspection commands that clients and benchmarks send', async () => {
  expect(await client.call('CONFIG', 'GET', 'save')).toEqual(['save', '']);
  expect(await client.call('CONFIG', 'GET', 'tcp-keepalive')).toEqual(['tcp-keepalive', '60']);
  expect(await client.call('CONFIG', 'GET', 'append*')).toEqual([
    'appendfsync',
    'always',
    'appendonly',
    'yes',
  ]);
  expect(await client.call('INFO')).toMatch(/loading:0\r\n/);
  expect(await client.call('INFO', 'rsl')).toMatch(/^# Rsl\r\nrsl_group:fake\r\n/);
  expect(await client.call('ROLE')).toEqual(['master', expect.any(Number), []]);
  expect(await client.call('COMMAND', 'COUNT')).toBeGreaterThan(50);
  expect(await client.call('COMMAND', 'INFO', 'get', 'nosuch')).toEqual([
    ['get', 2, ['readonly', 'fast'], 1, 1, 1, ['@string'], [], [], []],
    null,
  ]);
  expect(await client.call('COMMAND', 'GETKEYS', 'MSET', 'a', 1, 'b', 2)).toEqual(['a', 'b']);
  expect(await client.call('COMMAND', 'DOCS', 'get')).toEqual(['get', expect.any(Array)]);
  expect(await client.call('CLIENT', 'SETINFO', 'LIB-NAME', 'x y')).toEqual(
    respError('ERR lib-name cannot contain spaces, newlines or special characters.'),
  );
  expect(await client.call('CLIENT', 'ID')).toBe(1);
  expect(await client.call('SELECT', 1)).toEqual(respError('ERR DB index is out of range'));
  expect(await client.call('INFO', 'rsl')).toMatch(/rsl_group:fake\r.*rsl_state:leader\r/s);
});

test('QUIT closes the connection after all earlier commands are answered', async () => {
  expect(await client.pipeline(['SET', 'a', 1], ['QUIT'])).toEqual(['OK', 'OK']);
  await client.waitForClose();
});

test('a client that half-closes its connection still gets its replies', async () => {
  const count = 5_000;
  client.socket.end(Buffer.from('incr a\r\nget a\r\n'.repeat(count)));
  const replies = await client.replies(2 * count);
  expect(replies.at(-1)).toBe(String(count));
  await client.waitForClose();
});

test('a closing server answers pending commands and refuses new connections', async () => {
  server.replica.pause();
  client.send('set a 1\r\n');
  await expect.poll(() => server.replica.calls.length).toBe(1);
  const closed = server.server.close(60_000);
  server.replica.resume();
  expect(await client.reply()).toBe('OK');
  await client.waitForClose();
  await closed;
  await expect(server.client()).rejects.toThrow('ECONNREFUSED');
});

test('a command that is too large for the group fails alone', async () => {
  const error = new RslError('RSL_COMMAND_TOO_LARGE', 'a command of 100000 bytes is too large');
  server.replica.failNext(error);
  expect(await client.pipeline(['SET', 'a', 'x'.repeat(100_000)], ['INCR', 'a'])).toEqual([
    respError(`RSL_COMMAND_TOO_LARGE ${error.message}`),
    1,
  ]);
});
