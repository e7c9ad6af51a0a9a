/**
 * Writes large values over links of 2 Mbit/s whose queues hold several seconds of data. No command
 * may fail, and the leader must not change.
 */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { defaultLimits } from '@rsl/core';
import { waitUntil } from '../../cluster/deadline.ts';
import type { ServerProcess } from '../../cluster/servers.ts';
import type { TestCluster } from '../../cluster/test-cluster.ts';
import { Load } from './load.ts';
import type { Schedule } from './schedule.ts';

const snapshotEverySlots = 100;
const largeBytes = 400_000;

interface Group {
  readonly cluster: TestCluster;
  readonly leader: ServerProcess;
  readonly follower: ServerProcess;
  /** Limits the rate at which a server sends, or at which it receives. */
  readonly slowDown: (server: ServerProcess, direction: 'from' | 'to') => void;
}

/** Prepares the group, and returns the work to do while small commands run on the leader. */
type Prepare = (group: Group) => Promise<() => Promise<unknown>>;

export const slowLinks: Readonly<Record<string, Schedule>> = {
  'slow-links/leader': toSchedule(async (group) => {
    for (const server of group.cluster.servers) group.slowDown(server, 'from');
    return () => Promise.all([0, 1].map(() => writeLarge(group, group.leader, 2)));
  }),
  'slow-links/follower': toSchedule(async (group) => {
    for (const server of group.cluster.servers) group.slowDown(server, 'from');
    return () => writeLarge(group, group.follower, 2);
  }),
  'slow-links/one-slow-follower': toSchedule(async (group) => {
    group.slowDown(group.follower, 'to');
    return () => writeLarge(group, group.leader, 6).then(() => waitForFollower(group));
  }),
  'slow-links/snapshot': {
    ...toSchedule(prepareSnapshotTransfer),
    cluster: { snapshotEverySlots },
  },
};

async function prepareSnapshotTransfer(group: Group): Promise<() => Promise<void>> {
  const { cluster, follower, leader } = group;
  await follower.stop();
  // Overflow the cache, from which the leader resends values even after it has truncated its log.
  for (let bytes = 0; bytes <= defaultLimits.cacheBytesMax; bytes += 6 * largeBytes)
    await writeLarge(group, leader, 6);
  for (let i = 0; i < 4 * snapshotEverySlots; i += 1) await cluster.clientOf(leader).incr('slots');
  group.slowDown(follower, 'to');
  return async () => {
    follower.start();
    await waitForFollower(group);
    const log = readFileSync(follower.options.logFile, 'utf8');
    assert.ok(log.includes('snapshot copied from a peer'), 'the follower needed no snapshot');
  };
}

async function writeLarge({ cluster }: Group, through: ServerProcess, count: number) {
  const client = await cluster.connect(through);
  for (let i = 0; i < count; i += 1) await client.set(`large:${i}`, randomBytes(largeBytes));
}

async function waitForFollower({ cluster, follower, leader }: Group): Promise<void> {
  const { executedThrough } = await cluster.fetchInfo(leader);
  const hasCaughtUp = async (): Promise<boolean> =>
    (await cluster.fetchInfo(follower)).executedThrough >= executedThrough;
  await waitUntil('the follower to catch up', hasCaughtUp, 200);
}

/** The schedule does the prepared work alongside small writes and linearizable reads. */
function toSchedule(prepare: Prepare): Schedule {
  const run: Schedule['run'] = async (cluster, { queueMs }) => {
    const { follower, leader } = await cluster.findRoles();
    const slowDown: Group['slowDown'] = ({ id }, direction) =>
      cluster.network?.limitRate(id - 1, direction, { megabitsPerSecond: 2, queueMs });
    const work = await prepare({ cluster, leader, follower, slowDown });
    const before = await leader.status();
    const [writer, reader] = [await cluster.connect(leader), await cluster.connect(leader)];
    const writes = new Load([() => writer.incr('count')], { pauseMs: 100 });
    const reads = new Load([() => reader.get('count')], { pauseMs: 100 });
    const startMs = performance.now();
    await work();
    const tookMs = Math.round(performance.now() - startMs);
    await Promise.all([writes.stop(), reads.stop()]);
    const elections = (await leader.status()).ballot.round - before.ballot.round;
    const [slowestWriteMs, slowestReadMs] = [writes.longestMs, reads.longestMs];
    console.log(JSON.stringify({ tookMs, slowestWriteMs, slowestReadMs, elections }));
    assert.deepEqual([...writes.errors, ...reads.errors], []);
    assert.equal(elections, 0, 'the group held an election');
  };
  return { namespaces: 'required', electionTimeoutMs: 300, run };
}
