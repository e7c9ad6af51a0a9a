/** Side effects keep up with commands, however long a round of consensus takes. */
import { silentLogger } from '@rsl/core';
import { clock, until, wait } from '@rsl/fixtures/core/cluster.ts';
import { MachineGroup } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine, effect, type EffectContext, type EffectOptions } from '@rsl/machine';
import { expect, test } from 'vitest';

type Send = (n: number, context: EffectContext, node: number) => unknown;

async function startGroup(roundTripMs: number, options: EffectOptions<number> = {}) {
  const machine = defineMachine({
    state: () => ({ count: 0 }),
    effects: { send: effect<number>(options) },
    commands: {
      send(state, count: number, { effects }) {
        for (let i = 0; i < count; i += 1) effects.send((state.count += 1));
      },
    },
  });
  const group = await new MachineGroup(machine).createGroup();
  const { id: leader } = await group.cluster.leader();
  group.cluster.latencyMs = roundTripMs / 2;
  const commands = group.commands(leader);
  const run = async (send: Send, replicaOf = (id: number) => group.replica(id)): Promise<void> => {
    for (const id of group.cluster.ids) {
      const handlers = { send: (n: number, context: EffectContext) => send(n, context, id) };
      group.machine(id).runEffects(replicaOf(id), { handlers, clock, logger: silentLogger });
    }
    await wait(2 * roundTripMs + 10);
  };
  const pending = (): number => group.replica(leader).status().effects[0]?.pending ?? Number.NaN;
  /** Records effects for one second, and returns the largest backlog. */
  const load = async (perSecond: number): Promise<number> => {
    const calls: Promise<void>[] = [];
    let pendingMax = 0;
    for (let i = 0; i < 50; i += 1) {
      calls.push(commands.send(perSecond / 50));
      await wait(20);
      pendingMax = Math.max(pendingMax, pending());
    }
    await Promise.all(calls);
    return pendingMax;
  };
  return { commands, group, leader, load, pending, run };
}

const failOneIn20: Send = (n, { attempt }) =>
  n % 20 === 0 && attempt === 1 ? Promise.reject(new Error('down')) : undefined;

test.each<[number, string, Send, EffectOptions<number>]>([
  [2_000, 'return at once', () => {}, {}],
  [20_000, 'return at once', () => {}, {}],
  [2_000, 'take 5 ms', () => wait(5), {}],
  [2_000, 'have one key', () => {}, { key: () => 'same' }],
  [2_000, 'sometimes fail', failOneIn20, {}],
])('a round trip of 30 ms allows %i effects per second that %s', async (rate, _, send, options) => {
  const { load, pending, run } = await startGroup(30, options);
  await run(send);
  expect(await load(rate)).toBeLessThan(0.15 * rate);
  await until('no effect to be pending', () => pending() === 0);
});

test.each<[string, EffectOptions<number>, number]>([
  ['no key', {}, 80],
  ['one key', { key: () => 'same' }, 20],
])('an inherited backlog with %s shrinks beside new effects', async (_, options, inheritedMin) => {
  const { commands, load, run } = await startGroup(30, options);
  await commands.send(2_000);
  const started = { inherited: 0, own: 0 };
  await run((n) => (started[n <= 2_000 ? 'inherited' : 'own'] += 1));
  await load(2_000);
  expect(started.own).toBeGreaterThan(1_800);
  expect(started.inherited).toBeGreaterThan(inheritedMin);
});

test('a deposed leader that does not notice stops before its successor starts', async () => {
  const { commands, group, leader, run } = await startGroup(60, { concurrencyMax: 1 });
  const nodes: number[] = [];
  let isDeposed = false;
  const replica = group.replica(leader);
  const unaware = {
    ended: replica.ended,
    limits: replica.limits,
    status: () => replica.status(),
    on() {},
    proposeMany() {},
    barrier: () => (isDeposed ? new Promise(() => {}) : replica.barrier('linearizable')),
  } as unknown as typeof replica;
  await run(
    (_, __, node) => nodes.push(node) && wait(5),
    (id) => (id === leader ? unaware : group.replica(id)),
  );
  await commands.send(500);
  await until('some attempts', () => nodes.length > 10);
  isDeposed = true;
  group.cluster.latencyMs = 0;
  const successor = (leader % 3) + 1;
  await replica.transferLeadership(successor);
  await wait(500);
  expect(new Set(nodes.slice(nodes.indexOf(successor)))).toEqual(new Set([successor]));
});
