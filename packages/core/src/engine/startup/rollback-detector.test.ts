/** Tests rollback detection between simulated replicas. */
import { expect, test } from 'vitest';
import type { EngineMessage } from '../../codec/engine-codec.ts';
import type { StoreVersion } from '../../paxos/log-record.ts';
import { group, member, storeOf } from '../../../test/paxos/fixture.ts';
import type { LogInfo } from '../../ports/log-store.ts';
import { type CheckOutcome, RollbackDetector } from './rollback-detector.ts';

const intervalMs = 500;

interface Store {
  count: number;
  nonce: number;
  position: number;
}

/** Replicas that exchange store versions. A message either arrives immediately or is lost. */
class Cluster {
  readonly stores = new Map<number, Store>();
  readonly detectors = new Map<number, RollbackDetector>();
  readonly written = new Map<number, readonly StoreVersion[]>();
  readonly passed: number[] = [];
  readonly rollbacks: [id: number, position: number][] = [];
  readonly size: number;
  readonly #starts = new Map<number, Store>();
  #nonce = 100;
  nowMs = 0;
  readonly disk = { isLow: false };
  /** If set, the start record never becomes durable. */
  isSlow = false;
  isPartitioned: (a: number, b: number) => boolean = () => false;
  isLost: (from: number, to: number, message: EngineMessage) => boolean = () => false;

  constructor(size = 3) {
    this.size = size;
  }

  /** Starts a replica from its current store and the peer versions that it has persisted. */
  start(id: number, created = false): void {
    const atStart = { ...(this.stores.get(id) ?? { count: 0, nonce: 0, position: 0 }) };
    this.#nonce += 1;
    const current = { count: atStart.count + 1, nonce: this.#nonce, position: atStart.position };
    const store = storeOf(id);
    const peers = () =>
      [...this.detectors.keys()].filter((other) => other !== id && !this.isPartitioned(id, other));
    const detector = new RollbackDetector(
      {
        self: { id, store },
        runId: current.nonce,
        versionAtStartup: { store, ...atStart },
        reportEveryMs: intervalMs,
        log: { info: () => ({ position: current.position }) as LogInfo },
        disk: this.disk,
        peers: {
          refusalReceivedFrom: () => undefined,
          get authorized() {
            return new Map(peers().map((other) => [other, member(other)]));
          },
        },
        send: (to, message) => this.#send(id, to, message),
        persist: (record) => {
          if (record.kind === 'store-versions') this.written.set(id, record.storeVersions);
        },
      },
      this.written.get(id) ?? [],
    );
    this.detectors.set(id, detector);
    this.#starts.set(id, current);
    this.#onOutcome(id, detector.start(group(this.size), created));
    for (const other of this.detectors.keys()) {
      if (other !== id) this.connect(id, other);
    }
  }

  #onOutcome(id: number, outcome: CheckOutcome, position = NaN): void {
    if (outcome === 'rolled-back') this.rollbacks.push([id, position]);
    if (outcome !== 'confirmed' || this.isSlow) return;
    const current = this.#starts.get(id) as Store;
    this.passed.push(id);
    current.position += 1;
    this.stores.set(id, current);
    this.detectors.get(id)?.onStartCountDurable();
  }

  stop(id: number): void {
    this.detectors.delete(id);
  }

  close(id: number): void {
    this.detectors.get(id)?.close();
    this.stop(id);
  }

  connect(a: number, b: number): void {
    this.detectors.get(a)?.onPeerConnected(member(b));
    this.detectors.get(b)?.onPeerConnected(member(a));
  }

  tick(ms: number): void {
    this.nowMs += ms;
    for (const [id, detector] of this.detectors) {
      this.#onOutcome(id, detector.recheckIfDue(this.nowMs));
      detector.onTick(this.nowMs);
    }
  }

  /** Advances a store's log position. */
  grow(id: number, amount: number): void {
    const store = this.stores.get(id);
    if (store !== undefined) store.position += amount;
  }

  #send(from: number, to: number, message: EngineMessage): void {
    const receiver = this.detectors.get(to);
    if (receiver === undefined || this.isPartitioned(from, to) || this.isLost(from, to, message))
      return;
    if (message.kind === 'store-version') receiver.onStoreVersion(member(from), message);
    if (message.kind === 'store-version-reply')
      this.#onOutcome(to, receiver.onStoreVersionReply(member(from), message), message.position);
  }
}

