/**
 * Measures how long writes are unavailable when the leader is killed, paused or partitioned under
 * load, and checks that no acknowledged write is lost.
 */
import assert from 'node:assert/strict';
import { waitUntil } from '../../cluster/deadline.ts';
import { median } from '../../cluster/servers.ts';
import type { TestCluster } from '../../cluster/test-cluster.ts';
import { countMissingKeys, Load, writeNewKeys } from './load.ts';
import type { Schedule } from './schedule.ts';

/** The speed target. */
const medianMsMax = 1_000;

const faultKinds = ['kill', 'pause', 'partition'] as const;
type FaultKind = (typeof faultKinds)[number];

export const failover: Schedule = {
  namespaces: 'optional',
  async run(cluster, { reportSlow, rounds = 20 }) {
    const kinds = faultKinds.filter((kind) => kind !== 'partition' || cluster.network);
    const keys: string[] = [];
    const loads = cluster.servers.map((server) => {
      const set = (key: string) => cluster.clientOf(server).set(key, key);
      return new Load([writeNewKeys(`s${server.id}`, keys, set)], { loopsEach: 8 });
    });
    const downtimesMs: Partial<Record<FaultKind, number[]>> = {};
    for (let round = 0; round < rounds; round += 1) {
      const kind = kinds[round % kinds.length] as FaultKind;
      (downtimesMs[kind] ??= []).push(await failLeader(cluster, loads, kind));
    }
    await Promise.all(loads.map((load) => load.stop()));
    const missing = await countMissingKeys(cluster.servers, keys);
    const perKind = Object.entries(downtimesMs).map(([kind, all]) => {
      return { kind, rounds: all.length, medianMs: median(all), worstMs: Math.max(...all) };
    });
    const errors = loads.flatMap((load) => load.errors).length;
    const medianMs = median(Object.values(downtimesMs).flat());
    console.log(JSON.stringify({ perKind, medianMs, acknowledged: keys.length, missing, errors }));
    assert.equal(missing, 0, 'acknowledged writes were lost');
    for (const { kind, medianMs: ms } of perKind)
      if (ms >= medianMsMax) reportSlow(`the median failover after a ${kind} is ${ms} ms`);
  },
};

/** Returns the time until another server acknowledged a write that was sent after the fault. */
async function failLeader(
  cluster: TestCluster,
  loads: readonly Load[],
  kind: FaultKind,
): Promise<number> {
  const { follower, leader } = await cluster.findRoles();
  const index = leader.id - 1;
  const faultAtMs = performance.now();
  let downtimeMs: number | undefined;
  for (const load of loads.toSpliced(index, 1)) {
    load.onAcknowledged = (sentAtMs) => {
      if (sentAtMs >= faultAtMs) downtimeMs ??= Math.round(performance.now() - faultAtMs);
    };
  }
  if (kind === 'partition') cluster.network?.isolate(index);
  else if (kind === 'pause') leader.signal('SIGSTOP');
  else await leader.kill();
  await waitUntil(`a write after the ${kind}`, () => downtimeMs !== undefined);
  console.log(`${kind} of leader ${leader.id}: writes resume after ${downtimeMs} ms`);
  if (kind === 'partition') cluster.network?.reconnect(index);
  else if (kind === 'pause') leader.signal('SIGCONT');
  else leader.start();
  await cluster.waitForCatchUp(leader, follower, 100);
  return downtimeMs as number;
}
