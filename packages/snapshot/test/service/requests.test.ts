import { StorageError } from '@rsl/core';
import type { Port, SnapshotMeta, SnapshotStore, StateMachine } from '@rsl/core/protocol';
import { DigestMachine, MemorySnapshotDisk, memorySnapshots } from '@rsl/core/testing';
import { describe, expect, test } from 'vitest';
import { KeyValueMachine } from '../key-value-machine.ts';
import { ServiceFixture, type ServiceFixtureOptions } from '../service-fixture.ts';

/** A replica with one snapshot, of about 30,000 bytes. */
async function source(shelf = new MemorySnapshotDisk(), options: ServiceFixtureOptions = {}) {
  const stage = await new ServiceFixture(new KeyValueMachine()).start(shelf, options);
  await stage.run(20, (i) => `${i}=${'v'.repeat(1_500)}`);
  const { meta } = await stage.service.saveNow();
  return { stage, shelf, meta };
}

const contentOf = (shelf: MemorySnapshotDisk, { slot }: SnapshotMeta): Uint8Array =>
  (shelf.snapshots.get(slot) as { bytes: Uint8Array }).bytes;

const readOf = ({ digest }: SnapshotMeta, offset: number, bytesMax: number, requestId = 1) =>
  ({ kind: 'read', digest, offset, bytesMax, requestId }) as const;

const ready = async (): Promise<ServiceFixture<KeyValueMachine>> =>
  new ServiceFixture(new KeyValueMachine()).start(new MemorySnapshotDisk());

describe('read', () => {
  test('gives the bytes that were asked for, fewer only at the end', async () => {
    const { stage, shelf, meta } = await source();
    const content = contentOf(shelf, meta);
    for (const [offset, bytesMax] of [
      [0, 10],
      [9_999, 10_000],
      [meta.bytes - 5, 100],
    ] as const) {
      const { bytes, requestId } = await stage.request(
        readOf(meta, offset, bytesMax, offset),
        'read',
      );
      expect(requestId).toBe(offset);
      expect(Buffer.compare(bytes, content.slice(offset, offset + bytesMax))).toBe(0);
    }
    await stage.close();
  });

  test('is answered in the order of the orders', async () => {
    const { stage, meta } = await source();
    for (let requestId = 1; requestId <= 9; requestId += 1) {
      stage.sendRequest(
        readOf(requestId % 3 === 0 ? { ...meta, digest: 'none' } : meta, requestId, 10, requestId),
      );
    }
    const heard = (): (number | undefined)[] =>
      stage.responses.flatMap((one) => ('requestId' in one ? [one.requestId] : []));
    await stage.until('all', () => heard().length === 9);
    expect(heard()).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9]);
    expect(
      stage.responsesOf('read-failed').map(({ requestId, code }) => [requestId, code]),
    ).toEqual([3, 6, 9].map((requestId) => [requestId, 'RSL_SNAPSHOT_GONE']));
    await stage.close();
  });

  test('what a peer reads stays readable until it is released, whatever goes', async () => {
    const { stage, meta } = await source(new MemorySnapshotDisk(), { keep: 1 });
    await stage.request(readOf(meta, 0, 10), 'read');
    await stage.run(1);
    await stage.service.saveNow();
    expect(stage.slots).toEqual([21]);
    expect((await stage.request(readOf(meta, 0, 10), 'read')).bytes.length).toBe(10);
    stage.sendRequest({ kind: 'release', digest: meta.digest });
    const { code } = await stage.request(readOf(meta, 0, 10), 'read-failed');
    expect(code).toBe('RSL_SNAPSHOT_GONE');
    await stage.close();
  });

  test('so many snapshots are open to peers at a time, and no more', async () => {
    const { stage, meta } = await source(new MemorySnapshotDisk(), { keep: 3, readersMax: 1 });
    await stage.run(1);
    const { meta: other } = await stage.service.saveNow();
    await stage.request(readOf(meta, 0, 10), 'read');
    const refused = await stage.request(readOf(other, 0, 10), 'read-failed');
    expect(refused.code).toBe('RSL_OVERLOADED');
    stage.sendRequest({ kind: 'release', digest: meta.digest });
    await stage.request(readOf(other, 0, 10), 'read');
    await stage.close();
  });

  test('one that turns out bad is condemned, and soon replaced by another', async () => {
    const { stage, shelf, meta } = await source();
    await stage.run(2);
    shelf.damage(meta.slot, 5);
    const { code } = await stage.request(readOf(meta, 0, 10), 'read-failed');
    expect(code).toBe('RSL_SNAPSHOT_CORRUPT');
    await stage.until('another', () => stage.slots[0] === 22);
    expect(stage.slots).toEqual([22]);
    expect(stage.failures).toEqual([]);
    await stage.close();
  });
});

