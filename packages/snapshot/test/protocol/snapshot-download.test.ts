/** Tests how `SnapshotDownload` requests chunks, switches sources, and commits a copy. */
import type { Effect } from '@rsl/core/protocol';
import { zeroDelayLinks } from '@rsl/core/src/paxos/links/link-view.ts';
import { expect, test } from 'vitest';
import { SnapshotDownload } from '../../src/protocol/snapshot-download.ts';
import { SnapshotOutbox } from '../../src/protocol/snapshot-outbox.ts';
import { SourceSelector } from '../../src/protocol/source-selector.ts';
import type { SnapshotRequest, PeerMessage } from '../../src/messages.ts';
import { createFakeSnapshot } from './fake-snapshot-service.ts';
import { membershipOf } from './test-cluster.ts';

const { meta } = createFakeSnapshot(10, 1_000, membershipOf([1, 2, 3]));
const options = { chunkBytes: 100, windowChunks: 3, chunkRetryMs: 500, stallMs: 2_000 };
const bytes = (length: number): Uint8Array => new Uint8Array(length);

/** A started download of 1,000 bytes, which the given replicas offer. */
class Fixture {
  readonly sources = new SourceSelector(() => 0);
  readonly out = new SnapshotOutbox();
  readonly download: SnapshotDownload;
  nowMs = 0;

  constructor(...sourceIds: number[]) {
    for (const id of sourceIds) this.sources.onOffer(id, [meta], false);
    this.download = new SnapshotDownload(
      { meta, requestId: 1 },
      this.sources,
      options,
      0,
      zeroDelayLinks,
    );
    this.download.onFileOpened(0, 0, this.out);
  }

  /** Drains the outbox, and returns the recipient and offset of each chunk request. */
  drainGets(): [to: number, offset: number][] {
    return this.#drainEffects().flatMap((effect) => {
      if (effect.kind !== 'snapshot-send') return [];
      const message = effect.message as PeerMessage & { kind: 'get' };
      return [[effect.to, message.offset] as [number, number]];
    });
  }

  drainRequests(): string[] {
    return this.#drainEffects().flatMap((effect) =>
      effect.kind === 'snapshot-request' ? [(effect.request as SnapshotRequest).kind] : [],
    );
  }

  advance(ms: number): void {
    this.nowMs += ms;
    this.download.onTick(this.nowMs, this.out);
  }

  receiveChunk(from: number, offset: number): void {
    this.download.onChunk(from, offset, bytes(100), this.nowMs, this.out);
  }

  #drainEffects(): readonly Effect[] {
    return this.out.drain();
  }
}

test('requests the missing chunks from another source when the current one is lost', () => {
  const fixture = new Fixture(1, 2);
  expect(fixture.drainGets()).toEqual([
    [1, 0],
    [1, 100],
    [1, 200],
  ]);
  fixture.receiveChunk(1, 100);
  fixture.download.onSourceLost(2, 0, fixture.out);
  expect(fixture.drainGets()).toEqual([]);
  fixture.download.onSourceLost(1, 0, fixture.out);
  expect(fixture.drainGets()).toEqual([
    [2, 0],
    [2, 200],
  ]);
});

test('accepts a chunk from a previous source, but not from a peer that was never asked', () => {
  const fixture = new Fixture(1, 2);
  fixture.receiveChunk(3, 0);
  expect(fixture.drainRequests()).toEqual([]);
  fixture.download.onSourceLost(1, 0, fixture.out);
  fixture.out.drain();
  fixture.receiveChunk(1, 0);
  expect(fixture.drainRequests()).toEqual(['write']);
});

test('replaces a source only after it has sent nothing for stallMs', () => {
  const fixture = new Fixture(1, 2);
  fixture.drainGets();
  for (const offset of [0, 100]) {
    fixture.advance(1_999);
    fixture.receiveChunk(1, offset);
  }
  expect(fixture.drainGets()).toEqual([]);
  fixture.advance(2_000);
  expect(fixture.drainGets()).toEqual([[2, 200]]);
});

test('does not count time spent waiting for a slow store against the source', () => {
  const fixture = new Fixture(1);
  for (const offset of [0, 100, 200]) fixture.receiveChunk(1, offset);
  fixture.out.drain();
  fixture.advance(60_000);
  expect(fixture.drainGets()).toEqual([]);
  expect(fixture.download.pollStuck(10_000, fixture.nowMs)).toBe(false);
  fixture.download.onWritten(300, fixture.nowMs, fixture.out);
  expect(fixture.drainGets()).toEqual([
    [1, 300],
    [1, 400],
    [1, 500],
  ]);
});

test('reports no live source after the timeout if the source is stalled or missing', () => {
  const fixture = new Fixture(1);
  fixture.advance(9_999);
  fixture.advance(0);
  expect(fixture.download.pollStuck(10_000, 9_999)).toBe(false);
  // The requests were just resent, so the source does not count as stalled yet.
  expect(fixture.download.pollStuck(10_000, 10_000)).toBe(false);
  expect(fixture.download.pollStuck(10_000, 12_000)).toBe(true);
  fixture.sources.removePeer(1);
  fixture.download.onSourceLost(1, 10_000, fixture.out);
  expect(fixture.download.pollStuck(10_000, 10_000)).toBe(true);
});

test('commits an empty snapshot without requesting a chunk', () => {
  const empty = createFakeSnapshot(10, 0, membershipOf([1])).meta;
  const out = new SnapshotOutbox();
  const download = new SnapshotDownload(
    { meta: empty, requestId: 1 },
    new SourceSelector(() => 0),
    options,
    0,
    zeroDelayLinks,
  );
  download.onFileOpened(0, 0, out);
  expect(out.drain()).toMatchObject([{ kind: 'snapshot-request', request: { kind: 'commit' } }]);
});

test('commits once, after every byte is written', () => {
  const fixture = new Fixture(1);
  for (let offset = 0; offset < 1_000; offset += 100) {
    fixture.receiveChunk(1, offset);
    fixture.download.onWritten(offset + 100, 0, fixture.out);
  }
  fixture.advance(10);
  expect(fixture.drainRequests().filter((kind) => kind === 'commit')).toHaveLength(1);
});
