/** Pub/sub: its protocol, its counts across replicas, and when a subscriber is disconnected. */
import { Readable } from 'node:stream';
import { RslError } from '@rsl/core';
import { bundleOf, Database } from '@rsl/fixtures/server/database.ts';
import { RedisClient } from '@rsl/fixtures/server/redis-client.ts';
import { textOf } from '@rsl/fixtures/server/resp-reader.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { encodeServerBundle } from '../../src/bundle/server-bundle.ts';
import { subscriptionLimits } from '../../src/state/pubsub/subscription-counts.ts';
import { eventFlagsCommand, subscriberCountsCommand } from '../../src/state-commands/pubsub.ts';
import { Cluster } from '../cluster.ts';
import { RealRedis } from '../real-redis.ts';
import { ServerUnderTest, type TestLimits } from '../server-under-test.ts';

/** `subscriber` is subscribed to the channel `a`. */
async function start(limits: TestLimits = {}) {
  const server = await ServerUnderTest.start(limits);
  onTestFinished(() => server.close());
  const [subscriber, client] = [await server.client(), await server.client()];
  await subscriber.call('SUBSCRIBE', 'a');
  return { server, subscriber, client };
}

const register = (database: Database, words: string): string =>
  String(
    database.replica.executeNow(encodeServerBundle(subscriberCountsCommand, words.split(' '))),
  );

/** Returns the bytes that a subscriber receives, and the replies of a second client. */
async function recordSession(port: number, version: number): Promise<unknown[]> {
  const [subscriber, client] = [await RedisClient.connect(port), await RedisClient.connect(port)];
  await subscriber.call('HELLO', version);
  let received = '';
  subscriber.socket.on('data', (bytes) => (received += bytes.toString('latin1')));
  subscriber.send(
    'UNSUBSCRIBE\nUNSUBSCRIBE x\nSUBSCRIBE\nSUBSCRIBE a "\\xff" a\nPSUBSCRIBE a* __key*\n' +
      'SSUBSCRIBE a\nPING\nPING x\nPING x y\nGET k\nGET\nPUBSUB NUMPAT\n',
  );
  await subscriber.replies(15);
  const events = 'notify-keyspace-events';
  const lines = `PUBLISH a 1|PUBLISH \xff \xfe|PUBLISH z 2|MULTI|SPUBLISH a 3|PUBLISH ab 4|EXEC
    PUBSUB CHANNELS a*|PUBSUB SHARDCHANNELS|PUBSUB NUMSUB a z|PUBSUB SHARDNUMSUB a|PUBSUB NUMSUB
    PUBSUB NUMPAT x|PUBSUB CHANNELS a b|PUBSUB what|CONFIG SET ${events}|CONFIG SET ${events} ?
    MULTI|PUBSUB what|EXEC|MULTI|PUBSUB NUMPAT x|EXEC|MULTI|PUBSUB CHANNELS a b|EXEC
    CONFIG SET ${events} K x|CONFIG SET ${events} K ${events} E|CONFIG SET ${events} mEKA
    CONFIG GET ${events}|CONFIG SET ${events} nEKl|CONFIG GET ${events}|RPUSH l 1|DEL l`;
  const replies = await client.pipeline(...lines.split(/\||\n +/).map((line) => line.split(' ')));
  subscriber.send(
    'PUNSUBSCRIBE a*\nPUNSUBSCRIBE\nUNSUBSCRIBE a\nUNSUBSCRIBE\nGET k\nSUNSUBSCRIBE\nGET k\n' +
      'SUBSCRIBE a\nRESET\nGET k\nQUIT\n',
  );
  await subscriber.waitForClose();
  client.close();
  return [received, replies];
}

test.for([2, 3])('sends the same bytes as Redis in RESP%i', async (version, { skip }) => {
  const redis = await RealRedis.start();
  if (typeof redis === 'string') return skip(redis);
  onTestFinished(() => redis.stop());
  const server = await ServerUnderTest.start();
  onTestFinished(() => server.close());
  const expected = await recordSession(redis.port, version);
  expect(await recordSession(server.port, version)).toEqual(expected);
});

