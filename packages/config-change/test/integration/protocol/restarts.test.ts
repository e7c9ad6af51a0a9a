/** Tests recovery from a power loss between any two writes of a change. */
import { idsOf, memberAddressOf } from '@rsl/fixtures/config-change/memberships.ts';
import { expect, test } from 'vitest';
import { TestCluster } from '../../protocol/test-cluster.ts';

/** Runs a change one write at a time, and restarts replica `id` after `writes` of its writes. */
function crashDuringChange(id: number, writes: number, durableAppends: number): TestCluster {
  const cluster = new TestCluster([1, 2, 3]);
  cluster.elect(1);
  cluster.propose(1, 'a');
  cluster.join(4, 1);
  cluster.wait(700);
  cluster.change(id === 1 ? 2 : 1, { remove: [3], add: [memberAddressOf(4)] });
  let writesDone = 0;
  for (
    const endMs = cluster.nowMs + 400;
    cluster.nowMs < endMs && writesDone < writes;
    cluster.tick()
  ) {
    for (let isBusy = true; isBusy && writesDone < writes;) {
      isBusy = cluster.inFlight.length > 0;
      for (const node of cluster.running) {
        if (node.disk.pendingWrites.length === 0 || writesDone >= writes) continue;
        isBusy = true;
        cluster.sync(node.id, 1);
        if (node.id === id) writesDone += 1;
      }
      const packet = cluster.inFlight.shift();
      if (packet !== undefined) cluster.deliverPacket(packet);
    }
  }
  cluster.crash(id, durableAppends);
  cluster.wait(50);
  cluster.restart(id);
  return cluster;
}

test.each([
  ['the leader', 1],
  ['a remaining member', 2],
  ['a removed member', 3],
  ['an added member', 4],
])(
  '%s recovers from a power loss at any point of a change',
  (_, id) => {
    // The crash loses either all pending writes, or all but the first.
    for (let writes = 0; writes < 12; writes += 1) {
      for (const durableAppends of [0, 1]) {
        const cluster = crashDuringChange(id, writes, durableAppends);
        const isApplied = (): boolean => cluster.checker.newestConfiguration.number === 2;
        cluster.until(
          `the change is applied (${writes} writes, ${durableAppends} more durable)`,
          isApplied,
        );
        cluster.until('a leader is elected', () => cluster.leader !== undefined);
        cluster.propose(cluster.leader ?? 0, 'b');
        cluster.wait(1_500);
        expect(idsOf(cluster.checker.newestConfiguration)).toEqual([1, 2, 4]);
        for (const replica of [1, 2, 3, 4]) {
          expect(cluster.node(replica).membership.number).toBe(2);
          expect(cluster.node(replica).executed.filter((text) => text !== '(no-op)')).toEqual([
            'a',
            '(stop)',
            'b',
          ]);
        }
      }
    }
  },
  60_000,
);

test('a member that restarts without its state confirms no slot until it loads one (R5)', () => {
  const cluster = crashDuringChange(2, Infinity, 0);
  cluster.crash(2);
  const node = cluster.node(2);
  node.start(cluster.nowMs);
  const sendsStatus = (isLoading: boolean): boolean | undefined => {
    node.chain?.step({ kind: 'loading', isLoading }, cluster.nowMs);
    const effects = node.chain?.step({ kind: 'tick' }, cluster.nowMs);
    return effects?.some((effect) => 'message' in effect && 'store' in effect.message);
  };
  expect(node.view.membership.number).toBe(2);
  expect([sendsStatus(true), sendsStatus(false)]).toEqual([false, true]);
});