/** Three replicas that have started with new stores and exchanged their versions. */
function startCluster(): Cluster {
  const cluster = new Cluster();
  for (const id of [1, 2, 3]) cluster.start(id, true);
  for (const id of [1, 2, 3]) cluster.grow(id, 10);
  cluster.tick(intervalMs);
  cluster.passed.length = 0;
  return cluster;
}

const restart = (cluster: Cluster, id: number, store = cluster.stores.get(id)): void => {
  cluster.stop(id);
  if (store !== undefined) cluster.stores.set(id, { ...store });
  cluster.start(id);
};

test('a store passes once a quorum confirms its version', () => {
  const cluster = startCluster();
  restart(cluster, 3);
  expect(cluster.passed).toEqual([3]);
  expect(cluster.rollbacks).toEqual([]);
});

test('a store does not pass without replies from a quorum', () => {
  // An unreachable member may know a later version.
  const cluster = startCluster();
  cluster.isLost = () => true;
  restart(cluster, 3);
  cluster.tick(10 * intervalMs);
  expect(cluster.passed).toEqual([]);
  cluster.isLost = () => false;
  cluster.tick(intervalMs);
  expect(cluster.passed).toEqual([3]);
});

test('needs two confirmations in a group of five', () => {
  const cluster = new Cluster(5);
  for (const id of [1, 2, 3, 4, 5]) cluster.start(id, true);
  cluster.passed.length = 0;
  cluster.isPartitioned = (a, b) => ![1, 5].includes(a) || ![1, 5].includes(b);
  restart(cluster, 5);
  expect(cluster.passed).toEqual([]);
  cluster.isPartitioned = (a, b) => ![1, 2, 5].includes(a) || ![1, 2, 5].includes(b);
  cluster.tick(intervalMs);
  expect(cluster.passed).toEqual([5]);
});

test('detects a store that was rolled back to an earlier position (S2a)', () => {
  // The copy was taken during the same start, so only its position reveals the rollback.
  const cluster = startCluster();
  const copy = { ...(cluster.stores.get(3) as Store) };
  cluster.grow(3, 5);
  cluster.tick(intervalMs);
  restart(cluster, 3, copy);
  expect(cluster.rollbacks[0]).toEqual([3, copy.position + 5]);
  expect(cluster.passed).toEqual([]);
});

test('detects a copy from before the last start, however high its position', () => {
  const cluster = startCluster();
  const copy = { ...(cluster.stores.get(3) as Store) };
  restart(cluster, 3);
  cluster.tick(intervalMs);
  cluster.passed.length = 0;
  restart(cluster, 3, { ...copy, position: copy.position + 1_000 });
  expect(cluster.rollbacks.map(([id]) => id)).toContain(3);
  expect(cluster.passed).toEqual([]);
});

test('detects two starts with the same count and different nonces', () => {
  // Both started from the same copy, and the peers know only the first.
  const cluster = startCluster();
  const copy = { ...(cluster.stores.get(3) as Store) };
  restart(cluster, 3);
  cluster.tick(intervalMs);
  const fork = { ...copy, count: copy.count + 1, nonce: 7, position: copy.position + 50 };
  cluster.passed.length = 0;
  restart(cluster, 3, fork);
  expect(cluster.rollbacks.map(([id]) => id)).toContain(3);
});

test('reports the rollback again on every restart', () => {
  // The copy's version must not replace the version stored for the original.
  const cluster = startCluster();
  const copy = { ...(cluster.stores.get(3) as Store) };
  cluster.grow(3, 5);
  cluster.tick(intervalMs);
  for (let i = 0; i < 3; i += 1) restart(cluster, 3, copy);
  expect(cluster.passed).toEqual([]);
  expect(cluster.rollbacks.map(([id]) => id)).toEqual([3, 3, 3]);
});

test('detects a rollback after many unconfirmed restarts', () => {
  // If the unconfirmed starts were recorded, the copy's position would overtake the original's.
  const cluster = startCluster();
  const copy = { ...(cluster.stores.get(3) as Store) };
  cluster.grow(3, 2);
  cluster.tick(intervalMs);
  cluster.isLost = () => true;
  restart(cluster, 3, copy);
  for (let i = 0; i < 10; i += 1) restart(cluster, 3);
  cluster.isLost = () => false;
  restart(cluster, 3);
  expect(cluster.rollbacks.map(([id]) => id)).toContain(3);
  expect(cluster.passed).toEqual([]);
});

