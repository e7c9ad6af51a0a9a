import { sampleBytes } from '../sample-content.ts';
import type { SnapshotStore, SnapshotWriter } from '@rsl/core/protocol';
import { SeededRandom } from '@rsl/core/testing';
import { describe, expect, test } from 'vitest';
import { descriptorOf, sampleMeta } from '../sample-content.ts';
import { type CrashImage, FakeFileSystem } from '../fake-file-system.ts';
import { openStore } from '../store-fixture.ts';

const options = { chunkBytes: 512 };
const lengths = [700, 6_000, 1_024, 3_000, 512];

/** What a program knows of a store that it writes to: which snapshots must and may be there. */
interface Known {
  must: ReadonlyMap<number, number>;
  may: ReadonlyMap<number, number>;
}

/** Commits, replaces, copies, condemns, discards; tells after each call what there may be. */
async function live(medium: FakeFileSystem, onCall: (call: string, known: Known) => void) {
  const known: Known = { must: new Map(), may: new Map() };
  medium.onCall = (call) => onCall(call, { must: new Map(known.must), may: new Map(known.may) });
  const store = await openStore(medium, '/data', options);
  const commit = async (slot: number, length: number, writer: SnapshotWriter): Promise<void> => {
    const content = sampleBytes(length);
    for (let at = writer.bytes; at < length; at += 300) {
      await writer.write(content.slice(at, at + 300));
    }
    const before = known.must.get(slot);
    known.may = new Map([[slot, length]]);
    // One that is replaced is there until the other is.
    known.must = new Map([...known.must].filter(([one]) => one !== slot));
    if (before !== undefined)
      known.may = new Map([
        [slot, length],
        [-slot, before],
      ]);
    await writer.commit();
    known.must = new Map([...known.must, [slot, length]]);
    known.may = new Map();
  };
  for (const [i, length] of lengths.entries()) {
    await commit(i + 1, length, await store.create(descriptorOf(i + 1)));
  }
  await commit(3, 2_000, await store.create(descriptorOf(3)));
  await commit(9, 3_000, await store.copy(sampleMeta(9, 3_000)));
  const left = await store.copy(sampleMeta(12, 6_000));
  await left.write(sampleBytes(6_000).slice(0, 3_333));
  await left.suspend();
  await commit(12, 6_000, await store.copy(sampleMeta(12, 6_000)));
  // Until the call has ended it may be there; from then on no crash brings it back.
  known.must = new Map([...known.must].filter(([slot]) => slot !== 9));
  known.may = new Map([[9, 3_000]]);
  await store.quarantine(sampleMeta(9, 3_000));
  known.may = new Map([...known.must].filter(([slot]) => slot < 3));
  known.must = new Map([...known.must].filter(([slot]) => slot >= 3));
  await store.discard(3);
  await store.close();
}

async function foundIn(store: SnapshotStore): Promise<Map<number, number>> {
  const found = new Map<number, number>();
  for (const meta of await store.list()) {
    const reader = await store.open(meta);
    await reader.verify();
    await reader.close();
    found.set(meta.slot, meta.bytes);
  }
  return found;
}

describe('a crash after any call of the medium', () => {
  test('leaves the committed snapshots as they were, and no other visible', async () => {
    const random = new SeededRandom(1);
    const cases: { image: CrashImage; known: Known }[] = [];
    const medium = new FakeFileSystem();
    await live(medium, (call, known) => {
      for (const image of medium.crashImages(call, (below) => random.nextInt(below))) {
        cases.push({ image, known });
      }
    });
    expect(cases.length).toBeGreaterThan(400);
    for (const { image, known } of cases) {
      const after = new FakeFileSystem(image.files);
      const store = await openStore(after, '/data', options);
      const found = await foundIn(store);
      for (const [slot, length] of known.must) expect(found.get(slot), image.after).toBe(length);
      for (const [slot, length] of found) {
        const allowed = [known.must.get(slot), known.may.get(slot), known.may.get(-slot)];
        expect(allowed, `${image.after}, slot ${slot}`).toContain(length);
      }
      // And it goes on from there.
      const writer = await store.create(descriptorOf(20));
      await writer.write(sampleBytes(600));
      await writer.commit();
      const copy = await store.copy(sampleMeta(12, 6_000));
      await copy.write(sampleBytes(6_000).slice(copy.bytes));
      await copy.commit();
      expect((await foundIn(store)).get(20)).toBe(600);
      await store.close();
    }
  });
});
