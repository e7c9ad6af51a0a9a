/** The types that `startNode` and `connect` derive from a machine. Nothing here runs a node. */
import type { Replica, StateMachine } from '@rsl/core';
import { expectTypeOf, test } from 'vitest';
import { connect, startNode } from '../src/index.ts';
import { bank } from './bank.ts';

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
