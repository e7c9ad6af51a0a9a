/** Blocking commands on one server, with a replica whose progress the tests control. */
import { Readable } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { RslError } from '@rsl/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { encodeClaim } from '../../src/blocking/claims.ts';
import type { ClientLimits } from '../../src/client-limits.ts';
import { bundleOf, Database } from '../database.ts';
import { textOf } from '../resp-reader.ts';
import { ServerUnderTest } from '../server-under-test.ts';

async function until(condition: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await condition())) await setImmediate();
}

/** Timers fire only when the test advances them. */
async function start(limits: Partial<ClientLimits> = {}) {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  const server = await ServerUnderTest.start(limits);
  onTestFinished(async () => {
    vi.useRealTimers();
    await server.close();
  });
  const { replica } = server;
  const other = await server.client();
  const countBlocked = async () =>
    Number(/blocked_clients:(\d+)/.exec(textOf(await other.call('INFO', 'clients')))?.[1]);
  const untilBlocked = (count: number) => until(async () => (await countBlocked()) === count);
  async function block(...lines: string[]) {
    const [client, before] = [await server.client(), await countBlocked()];
    client.send(`${lines.join('\r\n')}\r\n`);
    await untilBlocked(before + 1);
    return client;
  }
  /** Executes commands as if another server had proposed them. */
  const execute = (...lines: string[]) => replica.executeNow(bundleOf(...lines));
  return { server, replica, other, block, untilBlocked, execute };
}

test.each([
  ['BLPOP a q 0', 'RPUSH q 1 2', ['q', '1']],
  ['BRPOP q q 0', 'RPUSH q 1 2', ['q', '2']],
  ['BLMOVE q d LEFT RIGHT 0', 'RPUSH q 1 2', '1'],
  ['BRPOPLPUSH q q 0', 'RPUSH q 1 2', '2'],
  ['BLMPOP 0 2 a q RIGHT COUNT 5', 'RPUSH q 1 2', ['q', ['2', '1']]],
  ['BLPOP q 0', 'RPUSH a 1; RPOPLPUSH a q', ['q', '1']],
  ['BLPOP q 0', 'RPUSH a 1; RENAME a q', ['q', '1']],
  ['BLPOP q 0', 'RPUSH a 1; COPY a q', ['q', '1']],
  ['BLPOP q 0', 'SADD a 1; SORT a STORE q', ['q', '1']],
  ['BZPOPMIN q 0', 'ZADD q 1 a 2 b', ['q', 'a', '1']],
  ['BZPOPMAX q 0', 'ZADD a 1 a 2 b; ZUNIONSTORE q 1 a', ['q', 'b', '2']],
  ['BZMPOP 0 1 q MAX COUNT 2', 'ZADD q 1 a', ['q', [['a', '1']]]],
])('%s is woken by %s', async (command, writes, expected) => {
  const { block, execute } = await start();
  const client = await block(command);
  execute(...writes.split('; '));
  expect(await client.reply()).toEqual(expected);
});

test('waiters are served in order of arrival, with one proposal per item', async () => {
  const { block, execute, replica } = await start();
  const clients = [await block('BLPOP q 0'), await block('BLPOP q 0'), await block('BLPOP q 0')];
  replica.calls.length = 0;
  for (const line of ['SADD q 1', 'DEL q', 'RPUSH q 1 2']) {
    execute(line);
    await setImmediate();
  }
  expect(await clients[0]?.reply()).toEqual(['q', '1']);
  expect(await clients[1]?.reply()).toEqual(['q', '2']);
  expect(replica.calls).toEqual(['propose', 'propose']);
});

test('a client that joins a queue still gets WRONGTYPE', async () => {
  const { block, execute, other } = await start();
  await block('BLPOP q 0');
  execute('SET q 1');
  expect(JSON.stringify(await other.call('BLPOP', 'q', 0))).toContain('WRONGTYPE');
});

test('a push between an empty attempt and its result wakes the waiter', async () => {
  const { execute, other, replica } = await start();
  vi.spyOn(replica, 'propose').mockImplementationOnce(async (bundle) => {
    const result = replica.executeNow(bundle);
    execute('RPUSH q 1');
    return await setImmediate(result);
  });
  expect(await other.call('BLPOP', 'q', 0)).toEqual(['q', '1']);
});

test('a snapshot wakes waiters, and so do the pushes after it', async () => {
  const { block, execute, server } = await start();
  const [first, second] = [await block('BLPOP q 0'), await block('BLPOP r 0')];
  const source = new Database();
  source.run('RPUSH', 'q', 1);
  await server.machine.load(Readable.from(source.machine.save(1)));
  expect(await first.reply()).toEqual(['q', '1']);
  execute('RPUSH r 2');
  expect(await second.reply()).toEqual(['r', '2']);
});

