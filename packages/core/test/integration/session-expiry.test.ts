/** End-to-end tests of session expiry, which counts only time in which a leader can propose. */
import { defaultLimits } from '@rsl/core';
import { bytesOf, clock, until } from '@rsl/fixtures/core/cluster.ts';
import { afterEach, expect, test } from 'vitest';
import { relayAll, SessionCluster } from '../session-fixture.ts';

let cluster: SessionCluster;

afterEach(async () => {
  await cluster.close();
});

const timeoutMs = 40_000;
const nextTurn = (): Promise<unknown> => new Promise((resolve) => setImmediate(resolve));
const errorWithCode = (code: string): Error => expect.objectContaining({ code }) as Error;

test(
  'an idle session lives while its replica runs, then expires identically everywhere',
  async () => {
    cluster = await new SessionCluster().createGroup();
    const [leader, a, b] = await cluster.leaderAndFollowers();
    const session = await a.openSession({ ttlMs: 1_000 });
    await session.propose(bytesOf('first'));
    const fromMs = leader.status().timeMs;
    const elapsedMs = (): number => leader.status().timeMs - fromMs;
    await until('three times the TTL to pass', () => elapsedMs() > 3_000);
    await session.propose(bytesOf('second'));
    expect(session.ended.aborted).toBe(false);
    expect(cluster.machine(leader.id).ended).toEqual([]);

    await cluster.stop(a.id);
    const survivors = [leader.id, b.id];
    await until('the expiry', () =>
      survivors.every((id) => cluster.machine(id).ended.length === 1),
    );
    expect(cluster.machine(leader.id).ended[0]).toMatch(`${session.id} at `);
    // A replica that restarts later ends the session at the same slot and time.
    await cluster.start(a.id);
    await until('the expiry after the restart', () => cluster.machine(a.id).ended.length === 1);
    for (const id of [a.id, b.id])
      expect(cluster.machine(id).ended).toEqual(cluster.machine(leader.id).ended);
    const range = { session: session.id, firstSequence: 1, acknowledged: 0 };
    expect(await relayAll(cluster.replica(a.id), range, ['first'])).toEqual([
      'RSL_SESSION_EXPIRED',
    ]);
    expect(cluster.timesExecuted('first')).toEqual([1, 1, 1]);
  },
  timeoutMs,
);

test(
  'an unused session expires even without writes, and keepAlive then fails',
  async () => {
    cluster = await new SessionCluster().createGroup();
    const session = await cluster.replica(1).relay.open(1_000);
    await until('the expiry', () =>
      cluster.ids.every((id) => cluster.machine(id).ended.length === 1),
    );
    const [ended] = cluster.machine(1).ended;
    expect(ended).toMatch(`${session} at `);
    for (const id of [2, 3]) expect(cluster.machine(id).ended).toEqual([ended]);
    await expect(cluster.replica(2).relay.keepAlive(session, 0)).rejects.toThrowError(
      errorWithCode('RSL_SESSION_EXPIRED'),
    );
  },
  timeoutMs,
);

test(
  'a session does not expire while there is no leader',
  async () => {
    cluster = await new SessionCluster().createGroup();
    const [leader, a, b] = await cluster.leaderAndFollowers();
    const ttlMs = 1_000;
    const session = await a.relay.open(ttlMs);
    await Promise.all([cluster.stop(leader.id), cluster.stop(b.id)]);
    const leaderlessSinceMs = clock.nowMs();
    await until('twice the TTL to pass', () => clock.nowMs() - leaderlessSinceMs > 2 * ttlMs);
    // The keep-alive stays pending until there is a leader again.
    const keepAlive = a.relay.keepAlive(session, 0, { timeoutMs });
    await Promise.all([cluster.start(leader.id), cluster.start(b.id)]);
    await keepAlive;
    expect(cluster.machine(a.id).ended).toEqual([]);
  },
  timeoutMs,
);

test(
  'a session does not expire while a full log prevents its use (S5)',
  async () => {
    cluster = await new SessionCluster().createGroup();
    const leader = await cluster.leader();
    const ttlMs = 1_000;
    const session = await leader.openSession({ ttlMs });
    const { bytesFree } = leader.status().log;
    const setFreeSpace = (bytes: number): void => {
      for (const disk of cluster.disks.values()) disk.bytesFree = bytes;
    };
    setFreeSpace(0.75 * defaultLimits.logReserveBytes);
    const tryPropose = (): Promise<boolean> =>
      leader.propose(bytesOf('x')).then(
        () => true,
        () => false,
      );
    while (await tryPropose()) await nextTurn();
    const fullSinceMs = clock.nowMs();
    await until('twice the TTL to pass', () => clock.nowMs() - fullSinceMs > 2 * ttlMs);
    setFreeSpace(bytesFree);
    // This works even if the leader has changed, because commands are forwarded.
    while (!(await tryPropose())) await nextTurn();
    expect(await session.propose(bytesOf('again'))).toBeDefined();
    for (const id of cluster.ids) expect(cluster.machine(id).ended).toEqual([]);
  },
  timeoutMs,
);
