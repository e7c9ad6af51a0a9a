/**
 * Runs unmodified BullMQ, with its producers, workers and event listeners on different replicas of
 * one group. `npm run e2e -- bullmq` tests failover.
 */
import {
  FlowProducer,
  type Job,
  type Processor,
  Queue,
  QueueEvents,
  Worker,
  type WorkerOptions,
} from 'bullmq';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test, vi } from 'vitest';
import { Cluster } from '../cluster.ts';

const hourMs = 3_600_000;
let cluster: Cluster;
/** Each test has its own queue. */
let name: string;
let queue: Queue;
let errors: Error[];
let clients: { close(force: true): Promise<void> }[];

beforeAll(async () => {
  cluster = await Cluster.start();
});
beforeEach(({ task }) => {
  [name, errors, clients] = [`queue-${task.id}`, [], []];
  queue = track(new Queue(name, on(1)));
});
afterEach(async () => {
  const errorsBeforeClosing = [...errors];
  await Promise.all(clients.map((client) => client.close(/* force */ true)));
  vi.restoreAllMocks();
  expect(errorsBeforeClosing).toEqual([]);
});
afterAll(() => cluster.destroy());

/** Returns the options that connect to replica `id`. */
const on = (id: number) => ({ connection: { url: `redis://${cluster.node(id).server.address}` } });

function track<T extends FlowProducer | Queue | QueueEvents | Worker>(client: T): T {
  (client as NodeJS.EventEmitter).on('error', (error: Error) => errors.push(error));
  clients.push(client);
  return client;
}

function work(processor: Processor | null, options: Partial<WorkerOptions> = {}): Worker {
  return track(new Worker(name, processor, { ...on(2), lockDuration: hourMs, ...options }));
}

/** Resolves with the next `count` jobs that the workers complete. */
function completions(count: number, ...workers: Worker[]): Promise<Job[]> {
  const jobs: Job[] = [];
  return new Promise((resolve, reject) => {
    for (const worker of workers) {
      worker.on('error', reject).on('completed', (job) => {
        if (jobs.push(job) === count) resolve([...jobs]);
      });
    }
  });
}

const succeed: Processor = async () => 'done';
const namesOf = (jobs: readonly Job[]): string[] => jobs.map((job) => job.name);
const addJobs = (count: number): Promise<Job[]> =>
  queue.addBulk(Array.from({ length: count }, (_, i) => ({ name: `${i}`, data: { i } })));

test('BullMQ accepts the version and the eviction policy, and finds its workers', async () => {
  const warn = vi.spyOn(console, 'warn');
  await work(succeed, { ...on(1), name: 'ann' }).waitUntilReady();
  expect(await queue.getWorkers()).toMatchObject([{ rawname: expect.stringContaining(':w:ann') }]);
  expect(warn).not.toHaveBeenCalled();
});

test('workers on two replicas complete each job of a bulk once', async () => {
  const added = await addJobs(500);
  const workers = [2, 3].map((id) => work(succeed, { ...on(id), concurrency: 25 }));
  expect(new Set(namesOf(await completions(500, ...workers)))).toEqual(new Set(namesOf(added)));
  expect(await queue.getJobCounts()).toMatchObject({ completed: 500, active: 0, waiting: 0 });
});

test('a delayed job runs when it is due or promoted, and not before', async () => {
  const worker = work(succeed);
  const first = completions(1, worker);
  const late = await queue.add('late', {}, { delay: hourMs });
  await queue.add('soon', {}, { delay: 200 });
  const [soon] = (await first) as [Job];
  expect(soon.name).toBe('soon');
  expect(soon.processedOn).toBeGreaterThanOrEqual(soon.timestamp + 200);
  expect(await late.getState()).toBe('delayed');
  const [second] = await Promise.all([completions(1, worker), late.promote()]);
  expect(namesOf(second)).toEqual(['late']);
});

test('jobs run in the order of their priorities', async () => {
  for (const priority of [3, 1, 2_000_000, 2]) await queue.add(`${priority}`, {}, { priority });
  expect(namesOf(await completions(4, work(succeed)))).toEqual(['1', '2', '3', '2000000']);
});

