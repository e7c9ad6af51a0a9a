/**
 * Tests the timeouts of members whose heaps are large. These do not apply to an engine on a worker
 * thread, which the garbage collection of the state does not pause.
 */
import { bytesOf, Cluster, type ClusterOptions, until, wait } from '@rsl/fixtures/core/cluster.ts';
import { afterEach, expect, test } from 'vitest';

let cluster: Cluster;
afterEach(() => cluster.close());

async function start(options: ClusterOptions) {
  cluster = await new Cluster(options).createGroup();
  const leader = await cluster.leader();
  const [first, second] = cluster.ids.filter((id) => id !== leader.id) as [number, number];
  await until('good health', () => leader.status().health.kind === 'healthy');
  return { leader, first, second };
}

/** Members whose heaps hold 756 MiB, which may pause them for 2 s. */
const largeHeaps: ClusterOptions = {
  heap: () => ({
    sizeBytes: 2 ** 33,
    measure: () => ({ oldBytes: 756 * 2 ** 20, youngBytes: 0 }),
    collectGarbage: async () => {},
  }),
};

test('a leader with a large heap outlasts a long pause of its messages and writes', async () => {
  const { leader } = await start(largeHeaps);
  await wait(200);
  const { ballot } = leader.status();
  const release = cluster.hangDisk(leader.id);
  const result = leader.propose(bytesOf('x'));
  cluster.shouldDeliver = (from, to) => from !== leader.id && to !== leader.id;
  await wait(1_500);
  cluster.shouldDeliver = () => true;
  await wait(100);
  release();
  await result;
  await wait(1_000);
  expect(leader.status()).toMatchObject({ state: 'leader', ballot });
});

test('large heaps do not delay the failover from a leader that has disconnected', async () => {
  const { first, leader, second } = await start(largeHeaps);
  await wait(200);
  await leader.close({ transfer: false });
  await wait(900);
  expect([first, second].map((id) => cluster.replica(id).status().state)).toContain('leader');
});

test('large heaps do not delay the failover from a leader that returns vetoed', async () => {
  let canLead = true;
  const { first, leader, second } = await start({ ...largeHeaps, election: () => ({ canLead }) });
  await wait(1_000);
  await cluster.stop(leader.id);
  canLead = false;
  await cluster.start(leader.id);
  await wait(1_200);
  expect([first, second].map((id) => cluster.replica(id).status().state)).toContain('leader');
});