describe('copy', () => {
  test('is told how many bytes are there, is committed, and listed', async () => {
    const { stage: from, shelf, meta } = await source();
    const to = await ready();
    expect(await to.request({ kind: 'copy', meta, requestId: 1 }, 'copying')).toMatchObject({
      bytes: 0,
    });
    const content = contentOf(shelf, meta);
    for (const end of [10_000, 20_000, meta.bytes]) {
      const bytes = content.slice(Math.max(0, end === meta.bytes ? 20_000 : end - 10_000), end);
      expect(await to.request({ kind: 'write', bytes }, 'written')).toMatchObject({ bytes: end });
    }
    expect(await to.request({ kind: 'commit' }, 'copied')).toMatchObject({ meta });
    expect(to.responsesOf('snapshots').at(-1)?.snapshots).toEqual([meta]);
    for (const stage of [from, to]) await stage.close();
  });

  test('goes on where it was left, also after a restart', async () => {
    const { stage: from, shelf, meta } = await source();
    const content = contentOf(shelf, meta);
    const target = new MemorySnapshotDisk();
    const first = await new ServiceFixture(new KeyValueMachine()).start(target);
    await first.request({ kind: 'copy', meta, requestId: 1 }, 'copying');
    await first.request({ kind: 'write', bytes: content.slice(0, 7_000) }, 'written');
    first.sendRequest({ kind: 'suspend-copy' });
    expect((await first.request({ kind: 'copy', meta, requestId: 1 }, 'copying')).bytes).toBe(
      7_000,
    );
    await first.request({ kind: 'write', bytes: content.slice(7_000, 9_000) }, 'written');
    await first.close();
    const again = await new ServiceFixture(new KeyValueMachine(), first.log).start(target);
    expect((await again.request({ kind: 'copy', meta, requestId: 1 }, 'copying')).bytes).toBe(
      9_000,
    );
    // The same once more, while it is open, changes nothing.
    expect((await again.request({ kind: 'copy', meta, requestId: 1 }, 'copying')).bytes).toBe(
      9_000,
    );
    for (const stage of [from, again]) await stage.close();
  });

  test('another one takes its place', async () => {
    const { stage: from, meta } = await source();
    const to = await ready();
    await to.request({ kind: 'copy', meta, requestId: 1 }, 'copying');
    await to.request({ kind: 'write', bytes: new Uint8Array(10) }, 'written');
    await from.run(1);
    const { meta: other } = await from.service.saveNow();
    expect((await to.request({ kind: 'copy', meta: other, requestId: 1 }, 'copying')).bytes).toBe(
      0,
    );
    await to.copyFrom(from, other);
    expect(to.slots).toEqual([21]);
    for (const stage of [from, to]) await stage.close();
  });

  test('bytes that are not those of the meta are never committed', async () => {
    const { stage: from, meta } = await source();
    const to = await ready();
    await to.request({ kind: 'copy', meta, requestId: 1 }, 'copying');
    await to.request({ kind: 'write', bytes: new Uint8Array(meta.bytes) }, 'written');
    const { code } = await to.request({ kind: 'commit' }, 'copy-failed');
    expect(code).toBe('RSL_SNAPSHOT_CORRUPT');
    expect(to.slots).toEqual([]);
    expect((await to.request({ kind: 'copy', meta, requestId: 1 }, 'copying')).bytes).toBe(0);
    for (const stage of [from, to]) await stage.close();
  });

  test('no room: it is said once, what was ordered before is dropped, and it goes on', async () => {
    const { stage: from, shelf, meta } = await source();
    const content = contentOf(shelf, meta);
    const target = new MemorySnapshotDisk();
    const to = await new ServiceFixture(new KeyValueMachine()).start(target);
    to.sendRequest({ kind: 'copy', meta, requestId: 1 });
    target.bytesFree = 10_000;
    for (const at of [0, 8_000, 16_000]) {
      to.sendRequest({ kind: 'write', bytes: content.slice(at, at + 8_000) });
    }
    to.sendRequest({ kind: 'commit' });
    const { bytes } = await to
      .request({ kind: 'copy', meta, requestId: 1 }, 'copying')
      .then(async (first) => {
        await to.until('both', () => to.responsesOf('copying').length === 2);
        return to.responsesOf('copying')[1] ?? first;
      });
    expect(bytes).toBe(8_000);
    expect(to.responsesOf('copy-failed').map(({ code }) => code)).toEqual(['RSL_STORAGE_FULL']);
    expect(to.responsesOf('written')).toHaveLength(1);
    expect(to.responsesOf('copied')).toEqual([]);
    for (const stage of [from, to]) await stage.close();
  });
});

