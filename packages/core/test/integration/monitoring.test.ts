/** Tests what a replica offers to monitoring: peer reports and histograms. */
import { bytesOf, clock, Cluster, clusterMode, until } from '@rsl/fixtures/core/cluster.ts';
import { afterEach, beforeEach, expect, test } from 'vitest';

let cluster: Cluster;
beforeEach(async () => {
  cluster = new Cluster({ timings: { quiesceAfterMs: 5_000 } });
  await Promise.all(cluster.ids.map((id) => cluster.start(id)));
  await cluster.replica(1).createGroup(cluster.members);
  await cluster.leader();
});
afterEach(() => cluster.close());

const pass = (ms: number): Promise<void> => new Promise((resolve) => clock.schedule(ms, resolve));
const reportOf = async (id: number) =>
  (await cluster.replica(1).peerReports()).find((report) => report.id === id);

/** Has member 1 ask member 2 for a report, and resolves with what arrives. */
function exchangeReport(text: string): Promise<unknown> {
  const channelOf = (id: number) => cluster.replica(id).internals.reports;
  channelOf(2).listen(({ from }) => channelOf(2).send(from, text));
  channelOf(1).send(2);
  return new Promise((resolve) => channelOf(1).listen(resolve));
}

test('the largest report reaches the member that asks', async () => {
  const text = 'x'.repeat(16_384);
  expect(await exchangeReport(text)).toEqual({ from: 2, text });
});

test('the last report of a silent member remains, and shows the silence', async () => {
  await pass(600);
  cluster.shouldDeliver = (from) => from !== 2;
  await pass(2_000);
  const report = await reportOf(2);
  expect(report?.ageMs).toBeGreaterThanOrEqual(2_000);
  expect(report?.unansweredMs).toBeGreaterThan(1_400);
  expect((await reportOf(3))?.unansweredMs).toBeLessThan(100);
});

// An engine on a worker thread never becomes quiescent.
if (!clusterMode.useWorker) {
  test('monitoring does not wake a quiescent group', async () => {
    const replica = cluster.replica(1);
    await until('quiescence', () => replica.status().isQuiescent);
    await replica.peerReports();
    await exchangeReport('idle');
    expect(replica.status().isQuiescent).toBe(true);
  });
}

test('the status shows the slots that are proposed but not decided', async () => {
  const leader = await cluster.leader();
  await leader.propose(bytesOf('a'));
  cluster.shouldDeliver = (_from, _to, lane) => lane !== 'bulk';
  const result = leader.propose(bytesOf('b'));
  await pass(60);
  expect(leader.status().proposedThrough).toBe(leader.status().dispatchedThrough + 1);
  cluster.shouldDeliver = () => true;
  await result;
});

test('histograms have inclusive bounds, and survive a reset of the metrics', async () => {
  const leader = await cluster.leader();
  for (const length of [1, 16, 17, 20])
    await Promise.all(Array.from({ length }, () => leader.propose(bytesOf('x'))));
  leader.metrics({ reset: true });
  await pass(300);
  const { appendUs, batchCommands } = leader.histograms();
  expect(batchCommands).toMatchObject({ count: 4, sum: 54 });
  expect(Object.fromEntries(batchCommands.buckets)).toEqual({ 1: 1, 16: 1, 20: 2 });
  expect(appendUs.count).toBeGreaterThanOrEqual(4);
});
