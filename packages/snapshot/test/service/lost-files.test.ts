/** Tests how `SnapshotService` handles files that another program deletes or changes. */
import fs from 'node:fs';
import { join } from 'node:path';
import { DigestMachine, MemorySnapshotDisk } from '@rsl/testing';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { fileSnapshots } from '../../src/store/file-snapshot-store.ts';
import { nodeFileSystem } from '../../src/store/file-system.ts';
import { ServiceFixture } from '../service-fixture.ts';
import { createTempDirectory, openStore } from '../store-fixture.ts';

const eventually = { timeout: 30_000, interval: 5 };

/** Saves snapshots of slots 1 and 2. */
async function setUp() {
  const directory = join(createTempDirectory(), 'snapshots');
  const fixture = new ServiceFixture(new DigestMachine());
  await fixture.start(new MemorySnapshotDisk(), { store: fileSnapshots(directory) });
  onTestFinished(() => fixture.close());
  const files: string[] = [];
  for (const command of ['a', 'b']) {
    fixture.execute(command);
    files.push((await fixture.service.saveNow()).location);
  }
  const [older, newest] = files as [string, string];
  return { directory, fixture, newest, older, saved: fs.readFileSync(newest) };
}

type SetUp = Awaited<ReturnType<typeof setUp>>;

const deleteFiles = ({ newest, older }: SetUp): void => {
  for (const file of [older, newest]) fs.rmSync(file);
};

const slips: Record<string, (setUp: SetUp) => unknown> = {
  'the files are deleted': deleteFiles,
  'the directory is deleted': ({ directory }) => fs.rmSync(directory, { recursive: true }),
  'the file is cut short': ({ newest }) => fs.truncateSync(newest, 50),
  'the file is replaced with an older one': ({ newest, older }) => fs.copyFileSync(older, newest),
  "the file is replaced with another group's": async ({ fixture, newest }) => {
    const store = await openStore(nodeFileSystem, createTempDirectory(), {}, 'other');
    const writer = await store.create({ slot: 2, membership: fixture.membership, layout: 1 });
    fs.copyFileSync(store.locationOf(await writer.commit()), newest);
    await store.close();
  },
};

describe.each(Object.entries(slips))('if %s,', (_, slip) => {
  test('an idle replica saves the snapshot again', async () => {
    const context = await setUp();
    const { fixture, newest, saved } = context;
    await slip(context);
    fixture.clock.advance(10_000);
    await vi.waitFor(() => expect(fs.readFileSync(newest)).toEqual(saved), eventually);
    expect(fixture.warnings).not.toEqual([]);
    expect(fixture.failures).toEqual([]);
  });

  test('saveNow does not return the lost snapshot', async () => {
    const context = await setUp();
    await slip(context);
    const { location } = await context.fixture.service.saveNow();
    expect(fs.readFileSync(location)).toEqual(context.saved);
  });

  test('a replica that closes first saves the snapshot again, even while paused', async () => {
    const context = await setUp();
    context.fixture.service.pauseSaving();
    await slip(context);
    await context.fixture.close();
    expect(fs.readFileSync(context.newest)).toEqual(context.saved);
  });
});

test("a peer's request for any deleted snapshot causes a save", async () => {
  const context = await setUp();
  const { fixture, newest, saved } = context;
  const digest = fixture.service.snapshots[1]?.digest ?? '';
  deleteFiles(context);
  const read = { kind: 'read', digest, offset: 0, bytesMax: 100, requestId: 1 } as const;
  expect((await fixture.request(read, 'read-failed')).code).toBe('RSL_SNAPSHOT_GONE');
  await vi.waitFor(() => expect(fs.readFileSync(newest)).toEqual(saved), eventually);
});

test('the check before a truncation first withdraws all deleted snapshots', async () => {
  const context = await setUp();
  const { fixture } = context;
  fixture.service.pauseSaving();
  deleteFiles(context);
  fixture.responses.length = 0;
  fixture.sendRequest({ kind: 'check-snapshots' });
  await vi.waitFor(
    () => expect(fixture.responsesOf('snapshots-checked')).toHaveLength(1),
    eventually,
  );
  const lists = fixture.responsesOf('snapshots').map(({ snapshots }) => snapshots);
  expect(lists).toEqual([[], []]);
});

test('a deleted data directory is not created again', async () => {
  const { directory, fixture } = await setUp();
  const dataDir = join(directory, '..');
  fs.rmSync(dataDir, { recursive: true });
  await expect(fixture.service.saveNow()).rejects.toMatchObject({ code: 'RSL_STORAGE_FAILED' });
  expect(fs.existsSync(dataDir)).toBe(false);
});