describe('install', () => {
  async function copied(machine: StateMachine = new KeyValueMachine()) {
    const { stage: from, meta } = await source();
    const shelf = new MemorySnapshotDisk();
    const to = await new ServiceFixture(machine).start(shelf);
    await to.copyFrom(from, meta);
    await from.close();
    return { from, to, shelf, meta };
  }

  test('the state is that of the slot, with the membership of the slot after it (R8)', async () => {
    const { from, to, meta } = await copied();
    const answer = await to.request({ kind: 'install', meta }, 'installed');
    expect(answer).toEqual({ kind: 'installed', slot: 20, membership: meta.membership });
    expect((to.machine as KeyValueMachine).entries).toEqual(from.machine.entries);
    to.log.truncate(21);
    to.execute('next=1');
    expect((await to.service.saveNow()).meta.slot).toBe(21);
    await to.close();
  });

  test('what cannot be read is condemned, and the state is as it was', async () => {
    const { to, shelf, meta } = await copied();
    to.execute('own=1');
    shelf.damage(meta.slot, 3);
    const { code } = await to.request({ kind: 'install', meta }, 'install-failed');
    expect(code).toBe('RSL_SNAPSHOT_CORRUPT');
    expect((to.machine as KeyValueMachine).entries).toEqual(['own=1']);
    expect([to.slots, to.failures]).toEqual([[], []]);
    const gone = await to.request({ kind: 'install', meta }, 'install-failed');
    expect(gone.code).toBe('RSL_SNAPSHOT_GONE');
    expect((await to.service.saveNow()).meta.slot).toBe(1);
    await to.close();
  });

  test('a medium that cannot be read for a while costs no snapshot', async () => {
    // It may be the only one behind which the log goes on: older ones went when it came.
    const { to, shelf, meta } = await copied();
    shelf.readFailure = new StorageError('RSL_STORAGE_FAILED', 'not now');
    const { code } = await to.request({ kind: 'install', meta }, 'install-failed');
    expect(code).toBe('RSL_STORAGE_FAILED');
    expect([to.slots, to.failures]).toEqual([[20], []]);
    shelf.readFailure = undefined;
    await to.request({ kind: 'install', meta }, 'installed');
    await to.close();
  });

  test('half an install is none: whoever fails to load stops the replica', async () => {
    const machine = new DigestMachine();
    const { to, meta } = await copied(machine);
    to.sendRequest({ kind: 'install', meta });
    await to.until('failed', () => to.failures.length > 0);
    expect(to.failures).toMatchObject([{ code: 'RSL_LOAD_FAILED' }]);
    expect(to.responsesOf('installed')).toEqual([]);
    expect(to.responsesOf('install-failed')).toEqual([]);
    await to.close();
  });

  test('a save that is under way is given up for it; who waits gets a later one', async () => {
    const { to, meta } = await copied();
    to.execute('own=1');
    const saved = to.service.saveNow();
    await to.request({ kind: 'install', meta }, 'installed');
    expect((await saved).meta.slot).toBe(20);
    await to.close();
  });
});

