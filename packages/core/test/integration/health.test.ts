/** End-to-end tests of `checkHealth`, `canStop` and the health in the status. */
import type { GroupHealth, Replica } from '@rsl/core';
import { bytesOf, Cluster, type ClusterOptions, until, wait } from '@rsl/fixtures/core/cluster.ts';
import { afterEach, expect, test } from 'vitest';

let cluster: Cluster;
afterEach(() => cluster.close());

async function start(options: ClusterOptions = {}) {
  cluster = await new Cluster(options).createGroup();
  const leader = await cluster.leader();
  const [first, second] = cluster.ids.filter((id) => id !== leader.id) as [number, number];
  await until('good health', () => leader.status().health.kind === 'healthy');
  return { leader, first, second };
}

const stoppableIn = ({ members }: GroupHealth): number[] =>
  members.filter(({ canStop }) => canStop).map(({ id }) => id);
const problemOf = ({ members }: GroupHealth, id: number): string | undefined =>
  members.find((member) => member.id === id)?.problem;
const alarmsOf = (replica: Replica): string[] => replica.status().alarms.map(({ kind }) => kind);

test.each([
  [1, 0],
  [2, 0],
  [3, 1],
  [5, 2],
])('with %i voters, every member finds that %i may fail', async (replicas, failuresTolerated) => {
  await start({ replicas });
  for (const replica of cluster.replicas.values()) {
    expect(await replica.checkHealth()).toMatchObject({ kind: 'healthy', failuresTolerated });
    expect(await replica.canStop()).toMatchObject({ canStop: failuresTolerated > 0 });
  }
});

test('an idle group stays healthy without using slots', async () => {
  const { first, leader } = await start();
  await wait(1_000);
  const { executedThrough } = leader;
  for (let i = 0; i < 50; i += 1) {
    await wait(200);
    expect(cluster.replica(first).status().health.kind).toBe('healthy');
  }
  expect(leader.executedThrough).toBe(executedThrough);
});

test('a check finds a disk that has only just hung, and sees it recover', async () => {
  const { first, leader, second } = await start();
  const release = cluster.hangDisk(first);
  await wait(100);
  for (const id of cluster.ids) {
    const health = await cluster.replica(id).checkHealth();
    expect(health).toMatchObject({ kind: 'degraded', failuresTolerated: 0 });
    expect(stoppableIn(health)).toEqual([first]);
  }
  const { canStop, message } = await leader.canStop(second);
  expect(canStop).toBe(false);
  expect(message).toContain(`Member ${first} has`);
  release();
  await wait(100);
  expect(stoppableIn(await leader.checkHealth())).toEqual(cluster.ids);
});

test('a member with a hung disk raises an alarm, and stops after diskStallMsMax', async () => {
  const { first, leader } = await start({ timings: { diskStallMsMax: 8_000 } });
  const stuck = cluster.replica(first);
  cluster.hangDisk(first);
  await wait(5_500);
  expect(alarmsOf(stuck)).toEqual(['disk-stalled']);
  expect(problemOf(leader.status().health, first)).toMatch(/does not complete its writes/);
  expect(leader.status().timeouts).toMatchObject({ electionMs: 300, voteMs: 300 });
  await until('the stop', () => stuck.status().state === 'stopped');
  expect(stuck.status().reason?.code).toBe('RSL_STORAGE_STALLED');
});

test('grown timeouts do not excuse the disks of a majority that hang together', async () => {
  const { first, leader, second } = await start();
  for (const id of [first, second]) cluster.hangDisk(id);
  await wait(6_000);
  expect(leader.status().timeouts.voteMs).toBeGreaterThan(6_000);
  for (const health of [leader.status().health, await leader.checkHealth()]) {
    expect(health).toMatchObject({ kind: 'unavailable', failuresTolerated: 0 });
    expect(stoppableIn(health)).toEqual([]);
  }
});

