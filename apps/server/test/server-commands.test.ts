/** The commands that a server answers itself, where they cannot be compared with Redis. */
import { RslError } from '@rsl/core';
import { respError, textOf } from '@rsl/fixtures/server/resp-reader.ts';
import { expect, onTestFinished, test } from 'vitest';
import { unsupportedReasons } from '../src/server-commands/unsupported.ts';
import { ServerUnderTest } from './server-under-test.ts';

async function start() {
  const server = await ServerUnderTest.start();
  onTestFinished(() => server.close());
  return { server, client: await server.client() };
}

test('INFO in a transaction replies in its place', async () => {
  const { client } = await start();
  const queued = [['SET', 'a', 1], ['INFO', 'keyspace'], ['GET', 'a'], ['ROLE']];
  const replies = await client.pipeline(['MULTI'], ...queued, ['EXEC'], ['PING']);
  expect(replies.slice(-2)).toEqual([
    ['OK', expect.stringContaining('keys=1'), '1', expect.arrayContaining(['master'])],
    'PONG',
  ]);
});

test('a transaction of reads and server commands bypasses the log', async () => {
  const { client, server } = await start();
  const queued = [
    ['EVAL_RO', 'for i = 1, 1e6 do end return 7', 0],
    ['CLIENT', 'SETNAME', 'a'],
  ];
  const transaction = [['MULTI'], ...queued, ['GET', 'a'], ['EXEC']];
  const replies = await client.pipeline(['GET', 'a'], ...transaction, ['CLIENT', 'GETNAME']);
  expect(replies).toEqual([null, 'OK', 'QUEUED', 'QUEUED', 'QUEUED', [7, 'OK', null], 'a']);
  expect(server.replica.calls).not.toContain('propose');
});

test('the server commands of a transaction that fails do not run', async () => {
  const { client, server } = await start();
  server.replica.failNext(new RslError('RSL_NOT_LEADER', 'no quorum'));
  const setName = ['CLIENT', 'SETNAME', 'a'];
  const replies = await client.pipeline(['MULTI'], setName, ['EXEC'], ['CLIENT', 'GETNAME']);
  expect(replies.slice(2)).toEqual([respError('RSL_NOT_LEADER no quorum'), null]);
});

test('a transaction has a limited number of server commands', async () => {
  const { client } = await start();
  const queued = Array.from({ length: 257 }, () => ['CLIENT', 'ID']);
  const replies = await client.pipeline(['MULTI'], ...queued, ['EXEC']);
  expect(JSON.stringify(replies.slice(-3))).toMatch(/QUEUED.*at most 256.*EXECABORT/);
});

test('CLIENT LIST and CLIENT KILL select clients by type and ID', async () => {
  const { client, server } = await start();
  const subscriber = await server.client();
  const [ownId, otherId] = [
    await client.call('CLIENT', 'ID'),
    await subscriber.call('CLIENT', 'ID'),
  ];
  await subscriber.call('SUBSCRIBE', 'a');
  const list = async (...words: (string | number)[]) =>
    textOf(await client.call('CLIENT', 'LIST', ...words))
      .match(/(?<=^id=)\d+/gm)
      ?.map(Number);
  expect(await list('TYPE', 'normal')).toEqual([ownId]);
  expect(await list('TYPE', 'pubsub')).toEqual([otherId]);
  expect(await list('ID', Number(otherId), 99, Number(ownId))).toEqual([otherId, ownId]);
  expect(await client.call('CLIENT', 'KILL', 'TYPE', 'normal')).toBe(0);
  expect(await client.call('CLIENT', 'KILL', 'TYPE', 'pubsub', 'ID', Number(ownId))).toBe(0);
  expect(await client.call('CLIENT', 'KILL', 'LADDR', server.server.address)).toBe(1);
  await subscriber.waitForClose();
  expect(await client.call('CLIENT', 'KILL', `127.0.0.1:${client.socket.localPort}`)).toBe('OK');
  await client.waitForClose();
});

test('SENTINEL MASTERS lists each name, and marks it as down without a majority', async () => {
  const { client, server } = await start();
  const describe = async () =>
    ((await client.call('SENTINEL', 'MASTERS')) as string[][]).map((fields) => [
      fields[fields.indexOf('name') + 1],
      fields[fields.indexOf('flags') + 1],
    ]);
  expect(await describe()).toEqual([
    ['fake', 'master'],
    ['mymaster', 'master'],
  ]);
  server.replica.failNext(new RslError('RSL_NOT_LEADER', 'no quorum'));
  expect((await describe()).map(([, flags]) => flags)).toEqual(['s_down,master', 's_down,master']);
});

test('a command that only Redis has gets an error that says why', async () => {
  const { client } = await start();
  for (const [name, reason] of unsupportedReasons) {
    const expected = `ERR unknown command '${name.toUpperCase()}' in rsl-server. ${reason}`;
    expect(await client.call(name.toUpperCase(), 'a')).toEqual(respError(expected));
  }
});
