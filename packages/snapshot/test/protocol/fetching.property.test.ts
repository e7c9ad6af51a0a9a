/** Property test of fetching a snapshot under partitions, crashes, packet loss and a full disk. */
import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { SnapshotMeta } from '@rsl/core/protocol';
import { createFakeSnapshot } from './fake-snapshot-service.ts';
import { propertyTimeoutMs, propertyRuns } from './property-runs.ts';
import { type TestNode, TestCluster } from './test-cluster.ts';
import { fetchStateOf } from './fetch-state.ts';

const size = 12_000;
const options = {
  queryIntervalMs: 300,
  offerWaitMs: 100,
  chunkRetryMs: 300,
  stallMs: 1_000,
  noSourceMs: 4_000,
  writeRetryMs: 500,
  pinMs: 6_000,
  readsMax: 3,
};

type Action =
  | { readonly kind: 'run'; readonly ms: number }
  | { readonly kind: 'partition' | 'heal'; readonly a: number; readonly b: number }
  | { readonly kind: 'kill' | 'restart'; readonly a: number }
  | {
      readonly kind: 'network';
      readonly lossPercent: number;
      readonly duplicatePercent: number;
      readonly ms: number;
    }
  | { readonly kind: 'free-space'; readonly bytes: number }
  | { readonly kind: 'busy'; readonly ms: number }
  | { readonly kind: 'save'; readonly a: number; readonly slots: number; readonly keep: number };

const id = fc.integer({ min: 1, max: 4 });
const saver = fc.integer({ min: 1, max: 3 });
const actionArbitrary: fc.Arbitrary<Action> = fc.oneof(
  { weight: 6, arbitrary: fc.record({ kind: fc.constant('run'), ms: fc.nat(700) }) },
  fc.record({ kind: fc.constantFrom('partition', 'heal'), a: saver, b: fc.constant(4) }),
  fc.record({ kind: fc.constantFrom('kill', 'restart'), a: id }),
  fc.record({
    kind: fc.constant('network'),
    lossPercent: fc.nat(30),
    duplicatePercent: fc.nat(30),
    ms: fc.nat(60),
  }),
  fc.record({ kind: fc.constant('free-space'), bytes: fc.nat(size) }),
  fc.record({ kind: fc.constant('busy'), ms: fc.nat(2_000) }),
  fc.record({
    kind: fc.constant('save'),
    a: saver,
    slots: fc.integer({ min: 1, max: 300 }),
    keep: fc.integer({ min: 1, max: 2 }),
  }),
) as fc.Arbitrary<Action>;

/** Checks invariants on every replica after each step. Replica 4 is the one that fetches. */
class InvariantChecker {
  readonly #cluster: TestCluster;
  readonly #windowBytes: number;
  /** For each peer that has the snapshot being copied, when it became reachable. */
  readonly #reachableSince = new Map<number, { digest: string; ms: number }>();
  #requestsSeen = 0;
  #service: TestNode['service'];

  constructor(cluster: TestCluster) {
    this.#cluster = cluster;
    this.#windowBytes = cluster.options.chunkBytes * cluster.options.windowChunks;
    this.#service = cluster.node(4).service;
    cluster.afterStep = (node) => this.#checkNode(node);
  }

