/** The pending work of a machine whose state is on disk. */
import { silentLogger } from '@rsl/core';
import { clock, until } from '@rsl/fixtures/core/cluster.ts';
import { MachineGroup, Solo, withReleases } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine, onDisk } from '@rsl/machine';
import { expect, test } from 'vitest';
import { decodeRecord, payloadOf } from '../../../src/work/work-item.ts';
import { createDisk, type Disk, MailStore, storedMailer, storeOn } from '../../stored-mailer.ts';

const storedItemsOf = ({ data }: Disk) =>
  Array.from(data.work.values(), (value) => decodeRecord(value)).filter((record) => 'id' in record);

async function open(disk = createDisk(), machine = storedMailer) {
  const solo = new Solo(machine.create(storeOn(disk)));
  await solo.machine.open?.();
  solo.slot = disk.position.slot;
  const stored = (): unknown[] => storedItemsOf(disk).map(payloadOf);
  return { disk, solo, stored };
}

test('a restart executes nothing again, and still runs the pending effects', async () => {
  const disks = [createDisk(), createDisk(), createDisk()];
  const store = (id: number) => new MailStore(disks[id - 1] as Disk);
  const group = await new MachineGroup(storedMailer, { store }).createGroup();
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
  const drained = () => until('empty stores', () => disks.flatMap(storedItemsOf).length === 0);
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

test('a switch commits the effects that it sets aside', async () => {
  const silent = defineMachine({ state: onDisk<MailStore>(), commands: {} });
  const { disk, solo } = await open(createDisk(), withReleases(silent, storedMailer));
  await solo.commands.send('a');
  solo.switchTo(0);
  expect(storedItemsOf(disk)).toMatchObject([{ status: { error: 'RSL_VERSION_NOT_ACTIVE' } }]);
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

test('no timer is due while a load replaces the state', async () => {
  const [source, { solo }] = [await open(), await open()];
  for (const one of [source.solo, solo]) await one.commands.sendLater('a');
  async function* chunks(): AsyncIterable<Uint8Array> {
    const bytes = source.solo.save();
    yield bytes.subarray(0, -1);
    expect(solo.machine.wakeAtMs?.()).toBeUndefined();
    yield bytes.subarray(-1);
  }
  await solo.machine.load(chunks(), 1);
  expect(solo.machine.wakeAtMs?.()).toBe(solo.timeMs);
});

test('the order in which the store lists the effects does not matter', async () => {
  const { disk, solo } = await open();
  for (let i = 0; i < 12; i += 1) await solo.commands.send(`${i}`);
  disk.data.work = new Map([...disk.data.work].reverse());
  expect((await open(disk)).solo.save().equals(solo.save())).toBe(true);
});

test("a timer's effect takes its place in the commit of its slot", async () => {
  const { disk, solo } = await open();
  await solo.commands.sendLater('a');
  expect(storedItemsOf(disk)).toMatchObject([{ kind: 'timer' }]);
  solo.execute();
  expect(storedItemsOf(disk)).toMatchObject([{ kind: 'effect' }]);
});
