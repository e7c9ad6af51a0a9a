/** Tests how `SnapshotService` handles the engine side's requests, and how it closes. */
import { type Factory, RslError, type StateMachine } from '@rsl/core';
import type { SnapshotMeta, SnapshotStore } from '@rsl/core/protocol';
import { DigestMachine, MemorySnapshotDisk, memorySnapshots } from '@rsl/testing';
import { describe, expect, test } from 'vitest';
import { KeyValueMachine } from '../key-value-machine.ts';
import { ServiceFixture, type ServiceFixtureOptions } from '../service-fixture.ts';

/** Starts a replica with one snapshot of about 30,000 bytes. */
async function startWithSnapshot(
  disk = new MemorySnapshotDisk(),
  options: ServiceFixtureOptions = {},
) {
  const fixture = await new ServiceFixture(new KeyValueMachine()).start(disk, options);
  await fixture.run(20, (i) => `${i}=${'v'.repeat(1_500)}`);
  const { meta } = await fixture.service.saveNow();
  return { fixture, disk, meta };
}

const contentOf = (disk: MemorySnapshotDisk, { slot }: SnapshotMeta): Uint8Array =>
  (disk.snapshots.get(slot) as { bytes: Uint8Array }).bytes;

const readRequest = ({ digest }: SnapshotMeta, offset: number, bytesMax: number, requestId = 1) =>
  ({ kind: 'read', digest, offset, bytesMax, requestId }) as const;

const startEmpty = async (): Promise<ServiceFixture<KeyValueMachine>> =>
  new ServiceFixture(new KeyValueMachine()).start(new MemorySnapshotDisk());

describe('read', () => {
  test('returns the requested bytes, or fewer at the end of the snapshot', async () => {
    const { fixture, disk, meta } = await startWithSnapshot();
    const content = contentOf(disk, meta);
    for (const [offset, bytesMax] of [
      [0, 10],
      [9_999, 10_000],
      [meta.bytes - 5, 100],
    ] as const) {
      const { bytes, requestId } = await fixture.request(
        readRequest(meta, offset, bytesMax, offset),
        'read',
      );
      expect(requestId).toBe(offset);
      expect(Buffer.compare(bytes, content.slice(offset, offset + bytesMax))).toBe(0);
    }
    await fixture.close();
  });

  test('responds in request order', async () => {
    const { fixture, meta } = await startWithSnapshot();
    for (let requestId = 1; requestId <= 9; requestId += 1) {
      fixture.sendRequest(
        readRequest(
          requestId % 3 === 0 ? { ...meta, digest: 'none' } : meta,
          requestId,
          10,
          requestId,
        ),
      );
    }
    const answeredIds = (): (number | undefined)[] =>
      fixture.responses.flatMap((response) =>
        'requestId' in response ? [response.requestId] : [],
      );
    await fixture.until('all responses', () => answeredIds().length === 9);
    expect(answeredIds()).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9]);
    expect(
      fixture.responsesOf('read-failed').map(({ requestId, code }) => [requestId, code]),
    ).toEqual([3, 6, 9].map((requestId) => [requestId, 'RSL_SNAPSHOT_GONE']));
    await fixture.close();
  });

  test('a discarded snapshot stays readable until it is released', async () => {
    const { fixture, meta } = await startWithSnapshot(new MemorySnapshotDisk(), { keep: 1 });
    await fixture.request(readRequest(meta, 0, 10), 'read');
    await fixture.run(1);
    await fixture.service.saveNow();
    expect(fixture.slots).toEqual([21]);
    expect((await fixture.request(readRequest(meta, 0, 10), 'read')).bytes.length).toBe(10);
    fixture.sendRequest({ kind: 'release', digest: meta.digest });
    const { code } = await fixture.request(readRequest(meta, 0, 10), 'read-failed');
    expect(code).toBe('RSL_SNAPSHOT_GONE');
    await fixture.close();
  });

  test('opens at most readersMax snapshots at a time', async () => {
    const { fixture, meta } = await startWithSnapshot(new MemorySnapshotDisk(), {
      keep: 3,
      readersMax: 1,
    });
    await fixture.run(1);
    const { meta: other } = await fixture.service.saveNow();
    await fixture.request(readRequest(meta, 0, 10), 'read');
    const refused = await fixture.request(readRequest(other, 0, 10), 'read-failed');
    expect(refused.code).toBe('RSL_OVERLOADED');
    fixture.sendRequest({ kind: 'release', digest: meta.digest });
    await fixture.request(readRequest(other, 0, 10), 'read');
    await fixture.close();
  });

  test('quarantines a corrupt snapshot, and saves a replacement', async () => {
    const { fixture, disk, meta } = await startWithSnapshot();
    await fixture.run(2);
    disk.damage(meta.slot, 5);
    const { code } = await fixture.request(readRequest(meta, 0, 10), 'read-failed');
    expect(code).toBe('RSL_SNAPSHOT_CORRUPT');
    await fixture.until('a replacement is saved', () => fixture.slots[0] === 22);
    expect(fixture.slots).toEqual([22]);
    expect(fixture.failures).toEqual([]);
    await fixture.close();
  });
});

