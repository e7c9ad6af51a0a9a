/** Tests the leader cookie, the vote payload and the leader's report on each member's health. */
import type { MemberProgress, Replica } from '@rsl/core';
import { bytesOf, Cluster, clock, clusterMode, until } from '@rsl/fixtures/core/cluster.ts';
import { afterEach, describe, expect, test } from 'vitest';

let cluster: Cluster;

afterEach(async () => {
  clusterMode.useWorker = false;
  await cluster.close();
});

const healthOf = (leader: Replica, id: number): MemberProgress | undefined =>
  leader.status().members.find((member) => member.id === id)?.progress;
const cookies = (): unknown[] => [...cluster.replicas.values()].map((r) => r.status().leaderCookie);
const untilAllSee = (cookie: string | undefined): Promise<void> =>
  until('the cookie', () => cookies().every((seen) => seen === cookie));

describe.each(['inline', 'thread'])('with isolation %s', (isolation) => {
  const start = (): Promise<Cluster> => {
    clusterMode.useWorker = isolation === 'thread';
    cluster = new Cluster();
    return cluster.createGroup();
  };

  test('every replica sees the cookie of the current leader, and each change of it', async () => {
    await start();
    const [leader, follower] = [await cluster.leader(), await cluster.follower()];
    const events: unknown[] = [];
    follower.on('following', (event) => {
      // The event for the election, which has no cookie, may still be on its way.
      if (events.length > 0 || event.cookie !== undefined) events.push(event);
    });
    for (const replica of cluster.replicas.values()) replica.setLeaderCookie(`db${replica.id}:80`);
    await untilAllSee(`db${leader.id}:80`);
    leader.setLeaderCookie('é'.repeat(512));
    await untilAllSee('é'.repeat(512));
    leader.setLeaderCookie(undefined);
    await untilAllSee(undefined);
    await until('the events', () => events.length === 3);
    expect(events).toEqual(
      [`db${leader.id}:80`, 'é'.repeat(512), undefined].map((cookie) => ({
        leader: leader.id,
        cookie,
      })),
    );

    await cluster.stop(leader.id);
    const next = await cluster.leader();
    expect(cookies()).toEqual([`db${next.id}:80`, `db${next.id}:80`]);
  });

  test('an idle leader sees the latest vote payload of every member', async () => {
    await start();
    const leader = await cluster.leader();
    const payloadOf = (id: number): bigint => 2n ** 64n - BigInt(id);
    for (const replica of cluster.replicas.values()) {
      for (let step = 1; step <= 1_000; step += 1) replica.setVotePayload(step);
      replica.setVotePayload(payloadOf(replica.id));
    }
    await until('the payloads', () =>
      cluster.ids.every((id) => healthOf(leader, id)?.votePayload === `${payloadOf(id)}`),
    );
    expect(JSON.parse(JSON.stringify(leader.status()))).toEqual(leader.status());
  });

  test('the leader reports how far each member lags', async () => {
    await start();
    const [leader, follower] = [await cluster.leader(), await cluster.follower()];
    await leader.propose(bytesOf('a'));
    const slot = leader.executedThrough;
    await until('the reply', () => healthOf(leader, follower.id)?.executedThrough === slot);
    expect(healthOf(follower, leader.id)).toBeUndefined();

    cluster.shouldDeliver = (from) => from !== follower.id;
    await leader.propose(bytesOf('b'));
    await leader.propose(bytesOf('c'));
    const startMs = clock.nowMs();
    await until('150 ms', () => clock.nowMs() >= startMs + 150);
    const health = healthOf(leader, follower.id);
    expect(health).toMatchObject({
      slotsOutstanding: 2,
      lastSend: { slot: slot + 2 },
      lastVote: { slot },
      executedThrough: slot,
    });
    expect(health?.lastVote?.ageMs).toBeGreaterThan(100);

    cluster.shouldDeliver = () => true;
    await until('the votes', () => healthOf(leader, follower.id)?.lastVote?.slot === slot + 2);
    expect(healthOf(leader, follower.id)?.slotsOutstanding).toBe(0);
  });
});

test('a new vote payload or cookie wakes a quiescent group', async () => {
  cluster = await new Cluster({ timings: { quiesceAfterMs: 400 } }).createGroup();
  const [leader, follower] = [await cluster.leader(), await cluster.follower()];
  await until('quiescence', () => leader.status().isQuiescent);
  follower.setVotePayload(7);
  await until('the payload', () => healthOf(leader, follower.id)?.votePayload === '7');
  await until('quiescence', () => leader.status().isQuiescent);
  leader.setLeaderCookie('awake');
  await untilAllSee('awake');
  expect(follower.status().leader).toBe(leader.id);
});

test('an invalid cookie or vote payload is refused', async () => {
  cluster = new Cluster();
  const replica = await cluster.start(1);
  expect(() => replica.setLeaderCookie('é'.repeat(513))).toThrow(/1024 bytes of UTF-8, got 1026/);
  expect(() => replica.setLeaderCookie(7 as never)).toThrow(/expected a string/);
  for (const payload of [-1, -1n, 2n ** 64n, 0.5, 2 ** 53, Number.NaN, '1' as never])
    expect(() => replica.setVotePayload(payload)).toThrow(/payload: expected a bigint/);
});
