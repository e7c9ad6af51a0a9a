/** Tests which output of a connection goes first while the network is busy with large frames. */
import {
  commands,
  createFixture,
  createShared,
  queryRequest,
} from '@rsl/fixtures/client/gateway-connection.ts';
import { expect, test } from 'vitest';
import type { ClientRequest } from '../../protocol/client-messages.ts';
import { MemoryBudget } from '../budgets/memory-budget.ts';

const large = 'x'.repeat(1_000_000);
const ping = (number: number): ClientRequest => ({
  ...queryRequest(number),
  body: { what: 'ping', refusedCount: 0 },
});

function setUp(budget = new MemoryBudget(2 ** 32)) {
  const fixture = createFixture(undefined, createShared(budget));
  const { gateway, handshake, sent, state, turn } = fixture;
  handshake();
  sent.length = state.largeFrameCount = 0;
  /** Lets `count` large frames pass. Returns the request number or kind of each new message. */
  const carry = async (count: number) => {
    state.largeFrameCount = count;
    gateway.drain();
    for (let i = 0; i < 20; i += 1) await turn();
    return sent.splice(0).map((message) => ('number' in message ? message.number : message.kind));
  };
  return { ...fixture, carry };
}

test('results, pongs and small queries overtake large responses', async () => {
  const { carry, flow, proposed, receive } = setUp();
  for (const number of [1, 2, 3]) receive(queryRequest(number, large));
  expect(await carry(1)).toEqual([1]);
  receive(ping(4));
  receive(queryRequest(5, 'small'));
  receive(commands(1, 'a'));
  proposed[0]?.results.result(0, new Uint8Array(1));
  expect(new Set(await carry(0))).toEqual(new Set([4, 5, 'results']));
  expect(flow.at(-1)).not.toBe('pause');
  expect(await carry(9)).toEqual([2, 3]);
});

test('a small query does not wait for the large ones that have not run yet', async () => {
  const { carry, receive, state } = setUp();
  for (let number = 1; number <= 24; number += 1) receive(queryRequest(number, large));
  await carry(0);
  expect(state.queryCount).toBe(17);
  receive(queryRequest(99, 'small'));
  expect([...(await carry(1)), ...(await carry(1))]).toContain(99);
  expect(await carry(99)).toHaveLength(22);
});

test('a large result goes in pieces, which take turns with large responses', async () => {
  const { carry, flow, proposed, receive } = setUp();
  receive(commands(1, 'a'));
  proposed[0]?.results.result(0, new Uint8Array(2_000_000));
  for (const number of [1, 2]) receive(queryRequest(number, large));
  receive(ping(3));
  expect(await carry(0)).toEqual([3]);
  expect(flow.at(-1)).not.toBe('pause');
  const order = [];
  for (let i = 0; i < 4; i += 1) order.push(...(await carry(1)));
  expect(order).toEqual([1, 'piece', 2, 'results']);
});

test('queries that the memory budget refuses are counted', async () => {
  const { calls, receive, sent } = setUp(new MemoryBudget(200_000));
  for (let number = 1; number <= 10; number += 1)
    receive(queryRequest(number, 'x'.repeat(20_000), 'x'.repeat(20_000)));
  const deniedCount = sent.filter(({ kind }) => kind === 'denied').length;
  expect(deniedCount).toBeGreaterThan(0);
  expect(calls.filter((call) => call === 'late 2')).toHaveLength(deniedCount);
});
