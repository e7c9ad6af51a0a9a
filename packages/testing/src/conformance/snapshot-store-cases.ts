/** The SnapshotStore conformance suites. A "copy" is a snapshot received from another replica. */
import assert from 'node:assert/strict';
import { type ConformanceCase, withStoreCleanup } from './case.ts';
import {
  sampleDescriptor,
  sampleContent,
  commitSnapshot,
  readContent,
  expectedMeta,
  type FillableSnapshotStoreFactory,
  type SnapshotStoreFactory,
  slotsOf,
  writeInChunks,
} from './snapshot-store-fixture.ts';

const createCases: readonly ConformanceCase<SnapshotStoreFactory>[] = [
  {
    name: 'a new store has no snapshot',
    async run(open) {
      assert.deepEqual(await (await open()).list(), []);
    },
  },
  {
    name: 'list returns committed snapshots, highest slot first, even after a restart',
    async run(open) {
      const store = await open();
      for (const slot of [2, 9, 4]) await commitSnapshot(store, slot, 1_000 + slot);
      assert.deepEqual(slotsOf(await store.list()), [9, 4, 2]);
      const beforeRestart = await store.list();
      await store.close();
      assert.deepEqual(await (await open()).list(), beforeRestart);
    },
  },
  {
    name: 'commit returns the slot, membership, layout version, content size and SHA-256 digest',
    async run(open) {
      const store = await open();
      for (const bytes of [0, 1, 100_000]) {
        const meta = await commitSnapshot(store, bytes + 1, bytes);
        assert.deepEqual(meta, expectedMeta(bytes + 1, bytes));
      }
    },
  },
  {
    name: 'locationOf returns a distinct, non-empty location for each snapshot',
    async run(open) {
      const store = await open();
      const metas = [await commitSnapshot(store, 1, 10), await commitSnapshot(store, 2, 10)];
      const locations = metas.map((meta) => store.locationOf(meta));
      assert.ok(locations.every((location) => location.length > 0));
      assert.equal(new Set(locations).size, 2);
    },
  },
  {
    name: 'a new snapshot is listed only after commit',
    async run(open) {
      const store = await open();
      const writer = await store.create(sampleDescriptor(3));
      await writeInChunks(writer, sampleContent(50_000));
      assert.deepEqual(await store.list(), []);
      await writer.commit();
      assert.deepEqual(slotsOf(await store.list()), [3]);
    },
  },
  {
    name: 'a new snapshot replaces an existing one for the same slot',
    async run(open) {
      const store = await open();
      await commitSnapshot(store, 3, 100);
      const meta = await commitSnapshot(store, 3, 200);
      assert.deepEqual(await store.list(), [meta]);
      assert.deepEqual(await readContent(store, meta), sampleContent(200));
    },
  },
  {
    name: 'create rejects with RSL_INVALID_OPTION while another snapshot is being created',
    async run(open) {
      const store = await open();
      const writer = await store.create(sampleDescriptor(1));
      await assert.rejects(store.create(sampleDescriptor(2)), { code: 'RSL_INVALID_OPTION' });
      await writer.abort();
      await commitSnapshot(store, 2, 10);
    },
  },
  {
    name: 'abort discards the snapshot, is idempotent, and does nothing after commit',
    async run(open) {
      const store = await open();
      const writer = await store.create(sampleDescriptor(5));
      await writeInChunks(writer, sampleContent(5_000));
      await writer.abort();
      await writer.abort();
      assert.deepEqual(await store.list(), []);
      const other = await store.create(sampleDescriptor(6));
      await other.commit();
      await other.abort();
      assert.deepEqual(slotsOf(await store.list()), [6]);
    },
  },
  {
    name: 'suspend acts like abort on a writer that was returned by create',
    async run(open) {
      const store = await open();
      const writer = await store.create(sampleDescriptor(5));
      await writeInChunks(writer, sampleContent(5_000));
      await writer.suspend();
      assert.deepEqual(await store.list(), []);
      const retry = await store.create(sampleDescriptor(5));
      assert.equal(retry.bytes, 0);
      await retry.abort();
    },
  },
  {
    name: 'write accepts chunks of any size',
    async run(open) {
      const store = await open();
      const content = sampleContent(300_000);
      const writer = await store.create(sampleDescriptor(1));
      let offset = 0;
      for (const length of [0, 1, 65_535, 65_536, 1, 100_000, 300_000]) {
        assert.equal(writer.bytes, offset);
        await writer.write(content.slice(offset, offset + length));
        offset = Math.min(content.length, offset + length);
      }
      const meta = await writer.commit();
      assert.equal(meta.bytes, content.length);
      assert.deepEqual(await readContent(store, meta), content);
    },
  },
];

