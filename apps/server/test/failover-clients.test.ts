/** Tests how a server that cannot serve treats the clients that found it through discovery. */
import { OverloadedError, RslError } from '@rsl/core';
import type { RedisClient } from '@rsl/fixtures/server/redis-client.ts';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { defaultClientLimits } from '../src/client-limits.ts';
import { DiscoveringHosts } from '../src/connection/discovering-hosts.ts';
import { Pipeline } from '../src/connection/pipeline.ts';
import { RetryQueue } from '../src/connection/retry-queue.ts';
import { ServerUnderTest } from './server-under-test.ts';

const noLeader = new RslError('RSL_NOT_LEADER', 'no leader');
const errorWith = (code: string) => ({ text: expect.stringContaining(code) });
let server: ServerUnderTest;
let nowMs: number;

beforeEach(async () => {
  nowMs = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  server = await ServerUnderTest.start();
});
afterEach(async () => {
  vi.restoreAllMocks();
  await server.close();
});

async function discover(command = 'SENTINEL get-master-addr-by-name rsl'): Promise<RedisClient> {
  await (await server.client()).call(...command.split(' '));
  const client = await server.client();
  await client.call('PING');
  return client;
}

test.each([
  ['SET a 1', 'RSL_NOT_LEADER'],
  ['SET a 1', 'RSL_OUTCOME_UNKNOWN'],
  ['GET a', 'RSL_DIVERGED'],
  ['WATCH a', 'RSL_CLOSED'],
  ['BLPOP a 0', 'RSL_NOT_LEADER'],
] as const)('%s closes the connection instead of failing with %s', async (command, code) => {
  for (const client of [await discover(), await discover('CLUSTER SLOTS')]) {
    server.replica.failNext(new RslError(code, 'cannot serve'));
    expect(await client.call(...command.split(' '))).toBeUndefined();
  }
});

test('a command that expires behind a slow one closes the connection', async () => {
  const client = await discover();
  const { counters } = server.server;
  const commandsBefore = counters.commands;
  server.replica.pause();
  client.send('GET a\r\nSET a 1\r\n');
  await expect.poll(() => counters.commands).toBe(commandsBefore + 2);
  nowMs += defaultClientLimits.timeoutMs;
  server.replica.resume();
  expect((await client.replies(2))[1]).toBeUndefined();
  expect(server.replica.calls).not.toContain('propose');
});

test('the replies to earlier commands are sent before the connection closes', async () => {
  const client = await discover();
  const { counters } = server.server;
  const commandsBefore = counters.commands;
  server.replica.pause();
  client.send('INCR a\r\nGET a\r\nPING\r\n');
  await expect.poll(() => counters.commands).toBe(commandsBefore + 3);
  nowMs += defaultClientLimits.timeoutMs;
  server.replica.resume();
  expect(await client.replies(3)).toEqual([1, undefined, undefined]);
});

test('throttled clients do not wait for each other to be disconnected', async () => {
  const leave = vi.spyOn(RetryQueue.prototype, 'leave');
  const client = await discover();
  server.replica.failNext(noLeader);
  expect(await client.call('SET', 'a', 1)).toBeUndefined();
  expect(leave).toHaveBeenCalledWith(expect.any(Pipeline), /* hasFailed */ true);
});

test.each(['CLUSTER INFO', 'SENTINEL ckquorum rsl'])('%s is no discovery', async (command) => {
  const client = await discover(command);
  server.replica.failNext(noLeader);
  expect(await client.call('SET', 'a', 1)).toMatchObject(errorWith('RSL_NOT_LEADER'));
});

test('other errors and the errors of discovery are still replies', async () => {
  const client = await discover();
  server.replica.failNext(new OverloadedError('pendingBytesMax', 'the queue is full'));
  expect(await client.call('SET', 'a', 1)).toMatchObject(errorWith('RSL_OVERLOADED'));
  server.replica.failNext(noLeader);
  expect(await client.call('CLUSTER', 'SLOTS')).toMatchObject(errorWith('RSL_NOT_LEADER'));
});

test('a client that did not follow a successful discovery gets the error', async () => {
  const earlier = await server.client();
  await earlier.call('PING');
  await discover();
  nowMs += 5_000;
  server.replica.failNext(noLeader);
  for (const client of [earlier, await discover(), await discover('CLUSTER MYID')]) {
    server.replica.failNext(noLeader);
    expect(await client.call('SET', 'a', 1)).toMatchObject(errorWith('RSL_NOT_LEADER'));
  }
});

test('the server remembers the 4,096 hosts that used discovery last', () => {
  const hosts = new DiscoveringHosts();
  for (let i = 0; i < 4_096; i++) hosts.add(`::${i}:1000`);
  hosts.add('::0:1001');
  hosts.add('::4096:1000');
  expect([0, 1, 2, 4_096].map((i) => hosts.has(`::${i}:2000`))).toEqual([true, false, true, true]);
});
