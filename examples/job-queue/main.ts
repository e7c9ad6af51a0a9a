/** A worker stalls on a job. Its claim expires, and another worker completes the job instead. */
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type RslNode, startNode } from '@rsl/node';
import getPort from 'get-port';
import { type Job, jobQueue } from './jobs.ts';

type Worker = RslNode<typeof jobQueue>;

// In production, each node is a separate process.
const folder = await mkdtemp(join(tmpdir(), 'rsl-job-queue-'));
const freeAddress = async (): Promise<string> => `127.0.0.1:${await getPort()}`;
const members = { 1: await freeAddress(), 2: await freeAddress(), 3: await freeAddress() };
const start = (id: number): Promise<Worker> =>
  startNode({ machine: jobQueue, id, members, dataDir: join(folder, `${id}`) });
const [first, second, third] = await Promise.all([start(1), start(2), start(3)]);
await first.createGroup();

/** Waits for a job and claims it. */
async function claim(worker: Worker, durationMs: number): Promise<Job> {
  for (;;) {
    // If another worker claims the job first, the result is undefined. Start a new watch then,
    // because a further job may have restored the count that the old watch yielded last.
    for await (const count of worker.watch.waitingCount()) if (count > 0) break;
    const job = await worker.commands.claim(durationMs);
    if (job !== undefined) return job;
  }
}

const completed: string[] = [];
async function complete(worker: Worker, { attempt, id, payload }: Job): Promise<void> {
  await worker.commands.acknowledge({ id, attempt });
  completed.push(`${payload}, attempt ${attempt}`);
}

await third.commands.put('send the letter');
await third.commands.put('print the invoice');

// The first worker claims a job for 100 ms and does not complete it in time.
const stalledJob = await claim(first, 100);

// The second worker completes both jobs. The stalled claim expires even though nothing is written.
await complete(second, await claim(second, 60_000));
await complete(second, await claim(second, 60_000));
assert.deepEqual(completed, ['print the invoice, attempt 1', 'send the letter, attempt 2']);

// The first worker's late acknowledgement is rejected.
await assert.rejects(complete(first, stalledJob), { code: 'claim-expired' });
console.log('completed:', completed.join('; '));

await Promise.all([first.close(), second.close(), third.close()]);
await rm(folder, { recursive: true });
