/** Commands that the work budget refuses must show in the health and the counters of the group. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { Cluster } from '../../cluster.ts';

test('a spent work budget raises the alarm, and refused commands are no throughput', async () => {
  const cluster = await Cluster.start();
  onTestFinished(() => cluster.destroy());
  const { machine, replica } = cluster.node(1);
  const client = await cluster.client(1);
  const members = Array.from({ length: 10_000 }, (_, i) => [`${i}`, `member ${i}`]);
  await client.call('ZADD', 'source', ...members.flat());
  const executedCount = () => replica.histograms().batchCommands.sum;
  const countBefore = executedCount();

  // The server retries what the budget refuses, so each pipeline takes several attempts.
  const burst = Array.from({ length: 10 }, () => ['ZUNIONSTORE', 'union', '1', 'source']);
  let sentCount = 0;
  while (!replica.status().alarms.some(({ kind }) => kind === 'overloaded')) {
    expect(await client.pipeline(...burst)).toEqual(burst.map(() => 10_000));
    sentCount += burst.length;
    await sleep(1);
  }

  expect(await replica.checkHealth()).toMatchObject({ kind: 'degraded' });
  expect(executedCount() - countBefore).toBe(sentCount);
  expect(replica.status().counters.callsRefused).toBeGreaterThanOrEqual(machine.refusals.busy);
  // Only the member that proposed a command counts its refusal.
  expect(cluster.node(2).replica.status().counters.callsRefused).toBe(0);
});
