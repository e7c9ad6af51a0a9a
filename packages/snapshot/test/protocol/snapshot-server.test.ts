/** Tests how `SnapshotServer` answers queries, serves chunks, and pins snapshots for peers. */
import { expect, test } from 'vitest';
import type { Effect } from '@rsl/core/protocol';
import { TokenBucket } from '../../src/protocol/token-bucket.ts';
import {
  resolveProtocolOptions,
  type SnapshotProtocolOptions,
} from '../../src/protocol/protocol-options.ts';
import { SnapshotOutbox } from '../../src/protocol/snapshot-outbox.ts';
import { SnapshotServer } from '../../src/protocol/snapshot-server.ts';
import type { SnapshotRequest, PeerMessage } from '../../src/messages.ts';
import { createFakeSnapshot } from './fake-snapshot-service.ts';
import { membershipOf } from './test-cluster.ts';

const { meta } = createFakeSnapshot(10, 100_000, membershipOf([1, 2, 3]));
const { digest } = meta;
const older = createFakeSnapshot(5, 1_000, membershipOf([1])).meta;

/** A server with two snapshots. Records the messages and store requests that it emits. */
class Fixture {
  readonly server: SnapshotServer;
  readonly #out = new SnapshotOutbox();
  sent: { to: number; message: PeerMessage }[] = [];
  requests: SnapshotRequest[] = [];
  nowMs = 0;
  executedThrough = 0;

  constructor(options: Partial<SnapshotProtocolOptions> = {}) {
    this.server = new SnapshotServer(resolveProtocolOptions(options));
    this.setSnapshots(meta, older);
  }

