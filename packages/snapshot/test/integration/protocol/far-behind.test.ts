/** Tests how a replica that has fallen behind its peers' logs fetches and installs a snapshot. */
import { expect, test } from 'vitest';
import type { PeerMessage } from '../../../src/messages.ts';
import { type FakeSnapshot, createFakeSnapshot } from '../../protocol/fake-snapshot-service.ts';
import {
  type TestNode,
  TestCluster,
  type TestClusterOptions,
} from '../../protocol/test-cluster.ts';
import { fetchStateOf } from '../../protocol/fetch-state.ts';

const size = 100_000;

/**
 * Replica 1 is the leader, and the `savers` have a snapshot of slot 1,000. The last replica,
 * `lagging`, is empty. All others have truncated their logs, and retain only slots 1,001 to 1,010.
 */
function createLaggingCluster(
  options: TestClusterOptions,
  savers: readonly number[] = [2],
): TestCluster & { lagging: TestNode } {
  const cluster = new TestCluster(options);
  const others = cluster.nodes.slice(0, -1);
  cluster.node(1).inner.role = 'phase2';
  cluster.decide(
    others.map(({ id }) => id),
    1_010,
  );
  for (const { inner } of others) inner.firstSlot = 1_001;
  for (const id of savers) cluster.node(id).service.save(snapshotAt(cluster, 1_000));
  const lagging = cluster.nodes.at(-1) as TestNode;
  lagging.chunkRequests = [];
  return Object.assign(cluster, { lagging });
}

const snapshotAt = (cluster: TestCluster, slot: number): FakeSnapshot =>
  createFakeSnapshot(slot, size, cluster.membership);
const countRequests = (node: TestNode, offset: number): number =>
  node.chunkRequests.filter((get) => get.offset === offset).length;
const inputKindsOf = (node: TestNode): string[] => node.inner.inputs.map(({ kind }) => kind);

test('a lagging replica fetches a snapshot, installs it, and learns the slots after it', () => {
  const cluster = createLaggingCluster({ replicas: 3 });

  expect(cluster.runUntil(() => cluster.lagging.inner.dispatchedThrough >= 1_010, 20_000)).toBe(
    true,
  );

  expect(cluster.lagging.service.committed.map(({ meta }) => meta.slot)).toEqual([1_000]);
  expect(cluster.lagging.service.committed[0]?.bytes).toEqual(snapshotAt(cluster, 1_000).bytes);
  expect(
    inputKindsOf(cluster.lagging).filter((kind) => kind === 'snapshot-installed'),
  ).toHaveLength(1);
  expect(fetchStateOf(cluster.lagging.wrapper)).toBe('idle');
  // The source receives `done` and closes the snapshot.
  cluster.run(100);
  expect(cluster.node(2).service.openReaders).toBe(0);
});

test('reports no-source once per noSourceMs, and continues to query peers', () => {
  const noSourceMs = 10_000;
  const cluster = createLaggingCluster({ replicas: 3, options: { noSourceMs } }, []);
  const warnings = () =>
    cluster.lagging.service.requests.filter(({ kind }) => kind === 'no-source');
  cluster.run(noSourceMs - 1_000);
  expect(warnings()).toEqual([]);
  cluster.run(2 * noSourceMs);
  expect(warnings()).toEqual([1, 2].map(() => ({ kind: 'no-source', neededSlot: 1 })));
  cluster.node(2).service.save(snapshotAt(cluster, 1_000));
  expect(cluster.runUntil(() => cluster.lagging.inner.dispatchedThrough >= 1_010, 20_000)).toBe(
    true,
  );
  cluster.run(3 * noSourceMs);
  expect(warnings()).toHaveLength(2);
});

test('switches snapshots at once if the chosen one is deleted before any chunk arrives', () => {
  const cluster = createLaggingCluster({ replicas: 3, options: { noSourceMs: 60_000 } });
  const isCopyRequested = () =>
    cluster.lagging.service.requests.some(({ kind }) => kind === 'copy');
  expect(cluster.runUntil(isCopyRequested, 20_000)).toBe(true);
  const { service } = cluster.node(2);
  service.save(snapshotAt(cluster, 1_005));
  service.discard(1_005);
  expect(cluster.runUntil(() => cluster.lagging.inner.dispatchedThrough >= 1_010, 10_000)).toBe(
    true,
  );
  expect(cluster.lagging.service.committed.map(({ meta }) => meta.slot)).toEqual([1_005]);
});

