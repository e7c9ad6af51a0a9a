/** Runs unmodified Redis libraries and redis-cli against different replicas of one group. */
import { execFile, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { createKeyv } from '@keyv/redis';
import { createAdapter } from '@socket.io/redis-adapter';
import { createAdapter as createStreamsAdapter } from '@socket.io/redis-streams-adapter';
import Queue from 'bull';
import { RedisStore } from 'connect-redis';
import { Redis } from 'ioredis';
import { RateLimiterRedis } from 'rate-limiter-flexible';
import { createClient } from 'redis';
import { Mutex, Semaphore } from 'redis-semaphore';
import Redlock from 'redlock';
import { Server, type Socket } from 'socket.io';
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import { Cluster } from '../cluster.ts';

const hourMs = 3_600_000;
const lockOptions = { lockTimeout: hourMs, acquireAttemptsLimit: 1 };
let cluster: Cluster;

beforeAll(async () => {
  cluster = await Cluster.start();
});
beforeEach(async () => {
  await ioredis(1).flushall();
});
afterAll(() => cluster.destroy());

const urlOf = (id: number): string => `redis://${cluster.node(id).server.address}`;

function ioredis(id: number): Redis {
  const client = new Redis(urlOf(id));
  onTestFinished(() => client.disconnect());
  return client;
}

async function nodeRedis(id: number) {
  const client = await createClient({ url: urlOf(id) }).connect();
  onTestFinished(() => client.destroy());
  return client;
}

test('redlock excludes others until the lock is released', async () => {
  const redlock = (id: number) =>
    new Redlock([ioredis(id) as unknown as Redlock.CompatibleRedisClient], { retryCount: 0 });
  const lock = await redlock(1).lock('lock', hourMs);
  await expect(redlock(2).lock('lock', hourMs)).rejects.toThrow('Exceeded');
  await lock.extend(2 * hourMs);
  expect(await ioredis(3).pttl('lock')).toBeGreaterThan(hourMs);
  await lock.unlock();
  const next = await redlock(2).lock('lock', hourMs);
  expect(await ioredis(3).get('lock')).toBe(next.value);
});

test.each([
  ['Mutex', 1, (id: number) => new Mutex(ioredis(id), 'm', lockOptions)],
  ['Semaphore', 2, (id: number) => new Semaphore(ioredis(id), 's', 2, lockOptions)],
] as const)('a %s of redis-semaphore admits %i', async (_, limit, create) => {
  const holders = [1, 2].slice(0, limit).map((id) => create(id));
  for (const holder of holders) await holder.acquire();
  const late = create(3);
  expect(await late.tryAcquire()).toBe(false);
  for (const holder of holders) await holder.release();
  expect(await late.tryAcquire()).toBe(true);
  await late.release();
});

test('rate-limiter-flexible shares one limit', async () => {
  const limiter = (id: number) =>
    new RateLimiterRedis({ storeClient: ioredis(id), points: 2, duration: 3_600 });
  expect(await limiter(1).consume('ann')).toMatchObject({ remainingPoints: 1 });
  expect(await limiter(2).consume('ann')).toMatchObject({ remainingPoints: 0 });
  await expect(limiter(3).consume('ann')).rejects.toMatchObject({ consumedPoints: 3 });
  expect(await limiter(1).delete('ann')).toBe(true);
  expect(await limiter(2).get('ann')).toBeNull();
});

test('connect-redis stores, lists and destroys sessions', async () => {
  const a = new RedisStore({ client: await nodeRedis(1) });
  const b = new RedisStore({ client: await nodeRedis(2) });
  const session = { cookie: { originalMaxAge: hourMs }, user: 'ann' };
  await a.set('id', session);
  await b.touch('id', session);
  expect(await b.all()).toEqual([{ ...session, id: 'id' }]);
  await b.destroy('id');
  expect(await a.length()).toBe(0);
});

test('@keyv/redis sets, deletes and clears', async () => {
  const keyv = createKeyv(urlOf(1), { namespace: 'cache' });
  onTestFinished(() => keyv.disconnect());
  await keyv.set('a', { n: 1 }, hourMs);
  await keyv.set('b', 2);
  expect(await keyv.get('a')).toEqual({ n: 1 });
  expect(await keyv.delete('a')).toBe(true);
  expect(await keyv.get(['a', 'b'])).toEqual([undefined, 2]);
  await keyv.clear();
  expect(await ioredis(2).dbsize()).toBe(0);
});

test('@socket.io/redis-adapter collects answers from other replicas', async () => {
  const start = async (id: number): Promise<Server> => {
    const subscriber = ioredis(id);
    const io = new Server(createServer(), { adapter: createAdapter(ioredis(id), subscriber) });
    io.on('who', (answer: (id: number) => void) => answer(id));
    // The reply follows the confirmations of the adapter's subscriptions.
    await subscriber.ping();
    return io;
  };
  const [first] = await Promise.all([start(1), start(2), start(3)]);
  expect(new Set(await first.serverSideEmitWithAck('who'))).toEqual(new Set([2, 3]));
});

test('@socket.io/redis-streams-adapter replays the events that a client has missed', async () => {
  const start = async (id: number): Promise<[Server, url: string]> => {
    const http = createServer().listen(0, '127.0.0.1');
    const adapter = createStreamsAdapter(ioredis(id));
    const io = new Server(http, { adapter, connectionStateRecovery: {} });
    onTestFinished(() => io.close());
    await once(http, 'listening');
    const { port } = http.address() as AddressInfo;
    return [io, `http://127.0.0.1:${port}/socket.io/?EIO=4&transport=polling`];
  };
  const [[sender], [first, firstUrl], [, secondUrl]] = await Promise.all([
    start(1),
    start(2),
    start(3),
  ]);
  const connected = once(first, 'connection');
  const readFirst = await connectByPolling(firstUrl, {});
  // An adapter reads only the entries that follow its first XREAD, so repeat the first event.
  const timer = setInterval(() => sender.emit('early'), 20);
  const received = await readFirst('"early"').finally(() => clearInterval(timer));
  const [, pid, offset] = /"pid":"(.+?)".*"early","(.+?)"/s.exec(received) ?? [];

  const [socket] = (await connected) as [Socket];
  const client = ioredis(3);
  socket.conn.close(/* discard */ true);
  await expect.poll(() => client.exists(`sio:session:${pid}`)).toBe(1);
  sender.emit('missed');
  await expect
    .poll(async () => String(await client.xrange('socket.io', '-', '+')))
    .toContain('missed');
  const readSecond = await connectByPolling(secondUrl, { pid, offset });
  expect(await readSecond('"pid"')).toContain('"missed"');
});

/** Connects to Socket.IO. Returns a function that reads packets until they contain a text. */
async function connectByPolling(url: string, auth: object) {
  const { sid } = JSON.parse((await (await fetch(url)).text()).slice(1)) as { sid: string };
  await fetch(`${url}&sid=${sid}`, { method: 'POST', body: `40${JSON.stringify(auth)}` });
  return async (text: string): Promise<string> => {
    let packets = '';
    while (!packets.includes(text)) {
      const response = await fetch(`${url}&sid=${sid}`);
      expect(response.status).toBe(200);
      packets += await response.text();
    }
    return packets;
  };
}

/** Debian's Python, which sees the package python3-rq. */
const python = '/usr/bin/python3';
const rqProgram = `
import json, sys
from redis import Redis
from rq import Queue, Retry, Worker
producer, consumer = (Redis.from_url(url) for url in sys.argv[1:])
queue = Queue(connection=producer)
first = queue.enqueue('operator.add', 1, 2)
second = queue.enqueue('operator.mul', 3, 4, depends_on=first)
failing = queue.enqueue('operator.truediv', 1, 0, retry=Retry(max=1))
Worker(['default'], connection=consumer).work(burst=True, logging_level='CRITICAL')
print(json.dumps([
  [job.get_status(), job.return_value(), len(job.results())] for job in (first, second, failing)
]))`;

test('RQ runs dependent and failing jobs, and stores their results', async ({ skip }) => {
  if (spawnSync(python, ['-c', 'import rq']).status !== 0) skip('python3-rq is not installed');
  const { stdout } = await promisify(execFile)(python, ['-c', rqProgram, urlOf(1), urlOf(2)]);
  expect(JSON.parse(stdout)).toEqual([
    ['finished', 3, 1],
    ['finished', 12, 1],
    ['failed', null, 1],
  ]);
});

async function bull(id: number): Promise<Queue.Queue> {
  const queue = new Queue('jobs', urlOf(id));
  onTestFinished(() => queue.close());
  return await queue.isReady();
}

const addJobs = (queue: Queue.Queue, optionsOf: (i: number) => Queue.JobOptions = () => ({})) =>
  queue.addBulk(Array.from({ length: 1_000 }, (_, i) => ({ data: { i }, opts: optionsOf(i) })));

test('Bull adds jobs in bulks of 1,000, and cleans 5,000 at once', async () => {
  const queue = await bull(1);
  const ids = new Set<string>();
  for (let i = 0; i < 5; i++) for (const { id } of await addJobs(queue)) ids.add(String(id));
  expect(ids.size).toBe(5_000);
  expect(new Set(await ioredis(2).lrange('bull:jobs:wait', 0, -1))).toEqual(ids);
  // A negative grace period also covers the jobs of the current millisecond.
  expect(new Set<unknown>(await queue.clean(-hourMs, 'wait'))).toEqual(ids);
  expect(await ioredis(3).keys('bull:jobs:*')).toEqual(['bull:jobs:id']);
});

test('Bull reports a bulk that is too large, and adds the next one', async () => {
  await ioredis(1).script('FLUSH');
  const queue = await bull(1);
  await expect(addJobs(queue, (i) => ({ jobId: `${i}`.padEnd(999, 'x') }))).rejects.toThrow(
    'EXECABORT',
  );
  expect(await queue.getWaitingCount()).toBe(0);
  await addJobs(queue);
  expect(await queue.getWaitingCount()).toBe(1_000);
});

test('Bull runs all of 1,000 delayed jobs with priorities that come due together', async () => {
  const timestamp = Date.now() - hourMs;
  const priorityOf = (i: number): number => 1 + (i % 10);
  await addJobs(await bull(1), (i) => ({ delay: 1, priority: priorityOf(i), timestamp }));
  const worker = await bull(2);
  expect(await worker.getDelayedCount()).toBe(1_000);
  const done: number[] = [];
  await new Promise<void>((resolve, reject) => {
    worker.on('error', reject).on('completed', () => done.length === 1_000 && resolve());
    worker.process(async ({ data }: Queue.Job<{ i: number }>) => done.push(data.i)).catch(reject);
  });
  expect(new Set(done).size).toBe(1_000);
  expect(done.map(priorityOf)).toEqual(done.map(priorityOf).sort((a, b) => a - b));
});

const names = Array.from({ length: 200 }, (_, i) => `n${i}`);

async function fill(): Promise<void> {
  const client = ioredis(1);
  const pairs = names.flatMap((name) => [name, name]);
  await client.mset(pairs);
  await client.hset('hash', ...pairs);
  await client.sadd('set', names);
  await client.zadd('zset', ...names.flatMap((name) => [1, name]));
}

async function collect(pages: AsyncIterable<unknown[]>): Promise<Set<unknown>> {
  const items = [];
  for await (const page of pages) items.push(...page);
  return new Set(items);
}

test('the scan iterators of both clients return every item', async () => {
  await fill();
  const [a, b] = [ioredis(2), await nodeRedis(3)];
  expect(await collect(a.scanStream({ match: 'n*' }))).toEqual(new Set(names));
  expect(await collect(a.sscanStream('set'))).toEqual(new Set(names));
  expect(await collect(a.hscanStream('hash'))).toEqual(new Set(names));
  expect(await collect(a.zscanStream('zset'))).toEqual(new Set([...names, '1']));
  expect(await collect(b.scanIterator({ TYPE: 'string' }))).toEqual(new Set(names));
  expect(await collect(b.sScanIterator('set'))).toEqual(new Set(names));
  const fields = names.map((name) => ({ field: name, value: name }));
  expect(await collect(b.hScanIterator('hash'))).toEqual(new Set(fields));
  const members = names.map((value) => ({ value, score: 1 }));
  expect(await collect(b.zScanIterator('zset'))).toEqual(new Set(members));
});

test('redis-cli supports --scan, --bigkeys and --stat', async ({ skip }) => {
  if (spawnSync('stdbuf', ['-oL', 'redis-cli', '-v']).status !== 0) {
    skip('redis-cli or stdbuf is not installed');
  }
  await fill();
  const run = async (...args: string[]): Promise<string> =>
    (await promisify(execFile)('redis-cli', ['-u', urlOf(1), ...args])).stdout.trim();
  expect(new Set((await run('--scan', '--pattern', 'n*')).split('\n'))).toEqual(new Set(names));
  expect(await run('--bigkeys')).toMatch(/Biggest +zset found .*zset.* has 200 members/);

  // --stat never exits, and does not flush its output to a pipe.
  const stat = spawn('stdbuf', ['-oL', 'redis-cli', '-u', urlOf(1), '--stat']);
  onTestFinished(() => void stat.kill());
  let row = '';
  for await (row of createInterface(stat.stdout)) if (/^\d/.test(row)) break;
  expect(row).toMatch(/^203 +[\d.]+[KM] +\d+ +0 +\d+ \(\+0\) +\d+ *$/);
});