test('one report of a rollback outweighs confirmations from other members', () => {
  const cluster = startCluster();
  const copy = { ...(cluster.stores.get(3) as Store) };
  cluster.isLost = (from, to) => from === 3 && to === 1;
  cluster.grow(3, 5);
  cluster.tick(intervalMs);
  cluster.isLost = () => false;
  restart(cluster, 3, copy);
  cluster.tick(intervalMs);
  expect(cluster.rollbacks).toEqual([[3, copy.position + 5]]);
  expect(cluster.passed).toEqual([]);
});

test('waits for a reply from every connected member', () => {
  // The member that knows the later version may be slow.
  const cluster = startCluster();
  const copy = { ...(cluster.stores.get(3) as Store) };
  cluster.isLost = (from, to) => from === 3 && to === 1;
  cluster.grow(3, 5);
  cluster.tick(intervalMs);
  cluster.isLost = (from) => from === 2;
  restart(cluster, 3, copy);
  cluster.tick(intervalMs);
  expect(cluster.passed).toEqual([]);
  cluster.isLost = () => false;
  cluster.tick(intervalMs);
  expect(cluster.rollbacks.map(([id]) => id)).toEqual([3]);
});

test('a member that connects after the check still reports the rollback', () => {
  // Replica 2 is down during replica 3's check, and replica 1 never saw the later version.
  const cluster = startCluster();
  const copy = { ...(cluster.stores.get(3) as Store) };
  cluster.isLost = (from, to) => from === 3 && to === 1;
  cluster.grow(3, 200);
  cluster.tick(intervalMs);
  cluster.tick(20_000);
  cluster.isLost = () => false;
  cluster.close(2);
  restart(cluster, 3, copy);
  expect(cluster.passed).toEqual([3]);
  cluster.start(2);
  expect(cluster.rollbacks.map(([id]) => id)).toContain(3);
  // Replica 2 must not adopt the copy's version afterwards.
  cluster.rollbacks.length = 0;
  restart(cluster, 3);
  expect(cluster.rollbacks.map(([id]) => id)).toContain(3);
});

test('peers do not track a start until it is durable', () => {
  const cluster = startCluster();
  cluster.isSlow = true;
  restart(cluster, 3);
  cluster.tick(intervalMs);
  cluster.isSlow = false;
  restart(cluster, 3);
  expect(cluster.passed).toEqual([3]);
  expect(cluster.rollbacks).toEqual([]);
});

test('checks a promoted store even if its start is not durable yet', () => {
  const cluster = startCluster();
  cluster.isSlow = true;
  cluster.start(4);
  const detector = cluster.detectors.get(4) as RollbackDetector;
  cluster.isLost = () => true;
  expect(detector.onConfigured(group(4), /* isNewStore */ false)).toBeUndefined();
  detector.onStartCountDurable();
  expect(detector.isCheckComplete).toBe(false);
});

test('persists nothing on low disk space, and everything on a clean shutdown (S5)', () => {
  const cluster = startCluster();
  cluster.tick(20_000);
  const writes = cluster.written.get(1);
  cluster.disk.isLow = true;
  cluster.grow(3, 1_000);
  cluster.tick(20_000);
  cluster.tick(20_000);
  expect(cluster.written.get(1)).toBe(writes);
  cluster.disk.isLow = false;
  cluster.grow(3, 1);
  cluster.tick(20_000);
  expect(cluster.written.get(1)).not.toBe(writes);

  cluster.grow(3, 1);
  cluster.tick(intervalMs);
  const position = cluster.stores.get(3)?.position;
  cluster.close(1);
  const persisted = cluster.written.get(1)?.find(({ store }) => store === storeOf(3));
  expect(persisted?.position).toBe(position);
});

test('detects a rollback after all replicas have restarted', () => {
  // The other replicas find the later version in their logs.
  const cluster = startCluster();
  const copy = { ...(cluster.stores.get(3) as Store) };
  cluster.grow(3, 1_000);
  cluster.tick(20_000);
  cluster.tick(20_000);
  for (const id of [1, 2, 3]) cluster.stop(id);
  cluster.stores.set(3, copy);
  for (const id of [1, 2, 3]) cluster.start(id);
  expect(cluster.rollbacks.map(([id]) => id)).toContain(3);
  expect(new Set(cluster.passed)).toEqual(new Set([1, 2]));
});