test('replicas deliver in one order, share their counts, and replay nothing', async () => {
  const cluster = await Cluster.start();
  onTestFinished(() => cluster.destroy());
  const connectAll = () => Promise.all(cluster.ids.map((id) => cluster.client(id)));
  const [subscribers, publishers] = [await connectAll(), await connectAll()];
  const confirmations = await Promise.all(subscribers.map((each) => each.call('SUBSCRIBE', 'a')));
  expect(confirmations).toEqual(Array(3).fill(['subscribe', 'a', 1]));
  await Promise.all(
    publishers.map(async (publisher, id) => {
      for (let i = 0; i < 5; i++) expect(await publisher.call('PUBLISH', 'a', 5 * id + i)).toBe(3);
    }),
  );
  const [first = [], ...others] = await Promise.all(subscribers.map((each) => each.replies(15)));
  expect(new Set(first.map(textOf)).size).toBe(15);
  expect(others).toEqual([first, first]);

  const leader = cluster.leader() ?? 1;
  await cluster.stopOne(leader);
  await cluster.startOne(leader);
  const [late, client] = [await cluster.client(leader), await cluster.client(leader)];
  expect(await late.call('SUBSCRIBE', 'a')).toEqual(['subscribe', 'a', 1]);
  expect(await client.call('PUBLISH', 'a', 'last')).toBe(3);
  const replies = await Promise.all([...subscribers, late].map((each) => each.reply()));
  expect(replies.filter(Boolean).map(textOf)).toEqual(Array(3).fill('message,a,last'));
});

test('a subscriber receives exactly the messages that counted it', async () => {
  const { server, subscriber } = await start();
  const counts: string[] = [];
  vi.spyOn(server.replica, 'propose').mockImplementation(async (bundle) => {
    const run = (bytes: Uint8Array) => server.replica.executeNow(bytes);
    const publish = () => counts.push(String(run(bundleOf(`PUBLISH b ${counts.length}`))).trim());
    publish();
    const reply = run(bundle);
    publish();
    return reply;
  });
  subscriber.send('SUBSCRIBE b\nUNSUBSCRIBE b\nPING\n');
  expect((await subscriber.replies(5)).map(textOf).join(' ')).toBe(
    'subscribe,b,2 message,b,1 message,b,2 unsubscribe,b,1 pong,',
  );
  expect(counts).toEqual([':0', ':1', ':1', ':0']);
});

test('counts survive a snapshot, ignore old updates, and end on restart or expiry', async () => {
  const original = new Database();
  register(original, '1 x 2 OPEN ca 2 pa* 1');
  register(original, '2 y 1 OPEN ca 4');
  register(original, '1 x 1 OPEN ca 9');
  original.replica.executeNow(encodeServerBundle(eventFlagsCommand, [5]));
  const copy = await original.copy();
  expect([...copy.machine.save(1)]).toEqual([...original.machine.save(1)]);
  expect(copy.run('PUBLISH', 'a', 1)).toBe(7);
  register(copy, '2 restarted 1 OPEN');
  expect(copy.run('PUBLISH', 'a', 1)).toBe(3);
  expect(copy.machine.wakeAtMs()).toBe(copy.replica.timeMs + subscriptionLimits.lifetimeMs);
  copy.advanceTime(subscriptionLimits.lifetimeMs);
  expect(copy.run('PUBLISH', 'a', 1)).toBe(0);
  expect(register(copy, '1 x 3 UPDATE')).toMatch(/expired/);
});

test('an expired key is announced without any command', async () => {
  const { server, subscriber, client } = await start();
  await subscriber.call('SUBSCRIBE', '__keyevent@0__:expired');
  await client.pipeline(
    ['CONFIG', 'SET', 'notify-keyspace-events', 'Ex'],
    ['SET', 'k', 1, 'PX', 5],
  );
  server.replica.advanceTime(5);
  expect(await subscriber.reply()).toEqual(['message', '__keyevent@0__:expired', 'k']);
  expect(await client.call('CLIENT', 'LIST')).toMatch(/flags=P db=0 sub=2 psub=0 ssub=0/);
});

test('a snapshot load disconnects subscribers, and new ones are served', async () => {
  const { server, subscriber, client } = await start();
  await server.machine.load(Readable.from(server.machine.save(1)));
  expect(await subscriber.reply()).toBeUndefined();
  await client.call('SUBSCRIBE', 'a');
  expect(String(server.replica.executeNow(bundleOf('PUBLISH a 1')))).toBe(':1\r\n');
  expect(await client.reply()).toEqual(['message', 'a', '1']);
});

test('a server that cannot reach the group disconnects its subscribers', async () => {
  const { server, subscriber, client } = await start({ subscriptionRenewalMs: 5, timeoutMs: 100 });
  vi.spyOn(server.replica, 'propose').mockRejectedValue(new RslError('RSL_CLOSED', 'no quorum'));
  expect(await subscriber.reply()).toBeUndefined();
  expect(await client.call('PING')).toBe('PONG');
});

