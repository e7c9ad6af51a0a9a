/** XREAD and XREADGROUP with BLOCK on one server, with a replica that the tests control. */
import { Readable } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { RslError } from '@rsl/core';
import { bundleOf, Database, stateCommandNamed } from '@rsl/fixtures/server/database.ts';
import { respError, textOf } from '@rsl/fixtures/server/resp-reader.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { addWaiterHeader, headerFlags } from '../../../src/bundle/waiter-header.ts';
import { Stream } from '../../../src/state/streams/stream.ts';
import { workLimits } from '../../../src/state/work.ts';
import { ServerUnderTest } from '../../server-under-test.ts';

async function until(condition: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await condition())) await setImmediate();
}

/** Timers fire only when the test advances them. */
async function start() {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  const server = await ServerUnderTest.start();
  onTestFinished(async () => {
    vi.useRealTimers();
    vi.restoreAllMocks();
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
  const execute = (...lines: (string | string[])[]) => replica.executeNow(bundleOf(...lines));
  return { server, replica, other, block, countBlocked, untilBlocked, execute };
}

const resultOf = (key: string, ...ids: string[]) => [[key, ids.map((id) => [id, ['a', 'b']])]];

test('an entry wakes all blocked readers, and no reader enters the log', async () => {
  const { block, execute, replica, server } = await start();
  execute('XADD s 1 a b');
  const readers = [
    await block('XREAD BLOCK 0 STREAMS s $'),
    await block('XREAD BLOCK 0 STREAMS t s 0 1'),
  ];
  const later = await block('XREAD BLOCK 0 STREAMS s 3');
  expect(server.machine.hasWaitingClients).toBe(true);
  execute('XADD s 2 a b', 'XADD s 3 a b');
  for (const reader of readers) expect(await reader.reply()).toEqual(resultOf('s', '2-0', '3-0'));
  execute('XADD s 4 a b');
  expect(await later.reply()).toEqual(resultOf('s', '4-0'));
  expect(replica.calls).not.toContain('propose');
  expect(server.machine.hasWaitingClients).toBe(false);
});

test('a reader that times out before it has been woken still gets the new entry', async () => {
  const { block, execute } = await start();
  const reader = await block('XREAD BLOCK 100 STREAMS s $');
  execute('XADD s 1 a b');
  vi.advanceTimersByTime(1_000);
  expect(await reader.reply()).toEqual(resultOf('s', '1-0'));
});

test('a reader starts to wait without encoding and parsing its command again', async () => {
  const { block } = await start();
  const parse = vi.spyOn(stateCommandNamed('xread'), 'parseBlocking');
  await block('XREAD BLOCK 0 STREAMS s t $ $');
  expect(parse).toHaveBeenCalledOnce();
});

test('$ is resolved after the read barrier, and only once', async () => {
  const { block, countBlocked, execute, replica } = await start();
  const barrier = replica.barrier.bind(replica);
  vi.spyOn(replica, 'barrier').mockImplementationOnce((level) => {
    expect(level).toBe('linearizable');
    // The replica catches up with an entry that was acknowledged before the read began.
    return setImmediate().then(() => {
      execute('XADD s 5 a b');
      return barrier(level);
    });
  });
  const reader = await block('XREAD BLOCK 0 STREAMS s $');
  execute('DEL s', 'XADD s 4 a b');
  execute('SET s text');
  execute('DEL s', ['XADD s 6 a b', 'DEL s']);
  expect(await countBlocked()).toBe(1);
  execute('XADD t 5 a b', 'XADD t 6 a b', 'RENAME t s');
  expect(await reader.reply()).toEqual(resultOf('s', '6-0'));
});

test('$ excludes an entry that the same server receives during the read barrier', async () => {
  const { other, replica, server } = await start();
  const barrier = vi.spyOn(replica, 'barrier').mockReturnValueOnce(new Promise(() => {}));
  const reading = (await server.client()).call('XREAD', 'BLOCK', 0, 'STREAMS', 's', '$');
  await until(() => barrier.mock.calls.length > 0);
  replica.executeNow(bundleOf('XADD s 1 a b'));
  await other.call('XADD', 's', 2, 'a', 'b');
  expect(await reading).toEqual(resultOf('s', '2-0'));
});

test('a reader of too many streams is refused, even if a write overtakes its barrier', async () => {
  const { other, replica, server, untilBlocked } = await start();
  const keys = Array.from({ length: 21_000 }, (_, i) => `s${i}`);
  const client = await server.client();
  replica.pause();
  const reply = client.call('XREAD', 'BLOCK', 0, 'STREAMS', ...keys, ...keys.map(() => '$'));
  await until(() => replica.calls.length === 1);
  const added = other.call('XADD', 's0', 1, 'a', 'b');
  await until(() => replica.calls.length === 2);
  replica.resume();
  expect([await reply, textOf(await added)]).toEqual([
    { text: expect.stringContaining('too much work') },
    '1-0',
  ]);
  await untilBlocked(0);
});

test('a reader keeps waiting if its entry is deleted before it has read', async () => {
  const { block, execute, replica } = await start();
  const reader = await block('XREAD BLOCK 0 STREAMS s t $ $');
  const barrier = replica.barrier.bind(replica);
  vi.spyOn(replica, 'barrier').mockImplementationOnce(async (level) => {
    execute('DEL s', 'XADD t 2 a b');
    await setImmediate();
    return await barrier(level);
  });
  execute('XADD s 1 a b');
  expect(await reader.reply()).toEqual(resultOf('t', '2-0'));
});

test('a snapshot wakes a reader', async () => {
  const { block, server } = await start();
  const reader = await block('XREAD BLOCK 0 STREAMS s $');
  const ahead = new Database();
  ahead.run('XADD', 's', 1, 'a', 'b');
  await server.machine.load(Readable.from(ahead.machine.save(1)));
  expect(await reader.reply()).toEqual(resultOf('s', '1-0'));
});

test.each(['XREAD BLOCK 50 STREAMS s $', 'XREADGROUP GROUP g c BLOCK 50 STREAMS s >'])(
  '%s ends at its timeout, by CLIENT UNBLOCK, or when its client leaves',
  async (line) => {
    const { block, execute, other, untilBlocked } = await start();
    execute('XGROUP CREATE s g $ MKSTREAM');
    const client = await block(line, 'CLIENT ID', line);
    await vi.advanceTimersByTimeAsync(50);
    expect(await client.reply()).toBeNull();
    const id = Number(await client.reply());
    await untilBlocked(1);
    expect(await other.call('CLIENT', 'UNBLOCK', id, 'ERROR')).toBe(1);
    expect(await client.reply()).toEqual(respError(expect.stringMatching(/^UNBLOCKED/)));
    (await block(line)).close();
    await untilBlocked(0);
    expect(await other.pipeline(['XADD', 's', 1, 'a', 'b'], ['XPENDING', 's', 'g'])).toEqual([
      '1-0',
      [0, null, null, null],
    ]);
  },
);

test('a reader fails when its server loses the quorum', async () => {
  const { block, replica } = await start();
  const reader = await block('XREAD BLOCK 0 STREAMS s $');
  vi.spyOn(replica, 'barrier').mockRejectedValue(new RslError('RSL_NOT_LEADER', 'no quorum'));
  await vi.advanceTimersToNextTimerAsync();
  expect(await reader.reply()).toEqual(respError(expect.stringMatching(/^RSL_NOT_LEADER/)));
});

test('a read that follows XADD in a pipeline does not overtake blocked consumers', async () => {
  const { block, execute, other } = await start();
  execute('XGROUP CREATE s g $ MKSTREAM', 'XGROUP CREATE s h $');
  const first = await block('XREADGROUP GROUP g first BLOCK 0 STREAMS s >');
  const second = await block('XREADGROUP GROUP g second BLOCK 0 STREAMS s >');
  const otherGroup = await block('XREADGROUP GROUP h first BLOCK 0 STREAMS s >');
  const add = (id: number) => ['XADD', 's', id, 'a', 'b'];
  const read = 'XREADGROUP GROUP g late STREAMS s >'.split(' ');
  const replies = await other.pipeline(add(1), read, add(2), read, add(3), read);
  expect(replies).toEqual(['1-0', null, '2-0', null, '3-0', resultOf('s', '3-0')]);
  expect(await first.reply()).toEqual(resultOf('s', '1-0'));
  expect(await second.reply()).toEqual(resultOf('s', '2-0'));
  expect(await otherGroup.reply()).toEqual(resultOf('s', '1-0'));
});

test("a consumer does not yield to another server's consumer of another group", async () => {
  const { block, execute, replica } = await start();
  execute('XGROUP CREATE s g $ MKSTREAM', 'XGROUP CREATE s h $');
  const header = { member: 2, token: 7, sequence: 1, flags: headerFlags.blocks, canceledIds: [] };
  replica.executeNow(addWaiterHeader(bundleOf('XREADGROUP GROUP h c BLOCK 0 STREAMS s >'), header));
  const consumer = await block('XREADGROUP GROUP g c BLOCK 0 STREAMS s >');
  execute('XADD s 1 a b');
  expect(await consumer.reply()).toEqual(resultOf('s', '1-0'));
});

test.each([
  ['DEL s', 'UNBLOCKED the stream key no longer exists'],
  ['SET s a', 'UNBLOCKED the stream key no longer exists'],
  ['FLUSHALL', 'UNBLOCKED the stream key no longer exists'],
  ['PEXPIRE s 1', 'UNBLOCKED the stream key no longer exists'],
  ['XGROUP DESTROY s g', 'NOGROUP the consumer group this client was blocked on no longer exists'],
])('%s ends the wait of a consumer', async (line, error) => {
  const { block, execute, replica } = await start();
  execute('XGROUP CREATE s g $ MKSTREAM');
  const consumer = await block('XREADGROUP GROUP g c BLOCK 0 STREAMS s >');
  execute(line);
  replica.advanceTime(1);
  execute('PING');
  expect(await consumer.reply()).toEqual(respError(error));
});

/** A database in which server 2 has waiters. */
function startWithWaiters() {
  const database = new Database();
  let sequence = 0;
  const executeOn2 = (flags: number, ...lines: string[]): void => {
    const header = { member: 2, token: 7, sequence: ++sequence, flags, canceledIds: [] };
    database.replica.executeNow(addWaiterHeader(bundleOf(...lines), header));
  };
  const block = (group: string, consumer: string, options = 'BLOCK 0'): void =>
    executeOn2(headerFlags.blocks, `XREADGROUP GROUP ${group} ${consumer} ${options} STREAMS s >`);
  return { database, executeOn2, block };
}

/** Counts the visits to waiters, each of which checks the type of the value. */
function countVisits(action: () => void): number {
  let visits = 0;
  const isStream = (value: unknown): boolean =>
    ++visits > 0 && Stream.prototype.isPrototypeOf(value as object);
  Object.defineProperty(Stream, Symbol.hasInstance, { value: isStream, configurable: true });
  onTestFinished(() => void Reflect.deleteProperty(Stream, Symbol.hasInstance));
  action();
  return visits;
}

test('an entry does not visit all blocked consumers of a group', () => {
  const { block, database, executeOn2 } = startWithWaiters();
  database.runBundle('XGROUP CREATE s g $ MKSTREAM');
  for (let i = 0; i < 200; i++) block('g', `c${i}`);
  expect(countVisits(() => executeOn2(0, 'XADD s 1 a b'))).toBeLessThan(50);
  expect(database.run('XPENDING', 's', 'g')).toEqual([1, '1-0', '1-0', [['c0', '1']]]);
});

test('reading and acknowledging do not visit the blocked consumers of other groups', () => {
  const { block, database, executeOn2 } = startWithWaiters();
  database.runBundle('XADD s 1 a b', 'XGROUP CREATE s g 0');
  for (let i = 0; i < 200; i++) {
    database.runBundle(`XGROUP CREATE s g${i} $`);
    block(`g${i}`, 'c');
  }
  const lines = ['XREADGROUP GROUP g c STREAMS s >', 'XACK s g 1'];
  expect(countVisits(() => executeOn2(0, ...lines))).toBeLessThan(50);
  expect(database.run('XPENDING', 's', 'g')).toEqual([0, null, null, null]);
});

/** Blocks a consumer in each of 8 groups, whose names are costly to compare. */
function startWithLongNames() {
  const started = startWithWaiters();
  for (let i = 0; i < 8; i++) {
    const name = `${'g'.repeat(400_000)}${i}`;
    started.database.runBundle(`XGROUP CREATE s ${name} $ MKSTREAM`);
    started.block(name, 'c');
  }
  return started;
}

test('costly checks of waiters are postponed, and hold up no command and no other key', () => {
  const { database, executeOn2 } = startWithLongNames();
  const adds = new Array<string>(100).fill('XADD s MAXLEN 0 * a b');
  const alone = countVisits(() => database.runBundle(...adds.map((add) => add.replace('s', 't'))));
  expect(countVisits(() => executeOn2(0, ...adds))).toBeLessThan(alone + 40);
  executeOn2(headerFlags.blocks, 'BLMOVE q taken LEFT LEFT 0');
  executeOn2(0, ...adds, 'RPUSH q 1');
  expect(database.run('LLEN', 'taken')).toBe(1);
});

test('a later slot makes a postponed check, also after a load', async () => {
  const { database } = startWithLongNames();
  for (const line of ['XADD s MAXLEN 0 * a b', 'XADD s * a b']) database.runBundle(line);
  const copy = await database.copy();
  for (const { machine, replica } of [database, copy]) {
    const { readyQueues } = machine.keyspace.waiters.registrations.get(2) ?? {};
    expect([readyQueues?.size, machine.wakeAtMs()]).toEqual([0, replica.timeMs + 10]);
    replica.advanceTime(1);
    expect(readyQueues?.size).toBe(0);
    replica.advanceTime(20);
    expect(readyQueues?.size).toBe(1);
  }
  const save = ({ machine }: Database): Buffer => Buffer.concat([...machine.save(1)]);
  expect(save(copy).equals(save(database))).toBe(true);
});

test('FLUSHALL pays for the waiters that it wakes', () => {
  const { database } = startWithLongNames();
  const replies = database.runBundle(...new Array<string>(100).fill('FLUSHALL'));
  expect(replies.filter((reply) => reply === 'OK').length).toBeLessThan(20);
});

test('a costly consumer is served while the work budget is partly spent', () => {
  const { block, database, executeOn2 } = startWithWaiters();
  const count = 10_000;
  for (let i = 0; i < count; i += 1_000)
    database.runBundle(...new Array<string>(1_000).fill('XADD s * a b'));
  database.runBundle('XGROUP CREATE s g $');
  block('g', 'c', `COUNT ${count} BLOCK 0`);
  database.runBundle('XGROUP SETID s g 0');
  database.machine.keyspace.workMeter.steps = workLimits.stepsMax;
  // Refused attempts must not use up the budget as fast as it refills.
  for (let i = 0; i < 200; i++) executeOn2(/* flags */ 0);
  expect(database.run('XPENDING', 's', 'g')).toContain(count);
  expect(database.replica.slowExecutionWarnings).toBeGreaterThan(0);
});

test('a consumer keeps waiting through a snapshot, unless the snapshot has served it', async () => {
  const { block, execute, replica, server } = await start();
  execute('XGROUP CREATE s g $ MKSTREAM');
  const line = 'XREADGROUP GROUP g c BLOCK 0 STREAMS s >';
  const [first, second] = [await block(line), await block(line)];
  // This replica falls behind while the others execute one of its updates, and one more entry.
  replica.pause();
  const propose = vi.spyOn(replica, 'propose');
  replica.failNext(new RslError('RSL_OUTCOME_UNKNOWN', 'a snapshot has skipped the slot'));
  execute('XADD s 1 a b');
  await until(() => propose.mock.calls.length > 0);
  const ahead = new Database();
  await ahead.machine.load(Readable.from(server.machine.save(1)));
  ahead.replica.executeNow(propose.mock.calls[0]?.[0] as Uint8Array);
  ahead.runBundle('XADD s 2 a b');
  await server.machine.load(Readable.from(ahead.machine.save(1)));
  replica.resume();
  expect(await first.reply()).toEqual(respError(expect.stringMatching(/^RSL_OUTCOME_UNKNOWN/)));
  await until(() => vi.advanceTimersByTime(10) && propose.mock.calls.length > 1);
  expect(await second.reply()).toEqual(resultOf('s', '2-0'));
});
