/** Tests `transferLeadership`, `campaign`, the handover on `close`, and exclusive commands. */
import type { Replica } from '@rsl/core';
import {
  bytesOf,
  clock,
  Cluster,
  type ClusterOptions,
  clusterMode,
  textOf,
  until,
} from '@rsl/fixtures/core/cluster.ts';
import { MemoryClientNetwork } from '@rsl/testing';
import { describe, expect, onTestFinished, test } from 'vitest';

/** Far less than the election timeout of 300 ms. */
const quickMs = 75;
const lease = { durationMs: 250, drift: 0.001 };

async function setUp(options?: ClusterOptions) {
  const cluster = await new Cluster(options).createGroup();
  onTestFinished(() => cluster.close());
  const leader = await cluster.leader();
  const followers = [...cluster.replicas.values()].filter((replica) => replica !== leader);
  const [second, third] = followers as [Replica, Replica];
  for (const replica of cluster.replicas.values()) await replica.propose(bytesOf('first'));
  return { cluster, leader, second, third };
}

const wait = (ms: number): Promise<void> =>
  new Promise((resolve) => {
    clock.schedule(ms, resolve);
  });

async function durationOf(run: () => Promise<unknown>): Promise<number> {
  const startMs = clock.nowMs();
  await run();
  return clock.nowMs() - startMs;
}

/** Repeats `calls` until it is stopped. `stop` rejects if one failed, or reports the slowest. */
function startLoad(calls: readonly (() => Promise<unknown>)[]) {
  const stats = { count: 0, slowestMs: 0 };
  const controller = new AbortController();
  const loops = calls.map(async (call) => {
    while (!controller.signal.aborted) {
      const durationMs = await durationOf(call);
      stats.slowestMs = Math.max(stats.slowestMs, durationMs);
      stats.count += 1;
      await wait(4);
    }
  });
  return async () => {
    controller.abort();
    await Promise.all(loops);
    return stats;
  };
}

const writeThrough = (target: Pick<Replica, 'propose'>) => () => target.propose(bytesOf('x'));

/** Returns the commands of each non-empty slot, from `from` to the last executed slot. */
async function slotsOf(replica: Replica, from: number): Promise<string[][]> {
  const through = await replica.barrier('linearizable');
  const slots: string[][] = [];
  for await (const { commands, slot } of replica.executed({ from })) {
    if (commands.length > 0) slots.push(commands.map(textOf));
    if (slot >= through) break;
  }
  return slots;
}

const failure = (reason: string) => ({ code: 'RSL_TRANSFER_FAILED', reason });

