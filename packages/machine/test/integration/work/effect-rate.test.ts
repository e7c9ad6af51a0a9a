/** Side effects keep up with commands, however long a round of consensus takes. */
import { silentLogger } from '@rsl/core';
import { clock, until, wait } from '@rsl/fixtures/core/cluster.ts';
import { MachineGroup } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine, effect, type EffectContext, type EffectOptions } from '@rsl/machine';
import { expect, test, vi } from 'vitest';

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

const keyOptions: [string, EffectOptions<number>][] = [
  ['no key', {}],
  ['one key', { key: () => 'same' }],
  ['many keys', { key: (n) => n % 100 }],
];

/** Returns the rate at which 4,000 attempts start, given the list to which they add their times. */
async function rateOf(timesMs: readonly number[]): Promise<number> {
  while (timesMs.length < 4_000) await wait(100);
  return (1_000 * timesMs.length) / ((timesMs.at(-1) as number) - (timesMs[0] as number));
}

test.each(keyOptions)('inherited effects with %s drain beside new ones', async (_, options) => {
  const { commands, load, run } = await startGroup(30, options);
  await commands.send(4_000);
  const timesMs: number[] = [];
  let ownCount = 0;
  await run((n) => (n <= 4_000 ? timesMs.push(clock.nowMs()) : (ownCount += 1)));
  await load(2_000);
  await load(2_000);
  const ownCountUnderLoad = ownCount;
  expect(await rateOf(timesMs)).toBeGreaterThan(2_000);
  expect(ownCountUnderLoad).toBeGreaterThan(3_800);
});

test.each(keyOptions)('retries with %s drain beside new effects', async (_, options) => {
  const { commands, load, run } = await startGroup(30, options);
  const timesMs: number[] = [];
  let ownCount = 0;
  await run((n, { attempt }) => {
    if (n > 4_000) return (ownCount += 1);
    if (attempt === 1) throw new Error('down');
    return timesMs.push(clock.nowMs());
  });
  await commands.send(4_000);
  await load(2_000);
  await load(2_000);
  const ownCountUnderLoad = ownCount;
  expect(await rateOf(timesMs)).toBeGreaterThan(2_000);
  expect(ownCountUnderLoad).toBeGreaterThan(3_800);
});

test('an inherited backlog leaves half of the concurrency to new effects', async () => {
  const { commands, load, run } = await startGroup(30);
  await commands.send(5_000);
  let ownCount = 0;
  await run((n) => wait(5).then(() => (ownCount += n > 5_000 ? 1 : 0)));
  await load(1_000);
  expect(ownCount).toBeGreaterThan(850);
});

test('a key that begins to hang does not hold up the inherited effects of others', async () => {
  const { commands, pending, run } = await startGroup(30, { key: (n) => (n <= 2_000 ? 0 : n) });
  await commands.send(4_000);
  await run((n) => (n > 500 && n <= 2_000 ? new Promise(() => {}) : undefined));
  await wait(2_000);
  expect(pending()).toBe(1_500);
});

test.each(['new', 'inherited'])(
  'a leader that is deposed unawares stops %s effects',
  async (age) => {
    const { commands, group, leader, run } = await startGroup(60, { concurrencyMax: 1 });
    const nodes: number[] = [];
    let isDeposed = false;
    const replica = group.replica(leader);
    const unaware = {
      ended: replica.ended,
      limits: replica.limits,
      status: () => replica.status(),
      on() {},
      proposeMany: (...args: Parameters<typeof replica.proposeMany>) =>
        isDeposed || replica.proposeMany(...args),
      barrier: () => (isDeposed ? new Promise(() => {}) : replica.barrier('linearizable')),
      confirm: () => replica.confirm(),
    } as unknown as typeof replica;
    if (age === 'inherited') await commands.send(500);
    await run(
      (_, __, node) => nodes.push(node) && wait(5),
      (id) => (id === leader ? unaware : group.replica(id)),
    );
    if (age === 'new') await commands.send(500);
    await until('some attempts', () => nodes.length > 50);
    isDeposed = true;
    group.cluster.latencyMs = 0;
    const successor = (leader % 3) + 1;
    await replica.transferLeadership(successor);
    await wait(500);
    await until('the successor to start', () => nodes.includes(successor));
    expect(new Set(nodes.slice(nodes.indexOf(successor)))).toEqual(new Set([successor]));
  },
);

test('effects keep up while each confirmation takes a round trip', async () => {
  const { group, leader, load, pending, run } = await startGroup(30);
  vi.spyOn(group.replica(leader), 'confirm').mockImplementation(() => wait(30));
  await run(() => {});
  expect(await load(2_000)).toBeLessThan(0.25 * 2_000);
  await until('no effect to be pending', () => pending() === 0);
});

test.each(['new', 'inherited'])('a %s effect starts only once it is confirmed', async (age) => {
  const { commands, group, leader, run } = await startGroup(2);
  const pending: { resolve(): void; reject(error: Error): void }[] = [];
  vi.spyOn(group.replica(leader), 'confirm').mockImplementation(
    () => new Promise((resolve, reject) => pending.push({ resolve, reject })),
  );
  const sent: number[] = [];
  if (age === 'inherited') await commands.send(2);
  await run((n) => sent.push(n));
  if (age === 'new') await commands.send(2);
  await wait(1_000);
  pending.shift()?.reject(new Error('timed out'));
  await wait(1_000);
  await commands.send(1);
  await wait(1_000);
  expect(sent).toEqual([]);
  pending.shift()?.resolve();
  await wait(1_000);
  expect(sent).toEqual([1, 2]);
  pending.shift()?.resolve();
  await wait(1_000);
  expect(sent).toEqual([1, 2, 3]);
});

test("a success shares the next command's slot, or gets its own if none comes", async () => {
  const { commands, group, leader, pending, run } = await startGroup(2);
  await run(() => {});
  // The first call of each kind fills a batch.
  await commands.send(1);
  await until('no effect to be pending', () => pending() === 0);
  const slotBefore = group.replica(leader).executedThrough;
  for (let i = 0; i < 20; i += 1) {
    await commands.send(1);
    await wait(3);
  }
  await until('no effect to be pending', () => pending() === 0);
  expect(group.replica(leader).executedThrough - slotBefore).toBe(21);
});
