/** Tests priorities, vetoes, withheld votes and election timeouts through the `Replica` API. */
import {
  bytesOf,
  clock,
  Cluster,
  type ClusterOptions,
  clusterMode,
  until,
} from '@rsl/fixtures/core/cluster.ts';
import { afterEach, describe, expect, test, vi } from 'vitest';

let cluster: Cluster;
/** The replicas that became leader after `start` returned, in order. */
let terms: number[];
afterEach(() => cluster.close());

async function start(options: ClusterOptions = {}): Promise<void> {
  cluster = new Cluster(options);
  await Promise.all(cluster.ids.map((id) => cluster.start(id)));
  await cluster.replica(1).createGroup(cluster.members);
  terms = [];
  for (const replica of cluster.replicas.values())
    replica.on('leading', () => terms.push(replica.id));
}

const pass = (ms: number): Promise<void> => new Promise((resolve) => clock.schedule(ms, resolve));
const leaders = (): number[] =>
  [...cluster.replicas.values()].filter((r) => r.status().state === 'leader').map((r) => r.id);
const untilLeader = (id: number) => until(`${id} to lead`, () => leaders().join() === `${id}`);
const othersOf = (id: number) => [...cluster.replicas.values()].filter((r) => r.id !== id);
/** An engine on a worker thread never quiesces, so the group then only stays idle for a while. */
const untilQuiescent = () =>
  clusterMode.useWorker
    ? pass(2_000)
    : until('quiescence', () => othersOf(0).every((r) => r.status().isQuiescent));

/** Starts a group and makes replica 1 its leader. */
async function startLed(options: ClusterOptions = {}): Promise<void> {
  await start(options);
  await cluster.leader();
  await cluster.replica(1).campaign();
  await cluster.leader();
  terms.length = 0;
}

const lease = { durationMs: 200, drift: 0.01 };
const quiescent = { timings: { quiesceAfterMs: 300 } };

describe('priority', () => {
  test('the highest-priority replica leads, even after a restart or setPriority', async () => {
    await start({ lease, election: (id) => ({ priority: id }) });
    await untilLeader(3);
    await cluster.stop(3);
    await untilLeader(2);
    await cluster.start(3);
    await untilLeader(3);
    await cluster.replica(1).setPriority(9);
    await untilLeader(1);
    expect(cluster.replica(1).status().election.priority).toBe(9);
  });

  test('a change wakes a quiescent group', async () => {
    await startLed(quiescent);
    await untilQuiescent();
    await cluster.replica(2).setPriority(1);
    await untilQuiescent();
    expect(terms).toEqual([2]);
  });

  test('an explicit transfer stands until the preferred member restarts', async () => {
    await startLed({ election: (id) => ({ priority: id === 1 ? 1 : 0 }) });
    await cluster.replica(3).transferLeadership(2);
    await pass(5_000);
    expect(terms).toEqual([2]);
    await cluster.stop(1);
    await cluster.start(1);
    await untilLeader(1);
  });
});

describe('canLead', () => {
  test.each([1, 3])('%i replicas elect nobody until a hook has answered', async (replicas) => {
    let answer: (canLead: boolean) => void = () => {};
    const pending = new Promise<boolean>((resolve) => (answer = resolve));
    await start({
      replicas,
      ...quiescent,
      election: (id) => ({ canLead: id === 1 && (() => pending) }),
    });
    await pass(1_500);
    const reason = /replica 1 is vetoed/;
    expect(cluster.replica(1).status().noLeaderReason).toMatch(reason);
    await expect(cluster.replica(1).propose(bytesOf('x'), { timeoutMs: 50 })).rejects.toThrow(
      reason,
    );
    await expect(cluster.replica(1).campaign()).rejects.toMatchObject({ reason: 'unwilling' });
    expect(terms).toEqual([]);
    answer(true);
    await cluster.replica(replicas).propose(bytesOf('x'));
    expect(terms).toEqual([1]);
    expect(cluster.replica(1).status().noLeaderReason).toBeUndefined();
  });

  test('a leadership transfer uses the current result of canLead', async () => {
    let isVetoed = false;
    await startLed({ lease, election: (id) => ({ canLead: () => id !== 2 || !isVetoed }) });
    isVetoed = true;
    await expect(cluster.replica(1).transferLeadership(2)).rejects.toThrow(/is vetoed/);
    expect(terms).not.toContain(2);
    isVetoed = false;
    expect(await cluster.replica(1).transferLeadership(2)).toBe(2);
  });

  test('a failing hook keeps its last answer', async () => {
    let canLead = (): boolean | Promise<boolean> => true;
    await startLed({ election: () => ({ canLead: () => canLead() }) });
    canLead = () => Promise.reject(new Error('the hook failed'));
    await pass(1_000);
    expect(leaders()).toEqual([1]);
    expect(terms).toEqual([]);
  });

  test('a vetoed leader of a quiescent group hands over, or else steps down', async () => {
    await startLed(quiescent);
    await cluster.replica(3).setCanLead(false);
    await untilQuiescent();
    await cluster.replica(1).setCanLead(false);
    await untilQuiescent();
    await cluster.replica(2).setCanLead(false);
    await until('no leader', () => othersOf(0).every((r) => r.status().leader === undefined));
    await cluster.replica(3).setCanLead(true);
    await cluster.replica(1).propose(bytesOf('x'));
    expect(terms).toEqual([2, 3]);
  });
});