describe('copy', () => {
  test('reports the bytes written, then commits and lists the snapshot', async () => {
    const { fixture: source, disk, meta } = await startWithSnapshot();
    const receiver = await startEmpty();
    expect(await receiver.request({ kind: 'copy', meta, requestId: 1 }, 'copying')).toMatchObject({
      bytes: 0,
    });
    const content = contentOf(disk, meta);
    for (const end of [10_000, 20_000, meta.bytes]) {
      const bytes = content.slice(Math.max(0, end === meta.bytes ? 20_000 : end - 10_000), end);
      expect(await receiver.request({ kind: 'write', bytes }, 'written')).toMatchObject({
        bytes: end,
      });
    }
    expect(await receiver.request({ kind: 'commit' }, 'copied')).toMatchObject({ meta });
    expect(receiver.responsesOf('snapshots').at(-1)?.snapshots).toEqual([meta]);
    for (const fixture of [source, receiver]) await fixture.close();
  });

  test('resumes after a suspend and after a restart', async () => {
    const { fixture: source, disk, meta } = await startWithSnapshot();
    const content = contentOf(disk, meta);
    const receiverDisk = new MemorySnapshotDisk();
    const first = await new ServiceFixture(new KeyValueMachine()).start(receiverDisk);
    await first.request({ kind: 'copy', meta, requestId: 1 }, 'copying');
    await first.request({ kind: 'write', bytes: content.slice(0, 7_000) }, 'written');
    first.sendRequest({ kind: 'suspend-copy' });
    expect((await first.request({ kind: 'copy', meta, requestId: 1 }, 'copying')).bytes).toBe(
      7_000,
    );
    await first.request({ kind: 'write', bytes: content.slice(7_000, 9_000) }, 'written');
    await first.close();
    const restarted = await new ServiceFixture(new KeyValueMachine(), first.log).start(
      receiverDisk,
    );
    expect((await restarted.request({ kind: 'copy', meta, requestId: 1 }, 'copying')).bytes).toBe(
      9_000,
    );
    // Repeating the request for an open copy changes nothing.
    expect((await restarted.request({ kind: 'copy', meta, requestId: 1 }, 'copying')).bytes).toBe(
      9_000,
    );
    for (const fixture of [source, restarted]) await fixture.close();
  });

  test('a copy of another snapshot replaces the current one', async () => {
    const { fixture: source, meta } = await startWithSnapshot();
    const receiver = await startEmpty();
    await receiver.request({ kind: 'copy', meta, requestId: 1 }, 'copying');
    await receiver.request({ kind: 'write', bytes: new Uint8Array(10) }, 'written');
    await source.run(1);
    const { meta: other } = await source.service.saveNow();
    expect(
      (await receiver.request({ kind: 'copy', meta: other, requestId: 1 }, 'copying')).bytes,
    ).toBe(0);
    await receiver.copyFrom(source, other);
    expect(receiver.slots).toEqual([21]);
    for (const fixture of [source, receiver]) await fixture.close();
  });

  test('never commits content that does not match the digest', async () => {
    const { fixture: source, meta } = await startWithSnapshot();
    const receiver = await startEmpty();
    await receiver.request({ kind: 'copy', meta, requestId: 1 }, 'copying');
    await receiver.request({ kind: 'write', bytes: new Uint8Array(meta.bytes) }, 'written');
    const { code } = await receiver.request({ kind: 'commit' }, 'copy-failed');
    expect(code).toBe('RSL_SNAPSHOT_CORRUPT');
    expect(receiver.slots).toEqual([]);
    expect((await receiver.request({ kind: 'copy', meta, requestId: 1 }, 'copying')).bytes).toBe(0);
    for (const fixture of [source, receiver]) await fixture.close();
  });

  test('reports a full disk once, drops the queued writes, and can resume', async () => {
    const { fixture: source, disk, meta } = await startWithSnapshot();
    const content = contentOf(disk, meta);
    const receiverDisk = new MemorySnapshotDisk();
    const receiver = await new ServiceFixture(new KeyValueMachine()).start(receiverDisk);
    receiver.sendRequest({ kind: 'copy', meta, requestId: 1 });
    receiverDisk.bytesFree = 10_000;
    for (const offset of [0, 8_000, 16_000]) {
      receiver.sendRequest({ kind: 'write', bytes: content.slice(offset, offset + 8_000) });
    }
    receiver.sendRequest({ kind: 'commit' });
    const { bytes } = await receiver
      .request({ kind: 'copy', meta, requestId: 1 }, 'copying')
      .then(async (first) => {
        await receiver.until('both responses', () => receiver.responsesOf('copying').length === 2);
        return receiver.responsesOf('copying')[1] ?? first;
      });
    expect(bytes).toBe(8_000);
    expect(receiver.responsesOf('copy-failed').map(({ code }) => code)).toEqual([
      'RSL_STORAGE_FULL',
    ]);
    expect(receiver.responsesOf('written')).toHaveLength(1);
    expect(receiver.responsesOf('copied')).toEqual([]);
    for (const fixture of [source, receiver]) await fixture.close();
  });
});