test('reports no-source if peers offer a snapshot, but refuse to send it', () => {
  const noSourceMs = 10_000;
  const cluster = createLaggingCluster({ replicas: 3, options: { noSourceMs } });
  for (const { service } of cluster.nodes) service.refusesReads = true;
  cluster.run(2 * noSourceMs);
  expect(cluster.lagging.service.requests.some(({ kind }) => kind === 'no-source')).toBe(true);
});

test('does not report no-source for a slow copy that makes progress', () => {
  const noSourceMs = 10_000;
  const options = { noSourceMs, bytesPerSecondMax: 2_000 };
  const cluster = createLaggingCluster({ replicas: 3, options });
  cluster.run(3 * noSourceMs);
  expect(fetchStateOf(cluster.lagging.wrapper)).toBe('copying');
  expect(cluster.lagging.service.requests.some(({ kind }) => kind === 'no-source')).toBe(false);
});

test('does not forward the behind effect to the engine', () => {
  const cluster = createLaggingCluster({ replicas: 3 });
  cluster.run(5_000);
  expect(cluster.lagging.effects.filter(({ kind }) => kind === 'snapshot-needed')).toEqual([]);
});

test('fetches from a follower rather than the leader', () => {
  const cluster = createLaggingCluster({ replicas: 4 }, [1, 2]);
  cluster.runUntil(() => cluster.lagging.inner.dispatchedThrough >= 1_010, 20_000);
  expect(cluster.node(1).service.requests).toEqual([]);
  expect(cluster.node(2).service.requests.length).toBeGreaterThan(100);
});

test('fetches from the leader if no follower has a snapshot', () => {
  const cluster = createLaggingCluster({ replicas: 3 }, [1]);
  expect(cluster.runUntil(() => cluster.lagging.inner.dispatchedThrough >= 1_010, 20_000)).toBe(
    true,
  );
});

test('passes protocol messages through during a fetch, so that the replica can vote', () => {
  const cluster = createLaggingCluster({ replicas: 3 });
  cluster.runUntil(() => fetchStateOf(cluster.lagging.wrapper) === 'copying', 5_000);
  const message = { kind: 'decided', ballot: { configuration: 1, round: 1, proposer: 1 } } as const;
  const input = { kind: 'message', from: 1, message: { ...message, base: 1, decidedThrough: 1 } };

  cluster.step(cluster.lagging, input as never);

  expect(cluster.lagging.inner.inputs.at(-1)).toBe(input);
  expect(cluster.lagging.wrapper.isIdle).toBe(false);
});

test('requests only the chunks that were in flight again after a disconnect', () => {
  const cluster = createLaggingCluster({ replicas: 3 });
  for (const bytes of [20_000, 50_000, 80_000]) {
    cluster.runUntil(
      () => (cluster.lagging.snapshotDisk.partialCopy?.bytes.length ?? 0) >= bytes,
      20_000,
    );
    cluster.partition(2, 3);
    cluster.run(3_000);
    cluster.heal(2, 3);
  }

  expect(cluster.runUntil(() => cluster.lagging.inner.dispatchedThrough >= 1_010, 20_000)).toBe(
    true,
  );
  expect(countRequests(cluster.lagging, 0)).toBe(1);
  const requestedBytes = cluster.lagging.chunkRequests.reduce(
    (sum, { bytesMax }) => sum + bytesMax,
    0,
  );
  expect(requestedBytes).toBeLessThanOrEqual(size + 3 * 4 * 512);
});

test('resumes a partial copy after a restart', () => {
  const cluster = createLaggingCluster({ replicas: 3 });
  cluster.runUntil(
    () => (cluster.lagging.snapshotDisk.partialCopy?.bytes.length ?? 0) >= 50_000,
    20_000,
  );
  // A newer snapshot appears, but switching to it would mean starting over.
  cluster.node(2).service.save(snapshotAt(cluster, 1_005));
  cluster.restart(3);
  cluster.lagging.chunkRequests = [];

  expect(cluster.runUntil(() => cluster.lagging.inner.dispatchedThrough >= 1_010, 20_000)).toBe(
    true,
  );

  expect(countRequests(cluster.lagging, 0)).toBe(0);
  expect(cluster.lagging.service.committed.map(({ meta }) => meta.slot)).toEqual([1_000]);
});

