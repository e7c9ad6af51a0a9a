/** `rsl backup --follow` through changes of the group, gaps and a full disk. */
import { RslError } from '@rsl/core';
import { type BankNode, patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { silentLogger as logger, startHost, startNode } from '@rsl/node';
import { type Archive, ArchiveWriter } from '@rsl/snapshot/archive';
import { expect, onTestFinished, test, vi } from 'vitest';
import { eventually, replayArchive, startArchiver } from '../archiving.ts';
import { box } from '../machine.ts';

const three = [1, 2, 3];
const shortLog = { snapshots: { retainSlotsMax: 0, keep: 1 } };

async function deposit(node: BankNode, count = 5): Promise<void> {
  for (let i = 0; i < count; i += 1)
    await node.commands.deposit({ id: 'alice', amount: 1n }, patiently);
}

async function expectAllVerified(log: Archive): Promise<void> {
  const result = await replayArchive(log, { startThrough: 0 });
  expect(result.verifiedSlots).toBe(log.decidedThrough);
}

async function truncate(node: BankNode): Promise<void> {
  const { meta } = await node.snapshots.saveNow();
  await expect.poll(() => node.status().firstSlot, eventually).toBe(meta.slot + 1);
}

test.each(['inline', 'thread'] as const)(
  'avoids the leader, and follows the members until none of the first is left (%s)',
  async (isolation) => {
    const group = await TestGroup.create(4);
    const node = await group.startWithAccount([1, 2], { isolation });
    await node.transferLeadership(1, patiently);
    const archiver = startArchiver(group, [1]);
    await archiver.catchUp(node);
    expect(archiver.output()).toMatch(/copying from member 2/);

    for (const id of [3, 4]) await group.start(id, [1, 2, 3, 4], { isolation });
    await node.members.change({ add: group.members(3, 4) }, patiently);
    await deposit(node);
    await archiver.catchUp(node);
    await group.node(3).members.change({ remove: [1, 2] }, patiently);
    await group.stop(1, 2);
    await deposit(group.node(3));
    await expectAllVerified(await archiver.catchUp(group.node(3)));
  },
);

test.each(['inline', 'thread'] as const)(
  'leaves no gap if the member saves snapshots while the archiver restarts (%s)',
  async (isolation) => {
    const group = await TestGroup.create(1);
    const snapshots = { retainSlots: 0, keep: 1 };
    const node = await group.startWithAccount([1], { isolation, snapshots });
    const first = startArchiver(group, [1]);
    await first.catchUp(node);
    await deposit(node);
    await first.catchUp(node);
    await first.stop();
    await deposit(node);
    await node.snapshots.saveNow();
    await expect.poll(() => node.status().firstSlot, eventually).toBeGreaterThan(1);
    const second = startArchiver(group, [1]);
    await expectAllVerified(await second.catchUp(node));
    expect(second.output()).not.toMatch(/has a gap/);
  },
);

test('takes truncated slots from another member, and otherwise reports a gap', async () => {
  const group = await TestGroup.create(3);
  const node = await group.startWithAccount(three, shortLog);
  await node.transferLeadership(1, patiently);
  const run = async () => {
    const archiver = startArchiver(group, [2]);
    const log = await archiver.catchUp(node);
    await archiver.stop();
    return { log, output: archiver.output() };
  };
  await run();
  await deposit(node);
  for (const id of [2, 3]) await group.balanceOn(id).then(() => truncate(group.node(id)));
  const second = await run();
  expect(second.output).not.toMatch(/has a gap/);
  await expectAllVerified(second.log);

  await deposit(node);
  for (const id of three) await group.balanceOn(id).then(() => truncate(group.node(id)));
  await deposit(node);
  const { log, output } = await run();
  expect(output).toMatch(/RSL_LOG_TRUNCATED.* has a gap/);
  await expect(expectAllVerified(log)).rejects.toMatchObject({ code: 'RSL_LOG_TRUNCATED' });
  expect(await replayArchive(log)).toHaveProperty('slot', log.decidedThrough);
});

test('reports a full disk and a group without a majority, and then goes on', async () => {
  const group = await TestGroup.create(2);
  const node = await group.startWithAccount([1, 2]);
  const archiver = startArchiver(group, [1, 2]);
  await archiver.catchUp(node);
  const append = vi.spyOn(ArchiveWriter.prototype, 'append');
  append.mockRejectedValue(new RslError('RSL_STORAGE_FULL', 'no space'));
  await deposit(node);
  await expect.poll(archiver.output, eventually).toMatch(/the disk of .* is full/);
  append.mockRestore();
  await archiver.catchUp(node);

  await group.stop(2);
  await expect.poll(archiver.output, eventually).toMatch(/cannot archive.*RSL_NOT_LEADER/);
  await group.start(2, [1, 2]);
  await deposit(node);
  await expectAllVerified(await archiver.catchUp(node));
});

test('stops when another group appears at the address, and refuses it at a start', async () => {
  const group = await TestGroup.create(1);
  const node = await group.startWithAccount([1]);
  const archiver = startArchiver(group, [1]);
  await archiver.catchUp(node);
  await group.wipe(1);
  await group.startWithAccount([1]);
  await expect(archiver.done).rejects.toThrow('needs a new folder');
  await expect(startArchiver(group, [1]).done).rejects.toThrow('needs a new folder');
});

test("copies a slot that is larger than a client's frame", async () => {
  const group = await TestGroup.create(1);
  const [dataDir, members] = [group.dataDir(1), group.members(1)];
  const limits = { commandBytesMax: 12 * 1024 * 1024 };
  const node = await startNode({ machine: box, id: 1, members, dataDir, logger, limits });
  onTestFinished(() => node.close());
  await node.createGroup();
  await expect.poll(() => node.status().settings.payloadBytesMax).toBe(limits.commandBytesMax);
  await node.commands.put(new Uint8Array(10 * 1024 * 1024).fill(7), patiently);
  const archiver = startArchiver(group, [1]);
  const log = await archiver.catchUp(node);
  const sizes: number[] = [];
  await log.read(1, log.decidedThrough, (_, { bytes }) => void sizes.push(bytes.length));
  expect(Math.max(...sizes)).toBeGreaterThan(10 * 1024 * 1024);
  expect(archiver.output()).toMatch(/copied the release/);
});

test('archives one group of a host, with its release', async () => {
  const group = await TestGroup.create(1);
  const [dataDir, members] = [group.dataDir(1), group.members(1)];
  const host = await startHost({ id: 1, members, dataDir, logger });
  onTestFinished(() => host.close());
  const node = await host.startNode({ machine: box, group: 'second' });
  await node.createGroup();
  await node.commands.put(1, patiently);
  const archiver = startArchiver(group, [1], 'second');
  expect(await archiver.catchUp(node)).toHaveProperty('name', 'second');
  expect(archiver.output()).toMatch(/copied the release/);
});
