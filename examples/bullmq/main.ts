/** Adds jobs while a worker processes them, and kills the leader halfway. No job is lost. */
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { type Job, Queue, Worker } from 'bullmq';
import { startServers } from './servers.ts';

const folder = await mkdtemp(join(tmpdir(), 'rsl-bullmq-'));
const servers = await startServers(folder);
// Clients use the first server that works. Make it the leader, so that its death is the worst case.
await servers[0].command('leader', 'campaign');

const connection = {
  sentinels: servers.map(({ address }) => address),
  name: 'rsl',
  socketTimeout: 12_000,
  connectTimeout: 2_000,
};

// A job can run twice after a failover, so its effect must be safe to repeat.
const welcomed = new Set<string>();
const welcome = async ({ data }: Job<{ user: string }>) => void welcomed.add(data.user);
const worker = new Worker('mail', welcome, {
  connection,
  concurrency: 10,
  maxStalledCount: 10,
  // A job that the dead server was handing out waits for these two. Both default to 30 s.
  lockDuration: 2_000,
  stalledInterval: 1_000,
});
const queue = new Queue('mail', { connection });
worker.on('error', ({ message }) => console.log(`worker: ${message}`));
queue.on('error', ({ message }) => console.log(`queue: ${message}`));

const jobCount = 200;
for (let i = 0; i < jobCount; i += 1) {
  // With a job ID, an add that the client sends again after a failover creates no second job.
  const added = queue.add('welcome', { user: `user-${i}` }, { jobId: `welcome-${i}` });
  if (i === jobCount / 2) await servers[0].kill();
  await added;
}

while ((await queue.getJobCountByTypes('completed', 'failed')) < jobCount) await delay(100);
assert.equal(await queue.getCompletedCount(), jobCount);
assert.equal(welcomed.size, jobCount);
console.log(`all ${jobCount} jobs completed, although the leader was killed`);

await Promise.all([worker.close(), queue.close()]);
await Promise.all(servers.map((server) => server.kill()));
await rm(folder, { recursive: true });
