/** Tests changes on a leader whose commands take every slot as soon as it is free. */
import { storeOf } from '@rsl/fixtures/config-change/memberships.ts';
import { expect, test } from 'vitest';
import { TestCluster } from '../../protocol/test-cluster.ts';

/**
 * Runs until `isDone` or for 5 s, with no free slot on replica 1 at any tick. Between ticks, the
 * followers receive only two 2a messages, so the pipeline never drains.
 */
function runSaturated(cluster: TestCluster, isDone: () => boolean): void {
  const held: TestCluster['inFlight'] = [];
  cluster.shouldDeliver = (packet) => {
    if (packet.message.kind === '2a') held.push(packet);
    return packet.message.kind !== '2a';
  };
  for (let ticks = 0; ticks < 500 && !isDone(); ticks += 1) {
    while (cluster.node(1).view.freeSlots > 0) cluster.propose(1, 'load');
    cluster.tick();
    cluster.inFlight.push(...held.splice(0, 2));
    cluster.settle();
  }
}

function createCluster({ renewsLostStores = false } = {}): TestCluster {
  const cluster = new TestCluster([1, 2, 3], { renewsLostStores });
  cluster.elect(1);
  cluster.wait(1_200);
  return cluster;
}

test('a requested change takes effect while commands keep the pipeline full', () => {
  const cluster = createCluster();
  cluster.change(2, { cookie: 'x' });
  runSaturated(cluster, () => cluster.node(1).membership.number === 2);
  expect(cluster.node(1).membership.cookie).toBe('x');
});

test('a wiped member is renewed while commands keep the pipeline full', () => {
  const cluster = createCluster({ renewsLostStores: true });
  cluster.wipe(3, 1);
  runSaturated(cluster, () => cluster.node(1).membership.number === 2);
  expect(cluster.node(1).membership.members[2]?.store).toBe(storeOf(3, 2));
});

test('a change without a quorum is refused while commands keep the pipeline full', () => {
  const cluster = createCluster();
  cluster.crash(3);
  cluster.wait(2_000);
  const call = cluster.change(1, { remove: [2] });
  runSaturated(cluster, () => cluster.outcome(call) !== undefined);
  expect(cluster.outcome(call)).toMatchObject({ rule: 'quorum-is-up' });
});