describe('install', () => {
  async function copySnapshot(
    machine: StateMachine = new KeyValueMachine(),
    storeOf: (disk: MemorySnapshotDisk) => Factory<SnapshotStore> = memorySnapshots,
  ) {
    const { fixture: source, meta } = await startWithSnapshot();
    const disk = new MemorySnapshotDisk();
    const receiver = await new ServiceFixture(machine).start(disk, { store: storeOf(disk) });
    await receiver.copyFrom(source, meta);
    await source.close();
    return { source, receiver, disk, meta };
  }

  test('loads the state of the slot, and reports the next slot’s membership (R8)', async () => {
    const { source, receiver, meta } = await copySnapshot();
    const response = await receiver.request({ kind: 'install', meta }, 'installed');
    expect(response).toEqual({ kind: 'installed', slot: 20, membership: meta.membership });
    expect((receiver.machine as KeyValueMachine).entries).toEqual(source.machine.entries);
    receiver.log.truncate(21);
    receiver.execute('next=1');
    expect((await receiver.service.saveNow()).meta.slot).toBe(21);
    await receiver.close();
  });

  test('quarantines a corrupt snapshot, and leaves the state unchanged', async () => {
    const { receiver, disk, meta } = await copySnapshot();
    receiver.execute('own=1');
    disk.damage(meta.slot, 3);
    const { code } = await receiver.request({ kind: 'install', meta }, 'install-failed');
    expect(code).toBe('RSL_SNAPSHOT_CORRUPT');
    expect((receiver.machine as KeyValueMachine).entries).toEqual(['own=1']);
    expect([receiver.slots, receiver.failures]).toEqual([[], []]);
    const gone = await receiver.request({ kind: 'install', meta }, 'install-failed');
    expect(gone.code).toBe('RSL_SNAPSHOT_GONE');
    expect((await receiver.service.saveNow()).meta.slot).toBe(1);
    await receiver.close();
  });

  test('does not quarantine a snapshot after a transient read error', async () => {
    // It may be the only snapshot that reaches the log, since adding it discarded older ones.
    const { receiver, disk, meta } = await copySnapshot();
    disk.readFailure = new RslError('RSL_STORAGE_FAILED', 'transient failure');
    const { code } = await receiver.request({ kind: 'install', meta }, 'install-failed');
    expect(code).toBe('RSL_STORAGE_FAILED');
    expect([receiver.slots, receiver.failures]).toEqual([[20], []]);
    disk.readFailure = undefined;
    await receiver.request({ kind: 'install', meta }, 'installed');
    await receiver.close();
  });

  test('stops the replica if the state machine fails to load the snapshot', async () => {
    const machine = new DigestMachine();
    const { receiver, meta } = await copySnapshot(machine);
    receiver.sendRequest({ kind: 'install', meta });
    await receiver.until('failed', () => receiver.failures.length > 0);
    expect(receiver.failures).toMatchObject([{ code: 'RSL_LOAD_FAILED' }]);
    expect(receiver.responsesOf('installed')).toEqual([]);
    expect(receiver.responsesOf('install-failed')).toEqual([]);
    await receiver.close();
  });

  test('stops the replica after a failed load even if the snapshot fails to close', async () => {
    // The error of the close alone would let the replica go on, with a partly loaded state.
    const { receiver, meta } = await copySnapshot(new DigestMachine(), unclosableStore);
    receiver.sendRequest({ kind: 'install', meta });
    const responses = () => receiver.responsesOf('install-failed');
    await receiver.until('failed', () => receiver.failures.length + responses().length > 0);
    expect(responses()).toEqual([]);
    expect(receiver.failures).toMatchObject([{ code: 'RSL_LOAD_FAILED' }]);
    await receiver.close();
  });

  test('reports a loaded snapshot as installed even if it fails to close', async () => {
    const { receiver, meta } = await copySnapshot(new KeyValueMachine(), unclosableStore);
    await receiver.request({ kind: 'install', meta }, 'installed');
    expect(receiver.warnings).toContain('failed to close a snapshot');
    await receiver.close();
  });

  test('aborts a running save, whose caller then gets the installed snapshot', async () => {
    const { receiver, meta } = await copySnapshot();
    receiver.execute('own=1');
    const saved = receiver.service.saveNow();
    await receiver.request({ kind: 'install', meta }, 'installed');
    expect((await saved).meta.slot).toBe(20);
    await receiver.close();
  });
});