test('abandons a partial copy after a restart once all peers have replied without it', () => {
  // Otherwise a leader would execute nothing for `noSourceMs` after each restart.
  const cluster = createLaggingCluster({ replicas: 3 });
  cluster.runUntil(
    () => (cluster.lagging.snapshotDisk.partialCopy?.bytes.length ?? 0) >= 50_000,
    20_000,
  );
  cluster.node(2).service.save(snapshotAt(cluster, 1_005));
  cluster.node(2).service.discard(1_005);
  cluster.restart(2);
  cluster.restart(3);

  expect(cluster.runUntil(() => cluster.lagging.inner.dispatchedThrough >= 1_005, 5_000)).toBe(
    true,
  );
});

test('resumes at the same offset with another source when the first one crashes', () => {
  const cluster = createLaggingCluster({ replicas: 4 }, [2, 3]);
  cluster.runUntil(
    () => (cluster.lagging.snapshotDisk.partialCopy?.bytes.length ?? 0) >= 30_000,
    20_000,
  );
  const source = cluster.node(2).service.requests.length > 0 ? 2 : 3;
  cluster.kill(source);
  const before = cluster.lagging.chunkRequests.length;

  expect(cluster.runUntil(() => cluster.lagging.inner.dispatchedThrough >= 1_010, 20_000)).toBe(
    true,
  );
  const offsets = cluster.lagging.chunkRequests.slice(before).map(({ offset }) => offset);
  expect(Math.min(...offsets)).toBeGreaterThanOrEqual(30_000 - 512);
});

test('replaces a silent source after stallMs', () => {
  const cluster = createLaggingCluster({ replicas: 4 }, [2, 3]);
  const silenced = new Set<number>();
  cluster.runUntil(
    () => (cluster.lagging.snapshotDisk.partialCopy?.bytes.length ?? 0) >= 30_000,
    20_000,
  );
  const source = cluster.node(2).service.requests.length > 0 ? 2 : 3;
  silenced.add(source);
  cluster.node(source).service.handleRequest = () => {};

  expect(cluster.runUntil(() => cluster.lagging.inner.dispatchedThrough >= 1_010, 10_000)).toBe(
    true,
  );
  expect(cluster.node(5 - source).service.requests.length).toBeGreaterThan(100);
});

test('waits for its only source rather than starting over with a newer snapshot', () => {
  const cluster = createLaggingCluster({ replicas: 4 }, [2]);
  cluster.runUntil(
    () => (cluster.lagging.snapshotDisk.partialCopy?.bytes.length ?? 0) >= 50_000,
    20_000,
  );
  cluster.kill(2);
  cluster.node(3).service.save(snapshotAt(cluster, 1_005));
  cluster.run(30_000);
  expect(cluster.lagging.snapshotDisk.partialCopy?.meta.slot).toBe(1_000);
  cluster.restart(2);

  expect(cluster.runUntil(() => cluster.lagging.inner.dispatchedThrough >= 1_010, 20_000)).toBe(
    true,
  );
  expect(cluster.lagging.service.committed.map(({ meta }) => meta.slot)).toEqual([1_000]);
});

test.each([1, 2, 3, 4, 5, 6])(
  'resumes a partial copy after being isolated from all peers (seed %i)',
  (seed) => {
    // The isolation outlasts `noSourceMs`, which does not imply that no peer has the snapshot.
    const cluster = createLaggingCluster({ replicas: 4, seed }, [2]);
    cluster.runUntil(
      () => (cluster.lagging.snapshotDisk.partialCopy?.bytes.length ?? 0) >= 50_000,
      20_000,
    );
    cluster.node(3).service.save(snapshotAt(cluster, 1_005));
    for (const id of [1, 2, 3]) cluster.partition(id, 4);
    cluster.run(90_000);
    cluster.heal(3, 4);
    cluster.run(1_000);
    for (const id of [1, 2]) cluster.heal(id, 4);

    expect(cluster.runUntil(() => cluster.lagging.inner.dispatchedThrough >= 1_010, 20_000)).toBe(
      true,
    );
    expect(cluster.lagging.service.committed.map(({ meta }) => meta.slot)).toEqual([1_000]);
  },
);

test('switches to the newest other snapshot after noSourceMs without a source', () => {
  const cluster = createLaggingCluster({ replicas: 4 }, [2]);
  cluster.runUntil(
    () => (cluster.lagging.snapshotDisk.partialCopy?.bytes.length ?? 0) >= 50_000,
    20_000,
  );
  cluster.kill(2);
  cluster.node(3).service.save(snapshotAt(cluster, 1_005));

  expect(cluster.runUntil(() => cluster.lagging.inner.dispatchedThrough >= 1_010, 90_000)).toBe(
    true,
  );
  expect(cluster.lagging.service.committed.map(({ meta }) => meta.slot)).toEqual([1_005]);
});

