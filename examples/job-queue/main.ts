/** A worker stalls on a job. Its claim expires, and another worker completes the job instead. */
import assert from 'node:assert/strict';
import { type Replica, startReplica } from '@rsl/core';
import { MemoryNetwork, memoryLog, memoryTransport } from '@rsl/core/testing';
import { type Command, createJobQueue, type Job, type Result } from './jobs.ts';

interface Worker {
  readonly replica: Replica<Command, Result>;
  readonly queue: ReturnType<typeof createJobQueue>;
}

const network = new MemoryNetwork();
const members = [1, 2, 3].map((id) => ({ id, addresses: { memory: `replica-${id}` } }));
const workers: Worker[] = await Promise.all(
  members.map(async ({ id, addresses }) => {
    const queue = createJobQueue();
    const replica = await startReplica({
      group: 'jobs',
      self: id,
      stateMachine: queue,
      log: memoryLog(),
      transport: memoryTransport(network, addresses.memory),
    });
    return { replica, queue };
  }),
);
const [first, second] = workers as [Worker, Worker, Worker];
await first.replica.bootstrap(members);

/** Waits for a job and claims it. Checks the local state again after every executed slot. */
async function claim({ queue, replica }: Worker, durationMs: number): Promise<Job> {
  for await (const _ of replica.executed({ from: Math.max(1, replica.executedThrough) })) {
    if (!queue.hasUnclaimedJob()) continue;
    // If another worker claims the job first, the result is undefined and the loop continues.
    const job = await replica.propose({ kind: 'claim', durationMs });
    if (typeof job === 'object') return job;
  }
  throw new Error('the stream of executed slots has ended');
}

const completed: string[] = [];
async function complete({ replica }: Worker, { attempt, id, payload }: Job): Promise<void> {
  await replica.propose({ kind: 'acknowledge', id, attempt });
  completed.push(`${payload}, attempt ${attempt}`);
}

await first.replica.propose({ kind: 'put', payload: 'send the letter' });
await first.replica.propose({ kind: 'put', payload: 'print the invoice' });

// The first worker claims a job for 100 ms and does not complete it in time.
const stalledJob = await claim(first, 100);

// The second worker completes both jobs. The stalled claim expires even though nothing is written.
await complete(second, await claim(second, 10_000));
await complete(second, await claim(second, 10_000));
assert.deepEqual(completed.toSorted(), [
  'print the invoice, attempt 1',
  'send the letter, attempt 2',
]);

// The first worker's late acknowledgement is rejected.
await assert.rejects(complete(first, stalledJob), {
  code: 'RSL_APPLICATION',
  applicationCode: 'claim-expired',
});
console.log('completed:', completed.join('; '));
await Promise.all(workers.map(({ replica }) => replica.close()));
