/** End-to-end tests of timeouts that follow the measured round trips and durable writes. */
import type { Replica } from '@rsl/core';
import { bytesOf, clock, Cluster, until, wait } from '@rsl/fixtures/core/cluster.ts';
import { afterEach, expect, test } from 'vitest';

let cluster: Cluster;
afterEach(() => cluster.close());

const write = (replica: Replica) => replica.propose(bytesOf('x'), { timeoutMs: 60_000 });
const alarmsOf = (replica: Replica) =>
  replica.status().alarms.filter(({ kind }) => kind === 'timeouts-grown');

/** Stops the leader without a transfer. Resolves with the time until a command has executed. */
async function failOver(): Promise<number> {
  const { id } = await cluster.leader();
  const startMs = clock.nowMs();
  await cluster.stop(id);
  await write(await cluster.leader());
  const elapsedMs = clock.nowMs() - startMs;
  await cluster.start(id);
  return elapsedMs;
}

test.each([
  { latencyMs: 0, writeMs: 500, cause: /a durable write on member \d takes/ },
  { latencyMs: 225, writeMs: 0, cause: /the round trip to member \d takes/ },
])(
  'keeps a leader with a latency of $latencyMs ms and writes of $writeMs ms, and recovers',
  async ({ cause, latencyMs, writeMs }) => {
    cluster = await new Cluster().createGroup();
    cluster.latencyMs = latencyMs;
    cluster.writeMsOf = () => writeMs;
    await wait(6_000);
    await failOver();
    const leader = await cluster.leader();
    const { ballot } = leader.status();
    for (let i = 0; i < 10; i += 1) await write(leader);
    expect(leader.status()).toMatchObject({ state: 'leader', ballot });
    expect(alarmsOf(leader)[0]?.message).toMatch(cause);
    const { failuresTolerated, members, message } = await leader.checkHealth();
    expect([failuresTolerated, members.flatMap(({ problem }) => problem ?? [])]).toEqual([1, []]);
    expect(message).toContain('has the alarm timeouts-grown');

    cluster.latencyMs = 0;
    cluster.writeMsOf = () => 0;
    await until('the alarm ends', () => alarmsOf(leader).length === 0);
    expect(await failOver()).toBeLessThan(1_000);
  },
);

test('a slow disk that no quorum needs does not slow a failover', async () => {
  cluster = await new Cluster({
    replicas: 5,
    election: (id) => ({ canLead: id < 5 }),
  }).createGroup();
  cluster.writeMsOf = (id) => (id === 5 ? 1_500 : 0);
  await wait(8_000);
  expect(await failOver()).toBeLessThan(1_000);
});

test('a lease keeps its configured length when the timeouts have grown', async () => {
  cluster = await new Cluster({ lease: { durationMs: 250, drift: 0.01 } }).createGroup();
  cluster.latencyMs = 80;
  await wait(3_000);
  const leader = await cluster.leader();
  await write(leader);
  expect(leader.status().timeouts.electionMs).toBeGreaterThan(600);
  // The first read uses the lease: it needs no reply from a follower.
  const startMs = clock.nowMs();
  await leader.barrier('linearizable');
  expect(clock.nowMs() - startMs).toBeLessThan(80);

  cluster.shouldDeliver = () => false;
  await wait(250);
  expect(leader.status().state).toBe('leader');
  await expect(leader.barrier('linearizable', { timeoutMs: 200 })).rejects.toThrow();
});