test('a discarded snapshot is still served to a peer that is copying it', () => {
  const cluster = createLaggingCluster({ replicas: 3 });
  cluster.runUntil(
    () => (cluster.lagging.snapshotDisk.partialCopy?.bytes.length ?? 0) >= 50_000,
    20_000,
  );
  cluster.decide([1, 2], 5_000);
  cluster.node(2).service.save(snapshotAt(cluster, 4_000));
  cluster.node(2).service.discard(4_000);
  cluster.partition(2, 3);
  cluster.run(1_000);
  cluster.restart(3);
  cluster.heal(2, 3);

  expect(cluster.runUntil(() => cluster.lagging.inner.dispatchedThrough >= 1_000, 20_000)).toBe(
    true,
  );
  expect(cluster.lagging.service.committed[0]?.meta.slot).toBe(1_000);
  // The log after the snapshot was retained too, so no second snapshot is needed.
  expect(cluster.runUntil(() => cluster.lagging.inner.dispatchedThrough >= 5_000, 20_000)).toBe(
    true,
  );
  expect(cluster.lagging.service.committed).toHaveLength(1);
});

test.each([1, 2, 3, 4])(
  'discards a corrupt copy and fetches from another source (seed %i)',
  (seed) => {
    const cluster = createLaggingCluster({ replicas: 4, seed }, [2, 3]);
    const { digest } = snapshotAt(cluster, 1_000).meta;
    // Both followers have the snapshot. The one that is chosen first serves corrupt chunks.
    cluster.runUntil(
      () => cluster.node(2).service.requests.length + cluster.node(3).service.requests.length > 0,
      5_000,
    );
    const corruptSource = cluster.node(2).service.requests.length > 0 ? 2 : 3;
    cluster.node(corruptSource).service.corruptOnRead.add(digest);

    expect(cluster.runUntil(() => cluster.lagging.inner.dispatchedThrough >= 1_010, 30_000)).toBe(
      true,
    );
    expect(cluster.lagging.service.committed).toHaveLength(1);
    expect(countRequests(cluster.lagging, 0)).toBe(2);
  },
);

test('retries with backoff if the only source serves corrupt chunks', () => {
  const cluster = createLaggingCluster({ replicas: 3, options: { queryIntervalMs: 1_000 } });
  const { digest } = snapshotAt(cluster, 1_000).meta;
  cluster.node(2).service.corruptOnRead.add(digest);
  cluster.run(60_000);
  const copies = cluster.lagging.service.requests.filter(({ kind }) => kind === 'copy').length;
  expect(copies).toBeGreaterThan(2);
  expect(copies).toBeLessThan(10);
  cluster.node(2).service.corruptOnRead.clear();
  expect(cluster.runUntil(() => cluster.lagging.inner.dispatchedThrough >= 1_010, 70_000)).toBe(
    true,
  );
});

test('resumes a partial copy once a full disk has free space again', () => {
  const cluster = createLaggingCluster({ replicas: 3 });
  cluster.runUntil(
    () => (cluster.lagging.snapshotDisk.partialCopy?.bytes.length ?? 0) >= 50_000,
    20_000,
  );
  cluster.lagging.snapshotDisk.bytesFree = 0;
  cluster.node(2).service.save(snapshotAt(cluster, 1_005));
  cluster.run(20_000);
  expect(cluster.lagging.inner.dispatchedThrough).toBe(0);
  cluster.lagging.snapshotDisk.bytesFree = Infinity;

  expect(cluster.runUntil(() => cluster.lagging.inner.dispatchedThrough >= 1_010, 20_000)).toBe(
    true,
  );
  expect(countRequests(cluster.lagging, 0)).toBe(1);
});

test('copies a snapshot again if it fails to install', () => {
  const cluster = createLaggingCluster({ replicas: 3 });
  cluster.lagging.service.unloadable.add(snapshotAt(cluster, 1_000).meta.digest);

  expect(cluster.runUntil(() => cluster.lagging.inner.dispatchedThrough >= 1_010, 20_000)).toBe(
    true,
  );
  expect(cluster.lagging.service.committed).toHaveLength(2);
  expect(
    inputKindsOf(cluster.lagging).filter((kind) => kind === 'snapshot-installed'),
  ).toHaveLength(1);
});