test('a job is retried with backoff until it succeeds or runs out of attempts', async () => {
  const events = track(new QueueEvents(name, { ...on(3), lastEventId: '0' }));
  work(async ({ attemptsMade }) => {
    if (attemptsMade < 2) throw new Error(`attempt ${attemptsMade + 1}`);
    return 'done';
  });
  const add = (attempts: number): Promise<Job> =>
    queue.add('flaky', {}, { attempts, backoff: { type: 'exponential', delay: 10 } });
  expect(await (await add(3)).waitUntilFinished(events)).toBe('done');
  await expect((await add(2)).waitUntilFinished(events)).rejects.toThrow('attempt 2');
});

test('the parent of a flow runs after its children, and gets their results', async () => {
  const leaf = (n: number) => ({ name: 'leaf', queueName: name, data: { n } });
  const sum = { name: 'sum', queueName: name, data: { n: 0 } };
  const children = [leaf(1), { ...sum, children: [leaf(2), leaf(4)] }];
  await track(new FlowProducer(on(3))).add({ ...sum, name: 'root', children });
  const worker = work(async (job: Job<{ n: number }>) =>
    Object.values(await job.getChildrenValues<number>()).reduce((a, b) => a + b, job.data.n),
  );
  expect((await completions(5, worker)).at(-1)).toMatchObject({ name: 'root', returnvalue: 7 });
});

test('a rate limit applies to the workers of all replicas together', async () => {
  await addJobs(3);
  const limiter = { max: 2, duration: hourMs };
  const take = (id: number) => work(null, { ...on(id), limiter }).getNextJob('t', { block: false });
  expect([(await take(2))?.name, (await take(3))?.name]).toEqual(['0', '1']);
  expect(await take(1)).toBeUndefined();
  expect(await queue.getRateLimitTtl()).toBeGreaterThan(hourMs / 2);
  await queue.removeRateLimitKey();
  expect((await take(1))?.name).toBe('2');
});

test('a job scheduler produces jobs up to its limit, and can be removed', async () => {
  await queue.upsertJobScheduler('tick', { every: 50, limit: 3 });
  const jobs = await completions(3, work(succeed));
  expect(jobs).toMatchObject([1, 2, 3].map((count) => ({ opts: { repeat: { count } } })));
  await queue.upsertJobScheduler('later', { pattern: '0 0 * * *', startDate: Date.now() + hourMs });
  expect(await queue.getDelayedCount()).toBe(1);
  expect(await queue.removeJobScheduler('later')).toBe(true);
  expect(await queue.getDelayedCount()).toBe(0);
});

test('QueueEvents reports the events of a job in order', async () => {
  const events = track(new QueueEvents(name, { ...on(3), lastEventId: '0' }));
  const expected = ['added', 'waiting', 'active', 'progress', 'completed'] as const;
  const seen: string[] = [];
  for (const event of expected) events.on(event, () => seen.push(event));
  const completed = new Promise((resolve) => events.on('completed', resolve));
  await events.waitUntilReady();
  work(async (job) => await job.updateProgress(50).then(() => 'done'));
  const { id: jobId } = await queue.add('job', {});
  expect(await completed).toMatchObject({ jobId, returnvalue: 'done' });
  expect(seen).toEqual(expected);
});

test('a job whose worker has died stalls, and runs on another worker', async () => {
  await addJobs(1);
  const dead = work(null, { lockDuration: 100 });
  expect((await dead.getNextJob('token'))?.name).toBe('0');
  const [job] = await completions(1, work(succeed, { ...on(3), stalledInterval: 100 }));
  expect(job).toMatchObject({ name: '0', attemptsStarted: 2, stalledCounter: 1 });
});

test('a flow may have 1,000 children', async () => {
  const children = Array.from({ length: 1_000 }, (_, i) => ({ name: `${i}`, queueName: name }));
  await track(new FlowProducer(on(2))).add({ name: 'parent', queueName: name, children });
  expect(await queue.getWaitingCount()).toBe(1_000);
});

test('clean, drain and obliterate remove jobs and their keys', async () => {
  await addJobs(20);
  const worker = work(succeed, { concurrency: 10 });
  await completions(20, worker);
  await worker.close();
  await addJobs(300);
  // A negative grace period also covers the jobs of the current millisecond.
  expect(await queue.clean(-hourMs, 0, 'completed')).toHaveLength(20);
  expect(await queue.clean(-hourMs, 100, 'wait')).toHaveLength(100);
  await queue.drain();
  expect(await queue.count()).toBe(0);
  await addJobs(10);
  await queue.obliterate();
  const client = await cluster.client(3);
  expect(await client.call('KEYS', `bull:${name}:*`)).toEqual([]);
  client.close();
});