const copyCases: readonly ConformanceCase<SnapshotStoreFactory>[] = [
  {
    name: "copy stores another replica's snapshot under the same metadata",
    async run(open) {
      const store = await open();
      const meta = expectedMeta(7, 200_000);
      const writer = await store.copy(meta);
      assert.equal(writer.bytes, 0);
      await writeInChunks(writer, sampleContent(200_000));
      assert.deepEqual(await store.list(), []);
      assert.deepEqual(await writer.commit(), meta);
      assert.deepEqual(await store.list(), [meta]);
    },
  },
  {
    name: 'copy resumes a suspended copy of the same snapshot after a restart',
    async run(open) {
      const meta = expectedMeta(7, 3_000_000);
      const content = sampleContent(3_000_000);
      let store = await open();
      const first = await store.copy(meta);
      await writeInChunks(first, content.slice(0, 2_500_000));
      await first.suspend();
      await store.close();
      store = await open();
      const second = await store.copy(meta);
      assert.ok(second.bytes > 0 && second.bytes <= 2_500_000, `${second.bytes}`);
      await writeInChunks(second, content.slice(second.bytes));
      assert.deepEqual(await second.commit(), meta);
      assert.deepEqual(await readContent(store, meta), content);
    },
  },
  {
    name: 'findPartialCopy reports a suspended copy until it is aborted',
    async run(open) {
      const meta = expectedMeta(7, 3_000_000);
      let store = await open();
      assert.equal(await store.findPartialCopy(), undefined);
      const first = await store.copy(meta);
      await writeInChunks(first, sampleContent(2_500_000));
      await first.suspend();
      await store.close();
      store = await open();
      assert.deepEqual(await store.findPartialCopy(), { slot: 7, digest: meta.digest });
      await (await store.copy(meta)).abort();
      assert.equal(await store.findPartialCopy(), undefined);
    },
  },
  {
    name: 'copy deletes a partial copy of a different snapshot',
    async run(open) {
      const store = await open();
      const first = await store.copy(expectedMeta(7, 3_000_000));
      await writeInChunks(first, sampleContent(2_500_000));
      await first.suspend();
      await (await store.copy(expectedMeta(8, 10))).abort();
      const retry = await store.copy(expectedMeta(7, 3_000_000));
      assert.equal(retry.bytes, 0);
      await retry.abort();
    },
  },
  {
    name: 'only one copy may run at a time, but it may overlap with a create',
    async run(open) {
      const store = await open();
      const createWriter = await store.create(sampleDescriptor(2));
      const copyWriter = await store.copy(expectedMeta(3, 10));
      await assert.rejects(store.copy(expectedMeta(4, 10)), { code: 'RSL_INVALID_OPTION' });
      await copyWriter.abort();
      await createWriter.abort();
      await (await store.copy(expectedMeta(4, 10))).abort();
    },
  },
  {
    name: 'commit of a copy with the wrong content deletes it and fails with RSL_SNAPSHOT_CORRUPT',
    async run(open) {
      const store = await open();
      const meta = expectedMeta(7, 1_000);
      const content = sampleContent(1_000);
      const corrupted = content.slice();
      corrupted[500] = (corrupted[500] as number) ^ 1;
      for (const wrongContent of [corrupted, content.slice(1), new Uint8Array(0)]) {
        const writer = await store.copy(meta);
        assert.equal(writer.bytes, 0);
        await writeInChunks(writer, wrongContent);
        await assert.rejects(writer.commit(), { code: 'RSL_SNAPSHOT_CORRUPT' });
        assert.deepEqual(await store.list(), []);
      }
      const writer = await store.copy(meta);
      await writeInChunks(writer, content);
      assert.deepEqual(await writer.commit(), meta);
    },
  },
];