test('suspends a copy when the needed slot is learned, and resumes it when behind again', () => {
  const cluster = createLaggingCluster({ replicas: 3 });
  cluster.runUntil(
    () => (cluster.lagging.snapshotDisk.partialCopy?.bytes.length ?? 0) >= 50_000,
    20_000,
  );
  cluster.lagging.inner.decide(10);
  cluster.run(20);
  expect(cluster.lagging.service.requests.at(-1)?.kind).toBe('suspend-copy');

  expect(cluster.runUntil(() => cluster.lagging.inner.dispatchedThrough >= 1_010, 20_000)).toBe(
    true,
  );
  expect(countRequests(cluster.lagging, 0)).toBe(1);
});

test('late store responses for a suspended copy do not affect the next copy', () => {
  const cluster = createLaggingCluster({ replicas: 3, options: { offerWaitMs: 100 } });
  cluster.runUntil(
    () => (cluster.lagging.snapshotDisk.partialCopy?.bytes.length ?? 0) >= 50_000,
    20_000,
  );
  // The state machine is busy, so store requests are handled long after they were sent.
  cluster.lagging.requestDelayMsMax = 5_000;
  cluster.run(100);
  for (let i = 0; i < 3; i += 1) {
    cluster.lagging.inner.decide(10);
    cluster.run(1_000);
  }
  cluster.lagging.requestDelayMsMax = 3;

  expect(cluster.runUntil(() => cluster.lagging.inner.dispatchedThrough >= 1_010, 60_000)).toBe(
    true,
  );
  expect(countRequests(cluster.lagging, 0)).toBe(1);
  expect(cluster.lagging.service.requests.filter(({ kind }) => kind === 'commit')).toHaveLength(1);
});

test('does not install a snapshot whose slots were learned during the copy', () => {
  const cluster = createLaggingCluster({ replicas: 3 });
  cluster.runUntil(() => cluster.lagging.service.requests.at(-1)?.kind === 'write', 20_000);
  cluster.lagging.inner.decide(1_000);
  cluster.run(10_000);
  const kinds = cluster.lagging.service.requests.map(({ kind }) => kind);
  expect(kinds).not.toContain('install');
  expect(fetchStateOf(cluster.lagging.wrapper)).toBe('idle');
});

test('completes a fetch despite lost, duplicated and delayed messages', () => {
  const cluster = createLaggingCluster({ replicas: 4, seed: 5 }, [2, 3]);
  cluster.lossPercent = 20;
  cluster.duplicatePercent = 20;
  cluster.delayMsMax = 100;
  expect(cluster.runUntil(() => cluster.lagging.inner.dispatchedThrough >= 1_010, 120_000)).toBe(
    true,
  );
  expect(cluster.lagging.service.committed[0]?.bytes).toEqual(snapshotAt(cluster, 1_000).bytes);
});

test('a leader that does not save copies a follower’s snapshot without installing it', () => {
  const cluster = new TestCluster({ replicas: 2, options: { downloadAfterSlots: 100 } });
  cluster.node(1).inner.role = 'phase2';
  cluster.decide([1, 2], 1_000);
  cluster.node(2).service.save(createFakeSnapshot(950, 10_000, cluster.membership));

  expect(cluster.runUntil(() => cluster.node(1).snapshotDisk.metas.length === 1, 20_000)).toBe(
    true,
  );
  expect(cluster.node(1).service.requests.map(({ kind }) => kind)).not.toContain('install');
  expect(fetchStateOf(cluster.node(1).wrapper)).toBe('idle');
});

test('a source replies with unavailable if it cannot read the snapshot', () => {
  const cluster = createLaggingCluster({ replicas: 3 });
  const sent: PeerMessage[] = [];
  cluster.beforeSend = (node, _, message) => {
    if (node.id === 2) sent.push(message);
  };
  cluster.runUntil(() => fetchStateOf(cluster.lagging.wrapper) === 'copying', 5_000);
  cluster.node(2).snapshotDisk.snapshots.clear();
  cluster
    .node(2)
    .service.handleRequest({ kind: 'release', digest: snapshotAt(cluster, 1_000).meta.digest });
  cluster.run(1_000);
  expect(sent.some(({ kind }) => kind === 'unavailable')).toBe(true);
});