  #checkNode(node: TestNode): void {
    const { inner, service, wrapper, pendingRequests } = node;
    // Memory is bounded: for chunks that are not yet written, and for reads on behalf of peers.
    expect(wrapper.unwrittenBytes).toBeLessThanOrEqual(this.#windowBytes);
    const unwritten = pendingRequests.reduce(
      (sum, { item }) => sum + (item.kind === 'write' ? item.bytes.length : 0),
      0,
    );
    expect(unwritten).toBeLessThanOrEqual(this.#windowBytes);
    const reads = pendingRequests.filter(({ item }) => item.kind === 'read');
    expect(reads.length).toBeLessThanOrEqual(options.readsMax);
    expect(service.openReaders).toBeLessThanOrEqual(this.#cluster.options.pinsMax);
    // The protocol executes nothing during an install, and resumes afterwards.
    assert.equal(inner.isLoading, fetchStateOf(wrapper) === 'installing');
  }

  /** Also checks that a partial copy is not abandoned while a source has long been reachable. */
  tick(): void {
    const lagging = this.#cluster.node(4);
    const partialCopy = lagging.snapshotDisk.partialCopy;
    const partialMeta =
      partialCopy !== undefined && partialCopy.bytes.length > 0 ? partialCopy.meta : undefined;
    if (this.#service !== lagging.service) {
      this.#service = lagging.service;
      this.#requestsSeen = 0;
    }
    this.#cluster.tick();
    const requests = lagging.service.requests.slice(this.#requestsSeen);
    this.#requestsSeen = lagging.service.requests.length;
    for (const request of requests) {
      if (request.kind !== 'copy' || partialMeta === undefined) continue;
      if (request.meta.digest !== partialMeta.digest) this.#checkCanAbandon(partialMeta);
    }
    this.#trackSources(partialMeta);
  }

  #checkCanAbandon(meta: SnapshotMeta): void {
    const lagging = this.#cluster.node(4);
    if (meta.slot <= lagging.inner.dispatchedThrough) return;
    const { queryIntervalMs, chunkRetryMs, stallMs } = options;
    for (const [peer, { digest, ms }] of this.#reachableSince) {
      if (digest !== meta.digest) continue;
      const reachableMs = this.#cluster.nowMs - ms;
      expect(reachableMs, `replica ${peer} has the snapshot`).toBeLessThan(
        stallMs + queryIntervalMs + chunkRetryMs + 500,
      );
    }
  }

  #trackSources(meta: SnapshotMeta | undefined): void {
    for (const { id: peer, snapshotDisk } of this.#cluster.nodes.slice(0, 3)) {
      const hasSnapshot = meta !== undefined && snapshotDisk.snapshots.has(meta.digest);
      if (!hasSnapshot || !this.#cluster.canReach(peer, 4)) this.#reachableSince.delete(peer);
      else if (this.#reachableSince.get(peer)?.digest !== meta.digest) {
        this.#reachableSince.set(peer, { digest: meta.digest, ms: this.#cluster.nowMs });
      }
    }
  }
}

function applyAction(cluster: TestCluster, checker: InvariantChecker, action: Action): void {
  switch (action.kind) {
    case 'run':
      for (const end = cluster.nowMs + action.ms; cluster.nowMs < end;) checker.tick();
      return;
    case 'partition':
      return cluster.partition(action.a, action.b);
    case 'heal':
      return cluster.heal(action.a, action.b);
    case 'kill':
      return cluster.kill(action.a);
    case 'restart':
      return cluster.restart(action.a);
    case 'network':
      cluster.lossPercent = action.lossPercent;
      cluster.duplicatePercent = action.duplicatePercent;
      cluster.delayMsMax = action.ms;
      return;
    case 'free-space':
      cluster.node(4).snapshotDisk.bytesFree = action.bytes;
      return;
    case 'busy':
      cluster.node(4).requestDelayMsMax = action.ms;
      return;
    case 'save':
      return decideAndSave(cluster, action.a, action.slots, action.keep);
  }
}

/** The group decides more slots, then one member saves and retains its newest `keep` snapshots. */
function decideAndSave(cluster: TestCluster, saver: number, slots: number, keep: number): void {
  const node = cluster.node(saver);
  const through =
    Math.max(...[1, 2, 3].map((n) => cluster.node(n).inner.dispatchedThrough)) + slots;
  const up = [1, 2, 3].filter((n) => cluster.node(n).isUp);
  if (!node.isUp) return;
  cluster.decide(up, through);
  node.service.save(createFakeSnapshot(through, size, cluster.membership));
  const oldest = node.snapshotDisk.metas[keep - 1];
  if (oldest !== undefined) node.service.discard(oldest.slot);
}

function createCluster(seed: number): TestCluster {
  const cluster = new TestCluster({ replicas: 4, seed, options: { ...options, retainSlots: 50 } });
  cluster.node(1).inner.role = 'phase2';
  cluster.decide([1, 2, 3], 1_000);
  for (const n of [1, 2, 3]) cluster.node(n).inner.firstSlot = 1_001;
  for (const n of [1, 2])
    cluster.node(n).service.save(createFakeSnapshot(1_000, size, cluster.membership));
  return cluster;
}

test(
  'under any faults, a fetch completes intact, in bounded memory, without needless restarts',
  async () => {
    const actionLists = fc.array(actionArbitrary, { maxLength: 40 });
    const property = fc.property(fc.nat(), actionLists, (seed, actions) => {
      const cluster = createCluster(seed);
      const checker = new InvariantChecker(cluster);
      for (const action of actions) applyAction(cluster, checker, action);

      // Once all faults are healed, the replica must catch up.
      for (const n of [1, 2, 3, 4]) {
        cluster.heal(n, 4);
        if (!cluster.node(n).isUp) cluster.restart(n);
      }
      Object.assign(cluster, { lossPercent: 0, duplicatePercent: 0, delayMsMax: 5 });
      const lagging = cluster.node(4);
      lagging.snapshotDisk.bytesFree = Infinity;
      lagging.requestDelayMsMax = 3;
      const target = Math.max(...[1, 2, 3].map((n) => cluster.node(n).inner.dispatchedThrough));
      for (let ticks = 0; lagging.inner.dispatchedThrough < target && ticks < 6_000; ticks += 1)
        checker.tick();
      expect(lagging.inner.dispatchedThrough).toBeGreaterThanOrEqual(target);

      // Every commit succeeded, and every committed copy has the right content.
      for (const { bytes, meta } of lagging.service.committed) {
        assert.deepEqual(bytes, createFakeSnapshot(meta.slot, size, cluster.membership).bytes);
      }
      const commits = lagging.service.requests.filter(({ kind }) => kind === 'commit');
      assert.equal(lagging.service.committed.length, commits.length);
    });
    await fc.assert(property, propertyRuns(20261, 60));
  },
  propertyTimeoutMs,
);