describe('withheld votes', () => {
  test('the leader is replaced only once a majority withholds its votes', async () => {
    await startLed({ lease, ...quiescent });
    await cluster.replica(2).withholdVotes([1]);
    await pass(2_000);
    await cluster.replica(2).propose(bytesOf('x'));
    await cluster.replica(2).barrier('linearizable');
    await pass(1_000);
    expect(terms).toEqual([]);
    await cluster.replica(3).withholdVotes([1]);
    await until('another leader', () => terms.length > 0);
    await cluster.replica(1).propose(bytesOf('y'));
    expect(terms).not.toContain(1);
  });

  // On a worker thread, the first deferred callback is not the engine's turn.
  if (!clusterMode.useWorker) {
    test('the call resolves only once the protocol has the setting', async () => {
      await startLed();
      await pass(3);
      // After a pause of the process, a later callback can run before the engine's turn.
      const defer = vi.spyOn(clock, 'defer').mockImplementationOnce(() => {});
      const onResolved = vi.fn();
      const call = cluster.replica(2).withholdVotes([1]).then(onResolved);
      await pass(1);
      expect(onResolved).not.toHaveBeenCalled();
      defer.mock.calls[0]?.[0]();
      await call;
    });

    test('the call resolves if the replica stops first, since it then sends nothing', async () => {
      await startLed();
      const call = cluster.replica(2).withholdVotes([1]);
      await cluster.replica(2).close();
      await expect(call).resolves.toBeUndefined();
    });
  }

  test('acceptLeader rejects a leader until its cookie changes', async () => {
    await startLed({ election: () => ({ acceptLeader: ({ cookie }) => cookie !== 'old' }) });
    for (const replica of othersOf(0)) replica.setLeaderCookie('old');
    await until('no leader', () => othersOf(0).every((r) => r.status().leader === undefined));
    cluster.replica(2).setLeaderCookie('new');
    await untilLeader(2);
  });

  test('status explains why there is no leader while votes are withheld', async () => {
    await startLed();
    for (const replica of othersOf(0)) await replica.withholdVotes('all');
    await pass(2_000);
    expect(cluster.replica(2).status().noLeaderReason).toMatch(/1 gets no votes from 2, 3/);
    await cluster.replica(2).withholdVotes([]);
    await until('a leader', () => terms.length > 0);
  });
});

describe('setElectionTimeout', () => {
  test('a longer election timeout delays the replacement of a silent leader', async () => {
    await startLed();
    for (const replica of othersOf(1)) await replica.setElectionTimeout(2_000);
    expect(cluster.replica(2).status().election.electionTimeoutMsMin).toBe(2_000);
    cluster.shouldDeliver = (from) => from !== 1;
    await pass(1_900);
    expect(terms).toEqual([]);
    await until('another leader', () => terms.length > 0);
  });

  // An engine on a worker thread never becomes quiescent.
  if (!clusterMode.useWorker) {
    test('a leader that fails to quiesce causes no election on faster followers', async () => {
      await startLed({ timings: { quiesceAfterMs: 3_000 } });
      await cluster.replica(1).setElectionTimeout(3_000);
      await pass(2_500);
      // Recent activity keeps both followers from acknowledging the leader's request.
      for (const replica of othersOf(1)) await replica.setElectionTimeout(150);
      await untilQuiescent();
      expect(terms).toEqual([]);
    });
  }

  test('rejects invalid settings', async () => {
    await start({ replicas: 1, lease, ...quiescent });
    const replica = cluster.replica(1);
    await expect(replica.setElectionTimeout(149)).rejects.toThrow(/three heartbeat intervals/);
    await expect(replica.setElectionTimeout(200)).rejects.toThrow(/lease.durationMs/);
    await expect(replica.setElectionTimeout(301)).rejects.toThrow(/quiesceAfterMs/);
    await expect(replica.setPriority(0.5)).rejects.toThrow(/integer from -1000 to 1000/);
    await expect(replica.withholdVotes([0])).rejects.toThrow(/from: expected/);
    await replica.close();
    await expect(replica.setCanLead(true)).rejects.toMatchObject({ code: 'RSL_CLOSED' });
  });
});
