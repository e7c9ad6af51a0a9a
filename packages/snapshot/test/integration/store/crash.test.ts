/** Tests that the file store loses no committed snapshot in a crash at any file system call. */
import { sampleBytes } from '../../sample-content.ts';
import type { SnapshotStore, SnapshotWriter } from '@rsl/core/protocol';
import { SeededRandom } from '@rsl/testing';
import { describe, expect, test } from 'vitest';
import { descriptorOf, sampleMeta } from '../../sample-content.ts';
import { type CrashImage, FakeFileSystem } from '../../fake-file-system.ts';
import { openStore } from '../../store-fixture.ts';

const options = { chunkBytes: 512 };
const lengths = [700, 6_000, 1_024, 3_000, 512];

/** The snapshots that must or may exist after a crash, as maps from slot to content length. */
interface Expectation {
  must: ReadonlyMap<number, number>;
  may: ReadonlyMap<number, number>;
}

/** Commits, replaces, copies, quarantines and discards. Reports the expectation after each call. */
async function runWorkload(
  fileSystem: FakeFileSystem,
  onCall: (call: string, expected: Expectation) => void,
) {
  const expected: Expectation = { must: new Map(), may: new Map() };
  fileSystem.onCall = (call) =>
    onCall(call, { must: new Map(expected.must), may: new Map(expected.may) });
  const store = await openStore(fileSystem, '/data', options);
  const commit = async (slot: number, length: number, writer: SnapshotWriter): Promise<void> => {
    const content = sampleBytes(length);
    for (let offset = writer.bytes; offset < length; offset += 300) {
      await writer.write(content.slice(offset, offset + 300));
    }
    const oldLength = expected.must.get(slot);
    expected.may = new Map([[slot, length]]);
    // During a replacement, either version may exist. The old one is stored under `-slot`.
    expected.must = new Map([...expected.must].filter(([other]) => other !== slot));
    if (oldLength !== undefined)
      expected.may = new Map([
        [slot, length],
        [-slot, oldLength],
      ]);
    await writer.commit();
    expected.must = new Map([...expected.must, [slot, length]]);
    expected.may = new Map();
  };
  for (const [i, length] of lengths.entries()) {
    await commit(i + 1, length, await store.create(descriptorOf(i + 1)));
  }
  await commit(3, 2_000, await store.create(descriptorOf(3)));
  await commit(9, 3_000, await store.copy(sampleMeta(9, 3_000)));
  const partialCopy = await store.copy(sampleMeta(12, 6_000));
  await partialCopy.write(sampleBytes(6_000).slice(0, 3_333));
  await partialCopy.suspend();
  await commit(12, 6_000, await store.copy(sampleMeta(12, 6_000)));
  // The snapshot may exist until `quarantine` returns. After that, no crash may bring it back.
  expected.must = new Map([...expected.must].filter(([slot]) => slot !== 9));
  expected.may = new Map([[9, 3_000]]);
  await store.quarantine(sampleMeta(9, 3_000));
  expected.may = new Map([...expected.must].filter(([slot]) => slot < 3));
  expected.must = new Map([...expected.must].filter(([slot]) => slot >= 3));
  await store.discardBefore(3);
  await store.close();
}

async function listVerified(store: SnapshotStore): Promise<Map<number, number>> {
  const lengthsBySlot = new Map<number, number>();
  for (const meta of await store.list()) {
    const reader = await store.open(meta);
    await reader.verify();
    await reader.close();
    lengthsBySlot.set(meta.slot, meta.bytes);
  }
  return lengthsBySlot;
}

describe('a crash after any file system call', () => {
  test('preserves the committed snapshots, and exposes no others', async () => {
    const random = new SeededRandom(1);
    const cases: { image: CrashImage; expected: Expectation }[] = [];
    const fileSystem = new FakeFileSystem();
    await runWorkload(fileSystem, (call, expected) => {
      for (const image of fileSystem.crashImages(call, (limit) => random.nextInt(limit))) {
        cases.push({ image, expected });
      }
    });
    expect(cases.length).toBeGreaterThan(400);
    for (const { image, expected } of cases) {
      const recovered = new FakeFileSystem(image.files);
      const store = await openStore(recovered, '/data', options);
      const lengthsBySlot = await listVerified(store);
      for (const [slot, length] of expected.must)
        expect(lengthsBySlot.get(slot), image.after).toBe(length);
      for (const [slot, length] of lengthsBySlot) {
        const allowed = [expected.must.get(slot), expected.may.get(slot), expected.may.get(-slot)];
        expect(allowed, `${image.after}, slot ${slot}`).toContain(length);
      }
      // The store is still usable.
      const writer = await store.create(descriptorOf(20));
      await writer.write(sampleBytes(600));
      await writer.commit();
      const copy = await store.copy(sampleMeta(12, 6_000));
      await copy.write(sampleBytes(6_000).slice(copy.bytes));
      await copy.commit();
      expect((await listVerified(store)).get(20)).toBe(600);
      await store.close();
    }
  });
});