describe('close', () => {
  test('rejects pending saveNow calls, and responds to no further requests', async () => {
    const fixture = await startEmpty();
    const saved = fixture.service.saveNow();
    const rejection = expect(saved).rejects.toMatchObject({ code: 'RSL_CLOSED' });
    await fixture.close();
    await rejection;
    const responseCount = fixture.responses.length;
    fixture.sendRequest({ kind: 'commit' });
    fixture.sendRequest(readRequest({ digest: 'x' } as SnapshotMeta, 0, 1));
    await fixture.close();
    expect(fixture.responses.length).toBe(responseCount);
    await expect(fixture.service.saveNow()).rejects.toMatchObject({ code: 'RSL_CLOSED' });
  });

  test('deletes an unfinished save, and retains a partial copy', async () => {
    const { fixture: source, meta } = await startWithSnapshot();
    const disk = new MemorySnapshotDisk();
    const receiver = await new ServiceFixture(new KeyValueMachine()).start(disk);
    await receiver.request({ kind: 'copy', meta, requestId: 1 }, 'copying');
    await receiver.request({ kind: 'write', bytes: new Uint8Array(100) }, 'written');
    receiver.execute('a=1');
    const saved = receiver.service.saveNow();
    const rejection = expect(saved).rejects.toMatchObject({ code: 'RSL_CLOSED' });
    await receiver.close();
    await rejection;
    expect([...disk.snapshots.keys()]).toEqual([]);
    expect(disk.partialCopy?.bytes.length).toBe(100);
    await source.close();
  });
});