test('all replicas pass when they start at the same time', () => {
  const cluster = startCluster();
  for (const id of [1, 2, 3]) cluster.stop(id);
  for (const id of [1, 2, 3]) cluster.start(id);
  cluster.tick(intervalMs);
  expect(new Set(cluster.passed)).toEqual(new Set([1, 2, 3]));
  expect(cluster.rollbacks).toEqual([]);
});

test('ignores replies to an earlier start and replies from non-members', () => {
  const cluster = startCluster();
  let nonce = 0;
  cluster.isLost = (from, _, message) => {
    if (from === 3 && message.kind === 'store-version') nonce = message.nonce;
    return message.kind === 'store-version-reply';
  };
  cluster.isPartitioned = (a, b) => a === 2 || b === 2;
  restart(cluster, 3);
  const detector = cluster.detectors.get(3) as RollbackDetector;
  const confirmation = { kind: 'store-version-reply', isRollback: false, position: 0 } as const;
  const outcomes = [
    detector.onStoreVersionReply(member(1), { ...confirmation, nonce: nonce - 1 }),
    detector.onStoreVersionReply({ id: 1, store: 'ffffffffffffffff' }, { ...confirmation, nonce }),
    detector.onStoreVersionReply(member(9), { ...confirmation, nonce }),
    detector.onStoreVersionReply(member(9), { ...confirmation, isRollback: true, nonce }),
    detector.onStoreVersionReply(member(1), { ...confirmation, nonce }),
  ];
  expect(outcomes).toEqual([undefined, undefined, undefined, undefined, 'confirmed']);
});

test('sends nothing while versions are unchanged, and does not persist small changes', () => {
  const cluster = startCluster();
  const sent: EngineMessage[] = [];
  cluster.isLost = (_, __, message) => {
    sent.push(message);
    return false;
  };
  for (let i = 0; i < 100; i += 1) cluster.tick(intervalMs);
  expect(sent).toEqual([]);
  const writes = cluster.written.get(1);
  cluster.grow(3, 1);
  cluster.tick(intervalMs);
  expect(sent).toHaveLength(2);
  expect(cluster.written.get(1)).toBe(writes);
});

test('flush reports and persists significant changes immediately', () => {
  const cluster = startCluster();
  cluster.grow(3, 40);
  cluster.detectors.get(3)?.flush(cluster.nowMs);
  cluster.written.clear();
  cluster.detectors.get(1)?.flush(cluster.nowMs);
  const persisted = cluster.written.get(1)?.find(({ store }) => store === storeOf(3));
  expect(persisted?.position).toBe(cluster.stores.get(3)?.position);
  // A flush writes nothing if nothing changed, if disk space is low, or before the check ends.
  cluster.written.clear();
  cluster.detectors.get(1)?.flush(cluster.nowMs);
  cluster.disk.isLow = true;
  cluster.detectors.get(2)?.flush(cluster.nowMs);
  expect(cluster.written.size).toBe(0);
  cluster.disk.isLow = false;
  cluster.isLost = () => true;
  restart(cluster, 2);
  cluster.grow(3, 400);
  expect(cluster.detectors.get(2)?.isCheckComplete).toBe(false);
  cluster.detectors.get(2)?.flush(cluster.nowMs);
  expect(cluster.written.size).toBe(0);
});

test('a peer that invents stores cannot make a replica forget the version of a member', () => {
  const cluster = startCluster();
  const backup = { ...(cluster.stores.get(3) as Store) };
  cluster.grow(3, 10);
  cluster.tick(intervalMs);
  cluster.stop(2);
  cluster.stop(3);
  const version = { count: 1, nonce: 1, position: 1 };
  const message = { kind: 'store-version', wantsReply: false, atStartup: version } as const;
  for (let store = 100; store < 400; store += 1)
    cluster.detectors
      .get(1)
      ?.onStoreVersion({ id: 4, store: storeOf(store) }, { ...message, ...version });
  cluster.stores.set(3, backup);
  cluster.start(3);
  expect(cluster.rollbacks.map(([id]) => id)).toEqual([3]);
});
