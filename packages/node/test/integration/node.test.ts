/** The methods, events and replaceable parts of a node, and `connect`. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ApplicationError, type Leadership, type StateMachine } from '@rsl/core';
import { bank } from '@rsl/fixtures/node/bank.ts';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { memoryLog, memorySnapshots } from '@rsl/testing';
import { fileSnapshots, snapshots } from '@rsl/snapshot';
import { tcp } from '@rsl/transport-tcp';
import { expect, onTestFinished, test } from 'vitest';
import { type ConnectOptions, connect, startNode } from '../../src/index.ts';

function connectTo(address: string, options: Partial<ConnectOptions<typeof bank>> = {}) {
  const client = connect<typeof bank>({ addresses: [address], ...options });
  onTestFinished(() => client[Symbol.asyncDispose]());
  return client;
}

test('a node runs commands, queries, sessions and streams, and closes when disposed', async () => {
  const group = await TestGroup.create();
  const node = await group.startWithAccount([1]);
  expect(readdirSync(group.dataDir(1))).toEqual([
    'address.json',
    'log',
    'recent-outcomes',
    'releases',
    'snapshots',
  ]);
  expect(await node.queries.balance('alice', { consistency: 'local' })).toBe(5n);
  await expect(node.commands.deposit({ id: 'bob', amount: 1n })).rejects.toThrow(ApplicationError);
  const session = await node.openSession();
  expect(await session.commands.session()).toBe(session.id);
  for await (const { commands } of node.executed({ from: 1 })) {
    if (commands.length === 0) continue;
    expect(commands).toEqual([{ name: 'open', args: 'alice' }]);
    break;
  }
  expect(node.status()).toMatchObject({ group: 'default', self: 1, state: 'leader' });
  expect(node.metrics().batchCommands.count).toBeGreaterThan(0);

  const leadership = await new Promise<Leadership>((resolve) => node.once('leading', resolve));
  expect(leadership.signal.aborted).toBe(false);
  await node[Symbol.asyncDispose]();
  expect(leadership.signal.aborted).toBe(true);
  expect(await once(node, 'stopped')).toEqual([{ error: undefined }]);
  await expect(node.commands.open('bob')).rejects.toMatchObject({ code: 'RSL_CLOSED' });
  await expect(node.members.remove(1)).rejects.toMatchObject({ code: 'RSL_CLOSED' });
});

test.each(['inline', 'thread'] as const)(
  'with isolation %s, a client uses the address of the peers',
  async (isolation) => {
    const group = await TestGroup.create();
    await group.startWithAccount([1, 2], { isolation, group: 'bank' });
    const client = connectTo(group.address(2), { group: 'bank' });
    expect(await client.commands.deposit({ id: 'alice', amount: 1n }, patiently)).toBe(6n);
    expect((await client.status()).group).toBe('bank');
    const { queries } = connectTo(group.address(1), { group: 'bank', machine: bank });
    const account = { balance: 6n, tags: new Set(), openedAt: expect.any(Date) };
    expect(await queries.account('alice', patiently)).toEqual(account);
  },
);

test('a node listens on its `listen` address, but advertises its `members` address', async () => {
  const group = await TestGroup.create();
  const listen = group.address(1).replace('127.0.0.1', '0.0.0.0');
  const node = await group.startWithAccount([1], { listen, allowPlaintext: true });
  expect(node.clients?.address).toBe(listen);
  expect(node.members.list()[0]?.addresses).toEqual({
    tcp: group.address(1),
    client: group.address(1),
  });
  expect(await connectTo(group.address(1)).queries.balance('alice', patiently)).toBe(5n);
});

test('the log, the snapshot store and the transport can be replaced', async () => {
  const group = await TestGroup.create();
  const node = await group.startWithAccount([1], {
    members: { 1: { tcp: group.address(1), client: group.address(2) } },
    log: memoryLog(),
    snapshots: { store: memorySnapshots() },
    transport: tcp(group.address(1)),
  });
  await node.snapshots.saveNow();
  expect(readdirSync(group.dataDir(1))).toEqual([
    'address.json',
    'log-location',
    'recent-outcomes',
    'releases',
  ]);
  expect(await connectTo(group.address(2)).queries.balance('alice', patiently)).toBe(5n);
});

test('a replaced transport that takes the only port leaves a warning about clients', async () => {
  const group = await TestGroup.create();
  const own = snapshots({ store: fileSnapshots(join(group.folder, 'elsewhere')) });
  const node = await group.start(1, [1], { transport: tcp(group.address(1)), snapshots: own });
  await node.createGroup();
  expect(node.snapshots).toBe(own);
  expect(node.clients).toBeUndefined();
  expect(group.warnings.join()).toContain('serving no clients');
});

test('a log of fixed size takes many times its size in commands', async () => {
  const group = await TestGroup.create();
  const node = await group.startWithAccount([1], {
    log: { storeBytesMax: 2 ** 22 },
    limits: { commandBytesMax: 2 ** 15, batchBytesMax: 2 ** 15, slotsInFlightMax: 8 },
  });
  const id = 'x'.repeat(20_000);
  for (let i = 0; i < 600; i++) await node.commands.tag({ id, tag: 'unused' }, patiently);
  expect(node.status().firstSlot).toBeGreaterThan(400);
});

test('a byte-level state machine runs too, and its failure is an `error` event', async () => {
  const group = await TestGroup.create();
  const machine: StateMachine = {
    execute(batch, results) {
      for (let i = 0; i < batch.count; i++) {
        if (batch.end(i) - batch.start(i) > 1) throw new Error('too long');
        results.push(batch.bytes.slice(batch.start(i), batch.end(i)));
      }
    },
    save: () => [],
    load: async () => {},
  };
  const node = await startNode({ ...group.options(1, [1]), machine });
  await node.createGroup();
  onTestFinished(() => node.close());
  expect([...(await node.replica.propose(Uint8Array.of(7), patiently))]).toEqual([7]);
  const failed = once(node, 'error');
  await expect(node.replica.propose(Uint8Array.of(1, 2))).rejects.toThrow();
  expect(await failed).toMatchObject([{ code: 'RSL_STATE_MACHINE_FAILED' }]);
});

test('saving and loading a snapshot is published on `rsl:snapshot`', async () => {
  const messages: unknown[] = [];
  const onMessage = (message: unknown): void => void messages.push(message);
  subscribe('rsl:snapshot', onMessage);
  onTestFinished(() => void unsubscribe('rsl:snapshot', onMessage));
  const group = await TestGroup.create();
  await (await group.startWithAccount([1])).snapshots.saveNow();
  await group.stop(1);
  await group.start(1, [1]);
  for (const kind of ['saved', 'loaded'])
    expect(messages).toContainEqual(
      expect.objectContaining({ group: 'default', replica: 1, kind }),
    );
});
