/** Tests that real nodes undo failed commands, refuse what they cannot save, and notice edits. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { openDecidedLog } from '@rsl/log-file/inspect';
import { expect, onTestFinished, test } from 'vitest';
import {
  connect,
  defineMachine,
  effect,
  type Machine,
  type NodeOptions,
  startNode,
} from '../../src/index.ts';

const waiting = { timeout: patiently.timeoutMs };

/** Starts a group of one, and a client. */
async function start<M extends Machine>(machine: M, options: Partial<NodeOptions<M>> = {}) {
  const group = await TestGroup.create(1);
  const node = await startNode({ ...group.options(1, [1]), machine, ...options } as NodeOptions<M>);
  const client = connect({ addresses: [group.address(1)], machine });
  onTestFinished(async () => {
    await client.close();
    await node.close();
  });
  await node.createGroup();
  return { client, group, node };
}

test('a command that throws loses its changes together with its effect', async () => {
  const machine = defineMachine({
    state: () => ({ order: { status: 'held' } }),
    effects: { charge: effect<string>() },
    commands: {
      checkout({ order }, { card, customer }: { card: string; customer?: string }, { effects }) {
        if (order.status !== 'held') return 'already paying';
        order.status = 'paying';
        effects.charge(card);
        return `thanks, ${(customer as string).trim()}`;
      },
    },
    queries: { status: ({ order }) => order.status },
  });
  const charged: string[] = [];
  const { node } = await start(machine, { effects: { charge: (card) => void charged.push(card) } });
  await expect(node.commands.checkout({ card: 'first' }, patiently)).rejects.toMatchObject({
    code: 'RSL_COMMAND_EXCEPTION',
  });
  expect(await node.queries.status(undefined, patiently)).toBe('held');
  const retry = { card: 'second', customer: 'Ann' };
  expect(await node.commands.checkout(retry, patiently)).toBe('thanks, Ann');
  await expect.poll(() => charged, waiting).toEqual(['second']);
  expect(await node.queries.status(undefined, patiently)).toBe('paying');
});

test('a command that stores a class instance fails, and backups go on working', async () => {
  class Money {
    cents = 5;
  }
  const machine = defineMachine({
    state: () => ({ orders: new Map<string, Money>() }),
    commands: { order: ({ orders }, id: string) => void orders.set(id, new Money()) },
    queries: { count: ({ orders }) => orders.size },
  });
  const { client, group, node } = await start(machine);
  for (const { commands } of [node, client]) {
    await expect(commands.order('a', patiently)).rejects.toMatchObject({
      code: 'RSL_UNSUPPORTED_VALUE',
      message: expect.stringContaining('state.orders.get("a")'),
    });
  }
  expect(await node.queries.count(undefined, patiently)).toBe(0);
  const backup = node.backup(join(group.folder, 'backup'), patiently);
  await expect(backup).resolves.toHaveProperty('location');
});

test("an object with an empty prototype, like Fastify's `request.params`, is plain", async () => {
  type Params = { id: string };
  const machine = defineMachine({
    state: () => ({ requests: new Map<string, Params>() }),
    commands: { put: ({ requests }, params: Params) => void requests.set(params.id, params) },
    queries: { get: ({ requests }, { id }: Params) => requests.get(id) },
  });
  const { client, node } = await start(machine);
  for (const [id, { commands, queries }] of Object.entries({ node, client })) {
    const params: Params = Object.assign(Object.create(Object.create(null)), { id });
    await commands.put(params, patiently);
    expect(await queries.get(params, patiently)).toEqual({ id });
  }
});

test('after a crash, a node refuses an edit that changes one write in a large state', async () => {
  const withFee = (fee: number) =>
    defineMachine({
      state: () => ({ orders: new Map<number, { fee: number }>() }),
      commands: {
        fill({ orders }, count: number) {
          while (orders.size < count) orders.set(orders.size, { fee: 0 });
        },
        settle: ({ orders }, id: number) => void Object.assign(orders.get(id) ?? {}, { fee }),
      },
      queries: { fee: ({ orders }, id: number) => orders.get(id)?.fee },
    });
  const { group, node } = await start(withFee(3));
  await node.commands.fill(20_000, patiently);
  await node.snapshots.saveNow();
  await node.commands.settle(19_900, patiently);
  const slot = node.status().executedThrough;
  // A record follows its slot within moments. A crash before then leaves the slot unverified.
  const isRecorded = async (): Promise<boolean> => {
    const log = await openDecidedLog(join(group.dataDir(1), 'log'));
    return log.decidedThrough >= slot && log.outcomes.some((record) => record.slot >= slot);
  };
  await expect.poll(isRecorded, waiting).toBe(true);
  // A copy of the open directory lacks whatever `close` writes. Its locks are sockets.
  const dataDir = join(group.folder, 'crashed');
  const filter = (path: string): boolean => !/(lock\.|spare-|draft-)[^/\\]*$/.test(path);
  cpSync(group.dataDir(1), dataDir, { recursive: true, filter });
  await node.close();

  const options = group.options(1, [1]);
  const log = { ...options.log, moved: true };
  const restart = (fee: number) => startNode({ ...options, dataDir, log, machine: withFee(fee) });
  await expect(restart(5)).rejects.toMatchObject({
    code: 'RSL_REPLAY_MISMATCH',
    slot,
    message: expect.stringContaining('the command settle'),
  });
  const original = await restart(3);
  onTestFinished(() => original.close());
  expect(await original.queries.fee(19_900, patiently)).toBe(3);
});