describe('close', () => {
  test('whoever waits for a save is told, and nothing is answered any more', async () => {
    const stage = await ready();
    const saved = stage.service.saveNow();
    const heard = expect(saved).rejects.toMatchObject({ code: 'RSL_CLOSED' });
    await stage.close();
    await heard;
    const answers = stage.responses.length;
    stage.sendRequest({ kind: 'commit' });
    stage.sendRequest(readOf({ digest: 'x' } as SnapshotMeta, 0, 1));
    await stage.close();
    expect(stage.responses.length).toBe(answers);
    await expect(stage.service.saveNow()).rejects.toMatchObject({ code: 'RSL_CLOSED' });
  });

  test('what is being saved leaves nothing, what is being copied rests', async () => {
    const { stage: from, meta } = await source();
    const shelf = new MemorySnapshotDisk();
    const to = await new ServiceFixture(new KeyValueMachine()).start(shelf);
    await to.request({ kind: 'copy', meta, requestId: 1 }, 'copying');
    await to.request({ kind: 'write', bytes: new Uint8Array(100) }, 'written');
    to.execute('a=1');
    const saved = to.service.saveNow();
    const heard = expect(saved).rejects.toMatchObject({ code: 'RSL_CLOSED' });
    await to.close();
    await heard;
    expect([...shelf.snapshots.keys()]).toEqual([]);
    expect(shelf.partialCopy?.bytes.length).toBe(100);
    await from.close();
  });
});

/** A store on which the next discard and condemn fail. */
function stubborn(shelf: MemorySnapshotDisk): Port<SnapshotStore> {
  return {
    open: async (context) => {
      const store = await memorySnapshots(shelf).open(context);
      const fail = async (): Promise<void> => {
        throw new Error('this medium is read-only now');
      };
      return Object.assign(store, { discard: fail, quarantine: fail });
    },
  };
}

test('a medium that removes nothing is warned of, and stops nothing', async () => {
  const shelf = new MemorySnapshotDisk();
  const options = { keep: 1, store: stubborn(shelf) };
  const stage = await new ServiceFixture(new DigestMachine()).start(shelf, options);
  for (let i = 0; i < 3; i += 1) {
    stage.execute(`${i}`);
    await stage.service.saveNow();
  }
  expect(stage.slots).toEqual([3, 2, 1]);
  shelf.damage(3, 1);
  const meta = stage.service.snapshots[0] as SnapshotMeta;
  await stage.request(readOf(meta, 0, 1), 'read-failed');
  await stage.until('warned', () => stage.warnings.length >= 3);
  expect(stage.failures).toEqual([]);
  await stage.close();
});

test('what governs the slot behind a stop is waited for (R8)', async () => {
  const { stopValue, nextMembership } = afterStop();
  const stage = await new ServiceFixture(new DigestMachine()).start(new MemorySnapshotDisk());
  stage.execute('a');
  stage.standalone.executeValue(stopValue);
  const saved = stage.service.saveNow();
  await stage.run(0);
  expect(stage.slots).toEqual([]);
  stage.setMembership(nextMembership);
  expect((await saved).meta).toMatchObject({ slot: 2, membership: nextMembership });
  await stage.close();
});

function afterStop() {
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

test('a state machine that cannot be saved is warned of, and saved later', async () => {
  let isBroken = true;
  const machine = new DigestMachine();
  const save = machine.save.bind(machine);
  machine.save = () => {
    if (isBroken) throw new Error('not now');
    return save();
  };
  const stage = await new ServiceFixture(machine).start(new MemorySnapshotDisk(), {
    everySlots: 5,
    saveRetryMs: 10,
  });
  await stage.run(6);
  expect(stage.progress.map(({ kind }) => kind)).toEqual(['save-failed']);
  isBroken = false;
  stage.clock.ms += 10;
  await stage.run(1);
  await stage.until('saved', () => stage.slots[0] === 7);
  await stage.close();
});

test('a listener that throws changes nothing', async () => {
  const onProgress = (): void => {
    throw new Error('of the listener');
  };
  const stage = await new ServiceFixture(new DigestMachine()).start(new MemorySnapshotDisk(), {
    onProgress,
  });
  stage.execute('a');
  expect((await stage.service.saveNow()).meta.slot).toBe(1);
  expect(stage.warnings.length).toBeGreaterThan(0);
  await stage.close();
});
