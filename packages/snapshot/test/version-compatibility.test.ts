import { crc32 } from 'node:zlib';
import { DigestMachine, MemorySnapshotDisk, memorySnapshots } from '@rsl/core/testing';
import { expect, test } from 'vitest';
import { inspectSnapshots } from '../src/inspect/index.ts';
import { readBytesAt, nodeFileSystem } from '../src/store/file-system.ts';
import { descriptorOf, sampleBytes } from './sample-content.ts';
import { membershipOf, ServiceFixture } from './service-fixture.ts';
import { FakeFileSystem } from './fake-file-system.ts';
import { createPortContext, openStore, createTempDirectory } from './store-fixture.ts';

// Who goes back to an earlier version finds what the later one has saved.

/** As a version would write it that is not known here. */
function asOfVersion3(header: Uint8Array): void {
  const bytes = Buffer.from(header.buffer, header.byteOffset, header.byteLength);
  const text = bytes.subarray(16, 16 + bytes.readUInt32LE(8));
  text.write(text.toString('latin1').replace('"version":1', '"version":3'), 'latin1');
  bytes.writeUInt32LE(crc32(text), 12);
}

test('snapshots of a later version are refused, and stay as they are (S6)', async () => {
  const medium = new FakeFileSystem();
  const store = await openStore(medium, '/data');
  for (const slot of [7, 8]) {
    const writer = await store.create(descriptorOf(slot));
    await writer.write(sampleBytes(900));
    await writer.commit();
    asOfVersion3(medium.bytesOf(`/data/${String(slot).padStart(16, '0')}.snapshot`));
  }
  await store.close();
  const before = await medium.list('/data');
  const opened = openStore(medium, '/data');
  await expect(opened).rejects.toMatchObject({ code: 'RSL_WRONG_STORE' });
  await expect(opened).rejects.toThrow('a later version');
  expect(await medium.list('/data')).toEqual(before);
});

test('inspection says of them what they are', async () => {
  const directory = createTempDirectory();
  const store = await openStore(nodeFileSystem, directory);
  const meta = await (await store.create(descriptorOf(7))).commit();
  const file = await nodeFileSystem.open(store.locationOf(meta), 'write');
  const header = await readBytesAt(file, 0, 4_096);
  asOfVersion3(header);
  await file.write([header], 0);
  await file.close();
  await store.close();
  const { damage } = await inspectSnapshots(directory);
  expect(damage).toMatchObject([{ problem: 'a later version has written this' }]);
});

test('the log is not cut behind a snapshot of a layout that cannot be loaded', async () => {
  const shelf = new MemorySnapshotDisk();
  const first = await new ServiceFixture(new DigestMachine()).start(shelf);
  await first.run(25);
  await first.close();
  const store = await memorySnapshots(shelf).open(createPortContext());
  const writer = await store.create({ slot: 20, membership: membershipOf(1), layout: 2 });
  await writer.write(sampleBytes(900));
  await writer.commit();
  await store.close();
  const stage = await new ServiceFixture(new DigestMachine(), first.log).start(shelf);
  expect(stage.responsesOf('snapshots')).toMatchObject([{ snapshots: [] }]);
  expect(stage.slots).toEqual([20]);
  await stage.close();
});
