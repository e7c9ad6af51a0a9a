/** Tests what a snapshot, a replay and a restore do to a group's version and release. */
import type { StateMachine } from '@rsl/core';
import { StandaloneLog } from '@rsl/fixtures/core/standalone-machine.ts';
import { defineMachine } from '@rsl/machine';
import { DigestMachine, MemorySnapshotDisk } from '@rsl/testing';
import { expect, test } from 'vitest';
import { imageLayout } from '../../src/image-layout.ts';
import { replay, restoreBackup } from '../../src/offline/index.ts';
import { writeSnapshot } from '../../src/offline/write-snapshot.ts';
import { streamContent } from '../../src/stream-content.ts';
import { Group } from '../group.ts';
import { ServiceFixture } from '../service-fixture.ts';
import { createTempDirectory } from '../store-fixture.ts';
import { membershipOf, toDecidedLog } from './decided-log.ts';

/** Records the versions that it is asked to save and load. */
class Version2Machine extends DigestMachine {
  readonly version = 2;
  readonly calls: string[] = [];

  override save(version?: number): Iterable<Uint8Array> {
    this.calls.push(`save ${version}`);
    return super.save();
  }

  override load(chunks: AsyncIterable<Uint8Array>, version?: number): Promise<void> {
    this.calls.push(`load ${version}`);
    return super.load(chunks);
  }
}

const tooOld = { code: 'RSL_INCOMPATIBLE', message: expect.stringContaining('version 2') };

/** Returns a snapshot of a group that has executed its first slot. */
async function save(machine: () => StateMachine = () => new Version2Machine()) {
  const group = await new Group({ machine }).createGroup();
  await group.replica(1).openSession();
  const { meta } = await group.snapshotsOf(1).saveNow();
  const reader = await group.snapshotsOf(1).open(meta);
  const chunks: Uint8Array[] = [];
  for await (const chunk of streamContent(reader)) chunks.push(chunk);
  await reader.close();
  await group.close();
  return { meta, bytes: Buffer.concat(chunks) };
}

test('a replay and a restore keep the version, and refuse an older state machine', async () => {
  const { meta, bytes } = await save();
  const [snapshots, to, restoredTo] = [1, 2, 3].map(() => createTempDirectory()) as [
    string,
    string,
    string,
  ];
  const descriptor = { ...meta, membership: membershipOf('feedfacefeedface'), layout: imageLayout };
  const image = async function* (): AsyncGenerator<Uint8Array, undefined, undefined> {
    yield bytes;
  };
  await writeSnapshot({ directory: snapshots, group: 'tested', descriptor, image });
  const log = toDecidedLog(new StandaloneLog());
  await expect(replay({ log, snapshots, stateMachine: new DigestMachine() })).rejects.toMatchObject(
    tooOld,
  );
  const replayed = new Version2Machine();
  const { saved } = await replay({ log, snapshots, stateMachine: replayed, to });
  expect([replayed.calls, saved?.meta.digest]).toEqual([['load 2', 'save 2'], meta.digest]);

  const { initialState } = await restoreBackup({
    backup: to,
    to: restoredTo,
    group: 'tested',
  });
  const newLog = { ...log, membership: { ...descriptor.membership, initialState } };
  const restored = new Version2Machine();
  await replay({ log: newLog, snapshots: restoredTo, stateMachine: restored });
  expect(restored.calls).toEqual(['load 2']);
});

test('a snapshot needs its release, but a restored backup has none', async () => {
  const old = defineMachine({ state: () => ({ total: 7 }), commands: {} });
  const edited = defineMachine({ state: () => ({ total: 0 }), commands: { edited() {} } });
  const { meta, bytes } = await save(() => old.create());
  const [backup, to] = [createTempDirectory(), createTempDirectory()];
  const membership = membershipOf('feedfacefeedface');
  const descriptor = { ...meta, membership, layout: imageLayout };
  const image = async function* (): AsyncGenerator<Uint8Array, undefined, undefined> {
    yield bytes;
  };
  await writeSnapshot({ directory: backup, group: 'tested', descriptor, image });
  const log = toDecidedLog(new StandaloneLog());
  await expect(
    replay({ log, snapshots: backup, stateMachine: edited.create() }),
  ).rejects.toMatchObject({ code: 'RSL_RELEASE_MISSING' });

  const { initialState } = await restoreBackup({ backup, to, group: 'tested' });
  const stateMachine = edited.create();
  const newLog = { ...log, membership: { ...membership, initialState } };
  await replay({ log: newLog, snapshots: to, stateMachine });
  expect(stateMachine.state).toEqual({ total: 7 });
});

test('a fetched snapshot that is too new stops the replica, and stays in place', async () => {
  const { meta, bytes } = await save();
  const fixture = await new ServiceFixture(new DigestMachine()).start(new MemorySnapshotDisk());
  await fixture.request({ kind: 'copy', meta, requestId: 1 }, 'copying');
  await fixture.request({ kind: 'write', bytes }, 'written');
  await fixture.request({ kind: 'commit' }, 'copied');
  fixture.sendRequest({ kind: 'install', meta });
  await fixture.until('the replica fails', () => fixture.failures.length > 0);
  expect(fixture.failures).toMatchObject([tooOld]);
  await fixture.close();
  expect(fixture.slots).toEqual([meta.slot]);
});