describe('transferLeadership', () => {
  test.for([{}, { lease }])('transfers are quick; commands run once: %j', async (options) => {
    const { cluster, leader, second, third } = await setUp(options);
    const from = (await leader.barrier('linearizable')) + 1;
    const stopWrites = startLoad([leader, second, third].map(writeThrough));
    const stopReads = startLoad([leader, third].map((r) => () => r.barrier('linearizable')));
    expect(await leader.transferLeadership(second.id)).toBe(second.id);
    expect(await leader.transferLeadership(third.id)).toBe(third.id);
    const next = await second.transferLeadership();
    expect(next).not.toBe(third.id);
    expect((await cluster.leader()).id).toBe(next);
    const [writes, reads] = await Promise.all([stopWrites(), stopReads()]);
    expect(Math.max(writes.slowestMs, reads.slowestMs)).toBeLessThan(quickMs);
    expect((await slotsOf(leader, from)).flat()).toHaveLength(writes.count);
  });

  test('changes nothing if the target leads, but does not vouch for a dead leader', async () => {
    const { cluster, leader, second } = await setUp();
    const { ballot } = leader.status();
    expect(await leader.transferLeadership(leader.id)).toBe(leader.id);
    expect(await second.transferLeadership(leader.id)).toBe(leader.id);
    await leader.campaign();
    expect(leader.status().ballot).toEqual(ballot);
    await cluster.stop(leader.id);
    await expect(second.transferLeadership(leader.id)).rejects.toMatchObject(
      failure('disconnected'),
    );
  });

  test('says why it failed', async () => {
    const { cluster, leader, second, third } = await setUp();
    await expect(second.transferLeadership(9)).rejects.toThrow(
      'cannot make member 9 the leader: the group has no such member; its members are 1, 2, 3',
    );
    await expect(second.transferLeadership(0)).rejects.toThrow(/to: /);
    await cluster.stop(third.id);
    await expect(leader.transferLeadership(third.id)).rejects.toMatchObject(
      failure('disconnected'),
    );
    cluster.shouldDeliver = () => false;
    await expect(second.transferLeadership(second.id, { timeoutMs: 500 })).rejects.toMatchObject(
      failure('timeout'),
    );
  });

  test('is refused in a group of one', async () => {
    const { leader } = await setUp({ replicas: 1 });
    await expect(leader.transferLeadership()).rejects.toMatchObject(failure('no-other-voter'));
  });

  test('waits for a restarted target to catch up', async () => {
    const { cluster, leader, second } = await setUp();
    await cluster.stop(second.id);
    for (let i = 0; i < 20; i += 1) await leader.propose(bytesOf('missed'));
    const restarted = await cluster.start(second.id);
    await restarted.campaign();
    expect(restarted.status().state).toBe('leader');
    expect(restarted.executedThrough).toBeGreaterThan(20);
  });

  // An engine on a worker thread never becomes quiescent.
  if (!clusterMode.useWorker) {
    test('wakes a quiescent group', async () => {
      const { cluster, second, third } = await setUp({ timings: { quiesceAfterMs: 300 } });
      const isQuiescent = () => [...cluster.replicas.values()].every((r) => r.status().isQuiescent);
      await until('quiescence', isQuiescent);
      expect(await durationOf(() => second.transferLeadership(third.id))).toBeLessThan(quickMs);
      await until('quiescence again', isQuiescent);
      await third.close();
      expect(await durationOf(writeThrough(second))).toBeLessThan(quickMs);
    });
  }
});

describe('campaign', () => {
  test('a replica that calls campaign after the leader has crashed is elected', async () => {
    const { cluster, leader, third } = await setUp({ lease });
    await cluster.stop(leader.id);
    await third.campaign();
    expect(await cluster.leader()).toBe(third);
  });

  test('does not disrupt the group after it was aborted in a partition', async () => {
    const { cluster, leader, third } = await setUp();
    const { ballot } = leader.status();
    cluster.shouldDeliver = (from, to) => from !== third.id && to !== third.id;
    const controller = new AbortController();
    clock.schedule(1_000, () => controller.abort());
    await expect(third.campaign({ signal: controller.signal })).rejects.toMatchObject({
      code: 'RSL_ABORTED',
    });
    cluster.shouldDeliver = () => true;
    await wait(1_000);
    expect(leader.status()).toMatchObject({ state: 'leader', ballot });
  });
});

