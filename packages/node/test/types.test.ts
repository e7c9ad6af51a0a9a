/** The types that `startNode` and `connect` derive from a machine. Nothing here runs a node. */
import type { Replica, StateMachine } from '@rsl/core';
import { bank } from '@rsl/fixtures/node/bank.ts';
import type { Watch } from '@rsl/machine';
import { expectTypeOf, test } from 'vitest';
import { connect, defineMachine, effect, startNode } from '../src/index.ts';

const options = { id: 1, members: { 1: '127.0.0.1:7001' }, dataDir: 'data' };

async function useNode() {
  const node = await startNode({ machine: bank, ...options });
  // @ts-expect-error: the amount must be a bigint.
  await node.commands.deposit({ id: 'alice', amount: 5 });
  // @ts-expect-error: the command does not exist.
  await node.commands.withdraw();
  // @ts-expect-error: the event does not exist.
  node.on('leader', () => {});
  node.once('leading', ({ signal }) => expectTypeOf(signal).toEqualTypeOf<AbortSignal>());
  const session = await node.openSession();
  return session.commands.deposit({ id: 'alice', amount: 5n });
}

const useRawNode = async (machine: StateMachine) =>
  (await startNode({ machine, ...options })).replica;
const useClient = () => connect<typeof bank>({ addresses: [] }).queries.balance('alice');
const useMachineOption = () => connect({ addresses: [], machine: bank }).queries.balance('alice');

test('calls have the types of the handlers', () => {
  expectTypeOf(useNode).returns.resolves.toEqualTypeOf<bigint>();
  expectTypeOf(useRawNode).returns.resolves.toEqualTypeOf<Replica>();
  expectTypeOf(useClient).returns.resolves.toEqualTypeOf<bigint | undefined>();
  expectTypeOf(useMachineOption).returns.resolves.toEqualTypeOf<bigint | undefined>();
});

// `effects` comes last, to show that the order does not matter for inference.
const shop = defineMachine({
  state: () => ({ stock: new Map<string, number>() }),
  commands: {
    order(state, item: string, { effects }) {
      effects.sendEmail({ to: 'ann', item });
      effects.ping();
      // @ts-expect-error: the payload lacks a field.
      effects.sendEmail({ to: 'ann' });
      // @ts-expect-error: the effect does not exist.
      effects.sendFax();
      return state.stock.size;
    },
  },
  queries: { stock: (state, item: string) => state.stock.get(item), size: (s) => s.stock.size },
  sessionEnded: (_, __, { effects }) => effects.ping(),
  effects: { sendEmail: effect<{ to: string; item: string }>(), ping: effect() },
});

async function useShop() {
  // @ts-expect-error: the function for `ping` is missing.
  await startNode({ machine: shop, ...options, effects: { sendEmail() {} } });
  const node = await startNode({
    machine: shop,
    ...options,
    effects: {
      async sendEmail({ item }, { commands, signal }) {
        expectTypeOf(await commands.order(item, { signal })).toEqualTypeOf<number>();
      },
      ping() {},
    },
  });
  // @ts-expect-error: the argument is missing.
  node.watch.stock();
  expectTypeOf(node.watch.size()).toEqualTypeOf<Watch<number>>();
  return connect({ addresses: [], machine: shop }).watch.stock('tea', { timeoutMs: 1 });
}

test('watches and effects have the types of the machine', () => {
  expectTypeOf(useShop).returns.resolves.toEqualTypeOf<Watch<number | undefined>>();
});