test('a member that loses only large packets does not count', async () => {
  const { first, leader } = await start();
  cluster.shouldDeliver = (_, to, __, frame) => to !== first || frame.length <= 1_400;
  await wait(100);
  expect(stoppableIn(await leader.checkHealth())).toEqual([first]);
  await wait(5_000);
  expect(stoppableIn(leader.status().health)).toEqual([first]);
});

test('the leader cannot be stopped if its followers cannot reach each other', async () => {
  const { leader } = await start();
  cluster.shouldDeliver = (from, to) => from === leader.id || to === leader.id;
  await wait(100);
  const health = await leader.checkHealth();
  expect(health).toMatchObject({ kind: 'degraded', failuresTolerated: 0 });
  expect(stoppableIn(health)).not.toContain(leader.id);
});

test('a member that has fallen silent does not count, although it is connected', async () => {
  const { first, leader } = await start();
  cluster.shouldDeliver = (from) => from !== first;
  await wait(3_000);
  expect(problemOf(leader.status().health, first)).toBe('does not reply');
});

test('a member that restarts without its data does not count', async () => {
  const { first, leader } = await start();
  await leader.propose(bytesOf('x'));
  await cluster.stop(first);
  cluster.disks.delete(first);
  const wiped = await cluster.start(first);
  await wait(3_000);
  expect(stoppableIn(await leader.checkHealth())).toEqual([first]);
  expect(stoppableIn(leader.status().health)).toEqual([first]);
  expect((await wiped.canStop(leader.id)).canStop).toBe(false);
});

test('the only member that may lead cannot be stopped', async () => {
  const { leader } = await start({ election: (id) => ({ canLead: id === 1 }) });
  expect(stoppableIn(await leader.checkHealth())).toEqual([2, 3]);
});

test('a stopped member does not count until it is back', async () => {
  const { first, leader } = await start();
  await cluster.stop(first);
  const health = await leader.checkHealth();
  expect(problemOf(health, first)).toMatch(/^is unreachable/);
  expect(stoppableIn(health)).toEqual([first]);
  await cluster.start(first);
  await until('good health', () => leader.status().health.kind === 'healthy');
  expect((await leader.canStop()).canStop).toBe(true);
});

test('a stopped replica reports no health, and refuses checks', async () => {
  const { first } = await start();
  const replica = cluster.replica(first);
  await cluster.stop(first);
  expect(replica.status().health).toMatchObject({ kind: 'unavailable', members: [] });
  await expect(replica.checkHealth()).rejects.toMatchObject({ code: 'RSL_CLOSED' });
  await expect(replica.canStop()).rejects.toMatchObject({ code: 'RSL_CLOSED' });
});

test('a check that is running when the replica closes fails', async () => {
  const { first, second } = await start();
  cluster.hangDisk(second);
  const outcome = cluster
    .replica(first)
    .canStop(second)
    .catch((error: unknown) => error);
  await wait(200);
  await cluster.stop(first);
  expect(await outcome).toMatchObject({ code: 'RSL_CLOSED' });
});

test('canStop refuses a replica that is not a member, and rejects an invalid ID', async () => {
  const { leader } = await start();
  const message = expect.stringContaining('not one of the members 1, 2, 3') as string;
  expect(await leader.canStop(9)).toEqual({ canStop: false, message });
  await expect(leader.canStop(0)).rejects.toMatchObject({ code: 'RSL_INVALID_OPTION' });
});

test.each([
  [2, 1, /Start member \d with its data/],
  [3, 2, /Start at least 1 of members \d, \d with their data/],
  [5, 4, /Start at least 2 of members \d, \d, \d, \d with their data/],
])(
  'with %i voters and %i silent, the verdict says which to start',
  async (replicas, count, advice) => {
    const { leader } = await start({ replicas });
    const silent = cluster.ids.filter((id) => id !== leader.id).slice(0, count);
    cluster.shouldDeliver = (from) => !silent.includes(from);
    await wait(100);
    const { message } = await leader.checkHealth();
    expect(message).toMatch(/^The quorum is lost\. .* see docs\/guide\/backup\.md#a-majority/);
    expect(message).toMatch(advice);
    expect(message).toContain(` ${silent.join(', ')} with `);
  },
);
