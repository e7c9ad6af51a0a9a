/** `simulateMachine` with a machine that has side effects. */
import { defineMachine, effect } from '@rsl/machine';
import { simulateMachine } from '@rsl/simulator';
import { expect, test } from 'vitest';
import { failureOf } from '../buggy-machines.ts';

const shopWith = ({ addressOf = (item: number) => `buyer ${item}` } = {}) =>
  defineMachine({
    state: () => ({ sold: [0, 0, 0] }),
    effects: { confirm: effect<{ to: string }>({ backlogMax: 5 }) },
    commands: {
      buy({ sold }, item: number, { effects }) {
        sold[item] = (sold[item] ?? 0) + 1;
        effects.confirm({ to: addressOf(item) });
      },
    },
    queries: { sold: ({ sold }, item: number) => sold[item] },
  });

const simulateShop = (machine: ReturnType<typeof shopWith>) =>
  simulateMachine(machine, {
    seeds: 1,
    command: (random) => ({ name: 'buy', args: random.nextInt(3) }),
    query: (random) => ({ name: 'sold', args: random.nextInt(3) }),
  });

test('a machine with effects passes, and its backlog fills and drains', async () => {
  const { commands, restores } = await simulateShop(shopWith());
  expect(commands.buy.succeeded).toBeGreaterThan(20);
  expect(Math.min(commands.buy.rejected, restores)).toBeGreaterThan(0);
});

test('finds an effect whose payload differs between replicas', async () => {
  let count = 0;
  const addressOf = (): string => `buyer ${(count += 1)}`;
  const { kind, message } = await failureOf(simulateShop(shopWith({ addressOf })));
  expect(kind).toBe('nondeterminism');
  expect(message).toMatch(/pendingWork\[0\]\.payload\.to is 'buyer \d+' on replica \d, but/);
});