test('a server whose counts have expired disconnects its subscribers', async () => {
  const { server, subscriber } = await start({ subscriptionRenewalMs: 5 });
  server.replica.advanceTime(subscriptionLimits.lifetimeMs);
  expect(await subscriber.reply()).toBeUndefined();
});

test('a subscriber that does not read is disconnected', async () => {
  const { server, subscriber, client } = await start({ clientBytesMax: 4_000_000 });
  subscriber.socket.pause();
  let sent = 0;
  while ((await client.call('PUBLISH', 'a', 'x'.repeat(400_000))) === 1) sent++;
  expect(sent).toBeLessThan(80);
  expect(server.server.counters.closedByServer).toBe(1);
  subscriber.close();
});

test('a full queue disconnects only the subscribers that may miss a message', async () => {
  const { server, subscriber, client } = await start({ clientBytesMax: 1_000_000 });
  const byPattern = await server.client();
  await byPattern.call('PSUBSCRIBE', '*');
  await client.call('SUBSCRIBE', 'b');
  server.replica.executeNow(bundleOf('PUBLISH b 1', `PUBLISH a ${'x'.repeat(500_000)}`));
  expect([await subscriber.reply(), await byPattern.reply()]).toEqual([undefined, undefined]);
  expect(await client.reply()).toEqual(['message', 'b', '1']);
});

test('a large subscription survives a failed proposal, and a larger one is refused', async () => {
  const { server, subscriber, client } = await start();
  server.replica.memoryBytesMax = 2 ** 26;
  await client.call('SET', 'k', 1);
  const names = Array.from({ length: 100 }, (_, i) => String(i).padEnd(1_000, '-'));
  expect(textOf(await subscriber.call('PSUBSCRIBE', ...names))).toMatch(/^ERR too many/);
  expect(textOf(await subscriber.call('SUBSCRIBE', names.join('')))).toMatch(/at most 8192 bytes/);
  server.replica.failNext(new RslError('RSL_CLOSED', 'no quorum'));
  await subscriber.call('SUBSCRIBE', ...names);
  expect(await client.call('PUBSUB', 'CHANNELS')).toHaveLength(101);
});

test('a costly pattern never refuses a write with a notification', async () => {
  const { subscriber, client } = await start();
  const long = 'a'.repeat(100_000);
  await subscriber.call('PSUBSCRIBE', `*${'a'.repeat(8_000)}b`);
  await client.call('CONFIG', 'SET', 'notify-keyspace-events', 'Kn');
  expect(await client.call('SET', long, 1)).toBe('OK');
  expect(await subscriber.reply()).toBeUndefined();
});

test('costly patterns never refuse PUBLISH, whose count becomes an upper bound', async () => {
  const original = new Database();
  register(original, `1 x 1 OPEN p*${'b'.repeat(8_000)} 2`);
  const burst = bundleOf(...Array<string>(20).fill(`PUBLISH ${'a'.repeat(75)} 1`));
  original.replica.executeNow(burst);
  for (const database of [await original.copy(), original]) {
    expect(String(database.replica.executeNow(burst))).toBe(':2\r\n'.repeat(20));
    database.replica.timeMs += 50;
    expect(String(database.replica.executeNow(burst))).toBe(`:0\r\n${':2\r\n'.repeat(19)}`);
    expect(database.run('PUBLISH', 'a'.repeat(100_000), 1)).toBe(2);
  }
});

test('only the subscriber whose patterns delay all messages is disconnected', async () => {
  const { server, subscriber, client } = await start();
  await subscriber.call('PSUBSCRIBE', 'a*');
  await client.call('PSUBSCRIBE', `*${'b'.repeat(8_000)}`);
  server.replica.executeNow(bundleOf(...Array<string>(200).fill(`PUBLISH ${'a'.repeat(450)} 1`)));
  expect(server.machine.refusals.busy).toBe(0);
  expect((await subscriber.replies(200)).filter(Boolean)).toHaveLength(200);
  expect(await client.reply()).toBeUndefined();
});

test('a blocked client receives messages, while its SUBSCRIBE and RESET wait', async () => {
  const { server, client } = await start();
  await client.call('HELLO', 3);
  await client.call('SUBSCRIBE', 'b');
  client.send('PING\nBLPOP l 0\nSUBSCRIBE c\nRESET\nPING\n');
  await client.reply();
  server.replica.executeNow(bundleOf('PUBLISH c 1', 'PUBLISH b 2'));
  expect(textOf(await client.reply())).toBe('message,b,2');
  server.replica.executeNow(bundleOf('RPUSH l x'));
  expect((await client.replies(4)).map(textOf).join(' ')).toBe('l,x subscribe,c,2 RESET PONG');
});
