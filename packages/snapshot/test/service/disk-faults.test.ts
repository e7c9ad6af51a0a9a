/** Tests how `SnapshotService` handles corrupt snapshots, read errors and a full disk. */
import { type Factory, RslError, type StateMachine } from '@rsl/core';
import type { SnapshotMeta, SnapshotStore } from '@rsl/core/protocol';
import { DigestMachine, MemorySnapshotDisk, memorySnapshots } from '@rsl/testing';
import { describe, expect, test } from 'vitest';
import { KeyValueMachine } from '../key-value-machine.ts';
import { ServiceFixture } from '../service-fixture.ts';
import { FakeFileSystem } from '../fake-file-system.ts';
import { openStore } from '../store-fixture.ts';

const newestSnapshot = (fixture: ServiceFixture<StateMachine>): SnapshotMeta =>
  fixture.service.snapshots[0] as SnapshotMeta;

describe('disk faults', () => {
  /** Saves snapshots of slots 10 and 20, and retains the whole log. */
  async function saveTwoSnapshots() {
    const disk = new MemorySnapshotDisk();
    const fixture = await new ServiceFixture(new DigestMachine()).start(disk, { everySlots: 10 });
    await fixture.run(25);
    await fixture.until('saved', () => fixture.slots.length === 2);
    await fixture.close();
    return { disk, log: fixture.log, digest: fixture.machine.digest };
  }

  test('falls back to an older snapshot if the newest fails verification', async () => {
    for (const bit of [0, 77, 300]) {
      const { disk, log, digest } = await saveTwoSnapshots();
      disk.damage(20, bit);
      const fixture = await new ServiceFixture(new DigestMachine(), log.copy()).start(disk);
      expect(fixture.slots).toEqual([10]);
      expect(fixture.machine.digest).toBe(digest);
      expect(fixture.progress.map(({ kind }) => kind)).toEqual([
        'quarantined',
        'loading',
        'loaded',
      ]);
      await fixture.close();
    }
  });

  test('never reports a snapshot that is corrupt at startup to the engine side', async () => {
    const { disk, log } = await saveTwoSnapshots();
    disk.damage(20, 9);
    const fixture = await new ServiceFixture(new DigestMachine(), log).start(disk);
    const reported = fixture.responses.flatMap((response) =>
      response.kind === 'snapshots' ? [response.snapshots.map(({ slot }) => slot)] : [],
    );
    expect(reported).toEqual([[10]]);
    await fixture.close();
  });

  test('reports only the intact snapshot if the two newer ones are corrupt', async () => {
    const disk = new MemorySnapshotDisk();
    const options = { everySlots: 10, keep: 3 };
    const first = await new ServiceFixture(new DigestMachine()).start(disk, options);
    await first.run(35);
    await first.until('saved', () => first.slots.length === 3);
    await first.close();
    for (const slot of [20, 30]) disk.damage(slot, 9);
    const fixture = await new ServiceFixture(new DigestMachine(), first.log).start(disk, {
      keep: 3,
    });
    const reported = fixture.responses.flatMap((response) =>
      response.kind === 'snapshots' ? response.snapshots.map(({ slot }) => slot) : [],
    );
    expect(Math.max(...reported)).toBe(10);
    await fixture.close();
  });

  test('loads an older snapshot after a bit flip anywhere in the newest file', async () => {
    const fileSystem = new FakeFileSystem();
    const storeOn = (files: FakeFileSystem) => ({
      open: () => openStore(files, '/data', { chunkBytes: 512 }),
    });
    const options = { everySlots: 10, store: storeOn(fileSystem) };
    const first = await new ServiceFixture(new KeyValueMachine()).start(
      new MemorySnapshotDisk(),
      options,
    );
    await first.run(25, (i) => `${i}=${'v'.repeat(100)}`);
    await first.until('saved', () => first.slots.length === 2);
    await first.close();
    const file = '/data/0000000000000020.snapshot';
    const { length } = fileSystem.bytesOf(file);
    for (let offset = 0; offset < length; offset += 37) {
      const damaged = fileSystem.clone();
      damaged.flipBit(file, offset);
      const restarted = new ServiceFixture(new KeyValueMachine(), first.log.copy());
      await restarted.start(new MemorySnapshotDisk(), { store: storeOn(damaged) });
      expect(restarted.slots, `byte ${offset}`).toEqual([10]);
      expect(restarted.machine.entries).toEqual(first.machine.entries);
      await restarted.close();
    }
  });

  test('replays a complete log if all snapshots are corrupt', async () => {
    const { disk, log, digest } = await saveTwoSnapshots();
    for (const slot of [10, 20]) disk.damage(slot, 9);
    const fixture = await new ServiceFixture(new DigestMachine(), log).start(disk);
    expect(fixture.slots).toEqual([]);
    expect(fixture.machine.digest).toBe(digest);
    await fixture.close();
  });

  test('awaits a peer’s snapshot if all are corrupt and the log is truncated', async () => {
    const { disk, log } = await saveTwoSnapshots();
    const source = await new ServiceFixture(new DigestMachine()).start(new MemorySnapshotDisk());
    for (let slot = 1; slot <= 15; slot += 1) source.execute(`${slot % 50}=${slot}`);
    const { meta } = await source.service.saveNow();
    log.truncate(11);
    for (const slot of [10, 20]) disk.damage(slot, 9);
    const fixture = await new ServiceFixture(new DigestMachine(), log).start(disk);
    expect(fixture.startResult).toBe('awaiting-snapshot');
    expect(fixture.progress.at(-1)).toMatchObject({
      kind: 'awaiting-snapshot',
      neededSlot: 10,
      error: { code: 'RSL_SNAPSHOT_CORRUPT' },
    });
    expect([fixture.machine.slot, fixture.standalone.state.canSave]).toEqual([0, false]);
    await fixture.copyFrom(source, meta);
    await fixture.request({ kind: 'install', meta }, 'installed');
    expect([fixture.machine.slot, fixture.machine.digest]).toEqual([15, source.machine.digest]);
    for (const instance of [source, fixture]) await instance.close();
  });

  test('awaits a peer’s snapshot if no local one reaches the start of the log', async () => {
    const { disk, log } = await saveTwoSnapshots();
    log.truncate(22);
    for (const candidate of [disk, new MemorySnapshotDisk()]) {
      const fixture = await new ServiceFixture(new DigestMachine(), log.copy()).start(candidate);
      expect(fixture.startResult).toBe('awaiting-snapshot');
      const error = { code: 'RSL_LOG_TRUNCATED' };
      expect(fixture.progress.at(-1)).toMatchObject({
        kind: 'awaiting-snapshot',
        neededSlot: 21,
        error,
      });
      await fixture.close();
    }
  });

  test('fails to start without a snapshot if there is no group to fetch one from', async () => {
    const { log } = await saveTwoSnapshots();
    log.truncate(22);
    const group = undefined;
    const start = new ServiceFixture(new DigestMachine(), log).start(new MemorySnapshotDisk(), {
      group,
    });
    await expect(start).rejects.toMatchObject({ code: 'RSL_LOG_TRUNCATED' });
  });

  test('fails to start on a read error, and does not quarantine the snapshots', async () => {
    const { disk, log } = await saveTwoSnapshots();
    log.truncate(11);
    const inner = memorySnapshots(disk);
    const store: Factory<SnapshotStore> = {
      open: async (context) => {
        const opened = await inner.open(context);
        const open = async () => {
          throw new RslError('RSL_STORAGE_FAILED', 'simulated read error');
        };
        return Object.assign(opened, { open });
      },
    };
    const start = new ServiceFixture(new DigestMachine(), log).start(disk, { store });
    await expect(start).rejects.toMatchObject({ code: 'RSL_STORAGE_FAILED' });
    expect(disk.snapshots.size).toBe(2);
  });

  test('verifies a local snapshot before installing it while awaiting a snapshot', async () => {
    const { disk, log } = await saveTwoSnapshots();
    log.truncate(22);
    let verifyCount = 0;
    const inner = memorySnapshots(disk);
    const store: Factory<SnapshotStore> = {
      open: async (context) => {
        const opened = await inner.open(context);
        const open = opened.open.bind(opened);
        const verify = async () => void (verifyCount += 1);
        return Object.assign(opened, {
          open: async (meta: SnapshotMeta) => Object.assign(await open(meta), { verify }),
        });
      },
    };
    const fixture = await new ServiceFixture(new DigestMachine(), log).start(disk, { store });
    await fixture.request({ kind: 'install', meta: newestSnapshot(fixture) }, 'installed');
    expect([verifyCount, fixture.machine.slot]).toEqual([1, 20]);
    await fixture.close();
  });

  test('logs a warning and reports progress when there is no source', async () => {
    const fixture = await new ServiceFixture(new DigestMachine()).start(new MemorySnapshotDisk());
    fixture.sendRequest({ kind: 'no-source', neededSlot: 7 });
    expect(fixture.progress).toEqual([{ kind: 'no-source', neededSlot: 7 }]);
    expect(fixture.warnings).toHaveLength(1);
    await fixture.close();
  });

  test('rejects snapshots if the log belongs to another group or to none', async () => {
    for (const group of ['0123456789abcdef', undefined]) {
      const { disk, log } = await saveTwoSnapshots();
      const machine = new DigestMachine();
      const start = new ServiceFixture(machine, log).start(disk, { group });
      await expect(start).rejects.toMatchObject({ code: 'RSL_WRONG_STORE' });
      expect(machine.slot).toBe(0);
      expect([...disk.snapshots.keys()]).toEqual([10, 20]);
    }
  });

  test('a full disk leaves the newest snapshot and the log, and the save is retried', async () => {
    const { disk, log, digest } = await saveTwoSnapshots();
    const fixture = await new ServiceFixture(new DigestMachine(), log).start(disk, {
      everySlots: 10,
      saveRetryMs: 500,
    });
    expect(fixture.machine.digest).toBe(digest);
    disk.bytesFree = 3;
    await fixture.run(8);
    // The older snapshot is deleted, and the save is retried at once.
    const failed = () => fixture.progress.filter(({ kind }) => kind === 'save-failed');
    await fixture.until('retried', () => failed().length === 2);
    expect(fixture.slots).toEqual([20]);
    expect(fixture.log.firstSlot).toBe(1);
    expect(failed()[0]).toMatchObject({ slot: 30, error: { code: 'RSL_STORAGE_FULL' } });
    disk.bytesFree = Infinity;
    fixture.clock.ms += 499;
    await fixture.run(1);
    expect(fixture.slots).toEqual([20]);
    fixture.clock.ms += 1;
    await fixture.run(1);
    expect(fixture.progress).toContainEqual({ kind: 'saving', slot: 35, bytes: 0 });
    await fixture.until('saved', () => fixture.slots[0] === 35);
    expect(fixture.slots).toEqual([35, 20]);
    expect(fixture.failures).toEqual([]);
    await fixture.close();
  });

  test('saveNow rejects with RSL_STORAGE_FULL if the disk is full', async () => {
    const disk = new MemorySnapshotDisk();
    const fixture = await new ServiceFixture(new DigestMachine()).start(disk);
    fixture.execute('a');
    disk.bytesFree = 3;
    await expect(fixture.service.saveNow()).rejects.toMatchObject({ code: 'RSL_STORAGE_FULL' });
    expect(disk.snapshots.size).toBe(0);
    disk.bytesFree = Infinity;
    expect((await fixture.service.saveNow()).meta).toEqual(newestSnapshot(fixture));
    await fixture.close();
  });
});
