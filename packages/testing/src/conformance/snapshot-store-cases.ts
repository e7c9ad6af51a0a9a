/** The SnapshotStore conformance suites. A "copy" is a snapshot received from another replica. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import {
  type ConformanceCase,
  unlessRejectedWith,
  withStoreCleanup,
  wrongOwnerMessage,
} from './case.ts';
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
  type CorruptibleSnapshotStore,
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
      for (const slot of [2, 10, 4]) await commitSnapshot(store, slot, 1_000 + slot);
      assert.deepEqual(slotsOf(await store.list()), [10, 4, 2]);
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
    name: 'locationOf returns a non-empty location for each snapshot',
    async run(open) {
      const store = await open();
      const metas = [await commitSnapshot(store, 1, 10), await commitSnapshot(store, 2, 10)];
      const locations = metas.map((meta) => store.locationOf(meta));
      assert.ok(locations.every((location) => location.length > 0));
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
      assert.equal(await store.findPartialCopy(), undefined);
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
  {
    name: 'records the descriptor of each snapshot, even with extreme values',
    async run(open) {
      const store = await open();
      const first = await commitSnapshot(store, 1, 0);
      const membership = { ...first.membership, number: 4, previous: [] };
      const descriptor = { slot: Number.MAX_SAFE_INTEGER, membership, layout: 65_535 };
      const expected = { ...expectedMeta(1, 0), ...descriptor };
      assert.deepEqual(await (await store.create(descriptor)).commit(), expected);
      await store.close();
      assert.deepEqual(await (await open()).list(), [expected, first]);
    },
  },
  {
    name: 'a snapshot survives an aborted or corrupt replacement',
    async run(open) {
      const store = await open();
      const meta = await commitSnapshot(store, 3, 100);
      const writer = await store.create(sampleDescriptor(3));
      await writeInChunks(writer, sampleContent(200));
      await writer.abort();
      const copy = await store.copy(expectedMeta(3, 200));
      await assert.rejects(copy.commit(), { code: 'RSL_SNAPSHOT_CORRUPT' });
      await store.close();
      const reopened = await open();
      assert.deepEqual(await reopened.list(), [meta]);
      assert.deepEqual(await readContent(reopened, meta), sampleContent(100));
    },
  },
  {
    name: "open refuses another group's store with RSL_WRONG_STORE",
    async run(open) {
      const store = await open();
      const meta = await commitSnapshot(store, 1, 10);
      await store.close();
      const other = await unlessRejectedWith('RSL_WRONG_STORE', open({ group: 'another group' }));
      // A factory may also give each group a store of its own.
      assert.deepEqual((await other?.list()) ?? [], [], wrongOwnerMessage);
      await other?.close();
      assert.deepEqual(await (await open()).list(), [meta]);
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
      assert.equal(await store.findPartialCopy(), undefined);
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
      const key = await store.findPartialCopy();
      assert.deepEqual([key?.slot, key?.digest], [7, meta.digest]);
      await (await store.copy(meta)).abort();
      assert.equal(await store.findPartialCopy(), undefined);
    },
  },
  {
    name: 'copy deletes a partial copy of a different snapshot',
    async run(open) {
      const store = await open();
      // One snapshot differs only in its slot, and the other only in its content.
      for (const other of [expectedMeta(8, 3_000_000), expectedMeta(7, 2_500_000)]) {
        const first = await store.copy(expectedMeta(7, 3_000_000));
        await writeInChunks(first, sampleContent(2_500_000));
        await first.suspend();
        const second = await store.copy(other);
        if (other.slot === 7) assert.equal(second.bytes, 0);
        await second.abort();
        const retry = await store.copy(expectedMeta(7, 3_000_000));
        assert.equal(retry.bytes, 0);
        await retry.abort();
      }
    },
  },
  {
    name: 'only one copy may run at a time, but it may overlap with a create',
    async run(open) {
      const store = await open();
      const createWriter = await store.create(sampleDescriptor(2));
      const copyWriter = await store.copy(expectedMeta(3, 10));
      await assert.rejects(store.copy(expectedMeta(4, 10)));
      await writeInChunks(createWriter, sampleContent(20));
      await writeInChunks(copyWriter, sampleContent(10));
      for (const meta of [await copyWriter.commit(), await createWriter.commit()])
        assert.deepEqual(await readContent(store, meta), sampleContent(meta.bytes));
      assert.deepEqual(await store.list(), [expectedMeta(3, 10), expectedMeta(2, 20)]);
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
  {
    name: 'a copy can replace a quarantined snapshot',
    async run(open) {
      const store = await open();
      const meta = await commitSnapshot(store, 1, 10);
      await store.quarantine(meta);
      const writer = await store.copy(meta);
      await writeInChunks(writer, sampleContent(10));
      await writer.commit();
      await writer.abort(); // Does nothing after a commit.
      await store.close();
      assert.deepEqual(await (await open()).list(), [meta]);
    },
  },
  {
    name: 'commit of a copy fails with RSL_SNAPSHOT_CORRUPT if its metadata has the wrong size',
    async run(open) {
      const writer = await (await open()).copy({ ...expectedMeta(1, 10), bytes: 11 });
      await writeInChunks(writer, sampleContent(10));
      await assert.rejects(writer.commit(), { code: 'RSL_SNAPSHOT_CORRUPT' });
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
      if (returned.buffer instanceof ArrayBuffer && returned.length === returned.buffer.byteLength)
        structuredClone(returned, { transfer: [returned.buffer] });
      const again = await reader.read(0, bytes.length);
      await reader.read(1, bytes.length); // Must not overwrite the earlier result.
      assert.ok(again.length > 0);
      assert.deepEqual(copyBytes(again), bytes.slice(0, again.length));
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
      await assert.rejects(store.open(other.meta), { code: 'RSL_SNAPSHOT_GONE' });
      await reader.verify();
      assert.deepEqual(
        copyBytes(await reader.read(1_000, 1)),
        sampleContent(600_000).slice(1_000, 1_001),
      );
      await other.verify();
      await reader.close();
      await reader.close();
      await other.close();
      await store.close();
      assert.deepEqual(await (await open()).list(), []);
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
    name: 'discardBefore keeps the snapshot that is excepted',
    async run(open) {
      const store = await open();
      for (const slot of [1, 2, 3, 4]) await commitSnapshot(store, slot, 10);
      await store.discardBefore(4, 2);
      await store.close();
      assert.deepEqual(slotsOf(await (await open()).list()), [4, 2]);
    },
  },
  {
    name: 'quarantine durably hides only the matching snapshot',
    async run(open) {
      const store = await open();
      for (const slot of [1, 2, 3]) await commitSnapshot(store, slot, 10);
      for (const slot of [3, 2]) await store.quarantine(expectedMeta(slot, 10));
      await assert.rejects(store.open(expectedMeta(2, 10)), { code: 'RSL_SNAPSHOT_GONE' });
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
    name: 'openDivergedStore, if present, keeps its snapshots apart, also after reopening',
    async run(open) {
      const store = await open();
      const diverged = await store.openDivergedStore?.();
      if (diverged === undefined) return;
      await commitSnapshot(diverged, 1, 10);
      await diverged.close();
      await store.close();
      const reopened = await open();
      assert.deepEqual(await reopened.list(), []);
      await reopened.discardBefore(2);
      await reopened.reclaim?.({ partialCopy: true });
      const kept = await reopened.openDivergedStore?.();
      assert.deepEqual(slotsOf((await kept?.list()) ?? []), [1]);
      await kept?.close();
    },
  },
  {
    name: 'close aborts writers, closes readers and is idempotent',
    async run(open) {
      const store = await open();
      const meta = await commitSnapshot(store, 1, 10);
      await store.open(meta);
      const writer = await store.create(sampleDescriptor(2));
      await writeInChunks(writer, sampleContent(10));
      await store.close();
      await assert.rejects(async () => writer.commit());
      await store.close();
      const reopened = await open();
      assert.deepEqual(await reopened.list(), [meta]);
      await commitSnapshot(reopened, 2, 10);
    },
  },
];

const spaceCases: readonly ConformanceCase<SnapshotStoreFactory>[] = [
  {
    name: 'bytesFree and footprint, if present, report the free space and the newest snapshot',
    async run(open) {
      const store = await open();
      if (store.bytesFree !== undefined) assert.ok((await store.bytesFree()) > 0);
      if (store.footprint === undefined) return;
      const empty = await store.footprint();
      assert.equal(empty.newestBytes, 0);
      const writer = await store.create(sampleDescriptor(2));
      // No store can compress the output of a hash function.
      await writer.write(new Uint8Array(createHash('shake256', { outputLength: 50_000 }).digest()));
      const { bytes } = await writer.commit();
      await commitSnapshot(store, 1, 10);
      const { newestBytes, volume } = await store.footprint();
      assert.ok(newestBytes >= bytes, `${newestBytes} bytes cannot hold a snapshot of ${bytes}`);
      assert.equal(volume, empty.volume);
      await store.discardBefore(3);
      assert.equal((await store.footprint()).newestBytes, 0);
    },
  },
  {
    name: 'reclaim, if present, deletes a quarantined snapshot, but no committed one',
    async run(open) {
      const store = await open();
      if (store.reclaim === undefined) return;
      for (const slot of [1, 2, 3]) await commitSnapshot(store, slot, 10);
      await store.quarantine(expectedMeta(3, 10));
      for (const partialCopy of [false, true]) {
        await store.reclaim({ partialCopy });
        assert.equal(await store.findQuarantined?.(), undefined);
        assert.deepEqual(slotsOf(await store.list()), [2, 1]);
        assert.deepEqual(await readContent(store, expectedMeta(1, 10)), sampleContent(10));
      }
    },
  },
  {
    name: 'reclaim, if present, deletes a partial copy only on request, and not while it is open',
    async run(open) {
      const store = await open();
      if (store.reclaim === undefined) return;
      const writer = await store.copy(expectedMeta(7, 3_000_000));
      await writeInChunks(writer, sampleContent(2_500_000));
      await store.reclaim({ partialCopy: true });
      await writer.suspend();
      await store.reclaim({ partialCopy: false });
      assert.equal((await store.findPartialCopy())?.slot, 7);
      await store.reclaim({ partialCopy: true });
      assert.equal(await store.findPartialCopy(), undefined);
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
  ...spaceCases,
].map(withStoreCleanup);

/** Additional cases for stores that can be tested with a full disk. */
export const fullDiskSnapshotCases: readonly ConformanceCase<FillableSnapshotStoreFactory>[] = [
  {
    name: 'a full disk causes RSL_STORAGE_FULL, and the store stays intact and usable',
    async run(open) {
      const { fill, free, store } = await open();
      const meta = await commitSnapshot(store, 1, 1_000);
      fill();
      const write = async (): Promise<void> => {
        const writer = await store.create(sampleDescriptor(2));
        try {
          await writeInChunks(writer, sampleContent(5_000_000));
          await writer.commit();
        } finally {
          await writer.abort();
        }
      };
      await assert.rejects(write(), { code: 'RSL_STORAGE_FULL' });
      assert.deepEqual(await store.list(), [meta]);
      assert.deepEqual(await readContent(store, meta), sampleContent(1_000));
      free();
      await commitSnapshot(store, 2, 5_000_000);
      await store.close();
    },
  },
];

/** Additional cases for stores whose snapshots can be corrupted. */
export const corruptSnapshotCases: readonly ConformanceCase<CorruptibleSnapshotStore>[] = [
  {
    name: 'verify and read reject corrupt content with RSL_SNAPSHOT_CORRUPT',
    async run({ store, corrupt }) {
      try {
        const meta = await commitSnapshot(store, 1, 300_000);
        corrupt(meta);
        const verify = async () => (await store.open(meta)).verify();
        const read = async () => {
          const reader = await store.open(meta);
          for (let offset = 0; offset < meta.bytes;) {
            const bytes = await reader.read(offset, 70_000);
            const expected = sampleContent(meta.bytes).subarray(offset, offset + bytes.length);
            assert.ok(bytes.length > 0 && Buffer.compare(bytes, expected) === 0, 'wrong bytes');
            offset += bytes.length;
          }
        };
        await assert.rejects(verify, { code: 'RSL_SNAPSHOT_CORRUPT' });
        await assert.rejects(read, { code: 'RSL_SNAPSHOT_CORRUPT' });
      } finally {
        await store.close();
      }
    },
  },
];

const copyBytes = (bytes: Uint8Array): Uint8Array => Uint8Array.from(bytes);
