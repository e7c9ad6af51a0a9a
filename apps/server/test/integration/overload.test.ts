/** Surplus, stalled and flooding clients cost bounded memory, descriptors and time. */
import { once } from 'node:events';
import { connect, Socket } from 'node:net';
import { RslError, silentLogger } from '@rsl/core';
import { MemoryBudget } from '@rsl/client/internal';
import { WorkShare } from '@rsl/core/internal';
import { encodeRequest } from '@rsl/fixtures/server/redis-client.ts';
import { respError } from '@rsl/fixtures/server/resp-reader.ts';
import { descriptorBudget } from '@rsl/transport-tcp';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { defaultClientLimits } from '../../src/client-limits.ts';
import { OutputBuffer } from '../../src/connection/output-buffer.ts';
import { Pipeline } from '../../src/connection/pipeline.ts';
import { RetryQueue } from '../../src/connection/retry-queue.ts';
import { Slab } from '../../src/resp/slab.ts';
import type { ServerContext } from '../../src/server-commands/command-types.ts';
import { ServerUnderTest, type TestLimits } from '../server-under-test.ts';

const full = respError('ERR max number of clients reached');
const poll = <T>(read: () => T) => expect.poll(read, { interval: 2, timeout: 15_000 });

afterEach(() => void vi.restoreAllMocks());

async function start(limits: TestLimits) {
  const events: unknown[] = [];
  const warn = (fields: object): void => void events.push((fields as { event?: string }).event);
  const logger = { ...silentLogger, warn };
  const tested = await ServerUnderTest.start(limits, undefined, { logger });
  onTestFinished(() => tested.close());
  return { tested, events, counters: tested.server.counters };
}

/** A client that never reads and never closes. */
async function connectDeaf({ port }: ServerUnderTest): Promise<Socket> {
  const socket = connect({ port, host: '127.0.0.1', allowHalfOpen: true }).pause();
  socket.on('error', () => {});
  onTestFinished(() => void socket.destroy());
  await once(socket, 'connect');
  return socket;
}

test('refuses a client that would take a reserved descriptor, until there is room', async () => {
  const { tested, events } = await start({ surplusMsMax: 60_000 });
  const isInReserve = vi.spyOn(descriptorBudget, 'isInReserve').mockReturnValue(true);
  const refused = await tested.client();
  expect(await refused.pipeline(['SET', 'a', 1], ['SET', 'b', 1])).toEqual([full, undefined]);
  expect(events).toContain('too-many-open-files');
  isInReserve.mockRestore();
  expect(await (await tested.client()).call('DBSIZE')).toBe(0);
});

test('an operator gets into a full server, but cannot use the data', async () => {
  const { tested } = await start({
    connectionsMax: 1,
    surplusMsMax: 60_000,
    surplusConnectionsMax: 1,
  });
  await (await tested.client()).call('PING');
  const operator = await tested.client();
  expect(await operator.call('CLIENT', 'LIST')).toContain('id=1 ');
  const [first] = [await tested.client(), await tested.client()];
  expect(await first.reply()).toEqual(full);
  expect(await operator.call('CLIENT', 'LIST')).toContain('id=1 ');
  expect(await operator.call('GET', 'a')).toEqual(full);
});

test.each([
  ['a protocol error', '*1\r\n!'],
  ['QUIT', 'QUIT\r\n'],
])('releases a client that keeps sending after %s, and executes nothing more', async (_, last) => {
  const { tested, counters } = await start({ lingerMs: 5 });
  const socket = await connectDeaf(tested);
  socket.write(`SET a 1\r\n${last}SET b 1\r\n`);
  const timer = setInterval(() => socket.write('SET c 1\r\n'), 1);
  onTestFinished(() => clearInterval(timer));
  await poll(() => [counters.accepted, counters.connections]).toEqual([1, 0]);
  expect(tested.machine.keyspace.size).toBe(1);
});

test('releases a closing client that never reads its replies', async () => {
  const { tested, counters } = await start({ lingerMs: 2 });
  await (await tested.client()).call('SET', 'a', 'x'.repeat(400_000));
  (await connectDeaf(tested)).write(`${'GET a\r\n'.repeat(100)}*1\r\n!`);
  await poll(() => [counters.accepted, counters.connections]).toEqual([2, 1]);
});

const large = 'x'.repeat(100_000);

test.each([
  ['half-sent commands', encodeRequest('SET', 'a', large).subarray(0, -2)],
  ['unread replies', Buffer.from('GET big\r\n'.repeat(200))],
])('%s are limited in total, and do not starve a good client', async (_, input) => {
  const limits = { clientBytesMax: 1_000_000, outputBytesMax: 200_000, commandBytesMax: 200_000 };
  const { tested, counters, events } = await start(limits);
  const good = await tested.client();
  await good.call('SET', 'big', large);
  for (let i = 0; i < 15; i++) {
    (await connectDeaf(tested)).write(input);
    await poll(() => counters.accepted).toBe(i + 2);
    expect(await good.call('SET', 'big', `${large}${large.slice(50_000)}`)).toBe('OK');
  }
  await poll(() => events).toContain('buffers-full');
  expect(await good.call('PING')).toBe('PONG');
  expect(counters.bufferedBytes).toBeLessThanOrEqual(limits.clientBytesMax);
});

