/** Tests a downgrade, after which the store contains snapshots written by a newer version. */
import { crc32 } from 'node:zlib';
import { DigestMachine, MemorySnapshotDisk, memorySnapshots } from '@rsl/testing';
import { expect, test } from 'vitest';
import { imageLayout } from '../src/image-layout.ts';
import { inspectSnapshots } from '../src/inspect/index.ts';
import { readBytesAt, nodeFileSystem } from '../src/store/file-system.ts';
import { descriptorOf, sampleBytes } from './sample-content.ts';
import { membershipOf, ServiceFixture } from './service-fixture.ts';
import { FakeFileSystem } from './fake-file-system.ts';
import { createPortContext, openStore, createTempDirectory } from './store-fixture.ts';

/** Rewrites a header in place to claim format version 3, which this version does not support. */
function setVersionTo3(header: Uint8Array): void {
  const bytes = Buffer.from(header.buffer, header.byteOffset, header.byteLength);
  const text = bytes.subarray(16, 16 + bytes.readUInt32LE(8));
  text.write(text.toString('latin1').replace('"version":1', '"version":3'), 'latin1');
  bytes.writeUInt32LE(crc32(text), 12);
}

test('rejects snapshots from a newer version, and leaves them in place (S6)', async () => {
  const fileSystem = new FakeFileSystem();
  const store = await openStore(fileSystem, '/data');
  for (const slot of [7, 8]) {
    const writer = await store.create(descriptorOf(slot));
    await writer.write(sampleBytes(900));
    await writer.commit();
    setVersionTo3(fileSystem.bytesOf(`/data/${String(slot).padStart(16, '0')}.snapshot`));
  }
  await store.close();
  const before = await fileSystem.list('/data');
  const opened = openStore(fileSystem, '/data');
  await expect(opened).rejects.toMatchObject({ code: 'RSL_WRONG_STORE' });
  await expect(opened).rejects.toThrow('a newer version');
  expect(await fileSystem.list('/data')).toEqual(before);
});

test('inspection identifies a snapshot from a newer version', async () => {
  const directory = createTempDirectory();
  const store = await openStore(nodeFileSystem, directory);
  const meta = await (await store.create(descriptorOf(7))).commit();
  const file = await nodeFileSystem.open(store.locationOf(meta), 'write');
  const header = await readBytesAt(file, 0, 4_096);
  setVersionTo3(header);
  await file.write([header], 0);
  await file.close();
  await store.close();
  const { damage } = await inspectSnapshots(directory);
  expect(damage).toMatchObject([{ problem: 'written by a newer version' }]);
});

test('does not let the log be truncated for a snapshot with an unsupported layout', async () => {
  const disk = new MemorySnapshotDisk();
  const first = await new ServiceFixture(new DigestMachine()).start(disk);
  await first.run(25);
  await first.close();
  const store = await memorySnapshots(disk).open(createPortContext());
  const writer = await store.create({ slot: 20, membership: membershipOf(1), layout: 1 });
  await writer.write(sampleBytes(900));
  await writer.commit();
  await store.close();
  const fixture = await new ServiceFixture(new DigestMachine(), first.log).start(disk);
  expect(fixture.responsesOf('snapshots')).toMatchObject([{ snapshots: [] }]);
  expect(fixture.slots).toEqual([20]);
  await fixture.close();
});

test('does not start from an older snapshot if the newest has a later layout', async () => {
  const disk = new MemorySnapshotDisk();
  const first = await new ServiceFixture(new DigestMachine()).start(disk);
  await first.run(5);
  await first.service.saveNow();
  await first.run(20);
  await first.close();
  const store = await memorySnapshots(disk).open(createPortContext());
  const layout = imageLayout + 1;
  await (await store.create({ slot: 20, membership: membershipOf(1), layout })).commit();
  await store.close();
  const started = new ServiceFixture(new DigestMachine(), first.log).start(disk);
  await expect(started).rejects.toMatchObject({ code: 'RSL_INCOMPATIBLE' });
  expect(disk.snapshots.size).toBe(2);
});
