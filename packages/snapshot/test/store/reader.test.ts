/** Tests the snapshot reader, which reads ahead and returns whole chunks without copying them. */
import { expect, test } from 'vitest';
import { skipBytes } from '../../src/store/file-system.ts';
import { descriptorOf, sampleBytes } from '../sample-content.ts';
import { FakeFileSystem } from '../fake-file-system.ts';
import { openStore } from '../store-fixture.ts';

const chunkBytes = 512;
const content = sampleBytes(10 * chunkBytes + 100);

async function saveSnapshot(fileSystem = new FakeFileSystem()) {
  const store = await openStore(fileSystem, '/data', { chunkBytes });
  const writer = await store.create(descriptorOf(7));
  await writer.write(content);
  return { store, meta: await writer.commit() };
}

const chunk = (number: number): Uint8Array =>
  content.subarray(number * chunkBytes, (number + 1) * chunkBytes);

test('the caller owns the returned buffers, in any order of reads', async () => {
  const { meta, store } = await saveSnapshot();
  const reader = await store.open(meta);
  const numbers = [0, 1, 1, 2, 3, 9, 10, 10, 4, 5, 0, 6, 7];
  const returned: Uint8Array[] = [];
  for (const number of numbers) {
    const offset = number * chunkBytes;
    returned.push(await reader.read(offset, chunkBytes));
    expect(await reader.read(offset + 1, 9)).toEqual(chunk(number).subarray(1, 10));
    const whole = await reader.read(offset, chunkBytes);
    // Detach the buffer, as a transfer to another thread would.
    expect(structuredClone(whole, { transfer: [whole.buffer as ArrayBuffer] })).toEqual(
      chunk(number),
    );
  }
  await reader.verify();
  expect(returned).toEqual(numbers.map(chunk));
  await store.close();
});

test.each([0, 1, 2, 5])(
  'after corrupt chunk 1, reading chunk %i does not return stale read-ahead (S6)',
  async (n) => {
    const fileSystem = new FakeFileSystem();
    const { meta, store } = await saveSnapshot(fileSystem);
    fileSystem.flipBit(store.locationOf(meta), 4_096 + chunkBytes + 100);
    const reader = await store.open(meta);
    const read = (number: number) => reader.read(number * chunkBytes, chunkBytes);
    expect(await read(0)).toEqual(chunk(0));
    await expect(read(1)).rejects.toMatchObject({ code: 'RSL_SNAPSHOT_CORRUPT' });
    expect(await read(n).catch(() => 'bad')).toEqual(n === 1 ? 'bad' : chunk(n));
    await store.close();
  },
);

test('skipBytes continues a short read where it ended', () => {
  const parts = [Uint8Array.of(1, 2), new Uint8Array(0), Uint8Array.of(3, 4, 5)];
  const remaining = (bytes: number) => skipBytes(parts, bytes).map((part) => [...part]);
  expect([0, 1, 2, 4, 5].map(remaining)).toEqual([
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

test('overlapping calls and later calls each get the right chunk', async () => {
  const { meta, store } = await saveSnapshot();
  const reader = await store.open(meta);
  const read = (number: number) => reader.read(number * chunkBytes, chunkBytes);
  for (const numbers of [[0, 1], [2], [3, 3, 4], [5]]) {
    expect(await Promise.all(numbers.map(read))).toEqual(numbers.map(chunk));
  }
  const [last] = await Promise.all([read(6), reader.verify(), reader.close()]);
  expect(last).toEqual(chunk(6));
  await store.close();
});

test('a read fails with RSL_CLOSED once the store has closed', async () => {
  const { meta, store } = await saveSnapshot();
  const reader = await store.open(meta);
  await store.close();
  await expect(reader.read(0, 1)).rejects.toMatchObject({ code: 'RSL_CLOSED' });
});

test('a small deflated chunk is returned in a buffer that holds nothing else', async () => {
  const store = await openStore(new FakeFileSystem(), '/data', { compression: 'deflate' });
  const writer = await store.create(descriptorOf(7));
  await writer.write(new Uint8Array(1_000));
  const reader = await store.open(await writer.commit());
  expect(new Uint8Array((await reader.read(0, 1_000)).buffer)).toEqual(new Uint8Array(1_000));
  await store.close();
});

test('closing the store also closes a reader that is still being opened', async () => {
  const { meta, store } = await saveSnapshot();
  const [reader] = await Promise.all([store.open(meta), store.close()]);
  await expect(reader.read(0, chunkBytes)).rejects.toThrow(/closed/);
});
