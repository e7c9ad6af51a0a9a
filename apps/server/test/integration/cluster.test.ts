/** Replication as Redis clients see it, on three replicas in this process. */
import type { RedisClient } from '@rsl/fixtures/server/redis-client.ts';
import { textOf } from '@rsl/fixtures/server/resp-reader.ts';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { Cluster } from '../cluster.ts';

let cluster: Cluster;
let clients: RedisClient[];

beforeAll(async () => {
  cluster = await Cluster.start();
});

beforeEach(async () => {
  clients = await Promise.all([1, 2, 3].map((id) => cluster.client(id)));
  await clients[0]?.call('FLUSHALL');
});

afterAll(() => cluster.destroy());

test('a write acknowledged by one replica is visible on all replicas', async () => {
  for (const [i, writer] of clients.entries()) {
    expect(await writer.call('SET', 'a', `from ${i}`)).toBe('OK');
    const reads = await Promise.all(clients.map((reader) => reader.call('GET', 'a')));
    expect(reads).toEqual(new Array(3).fill(`from ${i}`));
  }
});

test('BLMOVE gives each item to one client, and serves the clients of all replicas', async () => {
  const producer = await cluster.client(cluster.leader() ?? 1);
  const received = clients.map((): number[] => []);
  const consumers = clients.map(async (client, i) => {
    while (true) {
      const item = Number(await client.call('BLMOVE', 'jobs', 'done', 'LEFT', 'RIGHT', 0));
      if (item === -1) return;
      expect(item).not.toBeNaN();
      received[i]?.push(item);
    }
  });
  const items: number[] = [];
  for (let item = 0; received.some(({ length }) => length < 3); item++) {
    items.push(item);
    await producer.call('RPUSH', 'jobs', item);
    expect(await producer.call('BLPOP', 'done', 0)).toEqual(['done', String(item)]);
  }
  await producer.call('RPUSH', 'jobs', -1, -1, -1);
  await Promise.all(consumers);
  expect(received.flat().sort((a, b) => a - b)).toEqual(items);
});

test('a read with AT-LEAST waits for a slot that another replica reported', async () => {
  for (const [i, writer] of clients.entries()) {
    await writer.call('SET', 'a', `from ${i}`);
    const slot = Number(await writer.call('RSL.SLOT'));
    const reads = clients.map(async (reader) => {
      await reader.call('CLIENT', 'RSL-READ', 'AT-LEAST', slot);
      return await reader.call('GET', 'a');
    });
    expect(await Promise.all(reads)).toEqual(new Array(3).fill(`from ${i}`));
  }
});

test('pipelined increments from three clients each execute once, in order', async () => {
  const perClient = 2_000;
  const increments = new Array<['INCR', string]>(perClient).fill(['INCR', 'n']);
  const replies = await Promise.all(clients.map((client) => client.pipeline(...increments)));
  expect(new Set(replies.flat()).size).toBe(3 * perClient);
  for (const clientReplies of replies) {
    expect(
      clientReplies.every((value, i) => i === 0 || Number(value) > Number(clientReplies[i - 1])),
    ).toBe(true);
  }
  expect(await clients[0]?.call('GET', 'n')).toBe(String(3 * perClient));
});

test('WATCH detects a change made through another replica', async () => {
  const [watcher, other] = clients;
  await watcher?.call('WATCH', 'a');
  await other?.call('SET', 'a', 'theirs');
  expect(await watcher?.pipeline(['MULTI'], ['SET', 'a', 'mine'], ['EXEC'])).toEqual([
    'OK',
    'QUEUED',
    null,
  ]);
  expect(await watcher?.call('GET', 'a')).toBe('theirs');
});

test('a key expires on every replica even if there are no further writes', async () => {
  await clients[0]?.call('SET', 'a', 1, 'PX', 150);
  const sizes = (): number[] => cluster.ids.map((id) => cluster.node(id).machine.keyspace.size);
  await expect.poll(sizes).toEqual([0, 0, 0]);
});

test('the group survives the loss of its leader, which catches up after a restart', async () => {
  await expect.poll(() => cluster.leader()).toBeDefined();
  await clients[0]?.call('SET', 'a', 'before');
  const leader = cluster.leader() ?? 1;
  await cluster.stopOne(leader);
  const survivors = clients.filter((_, i) => i + 1 !== leader);
  expect(await survivors[0]?.pipeline(['SET', 'b', 'after'], ['GET', 'a'])).toEqual([
    'OK',
    'before',
  ]);

  await cluster.startOne(leader);
  const restarted = await cluster.client(leader);
  expect(await restarted.call('MGET', 'a', 'b')).toEqual(['before', 'after']);
});

test('blocked readers and consumers of a stream outlast the loss of the leader', async () => {
  await expect.poll(() => cluster.leader()).toBeDefined();
  const leader = cluster.leader() ?? 1;
  const [a = 0, b = 0] = cluster.ids.filter((id) => id !== leader);
  const producer = await cluster.client(a);
  await producer.call('XGROUP', 'CREATE', 's', 'g', '$', 'MKSTREAM');
  const block = async (id: number, line: string): Promise<RedisClient> => {
    const [client, observer] = [await cluster.client(id), await cluster.client(id)];
    const countBlocked = async () =>
      textOf(await observer.call('CLIENT', 'LIST')).split('flags=b').length;
    const before = await countBlocked();
    client.send(`${line}\r\n`);
    while ((await countBlocked()) === before);
    return client;
  };
  await block(leader, 'XREADGROUP GROUP g dead BLOCK 0 STREAMS s >');
  const consumer = await block(b, 'XREADGROUP GROUP g alive BLOCK 0 STREAMS s >');
  const reader = await block(b, 'XREAD BLOCK 0 STREAMS s $');
  // Close the replica first, so that the server cannot cancel its waiter.
  await cluster.node(leader).replica.close({ transfer: false });
  await cluster.stopOne(leader);
  // An explicit ID makes the command safe to repeat after an unknown outcome.
  while ((await producer.call('XLEN', 's')) !== 1) await producer.call('XADD', 's', 1, 'a', 'b');
  const expected = [['s', [['1-0', ['a', 'b']]]]];
  expect([await consumer.reply(), await reader.reply()]).toEqual([expected, expected]);

  await cluster.startOne(leader);
  const restarted = await cluster.client(leader);
  expect(await restarted.call('XPENDING', 's', 'g')).toEqual([1, '1-0', '1-0', [['alive', '1']]]);
});

test('the data survives a restart of all replicas', async () => {
  await clients[0]?.pipeline(
    ['SET', 'a', 1, 'EX', 1_000],
    ['RPUSH', 'l', 'x', 'y'],
    ['HSET', 'h', 'f', 'v'],
    ['SADD', 's', 'm'],
  );
  await cluster.stopAll();
  await cluster.startAll();
  const client = await cluster.client(2);
  const [a, ttl, l, h, s] = await client.pipeline(
    ['GET', 'a'],
    ['TTL', 'a'],
    ['LRANGE', 'l', 0, -1],
    ['HGETALL', 'h'],
    ['SMEMBERS', 's'],
  );
  expect([a, l, h, s]).toEqual(['1', ['x', 'y'], ['f', 'v'], ['m']]);
  expect(ttl).toBeGreaterThan(900);
});