const readCases: readonly ConformanceCase<SnapshotStoreFactory>[] = [
  {
    name: 'read returns 1 to bytesMax bytes from the offset, or 0 bytes at the end of the content',
    async run(open) {
      const store = await open();
      const meta = await commitSnapshot(store, 1, 100_000);
      const content = sampleContent(100_000);
      const reader = await store.open(meta);
      assert.deepEqual(reader.meta, meta);
      for (const [offset, bytesMax] of [
        [0, 1],
        [99_999, 5],
        [12_345, 50_000],
        [65_535, 2],
      ] as const) {
        const bytes = await reader.read(offset, bytesMax);
        assert.ok(bytes.length >= 1 && bytes.length <= bytesMax);
        assert.deepEqual(copyBytes(bytes), content.slice(offset, offset + bytes.length));
      }
      assert.equal((await reader.read(100_000, 10)).length, 0);
      assert.equal((await reader.read(100_001, 10)).length, 0);
      await reader.verify();
      await reader.close();
    },
  },
  {
    name: 'read returns bytes that the caller may modify or transfer',
    async run(open) {
      const store = await open();
      const reader = await store.open(await commitSnapshot(store, 1, 5_000));
      const returned = await reader.read(0, 5_000);
      const bytes = copyBytes(returned);
      returned.fill(0);
      structuredClone(returned, { transfer: [returned.buffer as ArrayBuffer] });
      assert.deepEqual(copyBytes(await reader.read(0, bytes.length)), bytes);
      await reader.close();
    },
  },
  {
    name: 'open rejects with RSL_SNAPSHOT_GONE for an unknown, replaced or discarded snapshot',
    async run(open) {
      const store = await open();
      const first = await commitSnapshot(store, 1, 10);
      await assert.rejects(store.open(expectedMeta(2, 10)), { code: 'RSL_SNAPSHOT_GONE' });
      const second = await commitSnapshot(store, 1, 11);
      await assert.rejects(store.open(first), { code: 'RSL_SNAPSHOT_GONE' });
      await store.discardBefore(2);
      await assert.rejects(store.open(second), { code: 'RSL_SNAPSHOT_GONE' });
    },
  },
  {
    name: 'an open snapshot stays readable after it is replaced or discarded',
    async run(open) {
      const store = await open();
      const meta = await commitSnapshot(store, 1, 600_000);
      const reader = await store.open(meta);
      await commitSnapshot(store, 1, 10);
      const other = await store.open((await store.list())[0] as typeof meta);
      await store.discardBefore(5);
      assert.deepEqual(await store.list(), []);
      await reader.verify();
      assert.deepEqual(
        copyBytes(await reader.read(1_000, 10)),
        sampleContent(600_000).slice(1_000, 1_010),
      );
      await other.verify();
      await reader.close();
      await reader.close();
      await other.close();
    },
  },
  {
    name: 'discardBefore durably removes the snapshots below a slot',
    async run(open) {
      const store = await open();
      for (const slot of [1, 2, 3]) await commitSnapshot(store, slot, 10);
      await store.discardBefore(3);
      assert.deepEqual(slotsOf(await store.list()), [3]);
      await store.discardBefore(1);
      await store.close();
      assert.deepEqual(slotsOf(await (await open()).list()), [3]);
    },
  },
  {
    name: 'quarantine durably hides only the matching snapshot',
    async run(open) {
      const store = await open();
      for (const slot of [1, 2, 3]) await commitSnapshot(store, slot, 10);
      for (const slot of [3, 2]) await store.quarantine(expectedMeta(slot, 10));
      const sameSlotOtherContent = expectedMeta(1, 11);
      await store.quarantine(sameSlotOtherContent);
      assert.deepEqual(slotsOf(await store.list()), [1]);
      await store.close();
      assert.deepEqual(slotsOf(await (await open()).list()), [1]);
    },
  },
  {
    name: 'findQuarantined, if present, reports a quarantined snapshot, also after reopening',
    async run(open) {
      const store = await open();
      if (store.findQuarantined === undefined) return;
      const meta = await commitSnapshot(store, 1, 10);
      assert.equal(await store.findQuarantined(), undefined);
      await store.quarantine(meta);
      assert.equal(typeof (await store.findQuarantined()), 'string');
      await store.close();
      assert.equal(typeof (await (await open()).findQuarantined?.()), 'string');
    },
  },
  {
    name: 'close aborts writers, closes readers and is idempotent',
    async run(open) {
      const store = await open();
      const meta = await commitSnapshot(store, 1, 10);
      await store.open(meta);
      await writeInChunks(await store.create(sampleDescriptor(2)), sampleContent(10));
      await store.close();
      await store.close();
      const reopened = await open();
      assert.deepEqual(await reopened.list(), [meta]);
      await commitSnapshot(reopened, 2, 10);
    },
  },
];

/**
 * The cases that every `SnapshotStore` must pass. Each case must be given separate storage that is
 * initially empty. A case may call `open` again to simulate a restart.
 */
export const snapshotStoreCases: readonly ConformanceCase<SnapshotStoreFactory>[] = [
  ...createCases,
  ...copyCases,
  ...readCases,
].map(withStoreCleanup);

/** Additional cases for stores that can be tested with a full disk. */
export const fullDiskSnapshotCases: readonly ConformanceCase<FillableSnapshotStoreFactory>[] = [
  {
    name: 'a full disk causes RSL_STORAGE_FULL, and the store stays intact and usable',
    async run(open) {
      const { fill, free, store } = await open();
      const meta = await commitSnapshot(store, 1, 1_000);
      fill();
      const writer = await store.create(sampleDescriptor(2));
      const write = async (): Promise<unknown> => {
        await writeInChunks(writer, sampleContent(5_000_000));
        return writer.commit();
      };
      await assert.rejects(write(), { code: 'RSL_STORAGE_FULL' });
      await writer.abort();
      assert.deepEqual(await store.list(), [meta]);
      assert.deepEqual(await readContent(store, meta), sampleContent(1_000));
      free();
      await commitSnapshot(store, 2, 5_000_000);
      await store.close();
    },
  },
];

const copyBytes = (bytes: Uint8Array): Uint8Array => Uint8Array.from(bytes);
