import { expect, test } from 'vitest';
import { skipBytes } from '../../src/store/file-system.ts';
import { descriptorOf, sampleBytes } from '../sample-content.ts';
import { FakeFileSystem } from '../fake-file-system.ts';
import { openStore } from '../store-fixture.ts';

// A reader reads ahead, and gives whole chunks away without a copy.

const chunkBytes = 512;
const content = sampleBytes(10 * chunkBytes + 100);

async function saved(medium = new FakeFileSystem()) {
  const store = await openStore(medium, '/data', { chunkBytes });
  const writer = await store.create(descriptorOf(7));
  await writer.write(content);
  return { store, meta: await writer.commit() };
}

const chunk = (number: number): Uint8Array =>
  content.subarray(number * chunkBytes, (number + 1) * chunkBytes);

test('what was given away is the caller’s, in whatever order chunks are read', async () => {
  const { meta, store } = await saved();
  const reader = await store.open(meta);
  const numbers = [0, 1, 1, 2, 3, 9, 10, 10, 4, 5, 0, 6, 7];
  const given: Uint8Array[] = [];
  for (const number of numbers) {
    const at = number * chunkBytes;
    given.push(await reader.read(at, chunkBytes));
    expect(await reader.read(at + 1, 9)).toEqual(chunk(number).subarray(1, 10));
    const whole = await reader.read(at, chunkBytes);
    // As when it is moved to another thread.
    expect(structuredClone(whole, { transfer: [whole.buffer as ArrayBuffer] })).toEqual(
      chunk(number),
    );
  }
  await reader.verify();
  expect(given).toEqual(numbers.map(chunk));
  await store.close();
});

test.each([0, 1, 2, 5])(
  'after bad chunk 1, chunk %i is none that was read ahead (S6)',
  async (n) => {
    const medium = new FakeFileSystem();
    const { meta, store } = await saved(medium);
    medium.flipBit(store.locationOf(meta), 4_096 + chunkBytes + 100);
    const reader = await store.open(meta);
    const read = (number: number) => reader.read(number * chunkBytes, chunkBytes);
    expect(await read(0)).toEqual(chunk(0));
    await expect(read(1)).rejects.toMatchObject({ code: 'RSL_SNAPSHOT_CORRUPT' });
    expect(await read(n).catch(() => 'bad')).toEqual(n === 1 ? 'bad' : chunk(n));
    await store.close();
  },
);

test('a short read is gone on with where it ended', () => {
  const parts = [Uint8Array.of(1, 2), new Uint8Array(0), Uint8Array.of(3, 4, 5)];
  const left = (bytes: number) => skipBytes(parts, bytes).map((part) => [...part]);
  expect([0, 1, 2, 4, 5].map(left)).toEqual([
    [
      [1, 2],
      [3, 4, 5],
    ],
    [[2], [3, 4, 5]],
    [[3, 4, 5]],
    [[5]],
    [],
  ]);
});

test('calls that overlap get their own chunks, and so do those after them', async () => {
  const { meta, store } = await saved();
  const reader = await store.open(meta);
  const read = (number: number) => reader.read(number * chunkBytes, chunkBytes);
  for (const numbers of [[0, 1], [2], [3, 3, 4], [5]]) {
    expect(await Promise.all(numbers.map(read))).toEqual(numbers.map(chunk));
  }
  const [last] = await Promise.all([read(6), reader.verify(), reader.close()]);
  expect(last).toEqual(chunk(6));
  await store.close();
});

test('a small chunk that was deflated is given without what lies around it', async () => {
  const store = await openStore(new FakeFileSystem(), '/data', { compression: 'deflate' });
  const writer = await store.create(descriptorOf(7));
  await writer.write(new Uint8Array(1_000));
  const reader = await store.open(await writer.commit());
  expect(new Uint8Array((await reader.read(0, 1_000)).buffer)).toEqual(new Uint8Array(1_000));
  await store.close();
});
