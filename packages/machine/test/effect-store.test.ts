/** The pending effects of a machine whose state is on disk. */
import { silentLogger } from '@rsl/core';
import { defineMachine, effect } from '@rsl/machine';
import { expect, test } from 'vitest';
import { clock, until } from '../../core/test/cluster.ts';
import { noSavepoints } from '../../core/test/no-savepoints.ts';
import { decodeEffect, payloadOf } from '../src/effects/effect-codec.ts';
import { errorWith, MachineGroup, Solo } from './fixture.ts';
import { createDisk, storedMailerOn } from './stored-mailer.ts';

async function open(disk = createDisk()) {
  const solo = new Solo(storedMailerOn(disk).create());
  await solo.machine.open?.();
  solo.slot = disk.position.slot;
  const stored = (): unknown[] =>
    [...disk.data.effects.values()].map((bytes) => payloadOf(decodeEffect(bytes)));
  return { disk, solo, stored };
}

test('a restart executes nothing again, and still runs the pending effects', async () => {
  const disks = [createDisk(), createDisk(), createDisk()];
  const group = new MachineGroup(storedMailerOn(createDisk()));
  for (const [i, disk] of disks.entries()) group.releases.set(i + 1, storedMailerOn(disk));
  await group.bootstrap();
  for (const text of ['a', 'b']) await group.commands().send(text);
  await group.states();
  const sent: string[] = [];
  const handlers = { send: (text: string) => void sent.push(text) };
  const restartAndRun = async (): Promise<void> => {
    const { ids } = group.cluster;
    for (const id of ids) await group.cluster.stop(id);
    for (const id of ids) {
      await group.cluster.start(id);
      group.machine(id).runEffects(group.replica(id), { handlers, clock, logger: silentLogger });
    }
    await group.cluster.leader();
  };
  const drained = () => until('empty stores', () => disks.every(({ data }) => !data.effects.size));
  await restartAndRun();
  await drained();
  expect([sent, disks.map(({ executions }) => executions)]).toEqual([
    ['a', 'b'],
    [2, 2, 2],
  ]);
  await restartAndRun();
  await group.commands().send('c');
  await until('the third effect', () => sent.includes('c'));
  expect(sent).toEqual(['a', 'b', 'c']);
});

test('a release cannot drop stored effects by removing `effects` and `effectStore`', async () => {
  const disks = [createDisk(), createDisk(), createDisk()] as const;
  const group = new MachineGroup(storedMailerOn(createDisk()));
  for (const [i, disk] of disks.entries()) group.releases.set(i + 1, storedMailerOn(disk));
  await group.bootstrap();
  await group.commands().send('a');
  await group.states();
  await group.cluster.stop(1);
  const [disk] = disks;
  const withoutEffects = {
    state: () => ({ data: structuredClone(disk.data) }),
    commands: { send() {}, askForReceipt() {} },
    endSlot() {},
    timeReset() {},
    open: () => disk.position,
    savepoints: noSavepoints,
    commit() {},
    save: () => [],
    async load() {},
  };
  group.releases.set(1, defineMachine(withoutEffects));
  await expect(group.cluster.start(1)).rejects.toThrow('this code lacks `effectStore`');
  group.releases.set(1, defineMachine({ ...withoutEffects, effectStore: () => disk.data.effects }));
  await expect(group.cluster.start(1)).rejects.toThrow('lacks the effect send, of which 1 are');
});

test('a load replaces the stored effects, so a crash right after it loses none', async () => {
  const [source, target] = [await open(), await open()];
  for (const text of ['a', 'b']) await source.solo.commands.send(text);
  for (const text of ['x', 'y', 'z']) await target.solo.commands.send(text);
  await target.solo.restoreFrom(source.solo);
  expect(target.stored()).toEqual(['a', 'b']);
  const restarted = await open(target.disk);
  expect(restarted.solo.save().equals(source.solo.save())).toBe(true);
});

test('the order in which the store lists the effects does not matter', async () => {
  const { disk, solo } = await open();
  for (let i = 0; i < 12; i += 1) await solo.commands.send(`${i}`);
  disk.data.effects = new Map([...disk.data.effects].reverse());
  expect((await open(disk)).solo.save().equals(solo.save())).toBe(true);
});

test('an effect from `endSlot` is committed with its slot', async () => {
  const { solo, stored } = await open();
  await solo.commands.askForReceipt();
  expect(stored()).toEqual(['receipt']);
});

test('an effect from a skipped slot that resets the time is committed with a save', async () => {
  const { disk, solo, stored } = await open();
  solo.machine.timeReset?.(solo.timeMs + 1, { ...solo.context, slot: 1 });
  solo.save();
  expect([disk.position.slot, stored()]).toEqual([1, ['reset']]);
});

test('`effectStore` is required with `open` and `effects`, and refused without `open`', () => {
  const base = { state: () => ({}), commands: {}, effects: { send: effect() } };
  const storage = { savepoints: noSavepoints, commit() {}, save: () => [], async load() {} };
  const openStore = () => ({ slot: 0, version: 1 });
  expect(() => defineMachine({ ...base, ...storage, open: openStore })).toThrow(
    errorWith('RSL_INVALID_OPTION', 'effectStore: is required'),
  );
  expect(() => defineMachine({ ...base, effectStore: () => new Map() })).toThrow(
    errorWith('RSL_INVALID_OPTION', 'effectStore: is only for'),
  );
});
