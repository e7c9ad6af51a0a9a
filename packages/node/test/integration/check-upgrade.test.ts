/** Tests `checkUpgrade`, and that the initial state of a new group keeps its manifest. */
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { withInternalOptions } from '@rsl/core/internal';
import { expect, test } from 'vitest';
import { checkUpgrade, createSnapshot, restoreBackup, rewriteSnapshot } from '../../src/index.ts';
import { patiently } from '../test-group.ts';
import { digestsOf } from '../upgrades/file-hosts.ts';
import {
  adding,
  type Edit,
  migrate,
  releaseWith,
  type Shop,
  state,
  withAdd,
} from '../upgrades/releases.ts';
import { onFiles } from '../upgrades/shop-group.ts';

const doubling = withAdd(adding(() => 10));
const withNewField = { state: () => ({ ...state(), fee: 2 }) };
const withBadMigration = {
  version: 4,
  migrate: {
    ...migrate,
    4(shop: Shop) {
      if (shop.items.size > 0) throw new Error('an item has no price');
    },
  },
};
const newField = { code: 'RSL_INCOMPATIBLE', message: expect.stringContaining('state.fee is new') };
const failedMigration = {
  code: 'RSL_UPGRADE_FAILED',
  message: expect.stringContaining('no price'),
};

const check = (dataDir: string, edit: Edit = {}) =>
  checkUpgrade({ machine: releaseWith(edit), dataDir });
const addLamp = (shop: Shop): void => void shop.items.set('lamp', { stock: 1 });

test('reports what it has verified in a copy of a data directory, and changes nothing', () =>
  onFiles(1, {}, async (group) => {
    await group.create();
    await group.stop(1);
    const copy = join(group.hosts.folder, 'copy');
    // The lock files are sockets, which `cpSync` cannot copy.
    cpSync(group.hosts.dataDir(1), copy, {
      recursive: true,
      filter: (path) => !/lock\.\d+$/.test(path),
    });
    const before = digestsOf(copy);
    const slots = group.node(1).status().executedThrough;
    expect(await check(copy, { version: 4 })).toEqual({
      difference: undefined,
      canStart: true,
      refusal: undefined,
      firstSlot: 1,
      replayedSlots: slots,
      verifiedSlots: slots,
      commands: { exercised: ['add', 'stock'], unexercised: ['unused'] },
      version: { from: 3, to: 4 },
    });
    const { slot, code, message } = Object(await group.expectRefusal(1, doubling, /MISMATCH/));
    const difference = { slot, code, message };
    expect(await check(copy, doubling)).toMatchObject({
      difference,
      canStart: false,
      verifiedSlots: slot - 1,
    });
    expect(await check(copy, withBadMigration)).toMatchObject({ difference: failedMigration });
    const throwing = { version: 4, migrate: { ...migrate, 4: () => expect.unreachable() } };
    expect(await check(copy, throwing)).toMatchObject({ refusal: { code: 'RSL_INVALID_OPTION' } });
    expect(digestsOf(copy)).toEqual(before);
  }));

test('finds a difference before the newest snapshot, although a node would start', () =>
  onFiles(1, {}, async (group) => {
    await group.create();
    await group.saveSnapshots();
    await group.stop(1);
    expect(await check(group.hosts.dataDir(1), doubling)).toMatchObject({
      difference: { code: 'RSL_REPLAY_MISMATCH' },
      canStart: true,
      firstSlot: 1,
    });
    await group.start(1, doubling);
  }));

test('starts from the oldest snapshot that a truncated log continues', () =>
  onFiles(1, { snapshots: withInternalOptions({ retainSlots: 0 }) }, async (group) => {
    await group.create();
    await group.saveSnapshots();
    await group.addEverywhere();
    await group.saveSnapshots();
    const node = group.node(1);
    await group.until('the log is truncated', () => node.status().firstSlot > 1);
    const slots = node.snapshots.list.map(({ slot }) => slot);
    await group.stop(1);
    const report = await check(group.hosts.dataDir(1));
    expect(report).toMatchObject({
      difference: undefined,
      firstSlot: Math.min(...slots) + 1,
      commands: { exercised: ['add'] },
    });
    expect(report.verifiedSlots).toBe(report.replayedSlots);
  }));

test('checks the manifest of a backup, and rehearses the upgrade on it', () =>
  onFiles(1, {}, async (group) => {
    await group.create();
    const { location } = await group.node(1).snapshots.saveNow();
    await group.stop(1);
    const restored = join(group.hosts.folder, 'restored');
    await restoreBackup({ dataDir: restored, backup: location });
    for (const backup of [location, join(group.hosts.dataDir(1), 'snapshots'), restored]) {
      expect(await check(backup, doubling)).toMatchObject({
        difference: undefined,
        replayedSlots: 0,
        commands: { exercised: [] },
        version: { from: 3, to: 3 },
      });
      expect(await check(backup, withNewField)).toMatchObject({ refusal: newField });
      expect(await check(backup, withBadMigration)).toMatchObject({ refusal: failedMigration });
    }
  }));

test('rejects a directory without data, and one whose log is elsewhere', () =>
  onFiles(1, {}, async (group) => {
    const dataDir = group.hosts.dataDir(1);
    await expect(check(dataDir)).rejects.toMatchObject({ option: 'dataDir' });
    mkdirSync(dataDir);
    await expect(check(dataDir)).rejects.toMatchObject({ code: 'RSL_INVALID_OPTION' });
    writeFileSync(join(dataDir, 'log-location'), '/mnt/pmem/1.log\n');
    await expect(check(dataDir)).rejects.toMatchObject({ option: 'log' });
  }));

test('a created or rewritten snapshot refuses code that does not fit its state', () =>
  onFiles(1, {}, async (group) => {
    const target = { dataDir: group.hosts.dataDir(1) };
    const content = { machine: releaseWith({}), edit: addLamp };
    const { location: backup } = await createSnapshot({
      dataDir: join(group.hosts.folder, 'created'),
      ...content,
    });
    expect(await check(backup, withNewField)).toMatchObject({ refusal: newField });
    const machine = releaseWith(withNewField);
    const dataDir = join(group.hosts.folder, 'refused');
    await expect(rewriteSnapshot({ dataDir, backup, machine, edit() {} })).rejects.toMatchObject(
      newField,
    );
    await rewriteSnapshot({ ...target, backup, ...content });
    await expect(group.start(1, withNewField)).rejects.toMatchObject(newField);
    await expect(group.start(1, withBadMigration)).rejects.toMatchObject(failedMigration);
    await group.create();
    expect(await group.node(1).commands.stock('sofa', patiently)).toBe(2);
    await group.stop(1);
    const report = await check(target.dataDir, doubling);
    expect(report).toMatchObject({ firstSlot: 2, difference: { code: 'RSL_REPLAY_MISMATCH' } });
  }));

test('an upgrade is rehearsed on an initial state that has no manifest', () =>
  onFiles(1, {}, async (group) => {
    const target = { dataDir: group.hosts.dataDir(1) };
    await createSnapshot({ ...target, machine: releaseWith({}), version: 2, edit: addLamp });
    await expect(group.start(1, withBadMigration)).rejects.toMatchObject(failedMigration);
  }));