test('counts the slabs that small unsent replies keep alive', () => {
  const socket = new Socket();
  vi.spyOn(socket, 'write').mockReturnValue(true);
  vi.spyOn(socket, 'writableLength', 'get').mockReturnValue(100);
  const shared = { budget: new MemoryBudget(), lane: new WorkShare().requests, slab: new Slab() };
  const callbacks = { onDrained() {}, onFlushed() {} };
  const output = new OutputBuffer(socket, shared, defaultClientLimits, callbacks);
  for (let i = 0; i < 20; i++) {
    output.reply.simple('PONG');
    output.flush();
    shared.slab.reserve(64 * 1024); // Other connections use up the slab.
  }
  expect(output.isFull).toBe(true);
});

test('sends a long message at once, and divides it among the subscribers that hold it', () => {
  const shared = { budget: new MemoryBudget(), lane: new WorkShare().requests, slab: new Slab() };
  const message = Buffer.alloc(500_000);
  const outputs = Array.from({ length: 10 }, () => {
    const socket = new Socket();
    const write = vi.spyOn(socket, 'write').mockReturnValue(true);
    vi.spyOn(socket, 'writableLength', 'get').mockReturnValue(message.length);
    const callbacks = { onDrained() {}, onFlushed() {} };
    const output = new OutputBuffer(socket, shared, defaultClientLimits, callbacks);
    output.appendMessage(message);
    expect(write).toHaveBeenCalledOnce();
    return output;
  });
  expect(outputs[0]?.budgetedBytes).toBe(50_000);
  for (const output of outputs.slice(1)) output.discard();
  expect(outputs[0]?.budgetedBytes).toBe(500_000);
});

test('busy connections share the limit on pending commands, and all of them finish', async () => {
  const { tested, counters } = await start({ pendingCommandsMax: 100 });
  const clients = await Promise.all(Array.from({ length: 32 }, () => tested.client()));
  tested.replica.pause();
  for (const client of clients) client.send('INCR a\r\n');
  await poll(() => counters.commands).toBe(32);
  for (const client of clients) client.send('INCR a\r\n'.repeat(199));
  await poll(() => counters.commands).toBeGreaterThanOrEqual(800);
  expect(counters.commands).toBe(800);
  tested.replica.resume();
  await Promise.all(clients.map((client) => client.replies(200)));
  expect(await clients[0]?.call('GET', 'a')).toBe('6400');
});

test('a long pipeline of scripts is spread over several slots', async () => {
  const { tested } = await start({});
  const proposeMany = vi.spyOn(tested.replica, 'proposeMany');
  const client = await tested.client();
  client.send('EVAL return(1) 0\r\n'.repeat(640));
  expect(await client.replies(640)).toEqual(Array(640).fill(1));
  expect(proposeMany.mock.calls.length).toBeGreaterThanOrEqual(640 / 128);
});

test('reads only a few round trips ahead in a pipeline of alternating commands', async () => {
  const { tested, counters } = await start({});
  const client = await tested.client();
  tested.replica.pause();
  client.send('INCR a\r\nGET a\r\n'.repeat(50));
  await poll(() => counters.commands).toBeGreaterThan(0);
  expect(counters.commands).toBeLessThan(10);
  tested.replica.resume();
  expect((await client.replies(100)).at(-1)).toBe('50');
});

test.each([
  ['RSL_OVERLOADED', undefined],
  ['RSL_NOT_LEADER', new RslError('RSL_NOT_LEADER', 'no leader')],
])(
  'a write that expires in the pipeline fails with %s and is not proposed',
  async (code, error) => {
    const { tested, counters } = await start({});
    const client = await tested.client();
    tested.replica.pause();
    if (error !== undefined) tested.replica.failNext(error);
    client.send('GET a\r\nSET a 1\r\n');
    await poll(() => counters.commands).toBe(2);
    const now = performance.now.bind(performance);
    vi.spyOn(performance, 'now').mockImplementation(() => now() + defaultClientLimits.timeoutMs);
    tested.replica.resume();
    expect((await client.replies(2))[1]).toMatchObject({ text: expect.stringContaining(code) });
    expect(tested.replica.calls).toEqual(['linearizable']);
  },
);

test('a connection above its share of the buffers still sends whole bundles', async () => {
  const { tested } = await start({ clientBytesMax: 1_000_000 });
  const client = await tested.client();
  client.send(`INCR${' '.repeat(300_000)}`);
  await poll(() => tested.heldBytes).toBeGreaterThan(300_000);
  const proposeMany = vi.spyOn(tested.replica, 'proposeMany');
  client.send(` a\r\n${'INCR a\r\n'.repeat(199)}`);
  expect((await client.replies(200)).at(-1)).toBe(200);
  expect(proposeMany.mock.calls.length).toBeLessThan(10);
});

test('clients that do not read take no share of the pending commands', () => {
  const share = new WorkShare();
  const output = { isFull: true } as OutputBuffer;
  const callbacks = { onProgress() {}, onRepliesLost() {}, checkMemory() {}, user: () => '' };
  const server = { limits: defaultClientLimits, workShare: share } as ServerContext;
  const pipeline = new Pipeline(server, output, new RetryQueue(), callbacks);
  pipeline.queue.addSlotQuery();
  expect(share.busyCount).toBe(1);
  pipeline.advance();
  expect(share.busyCount).toBe(0);
  pipeline.close();
  expect(share.busyCount).toBe(0);
});
