/** Blocking commands on one server, with a replica whose progress the tests control. */
import { Readable } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { RslError } from '@rsl/core';
import { bundleOf, Database } from '@rsl/fixtures/server/database.ts';
import { textOf } from '@rsl/fixtures/server/resp-reader.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { addWaiterHeader, canceledIdsMax, headerFlags } from '../../../src/bundle/waiter-header.ts';
import { waiterLimits } from '../../../src/state/waiter-registry.ts';
import { workLimits } from '../../../src/state/work.ts';
import { ServerUnderTest, type TestLimits } from '../../server-under-test.ts';

async function until(condition: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await condition())) await setImmediate();
}

/** Timers fire only when the test advances them. */
async function start(limits: TestLimits = {}) {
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
  let sequence = 0;
  /** Like `execute`, for server 2 while it has blocked clients. */
  const executeOn2 = (flags: number, ...lines: string[]) => {
    const header = { member: 2, token: 7, sequence: ++sequence, flags, canceledIds: [] };
    return replica.executeNow(addWaiterHeader(bundleOf(...lines), header));
  };
  return { executeOn2, server, replica, other, block, untilBlocked, execute };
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

test('waiters are served in order of arrival, with one proposal for all', async () => {
  const { block, execute, replica } = await start();
  const clients = [await block('BLPOP q 0'), await block('BLPOP q 0'), await block('BLPOP q 0')];
  replica.calls.length = 0;
  for (const line of ['SADD q 1', 'DEL q', 'RPUSH q 1 2']) {
    execute(line);
    await setImmediate();
  }
  expect(await clients[0]?.reply()).toEqual(['q', '1']);
  expect(await clients[1]?.reply()).toEqual(['q', '2']);
  expect(replica.calls).toEqual(['propose']);
});

test('a client that joins a queue still gets WRONGTYPE', async () => {
  const { block, execute, other } = await start();
  await block('BLPOP q 0');
  execute('SET q 1');
  expect(JSON.stringify(await other.call('BLPOP', 'q', 0))).toContain('WRONGTYPE');
});

test('a push between the start of a wait and its result wakes the waiter', async () => {
  const { execute, other, replica } = await start();
  vi.spyOn(replica, 'propose').mockImplementationOnce(async (bundle) => {
    const result = replica.executeNow(bundle);
    execute('RPUSH q 1');
    return await setImmediate(result);
  });
  expect(await other.call('BLPOP', 'q', 0)).toEqual(['q', '1']);
});

test.each([
  ['LPOP q', null],
  ['LLEN q', 0],
  ['DEL q', 0],
  ["EVAL return(redis.call('lpop','q')) 0", null],
])('%s does not overtake a waiter, whichever server took the push', async (line, expected) => {
  const { block, execute, other, replica } = await start();
  const words = line.split(' ');
  const first = await block('BLPOP q 0');
  expect(await other.pipeline(['RPUSH', 'q', 1], words)).toEqual([1, expected]);
  expect(await first.reply()).toEqual(['q', '1']);

  // The command is already on its way when the other server's push executes.
  const second = await block('BLPOP q 0');
  replica.pause();
  replica.calls.length = 0;
  const reply = other.call(...words);
  await until(() => replica.calls.length > 0);
  execute('RPUSH q 2');
  replica.resume();
  expect(await reply).toEqual(expected);
  expect(await second.reply()).toEqual(['q', '2']);
});

test('a pipeline stays in one proposal while it feeds waiters', async () => {
  const { block, other, replica } = await start();
  const clients = [await block('BZPOPMIN m 0'), await block('BZPOPMIN m 0')];
  replica.calls.length = 0;
  const replies = await other.pipeline(...Array.from({ length: 100 }, () => ['ZADD', 'm', 0, 'x']));
  expect(replies.slice(0, 4)).toEqual([1, 1, 1, 0]);
  for (const client of clients) expect(await client.reply()).toEqual(['m', 'x', '0']);
  expect(replica.calls).toEqual(['propose']);
});

test('a snapshot keeps the waiters, their order and their ready keys', async () => {
  const { block, execute, executeOn2, replica, server } = await start();
  const [first, second] = [await block('BLPOP q r 0'), await block('BLPOP q 0')];
  executeOn2(headerFlags.blocks, 'BLPOP q 0');
  replica.pause();
  execute('RPUSH r 1', 'RPUSH q 2');
  const saved = Buffer.concat([...server.machine.save(1)]);
  await server.machine.load(Readable.from([saved]));
  expect(Buffer.concat([...server.machine.save(1)])).toEqual(saved);
  replica.resume();
  expect([await first.reply(), await second.reply()]).toEqual([
    ['r', '1'],
    ['q', '2'],
  ]);
});

test('a replica that has loaded a snapshot readies the same keys in the same order', async () => {
  const original = new Database();
  const send = (sequence: number, canceledIds: number[], key: string): void => {
    const header = { member: 2, token: 7, sequence, flags: headerFlags.blocks, canceledIds };
    const bundle = bundleOf(`XREADGROUP GROUP g c BLOCK 0 STREAMS ${key} >`);
    original.replica.executeNow(addWaiterHeader(bundle, header));
  };
  for (const key of ['a', 'b']) original.run('XGROUP', 'CREATE', key, 'g', '$', 'MKSTREAM');
  // The queue of `a` is older than that of `b`, but its only remaining waiter is younger.
  for (const [i, key] of ['a', 'b', 'a'].entries()) send(i + 1, [], key);
  send(4, [1], 'b');
  const [expected, actual] = [original, await original.copy()].map((database) => {
    database.run('FLUSHALL');
    return database.machine.keyspace.waiters.toRecords();
  });
  expect(actual).toEqual(expected);
  expect(original.machine.keyspace.waiters.registrations.get(2)?.readyQueues.size).toBe(2);
});

test('a waiter that is missing from a snapshot has an unknown outcome', async () => {
  const { block, server } = await start();
  const client = await block('BLPOP q 0');
  await server.machine.load(Readable.from(new Database().machine.save(1)));
  expect(JSON.stringify(await client.reply())).toContain('RSL_OUTCOME_UNKNOWN');
});

test('a waiter outlasts a change of leader', async () => {
  const { block, execute, replica } = await start();
  const client = await block('BLPOP q 0');
  replica.failNext(new RslError('RSL_OUTCOME_UNKNOWN', 'the leader changed'));
  execute('RPUSH q 1');
  await until(() => vi.advanceTimersByTime(10) && replica.calls.length > 2);
  expect(await client.reply()).toEqual(['q', '1']);
});

test('a timeout does not drop an item that a bundle in flight hands to the waiter', async () => {
  const { block, other, replica } = await start();
  const client = await block('BLPOP q 1');
  replica.pause();
  const pushed = other.call('RPUSH', 'q', 1);
  await until(() => replica.calls.length > 1);
  vi.advanceTimersByTime(1_000);
  replica.resume();
  expect([await pushed, await client.reply()]).toEqual([1, ['q', '1']]);
});

test('a proposal that executes after its client has had an error takes no later item', async () => {
  const { other, replica } = await start();
  const propose = vi.spyOn(replica, 'propose');
  replica.failNext(new RslError('RSL_OUTCOME_UNKNOWN', 'timed out'));
  expect(JSON.stringify(await other.call('BLPOP', 'q', 0))).toContain('RSL_OUTCOME_UNKNOWN');
  await other.call('SET', 'a', 1);
  replica.executeNow(propose.mock.calls[0]?.[0] as Uint8Array);
  expect(await other.pipeline(['RPUSH', 'q', 1], ['BLPOP', 'q', 0])).toEqual([1, ['q', '1']]);
});

test('canceled waiters take nothing, even if their removal fails', async () => {
  const { block, other, replica, untilBlocked } = await start();
  const clients = [];
  for (let i = 0; i < canceledIdsMax + 2; i++) clients.push(await block('BLPOP q 0'));
  await block('BLPOP r 0');
  replica.failNext(new RslError('RSL_OVERLOADED', 'busy'));
  for (const client of clients) client.close();
  await untilBlocked(1);
  expect(await other.pipeline(['RPUSH', 'q', 1], ['LPOP', 'q'])).toEqual([1, '1']);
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

test.each(['BLPOP q 0', 'XREAD BLOCK 0 STREAMS s $'])(
  'a client that half-closes during %s gets only its earlier replies',
  async (line) => {
    const { block } = await start();
    const client = await block('INCR a', line, 'PING');
    client.socket.end();
    expect(await client.replies(2)).toEqual([1, undefined]);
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

test('a blocked client whose input fills the budget gets an error, and takes no item', async () => {
  const { block, other } = await start({ clientBytesMax: 500_000 });
  const client = await block('BLPOP q 0');
  client.send('PING\r\n'.repeat(100_000));
  expect(JSON.stringify(await client.reply())).toContain('clientBytesMax = 500000');
  expect(await other.pipeline(['RPUSH', 'q', 1], ['LLEN', 'q'])).toEqual([1, 1]);
});

test('waiters get an error once the replica cannot confirm that it is current', async () => {
  const { block, replica } = await start();
  const client = await block('BLPOP q 0');
  replica.failNext(new RslError('RSL_CLOSED', 'stopped'));
  vi.advanceTimersByTime(5_000);
  expect(JSON.stringify(await client.reply())).toContain('RSL_CLOSED');
});

test('without a quorum, a waiter with a bundle in flight has an unknown outcome', async () => {
  const { block, other, replica } = await start();
  const client = await block('BLPOP q 0');
  replica.failNext(new RslError('RSL_OUTCOME_UNKNOWN', 'timed out'));
  await other.call('RPUSH', 'q', 1);
  replica.failNext(new RslError('RSL_NOT_LEADER', 'no quorum'));
  vi.advanceTimersByTime(5_000);
  expect(JSON.stringify(await client.reply())).toContain('RSL_OUTCOME_UNKNOWN');
});

test('an item is left to an older waiter of another server', async () => {
  const { block, executeOn2, other, server } = await start();
  executeOn2(headerFlags.blocks, 'BLMOVE q taken LEFT LEFT 0');
  await block('BLPOP q 0');
  await other.call('RPUSH', 'q', 1);
  expect(server.machine.keyspace.find('q')).toBeDefined();
  executeOn2(/* flags */ 0);
  expect(await other.call('LRANGE', 'taken', 0, -1)).toEqual(['1']);
});

test.each(['takes the item', 'is dead'])(
  'a server that keeps winning pauses its commands for a server that %s',
  async (outcome) => {
    const { block, executeOn2, other, replica, untilBlocked } = await start();
    executeOn2(headerFlags.blocks, 'BLPOP q 0');
    const client = await block('BLPOP q 0', 'BLPOP q 0', 'BLPOP q 0');
    for (const item of ['1', '2']) {
      await other.pipeline(['RPUSH', 'q', item], ['SET', 'a', 1]);
      expect(await client.reply()).toEqual(['q', item]);
      await untilBlocked(1);
    }
    replica.calls.length = 0;
    const [pushed, length] = [other.reply(), other.reply()];
    other.send('RPUSH q 3\r\nLLEN q\r\n');
    await pushed;
    expect(replica.calls).toEqual(['propose']);
    if (outcome === 'is dead') vi.advanceTimersByTime(50);
    else executeOn2(/* flags */ 0);
    expect(await length).toBe(0);
    await untilBlocked(outcome === 'is dead' ? 0 : 1);
  },
);

test('the waiters of a dead server take nothing, and delay only the first item', async () => {
  const { block, execute, executeOn2 } = await start();
  for (let i = 0; i < 3; i++) executeOn2(headerFlags.blocks, 'BLPOP q 0');
  const [first, second] = [await block('BLPOP q 0'), await block('BLPOP q 0')];
  execute('RPUSH q 1');
  await setImmediate();
  vi.advanceTimersByTime(50);
  expect(await first.reply()).toEqual(['q', '1']);
  execute('RPUSH q 2');
  expect(await second.reply()).toEqual(['q', '2']);
});

test('a restarted server drops its old waiters', async () => {
  const { other, replica } = await start();
  const header = { member: 1, token: 7, sequence: 9, flags: headerFlags.blocks, canceledIds: [] };
  replica.executeNow(addWaiterHeader(bundleOf('BLPOP q 0'), header));
  expect(await other.pipeline(['RPUSH', 'q', 1], ['BLPOP', 'q', 0])).toEqual([1, ['q', '1']]);
});

const MiB = 2 ** 20;
const manyKeys = (count: number): string[] => Array.from({ length: count }, (_, i) => `k${i}`);
const noRoom = { text: expect.stringMatching(/^RSL_OVERLOADED .* blocked commands .*max-memory/) };

test('the waiters of all servers share a part of the memory limit', async () => {
  const { block, executeOn2, other, replica, server } = await start();
  replica.memoryBytesMax = 8 * MiB;
  executeOn2(headerFlags.blocks, `BLPOP ${manyKeys(500).join(' ')} 0`);
  expect(server.machine.keyspace.totalBytes).toBeGreaterThan(MiB / 4);
  expect(await other.call('BLPOP', ...manyKeys(500), 0)).toEqual(noRoom);
  const small = await block('BLPOP q 0');
  expect(await other.call('RPUSH', 'q', 1)).toBe(1);
  expect(await small.reply()).toEqual(['q', '1']);
});

test('idle waiters do not fill a server that is nearly full', async () => {
  const { executeOn2, other, replica } = await start();
  replica.memoryBytesMax = 2 * MiB;
  await other.call('SETRANGE', 'a', 1_800_000, 'x');
  for (let i = 0; i < 200; i++) executeOn2(headerFlags.blocks, `BLPOP k${i} 0`);
  expect(await other.call('BLPOP', 'k', 0)).toEqual(noRoom);
  expect(await other.call('SET', 'b', 1)).toBe('OK');
});

test('a worker can pop from a full server, and wait on it', async () => {
  const { block, other, replica } = await start();
  await other.pipeline(['SETRANGE', 'a', 2 * MiB, 'x'], ['RPUSH', 'q', 1]);
  replica.memoryBytesMax = MiB;
  expect(await other.call('BLPOP', ...manyKeys(500), 'q', 0)).toEqual(['q', '1']);
  const worker = await block('BLPOP q 0');
  await other.pipeline(['DEL', 'a'], ['RPUSH', 'q', 2]);
  expect(await worker.reply()).toEqual(['q', '2']);
});

test('the waiters of a silent server are dropped, and those of a live one are not', async () => {
  const { block, execute, executeOn2, replica, server } = await start();
  const { keyspace } = server.machine;
  const client = await block('BLPOP q 0');
  const { totalBytes } = keyspace;
  executeOn2(headerFlags.blocks, 'BLPOP r 0');
  expect(server.machine.wakeAtMs()).toBe(replica.timeMs + waiterLimits.lifetimeMs);
  for (let ms = 0; ms < waiterLimits.lifetimeMs; ms += 5_000) {
    await vi.advanceTimersByTimeAsync(5_000);
    await until(() => replica.status().pendingCommands === 0);
    replica.advanceTime(5_000);
  }
  expect(keyspace.totalBytes).toBe(totalBytes);
  execute('RPUSH q 1');
  expect(await client.reply()).toEqual(['q', '1']);
});

test('a waiter that a jump of time has dropped gets an error', async () => {
  const { block, replica } = await start();
  const client = await block('BLPOP q 0');
  replica.advanceTime(waiterLimits.lifetimeMs);
  expect(JSON.stringify(await client.reply())).toContain('RSL_OUTCOME_UNKNOWN');
});

test('blocking commands wait for their turn while the work budget is spent', async () => {
  const { execute, other, replica, server, untilBlocked } = await start();
  const item = 'x'.repeat(400_000);
  execute(`RPUSH q ${item}`, `RPUSH q ${item}`);
  server.machine.keyspace.workMeter.steps = 2 * workLimits.stepsMax;
  const [second, third] = [await server.client(), await server.client()];
  for (const [i, client] of [other, second, third].entries()) {
    client.send('BLPOP q 0\r\n');
    await until(() => server.machine.refusals.busy > i);
  }
  replica.advanceTime(10_000);
  for (const client of [other, second]) {
    vi.advanceTimersByTime(10);
    expect(await client.reply()).toEqual(['q', item]);
  }
  vi.advanceTimersByTime(10);
  await untilBlocked(1);

  // The third client is now waiting for an item, and must not keep its turn.
  execute(`RPUSH r ${item}`);
  server.machine.keyspace.workMeter.steps = 2 * workLimits.stepsMax;
  const popped = second.call('BLPOP', 'r', 0);
  await until(() => server.machine.refusals.busy > 3);
  replica.advanceTime(10_000);
  vi.advanceTimersByTime(10);
  expect(await popped).toEqual(['r', item]);
});

test('a client that leaves while it waits for the work budget takes no item', async () => {
  const { execute, other, replica, server } = await start();
  execute(`RPUSH q ${'x'.repeat(400_000)}`);
  server.machine.keyspace.workMeter.steps = 2 * workLimits.stepsMax;
  const client = await server.client();
  client.send('BLPOP q 0\r\n');
  await until(() => server.machine.refusals.busy > 0);
  client.socket.end();
  expect(await client.reply()).toBeUndefined();
  replica.advanceTime(10_000);
  vi.advanceTimersByTime(10);
  expect(await other.call('LLEN', 'q')).toBe(1);
});

test('only an admin may send a header, and never in a query', () => {
  const { machine } = new Database();
  const header = { member: 1, token: 7, sequence: 1, flags: 0, canceledIds: [] };
  const bundle = addWaiterHeader(bundleOf('GET a'), header);
  expect(machine.commandRole(bundle)).toBe('admin');
  expect(() => machine.query(bundle)).toThrow('read-only');
});

test('a transaction never blocks', async () => {
  const { other } = await start();
  expect((await other.pipeline(['MULTI'], ['BLPOP', 'q', 0], ['EXEC']))[2]).toEqual([null]);
});