describe('close', () => {
  test('a rolling restart fails no command, and pauses members and clients briefly', async () => {
    const { cluster } = await setUp({ clientNetwork: new MemoryClientNetwork() });
    const client = cluster.client();
    await client.propose(bytesOf('first'));
    for (let round = 0; round < 4; round += 1) {
      const leader = await cluster.leader();
      const others = [...cluster.replicas.values()].filter((replica) => replica !== leader);
      await wait(100);
      const stop = startLoad([...others, client].map(writeThrough));
      await wait(20);
      await leader.close();
      await wait(20);
      expect((await stop()).slowestMs).toBeLessThan(quickMs);
      await cluster.stop(leader.id);
      await cluster.start(leader.id);
    }
    await client.close();
  });

  test('a client moves at once when its replica stops serving', async () => {
    const { cluster, leader } = await setUp({ clientNetwork: new MemoryClientNetwork() });
    const client = cluster.client();
    await client.propose(bytesOf('first'));
    await wait(200);
    await cluster.servers.get(leader.id)?.close();
    expect(await durationOf(writeThrough(client))).toBeLessThan(20);
    await client.close();
  });

  test('rejects new and unsent commands at once', async () => {
    const { leader } = await setUp();
    const unsent = leader.propose(bytesOf('unsent'));
    const closed = leader.close();
    const calls = [unsent, leader.propose(bytesOf('late')), leader.transferLeadership()];
    const refusal = { code: 'RSL_CLOSED', outcome: 'not-executed' };
    await Promise.all(calls.map((call) => expect(call).rejects.toMatchObject(refusal)));
    await closed;
  });

  test.for([1, 3, 5])('is quick if all %i members close at once', async (replicas) => {
    const { cluster } = await setUp({ replicas });
    const closeAll = () => Promise.all([...cluster.replicas.values()].map((r) => r.close()));
    expect(await durationOf(closeAll)).toBeLessThan(quickMs);
  });

  test('takes one election timeout if the followers are silent', async () => {
    const { cluster, leader } = await setUp();
    cluster.shouldDeliver = () => false;
    expect(await durationOf(() => leader.close())).toBeLessThan(300 + quickMs);
  });

  test('stops at once with transfer: false, even during an earlier close', async () => {
    const { cluster, leader } = await setUp();
    cluster.shouldDeliver = () => false;
    const close = () => Promise.all([leader.close(), leader.close({ transfer: false })]);
    expect(await durationOf(close)).toBeLessThan(quickMs);
  });
});

describe('exclusive and last commands', () => {
  test('an exclusive command is alone in its slot, and keeps its order', async () => {
    const { cluster, leader, second } = await setUp({ clientNetwork: new MemoryClientNetwork() });
    const client = cluster.client();
    for (const target of [leader, second, await second.openSession(), client]) {
      const from = (await leader.barrier('linearizable')) + 1;
      await Promise.all(
        ['a', 'b', 'X', 'Y', 'c', 'd'].map((text) =>
          target.propose(bytesOf(text), { exclusive: text < 'a' }),
        ),
      );
      expect(await slotsOf(leader, from)).toEqual([['a', 'b'], ['X'], ['Y'], ['c', 'd']]);
    }
    await client.close();
  });

  test.for([1, 3])('`last: true` forces an election in a group of %i', async (replicas) => {
    const { cluster, leader, second } = await setUp({ replicas });
    const origin = replicas === 1 ? leader : second;
    const from = (await leader.barrier('linearizable')) + 1;
    const { ballot } = leader.status();
    await Promise.all(
      ['a', 'L', 'b'].map((text) => origin.propose(bytesOf(text), { last: text === 'L' })),
    );
    const next = await cluster.leader();
    expect(next.status().ballot.round).toBe(ballot.round + 1);
    expect(next === leader).toBe(replicas === 1);
    expect(await slotsOf(leader, from)).toEqual([['a'], ['L'], ['b']]);
  });

  test('a leader that is elected again does not propose what followed a last command', async () => {
    const { leader, second } = await setUp();
    const from = (await leader.barrier('linearizable')) + 1;
    await Promise.all([
      leader.propose(bytesOf('L'), { last: true }),
      leader.propose(bytesOf('a')),
      second.propose(bytesOf('M'), { last: true }),
      second.propose(bytesOf('b')),
    ]);
    for (const replica of [leader, second]) {
      await replica.campaign();
      await replica.propose(bytesOf('end'));
    }
    const commands = (await slotsOf(leader, from)).flat();
    expect(commands.toSorted()).toEqual(['L', 'M', 'a', 'b', 'end', 'end']);
  });

  test('rejects invalid options, and a last command from a remote client', async () => {
    const { cluster, leader } = await setUp({ clientNetwork: new MemoryClientNetwork() });
    const client = cluster.client();
    const invalid = { code: 'RSL_INVALID_OPTION' };
    const command = bytesOf('x');
    await expect(leader.propose(command, { last: 1 as never })).rejects.toMatchObject(invalid);
    await expect(leader.resetTime({ last: true } as never)).rejects.toMatchObject(invalid);
    await expect(client.propose(command, { last: true } as never)).rejects.toMatchObject(invalid);
    await client.close();
  });
});