/** A store whose `discardBefore` and `quarantine` always fail. */
function undeletableStore(disk: MemorySnapshotDisk): Factory<SnapshotStore> {
  return {
    open: async (context) => {
      const store = await memorySnapshots(disk).open(context);
      const fail = async (): Promise<void> => {
        throw new Error('the disk is read-only');
      };
      return Object.assign(store, { discardBefore: fail, quarantine: fail });
    },
  };
}

test('a failure to delete snapshots is logged, and does not stop the replica', async () => {
  const disk = new MemorySnapshotDisk();
  const options = { keep: 1, store: undeletableStore(disk) };
  const fixture = await new ServiceFixture(new DigestMachine()).start(disk, options);
  for (let i = 0; i < 3; i += 1) {
    fixture.execute(`${i}`);
    await fixture.service.saveNow();
  }
  expect(fixture.slots).toEqual([3, 2, 1]);
  disk.damage(3, 1);
  const meta = fixture.service.snapshots[0] as SnapshotMeta;
  await fixture.request(readRequest(meta, 0, 1), 'read-failed');
  await fixture.until('warned', () => fixture.warnings.length >= 3);
  expect(fixture.failures).toEqual([]);
  await fixture.close();
});

test('a save at a stop waits for the membership of the next slot (R8)', async () => {
  const { stopValue, nextMembership } = createStop();
  const fixture = await new ServiceFixture(new DigestMachine()).start(new MemorySnapshotDisk());
  fixture.execute('a');
  fixture.standalone.executeValue(stopValue);
  const saved = fixture.service.saveNow();
  await fixture.run(0);
  expect(fixture.slots).toEqual([]);
  fixture.setMembership(nextMembership);
  expect((await saved).meta).toMatchObject({ slot: 2, membership: nextMembership });
  await fixture.close();
});

function createStop() {
  const bytes = Uint8Array.of(2);
  const stopValue = { bytes, checksum: 0x3c0c8ea1 };
  const nextMembership = {
    group: 'feedfacefeedface',
    number: 2,
    firstSlot: 3,
    members: [],
    previous: [],
  };
  return { stopValue, nextMembership };
}

test('reports an exception from the state machine’s save, and retries later', async () => {
  let isBroken = true;
  const machine = new DigestMachine();
  const save = machine.save.bind(machine);
  machine.save = () => {
    if (isBroken) throw new Error('transient failure');
    return save();
  };
  const fixture = await new ServiceFixture(machine).start(new MemorySnapshotDisk(), {
    everySlots: 5,
    saveRetryMs: 10,
  });
  await fixture.run(6);
  expect(fixture.progress.map(({ kind }) => kind)).toEqual(['save-failed']);
  isBroken = false;
  fixture.clock.ms += 10;
  await fixture.run(1);
  await fixture.until('saved', () => fixture.slots[0] === 7);
  await fixture.close();
});

test('a progress listener that throws does not affect the save', async () => {
  const onProgress = (): void => {
    throw new Error('listener failure');
  };
  const fixture = await new ServiceFixture(new DigestMachine()).start(new MemorySnapshotDisk(), {
    onProgress,
  });
  fixture.execute('a');
  expect((await fixture.service.saveNow()).meta.slot).toBe(1);
  expect(fixture.warnings.length).toBeGreaterThan(0);
  await fixture.close();
});

/** Returns a store whose readers fail to close. */
function unclosableStore(disk: MemorySnapshotDisk): Factory<SnapshotStore> {
  const close = () => Promise.reject(new RslError('RSL_STORAGE_FAILED', 'close EIO'));
  return {
    async open(context) {
      const store = await memorySnapshots(disk).open(context);
      const open = store.open.bind(store);
      store.open = async (meta) => Object.assign(await open(meta), { close });
      return store;
    },
  };
}