test('an unknown outcome is reported, and the next waiter gets the item', async () => {
  const { block, execute, replica } = await start();
  const [first, second] = [await block('BLPOP q 0'), await block('BLPOP q 0')];
  replica.failNext(new RslError('RSL_OUTCOME_UNKNOWN', 'the leader changed'));
  execute('RPUSH q 1');
  expect(JSON.stringify(await first.reply())).toContain('RSL_OUTCOME_UNKNOWN');
  expect(await second.reply()).toEqual(['q', '1']);
});

test('neither a timeout nor CLIENT UNBLOCK drops the item of an attempt in flight', async () => {
  const { block, execute, other, replica, untilBlocked } = await start();
  const client = await block('CLIENT ID', 'BLPOP q 1');
  replica.pause();
  execute('RPUSH q 1');
  await untilBlocked(0);
  vi.advanceTimersByTime(1_000);
  expect(await other.call('CLIENT', 'UNBLOCK', Number(await client.reply()))).toBe(0);
  replica.resume();
  expect(await client.reply()).toEqual(['q', '1']);
});

test('the commands behind a long wait run after it, and do not time out', async () => {
  const { block, other } = await start();
  const client = await block('BLPOP q 3000000', 'INCR n', 'QUIT');
  vi.advanceTimersByTime(2_999_999_999);
  expect(await other.call('INCR', 'n')).toBe(1);
  vi.advanceTimersByTime(1);
  expect(await client.replies(3)).toEqual([null, 2, 'OK']);
});

test('CLIENT UNBLOCK ends a wait with null or with an error', async () => {
  const { block, other, untilBlocked } = await start();
  const client = await block('CLIENT ID', 'BLPOP q 0', 'BLPOP q 0');
  const id = Number(await client.reply());
  expect(await other.call('CLIENT', 'UNBLOCK', id)).toBe(1);
  expect(await client.reply()).toBe(null);
  await untilBlocked(1);
  expect(await other.call('CLIENT', 'UNBLOCK', id, 'ERROR')).toBe(1);
  expect(JSON.stringify(await client.reply())).toContain('UNBLOCKED');
});

test.each(['end', 'destroy', 'resetAndDestroy'] as const)(
  'nothing is executed for a blocked client after socket.%s()',
  async (method) => {
    const { block, other, untilBlocked } = await start();
    const client = await block('BLPOP q 0', 'RPUSH q 0');
    client.send('PING\r\n'.repeat(50_000));
    client.socket[method]();
    await untilBlocked(0);
    expect(await other.pipeline(['RPUSH', 'q', 1], ['LLEN', 'q'])).toEqual([1, 1]);
  },
);

test.each(['a drain', 'too much input'])('%s ends the wait and the connection', async (cause) => {
  const { block, server } = await start({ blockedInputBytesMax: 100 });
  const client = await block('BLPOP q 0');
  if (cause === 'a drain') server.server.drain(0);
  else client.send('PING\r\n'.repeat(20));
  vi.advanceTimersByTime(1);
  expect(JSON.stringify(await client.reply())).toContain('UNBLOCKED');
  expect(await client.reply()).toBeUndefined();
});

test('waiters get an error once the replica cannot confirm that it is current', async () => {
  const { block, replica } = await start();
  const client = await block('BLPOP q 0');
  replica.failNext(new RslError('RSL_CLOSED', 'stopped'));
  vi.advanceTimersByTime(5_000);
  expect(JSON.stringify(await client.reply())).toContain('RSL_CLOSED');
});

test('a waiter claims its key after losing twice', async () => {
  const { block, execute, replica } = await start();
  await block('BLPOP q 0');
  const propose = vi.spyOn(replica, 'propose');
  for (let losses = 0; losses < 2; losses++) {
    expect(propose).not.toHaveBeenCalled();
    execute('RPUSH q 1', 'BLPOP q 0');
    await setImmediate();
  }
  expect(propose.mock.calls.map(([bundle]) => bundle)).toEqual([encodeClaim('q', 0)]);
});

test('the claim of a client that has gone delays an item by 50 ms', async () => {
  const { block, execute, other, replica } = await start();
  replica.executeNow(encodeClaim('q', 0));
  const client = await block('BLPOP q 0');
  execute('RPUSH q 1');
  expect(await other.call('LLEN', 'q')).toBe(1);
  vi.advanceTimersByTime(50);
  expect(await client.reply()).toEqual(['q', '1']);
});

test('a transaction never blocks', async () => {
  const { other } = await start();
  expect((await other.pipeline(['MULTI'], ['BLPOP', 'q', 0], ['EXEC']))[2]).toEqual([null]);
});
