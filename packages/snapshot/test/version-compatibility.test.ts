/** Tests a downgrade, after which the store contains snapshots written by a newer version. */
import { crc32 } from 'node:zlib';
import { DigestMachine, MemorySnapshotDisk, memorySnapshots } from '@rsl/testing';
import { expect, test } from 'vitest';
import { imageLayout } from '../src/image-layout.ts';
import { descriptorOf, sampleBytes } from './sample-content.ts';
import { membershipOf, ServiceFixture } from './service-fixture.ts';
import { FakeFileSystem } from './fake-file-system.ts';
import { createPortContext, openStore } from './store-fixture.ts';

/** Rewrites a header in place to claim format version 2, which this version does not support. */
function raiseVersion(header: Uint8Array): void {
  const bytes = Buffer.from(header.buffer, header.byteOffset, header.byteLength);
  const text = bytes.subarray(16, 16 + bytes.readUInt32LE(8));
  text.write(text.toString('latin1').replace('"version":1', '"version":2'), 'latin1');
  bytes.writeUInt32LE(crc32(text), 12);
}

test('rejects snapshots from a newer version, and leaves them in place (S6)', async () => {
  const fileSystem = new FakeFileSystem();
  const store = await openStore(fileSystem, '/data');
  for (const slot of [7, 8]) {
    const writer = await store.create(descriptorOf(slot));
    await writer.write(sampleBytes(900));
    await writer.commit();
    raiseVersion(fileSystem.bytesOf(`/data/${String(slot).padStart(16, '0')}.snapshot`));
  }
  await store.close();
  // Without the newer snapshots, the store would delete the first file and quarantine the second.
  for (const name of ['draft-1', `${'1'.padStart(16, '0')}.snapshot`])
    await (await fileSystem.open(`/data/${name}`, 'create')).close();
  const before = await fileSystem.list('/data');
  const opened = openStore(fileSystem, '/data');
  await expect(opened).rejects.toMatchObject({ code: 'RSL_INCOMPATIBLE' });
  await expect(opened).rejects.toThrow('has snapshot format version 2');
  expect(await fileSystem.list('/data')).toEqual(before);
});

// A later save would delete the snapshot of slot 3, although the replica does not need to load it.
test.each([20, 3])('does not start if the snapshot of slot %i has a later layout', async (slot) => {
  const disk = new MemorySnapshotDisk();
  const first = await new ServiceFixture(new DigestMachine()).start(disk);
  await first.run(5);
  await first.service.saveNow();
  await first.run(20);
  await first.close();
  const store = await memorySnapshots(disk).open(createPortContext());
  const layout = imageLayout + 1;
  await (await store.create({ slot, membership: membershipOf(1), layout })).commit();
  await store.close();
  const started = new ServiceFixture(new DigestMachine(), first.log).start(disk);
  await expect(started).rejects.toMatchObject({ code: 'RSL_INCOMPATIBLE' });
  expect(disk.snapshots.size).toBe(2);
});
