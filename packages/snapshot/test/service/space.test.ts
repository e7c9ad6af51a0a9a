/** Tests how the snapshot service behaves in a store with little space. */
import { DigestMachine, MemorySnapshotDisk } from '@rsl/testing';
import { expect, onTestFinished, test, vi } from 'vitest';
import { FakeFileSystem } from '../fake-file-system.ts';
import { sampleMeta } from '../sample-content.ts';
import { ServiceFixture } from '../service-fixture.ts';
import { openStore } from '../store-fixture.ts';

async function start() {
  const files = new FakeFileSystem();
  const store = { open: () => openStore(files, '/data', {}) };
  const fixture = new ServiceFixture(new DigestMachine());
  await fixture.start(new MemorySnapshotDisk(), { store });
  onTestFinished(() => fixture.service.close());
  return { files, fixture };
}

test('deletes older snapshots before it asks the log for the space of the next one', async () => {
  const { files, fixture } = await start();
  const kinds = () => fixture.responses.map(({ kind }) => kind);
  const save = async (): Promise<void> => {
    fixture.responses.length = 0;
    fixture.execute('a');
    await fixture.service.saveNow();
    await vi.waitFor(() => expect(kinds()).toContain('footprint'), { interval: 1 });
  };
  await save();
  await save();
  expect(fixture.service.snapshots).toHaveLength(2);
  files.freeSpace = async () => 1;
  await save();
  expect(fixture.service.snapshots).toHaveLength(1);
  expect(kinds().lastIndexOf('snapshots')).toBeLessThan(kinds().indexOf('footprint'));
});

test('warns once a minute if a download does not fit', async () => {
  const { files, fixture } = await start();
  files.bytesFree = 0;
  const failures = () => fixture.responses.filter(({ kind }) => kind === 'copy-failed');
  for (const requestId of [1, 2]) {
    const request = { kind: 'copy' as const, meta: sampleMeta(7, 900), requestId };
    fixture.service.onRequest(request);
  }
  await vi.waitFor(() => expect(failures()).toHaveLength(2), { interval: 1 });
  expect(fixture.warnings).toEqual(['failed to store a snapshot from a peer; will retry']);
});