  setSnapshots(...snapshots: (typeof meta)[]): void {
    this.server.onResponse({ kind: 'snapshots', snapshots }, this.nowMs, this.#out);
  }

  receive(from: number, message: PeerMessage, isLeader = false): void {
    const local = { isLeader, executedThrough: this.executedThrough };
    this.server.onMessage(from, message, local, this.nowMs, this.#out);
    this.#collectEffects();
  }

  receiveGet(from: number, offset: number, bytesMax = 1_000, snapshotDigest = digest): void {
    this.receive(from, { kind: 'get', digest: snapshotDigest, offset, bytesMax });
  }

  completeRead(requestId: number): void {
    const bytes = Uint8Array.of(1, 2, 3);
    this.server.onResponse({ kind: 'read', requestId, bytes }, this.nowMs, this.#out);
    this.#collectEffects();
  }

  failRead(requestId: number): void {
    const code = 'RSL_SNAPSHOT_CORRUPT';
    this.server.onResponse({ kind: 'read-failed', requestId, code }, this.nowMs, this.#out);
    this.#collectEffects();
  }

  disconnect(peer: number): void {
    this.server.onConnection(peer, false, this.nowMs, this.#out);
    this.#collectEffects();
  }

  advance(ms: number): void {
    this.nowMs += ms;
    this.server.onTick(this.nowMs, this.#out);
    this.#collectEffects();
  }

  get readIds(): number[] {
    return this.requests.flatMap((request) => (request.kind === 'read' ? [request.requestId] : []));
  }

  get released(): string[] {
    return this.requests.flatMap((request) => (request.kind === 'release' ? [request.digest] : []));
  }

  #collectEffects(): void {
    for (const effect of this.#out.drain() as Effect[]) {
      if (effect.kind === 'snapshot-send') {
        this.sent.push({ to: effect.to, message: effect.message as PeerMessage });
      } else if (effect.kind === 'snapshot-request')
        this.requests.push(effect.request as SnapshotRequest);
    }
  }
}

test('answers a query with the local snapshots and whether this replica is the leader', () => {
  const fixture = new Fixture();
  fixture.receive(2, { kind: 'query', neededSlot: 1, purpose: 'install' }, true);
  expect(fixture.sent).toEqual([
    { to: 2, message: { kind: 'offer', snapshots: [meta, older], isLeader: true } },
  ]);
});

test('requests a save once per noSourceMs if a peer needs an executed but unsaved slot', () => {
  const noSourceMs = 20_000;
  const fixture = new Fixture({ noSourceMs });
  fixture.executedThrough = 40;
  fixture.receive(2, { kind: 'query', neededSlot: 10, purpose: 'install' });
  fixture.receive(2, { kind: 'query', neededSlot: 41, purpose: 'install' });
  fixture.receive(2, { kind: 'query', neededSlot: 11, purpose: 'store' });
  expect(fixture.requests).toEqual([]);
  for (const peer of [2, 3])
    fixture.receive(peer, { kind: 'query', neededSlot: 11, purpose: 'install' });
  expect(fixture.requests).toEqual([{ kind: 'save-needed', neededSlot: 11 }]);
  fixture.advance(noSourceMs);
  fixture.receive(2, { kind: 'query', neededSlot: 11, purpose: 'install' });
  expect(fixture.requests).toHaveLength(2);
});

test('reads a requested chunk and sends it to the requester', () => {
  const fixture = new Fixture();
  fixture.receiveGet(2, 99_500);
  expect(fixture.requests).toEqual([
    { kind: 'read', digest, offset: 99_500, bytesMax: 500, requestId: 1 },
  ]);
  fixture.completeRead(1);
  expect(fixture.sent).toEqual([
    { to: 2, message: { kind: 'chunk', digest, offset: 99_500, bytes: Uint8Array.of(1, 2, 3) } },
  ]);
  expect(fixture.server.isIdle).toBe(true);
});

test('caps a read at 1 MiB, and ignores a request past the end', () => {
  const large = { ...meta, bytes: 2 ** 30 };
  const fixture = new Fixture();
  fixture.setSnapshots(large);
  fixture.receiveGet(2, 0, 2 ** 31);
  expect(fixture.requests).toMatchObject([{ bytesMax: 1024 * 1024 }]);
  fixture.receiveGet(2, 2 ** 30);
  expect(fixture.requests).toHaveLength(1);
});

test('replies with unavailable for an unknown snapshot', () => {
  const fixture = new Fixture();
  fixture.receiveGet(2, 0, 100, 'ff'.repeat(32));
  expect(fixture.sent).toEqual([
    { to: 2, message: { kind: 'unavailable', digest: 'ff'.repeat(32) } },
  ]);
});

test('drops duplicate requests and those beyond requestsPerPeerMax', () => {
  const fixture = new Fixture({ readsMax: 2 });
  fixture.receiveGet(2, 0);
  fixture.receiveGet(2, 0);
  expect(fixture.readIds).toEqual([1]);
  for (let i = 1; i < 70; i += 1) fixture.receiveGet(2, i * 100);
  expect(fixture.readIds).toEqual([1, 2]);
  for (let id = 1; id <= 64; id += 1) fixture.completeRead(id);
  expect(fixture.readIds).toHaveLength(64);
  expect(fixture.server.isIdle).toBe(true);
});

test('reads at most readsMax chunks at a time across all peers', () => {
  const fixture = new Fixture({ readsMax: 2 });
  for (const peer of [2, 3, 4]) fixture.receiveGet(peer, 0);
  expect(fixture.readIds).toEqual([1, 2]);
  fixture.completeRead(2);
  expect(fixture.readIds).toEqual([1, 2, 3]);
});

test('serves at most bytesPerSecondMax across all peers', () => {
  const fixture = new Fixture({
    bytesPerSecondMax: 10_000,
    readsMax: 1_000,
  });
  for (let i = 0; i < 50; i += 1) for (const peer of [2, 3]) fixture.receiveGet(peer, i * 1_000);
  for (let ms = 0; ms < 3_000; ms += 10) fixture.advance(10);
  expect(fixture.readIds.length * 1_000).toBeLessThanOrEqual(3 * 10_000 + 1_000 + 1_000);
  expect(fixture.readIds.length * 1_000).toBeGreaterThanOrEqual(3 * 10_000);
});

test('the token bucket allows a request larger than its burst size, then delays the next', () => {
  const bucket = new TokenBucket(1_000);
  expect(bucket.tryConsume(5_000, 0)).toBe(true);
  expect(bucket.tryConsume(1, 4_000)).toBe(false);
  expect(bucket.tryConsume(1, 5_000)).toBe(true);
});

test('the token bucket is unlimited at rate 0, and otherwise refills only as time passes', () => {
  expect(new TokenBucket(0).tryConsume(2 ** 40, 0)).toBe(true);
  const bucket = new TokenBucket(1_000);
  bucket.tryConsume(1_000, 0);
  expect(bucket.tryConsume(1, 0)).toBe(false);
});

test('still offers and serves a discarded snapshot that a peer is reading', () => {
  const fixture = new Fixture();
  fixture.receiveGet(2, 0);
  fixture.setSnapshots(older);
  fixture.sent = [];
  fixture.receiveGet(2, 1_000);
  fixture.receive(3, { kind: 'query', neededSlot: 1, purpose: 'install' });
  expect(fixture.readIds).toEqual([1, 2]);
  expect(fixture.sent).toMatchObject([{ to: 3, message: { snapshots: [meta, older] } }]);
});

test('releases a snapshot and the log after it when the peer is done', () => {
  const fixture = new Fixture();
  fixture.receiveGet(2, 0);
  expect(fixture.server.pinnedSlots).toEqual([10]);
  fixture.receive(2, { kind: 'done', digest });
  expect(fixture.released).toEqual([digest]);
  expect(fixture.server.pinnedSlots).toEqual([]);
});

test('releases a snapshot only when its last reader is done', () => {
  const fixture = new Fixture();
  fixture.receiveGet(2, 0);
  fixture.receiveGet(3, 0);
  fixture.receive(2, { kind: 'done', digest });
  expect(fixture.released).toEqual([]);
  fixture.receive(3, { kind: 'done', digest });
  expect(fixture.released).toEqual([digest]);
});

test('extends a pin while the peer makes progress, and expires it otherwise', () => {
  const fixture = new Fixture({ pinMs: 60_000 });
  for (let i = 0; i < 5; i += 1) {
    fixture.receiveGet(2, i * 1_000);
    fixture.completeRead(i + 1);
    fixture.advance(50_000);
  }
  expect(fixture.released).toEqual([]);
  fixture.receiveGet(2, 0);
  fixture.advance(10_000);
  expect(fixture.released).toEqual([digest]);
  expect(fixture.server.pinnedSlots).toEqual([]);
});

test('extends the pin of a peer that starts over after a reconnect', () => {
  const fixture = new Fixture({ pinMs: 60_000 });
  fixture.receiveGet(2, 5_000);
  fixture.completeRead(1);
  fixture.disconnect(2);
  fixture.advance(50_000);
  fixture.receiveGet(2, 0);
  fixture.completeRead(2);
  fixture.advance(50_000);
  expect(fixture.server.pinnedSlots).toEqual([10]);
});

test('releases a snapshot when its reader requests a different one', () => {
  const fixture = new Fixture();
  fixture.receiveGet(2, 0);
  fixture.receiveGet(2, 0, 100, older.digest);
  expect(fixture.released).toEqual([digest]);
  expect(fixture.server.pinnedSlots).toEqual([5]);
});

test('replies with unavailable at once if pinsMax snapshots are being read', () => {
  const fixture = new Fixture({ pinsMax: 1 });
  fixture.receiveGet(2, 0);
  fixture.receiveGet(3, 0, 100, older.digest);
  expect(fixture.sent).toEqual([{ to: 3, message: { kind: 'unavailable', digest: older.digest } }]);
  fixture.receive(2, { kind: 'done', digest });
  fixture.receiveGet(3, 0, 100, older.digest);
  expect(fixture.server.pinnedSlots).toEqual([5]);
});

test('sends unavailable to every waiting peer when a read fails', () => {
  const fixture = new Fixture({ readsMax: 2 });
  for (const peer of [2, 3, 4]) fixture.receiveGet(peer, 0);
  fixture.failRead(1);
  expect(fixture.sent.map(({ to, message }) => [to, message.kind])).toEqual([
    [2, 'unavailable'],
    [4, 'unavailable'],
    [3, 'unavailable'],
  ]);
  expect(fixture.released).toEqual([digest]);
  fixture.completeRead(2);
  expect(fixture.sent).toHaveLength(3);
  expect(fixture.server.isIdle).toBe(true);
});

test('cancels the requests of a disconnected peer, but retains its pin', () => {
  const fixture = new Fixture({ readsMax: 1 });
  fixture.receiveGet(2, 0);
  fixture.receiveGet(2, 1_000);
  fixture.disconnect(2);
  fixture.completeRead(1);
  expect(fixture.sent).toEqual([]);
  expect(fixture.readIds).toEqual([1]);
  expect(fixture.server.pinnedSlots).toEqual([10]);
  expect(fixture.released).toEqual([]);
});
